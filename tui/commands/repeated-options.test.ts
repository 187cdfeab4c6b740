import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from './test/with-commands.ts';

test('two values for an option that takes one are refused, and are not quoted', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --dedup-until end');
    await run('queue send q 1 --dedup-id secret-1');

    for (const [command, option] of [
      ['queue cancel q --prefix other --prefix secret --yes', '--prefix'],
      ['token create t --consume --for secret --for q', '--for'],
      ['--context bob queue purge q --yes --context ana', '--context'],
    ]) {
      const { err, exitCode } = await run(`${command} --quiet`);
      const sentence = `${option} takes one value, but is given 2 times. Give it once.`;
      assert.equal([exitCode, err], [2, `chasqui: ${sentence} (usage)\n`]);
    }
    assert.is((await run('queue info q')).rows[0].counts.ready, 1);
  }));

test('a later setting of a node overrides an earlier one, with a warning', () =>
  withCommands(async ({ run, directory }) => {
    const serve = `serve --print-config --data ${directory}`;
    const twice = await run(`${serve} --node n2 --node n1`);

    assert.match(twice.err, '--node takes one value, but is given 2 times. The last one is used.');
    assert.is(twice.out, (await run(`${serve} --node n1`)).out);
  }));

test('lists, searches, flags and equal values may repeat', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');

    for (const command of [
      'queue send q ab --header a=1 --header b=2',
      'queue browse q --search a --search b',
      'queue ls --json --json',
      'queue ls --prefix a --prefix a',
    ]) {
      const { err, exitCode } = await run(command);
      assert.is(exitCode, 0, err);
      assert.not.match(err, 'is given', command);
    }
  }));

test('an empty search is refused, alone or beside another, where it would change more messages', () =>
  withCommands(async ({ run }) => {
    for (const command of ['queue redrive q', 'sub retry s --delayed --search a']) {
      const { err } = await run(`${command} --search=`);
      assert.match(err, '--search: It is empty. For all messages, leave it out.');
    }
  }));

test.run();
