// An entry of the frozen contract must not vanish by accident. After a deliberate removal, run
// `npm run freeze`, and commit its changes with the reason.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from '../../../tui/commands/test/with-commands.ts';
import { runSession } from './command-session.ts';
import { onlyDocumented } from './documented-names.ts';
import { missingResults } from './frozen-results.ts';
import { missingEntries } from './missing-entries.ts';
import { readMqttResponses } from './mqtt-session.ts';
import { readContract } from './read-contract.ts';

const readFrozen = (name: string): unknown =>
  JSON.parse(readFileSync(join('broker/test/compat', name), 'utf8'));

test('everything that a program, a script or an operator could name is still there', async () => {
  assert.equal(missingEntries(readFrozen('contract.json'), await readContract()), []);
});

test('commands end with the same exit codes, and their JSON has the same fields', () =>
  withCommands(async (rig) => {
    assert.equal(missingResults(readFrozen('command-answers.json'), await runSession(rig)), []);
  }));

test('MQTT clients get the same packets, and REST shows their messages in the same way', async () => {
  assert.equal(missingEntries(readFrozen('mqtt-answers.json'), await readMqttResponses()), []);
});

test('a field, a list item or a value that is gone is named with its path', () => {
  const frozen = { a: { b: 1, c: ['x', 'y'] }, d: 2 };
  assert.equal(missingEntries(frozen, { a: { b: 1, c: ['y', 'z', 'x'], more: 0 }, d: 2 }), []);
  assert.equal(missingEntries(frozen, { a: { c: ['x'] }, d: 3 }), [
    '/a/b',
    '/a/c: "y"',
    '/d: 2 is now 3',
  ]);
});

test('a union may be nested differently, but may not lose a member', () => {
  const frozen = { anyOf: [{ anyOf: ['a', 'b'] }, 'c'] };
  assert.equal(missingEntries(frozen, { anyOf: ['a', { anyOf: ['b', 'c'] }] }), []);
  assert.equal(missingEntries(frozen, { anyOf: [{ anyOf: ['a', 'd'] }] }), [
    '/anyOf: "b"',
    '/anyOf: "c"',
  ]);
  assert.is(missingEntries(frozen, 'string').length, 1);
});

test('only the exports and members that the documentation names are frozen', () => {
  const exported = {
    Named: { type: ['size', 'secret', 'Symbol.dispose'] },
    Options: { type: ['size'] },
    Internal: { type: ['secret'], value: [] },
  };
  assert.equal(onlyDocumented({ './client': exported }, new Set(['Named', 'size'])), {
    './client': { Named: { type: ['size', 'Symbol.dispose'] }, Options: { type: ['size'] } },
  });
});

test('a message option that is too long fails with invalid_request', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    for (const flag of ['--key', '--dedup-id', '--content-type']) {
      const { exitCode, err } = await run([
        'queue',
        'send',
        'q',
        '1',
        flag,
        'x'.repeat(1000),
        '--json',
      ]);
      assert.equal([exitCode, JSON.parse(err).error.code], [2, 'invalid_request']);
    }
  }));

test.run();
