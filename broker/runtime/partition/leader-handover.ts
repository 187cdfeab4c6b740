import { getHeapStatistics } from 'node:v8';
import { limits } from '../../../proto/limits.ts';
import type { PlannedLeaderChange } from '../../core/partition/input-and-effect-types.ts';
import { type After, withinTime } from '../time/clock.ts';
import { unwrapCountReply } from '../unwrap-count-reply.ts';
import type { HostedPartitions } from './hosted-partitions.ts';
import type { QueueRunner } from './partition-runner.ts';

/** How long a leader waits for its leases to be replicated. */
const handOverMs = 3_000;
/** How long a leader waits for the coordinator before it ends a hand-over that was given up. */
const readMs = 500;
/** How long a stopping node waits for its open requests to be committed. */
const finishRequestsMs = 1_000;
/**
 * The free heap that one lease needs while it is logged and written to a checkpoint, with headroom.
 */
const loggedLeaseBytes = 3_000;

export interface LeadingNode {
  readonly after: After;
  readonly hasFailed: boolean;
  /** Calls back once, when any partition changes. */
  onChange(callback: () => void): unknown;
}

/** Returns how many leases each of these partitions may log. They share the free heap equally. */
function leasesMaxOf(runners: readonly QueueRunner[]): number {
  const { heap_size_limit: limit, used_heap_size: used } = getHeapStatistics();
  const leasing = runners.filter(({ machine }) => machine?.leased).length;
  return Math.min(limits.handedOverMax, Math.floor((limit - used) / loggedLeaseBytes / leasing));
}

/**
 * Writes a partition's leases to its log, for the next leader. Resolves with their number. Without
 * a `change`, this node is stopping.
 */
export async function handOverLeases(
  node: LeadingNode,
  runner: QueueRunner,
  { change, max = leasesMaxOf([runner]) }: { change?: PlannedLeaderChange; max?: number },
): Promise<number> {
  // A new leader may not know of its election yet. It can pass its predecessor's leases on only
  // once it serves.
  if (runner.leading === undefined) {
    await withinTime<void>(node.after, handOverMs, (done) => runner.readRecord(done));
  }
  await waitWhile(node, () => runner.leading !== undefined && !runner.isServing, handOverMs);
  const stop = change ? undefined : 'member';
  return unwrapCountReply(await runner.request({ type: 'handOver', stop, max, change }));
}

/** Ends a partition's pause for planned leader changes that were refused or abandoned. */
export async function cancelHandOver(
  node: LeadingNode,
  runner: QueueRunner,
  changes: readonly PlannedLeaderChange[],
): Promise<void> {
  // Another node may lead by now. This one must then step down, and leave the leases in the log.
  await withinTime<void>(node.after, readMs, (done) => runner.readRecord(done));
  runner.notify({ type: 'cancelHandOver', changes });
}

/** Ends the pauses for the planned leader changes of a peer that has gone silent. */
export function cancelHandOversOf(
  node: LeadingNode,
  { data }: HostedPartitions,
  peer: string,
): void {
  for (const runner of data) {
    const changes = runner.machine?.changesOf(peer) ?? [];
    if (changes.length > 0) {
      void cancelHandOver(node, runner, changes);
    }
  }
}

/**
 * Starts writing a single node's leases and rates to its logs, for its next start. A full disk only
 * loses them.
 */
export function saveLeases({ data }: HostedPartitions): void {
  const used = data.filter(({ isServing, log }) => isServing && log.state.groups.size > 0);
  const max = leasesMaxOf(used);
  for (const runner of used) {
    void runner.request({ type: 'handOver', stop: 'single', max });
  }
}

/**
 * Prepares a node for leaving its cluster: passes its leases on, and lets open requests commit, so
 * that their clients do not get `outcome_unknown`.
 */
export async function stepDownEverywhere(
  node: LeadingNode,
  { data, all }: HostedPartitions,
): Promise<void> {
  for (const runner of data) {
    runner.notifyReplica({ type: 'stopping' });
  }
  const led = data.filter(({ leading }) => leading !== undefined);
  const options = { max: leasesMaxOf(led) };
  const handedOver = Promise.allSettled(led.map((runner) => handOverLeases(node, runner, options)));
  await withinTime(node.after, handOverMs, handedOver);
  for (const runner of all) {
    runner.refuseMore();
  }
  await waitWhile(node, () => all.some((runner) => runner.owesResponses), finishRequestsMs);
}

/** Resolves when `isPending` turns false, the node fails, or the timeout passes. */
function waitWhile(node: LeadingNode, isPending: () => boolean, timeoutMs: number): Promise<void> {
  return withinTime<void>(node.after, timeoutMs, async (done) => {
    while (!node.hasFailed && isPending()) {
      await new Promise<void>((resolve) => node.onChange(resolve));
    }
    done();
  });
}
