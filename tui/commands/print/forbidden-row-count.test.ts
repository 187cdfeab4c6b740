import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from '../test/with-commands.ts';

test('a list counts its hidden rows for a person, and no search changes the count', () =>
  withCommands(async ({ run }) => {
    assert.is((await run('queue ls --table')).out, 'There are no queues.\n');
    for (const command of [
      'queue create secret --private yes',
      'topic create secret --private yes',
      'sub create secret secret/#',
      'schedule create secret --queue secret --every 1h 1',
    ]) {
      await run(`${command} --context bob`);
    }

    for (const word of ['queue', 'topic', 'subscription', 'schedule']) {
      const ls = `${word.replace('scription', '')} ls`;
      for (const search of ['', ' --prefix x --owner ana']) {
        const { out, err } = await run(`${ls} --table${search}`);
        assert.is(out, `There are no ${word}s that you may see.\n`);
        assert.is(err, `1 ${word} is hidden from you.\n`);
      }
      const piped = await run(ls);
      assert.is(piped.out + piped.err, '');
    }
  }));

test('route explain and message status count the hidden subscriptions that get a message', () =>
  withCommands(async ({ run }) => {
    await run('topic create news');
    await run('sub create secret news/co --private yes --context bob');
    const [{ id }] = (await run('topic publish news/co 1')).rows;

    for (const command of ['route explain news/co', `message status ${id}`]) {
      const { out } = await run(`${command} --table`);
      assert.match(out, '1 subscription that you may not see');
      assert.not.match(out, /secret|bob|nobody/);
    }
    assert.match((await run('route explain news/pe --table')).out, /nobody\n/);
  }));

test.run();
