import { keepRunning } from '../keep-running.ts';
import type { LocalZooKeeper } from './start-zookeeper.ts';

interface Keeping {
  /** Restarts ZooKeeper at the same address, the only one that the nodes know. Rejects on failure or abort. */
  readonly startAgain: (signal: AbortSignal) => Promise<LocalZooKeeper>;
  readonly tell: (sentence: string) => void;
}

const toRunning = ({ address, endReason, process }: LocalZooKeeper) => {
  return { address, endReason, ended: process.ended, stop: () => process.stop() };
};

/** Restarts ZooKeeper whenever it exits. Without it, a failed node's partitions get no new leaders. */
export function keepZooKeeper(first: LocalZooKeeper, { startAgain, tell }: Keeping): { stop(): Promise<void> } {
  return keepRunning(toRunning(first), {
    startAgain: async (signal) => toRunning(await startAgain(signal)),
    hasEnded: (why) => tell(`ZooKeeper has ended, the nodes go on, and it is started again: ${why}`),
    servesAgain: ({ address }) => tell(`ZooKeeper serves again at ${address}`),
    isGivenUp: (why) => tell(`ZooKeeper stays away, so nothing is repaired until all is stopped and started: ${why}`),
  });
}
