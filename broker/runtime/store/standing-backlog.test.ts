import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { settled } from '../test/runner-rig.ts';
import { type RuntimeRig, withRuntime } from '../test/with-runtime.ts';

const ann = { user: 'ann', admin: false };
const fields = {
  payload: new Uint8Array(1),
  contentType: 'text/plain',
  headers: [],
  key: '',
  sequence: undefined,
};
const maintenance = { history: { bytes: 1_000, ms: 1_000 } };

/** A store that counts the rows that are listed, and the bytes of checkpoints. */
class CountingStorage extends MemoryStorageAdapter {
  listedRows = 0;
  savedBytes = 0;
  onList = () => {};

  override async readStreams(...asked: Parameters<MemoryStorageAdapter['readStreams']>) {
    const rows = await super.readStreams(...asked);
    this.listedRows += rows.length;
    this.onList();
    return rows;
  }

  override saveCheckpointSlice(
    ...saved: Parameters<MemoryStorageAdapter['saveCheckpointSlice']>
  ): Promise<void> {
    for (const { state } of saved[2]) {
      this.savedBytes += state?.length ?? 0;
    }
    return super.saveCheckpointSlice(...saved);
  }
}

async function passSeconds({ clock }: RuntimeRig, seconds: number): Promise<void> {
  for (let passed = 0; passed < seconds; passed += 5) {
    clock.tick(5_000);
    await settled();
  }
}

/** Acks the next message of a queue or subscription, and returns its id. */
async function ackOne(
  calls: Pick<RuntimeRig['router']['queues'], 'receive' | 'settle'>,
  name: string,
) {
  const request = { max: 1, waitMs: 0, leaseMs: 1_000, consumer: 'c' };
  const [delivery] = await calls.receive(ann, name, request, new AbortController().signal);
  await calls.settle(ann, name, {
    ack: [delivery!.lease],
    nack: [],
    reject: [],
    extend: [],
    release: [],
  });
  return delivery!.id;
}

async function isStored({ storage }: RuntimeRig, id: string): Promise<boolean> {
  const [partition, offset] = id.split('-').map(Number);
  return (await storage.readOffsets(partition!, [offset!], { rows: 1, bytes: 1 })).length > 0;
}

test("an ack in one subscription frees its message without reading another subscription's backlog", () => {
  const storage = new CountingStorage();
  return withRuntime(
    async (rig) => {
      const { router } = rig;
      await router.topics.create(ann, 'news', { retentionMs: 1_000, partitions: 1 });
      for (const name of ['read', 'forgotten']) {
        await router.subscriptions.put(ann, name, { filter: `news/${name}` }, {});
      }
      const to = (path: string) => ({
        ...fields,
        dueAt: 0,
        queue: '',
        topic: { name: 'news', path },
      });
      await router.send(ann, [to('read')], {});
      for (let count = 0; count < 6; count++) {
        await router.send(ann, Array(500).fill(to('forgotten')), {});
      }
      await passSeconds(rig, 120);
      storage.listedRows = 0;
      const id = await ackOne(router.subscriptions, 'read');
      await passSeconds(rig, 120);
      assert.not(await isStored(rig, id));
      assert.ok(storage.listedRows < 100, `${storage.listedRows} rows were read`);
    },
    { storage, maintenance },
  );
});

test('a node that was frozen for a day during a scan frees acked messages again within an hour', () => {
  const storage = new CountingStorage();
  return withRuntime(
    async (rig) => {
      const { router, clock } = rig;
      await router.topics.create(ann, 'news', { retentionMs: 1_000, partitions: 1 });
      await router.subscriptions.put(ann, 'read', { filter: 'news/#' }, {});
      const message = { ...fields, dueAt: 0, queue: '', topic: { name: 'news', path: 'today' } };
      await router.send(ann, Array(500).fill(message), {});
      await passSeconds(rig, 120);
      const first = await ackOne(router.subscriptions, 'read');
      await passSeconds(rig, 120);
      assert.not(await isStored(rig, first));
      storage.onList = () => clock.tick(24 * 3_600_000);
      await ackOne(router.subscriptions, 'read');
      await passSeconds(rig, 120);
      storage.onList = () => {};
      const id = await ackOne(router.subscriptions, 'read');
      clock.tick(3_600_000);
      await passSeconds(rig, 120);
      assert.not(await isStored(rig, id));
    },
    { storage, maintenance },
  );
});

test('single acks do not rewrite many delayed messages, and their space is still freed', () => {
  const storage = new CountingStorage();
  return withRuntime(
    async (rig) => {
      const { router, clock } = rig;
      const { partition } = await router.createQueue(ann, 'reminders', {});
      const dueAt = (at: number) => ({ ...fields, queue: 'reminders', dueAt: at });
      await router.send(ann, Array(6).fill(dueAt(0)), {});
      const later = Array(500).fill(dueAt(clock.now() + 1e9));
      for (let count = 0; count < 80; count++) {
        await router.send(ann, later, {});
      }
      await passSeconds(rig, 20);
      assert.ok(rig.runtime.runner(partition)!.log.floor > 30_000);
      storage.savedBytes = 0;
      const ids: string[] = [];
      for (let count = 0; count < 6; count++) {
        ids.push(await ackOne(router.queues, 'reminders'));
        await passSeconds(rig, 15);
      }
      await passSeconds(rig, 300);
      assert.ok(storage.savedBytes < 20_000, `${storage.savedBytes} bytes were written`);
      for (const id of ids) {
        assert.not(await isStored(rig, id));
      }
    },
    { storage, maintenance },
  );
});

test.run();
