import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { instantOf } from '../../../proto/diagnosis/words.ts';
import { findingsIn } from './test/diagnose-simulated.ts';
import { type Content, type Plan, simulate, start } from './test/simulated-queue.ts';
import { questionOf, type WaitQuestion } from './wait-sample.ts';

const changeAt = start + 100_000;
const now = changeAt + 100_000;

const sendsOf = (
  count: number,
  from: number,
  until: number,
  contentOf: (n: number) => Content,
): Plan['sends'] =>
  Array.from({ length: count }, (_, n) => ({
    ...contentOf(n),
    sentAt: from + Math.floor((n * (until - from)) / count),
  }));

/** Five messages a second, of 101 customers in turn. */
const usual = sendsOf(1_000, start, now, (n) => ({
  name: 'Mail',
  payload: { customer: (n * 37) % 101 },
}));

function findingsOf(added: Plan['sends'], question: WaitQuestion) {
  const runMs: Plan['runMs'] = ({ name }) => (name === 'Backfill' ? 3_600_000 : 200);
  return findingsIn(
    simulate({ now, sends: [...usual, ...added], workers: [{ name: 'web', places: 2 }], runMs }),
    question,
  );
}

function riseAt(time: number): WaitQuestion {
  const arrivals = { arrivalsBefore: 5, arrivalsAfter: 20, arrivalsRoseAt: instantOf(time) };
  const facts = {
    ...arrivals,
    runMsBefore: 200,
    runMsAfter: 200,
    workersBefore: 1,
    workersAfter: 1,
  };
  return questionOf([{ cause: 'falling_behind', facts }])!;
}

const searchesOf = (added: Plan['sends'], roseAt = changeAt) =>
  findingsOf(added, riseAt(roseAt)).map(({ search }) => search);

test('a flood from two customers names both, and not the range of numbers that has them', () => {
  const flood = sendsOf(2_000, changeAt, now, (n) => ({
    name: 'Mail',
    payload: { customer: n % 7 < 4 ? 85 : 97 },
  }));
  assert.equal(searchesOf(flood), ['json.customer:85', 'json.customer:97']);
});

test('a flood of many different large numbers is named by their range', () => {
  const flood = sendsOf(2_000, changeAt, now, (n) => ({
    name: 'Mail',
    payload: { customer: 200 + ((n * 37) % 701) },
  }));
  assert.equal(searchesOf(flood), ['exact.json.customer:>=200']);
});

test('a flood in one batch is named although it was counted a moment after its date', () => {
  const flood = sendsOf(1_000, changeAt, changeAt, () => ({
    name: 'Mail',
    payload: { customer: 12 },
  }));
  assert.equal(searchesOf(flood, changeAt + 300), ['json.customer:12']);
});

test('if two jobs hold all places, the answer says what they share, and accuses nobody', () => {
  const long = sendsOf(2, changeAt, changeAt, (month) => ({
    name: 'Backfill',
    payload: { month },
  }));
  const [finding, ...more] = findingsOf(long, {
    runTimeRoseAt: changeAt,
    isHeld: true,
  });
  assert.equal([finding?.kind, finding?.search, more], ['uncompared', 'name:Backfill', []]);
  assert.match(
    finding!.sentence,
    /^Both running jobs have the job name Backfill\. No job like that was/,
  );
});

test.run();
