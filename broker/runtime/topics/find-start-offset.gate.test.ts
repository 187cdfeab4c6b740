import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { loadOldStore } from '../../test/compat/old-data.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../test/with-runtime.ts';

const ana = { user: 'ana', admin: false };

/** A store that counts the rows that are read, and outlives its node. */
class CountingStore extends MemoryStorageAdapter {
  rowsRead = 0;

  override async read(...args: Parameters<MemoryStorageAdapter['read']>) {
    const rows = await super.read(...args);
    this.rowsRead += rows.length;
    return rows;
  }

  override async readOffsets(...args: Parameters<MemoryStorageAdapter['readOffsets']>) {
    const rows = await super.readOffsets(...args);
    this.rowsRead += rows.length;
    return rows;
  }
}

async function publish({ router }: RuntimeRig, count: number, topic = 't'): Promise<void> {
  const content = { payload: Buffer.from('x'), contentType: 'text/plain', headers: [], key: '' };
  const message = { topic: { name: topic, path: 'a' }, ...content, dueAt: 0, sequence: undefined };
  await router.send(ana, new Array(count).fill(message));
}

async function readFrom({ router }: RuntimeRig, time: number, topic = 't') {
  const times: number[] = [];
  const query = { from: { time }, order: 'oldest', filter: undefined, limit: 100 } as const;
  let cursor: string | undefined;
  do {
    const page = await router.topics.read(ana, topic, { ...query, ...(cursor && { cursor }) });
    times.push(...page.items.map(({ publishedAt }) => publishedAt));
    cursor = page.cursor;
  } while (cursor !== undefined);
  return times;
}

/** Creates a subscription from a time, and counts its messages. */
async function subscribeFrom({ router }: RuntimeRig, name: string, filter: string, time: number) {
  await router.subscriptions.put(ana, name, { filter, start: { time } }, {});
  const view = () => router.subscriptions.get(ana, name);
  await waitUntil('the backfill ends', async () => !(await view()).filling);
  return (await view()).counts.ready;
}

/** Publishes 3,000 messages with one step back of the clock, and then 20 later ones. */
async function fill(rig: RuntimeRig, options = {}): Promise<void> {
  await rig.router.topics.create(ana, 't', options);
  for (const step of [0, 0, 0, -5, 0, 10]) {
    rig.clock.setBy += step;
    await publish(rig, 500);
  }
  rig.clock.setBy += 10;
  await publish(rig, 20);
}

for (const isPrivate of [false, true]) {
  test(`a read, a new subscription and a seek from a time skip the older messages of a ${isPrivate ? 'private' : 'public'} topic, also after a restart`, async () => {
    const node = { storage: new CountingStore(), clock: new TestClock() };
    await withRuntime((rig) => fill(rig, { private: isPrivate }), node);

    await withRuntime(async (rig) => {
      const time = rig.clock.now();
      node.storage.rowsRead = 0;
      assert.is((await readFrom(rig, time)).length, 20);
      assert.is(await subscribeFrom(rig, 's', 't/#', time), 20);
      await rig.router.subscriptions.seek(ana, 's', 'latest');
      assert.is((await rig.router.subscriptions.seek(ana, 's', { time })).again, 20);
      assert.ok(node.storage.rowsRead < 300, `${node.storage.rowsRead} rows`);
    }, node);
  });
}

// Release 0.9.0 wrote this store at feature level 9, as `fill` does.
test('the messages from before feature level 10 are examined only once', async () => {
  const node = { storage: new CountingStore(), clock: new TestClock() };
  await loadOldStore('store-publish-times', node.storage);
  node.clock.setBy = 15;

  await withRuntime(async (rig) => {
    const costs: boolean[] = [];
    for (let reads = 0; reads < 2; reads++) {
      node.storage.rowsRead = 0;
      assert.is((await readFrom(rig, rig.clock.now())).length, 20);
      costs.push(node.storage.rowsRead >= 3_000);
    }
    assert.equal(costs, [true, false]);
  }, node);
});

const topics = ['t', 'u', 'v', 'w'];

async function publishWithJumps(rig: RuntimeRig, from: number): Promise<void> {
  for (let n = from; n < from + 150; n++) {
    rig.clock.setBy = n + ((n * n * 31) % 23);
    await Promise.all([publish(rig, 2), publish(rig, 1, topics[n % 4])]);
  }
}

async function fillWithJumps(rig: RuntimeRig): Promise<void> {
  await Promise.all(topics.map((name) => rig.router.topics.create(ana, name, {})));
  await publishWithJumps(rig, 0);
}

// Release 0.9.0 wrote the old store at feature level 9, as `fillWithJumps` does.
for (const isOld of [true, false]) {
  test(`a start from a time misses no message under a clock that jumps, with ${isOld ? 'a store of level 9' : 'a new store'}`, async () => {
    const node = { storage: new CountingStore(), clock: new TestClock() };
    const start = node.clock.now();
    await (isOld
      ? loadOldStore('store-clock-jumps', node.storage)
      : withRuntime(fillWithJumps, node));

    await withRuntime(async (rig) => {
      await publishWithJumps(rig, 150);
      rig.clock.setBy = 400;
      const all = await Promise.all(topics.map((name) => readFrom(rig, 0, name)));
      const own = all[0]!;
      assert.ok(own.filter((at, index) => at < own[index - 1]!).length > 64);
      await subscribeFrom(rig, 'moved', 't/#', start);

      for (let time = start; time < start + 340; time += 13) {
        const isWanted = (at: number) => at >= time;
        assert.equal(await readFrom(rig, time), own.filter(isWanted));
        assert.is(
          await subscribeFrom(rig, `s${time}`, '#', time),
          all.flat().filter(isWanted).length,
        );

        if (time % 2 === 0) {
          await rig.router.subscriptions.seek(ana, 'moved', 'latest');
        }
        await rig.router.subscriptions.seek(ana, 'moved', { time });
        const { counts } = await rig.router.subscriptions.get(ana, 'moved');
        assert.is(counts.ready, own.some(isWanted) ? own.length - own.findIndex(isWanted) : 0);
      }
    }, node);
  });
}

test.run();
