import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { emptyReading, packReading } from './timeline.ts';
import { whatChanged } from './what-changed.ts';

const stepMs = 5_000;

/**
 * The readings of a queue with 8 arrivals a second and a worker that finishes 30. `floods` adds
 * arrivals to steps.
 */
function readingsWith(floods: Record<number, number>): number[] {
  const totals = emptyReading(0);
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
    const changes = whatChanged([{ readings, running: { count: 0, ageMs: 0 } }])!;
    assert.is(changes.arrivalsBefore, 8);
    assert.is(Date.parse(changes.arrivalsRoseAt!), (early === 0 ? 14 : 13) * stepMs);
  });
}

test.run();
