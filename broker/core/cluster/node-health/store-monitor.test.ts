import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StoreMonitor, type StoreState } from './store-monitor.ts';

const fast: StoreState = {
  waitedMs: 0,
  outage: undefined,
  typical: { ms: 3, idleMs: 3, bytes: 100 },
  restedMs: 0,
  lastStall: undefined,
  compared: undefined,
};
const slowWrite = { ms: 250, idleMs: 240, bytes: 100 };

/**
 * Shows a watch one state for each second, and returns the kinds of problem that it finds, with
 * their first second.
 */
function findings(seconds: number, stateAt: (second: number) => Partial<StoreState>): string[] {
  const watch = new StoreMonitor();
  const found: string[] = [];
  let last = 'none';
  for (let second = 0; second < seconds; second++) {
    const now = 60_000 + second * 1_000;
    const kind = watch.check({ ...fast, ...stateAt(second) }, now, now)?.kind ?? 'none';
    if (kind !== last) {
      found.push(`${kind} at ${second}`);
    }
    last = kind;
  }
  return found;
}

test('a store hangs after five seconds, and is not called slow afterwards', () => {
  const stateAt = (second: number) =>
    second < 40
      ? {
          waitedMs: second * 1_000,
          typical: { ms: second * 1_000, idleMs: second * 1_000, bytes: 1 },
        }
      : { restedMs: (second - 40) * 1_000, typical: { ms: 40_000, idleMs: 40_000, bytes: 1 } };
  assert.equal(findings(100, stateAt), ['store_hung at 5', 'none at 40']);
});

test("a database's error is reported in one short line, with or without a waiting write", () => {
  const outage = `db is read-only:\n  ${'x'.repeat(1_000)}`;
  for (const waitedMs of [0, 20_000]) {
    const problem = new StoreMonitor().check({ ...fast, waitedMs, outage }, 60_000, 60_000);
    assert.is(problem?.databaseError, 'db is read-only: '.padEnd(400, 'x'));
  }
});

test('a write that spans a pause of the process does not make a hung store', () => {
  assert.is(new StoreMonitor().check({ ...fast, waitedMs: 20_000 }, 100, 60_000), undefined);
});

test('a store is slow without a comparison if its writes are slow for 15 s, and until one is fast', () => {
  const stateAt = (second: number) => (second < 30 ? { typical: slowWrite } : {});
  assert.equal(findings(40, stateAt), ['store_slow at 15', 'none at 30']);
});

test('a slow store that is no longer written to is forgotten after a minute', () => {
  const stateAt = (second: number) => ({
    typical: slowWrite,
    restedMs: Math.max(0, second - 20) * 1_000,
  });
  assert.equal(findings(100, stateAt), ['store_slow at 15', 'none at 81']);
});

test('a busy node, large writes and a single stall do not make a slow store', () => {
  const busy = () => ({ typical: { ms: 400, idleMs: 20, bytes: 100 } });
  const large = () => ({ typical: { ms: 400, idleMs: 400, bytes: 2_000_000 } });
  const stalledOnce = (second: number) => ({ typical: slowWrite, restedMs: second * 1_000 });
  for (const stateAt of [busy, large, stalledOnce]) {
    assert.equal(findings(100, stateAt), []);
  }
});

/** A store that stalls for `ms` in every `everyS` seconds, until the second `untilS`. */
const stalling = (ms: number, everyS: number, untilS: number) => (second: number) => {
  const last = Math.floor(Math.min(second, untilS) / everyS) * everyS;
  return { lastStall: { ms, idleMs: ms, bytes: 100, endedAt: 60_000 + last * 1_000 } };
};

test('a store that stalls for 2.2 s in every 13 is slow, until three stalls have failed to come', () => {
  assert.equal(findings(200, stalling(2_200, 13, 130)), ['store_slow at 52', 'none at 163']);
});

test('a store that stalls for less than a tenth of the time is not slow', () => {
  assert.equal(findings(900, stalling(2_200, 30, 900)), []);
});

test('writes that span the pauses of the process are no stalls of the store', () => {
  const watch = new StoreMonitor();
  for (let second = 0; second < 200; second++) {
    const state = { ...fast, ...stalling(2_200, 13, 200)(second) };
    assert.is(watch.check(state, (second % 13) * 1_000, 60_000 + second * 1_000), undefined);
  }
});

test('a store whose every write stalls is no longer slow as soon as it is repaired', () => {
  const stateAt = (second: number) => {
    const { lastStall } = stalling(2_000, 2, 30)(second);
    return second <= 30 ? { lastStall, typical: lastStall } : { lastStall };
  };
  assert.equal(findings(60, stateAt), ['store_slow at 4', 'none at 31']);
});

test('a store that is much slower than the others is slow at once, with the numbers of the comparison', () => {
  const compared = { syncMs: 80.4, othersMs: 2, forMs: 0, returnsInMs: undefined };
  assert.equal(new StoreMonitor().check({ ...fast, compared }, 60_000, 60_000), {
    kind: 'store_slow',
    writeMs: 80,
    othersMs: 2,
  });
});

test.run();
