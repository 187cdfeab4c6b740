import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { defaultSlots, type RequestSlot, RequestSlotPool } from './request-slot-pool.ts';

const nextTick = () => new Promise((resolve) => setImmediate(resolve));
const { signal } = new AbortController();

/**
 * A pool on a manual clock. Its webhooks want to keep their whole concurrency open, and no request
 * ends by itself.
 */
function poolOf(max: number) {
  let now = 0;
  const pool = new RequestSlotPool(max, () => now);
  const webhook = (owner: string, concurrency: number) => {
    const own = { owner, open: new Set<RequestSlot>(), started: 0, cancelled: 0, end };
    let isAsking = false;
    function end(slot: RequestSlot): void {
      own.open.delete(slot);
      pool.giveBack(slot);
      queueMicrotask(ask);
    }
    async function ask(): Promise<void> {
      if (isAsking) {
        return;
      }
      isAsking = true;
      while (own.open.size < concurrency) {
        for (const slot of await pool.take(
          own,
          concurrency - own.open.size,
          new AbortController().signal,
        )) {
          const cancel = () => {
            own.cancelled += 1;
            queueMicrotask(() => end(slot));
          };
          slot.request = { startedAt: now, cancel };
          own.open.add(slot);
          own.started += 1;
        }
      }
      isAsking = false;
    }
    void ask();
    return own;
  };
  const pass = async (ms: number) => {
    for (const until = now + ms; now < until;) {
      await nextTick();
      now += 100;
      pool.tick();
      assert.ok(pool.used <= max);
    }
    await nextTick();
  };
  return { pool, webhook, pass };
}

const sum = (numbers: readonly number[]) => numbers.reduce((total, one) => total + one, 0);
const times = <T>(count: number, create: (index: number) => T) =>
  Array.from({ length: count }, (_, at) => create(at));

test('the default limit is a quarter of the open files, up to 2,048', () => {
  const withFiles = (soft: number) =>
    defaultSlots(() => `Max processes 9 9\nMax open files   ${soft}   524288   files\n`);
  assert.equal([withFiles(1_024), withFiles(4_096), withFiles(65_536)], [256, 1_024, 2_048]);
  assert.is(
    defaultSlots(() => assert.unreachable() as never),
    256,
  );
});

test('the number of open requests grows by 25 in a tick, and that wait does not count as reaching the limit', async () => {
  const { pool, webhook, pass } = poolOf(1_000);
  times(10, () => webhook('ana', 100));
  await pass(0);
  assert.equal([pool.used, pool.waiting], [25, 0]);
  await pass(200);
  assert.is(pool.used, 75);
});

test('hanging webhooks leave a reserve, from which another webhook is served at once', async () => {
  const { pool, webhook, pass } = poolOf(256);
  times(11, () => webhook('ana', 100));
  await pass(30_000);
  assert.equal([pool.used, pool.waiting], [224, 11]);
  for (const owner of ['ben', 'ana']) {
    assert.is(pool.takeFree({ owner }, 4).length, 4, owner);
  }
});

test('users get equal parts, whoever came first and however many webhooks they have', async () => {
  const { webhook, pass } = poolOf(64);
  const first = times(7, () => webhook('ana', 100));
  await pass(36_000);
  const later = [webhook('ben', 100), webhook('eva', 100), webhook('leo', 100)];
  await pass(50_000);
  const parts = [sum(first.map(({ open }) => open.size)), ...later.map(({ open }) => open.size)];
  assert.ok(Math.max(...parts) - Math.min(...parts) <= 1, String(parts));
  const cancelled = () => sum([...first, ...later].map((one) => one.cancelled));
  const before = cancelled();
  await pass(600_000);
  assert.is(cancelled(), before, 'nothing is cancelled once the parts are equal');
});

test('the webhooks of one user get equal parts, and a request is safe for its first 5 s', async () => {
  const { webhook, pass } = poolOf(4);
  const first = webhook('ana', 4);
  await pass(0);
  const second = webhook('ana', 4);
  await pass(4_900);
  assert.equal([first.open.size, second.open.size], [4, 0]);
  await pass(5_000);
  assert.equal([first.open.size, second.open.size], [2, 2]);
});

test('more users or webhooks than slots take turns of a minute', async () => {
  for (const ownerOf of [() => 'ana', String]) {
    const { webhook, pass } = poolOf(2);
    const all = times(5, (index) => webhook(ownerOf(index), 1));
    await pass(59_000);
    assert.is(sum(all.map(({ started }) => started)), 2);
    await pass(70_000);
    assert.ok(all.every(({ started }) => started > 0));
  }
});

test('a quick webhook keeps going beside more hanging webhooks of its user than there are slots', async () => {
  const { webhook, pass } = poolOf(16);
  const quick = webhook('ana', 1);
  times(40, () => webhook('ana', 1));
  for (let round = 0; round < 5; round++) {
    await pass(100);
    assert.is(quick.open.size, 1);
    quick.end([...quick.open][0]!);
  }
});

test('a webhook that stops waiting takes no slot later', async () => {
  const { pool } = poolOf(1);
  const [slot] = await pool.take({ owner: 'ana' }, 1, signal);
  const stopped = new AbortController();
  const waited = pool.take({ owner: 'ben' }, 1, stopped.signal);
  stopped.abort();
  pool.giveBack(slot!);
  assert.equal([await waited, pool.used], [[], 0]);
});

test.run();
