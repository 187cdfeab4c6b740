import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { type PruneSlice, StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { type TestClock, withRuntime } from '../test/with-runtime.ts';
import { Maintenance, type MaintenanceSettings } from './maintenance.ts';

const ann = { user: 'ann', admin: false };
const message = {
  queue: 'orders',
  payload: new Uint8Array(1),
  contentType: 'text/plain',
  headers: [],
  key: '',
};

/** A store that can be told to fail with a full disk, or to stall, when a floor is raised. */
class StubbornStorage extends MemoryStorageAdapter {
  keepsFloor = false;
  stall: Promise<void> = Promise.resolve();
  readonly scannedFrom: number[] = [];
  /**
   * If set, collects a copy of the store before each checkpoint write, as a crash there would leave
   * it.
   */
  ends: MemoryStorageAdapter[] | undefined;

  override async readStreams(...asked: Parameters<MemoryStorageAdapter['readStreams']>) {
    await this.stall;
    this.scannedFrom.push(asked[1]);
    return super.readStreams(...asked);
  }

  override async prune(partition: number, slice: PruneSlice): Promise<void> {
    this.ends?.push(this.copy());
    if (this.keepsFloor && slice.floor !== undefined) {
      throw new StorageError('full', 'no room');
    }
    return super.prune(partition, slice);
  }

  override async saveCheckpointSlice(
    ...saved: Parameters<MemoryStorageAdapter['saveCheckpointSlice']>
  ): Promise<void> {
    this.ends?.push(this.copy());
    return super.saveCheckpointSlice(...saved);
  }

  override async completeCheckpoint(
    ...saved: Parameters<MemoryStorageAdapter['completeCheckpoint']>
  ): Promise<void> {
    this.ends?.push(this.copy());
    return super.completeCheckpoint(...saved);
  }
}

test('a queue that is removed during its checkpoint leaves no index blocks', async () => {
  const storage = new StubbornStorage();
  const maintenance = {
    checkpointEntries: 4,
    checkpointMs: 0,
    history: { bytes: 200, ms: 1_000_000 },
  };
  let stored = { partition: 0, group: 0 };
  await withRuntime(
    async ({ router, clock }) => {
      const { id, partition } = await router.createQueue(ann, 'orders', {});
      stored = { partition, group: id };
      const round = async () => {
        await router.send(ann, Array(5).fill({ ...message, dueAt: 0, sequence: undefined }), {});
        clock.tick(1_000);
        await settled();
      };
      storage.keepsFloor = true;
      // One round requests the trim, and the next one carries it out.
      for (let count = 0; count < 3; count++) {
        await round();
      }
      assert.is.not(await blocksOf(storage, stored), 0);
      storage.keepsFloor = false;
      const { promise, resolve } = Promise.withResolvers<void>();
      storage.stall = promise;
      await round();
      await router.deleteQueue(ann, 'orders', { ifEmpty: false });
      resolve();
      await settled();
    },
    { storage, maintenance },
  );
  await runForAMinute(storage, maintenance);
  await storage.open();
  assert.is(await blocksOf(storage, stored), 0);
});

test('after a crash at any point, the next run deletes the consumed index blocks', async () => {
  const maintenance = { checkpointEntries: 1, checkpointMs: 0 };
  for (const passed of [1, 2]) {
    const storage = new StubbornStorage();
    let stored = { partition: 0, group: 0 };
    await withRuntime(
      async ({ router, clock }) => {
        const { id, partition } = await router.createQueue(ann, 'orders', {});
        stored = { partition, group: id };
        for (let count = 0; count < 2; count++) {
          await router.send(ann, [{ ...message, dueAt: 0, sequence: undefined }], {});
          clock.tick(1_000);
          await settled();
        }
        assert.is(await blocksOf(storage, stored), 2);
        const request = { max: passed, waitMs: 0, leaseMs: 1_000, consumer: 'c' };
        const deliveries = await router.queues.receive(
          ann,
          'orders',
          request,
          new AbortController().signal,
        );
        const ack = deliveries.map(({ lease }) => lease);
        await router.queues.settle(ann, 'orders', {
          ack,
          nack: [],
          reject: [],
          extend: [],
          release: [],
        });
        storage.ends = [];
      },
      { storage, maintenance },
    );
    for (const end of [...storage.ends!, storage.copy()]) {
      await runForAMinute(end, maintenance);
      await end.open();
      assert.is(await blocksOf(end, stored), 2 - passed);
    }
  }
});

test('history that is over is trimmed once, and a node at rest writes nothing more', async () => {
  const maintenance = { checkpointEntries: 1, checkpointMs: 0, history: { bytes: 256, ms: 2_000 } };
  await withRuntime(
    async ({ router, runtime, clock }) => {
      const { partition } = await router.createQueue(ann, 'orders', { lateAfterMs: 0 });
      const { log } = runtime.runner(partition)!;
      const pass = async (seconds: number) => {
        for (let second = 0; second < seconds; second++) {
          clock.tick(1_000);
          await settled();
        }
      };
      for (let count = 0; count < 2; count++) {
        await router.send(ann, [{ ...message, dueAt: 0, sequence: undefined }], {});
        await pass(2);
      }
      await pass(10);
      const { trimmed, logEnd } = log;
      assert.is.not(trimmed, 0);
      await pass(60);
      assert.equal([log.trimmed, log.logEnd], [trimmed, logEnd]);
    },
    { storage: new MemoryStorageAdapter(), maintenance },
  );
});

test('two pauses and a maintenance round run one after the other', async () => {
  const maintenance = new Maintenance(
    new MemoryStorageAdapter(),
    {
      now: () => 0,
      earliest: () => 0,
      doubtMs: 0,
      steady: () => 0,
      setBy: 0,
      every: () => () => {},
      everyShared: () => () => {},
    },
    { checkpointEntries: 1, checkpointMs: 0, history: { bytes: 1, ms: 1 }, sweepOffsets: 1 },
    {
      limits: () => undefined,
      neededFrom: () => 0,
      hasLowMember: () => false,
      trimmedEarly: () => {},
    },
  );
  const course: string[] = [];
  const readings = ['first', 'second'].map((name) =>
    maintenance.pause(async () => {
      course.push(`${name} begins`);
      await settled();
      course.push(`${name} ends`);
    }),
  );
  const round = maintenance.run().then(() => course.push('round'));
  assert.is(maintenance.run(), maintenance.run());
  await Promise.all([...readings, round]);
  assert.equal(course, ['first begins', 'first ends', 'second begins', 'second ends', 'round']);
});

/** Runs a node on the store for a minute, so that it deletes what the stopped node left. */
function runForAMinute(
  storage: MemoryStorageAdapter,
  maintenance: Partial<MaintenanceSettings>,
): Promise<void> {
  return withRuntime(({ clock }) => passMinute(clock), { storage, maintenance });
}

async function passMinute(clock: TestClock): Promise<void> {
  for (let second = 0; second < 60; second++) {
    clock.tick(1_000);
    await settled();
  }
}

async function blocksOf(
  storage: MemoryStorageAdapter,
  { partition, group }: { partition: number; group: number },
) {
  return (await storage.readBlocks(partition, group, 0, 0, 100)).length;
}

/** Resolves after all work that needs no timer has run. */
function settled(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}

test('when disk space is low, settled messages are deleted at once', async () => {
  class SmallStore extends MemoryStorageAdapter {
    override async stats() {
      return { ...(await super.stats()), freeBytes: limits.freeBytesReserve * 1.5 };
    }
  }
  const maintenance = {
    checkpointEntries: 1_000,
    checkpointMs: 0,
    history: { bytes: 32 * 1024, ms: 3_600_000 },
  };
  const floorIn = async (storage: MemoryStorageAdapter) => {
    let floor = 0;
    await withRuntime(
      async ({ router, runtime, clock }) => {
        const { partition } = await router.createQueue(ann, 'orders', {});
        for (let count = 0; count < 20; count++) {
          await router.send(
            ann,
            [{ ...message, payload: Buffer.alloc(256), dueAt: 0, sequence: undefined }],
            {},
          );
        }
        for (let second = 0; second < 10; second++) {
          clock.tick(1_000);
          await settled();
        }
        floor = runtime.runner(partition)!.log.floor;
      },
      { storage, maintenance },
    );
    return floor;
  };
  assert.is(await floorIn(new MemoryStorageAdapter()), 0);
  assert.ok((await floorIn(new SmallStore())) > 10);
});

const large = { ...message, payload: Buffer.alloc(900_000), dueAt: 0, sequence: undefined };

test('the space of a few large messages is free within a minute of their acks', async () => {
  const storage = new MemoryStorageAdapter();
  await withRuntime(
    async ({ router, clock }) => {
      const { partition } = await router.createQueue(ann, 'orders', {});
      await router.send(ann, Array(8).fill(large), {});
      const request = { max: 8, waitMs: 0, leaseMs: 1_000, consumer: 'c' };
      const deliveries = await router.queues.receive(
        ann,
        'orders',
        request,
        new AbortController().signal,
      );
      const ack = deliveries.map(({ lease }) => lease);
      await router.queues.settle(ann, 'orders', {
        ack,
        nack: [],
        reject: [],
        extend: [],
        release: [],
      });
      await passMinute(clock);
      assert.ok((await bytesOf(storage, partition)) < 2_000_000);
    },
    { storage, maintenance: { history: { bytes: 1_000_000, ms: 3_600_000 } } },
  );
});

test('the space of a deleted queue is free within a minute, or in the next run after a stop', async () => {
  for (const stopsBefore of [false, true]) {
    const storage = new MemoryStorageAdapter();
    const maintenance = { history: { bytes: 1_000_000, ms: 3_600_000 } };
    let partition = 0;
    await withRuntime(
      async ({ router, clock }) => {
        partition = (await router.createQueue(ann, 'orders', {})).partition;
        await router.send(ann, Array(8).fill(large), {});
        await passMinute(clock);
        assert.ok((await bytesOf(storage, partition)) > 7_000_000);
        await router.deleteQueue(ann, 'orders', { ifEmpty: false });
        if (!stopsBefore) {
          await passMinute(clock);
        }
      },
      { storage, maintenance },
    );
    if (stopsBefore) {
      await runForAMinute(storage, maintenance);
    }
    await storage.open();
    assert.ok((await bytesOf(storage, partition)) < 2_000_000);
  }
});

test("a deleted topic's space is free after a crash at any point, and later starts do not scan the backlog", async () => {
  const storage = new StubbornStorage();
  const maintenance = {
    checkpointEntries: 1,
    checkpointMs: 0,
    history: { bytes: 1_000, ms: 1_000 },
  };
  let partition = 0;
  await withRuntime(
    async ({ router, clock }) => {
      partition = (await router.createQueue(ann, 'orders', {})).partition;
      await router.topics.create(ann, 'orders', {});
      await router.send(
        ann,
        Array(3).fill({ ...large, queue: '', topic: { name: 'orders', path: '' } }),
        {},
      );
      await router.send(ann, [{ ...message, dueAt: 0, sequence: undefined }], {});
      await passMinute(clock);
      assert.ok((await bytesOf(storage, partition)) > 2_000_000);
      await router.topics.delete(ann, 'orders');
      storage.ends = [];
      await passMinute(clock);
    },
    { storage, maintenance },
  );
  for (const end of storage.ends!.splice(0)) {
    await runForAMinute(end, maintenance);
    await end.open();
    assert.ok((await bytesOf(end, partition)) < 900_000);
  }
  storage.scannedFrom.length = 0;
  await withRuntime(
    async ({ router, clock }) => {
      await router.send(ann, [{ ...message, dueAt: 0, sequence: undefined }], {});
      await passMinute(clock);
    },
    { storage, maintenance },
  );
  assert.ok(storage.scannedFrom.length > 0 && !storage.scannedFrom.includes(0));
});

async function bytesOf(storage: MemoryStorageAdapter, partition: number): Promise<number> {
  const rows = await storage.read(partition, 0, Number.MAX_SAFE_INTEGER, {
    rows: 1_000,
    bytes: 1e9,
  });
  return rows.reduce((sum, { bytes }) => sum + bytes.length, 0);
}

test.run();
