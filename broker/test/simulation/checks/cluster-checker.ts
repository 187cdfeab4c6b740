import type { VersionedRecord } from '../../../core/cluster/replica/partition-record.ts';
import type { PartitionLog } from '../../../core/log/partition-log.ts';
import type { StateMachine } from '../../../core/log/state-machine.ts';
import type { NodeRuntime } from '../../../runtime/node-runtime.ts';
import { FlapDetector } from '../../rig/cluster/flap-detector.ts';
import type { SimulatedDisk } from '../simulated-disk.ts';
import type { AnomalyClass } from './anomaly.ts';
import { type CommittedHistory, describeRow } from './committed-history.ts';

export interface CheckedNode {
  readonly name: string;
  readonly disk: SimulatedDisk;
  readonly runtime: NodeRuntime | undefined;
}

interface CheckedReplica {
  readonly partition: number;
  readonly log: Pick<PartitionLog<StateMachine>, 'state' | 'highWatermark'>;
}

/** States are compared whenever a high watermark is a multiple of this number. */
const comparedEntries = 16;

/**
 * Checks the invariants of docs/internals/replication.md that are visible from outside the nodes.
 */
export class ClusterChecker {
  readonly #nodes: ReadonlyMap<string, CheckedNode>;
  readonly #history: CommittedHistory;
  readonly #report: (kind: AnomalyClass, detail: string) => void;
  /** Partition log → its high watermark at the last check. */
  readonly #seen = new WeakMap<object, number>();
  /** Partition and leader epoch → the leader's incarnation. */
  readonly #leaders = new Map<string, string>();
  /** Partition and offset → the hash of the state there. */
  readonly #hashes = new Map<string, { readonly hash: number; readonly node: string }>();
  readonly #returns = new FlapDetector();
  checks = 0;

  constructor(
    nodes: ReadonlyMap<string, CheckedNode>,
    history: CommittedHistory,
    report: (kind: AnomalyClass, detail: string) => void,
  ) {
    this.#nodes = nodes;
    this.#history = history;
    this.#report = report;
  }

  /** Checks the entries that each node has committed since the last call. */
  check(): void {
    for (const { name, disk, runtime } of this.#nodes.values()) {
      if (runtime === undefined) {
        continue;
      }
      this.#checkReplica(name, disk, runtime.catalog);
      for (const runner of runtime.queueRunners) {
        this.#checkReplica(name, disk, runner);
      }
    }
  }

  #checkReplica(name: string, disk: SimulatedDisk, { partition, log }: CheckedReplica): void {
    const { highWatermark } = log;
    const seen = this.#seen.get(log) ?? 0;
    if (highWatermark === seen) {
      return;
    }
    if (highWatermark < seen) {
      this.#report(
        'fell back',
        `${name}: partition ${partition} was committed up to ${seen}, now ${highWatermark}`,
      );
    }
    this.#seen.set(log, highWatermark);
    this.#history.reached(name, partition, seen, highWatermark, disk);
    if (highWatermark % comparedEntries === 0) {
      this.#compareState(name, { partition, log });
    }
  }

  /** Checks that equal logs give equal states. */
  compareStates(): void {
    for (const { name, runtime } of this.#nodes.values()) {
      if (runtime === undefined) {
        continue;
      }
      for (const runner of [runtime.catalog, ...runtime.queueRunners]) {
        this.#compareState(name, runner);
      }
    }
  }

  #compareState(name: string, { partition, log }: CheckedReplica): void {
    const position = `${partition} at ${log.highWatermark}`;
    const hash = log.state.hash();
    const known = this.#hashes.get(position);
    this.checks += 1;
    if (known === undefined) {
      this.#hashes.set(position, { hash, node: name });
    } else if (known.hash !== hash) {
      this.#report(
        'state differs',
        `partition ${position}: ${name} has ${hash}, ${known.node} had ${known.hash}`,
      );
    }
  }

  recordChanged(
    partition: number,
    before: VersionedRecord | undefined,
    after: VersionedRecord,
  ): void {
    const { record } = after;
    this.checks += 1;
    if (before !== undefined) {
      const hasFallen =
        after.version <= before.version || record.leaderEpoch < before.record.leaderEpoch;
      if (hasFallen) {
        this.#report(
          'fell back',
          `the record of partition ${partition} to version ${after.version}`,
        );
      }
    }
    // After a recovery, only the winner is in sync at first.
    const isShrinking = record.inSync.length < (before?.record.inSync.length ?? record.minInSync);
    if (
      record.inSync.length < record.minInSync &&
      isShrinking &&
      !record.nonce.startsWith('recovery')
    ) {
      this.#report(
        'too few in sync',
        `${record.inSync.length} of ${record.minInSync} in partition ${partition}`,
      );
    }
    if (record.leader !== undefined) {
      this.#checkLeader(partition, record.leaderEpoch, record.leaderIncarnation!);
    }
    for (const { node, storageId } of record.inSync) {
      const { disk } = this.#nodes.get(node)!;
      if (disk.storageId !== storageId || disk.hasLost) {
        continue;
      }
      const missing = this.#history.missing(partition, disk);
      if (missing === undefined) {
        continue;
      }
      this.#report(
        'incomplete replica',
        `${node} is in sync in partition ${partition} and has not ${describeRow(missing)}`,
      );
    }
  }

  /** Checks that no replica comes and goes. Call it only where slow disks are the only fault. */
  checkReturns(partition: number, { record }: VersionedRecord, now: number): void {
    for (const name of record.replicas) {
      const isInSync = record.inSync.some(({ node }) => node === name);
      const complaint = this.#returns.saw(partition, name, isInSync, now);
      if (complaint !== undefined) {
        this.#report('comes and goes', complaint);
      }
    }
  }

  #checkLeader(partition: number, leaderEpoch: number, incarnation: string): void {
    const position = `${partition} in ${leaderEpoch}`;
    const other = this.#leaders.get(position);
    this.#leaders.set(position, incarnation);
    if (other === undefined || other === incarnation) {
      return;
    }
    this.#report('two leaders', `${other} and ${incarnation} lead partition ${position}`);
  }
}
