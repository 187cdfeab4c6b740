import { readFileSync } from 'node:fs';
import { importsFile } from './imports-package.ts';
import type { TestFile } from './list-test-files.ts';

/**
 * A quick file belongs to the first of these places that matches its path. The tests of a place use
 * much the same code. Split a place whose tests need more than a minute, because the whole run
 * would wait for it.
 */
const neighbourhoods = [
  /^tui\/screen\/messages\//,
  /^tui\/screen\//,
  /^tui\/commands\/.*\//,
  /^tui\/commands\//,
  /^tui\//,
  /^broker\/test\//,
  /^broker\/(?:listeners|webhooks)\//,
  /^broker\/core\//,
  /^broker\//,
];

/** The start of a quick file that changes its process in a way that it cannot undo. */
const ownProcessLine = '// Needs its own process';

/**
 * The simulator lowers bounds in the schemas of the REST API, so the files that load it keep to
 * themselves.
 */
const simulator = 'broker/test/simulation/simulation.ts';

function keyOf({ source, program, tier }: TestFile): string | undefined {
  if (tier !== 'quick' || readFileSync(source, 'utf8').startsWith(ownProcessLine)) {
    return source;
  }
  if (source.startsWith('broker/test/') && importsFile(program, simulator)) {
    return simulator;
  }
  return neighbourhoods.find((place) => place.test(source))?.source;
}

/**
 * Groups the files that share a process, because loading and warming up the code takes longer than
 * most tests. The groups and their order are the same in every run. Only quick files share a
 * process.
 */
export function groupNeighbours(files: readonly TestFile[]): TestFile[][] {
  return [...Map.groupBy(files, keyOf).values()];
}
