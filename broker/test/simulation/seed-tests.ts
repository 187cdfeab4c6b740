import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Simulation } from './simulation.ts';

/** Fails on any anomaly. Returns the hash of the trace. */
export async function runSeed(seed: number, cluster: boolean): Promise<string> {
  const { anomalies, checks, traceHash } = await new Simulation(seed, { cluster }).run();
  const repeat = `npm run simulate -- ${cluster ? '--cluster ' : ''}--from ${seed} --seeds 1 --trace`;
  const found = anomalies.map(({ kind, detail }) => `${kind}: ${detail}`).join('\n');
  assert.is(found, '', `seed ${seed}; repeat with: ${repeat}\n${found}`);
  assert.ok(checks > 0, `seed ${seed} checked nothing`);
  return traceHash;
}

/** Registers a test that runs the seeds `from` to `to`. */
export function testSeeds(from: number, to: number, cluster: boolean): void {
  test(`seeds ${from} to ${to} of a simulated ${cluster ? 'cluster' : 'standalone node'} show no anomaly`, async () => {
    for (let seed = from; seed <= to; seed++) {
      await runSeed(seed, cluster);
    }
  });
}
