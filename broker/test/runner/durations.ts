import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { TestFile } from './list-test-files.ts';
import type { NamedResult } from './test-report.ts';

/** Test file → seconds, for slow files. It only decides the order, so it may be out of date. */
const path = 'broker/test/runner/durations.json';
const slowSeconds = 5;

function readDurations(): Record<string, number> {
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
}

/**
 * Sorts the slowest groups of files to the front, so that the quick ones keep the cores busy until
 * the end.
 */
export function slowestFirst(groups: readonly TestFile[][]): TestFile[][] {
  const durations = readDurations();
  const secondsOf = (group: readonly TestFile[]) =>
    group.reduce(
      (sum, { source, isLong }) => sum + (durations[source] ?? (isLong ? slowSeconds : 0.5)),
      0,
    );
  return groups.toSorted((a, b) => secondsOf(b) - secondsOf(a));
}

/** Records the durations of the files that passed, and forgets files that no longer exist. */
export function saveDurations(results: readonly NamedResult[]): void {
  const durations = readDurations();
  for (const { source, seconds, passed, failed } of results) {
    if (passed > 0 && failed === 0) {
      durations[source] = Math.round(seconds);
    }
  }
  const slow = Object.entries(durations).filter(
    ([source, seconds]) => seconds >= slowSeconds && existsSync(source),
  );
  slow.sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(path, `${JSON.stringify(Object.fromEntries(slow), null, 2)}\n`);
}
