import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ChasquiError } from '../chasqui-error.ts';
import { matchPages } from './message-search-actions.ts';
import { type RedriveJob, redriveAtRate } from './redrive-at-rate.ts';

interface Call {
  readonly at: number;
  readonly ids: readonly string[];
}

/** Time that passes only by waiting and by calls, which take 20 ms. */
function rig(options: { readonly gone?: readonly string[]; readonly wantedUntil?: number } = {}) {
  const { gone = [], wantedUntil = Number.POSITIVE_INFINITY } = options;
  const calls: Call[] = [];
  let time = 0;
  return {
    calls,
    redriving: {
      total: 0,
      clock: {
        now: () => time,
        wait: async (ms: number) => {
          time += ms;
        },
        isWanted: () => time < wantedUntil,
      },
      redrive: async (ids: readonly string[]) => {
        calls.push({ at: time, ids });
        time += 20;
        if (ids.some((id) => gone.includes(id))) {
          throw new ChasquiError('not_dead');
        }
        return { redriven: ids.length };
      },
    },
  };
}

const letters = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => `1-${index}`);
const pageOf = (count: number) => [{ ids: letters(count), looked: count }];

async function countOf(redriving: RedriveJob): Promise<number> {
  let count = 0;
  for await (const { redriven } of redriveAtRate(redriving)) {
    count = redriven;
  }
  return count;
}

for (const perSecond of [1, 7, 100, 2_000]) {
  test(`in no second more than ${perSecond} are made ready, and not many fewer`, async () => {
    const { calls, redriving } = rig();
    const total = Math.min(5 * perSecond, 3_000);
    assert.is(await countOf({ ...redriving, pages: pageOf(total), perSecond }), total);
    assert.equal(
      calls.flatMap(({ ids }) => ids),
      letters(total),
    );
    for (const { at } of calls) {
      const within = calls.filter((call) => call.at >= at && call.at < at + 1000);
      const sum = within.reduce((count, { ids }) => count + ids.length, 0);
      assert.ok(sum <= perSecond, `${sum} from ${at} ms on`);
    }
    assert.ok(calls.at(-1)!.at <= (1000 * total) / perSecond + 50);
  });
}

test('without a rate nothing waits', async () => {
  const { calls, redriving } = rig();
  await countOf({ ...redriving, pages: pageOf(120), perSecond: Number.POSITIVE_INFINITY });
  assert.equal(
    calls.map(({ at, ids }) => [at, ids.length]),
    [
      [0, 50],
      [20, 50],
      [40, 20],
    ],
  );
});

test('a cancelled redrive stops', async () => {
  const { calls, redriving } = rig({ wantedUntil: 1_000 });
  assert.is(await countOf({ ...redriving, pages: pageOf(100), perSecond: 10 }), calls.length);
  assert.is(calls.length, 10);
});

test('a redrive skips messages that another client handled, and stops at any other refusal', async () => {
  const { redriving } = rig({ gone: ['1-3', '1-70'] });
  assert.is(await countOf({ ...redriving, pages: pageOf(120), perSecond: 1e9 }), 118);
  const redrive = () => Promise.reject(new ChasquiError('forbidden'));
  const refused = countOf({ ...redriving, redrive, pages: pageOf(2), perSecond: 1 });
  assert.is(await refused.catch((error: ChasquiError) => error.code), 'forbidden');
});

test('a search reports its progress also where it finds nothing, and ends with those that were dead when it began', async () => {
  const responses = [
    { ids: [], looked: 10, cursor: 'b' },
    { ids: ['1-12', '1-17'], looked: 10, cursor: 'c' },
    { ids: ['1-29'], looked: 10, cursor: 'd' },
  ];
  const cursors: unknown[] = [];
  const pages = matchPages(async ({ cursor }) => {
    cursors.push(cursor);
    return responses[cursors.length - 1]!;
  }, 25);
  const steps: string[] = [];
  for await (const { redriven, looked } of redriveAtRate({
    ...rig().redriving,
    pages,
    perSecond: 10,
  })) {
    steps.push(`${looked}: ${redriven}`);
  }
  assert.equal(steps, ['10: 0', '15: 1', '20: 2', '30: 3']);
  assert.equal(cursors, [undefined, 'b', 'c']);
});

test('a redrive survives an outage and counts a batch with a lost response once', async () => {
  const { redriving } = rig();
  const done = new Set<string>();
  let tries = 0;
  const redrive = async (ids: readonly string[]) => {
    tries += 1;
    if (tries === 2) {
      for (const id of ids) {
        done.add(id);
      }
      throw new ChasquiError('outcome_unknown');
    }
    if (tries > 2 && tries < 30) {
      throw new ChasquiError('partition_unavailable');
    }
    if (ids.some((id) => done.has(id))) {
      throw new ChasquiError('not_dead');
    }
    for (const id of ids) {
      done.add(id);
    }
    return { redriven: ids.length };
  };
  assert.is(await countOf({ ...redriving, redrive, pages: pageOf(100), perSecond: 100 }), 100);
  assert.is(done.size, 100);
  assert.ok(redriving.clock.now() >= 28_000);
});

test('letters that went one by one before an outage are counted', async () => {
  const { redriving } = rig();
  const done = new Set<string>();
  let refusals = 0;
  const redrive = async (ids: readonly string[]) => {
    if (ids.length > 1 || ids.some((id) => done.has(id))) {
      throw new ChasquiError('not_dead');
    }
    if (done.size === 5 && refusals++ === 0) {
      throw new ChasquiError('partition_unavailable');
    }
    for (const id of ids) {
      done.add(id);
    }
    return { redriven: ids.length };
  };
  assert.is(await countOf({ ...redriving, redrive, pages: pageOf(10), perSecond: 100 }), 10);
});

test('a long outage fails a redrive with its reason, and a cancelled one stops waiting', async () => {
  const redrive = () => Promise.reject(new ChasquiError('partition_unavailable'));
  const { redriving } = rig();
  const given = countOf({ ...redriving, redrive, pages: pageOf(10), perSecond: 100 });
  assert.is(await given.catch((error: ChasquiError) => error.code), 'partition_unavailable');
  assert.ok(redriving.clock.now() >= 600_000);
  const cancelled = rig({ wantedUntil: 5_000 }).redriving;
  await countOf({ ...cancelled, redrive, pages: pageOf(10), perSecond: 100 }).catch(() => {});
  assert.ok(cancelled.clock.now() < 7_000);
});

test.run();
