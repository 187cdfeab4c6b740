import type { VersionedRecord } from '../replica/partition-record.ts';
import type { Proposal } from '../replica/replica-inputs-and-effects.ts';
import { isHealthy, type LiveNodes, proposeLeader } from './elect-leader.ts';

/**
 * Proposes reassigning a partition to the `target` nodes. The old replicas stay until the new ones
 * are in sync. A `standIn` gets a replica for the same time.
 */
export function beginMove(
  { version, record }: VersionedRecord,
  target: readonly string[],
  nonce: string,
  standIn?: string,
): Proposal {
  const isInSync = (name: string) => record.inSync.some(({ node }) => node === name);
  // Redirecting a running move drops the replicas that are neither in sync nor in the new target.
  const isKept = (node: string) =>
    record.target === undefined || isInSync(node) || target.includes(node);
  const kept = record.replicas.filter(isKept);
  const replicas = [...kept, ...target.filter((node) => !kept.includes(node))];
  if (standIn !== undefined) {
    replicas.push(standIn);
  }
  return { version, record: { ...record, replicas, target: [...target], nonce }, alive: [] };
}

/**
 * Proposes a node of a move's target as the leader. The old replicas stay, but none of them is the
 * preferred leader any more.
 */
export function leadFromTarget(
  { version, record }: VersionedRecord,
  leader: Proposal['alive'][number],
  nonce: string,
): Proposal {
  const replicas = [...new Set([...record.target!, ...record.replicas])];
  return proposeLeader({ version, record: { ...record, replicas } }, leader, nonce);
}

/**
 * Proposes finishing a partition's reassignment: removes the old replicas, and replaces the leader
 * if it is one of them. Undefined until all new replicas are in sync
 * (docs/internals/replication.md, rule 27). The `paused` ones need not be, if the move removes no
 * member (rule 67).
 */
export function endMove(
  { version, record }: VersionedRecord,
  nodes: LiveNodes,
  nonce: string,
  paused: readonly string[] = [],
): Proposal | undefined {
  const { target, inSync, minInSync } = record;
  if (target === undefined) {
    return undefined;
  }

  const staying = inSync.filter(
    (member) => target.includes(member.node) && isHealthy(member, nodes),
  );
  const awaited = target.length - (staying.length === inSync.length ? paused.length : 0);
  if (staying.length < awaited || staying.length < minInSync) {
    return undefined;
  }

  const moved = { ...record, inSync: staying, replicas: [...target], target: undefined, nonce };
  // Each remaining replica must still be alive with its store when the old ones are removed.
  const alive = staying.map(({ node }) => ({ node, incarnation: nodes.get(node)!.incarnation }));
  if (record.leader !== undefined && target.includes(record.leader)) {
    return { version, record: moved, alive };
  }
  const members = target.filter((name) => !paused.includes(name));
  const node = members.find((name) => !nodes.get(name)!.isDraining) ?? members[0]!;
  return {
    ...proposeLeader(
      { version, record: moved },
      { node, incarnation: nodes.get(node)!.incarnation },
      nonce,
    ),
    alive,
  };
}
