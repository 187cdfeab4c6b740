import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { withTemporaryDirectory } from '../../test/rig/temporary-directory.ts';
import { TestClock, withRuntime } from '../test/with-runtime.ts';
import { chartsFetcher, persistCharts } from './persist-charts.ts';

const ann = { user: 'ann', admin: false };
const blank = {
  payload: Buffer.from('x'),
  contentType: 'text/plain',
  headers: [],
  dueAt: 0,
  sequence: undefined,
};

/**
 * Starts a node, sends a message, and stops two seconds later. Returns the backlog of the last
 * `seconds`.
 */
async function run(
  directory: string,
  node: { storage: MemoryStorageAdapter; clock: TestClock },
  seconds: number,
) {
  let keeper: Awaited<ReturnType<typeof persistCharts>> | undefined;
  const backlog = await withRuntime(
    async ({ router }) => {
      await router.createQueue(ann, 'q', {}).catch(() => {});
      await router.send(ann, [{ ...blank, queue: 'q', key: '' }], {});
      node.clock.tick(2_000);
      return (await router.overview.history(ann, {}, { kind: 'queue', name: 'q' })).backlog.slice(
        -seconds,
      );
    },
    {
      ...node,
      beforeStart: async (runtime) => {
        keeper = await persistCharts(runtime, node.clock, directory);
      },
    },
  );
  await keeper!.close();
  return backlog;
}

const newNode = () => ({ storage: new MemoryStorageAdapter(), clock: new TestClock() });

test('the history outlives restarts, and the time without a broker is a gap', () =>
  withTemporaryDirectory(async (directory) => {
    const node = newNode();
    node.clock.tick(500);
    await run(directory, node, 1);
    node.clock.tick(3_000);
    await run(directory, node, 1);
    assert.equal(await run(directory, node, 10), [null, 1, 1, 1, null, null, 2, 2, 3, 3]);
  }));

test('a node starts with a damaged file, or with the file of another store', () =>
  withTemporaryDirectory(async (directory) => {
    const node = newNode();
    const file = join(directory, 'history.bin');
    await run(directory, node, 1);
    const bytes = readFileSync(file);
    for (const damaged of [bytes.subarray(0, 40), 'text', '']) {
      writeFileSync(file, damaged);
      assert.is((await run(directory, node, 3))[0], null);
    }
    assert.equal(await run(directory, { ...newNode(), clock: node.clock }, 3), [null, 1, 1]);
  }));

test('the replicas of a lane ask their leaders for the history one at a time, once a leader is known', async () => {
  const asked: number[] = [];
  const open = { now: 0, most: 0 };
  const state = { adopt: (_end: number, fetch: () => Promise<unknown>) => fetch() };
  const askLeader = async (partition: number) => {
    const isFirst = asked.push(partition) === 1;
    open.most = Math.max(open.most, ++open.now);
    await new Promise(setImmediate);
    open.now -= 1;
    if (isFirst) {
      throw new Error('no leader yet');
    }
    return {};
  };
  const after = (ms: number, callback: () => void) => {
    if (ms < 1_000) {
      setImmediate(callback); // Delays end at once, and timeouts never.
    }
    return () => {};
  };
  const leaderless = new Set([2]);
  const leaders = { of: (partition: number) => (leaderless.delete(partition) ? undefined : 'n2') };
  const runtime = {
    runner: () => ({ log: { state } }),
    membership: { calls: { askLeader }, leaders },
    after,
  };
  const fetchCharts = chartsFetcher(runtime as never, new AbortController().signal, 1);
  await Promise.all([1, 2, 3].map((partition) => fetchCharts(partition, state as never)));
  assert.equal([asked, open.most], [[1, 3, 1, 2], 1]);
});

test.run();
