import { randomInt } from 'node:crypto';
import { missingPowerCuts } from '../power/synced-disk.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage } from '../rig/test-unless.ts';
import { cutPowerOfAll } from './cluster-power-cuts.ts';
import { complaintsOf, describeNeighbour, type StormReport } from './crash-storm.ts';
import { cutPowerAgainAndAgain } from './power-cuts.ts';

const cutsPerSeed = 20;
const shown = 20;

type Storm = readonly [what: string, run: (cuts: number, seed: number) => Promise<StormReport>];

/**
 * Runs power-cut tests on a single node and on a cluster until the time is up. Returns whether all
 * passed.
 */
export async function runPowerCuts(options: {
  readonly minutes: number;
  readonly seed?: number;
}): Promise<boolean> {
  const missing = missingPowerCuts();
  if (missing !== undefined) {
    console.log(`no power cuts: ${missing}`);
    return false;
  }
  const storms: Storm[] = [['a node', cutPowerAgainAndAgain]];
  const lacksZookeeper = missingPackage(...zookeeperPackages);
  if (lacksZookeeper === undefined) {
    storms.push(['a cluster of three at once', cutPowerOfAll]);
  } else {
    console.log(`without clusters: ${lacksZookeeper}`);
  }
  const until = performance.now() + options.minutes * 60_000;
  let violated = 0;
  for (let seed = options.seed ?? randomInt(1_000_000); performance.now() < until; seed++) {
    for (const [what, run] of storms) {
      violated += show(what, seed, await run(cutsPerSeed, seed));
    }
  }
  return violated === 0;
}

function show(what: string, seed: number, report: StormReport): number {
  const { interruptions, confirmed, acked } = report;
  const violations = complaintsOf(report);
  console.log(
    `power of ${what} cut ${interruptions} times, ${confirmed} confirmed, ${acked} acked, seed ${seed}`,
  );
  console.log(describeNeighbour(report));
  console.log(`violations: ${violations.length}`);
  for (const violation of violations.slice(0, shown)) {
    console.log(`  ${violation}`);
  }
  if (violations.length > 0) {
    console.log(`repeat with: npm run faults -- --power --minutes 0.1 --seed ${seed}`);
  }
  return violations.length;
}
