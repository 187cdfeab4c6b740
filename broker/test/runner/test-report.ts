import type { TestFile, Tier } from './list-test-files.ts';
import type { FileResult } from './run-test-file.ts';

export interface NamedResult extends FileResult {
  /** The test file. */
  readonly source: string;
}

export interface Totals {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

const linesAgain = 40;
const linesPreviewed = 14;

/** Adds up the results. With `CI=true` every tool is installed, so a skip counts as a failure. */
export function sumUp(
  results: readonly FileResult[],
  options: { readonly skipIsFailure: boolean },
): Totals {
  const sum = (pick: (result: FileResult) => number) =>
    results.reduce((total, result) => total + pick(result), 0);
  const skipped = sum((result) => result.skips.reduce((total, skip) => total + skip.count, 0));
  const failed = sum((result) => result.failed);
  const passed = sum((result) => result.passed);
  return options.skipIsFailure
    ? { passed, failed: failed + skipped, skipped: 0 }
    : { passed, failed, skipped };
}

/** Returns one line, followed by the whole output if the file failed. */
export function describeResult(result: NamedResult): string {
  const counts = [`${result.passed} passed`];
  const skipped = result.skips.reduce((total, skip) => total + skip.count, 0);
  if (result.failed > 0) {
    counts.push(`${result.failed} failed`);
  }
  if (skipped > 0) {
    counts.push(`${skipped} skipped`);
  }
  const line = `${result.failed > 0 ? 'FAIL' : 'ok  '}  ${result.source.padEnd(58)} ${counts.join(', ')}, ${result.seconds.toFixed(1)} s`;
  if (result.failure === undefined) {
    return line;
  }
  return [
    line,
    `      ${result.failure}`,
    ...previewFailure(result.output),
    indent(result.output),
  ].join('\n');
}

/**
 * Returns the first lines of the failed test's report if much output comes before it, such as the
 * logs of nodes.
 */
function previewFailure(output: string): string[] {
  const lines = output.split('\n');
  const at = lines.findIndex((line) => /\bFAIL\b/.test(line));
  return at < linesPreviewed
    ? []
    : [indent(lines.slice(at, at + linesPreviewed).join('\n')), '      all output:'];
}

/** Repeats the last lines of each failure, for the end of a long run. */
export function describeFailures(results: readonly NamedResult[]): string[] {
  const failed = results.filter((result) => result.failed > 0);
  if (failed.length === 0 || failed.at(-1) === results.at(-1)) {
    return [];
  }
  const lastLines = (text: string) => text.trimEnd().split('\n').slice(-linesAgain).join('\n');
  return [
    '--    failed, once more:',
    ...failed.map((one) => describeResult({ ...one, output: lastLines(one.output) })),
  ];
}

/** Returns one line for each distinct reason. */
export function describeSkips(results: readonly FileResult[]): string[] {
  const counts = new Map<string, number>();
  for (const { count, reason } of results.flatMap((result) => result.skips)) {
    counts.set(reason, (counts.get(reason) ?? 0) + count);
  }
  return [...counts].map(([reason, count]) => `skipped ${count}: ${reason}`);
}

/** Names what a plain run leaves out. */
export function describeOtherTiers(files: readonly TestFile[]): string {
  const count = (tier: Tier) => files.filter((file) => file.tier === tier).length;
  const gate = `${count('gate')} files of the gate (.ci/run)`;
  const release = `${count('release')} of the release tests (npm run test:full)`;
  return `--    not run: ${gate}, and ${release}`;
}

/** The last line of a run. */
export function describeTotals({ passed, failed, skipped }: Totals): string {
  return `${passed} passed, ${failed} failed, ${skipped} skipped`;
}

function indent(text: string): string {
  return text.trimEnd().replace(/^/gm, '      | ');
}
