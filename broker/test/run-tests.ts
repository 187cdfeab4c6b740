import { availableParallelism } from 'node:os';
import { installMissingPackages } from './install-system-packages.ts';
import { withTemporaryFolder } from './rig/temporary-folder.ts';
import { listTestFiles, type TestFile, type TestKind } from './runner/list-test-files.ts';
import { parseArguments, selectFiles, usage } from './runner/parse-arguments.ts';
import { runPool } from './runner/run-pool.ts';
import { runTestFile } from './runner/run-test-file.ts';
import {
  describeDuration,
  describeFailures,
  describeResult,
  describeSkips,
  describeTotals,
  type NamedResult,
  sumUp,
} from './runner/test-report.ts';

/** A file that runs for longer counts as hung. The limit is far above the usual time, for busy machines. */
const limitMs = 1_200_000;
const budgetSeconds = 720;

async function runFiles(files: readonly TestFile[], compileCache: string, signal: AbortSignal): Promise<NamedResult[]> {
  const startedAt = performance.now();
  const results: NamedResult[] = [];
  const run = async ({ source, program }: TestFile) => {
    if (signal.aborted) return;
    const result = { source, ...(await runTestFile(program, { limitMs, compileCache, signal })) };
    results.push(result);
    if (!signal.aborted) console.log(describeResult(result));
  };
  const jobs = (kind: TestKind) => files.filter((file) => file.kind === kind).map((file) => () => run(file));
  // Long files start first, so that the short ones keep the cores busy until the end.
  const cores = Math.min(availableParallelism(), 4);
  await runPool([...jobs('long'), ...jobs('ordinary')], { min: cores + 1, max: cores + 6 });
  for (const job of jobs('serial')) await job();
  console.log(describeDuration((performance.now() - startedAt) / 1000, budgetSeconds));
  return results;
}

/** Returns a signal that aborts on Ctrl-C or a kill. The terminal does not reach the children: each has its own process group. */
function abortOnSignals(): AbortSignal {
  const controller = new AbortController();
  for (const [name, exitCode] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ] as const) {
    process.once(name, () => {
      process.exitCode = exitCode;
      controller.abort();
    });
  }
  return controller.signal;
}

async function main(): Promise<void> {
  const selection = parseArguments(process.argv.slice(2));
  if (selection === undefined) {
    console.error(`usage: ${usage}`);
    process.exitCode = 2;
    return;
  }
  const files = selectFiles(listTestFiles('.'), selection);
  if (files.length === 0) {
    console.error('No test file matches.');
    process.exitCode = 2;
    return;
  }
  installMissingPackages(files.map((file) => file.source));
  const signal = abortOnSignals();
  const results = await withTemporaryFolder((folder) =>
    runFiles(files, process.env.NODE_COMPILE_CACHE ?? folder, signal),
  );
  if (signal.aborted) return;
  const totals = sumUp(results, { skipIsFailure: process.env.CI === 'true' });
  for (const line of [...describeFailures(results), ...describeSkips(results)]) console.log(line);
  if (totals.failed > 0) process.exitCode = 1;
  console.log(describeTotals(totals));
}

await main();
