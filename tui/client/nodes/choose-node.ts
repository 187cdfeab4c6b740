// The rules by which a call chooses among a client's addresses.
import { withTimeout } from '../transport/timers.ts';
import type { RemoteNode } from './remote-node.ts';

/**
 * How long a client with saved addresses waits for its configured ones alone. Only they can say
 * that the broker has changed.
 */
const headStartMs = 1_000;

/**
 * The healthy addresses, one for each node. A failed node may be frozen, and trying it would cost
 * seconds. So failed addresses count only if none is healthy, and addresses with an overdue probe
 * only if no healthy one responds.
 */
export function usableNodes(nodes: readonly RemoteNode[]): readonly RemoteNode[] {
  const healthy = nodes.filter((node) => !node.isDown && !node.isSpare);
  const responsive = healthy.filter((node) => !node.health.isOverdue);
  if (responsive.some((node) => node.isReachable)) {
    return responsive;
  }
  return healthy.length > 0 ? healthy : nodes.filter((node) => node.isWorthTrying);
}

/**
 * Picks the first of the best nodes, an untried one if possible. If all have failed, picks the one
 * whose cooldown ends first.
 */
export function bestNode(
  usable: readonly RemoteNode[],
  tried: ReadonlySet<RemoteNode>,
): RemoteNode {
  const untried = usable.filter((node) => !tried.has(node));
  const choice = untried.length > 0 ? untried : usable;
  const reachable = choice.filter((node) => node.isReachable);
  const best =
    reachable.find((node) => node.isFirstChoice) ??
    reachable.find((node) => node.isPreferred) ??
    reachable[0];

  const isSooner = (node: RemoteNode, other: RemoteNode) =>
    node.health.cooldownUntil < other.health.cooldownUntil;
  return best ?? choice.reduce((first, node) => (isSooner(node, first) ? node : first));
}

/** Whether a call should wait for probes, because no address that it could try has responded. */
export function needsProbes(nodes: readonly RemoteNode[], tried: ReadonlySet<RemoteNode>): boolean {
  const isReady = (node: RemoteNode) => node.isReachable && !node.isSpare && !tried.has(node);
  return !nodes.some(isReady) && nodes.some(isUndecided);
}

/**
 * Probes the addresses side by side, until one passes, all have failed, or the time is over. A call
 * that tried them one by one would wait seconds for each address that drops packets.
 */
export async function awaitProbes(
  nodes: readonly RemoteNode[],
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  const configured = nodes.filter((node) => !node.isLearned);
  const aloneMs = Math.min(headStartMs, timeoutMs / 2);
  const isFound = await withTimeout(aloneMs, anyPasses(configured), signal);
  if (!isFound) {
    await withTimeout(deadline - performance.now(), anyPasses(nodes), signal);
  }
}

const isUndecided = (node: RemoteNode): boolean =>
  node.awaitsProbe && !node.isDown && !node.isSpare;

function anyPasses(nodes: readonly RemoteNode[]): Promise<boolean> {
  const checks = nodes
    .filter(isUndecided)
    .map(async (node) => (await node.check()) || Promise.reject());
  return Promise.any(checks).catch(() => false);
}
