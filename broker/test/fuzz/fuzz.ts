/**
 * Fuzzes a node with client and peer calls. Exits with 1 if the node fails or its memory grows, and
 * prints the seed. Usage: npm run fuzz -- --runs 1000000 --seed 1
 */
import { parseArgs } from 'node:util';
import { withNodeProcess } from '../rig/with-node-process.ts';
import { FuzzCounts } from './fuzz-counts.ts';
import { fuzzHttp } from './fuzz-http.ts';
import { fuzzPeerCalls } from './fuzz-peer-calls.ts';

const { values } = parseArgs({
  options: { runs: { type: 'string', default: '1000000' }, seed: { type: 'string', default: '1' } },
});
const runs = Number(values.runs);
const firstSeed = Number(values.seed);
const slice = { requests: 2_000, calls: 2_000 };
const growthMax = 1.5;

const mebibytes = (bytes: number): number => Math.round(bytes / 1024 / 1024);

async function memoryOf(address: string): Promise<number> {
  const text = await (await fetch(`${address}/metrics`)).text();
  return Number(/^process_resident_memory_bytes (\S+)/m.exec(text)?.[1]);
}

/**
 * The median of the last few measurements. A single one depends on the timing of garbage
 * collection.
 */
const typical = (values: readonly number[]): number =>
  values.slice(-9).sort((a, b) => a - b)[4] ?? 0;

await withNodeProcess({}, async (node) => {
  const http = new FuzzCounts();
  const peers = new FuzzCounts();
  const memory: number[] = [];
  /** The memory use once the caches are full. */
  let settled = 0;
  for (let done = 0, seed = firstSeed; done < runs; seed++) {
    await fuzzHttp(node.address, slice.requests, seed, http);
    await fuzzPeerCalls(slice.calls, seed, peers);
    done += slice.requests + slice.calls;
    memory.push(await memoryOf(node.address));
    if (done >= runs / 3 && settled === 0) {
      settled = typical(memory);
    }
    console.log(`${done} of ${runs}, seed ${seed}: the node has ${mebibytes(memory.at(-1)!)} MiB`);
  }
  console.log(`clients: ${http}\nother nodes: ${peers}`);
  if (settled > 0 && typical(memory) > settled * growthMax) {
    throw new Error(
      `The memory of the node grew from ${mebibytes(settled)} to ${mebibytes(typical(memory))} MiB.`,
    );
  }
});
