import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { instantOf } from '../../../../proto/shared/diagnosis/format-text.ts';
import { findingsIn } from '../test/diagnose-simulated.ts';
import { type Content, type QueuePlan, simulate, start } from '../test/simulated-queue.ts';
import { questionOf, type WaitQuestion } from './waiting-and-running-sample.ts';

const changeAt = start + 100_000;
const now = changeAt + 100_000;

const sendsOf = (
  count: number,
  from: number,
  until: number,
  contentOf: (n: number) => Content,
): QueuePlan['sends'] =>
  Array.from({ length: count }, (_, n) => ({
    ...contentOf(n),
    sentAt: from + Math.floor((n * (until - from)) / count),
  }));

/** Five messages per second, of 101 customers in turn. */
const usual = sendsOf(1_000, start, now, (n) => ({
  name: 'Mail',
  payload: { customer: (n * 37) % 101 },
}));

const usualRunMs: QueuePlan['runMs'] = ({ name }) => (name === 'Backfill' ? 3_600_000 : 200);

function findingsOf(added: QueuePlan['sends'], question: WaitQuestion, runMs = usualRunMs) {
  return findingsIn(
    simulate({ now, sends: [...usual, ...added], workers: [{ name: 'web', slots: 2 }], runMs }),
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

const searchesOf = (added: QueuePlan['sends'], roseAt = changeAt) =>
  findingsOf(added, riseAt(roseAt)).map(({ search }) => search);

test('a flood from two customers names both, and not the range of numbers that has them', () => {
  const flood = sendsOf(2_000, changeAt, now, (n) => ({
    name: 'Mail',
    payload: { customer: n % 7 < 4 ? 85 : 97 },
  }));
  assert.equal(searchesOf(flood), ['json.customer:85', 'json.customer:97']);
});

test('two new customers who flood are named, although nobody else has such a large number', () => {
  const flood = sendsOf(2_000, changeAt, now, (n) => ({
    name: 'Mail',
    payload: { customer: n % 7 < 4 ? 88_213 : 99_417 },
  }));
  assert.equal(searchesOf(flood), ['json.customer:88213', 'json.customer:99417']);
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

test('a customer who floods again within minutes is named again', () => {
  const floodAt = (time: number) =>
    sendsOf(4_000, time, time + 5_000, () => ({ name: 'Mail', payload: { customer: 12 } }));
  const floods = [...floodAt(start + 20_000), ...floodAt(changeAt)];
  assert.equal(searchesOf(floods), ['json.customer:12']);
});

test('if two jobs hold all slots, the response says what they share, and accuses nobody', () => {
  const long = sendsOf(2, changeAt, changeAt, (month) => ({
    name: 'Backfill',
    payload: { month },
  }));
  const [finding, ...more] = findingsOf(long, {
    runTimeRoseAt: changeAt,
    isHeld: true,
  });
  assert.equal([finding?.kind, finding?.search, more], ['worker', 'name:Backfill', []]);
  assert.match(
    finding!.sentence,
    /^web runs 2 jobs, and has finished none for 1m\. These jobs all have the job name Backfill/,
  );
});

test('the other jobs are as before only if their two times agree', () => {
  const reports = sendsOf(100, start, now, () => ({ name: 'Report', payload: {} }));
  const question = { runTimeRoseAt: changeAt, isHeld: false };
  const sentenceIf = (othersMs: number) =>
    findingsOf(reports, question, ({ name }, at) => {
      const laterMs = name === 'Report' ? 5_000 : othersMs;
      return at < changeAt ? 100 : laterMs;
    })[0]!.sentence;

  assert.match(sentenceIf(110), /The other jobs are as before\.$/);
  assert.match(sentenceIf(190), /The other jobs take 190ms instead of 100ms\.$/);
});

test('a value in a list of lists is named once', () => {
  const flood = sendsOf(2_000, changeAt, now, () => ({
    name: 'Mail',
    payload: { customer: 1, body: [['bbb13']] },
  }));
  const [{ sentence = '' } = {}] = findingsOf(flood, riseAt(changeAt));
  assert.is(sentence.match(/bbb13/g)!.length, 1, sentence);
  assert.not.match(sentence, '*');
});

test('a flood is alone only if the other messages have stopped', () => {
  const flood = sendsOf(3_000, changeAt, changeAt, () => ({ payload: { customer: 500 } }));
  const isAloneBeside = (others: QueuePlan['sends']) => {
    const plan = { now, workers: [{ name: 'web', slots: 2 }], runMs: usualRunMs };
    const [finding] = findingsIn(
      simulate({ ...plan, sends: [...others, ...flood] }),
      riseAt(changeAt),
    );
    return [finding!.kind, finding!.isAlone];
  };

  assert.equal(isAloneBeside(usual), ['flood', undefined]);
  assert.equal(isAloneBeside(usual.filter(({ sentAt }) => sentAt < changeAt)), ['flood', true]);
});

test.run();
