import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { settled } from '../test/runner-rig.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../test/with-runtime.ts';

const ann = { user: 'ann', admin: false };
const megabyte = {
  payload: new Uint8Array(2 ** 20),
  contentType: 'text/plain',
  headers: [],
  key: '',
  dueAt: 0,
};

/** A store whose disk can be too full for checkpoints, or for new entries too. */
class FillingStorage extends MemoryStorageAdapter {
  refuses: 'nothing' | 'checkpoints' | 'entries' = 'nothing';

  override async append(...appended: Parameters<MemoryStorageAdapter['append']>) {
    if (this.refuses === 'entries') {
      throw new StorageError('full', 'no room');
    }
    return super.append(...appended);
  }

  override async completeCheckpoint(
    ...saved: Parameters<MemoryStorageAdapter['completeCheckpoint']>
  ) {
    if (this.refuses !== 'nothing') {
      throw new StorageError('full', 'no room');
    }
    return super.completeCheckpoint(...saved);
  }

  override async stats() {
    return { ...(await super.stats()), freeBytes: this.refuses === 'checkpoints' ? 100_000 : 1e10 };
  }
}

async function passMinutes({ clock }: RuntimeRig, minutes: number): Promise<void> {
  for (let step = 0; step < 2 * minutes; step++) {
    clock.tick(30_000);
    await settled();
  }
}

const megabytesIn = async (storage: FillingStorage) =>
  Math.floor((await storage.stats()).bytes / 2 ** 20);

test('purges free their space in every partition while no checkpoint fits, also after a restart', async () => {
  const options = { storage: new FillingStorage(), clock: new TestClock() };
  const queues = [...'abcdef'];
  await withRuntime(async (rig) => {
    const { router } = rig;
    const sendTo = (target: object) =>
      router.send(ann, [{ ...megabyte, sequence: undefined, queue: '', ...target }], {});
    await router.topics.create(ann, 'news', { retentionMs: 1_000 });
    await router.subscriptions.put(ann, 'reader', { filter: 'news/#' }, {});
    await sendTo({ topic: { name: 'news', path: 'eu' } });
    for (const queue of queues) {
      await router.createQueue(ann, queue, {});
      await sendTo({ queue });
    }
    await passMinutes(rig, 90);
    assert.is(await megabytesIn(options.storage), 7);
  }, options);
  options.storage.refuses = 'checkpoints';
  await withRuntime(async (rig) => {
    await passMinutes(rig, 1);
    await rig.router.subscriptions.purge(ann, 'reader', 'waiting');
    for (const queue of queues) {
      await rig.router.queues.purge(ann, queue, 'waiting');
    }
    await passMinutes(rig, 2);
    assert.is(await megabytesIn(options.storage), 0);
  }, options);
});

test('a trim that the full disk has refused is repeated when there is free space again', () => {
  const storage = new FillingStorage();
  return withRuntime(
    async (rig) => {
      await rig.router.createQueue(ann, 'jobs', {});
      await rig.router.send(ann, [{ ...megabyte, sequence: undefined, queue: 'jobs' }], {});
      await rig.router.queues.purge(ann, 'jobs', 'waiting');
      storage.refuses = 'entries';
      await passMinutes(rig, 70);
      assert.is(await megabytesIn(storage), 1);
      storage.refuses = 'nothing';
      await passMinutes(rig, 2);
      assert.is(await megabytesIn(storage), 0);
    },
    { storage },
  );
});

test.run();
