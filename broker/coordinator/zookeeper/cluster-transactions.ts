import type { Timeline } from '../../core/cluster/recovery/cluster-timeline.ts';
import type { PartitionRecord } from '../../core/cluster/replica/partition-record.ts';
import type { Proposal } from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import type { ClusterRecord, ControllerSeat } from '../coordinator.ts';
import { encodeContents } from './znode-contents.ts';
import type { ZnodePaths } from './znode-paths.ts';
import type { ZnodeChange } from './znode-types-and-errors.ts';

export const emptyData = Buffer.alloc(0);

/**
 * Builds the write that notifies all nodes that replicas moved. It only triggers watches, so it
 * checks no version.
 */
export function placementChange(paths: ZnodePaths): ZnodeChange {
  return { type: 'set', path: paths.placement, data: emptyData };
}

/**
 * Builds the ZooKeeper operation that overwrites a znode if it has `version`, or creates it if none
 * is given.
 */
export function writeChange(path: string, data: Buffer, version?: number): ZnodeChange {
  return version === undefined
    ? { type: 'create', path, data, isEphemeral: false }
    : { type: 'set', path, data, version };
}

/**
 * Builds the ZooKeeper transaction that changes a partition's leader or replicas. `before` is the
 * old state, if known.
 */
export function proposalChanges(
  paths: ZnodePaths,
  partition: number,
  { version, record, alive }: Proposal,
  before: PartitionRecord | undefined,
  controllerEpoch: number | undefined,
): readonly ZnodeChange[] {
  const changes: ZnodeChange[] = [];
  if (controllerEpoch !== undefined) {
    changes.push({ type: 'check', path: paths.controllerEpoch, version: controllerEpoch });
  }
  for (const { node, incarnation } of alive) {
    changes.push({ type: 'check', path: paths.incarnation(node, incarnation) });
  }
  const path = paths.partition(partition);
  const data = encodeContents(record);
  changes.push(writeChange(path, data, version === 0 ? undefined : version - 1));
  if (before === undefined || isPlacedElsewhere(before, record)) {
    changes.push(placementChange(paths));
  }
  return changes;
}

function isPlacedElsewhere(before: PartitionRecord, after: PartitionRecord): boolean {
  return (
    before.replicas.join() !== after.replicas.join() ||
    before.target?.join() !== after.target?.join()
  );
}

export function clusterChanges(
  paths: ZnodePaths,
  cluster: ClusterRecord,
  records: ReadonlyMap<number, PartitionRecord>,
  timeline: Timeline | undefined,
): readonly ZnodeChange[] {
  return [
    writeChange(paths.cluster, encodeContents(cluster)),
    ...(timeline === undefined ? [] : [writeChange(paths.history, encodeContents(timeline))]),
    ...[...records].map(([partition, record]) =>
      writeChange(paths.partition(partition), encodeContents(record)),
    ),
    placementChange(paths),
  ];
}

/**
 * Builds the ZooKeeper transaction that deposes the controller of this epoch. It fails if there is
 * a newer one.
 */
export function seatRemoval(paths: ZnodePaths, controllerEpoch: number): readonly ZnodeChange[] {
  return [
    { type: 'check', path: paths.controllerEpoch, version: controllerEpoch },
    { type: 'remove', path: paths.seat },
  ];
}

/**
 * Builds the ZooKeeper transaction that makes the process in `seat` the cluster controller. It
 * fails if another node was faster, or the process is not registered.
 */
export function seatChanges(paths: ZnodePaths, seat: ControllerSeat): readonly ZnodeChange[] {
  const { node, incarnation, controllerEpoch } = seat;
  return [
    { type: 'check', path: paths.incarnation(node, incarnation) },
    { type: 'create', path: paths.seat, data: encodeContents(seat), isEphemeral: true },
    { type: 'set', path: paths.controllerEpoch, data: emptyData, version: controllerEpoch - 1 },
  ];
}
