import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../../proto/options.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../test/with-runtime.ts';
import { installSnapshot } from './snapshot.ts';

const root = { user: 'root', admin: true };
const forever = new AbortController().signal;
const hourMs = 3_600_000;
const keeping: Partial<GroupOptions> = { dedupUntil: 'end', keepAckedIds: true };
const maintenance = {
  checkpointEntries: 1,
  checkpointMs: 0,
  history: { bytes: 2_000, ms: hourMs },
};

async function send({ router }: RuntimeRig, dedupId: string): Promise<string> {
  const content = { payload: new Uint8Array(500), contentType: '', headers: [], key: '' };
  const message = { queue: 'jobs', ...content, dueAt: 0, sequence: undefined, dedupId };
  const [receipt] = await router.send(root, [message], {});
  assert.ok(receipt && 'id' in receipt);
  return receipt.id;
}

/** Sends a job and acks it. Returns its message id. */
async function runJob(rig: RuntimeRig, dedupId: string, result?: string): Promise<string> {
  const { queues } = rig.router;
  const id = await send(rig, dedupId);
  const wanted = { max: 1, waitMs: 0, leaseMs: undefined, consumer: 'c' };
  const { lease } = (await queues.receive(root, 'jobs', wanted, forever))[0]!;

  const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };
  const ack = result ? { ackWithResult: [{ lease, result }] } : { ack: [lease] };
  await queues.settle(root, 'jobs', { ...nothing, ...ack });
  return id;
}

async function resultOf({ router }: RuntimeRig, id: string): Promise<string> {
  const { ends, refused } = await router.messageEnds(root, { ids: [id] }, forever);
  return refused[0]?.error.code ?? JSON.parse(Buffer.from(ends[0]!.result!.payload).toString());
}

const logOf = ({ runtime }: RuntimeRig, id: string) => runtime.runner(Number.parseInt(id, 10))!.log;

/** Runs other jobs until the present entries of a message's partition are pruned. */
async function outliveHistory(rig: RuntimeRig, id: string): Promise<void> {
  const log = logOf(rig, id);
  const end = log.highWatermark;
  await waitUntil('the log is pruned', async () => {
    await runJob(rig, '');
    rig.clock.tick(50);
    return log.floor > end;
  });
}

/** The number of stored entries below the floor of a message's partition. */
async function retainedRows(rig: RuntimeRig, id: string): Promise<number> {
  const partition = Number.parseInt(id, 10);
  return (await rig.storage.readStreams(partition, 0, logOf(rig, id).floor, 1_000)).length;
}

test('a snapshot brings the results and kept ids along, and nothing else of their jobs', async () => {
  const copy = new MemoryStorageAdapter();
  await copy.open();
  const id = await withRuntime(
    async (rig) => {
      await rig.router.createQueue(root, 'jobs', keeping);
      const id = await runJob(rig, 'a', 'done');
      for (const partition of [0, 1, 2, 3]) {
        await installSnapshot(copy, partition, rig.runtime.snapshot(partition));
      }
      return id;
    },
    { maintenance },
  );
  await copy.close();

  await withRuntime(
    async (rig) => {
      assert.is(await retainedRows(rig, id), 1);
      assert.is(await resultOf(rig, id), 'done');
      assert.is(await send(rig, 'a'), id);
    },
    { storage: copy, maintenance },
  );
});

test("a restart keeps a result for the admin's age of the history, and then the store frees it", async () => {
  const options = { storage: new MemoryStorageAdapter(), clock: new TestClock(), maintenance };
  const id = await withRuntime(async (rig) => {
    await rig.router.createQueue(root, 'jobs', {});
    await rig.router.updateSettings(root, { historyMs: 48 * hourMs });
    const id = await runJob(rig, 'a', 'done');
    await outliveHistory(rig, id);
    return id;
  }, options);

  options.clock.tick(47 * hourMs);
  await withRuntime(async (rig) => {
    rig.clock.tick(1_000);
    await outliveHistory(rig, id);
    assert.equal([await resultOf(rig, id), await retainedRows(rig, id)], ['done', 1]);

    rig.clock.tick(hourMs);
    await waitUntil('the ack is deleted', async () => {
      rig.clock.tick(1_000);
      return (await retainedRows(rig, id)) === 0;
    });
    assert.is(await resultOf(rig, id), 'result_gone');
  }, options);
});

test('a node that is low on space cuts results, and says why', () =>
  withRuntime(
    async (rig) => {
      await rig.router.createQueue(root, 'jobs', {});
      const id = await runJob(rig, 'a', 'done');
      const stats = rig.storage.stats.bind(rig.storage);
      rig.storage.stats = async () => ({ ...(await stats()), freeBytes: 100 * 2 ** 20 });

      const { state } = logOf(rig, id);
      await waitUntil('the result is cut', () => {
        rig.clock.tick(1_000);
        return state.results.count === 0;
      });
      assert.is([...state.groups.values()][0]!.resultCuts[0]!.limit, 'disk');
    },
    { maintenance },
  ));

test('an ack below feature level 12 lists no job, and its result goes with the history', async () => {
  const options = { storage: new MemoryStorageAdapter(), clock: new TestClock(), maintenance };
  const old = await withRuntime(
    async (rig) => {
      await rig.router.createQueue(root, 'jobs', keeping);
      const id = await runJob(rig, 'old', 'before');
      assert.is(logOf(rig, id).state.results.created, 0);
      return id;
    },
    { ...options, maxFeatureLevel: 11 },
  );

  await withRuntime(async (rig) => {
    await waitUntil('the level is raised', () => {
      rig.clock.tick(1_000);
      return rig.runtime.catalog.log.state.featureLevel > 11;
    });
    assert.equal([await resultOf(rig, old), await send(rig, 'old')], ['before', old]);

    const id = await runJob(rig, 'new', 'after');
    await outliveHistory(rig, id);
    assert.equal([await resultOf(rig, id), await send(rig, 'new')], ['after', id]);
    assert.is(await resultOf(rig, old), 'result_gone');
    assert.is.not(await send(rig, 'old'), old);
  }, options);
});

test.run();
