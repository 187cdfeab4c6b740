import { readFileSync } from 'node:fs';
import { importsFile } from './list-imports.ts';
import type { TestFile } from './list-test-files.ts';
import { needsBuild } from './source-or-build.ts';

/**
 * A file belongs to the first of these areas that matches its path. The tests of an area use
 * much the same code. Split an area whose quick tests need more than a minute, because the whole
 * run would wait for it.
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

/** The start of a file that changes its process in a way that it cannot undo. */
const ownProcessLine = '// Needs its own process';

/**
 * The simulator lowers bounds in the schemas of the REST API, so the files that load it keep to
 * themselves.
 */
const simulator = 'broker/test/simulation/simulation.ts';

/** Whether a file is quick, or belongs to the gate and starts no other program. */
export const isSelfContained = (file: TestFile): boolean =>
  file.tier === 'quick' || (file.tier === 'gate' && !needsBuild(file));

function areaOf(file: TestFile): string | undefined {
  const { source, program } = file;
  if (!isSelfContained(file) || readFileSync(source, 'utf8').startsWith(ownProcessLine)) {
    return source;
  }
  if (source.startsWith('broker/test/') && importsFile(program, simulator)) {
    return simulator;
  }
  return neighbourhoods.find((area) => area.test(source))?.source;
}

/**
 * Groups the files that share a process, because loading and warming up the code takes longer than
 * most tests. The groups and their order are the same in every run. Only self-contained files of
 * one tier share a process.
 */
export function groupNeighbours(files: readonly TestFile[]): TestFile[][] {
  return [...Map.groupBy(files, (file) => `${file.tier} ${areaOf(file)}`).values()];
}
