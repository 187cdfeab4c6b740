import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type StoreState, StoreWatch } from './store-watch.ts';

const fast: StoreState = {
  waitedMs: 0,
  typical: { ms: 3, idleMs: 3, bytes: 100 },
  restedMs: 0,
  compared: undefined,
};
const slowWrite = { ms: 250, idleMs: 240, bytes: 100 };

/**
 * Shows a watch one state for each second, and returns the kinds of problem that it finds, with
 * their first second.
 */
function findings(seconds: number, stateAt: (second: number) => Partial<StoreState>): string[] {
  const watch = new StoreWatch();
  const found: string[] = [];
  let last = 'none';
  for (let second = 0; second < seconds; second++) {
    const now = 60_000 + second * 1_000;
    const kind = watch.look({ ...fast, ...stateAt(second) }, now, now)?.kind ?? 'none';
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

test('a write that spans a pause of the process does not make a hung store', () => {
  assert.is(new StoreWatch().look({ ...fast, waitedMs: 20_000 }, 100, 60_000), undefined);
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

test('a store that is much slower than the others is slow at once, with the figures of the comparison', () => {
  const compared = { syncMs: 80.4, othersMs: 2, forMs: 0, returnsInMs: undefined };
  assert.equal(new StoreWatch().look({ ...fast, compared }, 60_000, 60_000), {
    kind: 'store_slow',
    writeMs: 80,
    othersMs: 2,
  });
});

test.run();
