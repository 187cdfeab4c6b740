import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { needsFreshTimes, SlowStoreDetector, type TimedSync } from './slow-store-detector.ts';

const syncOf = (ms: number, changes: Partial<TimedSync> = {}): TimedSync => ({
  ms,
  idleMs: ms,
  bytes: 100,
  ...changes,
});
const fast = syncOf(3);
const slow = syncOf(250);

/** A watch that checks ten times per second. */
class WatchedStore {
  readonly watch = new SlowStoreDetector();
  now = 0;

  /**
   * Lets up to `seconds` pass. Returns the seconds after which the verdict changed, or undefined if
   * it did not.
   */
  changesAfter(seconds: number, own: TimedSync, peersMs = [3, 4]): number | undefined {
    const { isSlow } = this.watch;
    for (let check = 1; check <= seconds * 10; check++) {
      this.now += 100;
      this.watch.check(own, peersMs, this.now);
      if (this.watch.isSlow !== isSlow) {
        return Math.round(check / 10);
      }
    }
    return undefined;
  }
}

test('a store that is much slower than the others is found after three seconds', () => {
  const store = new WatchedStore();
  assert.is(store.changesAfter(60, slow), 3);
  store.changesAfter(2, slow);
  assert.equal(store.watch.slowStore, {
    syncMs: 250,
    othersMs: 4,
    forMs: 2_000,
    returnsInMs: undefined,
  });
  store.changesAfter(5, fast);
  assert.equal(store.watch.slowStore, {
    syncMs: 3,
    othersMs: 4,
    forMs: 7_000,
    returnsInMs: 15_000,
  });
});

for (const [reason, own, peersMs] of [
  ['all stores are slow', slow, [200, 300]],
  ['one of two others is slow too', slow, [3, 100]],
  ['no peer reports its time', slow, []],
  ['it is fast, though the others are faster', syncOf(40), [1, 1]],
  ['its node was busy during the writes', syncOf(250, { idleMs: 20 }), [3, 4]],
  ['its writes are large', syncOf(400, { bytes: 2_000_000 }), [3, 4]],
] as const) {
  test(`a store is not slow if ${reason}`, () => {
    assert.is(new WatchedStore().changesAfter(60, own, [...peersMs]), undefined);
  });
}

test('two slow stores among five are both found', () => {
  assert.is(new WatchedStore().changesAfter(60, slow, [3, 250, 4, 5]), 3);
});

test('a process that stands still for a minute during a write does not find its store slow', () => {
  const store = new WatchedStore();
  store.changesAfter(1, fast);
  store.now += 60_000;
  assert.is(store.changesAfter(1, syncOf(60_000)), undefined);
});

test('a slow store stays slow when its node gets busy and its writes get large', () => {
  const store = new WatchedStore();
  store.changesAfter(60, slow);
  assert.is(store.changesAfter(120, syncOf(300, { idleMs: 10, bytes: 2_000_000 })), undefined);
});

test('each relapse doubles the wait, up to ten minutes, and half an hour without one resets it', () => {
  const store = new WatchedStore();
  const waitAfterRelapse = () => store.changesAfter(60, slow) && store.changesAfter(1_000, fast);
  assert.equal(Array.from({ length: 7 }, waitAfterRelapse), [20, 40, 80, 160, 320, 600, 600]);
  store.changesAfter(1_800, fast);
  assert.is(waitAfterRelapse(), 20);
});

test('a burst begins the wait anew, and a single slow write does not', () => {
  for (const [slowSeconds, waitSeconds] of [
    [2, 20],
    [0.2, 5],
  ]) {
    const store = new WatchedStore();
    store.changesAfter(60, slow);
    store.changesAfter(15, fast);
    store.changesAfter(slowSeconds!, slow);
    assert.is(store.changesAfter(60, fast), waitSeconds);
  }
});

test('idle stores are timed only while one is slow, or seems to be', () => {
  const latencies = (...times: number[]) => times.map((syncMs) => ({ syncMs, isSlow: false }));
  assert.is(needsFreshTimes(latencies(2, 9, 30)), false);
  assert.is(needsFreshTimes(latencies(200, 250, 300)), false);
  assert.is(needsFreshTimes(latencies(2, 3, 250)), true);
  assert.is(needsFreshTimes([...latencies(2, 3), { syncMs: 2, isSlow: true }]), true);
});

test.run();
