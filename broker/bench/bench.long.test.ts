import { existsSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { testUnless } from '../test/rig/test-unless.ts';
import { askTiny } from './ask-tiny.ts';
import { guards } from './guards.bench.ts';
import { neighbour } from './neighbour.bench.ts';
import { receive, send } from './node.bench.ts';

const test = testUnless(existsSync('/proc/self/schedstat') ? undefined : 'no /proc/PID/task/TID/schedstat here');

test('send: every measurement sends, and the storage writer has its own CPU figure', async () => {
  const { rows } = await askTiny(send);
  for (const { work, nodeMicros } of rows) assert.ok(nodeMicros.writer > 0, `${work}: the writer's CPU was read`);
});

test('receive: one consumer and four take the whole backlog', async () => {
  await askTiny(receive);
});

test('neighbour: it is measured beside each kind of work, and disk space is freed after a deletion', async () => {
  const { findings } = await askTiny(neighbour);
  assert.is(findings.filter(({ what }) => what.endsWith('p99')).length, 6);
});

test('guards: nodes with TLS, and with limits and a monitor, do the same work', async () => {
  const { rows, findings } = await askTiny(guards);
  assert.is(rows.length, 8);
  assert.is(findings.length, 7);
});

test.run();
