import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { detectChanges } from './detect-changes.ts';
import { emptyReading, packReading } from './workload-readings.ts';

const stepMs = 5_000;

/**
 * The readings of a queue with 8 arrivals a second and a worker that finishes 30. `floods` adds
 * arrivals to steps.
 */
function readingsWith(floods: Record<number, number>, ready = 0): number[] {
  const totals = { ...emptyReading(0), ready };
  const packed = packReading(totals);
  for (let step = 1; step <= 25; step++) {
    const arrived = 40 + (floods[step] ?? 0);
    const finished = Math.min(150, totals.ready + arrived);
    totals.at += stepMs;
    totals.workerMs += stepMs;
    totals.ready += arrived - finished;
    totals.arrived += arrived;
    totals.batchSquares += arrived;
    totals.finished += finished;
    totals.runMs += 30 * finished;
    totals.runSquares += 30 ** 2 * finished;
    packed.push(...packReading(totals));
  }
  return packed;
}

for (const early of [0, 300, 2_000, 5_000]) {
  test(`a flood of which ${early} messages came just before a reading is no part of the time before`, () => {
    const readings = readingsWith({ 14: early, 15: 11_000 - early });
    const changes = detectChanges([{ readings, running: { count: 0, ageMs: 0 } }])!;
    assert.is(changes.arrivalsBefore, 8);
    assert.is(Date.parse(changes.arrivalsRoseAt!), (early === 0 ? 14 : 13) * stepMs);
  });
}

const changesWith = (floods: Record<number, number>, ready = 0) =>
  detectChanges([{ readings: readingsWith(floods, ready), running: { count: 0, ageMs: 0 } }]);
const inSteps = (from: number, count: number) =>
  Object.fromEntries(Array.from({ length: 26 - from }, (_, n) => [from + n, count]));

test('a burst is counted as a whole, and arrivals that go on are no burst', () => {
  const { burstMessages, burstMs, burstAt } = changesWith({ 14: 3_000, 15: 8_000, 16: 2_000 })!;
  assert.equal([burstMessages, burstMs, Date.parse(burstAt!)], [13_120, 3 * stepMs, 13 * stepMs]);

  const lasting = changesWith(inSteps(14, 2_000))!;
  assert.equal([lasting.arrivalsAfter, lasting.burstAt], [408, undefined]);
});

test('a flood of a minute ago does not make the next one usual', () => {
  const { arrivalsBefore, arrivalsRoseAt } = changesWith({ 10: 700, 22: 700 })!;
  assert.equal([arrivalsBefore, Date.parse(arrivalsRoseAt!)], [8, 21 * stepMs]);
});

test("a backlog at the leader's start does not hide that an earlier flood was unusual", () => {
  const { arrivalsRoseAt } = changesWith({ 10: 700, 22: 700 }, 100)!;
  assert.is(Date.parse(arrivalsRoseAt!), 21 * stepMs);
});

test('a leader that has never seen a small backlog knows no usual stats', () => {
  assert.is(changesWith(inSteps(1, 200), 5_000), undefined);

  const { arrivalsRoseAt, backlogBefore } = changesWith({ 20: 11_000 }, 5_000)!;
  assert.equal([Date.parse(arrivalsRoseAt!), backlogBefore], [19 * stepMs, 2_910]);
});

const troubleAt = 15 * stepMs;

/**
 * The readings of a queue whose four workers keep up with 8 arrivals a second until `troubleAt`.
 */
function readingsUntil(trouble: { workers: number; finishedInStep: number }): number[] {
  const totals = emptyReading(0);
  const packed = packReading(totals);
  for (let step = 1; step <= 25; step++) {
    const { workers, finishedInStep } =
      totals.at < troubleAt ? { workers: 4, finishedInStep: 40 } : trouble;
    totals.at += stepMs;
    totals.workerMs += workers * stepMs;
    totals.ready += 40 - finishedInStep;
    totals.arrived += 40;
    totals.batchSquares += 40;
    totals.finished += finishedInStep;
    totals.runMs += 400 * finishedInStep;
    totals.runSquares += 400 ** 2 * finishedInStep;
    packed.push(...packReading(totals));
  }
  return packed;
}

test('jobs that never finish count with their age, so the run time has risen', () => {
  const readings = readingsUntil({ workers: 4, finishedInStep: 0 });
  const changes = detectChanges(
    [{ readings, running: { count: 4, ageMs: 4 * 50_000 } }],
    troubleAt,
  )!;

  assert.equal([changes.runMsBefore, changes.runMsAfter], [400, 50_000]);
  assert.is(Date.parse(changes.runTimeRoseAt!), troubleAt);
});

test('three lost workers of four are named, and the run time is not', () => {
  const readings = readingsUntil({ workers: 1, finishedInStep: 10 });
  const changes = detectChanges([{ readings, running: { count: 0, ageMs: 0 } }], troubleAt)!;

  assert.equal([changes.workersBefore, changes.workersAfter], [4, 1]);
  assert.is(Date.parse(changes.workersFellAt!), troubleAt);
  assert.is(changes.runTimeRoseAt, undefined);
});

test.run();
