import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../proto/limits.ts';
import { partitionOfQueue } from '../../proto/log/partition-hash.ts';
import { Entry } from '../../proto/log/protobuf-types.ts';
import {
  type AppendBatch,
  type LogRow,
  type ReadLimit,
  StorageError,
} from '../../storage-adapters/storage-adapter.ts';
import type { MessageToSend } from '../router/messages/message-types.ts';
import { refusalOf } from '../test/rig/refusal-of.ts';
import { FaultyStorage } from './test/faulty-storage.ts';
import { withRuntime } from './test/with-runtime.ts';

const owner = { user: 'owner', admin: false };

const message = (queue: string, text: string): MessageToSend => ({
  queue,
  payload: Buffer.from(text),
  contentType: 'text/plain',
  headers: [],
  key: '',
  dueAt: 0,
  sequence: undefined,
});

/** A store that refuses checkpoints, so that a restart must replay the whole log. */
class UncheckpointedStorage extends FaultyStorage {
  replays: Promise<void> | undefined;
  /** Appends to this partition and higher ones fail with a full disk. */
  fullFromPartition = Number.POSITIVE_INFINITY;
  definesNothing = false;

  override async completeCheckpoint(): Promise<void> {
    throw new StorageError('full', 'no room');
  }

  override async read(
    partition: number,
    from: number,
    until: number,
    limit: ReadLimit,
  ): Promise<LogRow[]> {
    if (partition > 0) {
      await this.replays;
    }
    return super.read(partition, from, until, limit);
  }

  override async append(batches: readonly AppendBatch[]): Promise<void> {
    const isOfDefinitions = batches.some(
      ({ partition, entries }) =>
        partition > 0 && entries.some((bytes) => Entry.decode(bytes).groupDefined),
    );
    if (batches.some(({ partition }) => partition >= this.fullFromPartition)) {
      throw new StorageError('full', 'no room');
    }
    if (this.definesNothing && isOfDefinitions) {
      throw new StorageError('failed', 'the disk is broken');
    }
    return super.append(batches);
  }
}

test('a send in progress when the node stops is still confirmed', () => {
  const storage = new FaultyStorage();
  return withRuntime(
    async ({ router, runtime }) => {
      await router.createQueue(owner, 'orders', {});
      const letGo = storage.holdAppends();
      const sending = router.send(owner, [message('orders', 'a')], {});
      const closing = runtime.close();
      letGo();
      const [result] = await sending;
      assert.is(result && 'id' in result, true, JSON.stringify(result));
      await closing;
    },
    { storage },
  );
});

test('a read in progress when the node stops does not fail the node', () => {
  const storage = new FaultyStorage();
  return withRuntime(
    async ({ router, runtime, failures }) => {
      await router.createQueue(owner, 'orders', {});
      await router.send(owner, [message('orders', 'a')], {});
      const letGo = storage.holdReads();
      const request = { max: 1, waitMs: 0, leaseMs: 1_000, consumer: 'c' };
      const receiving = router.queues.receive(
        owner,
        'orders',
        request,
        new AbortController().signal,
      );
      await runtime.close();
      letGo();
      assert.equal(await receiving, []);
      await settled();
      assert.equal(failures, []);
    },
    { storage, rowCacheBytes: 0 },
  );
});

test('a query in progress when the node stops is refused with shutting_down', () => {
  const storage = new FaultyStorage();
  return withRuntime(
    async ({ router, runtime, failures }) => {
      await router.topics.create(owner, 'orders', {});
      await router.send(owner, [{ ...message('', 'a'), topic: { name: 'orders', path: '' } }], {});
      const letGo = storage.holdReads();
      const query = { from: { offset: 0 }, order: 'oldest', filter: undefined, limit: 1 } as const;
      const refused = refusalOf(router.topics.read(owner, 'orders', query));
      await runtime.close();
      letGo();
      assert.is(await refused, 'shutting_down');
      assert.equal(failures, []);
    },
    { storage, rowCacheBytes: 0 },
  );
});

test('a query is refused if another leader takes over during its read', () => {
  const storage = new FaultyStorage();
  return withRuntime(
    async ({ router, runtime }) => {
      const { partitions } = await router.topics.create(owner, 'orders', {});
      await router.send(owner, [{ ...message('', 'a'), topic: { name: 'orders', path: '' } }], {});
      const letGo = storage.holdReads();
      const query = { from: { offset: 0 }, order: 'oldest', filter: undefined, limit: 1 } as const;
      const refused = refusalOf(router.topics.read(owner, 'orders', query));
      await settled();
      const runner = runtime.runner(partitions[0]!)!;
      const { version, record } = runner.leading!.view;
      // The new leader may now truncate or replace this log.
      const versioned = {
        version: version + 1,
        record: { ...record, leader: 'other', leaderEpoch: 9 },
      };
      runner.notifyReplica({ type: 'record', versioned, isCurrent: true });
      letGo();
      assert.is.not(await refused, 'none');
    },
    { storage, rowCacheBytes: 0 },
  );
});

