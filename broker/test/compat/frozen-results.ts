// Compares the results of commands with `command-answers.json`, run by run.
import { missingEntries } from './missing-entries.ts';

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
export const missingResults = (frozen: unknown, current: unknown): string[] =>
  missingEntries(byRun(frozen), byRun(current));
