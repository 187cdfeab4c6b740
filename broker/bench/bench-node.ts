// The program of a node under measurement. It takes its settings as JSON and sends its address when
// it serves.
import { Session } from 'node:inspector/promises';
import type { NodeSettings } from '../main.ts';
import { startProfile, timeTicks } from './harness/measure.ts';

// The variable names the `broker/main.js` of a release, whose package has no benchmarks.
const { BENCH_NODE_MAIN: main } = process.env;
const { releaseStartMemory, startNode }: typeof import('../main.ts') = await (main === undefined
  ? import('../main.ts')
  : import(main));

const first = JSON.parse(process.argv[2]!) as NodeSettings;
const nodes = [await startNode(first)];
releaseStartMemory(first);
let stopProfile: () => Promise<string>;
let stopTimingTicks: () => number;

/** The requests that the bench can send over the IPC channel. */
const requests = {
  async startProfile() {
    stopProfile = await startProfile();
    return '';
  },
  stopProfile: () => stopProfile(),
  /** Returns the memory use after a full garbage collection, as JSON. */
  async memory() {
    const session = new Session();
    session.connect();
    await session.post('HeapProfiler.collectGarbage');
    return JSON.stringify(process.memoryUsage());
  },
  async timeTurns() {
    stopTimingTicks = timeTicks();
    return '';
  },
  longestTurn: async () => String(stopTimingTicks()),
  /** Starts another node in this process and returns its address. */
  async startBeside(settings: NodeSettings) {
    nodes.push(await startNode(settings));
    return nodes.at(-1)!.addresses[0]!;
  },
};

export type NodeRequest = keyof typeof requests;

process.on('message', async ([name, settings]: [NodeRequest, NodeSettings]) => {
  process.send!(await requests[name](settings));
});
const stop = () => void Promise.all(nodes.map((node) => node.close())).then(() => process.exit(0));
process.once('SIGTERM', stop);
process.once('disconnect', stop);
void nodes[0]!.failed.then(() => process.exit(1));
process.send!(nodes[0]!.addresses[0]!);
