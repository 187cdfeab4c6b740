import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import { withCommands } from '../../../tui/commands/test/with-commands.ts';
import { runSession } from './command-session.ts';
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

test('at the newest feature level, MQTT differs only by its larger size limit', async () => {
  const changes = missingEntries(
    readFrozen('mqtt-answers.json'),
    await readMqttResponses(supportedFeatureLevel),
  );
  assert.equal(
    changes.filter((change) => !change.endsWith('/maximumPacketSize: 1064960 is now 4210688')),
    [
      '/5/publish a payload above 1 MiB/reasonCode: 151 is now 0',
      '/5/publish a payload above 1 MiB/properties',
    ],
  );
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
