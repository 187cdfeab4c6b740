import { withFilterChanges } from './filter-change-profile.ts';
import { type SeedOptions, seedCommand } from './seed-options.ts';
import { Simulation } from './simulation.ts';
import type { SimulationReport } from './simulation-types.ts';

interface Options extends SeedOptions {
  readonly cluster: boolean;
  readonly disasters?: true;
  readonly restores?: true;
  readonly fullDisks?: true;
  readonly images?: true;
  readonly retries?: true;
  readonly postpones?: true;
  readonly filters?: true;
  readonly deadTo?: true;
  readonly unique?: true;
}

const values = seedCommand('simulate', 200)
  .description(
    'Runs a node, or a whole cluster, with its clients in simulated time, once for each seed.',
  )
  .option('--cluster', 'several nodes', false)
  .option(
    '--disasters',
    'with --cluster: lose ZooKeeper, its path or all replicas in every seed, not only in each fourth',
  )
  .option(
    '--restores',
    'with --cluster: restore all stores under living clients in every seed, not only in each twelfth',
  )
  .option(
    '--full-disks',
    'with --cluster: let disks stay full in every seed, not only in each tenth',
  )
  .option(
    '--images',
    'with --cluster: put back an image of a running node in every seed, not only in each twentieth',
  )
  .option('--retries', 'add a client that makes retrying and delayed messages ready early')
  .option('--postpones', 'add a client that postpones and deletes the matches of searches')
  .option('--filters', 'give subscriptions several filters, and change them')
  .option('--dead-to', 'move dead letters to other queues')
  .option('--unique', 'hold dedup ids until their messages end, and replace messages')
  .parse()
  .opts<Options>();

/** Interval between progress lines. */
const progressMs = 30_000;

const totals = { steps: 0, calls: 0, checks: 0, entries: 0, virtualMs: 0 };
const faults = new Map<string, number>();
const anomalies = new Map<string, number>();
const startedAt = performance.now();
let mismatches = 0;
let repeated = 0;
let seeds = 0;
let reportedAt = startedAt;
let isInterrupted = false;
// A signal stops the run after the current seed. The totals are still printed.
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    isInterrupted = true;
  });
}

for (let seed = values.from; seed < values.from + values.seeds; seed++) {
  if (isInterrupted || (values.untilAnomaly && anomalies.size > 0)) {
    break;
  }
  seeds += 1;
  const report = await run(seed, values.trace ? { traceLines: Number.POSITIVE_INFINITY } : {});
  add(report);
  // Every hundredth seed runs twice, to check that runs are deterministic.
  if (seed % 100 === 0) {
    repeated += 1;
    const again = await run(seed);
    if (again.traceHash !== report.traceHash) {
      mismatches += 1;
      console.log(
        `seed ${seed} ran differently the second time: ${report.traceHash} and ${again.traceHash}`,
      );
    }
  }
  if (values.trace) {
    console.log(report.trace.join('\n'));
  }
  if (performance.now() - reportedAt >= progressMs) {
    console.error(`… ${seeds} of ${values.seeds} seeds`);
    reportedAt = performance.now();
  }
}
printTotals();
if (anomalies.size > 0 || mismatches > 0) {
  process.exitCode = 1;
}

function run(seed: number, options: { traceLines?: number } = {}): Promise<SimulationReport> {
  const { retries = false, postpones = false } = values;
  return new Simulation(seed, {
    ...options,
    cluster: values.cluster,
    ...((retries || postpones) && { change: (drawn) => ({ ...drawn, retries, postpones }) }),
    ...(values.filters && {
      change: (drawn) => withFilterChanges({ ...drawn, retries, postpones }),
    }),
    deadTo: values.deadTo,
    unique: values.unique,
    ...(values.disasters && { disaster: true }),
    ...(values.restores && { restores: true }),
    ...(values.fullDisks && { diskMishap: 'full disks', disaster: false }),
    ...(values.images && { diskMishap: 'image', disaster: false }),
  }).run();
}

/** The given flags that change the course of a seed, each followed by a space. */
function modeFlags(): string {
  const modes = [
    'cluster',
    'disasters',
    'restores',
    'fullDisks',
    'images',
    'retries',
    'postpones',
    'filters',
    'deadTo',
    'unique',
  ] as const;
  return modes
    .map((mode) => (values[mode] ? `--${mode.replace(/[A-Z]/, '-$&').toLowerCase()} ` : ''))
    .join('');
}

function add(report: SimulationReport): void {
  for (const key of Object.keys(totals) as (keyof typeof totals)[]) {
    totals[key] += report[key];
  }
  for (const [fault, count] of report.faults) {
    faults.set(fault, (faults.get(fault) ?? 0) + count);
  }
  for (const { kind, detail } of report.anomalies.slice(0, 1)) {
    anomalies.set(kind, (anomalies.get(kind) ?? 0) + 1);
    console.log(`seed ${report.seed}: ${kind}: ${detail}`);
    console.log(
      `  repeat: npm run simulate -- ${modeFlags()}--from ${report.seed} --seeds 1 --trace`,
    );
  }
}

function printTotals(): void {
  const seconds = (performance.now() - startedAt) / 1000;
  const perSecond = Math.round(totals.steps / seconds);
  console.log(
    `${seeds} seeds from ${values.from}, ${(totals.virtualMs / 3_600_000).toFixed(1)} simulated hours`,
  );
  console.log(
    `${totals.steps} steps (${perSecond}/s), ${totals.calls} calls, ${totals.entries} entries, ${totals.checks} checks`,
  );
  console.log(
    `faults: ${
      [...faults]
        .sort()
        .map(([fault, count]) => `${fault} ${count}`)
        .join(', ') || 'none'
    }`,
  );
  const found = [...anomalies].map(([kind, count]) => `${kind} in ${count} seeds`);
  console.log(`anomalies: ${found.join(', ') || 'none'}`);
  console.log(`run twice: ${repeated}, of which differently: ${mismatches}`);
}
