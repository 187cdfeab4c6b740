import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Simulation } from './simulation.ts';

const seedsPerTest = 20;

for (const { name, cluster, seeds } of [
  { name: 'standalone node', cluster: false, seeds: 100 },
  { name: 'cluster', cluster: true, seeds: 60 },
]) {
  const traceHashes = new Map<number, string>();

  for (let from = 1; from <= seeds; from += seedsPerTest) {
    const to = from + seedsPerTest - 1;
    test(`seeds ${from} to ${to} of a simulated ${name} show no anomaly`, async () => {
      for (let seed = from; seed <= to; seed++) traceHashes.set(seed, await runSeed(seed, cluster));
    });
  }

  test(`the same seed repeats the run of a ${name}, and another seed does not`, async () => {
    for (const seed of [1, seeds]) assert.is(await runSeed(seed, cluster), traceHashes.get(seed), `seed ${seed}`);
    assert.is.not(traceHashes.get(1), traceHashes.get(2));
  });
}

/** Fails on any anomaly. Returns the hash of the trace. */
test('a leader that is elected again after a full disk confirms a send only once it is folded', async () => {
  await runSeed(435, true);
});

async function runSeed(seed: number, cluster: boolean): Promise<string> {
  const { anomalies, checks, traceHash } = await new Simulation(seed, { cluster }).run();
  const repeat = `npm run simulate -- ${cluster ? '--cluster ' : ''}--from ${seed} --seeds 1 --trace`;
  const found = anomalies.map(({ kind, detail }) => `${kind}: ${detail}`).join('\n');
  assert.is(found, '', `seed ${seed}; repeat with: ${repeat}\n${found}`);
  assert.ok(checks > 0, `seed ${seed} checked nothing`);
  return traceHash;
}

test.run();
