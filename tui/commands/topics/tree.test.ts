import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from '../test/with-commands.ts';

test('topic tree shows the latest values, and topic clear removes a retained one', () =>
  withCommands(async ({ run }) => {
    await run('topic create home');
    for (const words of ['home/door --retain open', 'home/lamp 1', 'home/lamp 2']) {
      await run(`topic publish ${words}`);
    }
    const tree = async () => (await run('topic tree home', { terminal: { stdout: true } })).out;
    assert.match(await tree(), /home .*\(2 addresses\)\n {2}door .*open\n {2}lamp .* 2\n/);
    assert.is((await run('topic clear home/door --yes')).exitCode, 0);
    assert.equal((await run('topic latest home')).rows, []);
    assert.match(await tree(), /VALUE.*\nhome\/lamp .* 2\n$/);
  }));

test.run();
