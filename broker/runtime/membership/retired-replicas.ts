// How a node gives up a replica that has moved away (docs/internals/replication.md, rules 57 to 59).
//
// The simple answer is to delete a replica when its record no longer names the node. But that
// record may be outdated, or come from a ZooKeeper that was restored. The new replicas may have
// failed since. And a backup of the new nodes may be older than the move.
//
// So the node only closes the replica at first, and keeps it for a while. It then asks ZooKeeper
// and the leader, and deletes the replica if both show the same complete partition. Any doubt
// leaves the replica for the next attempt.
//
//     hosted ──not named──▶ retired ──time is over, and proof──▶ deleted
//        ▲                     │                                    │
//        └─────────────────────┴────────────named again─────────────┘
//
// The steps of one partition take turns, so a replica is never opened while it is deleted.
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import { mayDelete, type StoredReplica } from '../../core/recovery/may-delete.ts';
import { namesNode, type VersionedRecord } from '../../core/replica/partition-record.ts';
import type { EventLog } from '../events/event-log.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';
import type { QueueRunner } from '../partition/partition-runner.ts';
import type { Admission, TrustedRecords } from '../recovery/admission.ts';
import type { MemberStore } from '../recovery/member-store.ts';
import { ignoreFullDisk } from '../store/journal.ts';
import { type After, type Clock, pause } from '../time/clock.ts';
import type { Leaders } from './leaders.ts';
import type { PeerCalls } from './peer-calls.ts';
import type { ReplicaOpener } from './replica-opener.ts';

interface RetiringTools {
  readonly name: string;
  /** How long a retired replica is kept. */
  readonly keepMs: number;
  readonly hosted: HostedPartitions;
  readonly store: MemberStore;
  readonly admission: Pick<Admission, 'trustedRecords'>;
  readonly membership: {
    readonly leaders: Leaders;
    readonly calls: PeerCalls;
    readonly replicas: ReplicaOpener;
    readonly nodes: StoredReplica['nodes'];
    readonly copies: { readonly settings: { readonly copies: number } };
    readonly coordinator: { watch(partition: number): void };
  };
  readonly events: Pick<EventLog, 'note'>;
  readonly clock: Clock;
  readonly after: After;
  readonly onFailure: (error: Error) => void;
}

const lookMs = 1_000;
/** An attempt to delete reads all records, so the attempts pause for this share of `keepMs`. */
const pauseShare = 1 / 30;
const pauseMsMax = 60_000;
/** Timeout for the leader's confirmation. */
const confirmMs = 5_000;

/** Closes the replicas that have moved away from this node, and later deletes them. */
export class RetiredReplicas {
  readonly #tools: RetiringTools;
  /** Partition → the monotonic time since which its replica is closed. */
  readonly #since = new Map<number, number>();
  #lookAt = 0;
  #deleteAt = 0;

  constructor(tools: RetiringTools) {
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
    if (now < this.#lookAt) {
      return;
    }
    this.#lookAt = now + lookMs;

    const { hosted, membership, onFailure } = this.#tools;
    for (const runner of hosted.data) {
      if (this.#hasMoved(runner.partition) && !runner.isClosed) {
        membership.replicas.inTurn(runner.partition, () => this.#close(runner)).catch(onFailure);
      }
    }

    this.#startTimers(now);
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
    const isAllowed = mayDelete({
      node,
      partition,
      record: known.record,
      copies: membership.copies.settings.copies,
      featureLevel: hosted.catalog.log.fold.featureLevel,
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
        await membership.replicas.inTurn(partition, () => this.#delete(partition, known, trusted));
      }
    }
    this.#deleteAt = clock.steady() + Math.min(keepMs * pauseShare, pauseMsMax);
  }

  /** Deletes a replica, if the leader confirms this record and nothing has changed meanwhile. */
  async #delete(
    partition: number,
    { record, version }: VersionedRecord,
    trusted: TrustedRecords,
  ): Promise<void> {
    const { membership, store, events } = this.#tools;
    if (record.leader === undefined) {
      return;
    }

    const call = { type: 'releaseReplica', partition } as const;
    const confirmed = await membership.calls.askWithin(confirmMs, record.leader, call);
    const isStillDue = this.#dueRecord(partition)?.version === version;
    if (confirmed !== version || !isStillDue || !trusted.areValid()) {
      return;
    }

    if (!(await this.#remove(partition))) {
      return;
    }
    this.#since.delete(partition);
    events.note('replica_deleted', { partition, nodes: record.replicas.join(', ') });

    const doubtful = store.note.doubtful.filter((other) => other !== partition);
    await store.save({ doubtful }).catch(ignoreFullDisk);
  }

  /**
   * Removes a replica from the store. Resolves with false if a full disk refuses the first step. A
   * removal that has begun must end, because the store refuses writes to the partition until then.
   */
  async #remove(partition: number): Promise<boolean> {
    const { store, after } = this.#tools;
    while (!(await store.remove([partition]).then(() => true, ignoreFullDisk))) {
      await store.refresh(partition);
      if (store.holds(partition)) {
        return false;
      }
      await pause(after, lookMs);
    }
    return true;
  }
}
