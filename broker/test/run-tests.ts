import { availableParallelism } from 'node:os';
import { installMissingPackages } from './install-system-packages.ts';
import { shareZooKeeper, zookeeperPackages } from './rig/cluster/with-zookeeper.ts';
import { isFullMatrix } from './rig/full-matrix.ts';
import { withTemporaryDirectory } from './rig/temporary-directory.ts';
import { missingPackage } from './rig/test-unless.ts';
import { patienceMs } from './rig/wait-until.ts';
import { readDurations, saveDurations } from './runner/durations.ts';
import { isSelfContained } from './runner/group-neighbours.ts';
import { listTestFiles, type TestFile, tiers } from './runner/list-test-files.ts';
import { isPlainRun, parseArguments, type Request, selectFiles } from './runner/parse-arguments.ts';
import { jobsAtOnce, planJobs } from './runner/plan-jobs.ts';
import { runPool } from './runner/run-pool.ts';
import { type FileResult, runTestFiles } from './runner/run-test-file.ts';
import {
  describeFailures,
  describeOtherTiers,
  describeResult,
  describeSkips,
  describeTotals,
  type NamedResult,
  sumUp,
} from './runner/test-report.ts';
import { runOnEachChange } from './runner/watch-sources.ts';

/**
 * A file that runs for longer counts as hung. The limits are far above the usual times, for busy
 * machines.
 */
function limitMsOf({ tier }: TestFile): number {
  if (tier === 'quick') {
    return 6 * patienceMs;
  }
  // At its full size, one file installs the package 16 times.
  return isFullMatrix ? 7_200_000 : 1_800_000;
}

/**
 * Self-contained tests draw with the build of React that users get, which takes half the CPU. Other
 * tests start the program, which chooses it itself.
 */
const productionReact = { NODE_ENV: 'production' };

async function runFiles(
  files: readonly TestFile[],
  compileCache: string,
  signal: AbortSignal,
): Promise<NamedResult[]> {
  const results: NamedResult[] = [];
  const run = async (group: readonly TestFile[]): Promise<void> => {
    if (signal.aborted || group.length === 0) {
      return;
    }
    const programs = group.map(({ program }) => program);
    const first = group[0]!;
    const onResult = ({ failure, ...counts }: FileResult, index: number) => {
      const hint = index === 0 ? '' : ` (in one process with the files from ${first.source} on)`;
      results.push({ source: group[index]!.source, ...counts, failure: failure && failure + hint });
      if (!signal.aborted) {
        console.log(describeResult(results.at(-1)!));
      }
    };
    const variables = isSelfContained(first) ? productionReact : {};
    const ran = await runTestFiles(programs, {
      limitMs: limitMsOf(first),
      compileCache,
      signal,
      variables,
      onResult,
    });
    // The files after a failed one have not started. They get a clean process.
    return run(group.slice(ran.length));
  };

  const jobs = planJobs(files, readDurations()).map((job) => ({
    ...job,
    run: () => run(job.files),
  }));
  const runAll = () => runPool(jobs, jobsAtOnce(availableParallelism()));
  const isSharing =
    jobs.filter(({ isCluster }) => isCluster).length > 1 && !missingPackage(...zookeeperPackages);
  await (isSharing ? shareZooKeeper(runAll) : runAll());
  return results;
}

async function runAndReport(
  request: Request,
  compileCache: string,
  signal: AbortSignal,
): Promise<void> {
  const startedAt = performance.now();
  const files = listTestFiles('.');
  const results = await runFiles(selectFiles(files, request), compileCache, signal);
  if (signal.aborted) {
    return;
  }
  if (request.saveDurations) {
    saveDurations(results);
  }
  const totals = sumUp(results, { skipIsFailure: process.env.CI === 'true' });
  for (const line of [...describeFailures(results), ...describeSkips(results)]) {
    console.log(line);
  }
  if (isPlainRun(request)) {
    console.log(describeOtherTiers(files));
  }
  console.log(`--    took ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
  console.log(describeTotals(totals));
  process.exitCode = totals.failed > 0 ? 1 : 0;
}

/**
 * Returns a signal that aborts on Ctrl-C or a kill. The terminal does not reach the children: each
 * has its own process group.
 */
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
  const request = parseArguments();
  const files = selectFiles(listTestFiles('.'), request);
  if (files.length === 0) {
    console.error('No test file matches.');
    process.exitCode = 2;
    return;
  }
  installMissingPackages(tiers.findLast((tier) => files.some((file) => file.tier === tier))!);
  const signal = abortOnSignals();
  await withTemporaryDirectory((directory) => {
    const run = (until: AbortSignal) =>
      runAndReport(request, process.env.NODE_COMPILE_CACHE ?? directory, until);
    return request.watch ? runOnEachChange(run, signal) : run(signal);
  });
}

await main();
