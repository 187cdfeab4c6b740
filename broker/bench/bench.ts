// The program behind `npm run bench`.

import { existsSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { forward, outages, partitions } from './cluster.bench.ts';
import { cure } from './cure.bench.ts';
import { distance, stores } from './distance.bench.ts';
import { everyday } from './everyday.bench.ts';
import { failover } from './failover.bench.ts';
import { failures } from './failures.bench.ts';
import { features } from './features.bench.ts';
import { growth } from './growth.bench.ts';
import { guards } from './guards.bench.ts';
import type { Benchmark, BenchResult, Scale } from './harness/benchmark.ts';
import { reportConditions, reportResult } from './harness/report.ts';
import { idle } from './idle.bench.ts';
import { incidents } from './incidents.bench.ts';
import { interfaces } from './interfaces.bench.ts';
import { atTheLimits, clusterAtTheLimits } from './limits.bench.ts';
import { matches } from './matches.bench.ts';
import { fleet, mqtt } from './mqtt.bench.ts';
import { receive, send } from './node.bench.ts';
import { overload } from './overload.bench.ts';
import { clusterPeers, peers } from './peers.bench.ts';
import { starterIn } from './rivals/chasqui.ts';
import { screen } from './screen.bench.ts';
import { smallCluster } from './small-cluster.bench.ts';
import { clusterSteady, steady } from './steady.bench.ts';
import { timings } from './timings.bench.ts';
import { clusterTopics, topics } from './topics.bench.ts';

const benchmarks: readonly Benchmark[] = [send, receive];
/** These benches run only when they are named. */
const longBenchmarks: readonly Benchmark[] = [
  stores,
  distance,
  guards,
  screen,
  mqtt,
  fleet,
  everyday,
  peers,
  steady,
  topics,
  interfaces,
  idle,
  incidents,
  timings,
  failures,
  matches,
  features,
  atTheLimits,
  growth,
  overload,
  smallCluster,
  failover,
];
/** The benches for `--cluster`. */
const clusterBenchmarks: readonly Benchmark[] = [
  forward,
  outages,
  partitions,
  cure,
  clusterPeers,
  clusterSteady,
  clusterTopics,
  clusterAtTheLimits,
];

const usage = [
  'usage: npm run bench -- [--cluster] [question …] [--seconds N] [--rounds N] [--only PATTERN] [--against DIR] [--profile DIR] [--megabytes N] [--rate N] [--keep]',
  ...[...benchmarks, ...longBenchmarks].map(lineOf),
  'Without a question it runs send and receive.',
  'With --cluster, which needs ZooKeeper and Java from Debian:',
  ...clusterBenchmarks.map(lineOf),
  '  --seconds N       duration of each measurement (default 4)',
  '  --rounds N        rounds of everyday, peers, steady, stores, distance and failover (default 5)',
  '  --only PATTERN    the rows of everyday, interfaces, peers, steady, stores, distance, topics, failover, outages, limits or features whose title matches, such as "one send, (Chasqui|Redis)"',
  '  --against DIR     a built checkout of another commit, as one more side of everyday, peers, steady, distance and topics',
  '  --profile DIR     CPU profiles of nodes and client',
  '  --megabytes N     the backlog of growth (default 1000)',
  '  --rate N          the sends per second of growth (default 100)',
  '  --keep            leave the cluster of growth running until Ctrl-C',
  'growth waits 15 minutes for the deletions. CHASQUI_NODE_KEEP_MOVED_REPLICAS=1m shortens that.',
].join('\n');

const fullScale = {
  rounds: 3,
  peerRounds: 5,
  queues: 10_000,
  partitions: 256,
  backlog: 1_000_000,
  warmUp: 50_000,
  logProgress: (text: string) => process.stderr.write(`  … ${text}\n`),
};

const fileSystems: Readonly<Record<number, string>> = {
  61267: 'ext4',
  1481003842: 'xfs',
  2435016766: 'btrfs',
  16914836: 'tmpfs (in memory)',
  2035054128: 'overlayfs',
};

/** Reads the command line. On a mistake it prints the usage and exits. */
function readArguments(): { asked: readonly Benchmark[]; scale: Scale } {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        cluster: { type: 'boolean' },
        seconds: { type: 'string' },
        rounds: { type: 'string' },
        against: { type: 'string', multiple: true },
        only: { type: 'string' },
        profile: { type: 'string' },
        megabytes: { type: 'string' },
        rate: { type: 'string' },
        keep: { type: 'boolean' },
      },
    });
    const usual = values.cluster ? clusterBenchmarks : benchmarks;
    const known = values.cluster ? clusterBenchmarks : [...benchmarks, ...longBenchmarks];
    const asked =
      positionals.length === 0 ? usual : known.filter(({ name }) => positionals.includes(name));
    const only = values.only === undefined ? undefined : new RegExp(values.only);
    const unbuilt = values.against?.find((directory) => !existsSync(starterIn(directory)));
    if (unbuilt !== undefined) {
      throw new Error(`${unbuilt} is not a built checkout. Run npm run build in it.`);
    }
    const scale = {
      ...fullScale,
      only,
      seconds: Number(values.seconds ?? 4),
      peerRounds: Number(values.rounds ?? fullScale.peerRounds),
      against: values.against,
      profileFolder: values.profile,
      backlogMegabytes: Number(values.megabytes ?? 1_000),
      sendsPerSecond: Number(values.rate ?? 100),
      keepRunning: values.keep ? keepRunning : undefined,
    };
    const sizes = [scale.seconds, scale.backlogMegabytes, scale.sendsPerSecond];
    const isValid =
      sizes.every((size) => size > 0 && Number.isFinite(size)) && scale.peerRounds >= 1;
    if (asked.length >= positionals.length && isValid) {
      return { asked, scale };
    }
  } catch (error) {
    console.error((error as Error).message);
  }
  console.error(usage);
  process.exit(2);
}

/** Prints a result and how to reach its cluster, and waits until a signal ends the process. */
function keepRunning(result: BenchResult, access: readonly string[]): Promise<void> {
  console.log(reportResult(`${growth.name}: ${growth.asks}`, result));
  console.log(access.join('\n'));
  console.log(`The cluster keeps running. To remove it, press Ctrl-C or run: kill ${process.pid}`);
  return new Promise(() => {});
}

function lineOf({ name, asks }: Benchmark): string {
  return `  ${name.padEnd(10)} ${asks}`;
}

/** Exit normally on a signal, so that the exit handlers clean up. */
process.once('SIGINT', () => process.exit(130));
process.once('SIGTERM', () => process.exit(143));

const { asked, scale } = readArguments();
let durability: BenchResult['durability'] | undefined;
for (const benchmark of asked) {
  const result = await benchmark.run(scale);
  console.log(reportResult(`${benchmark.name}: ${benchmark.asks}`, result));
  durability ??= result.durability;
}
console.log(reportConditions(durability!, fileSystems[statfsSync(tmpdir()).type] ?? 'unknown'));
// A broker or client that was given up may still be running.
process.exit();
