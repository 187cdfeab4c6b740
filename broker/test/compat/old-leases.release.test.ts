import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../../tui/client/client.ts';
import { miscountsIn } from '../faults/cluster/checks/check-counts.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { testNodeSettings } from '../rig/with-node.ts';
import { NodeProcess } from '../rig/with-node-process.ts';
import { unpackRelease } from './releases.ts';
import { asAdmin, withOldNode } from './with-old-node.ts';

const { program } = unpackRelease('e2a567f4');

function storage(data: string, ...words: string[]): void {
  execFileSync(
    process.execPath,
    [program, 'storage', ...words, '--data', data, '--config', 'none'],
    { stdio: 'pipe' },
  );
}

async function withNewNode(
  data: string,
  use: (admin: Chasqui, node: NodeProcess) => Promise<void>,
): Promise<void> {
  const node = new NodeProcess(testNodeSettings(data, { logLevel: 'warn' }), 0);
  try {
    await node.start();
    await asAdmin(node.address, data, (admin) => use(admin, node));
  } finally {
    await node.kill('SIGTERM');
  }
}

const send = (admin: Chasqui, texts: string[]) =>
  admin.queue('jobs').send(texts.map((payload) => ({ payload })));
const receive = (admin: Chasqui) =>
  admin.queues.messages.receive('jobs', { max: 9, waitMs: 0, leaseMs: 600_000 });
const ack = (admin: Chasqui, held: readonly { lease: string }[], signal?: AbortSignal) =>
  admin.queues.messages.settle('jobs', { ack: held.map(({ lease }) => lease) }, { signal });

test('a lease of release 0.2.0 is acked after a crash and the upgrade', () =>
  withTemporaryDirectory(async (data) => {
    const held = await withOldNode(program, data, async (admin) => {
      await admin.queues.create({ name: 'jobs' });
      await send(admin, ['a', 'b']);
      return receive(admin);
    });
    await withNewNode(data, async (admin) => {
      await ack(admin, held);
      assert.is((await admin.queue('jobs').info()).counts.acked, 2);
    });
  }));

test('a store at which release 0.2.0 stops after an old ack opens, and the new messages are delivered', () =>
  withTemporaryDirectory(async (data) => {
    const backup = join(data, 'backup.db');
    const texts = ['new 1', 'new 2', 'new 3', 'new 4', 'new 5', 'new 6'];
    const held = await withOldNode(program, data, async (admin) => {
      await admin.queues.create({ name: 'jobs' });
      await receive(admin);
      storage(data, 'backup', backup);
      await send(admin, Array(7).fill('a long job from before the restore'));
      return receive(admin);
    });
    storage(data, 'restore', backup);
    await withOldNode(program, data, async (admin, ended) => {
      await send(admin, texts);
      const stop = new AbortController();
      const acking = ack(admin, held, stop.signal).catch(() => undefined);
      assert.match(await ended, 'less than nothing live');
      stop.abort();
      await acking;
    });
    await withNewNode(data, async (admin, node) => {
      const isReported = async () =>
        (await admin.clusterEvents()).events.some(({ code }) => code === 'counts_estimated');
      await waitUntil('the wrong ack is reported', isReported);
      await waitUntil(
        'a fault run would find it in the log',
        () => miscountsIn(node.output).length > 0,
      );
      const again = await receive(admin);
      assert.equal(
        again.map(({ payload }) => payload),
        texts,
      );
      await ack(admin, again);
      const { ready, acked } = (await admin.queue('jobs').info()).counts;
      assert.equal([ready, acked], [0, texts.length]);
    });
  }));

test.run();
