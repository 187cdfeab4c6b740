// How a node gives up a replica that has moved away (docs/internals/replication.md, rules 57 to
// 59).
//
// The simple solution is to delete a replica when its record no longer names the node. But that
// record may be outdated, or come from a ZooKeeper that was restored. The new replicas may have
// failed since. And a backup of the new nodes may be older than the move.
//
// So the node only closes the replica at first, and keeps it for a while. It then asks ZooKeeper
// and the leader, and deletes the replica if both show the same complete partition, and the leader
// has every entry that the replica knows as committed. Any doubt leaves the replica for the next
// attempt.
//
//     hosted ──not named──▶ retired ──time is over, and proof──▶ deleted
//        ▲                     │                                    │
//        └─────────────────────┴────────────named again─────────────┘
//
// The steps of one partition run one at a time, so a replica is never opened while it is deleted.
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import {
  mayDeleteReplica,
  type StoredReplica,
} from '../../core/cluster/recovery/replica-deletion.ts';
import type { CommittedLog } from '../../core/cluster/replica/diverged-replicas.ts';
import { namesNode, type VersionedRecord } from '../../core/cluster/replica/partition-record.ts';
import type { EventLog } from '../events/event-log.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';
import type { QueueRunner } from '../partition/partition-runner.ts';
import type { ClusterAdmission, TrustedRecords } from '../recovery/cluster-admission.ts';
import type { MemberStore } from '../recovery/store-with-member-metadata.ts';
import { ignoreFullDisk } from '../store/group-commit-journal.ts';
import type { After, Clock } from '../time/clock.ts';
import type { LeaderCache } from './leader-cache.ts';
import type { PeerCalls } from './peer-call-client.ts';
import type { PeerResponse } from './peer-network-types.ts';
import type { ReplicaOpener } from './replica-opener.ts';

interface RetirementDependencies {
  readonly name: string;
  /** How long a retired replica is kept. */
  readonly keepMs: number;
  readonly hosted: HostedPartitions;
  readonly store: MemberStore;
  readonly admission: Pick<ClusterAdmission, 'trustedRecords'>;
  readonly membership: {
    readonly leaders: LeaderCache;
    readonly calls: PeerCalls;
    readonly replicas: ReplicaOpener;
    readonly nodes: StoredReplica['nodes'];
    readonly replication: { readonly settings: { readonly copies: number } };
    readonly coordinator: { watch(partition: number): void };
  };
  readonly events: Pick<EventLog, 'record'>;
  readonly clock: Clock;
  readonly after: After;
  readonly onFailure: (error: Error) => void;
}

const checkIntervalMs = 1_000;
/** The time between two comparisons of a retired replica with its leader's log. */
const showMs = 10_000;
/** An attempt to delete reads all records, so the next one waits for this share of `keepMs`. */
const delayShare = 1 / 30;
const delayMsMax = 60_000;
/** Timeout for the leader's confirmation. */
const confirmMs = 5_000;

/** Closes the replicas that have moved away from this node, and later deletes them. */
export class RetiredReplicas {
  readonly #tools: RetirementDependencies;
  /** Partition → the monotonic time since which its replica is closed. */
  readonly #since = new Map<number, number>();
  #checkAt = 0;
  #showAt = 0;
  #deleteAt = 0;

  constructor(tools: RetirementDependencies) {
    this.#tools = tools;
  }

  /** The partitions that have moved away from this node, and that its store still has. */
  get partitions(): number[] {
    const { store, hosted } = this.#tools;
    const held = [
      ...store.replicas.filter(({ end }) => end > 0),
      ...hosted.data.filter(({ log }) => log.writeEnd > 0),
    ];
    const partitions = new Set(held.map(({ partition }) => partition));
    return [...partitions].filter((partition) => this.#hasMoved(partition));
  }

  /** Begins the work that is due. `now` is monotonic time. */
  tick(now: number): void {
    if (now < this.#checkAt) {
      return;
    }
    this.#checkAt = now + checkIntervalMs;

    const { hosted, membership, onFailure } = this.#tools;
    for (const runner of hosted.data) {
      if (this.#hasMoved(runner.partition) && !runner.isClosed) {
        membership.replicas
          .runSequentially(runner.partition, () => this.#close(runner))
          .catch(onFailure);
      }
    }

    this.#startTimers(now);
    if (now >= this.#showAt) {
      this.#showAt = now + showMs;
      this.#showToLeaders();
    }
    if (now >= this.#deleteAt) {
      this.#deleteDue().catch(onFailure);
    }
  }

  #hasMoved(partition: number): boolean {
    const { name, membership } = this.#tools;
    const known = membership.leaders.record(partition);
    return partition !== catalogPartition && known !== undefined && !namesNode(known.record, name);
  }

  async #close(runner: QueueRunner): Promise<void> {
    const { hosted, store } = this.#tools;
    if (runner.isClosed || !runner.isAtRest || !this.#hasMoved(runner.partition)) {
      return;
    }

    await hosted.stop(runner);
    await store.saveCommitsOf([runner]).catch(ignoreFullDisk);
    // The node judges its store by the hosted logs and the stored ones. One must be current.
    await store.refresh(runner.partition);
    hosted.unload(runner);
    this.#since.delete(runner.partition);
  }

