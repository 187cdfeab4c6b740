import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { type TestFile, tierOf } from './list-test-files.ts';
import type { NamedResult } from './test-report.ts';

/**
 * Test file → seconds, in a run of its whole tier on two slow cores. The record decides the order
 * of a run, and budgets.gate.test.ts checks it against the budgets.
 */
export type Durations = Readonly<Record<string, number>>;

const path = 'broker/test/runner/durations.json';

/** A quick file is recorded only if it takes at least this long. Most take far less. */
const recordedSecondsMin = 3;
/** The average time of the quick files that are not recorded. */
const unrecordedSeconds = 0.5;

export function readDurations(): Durations {
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
}

/** Adds up the durations of these files. */
export function secondsOf(files: readonly TestFile[], durations: Durations): number {
  return files.reduce((sum, { source }) => sum + (durations[source] ?? unrecordedSeconds), 0);
}

/** Records the durations of the files that passed, and forgets files that no longer exist. */
export function saveDurations(results: readonly NamedResult[]): void {
  const durations = { ...readDurations() };
  for (const { source, seconds, passed, failed } of results) {
    if (passed > 0 && failed === 0) {
      durations[source] = Math.round(seconds);
    }
  }

  const kept = Object.entries(durations)
    .filter(([source]) => existsSync(source))
    .filter(([source, seconds]) => tierOf(source) !== 'quick' || seconds >= recordedSecondsMin)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(path, `${JSON.stringify(Object.fromEntries(kept), null, 2)}\n`);
}