test('a node that stops while it fills a subscription writes nothing more', () => {
  const storage = new FaultyStorage();
  return withRuntime(
    async ({ router, runtime, failures }) => {
      await router.topics.create(owner, 'orders', {});
      await router.send(owner, [{ ...message('', 'a'), topic: { name: 'orders', path: '' } }], {});
      const letGo = storage.holdReads();
      await router.subscriptions.put(owner, 'audit', { filter: 'orders', start: 'earliest' }, {});
      await runtime.close();
      letGo();
      await settled();
      assert.equal(failures, []);
    },
    { storage },
  );
});

test('a read in progress when a start fails causes no second failure', async () => {
  const storage = new UncheckpointedStorage();
  await withRuntime(({ router }) => router.createQueue(owner, 'orders', {}), { storage });
  storage.fullFromPartition = 3;
  const replays = Promise.withResolvers<void>();
  storage.replays = replays.promise;
  const failures: Error[] = [];
  const start = withRuntime(async () => undefined, { storage, failures });
  const refused = await start.catch((error) => error);
  assert.is(refused.code, 'full');
  replays.resolve();
  await settled();
  assert.equal(failures, []);
});

test('a node does not start if its store fails while it applies the catalog', async () => {
  const storage = new UncheckpointedStorage();
  await withRuntime(
    async ({ router }) => {
      storage.isFull = true;
      assert.is((await router.createQueue(owner, 'orders', {})).pending, true);
    },
    { storage },
  );
  storage.isFull = false;
  storage.definesNothing = true;
  const failures: Error[] = [];
  const start = withRuntime(async ({ runtime }) => runtime.notServing, { storage, failures });
  const refused = await start.catch((error) => error);
  assert.is(refused?.code, 'failed');
  assert.equal(failures, [refused]);
});

test('a nearly full disk refuses sends but not settlements, until there is space again', () => {
  const storage = new FaultyStorage();
  return withRuntime(
    async ({ router, clock }) => {
      await router.createQueue(owner, 'orders', {});
      const send = async () => (await router.send(owner, [message('orders', 'a')], {}))[0]!;
      const tickWith = async (freeBytes: number) => {
        storage.freeBytes = freeBytes;
        clock.tick(1_000);
        await settled();
      };
      await tickWith(limits.freeBytesReserve);
      assert.ok('id' in (await send()));
      await tickWith(limits.freeBytesReserve - 1);
      assert.is((await router.cluster(owner)).storage.full, true);
      const refused = await send();
      assert.is('error' in refused && refused.error.code, 'storage_full');
      const request = { max: 1, waitMs: 0, leaseMs: 1_000, consumer: 'c' };
      const [delivery] = await router.queues.receive(
        owner,
        'orders',
        request,
        new AbortController().signal,
      );
      const settle = { ack: [delivery!.lease], nack: [], reject: [], extend: [], release: [] };
      assert.equal(await router.queues.settle(owner, 'orders', settle), [{ outcome: 'acked' }]);
      await tickWith(limits.freeBytesReserve);
      assert.is((await router.cluster(owner)).storage.full, false);
      assert.ok('id' in (await send()));
    },
    { storage },
  );
});

test('a queue created on a full disk works once there is space', () => {
  const storage = new FaultyStorage();
  return withRuntime(
    async ({ router, clock }) => {
      storage.isFull = true;
      assert.is((await router.createQueue(owner, 'orders', {})).pending, true);
      storage.isFull = false;
      assert.is((await router.getQueue(owner, 'orders')).pending, true);
      clock.tick(1_000);
      await settled();
      assert.is((await router.getQueue(owner, 'orders')).pending, false);
    },
    { storage },
  );
});

test('a queue deleted on a full disk is removed once there is space', () => {
  const storage = new FaultyStorage();
  return withRuntime(
    async ({ router, runtime, clock }) => {
      const { id } = await router.createQueue(owner, 'orders', {});
      const { groups } = runtime.runner(partitionOfQueue('orders', runtime.cluster.partitions))!.log
        .state;
      storage.isFull = true;
      assert.is(
        await refusalOf(router.deleteQueue(owner, 'orders', { ifEmpty: false })),
        'outcome_unknown',
      );
      storage.isFull = false;
      assert.ok(groups.has(id));
      clock.tick(1_000);
      await settled();
      assert.not(groups.has(id));
    },
    { storage },
  );
});

test('a leader that is elected again confirms the requests of its old epoch, in the catalog too', () => {
  const storage = new FaultyStorage();
  return withRuntime(
    async ({ router, runtime }) => {
      await router.createQueue(owner, 'orders', {});
      const letGo = storage.holdAppends();
      const sending = router.send(owner, [message('orders', 'a')], {});
      const creating = runtime.catalog.request({
        type: 'append',
        entry: { userDefined: { name: 'ann' } },
      });
      await settled();
      for (const runner of [runtime.catalog, ...runtime.queueRunners]) {
        const { version, record } = runner.leading!.view;
        const versioned = {
          version: version + 1,
          record: { ...record, leaderEpoch: record.leaderEpoch + 1 },
        };
        runner.notifyReplica({ type: 'record', versioned, isCurrent: true });
      }
      letGo();
      assert.ok('id' in (await sending)[0]!);
      assert.is((await creating).type, 'done');
      await settled();
      assert.is((await router.getQueue(owner, 'orders')).counts.ready, 1);
    },
    { storage },
  );
});

/** Waits until all pending promise callbacks have run. */
function settled(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}

test.run();
