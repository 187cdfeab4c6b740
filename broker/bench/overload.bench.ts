import type { Benchmark, BenchResult, Scale } from './harness/benchmark.ts';
import { short, whole } from './harness/report.ts';
import { crowd, reachSecondsMax } from './overload/crowd.ts';
import { flood, recoverySecondsMax } from './overload/flood.ts';
import { surge } from './overload/surge.ts';
import { findProgram } from './rivals/rival.ts';
import type { Contender } from './steady/contenders.ts';
import { singleNodes } from './steady.bench.ts';

/** Runs one workload, and returns its results by their titles. */
type Workload = (broker: Contender, share: number, scale: Scale) => Promise<Record<string, string>>;

const shares = { 'a tenth': 0.1, 'a quarter': 0.25 };

const workloads: Readonly<Record<string, Workload>> = {
  async flood(broker, share, { seconds }) {
    const { capacity, flooded, failedShare, recoverySeconds } = await flood(broker, share, seconds);
    return {
      'capacity in jobs/s': whole(capacity),
      'jobs done at twice the capacity': `${short(flooded / capacity)} ×`,
      'failed sends': `${whole(100 * failedShare)} %`,
      'sends succeed again after': secondsText(recoverySeconds, recoverySecondsMax),
    };
  },

  async surge(broker, share) {
    const { confirmed, jobs, unknownShare, recoverySeconds } = await surge(broker, share);
    return {
      'confirmed sends/s': whole(confirmed),
      'jobs/s': whole(jobs),
      'sends with an unknown outcome': `${whole(100 * unknownShare)} %`,
      'sends succeed again after': secondsText(recoverySeconds, recoverySecondsMax),
    };
  },

  async crowd(broker, share) {
    const stats = await crowd(broker, share);
    if (stats === undefined) {
      return {};
    }
    return {
      'all 100 workers are served after': secondsText(stats.startSeconds, reachSecondsMax),
      'the same after a crash': secondsText(stats.restartSeconds, reachSecondsMax),
      'workers that ended': whole(stats.endedWorkers),
    };
  },
};

const cases = Object.entries(workloads).flatMap(([work, run]) =>
  Object.entries(shares).map(([size, share]) => ({ title: `${work} on ${size}`, run, share })),
);

export const overload: Benchmark = {
  name: 'overload',
  asks: 'A node with a fraction of a core under too much work, beside RabbitMQ. Pass --seconds 60',
  async run(scale) {
    const all = await singleNodes(scale);
    const entrants = all.filter(({ program }) => program === undefined || findProgram(program));
    const missing = all.filter((entrant) => !entrants.includes(entrant));
    const rows = new Map<string, Record<string, string>>();
    let durability: BenchResult['durability'] | undefined;

    for (const { title, run, share } of cases) {
      const chosen = entrants.filter(({ name }) => scale.only?.test(`${title}, ${name}`) !== false);
      for (const { name, start } of chosen) {
        scale.logProgress(`${title}, ${name}`);
        await using stack = new AsyncDisposableStack();
        const broker = { name, ...(await start(stack)) };
        durability ??= broker.durability;

        for (const [label, text] of Object.entries(await run(broker, share, scale))) {
          const row = `${title}: ${label}`;
          rows.set(row, { ...rows.get(row), [name]: text });
        }
      }
    }

    const names = entrants.map(({ name }) => name);
    const lines = [...rows].map(([row, texts]) => [row, ...names.map((name) => texts[name] ?? '')]);
    return {
      rows: [],
      findings: [],
      table: [['work', ...names], ...lines],
      remarks: missing.map(({ name, program }) => `${name} needs ${program} in PATH.`),
      durability: durability ?? {},
    };
  },
};

function secondsText(seconds: number | undefined, secondsMax: number): string {
  return seconds === undefined ? `over ${secondsMax} s` : `${short(seconds)} s`;
}
