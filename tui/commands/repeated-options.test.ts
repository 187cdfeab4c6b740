import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from './test/with-commands.ts';

test('a repeated option warns without its values, and changes no output and no exit code', () =>
  withCommands(async ({ run, directory }) => {
    const cases = [
      ['queue ls --json', '--prefix', 'a'],
      ['queue ls', '--token', 'wrong'],
      [`serve --print-config --data ${directory}`, '--node', 'n1'],
    ];
    for (const [command, option, value] of cases) {
      const once = await run(`${command} ${option} ${value}`);
      const twice = await run(`${command} ${option}=secret ${option} ${value}`);

      const [warning] = twice.err.split('\n');
      assert.is(warning, `${option} is given 2 times. Only the last value is used.`);
      assert.is(twice.out, once.out);
      assert.is(twice.exitCode, once.exitCode);
    }
  }));

test('the warning says that a value before the command wins', () =>
  withCommands(async ({ run }) => {
    const { out, err } = await run('--context bob whoami --context ana');

    assert.match(out, 'bob');
    assert.is(err, '--context is given 2 times. Only the last value before "whoami" is used.\n');
  }));

test('lists, searches and flags may repeat without a warning, and --quiet hides it', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');

    for (const command of [
      'queue send q ab --header a=1 --header b=2',
      'queue browse q --search a --search b',
      'queue ls --json --json',
      'queue ls --prefix a --prefix b --quiet',
    ]) {
      const { err, exitCode } = await run(command);
      assert.is(exitCode, 0, err);
      assert.not.match(err, 'is given', command);
    }
  }));

test.run();
