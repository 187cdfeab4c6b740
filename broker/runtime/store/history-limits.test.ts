import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import { settled } from '../test/runner-rig.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../test/with-runtime.ts';

const root = { user: 'root', admin: true };
const { signal } = new AbortController();
const hour = 3_600_000;

/** Sends a message to the queue `jobs`, acks it, and returns its id. */
async function runJob({ router }: RuntimeRig, bytes = 2_000): Promise<string> {
  const message = {
    queue: 'jobs',
    payload: new Uint8Array(bytes),
    contentType: 'text/plain',
    headers: [],
    key: '',
  };
  await router.send(root, [{ ...message, dueAt: 0, sequence: undefined }], {});
  const request = { max: 1, waitMs: 0, leaseMs: 1_000, consumer: 'c' };
  const [delivery] = await router.queues.receive(root, 'jobs', request, signal);
  const { lease, id } = delivery!;
  await router.queues.settle(root, 'jobs', {
    ack: [lease],
    nack: [],
    reject: [],
    extend: [],
    release: [],
  });
  return id;
}

async function passMinutes({ clock }: RuntimeRig, minutes: number): Promise<void> {
  for (let step = 0; step < minutes * 2; step++) {
    clock.tick(30_000);
    await settled();
  }
}

async function endOf({ router }: RuntimeRig, id: string) {
  const { ends, refused } = await router.messageEnds(root, { ids: [id] }, signal);
  return ends[0]?.state ?? refused[0]!.error;
}

async function isStored({ storage }: RuntimeRig, id: string): Promise<boolean> {
  const [partition, offset] = id.split('-').map(Number);
  return (await storage.readOffsets(partition!, [offset!], { rows: 1, bytes: 1 })).length > 0;
}

test('in a quiet queue each job is known for its hour, and is deleted soon after', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(root, 'jobs', {});
    const ids: string[] = [];
    for (let round = 0; round < 20; round++) {
      ids.unshift(await runJob(rig));
      await passMinutes(rig, 10);
      if (ids[4]) {
        assert.is(await endOf(rig, ids[4]), 'acked');
      }
      if (!ids[6]) {
        continue;
      }
      assert.equal(await endOf(rig, ids[6]), { code: 'result_gone' });
      assert.not(await isStored(rig, ids[6]));
    }
    assert.is(rig.runtime.stats.earlyTrims, 0);
  }));

test('a restart does not change the time at which a finished message is deleted', async () => {
  const options = { storage: new MemoryStorageAdapter(), clock: new TestClock() };
  const id = await withRuntime(async (rig) => {
    await rig.router.createQueue(root, 'jobs', {});
    const id = await runJob(rig);
    await passMinutes(rig, 40);
    return id;
  }, options);
  await withRuntime(async (rig) => {
    await passMinutes(rig, 19);
    assert.is(await endOf(rig, id), 'acked');
    await passMinutes(rig, 7);
    assert.not(await isStored(rig, id));
  }, options);
});

test("an admin's age limit survives a restart and other changes, and a lower one deletes the history", async () => {
  const options = { storage: new MemoryStorageAdapter(), clock: new TestClock() };
  const id = await withRuntime(async (rig) => {
    await rig.router.createQueue(root, 'jobs', {});
    await rig.router.updateSettings(root, { historyMs: 48 * hour });
    await rig.router.updateSettings(root, { dropsAbsentQos0: true });
    return runJob(rig);
  }, options);
  await withRuntime(async (rig) => {
    rig.clock.tick(24 * hour);
    await passMinutes(rig, 5);
    assert.is(await endOf(rig, id), 'acked');
    await rig.router.updateSettings(root, { historyMs: hour });
    await passMinutes(rig, 2);
    assert.not(await isStored(rig, id));
  }, options);
});

test('early trims are counted, reported once, and named by result_gone', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(root, 'jobs', {});
    await rig.router.updateSettings(root, { historyBytes: 8 * 2 ** 20 });
    const id = await runJob(rig);
    for (let count = 0; count < 4; count++) {
      await runJob(rig, 4_000_000);
      await passMinutes(rig, 1);
    }
    assert.is(rig.runtime.stats.earlyTrims, 2);
    const events = rig.runtime.events
      .since()
      .events.filter(({ code }) => code === 'history_trimmed_early');
    assert.is(events.length, 1);
    assert.match(
      JSON.stringify(await endOf(rig, id)),
      /result_gone.*goes back only 180 s.*--history-bytes/,
    );
  }));

test('the limits of the history need a value in their range', async () => {
  await withRuntime(async ({ router }) => {
    for (const patch of [{ historyMs: 0 }, { historyMs: 1_000 * hour }, { historyBytes: 1_000 }]) {
      assert.is(await refusalOf(router.updateSettings(root, patch)), 'invalid_request');
    }
  });
});

test.run();
