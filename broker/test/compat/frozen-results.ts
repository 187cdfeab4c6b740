// Compares the results of commands with `command-answers.json`, run by run.
import { missingEntries } from './missing-entries.ts';
import { withAdditions } from './with-additions.ts';

/** The results by command and run, so that one run of a command cannot stand in for another. */
function byRun(results: unknown): Record<string, unknown> {
  const runCounts = new Map<string, number>();
  const named = (results as { command: string }[]).map((result) => {
    const run = (runCounts.get(result.command) ?? 0) + 1;
    runCounts.set(result.command, run);
    return [`${result.command}, run ${run}`, result];
  });
  return Object.fromEntries(named);
}

/** Lists the frozen entries that the current results lack, as paths. */
export function missingResults(frozen: unknown, current: unknown): string[] {
  const promised = byRun(structuredClone(frozen));
  // `queue resend` adds no dedup id of its own since 0.5.0, as docs/older-upgrades.md says.
  const resent = promised['queue receive failed, run 2'] as { rows: { dedupId?: string }[] };
  delete resent.rows[0]!.dedupId;

  return missingEntries(promised, byRun(current));
}

/** Returns the frozen results with the new fields of each run, and then the new runs. */
export const resultsWithAdditions = (frozen: unknown, current: unknown): unknown[] =>
  Object.values(withAdditions(byRun(frozen), byRun(current)) as object);
