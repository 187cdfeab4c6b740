import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from './test/with-commands.ts';

test('--if-not-exists succeeds for the same options, and names one that differs', () =>
  withCommands(async ({ run, url }) => {
    const cases = [
      ['topic create t --partitions 2', 'topic create t --private yes', 'private false, not true'],
      ['queue create q --lease 1m --label a=1', 'queue create q --lease 2m', 'leaseMs 60000'],
      ['sub create s t/+ --max-length 5', 'sub create s t/* --max-length 1', 'maxLength 5, not 1'],
      ['sub create s t/*', 'sub create s t/#', 'the filters t/*'],
      [
        'schedule create c --queue q --every 1h ping',
        'schedule create c --queue q --every 1h pong',
        'another message',
      ],
      [
        `context add other ${url}`,
        `context add other ${url} http://127.0.0.1:1`,
        `the addresses ${url}`,
      ],
    ];
    for (const [command, other, difference] of cases) {
      assert.is((await run(`${command} --if-not-exists`)).exitCode, 0, command);
      const { exitCode, err } = await run(`${other} --if-not-exists`);
      assert.equal([exitCode, err.includes(`already exists with ${difference}`)], [6, true], err);
      assert.is((await run(`${command} --if-not-exists`)).exitCode, 0, command);
    }
  }));

test.run();