  /** Starts the wait for each replica that was just closed, or that an earlier process has left. */
  #startTimers(now: number): void {
    const { hosted, membership } = this.#tools;
    for (const partition of this.partitions) {
      if (hosted.runnerOf(partition) === undefined && !this.#since.has(partition)) {
        this.#since.set(partition, now);
        membership.coordinator.watch(partition);
      }
    }
  }

  /** The newest record that this node knows, if it allows the deletion of the replica now. */
  #dueRecord(partition: number): VersionedRecord | undefined {
    const { name: node, keepMs, hosted, store, membership, clock } = this.#tools;
    const since = this.#since.get(partition) ?? Number.POSITIVE_INFINITY;
    const hasWaited = clock.steady() - since >= keepMs;
    if (!hasWaited || hosted.runnerOf(partition) !== undefined || !store.holds(partition)) {
      return undefined;
    }

    const known = membership.leaders.record(partition)!;
    const isAllowed = mayDeleteReplica({
      node,
      partition,
      record: known.record,
      replicationFactor: membership.replication.settings.copies,
      nodes: membership.nodes,
    });
    return isAllowed ? known : undefined;
  }

  async #deleteDue(): Promise<void> {
    const { admission, membership, keepMs, clock } = this.#tools;
    const due = [...this.#since.keys()].flatMap((partition) => {
      const known = this.#dueRecord(partition);
      return known === undefined ? [] : [{ partition, known }];
    });
    if (due.length === 0) {
      return;
    }

    this.#deleteAt = Number.POSITIVE_INFINITY;
    const trusted = await admission.trustedRecords();
    for (const { partition, known } of due) {
      if (trusted?.records.get(partition)?.version === known.version) {
        await membership.replicas.runSequentially(partition, () =>
          this.#delete(partition, known, trusted),
        );
      }
    }
    this.#deleteAt = clock.steady() + Math.min(keepMs * delayShare, delayMsMax);
  }

  /** Deletes a replica, if the leader confirms this record and nothing has changed meanwhile. */
  async #delete(
    partition: number,
    { record, version }: VersionedRecord,
    trusted: TrustedRecords,
  ): Promise<void> {
    const { store, events, after } = this.#tools;
    if (record.leader === undefined) {
      return;
    }

    const confirmed = await this.#askLeader(partition, record.leader);
    const isStillDue = this.#dueRecord(partition)?.version === version;
    if (confirmed !== version || !isStillDue || !trusted.areValid()) {
      return;
    }

    if (!(await store.removeIfPossible(partition, after))) {
      return;
    }
    this.#since.delete(partition);
    events.record('replica_deleted', { partition, nodes: record.replicas.join(', ') });

    const doubtful = store.metadata.doubtful.filter((other) => other !== partition);
    await store.save({ doubtful }).catch(ignoreFullDisk);
  }

  /** Shows a retired replica to its leader. Resolves with the record's version if it may go. */
  #askLeader(partition: number, leader: string): Promise<PeerResponse> {
    const call = { type: 'releaseReplica', partition, ...this.#committedLogOf(partition) } as const;
    return this.#tools.membership.calls.askWithin(confirmMs, leader, call);
  }

  /**
   * The part of a retired replica that its leader must have. A doubtful replica has none, so an
   * operator gives up a diverged replica with `storage renew`.
   */
  #committedLogOf(partition: number): CommittedLog {
    const { store } = this.#tools;
    const state = store.replicas.find((replica) => replica.partition === partition);
    if (state === undefined || store.metadata.doubtful.includes(partition)) {
      return { starts: [], committed: 0 };
    }
    return { starts: state.epochs, committed: store.committed(state) };
  }

  /** Lets the leaders compare the retired replicas, so that they report a divergence early. */
  #showToLeaders(): void {
    const { hosted, membership } = this.#tools;
    for (const partition of this.#since.keys()) {
      const leader = membership.leaders.record(partition)?.record.leader;
      const isRetired = this.#hasMoved(partition) && hosted.runnerOf(partition) === undefined;
      if (leader !== undefined && isRetired && this.#committedLogOf(partition).committed > 0) {
        void this.#askLeader(partition, leader);
      }
    }
  }
}
