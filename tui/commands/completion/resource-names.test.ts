import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from '../test/with-commands.ts';

const thereIs: readonly (readonly [create: string, thing: string, name: string])[] = [
  ['queue create orders', 'queue', 'orders'],
  ['topic create shop', 'topic', 'shop'],
  ['sub create eu-orders shop/eu/#', 'sub', 'eu-orders'],
  ['context ls', 'context', 'ana'],
  ['cluster status', 'node', 'node1'],
];

test('completion prints the names that have the typed prefix', () =>
  withCommands(async ({ run }) => {
    for (const [create, thing, name] of thereIs) {
      assert.is((await run(create)).exitCode, 0, create);
      const { out } = await run(`completion --names ${thing} --prefix ${name.slice(0, 2)}`);
      assert.is(out, `${name}\n`);
      assert.is((await run(`completion --names ${thing} --prefix nothing`)).out, '');
    }
    await run('queue create over-there --context bob');
    assert.is((await run('completion --names queue')).out, 'orders\nover-there\n');
  }));

test('a name that a shell could take for a command or an option is not offered', () =>
  withCommands(async ({ run, url }) => {
    for (const name of ['$(reboot)', 'a b', '`x`', '--yes', 'fine']) {
      await run(['context', 'add', '--', name, url]);
    }
    assert.is((await run('completion --names context')).out, 'bob\nana\nfine\n');
  }));

test('completion prints nothing, without an error, if there is no node or no permission', () =>
  withCommands(async ({ run }) => {
    for (const where of ['--url http://127.0.0.1:1', '--token nonsense', '--context unknown']) {
      const { exitCode, out } = await run(`completion --names queue ${where}`);
      assert.equal([exitCode, out], [0, ''], where);
    }
    assert.is((await run('completion')).exitCode, 2);
  }));

test.run();
