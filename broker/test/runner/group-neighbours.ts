import { readFileSync } from 'node:fs';
import type { TestFile } from './list-test-files.ts';

/** A quick file belongs to the first of these folders that contains it. Their tests use much the same code. */
const neighbourhoods = [
  'tui/screen/',
  'tui/commands/',
  'tui/',
  'broker/test/',
  'broker/listeners/',
  'broker/core/',
  'broker/',
];

/** The start of a quick file that changes its process in a way that it cannot undo. */
const ownProcessLine = '// Needs its own process';

/**
 * Groups the files that share a process, because loading and warming up the code takes longer than most tests. The
 * groups and their order are the same in every run. A long file is a group of its own.
 */
export function groupNeighbours(files: readonly TestFile[]): TestFile[][] {
  const keyOf = ({ source, isLong }: TestFile) =>
    isLong || readFileSync(source, 'utf8').startsWith(ownProcessLine)
      ? source
      : neighbourhoods.find((folder) => source.startsWith(folder));
  return [...Map.groupBy(files, keyOf).values()];
}
