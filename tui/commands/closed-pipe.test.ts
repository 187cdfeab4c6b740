import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from './test/with-commands.ts';

/** The shell of `COMMAND | head -1`. */
const head = { readerLeavesAfter: 1 };
const numbers = (count: number) =>
  Array.from({ length: count }, (_, index) => `${index}\n`).join('');

test('sending and publishing store every line after the reader has left', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    await run('topic create t');
    for (const command of ['queue send q --lines -', 'topic publish t --lines -']) {
      const { exitCode, rows, err } = await run(command, { ...head, stdin: numbers(1_200) });
      assert.equal([exitCode, rows.length, err], [0, 1, '']);
    }
    assert.is((await run('queue info q')).rows[0].counts.ready, 1_200);
    assert.is((await run('topic info t')).rows[0].kept, 1_200);
  }));

test('deleting messages and applying definitions finish after the reader has left', () =>
  withCommands(async ({ run }) => {
    const definitions = { topics: [{ name: 't' }, { name: 'u' }], queues: [{ name: 'q' }] };
    assert.is(
      (await run('defs apply -', { ...head, stdin: JSON.stringify(definitions) })).exitCode,
      0,
    );
    const ids = (await run('queue send q --lines -', { stdin: numbers(3) })).rows.map(
      ({ id }) => id,
    );
    assert.is((await run(['queue', 'delete', 'q', ...ids, '--yes'], head)).exitCode, 0);
    assert.is((await run('queue info q')).rows[0].counts.dropped, 3);
  }));

test.run();
