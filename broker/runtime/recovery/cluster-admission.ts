import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import {
  type StorageAdapter,
  StorageError,
  type StorageIdentity,
} from '../../../storage-adapters/storage-adapter.ts';
import type {
  CoordinatorEvent,
  RecoveryCalls,
  RegisteredNode,
  RegisteredNodes,
} from '../../coordinator/coordinator.ts';
import {
  aloneTimeline,
  firstTimeline,
  type Timeline,
} from '../../core/cluster/recovery/cluster-timeline.ts';
import {
  isRestored,
  type MemberMetadata,
  newestRecords,
} from '../../core/cluster/recovery/member-metadata.ts';
import {
  type CoordinatorView,
  isLost,
  type JudgedStore,
  judgeStore,
  type NodeAnnouncement,
  type StoreVerdict,
  staleReplicasOf,
  type WaitReason,
} from '../../core/cluster/recovery/store-admission.ts';
import type { StoreReport } from '../../core/cluster/recovery/store-report-types.ts';
import { reasonForNewStorageId } from '../../core/cluster/replica/check-store-identity.ts';
import type { VersionedRecord } from '../../core/cluster/replica/partition-record.ts';
import {
  newestSettings,
  type ReplicationSettings,
} from '../../core/cluster/replica/raise-replication-factor.ts';
import { CoalescedTask } from '../coalesced-task.ts';
import type { EventLog } from '../events/event-log.ts';
import type { PeerNetwork } from '../membership/peer-network-types.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';
import { ignoreFullDisk } from '../store/group-commit-journal.ts';
import { type After, sleepOn, withinTime } from '../time/clock.ts';
import { reportReplica } from './report-replica.ts';
import type { MemberStore } from './store-with-member-metadata.ts';
import { fullText, notKeptText, restoredText, waitReasonText } from './wait-reason-text.ts';

/** Interval at which a waiting node polls the coordinator. */
const pollMs = 500;
/**
 * A changed commit position is stored within this time (docs/internals/replication.md, rule 12).
 */
const commitsMs = 1_000;
const stampMs = 1_000;
/** Delay between two attempts to export old replicas. Each attempt reads them whole. */
const keepAgainMs = 10_000;

/**
 * A running node must leave its cluster, and judge the coordinator's records again as it does at a
 * start.
 */
export class RecordsDistrusted extends Error {
  override readonly name = 'RecordsDistrusted';
  override readonly message =
    "ZooKeeper's records no longer fit this node's store, or a recovery has begun.";
}

/** The settings of a node that decide where and how it waits for its cluster. */
export interface AdmissionSettings {
  readonly network: PeerNetwork;
  /** The address that other nodes use. */
  readonly address: string;
  /** The URL of the coordinator. */
  readonly coordinatorUrl: string;
  /** Called when the node begins a wait that may need an operator. */
  readonly onWaiting?: () => void;
  /**
   * Writes the catalog and these partitions of the store into a new file, and resolves with its
   * path.
   */
  readonly keepAside: (storage: StorageAdapter, partitions: readonly number[]) => Promise<string>;
}

/** The coordinator's records, read in the store's timeline and outside a recovery. */
export interface TrustedRecords {
  readonly records: ReadonlyMap<number, VersionedRecord>;
  /** Whether the node is still a member, and has seen no recovery since. */
  areValid(): boolean;
}

export interface AdmissionDependencies extends AdmissionSettings {
  readonly name: string;
  readonly identity: StorageIdentity;
  readonly store: MemberStore;
  readonly calls: RecoveryCalls;
  readonly hosted: HostedPartitions;
  /** The newest record of each partition that this process has learned of. */
  readonly records: ReadonlyMap<number, VersionedRecord>;
  readonly nodes: () => RegisteredNodes;
  readonly missingNodes: () => readonly string[];
  readonly replicaSettings: () => ReplicationSettings;
  readonly events: Pick<EventLog, 'record'>;
  readonly after: After;
  readonly onFailure: (error: Error) => void;
}

/**
 * Lets a node use the coordinator's records only while they fit its store
 * (docs/internals/replication.md, rules 31 to 39). It keeps the store's metadata current, and
 * responds to `cluster recover`.
 */
export class ClusterAdmission {
  /** The reason why the node waits, for the operator. Undefined once it is admitted. */
  waiting: string | undefined;
  /** Whether the store was admitted without a catalog on which the node could start. */
  lacksCatalog = false;
  /** Whether the store has a stamp from after this process registered. */
  isStamped = false;
  readonly #tools: AdmissionDependencies;
  readonly #store: MemberStore;
  readonly #checking = new CoalescedTask(() => this.#checkWhileRunning());
  readonly #stamping = new CoalescedTask(() => this.#stamp());
  /**
   * One write at a time, because a slow store would otherwise collect more of them than it can
   * finish.
   */
  readonly #savingCommits = new CoalescedTask(() => this.#saveCommits());
  #stage: 'waiting' | 'admitted' | 'joined' | 'closed' = 'waiting';
  /** The report of the whole store. It is made once, because a waiting node changes nothing. */
  #report: StoreReport | undefined;
  #stampAt = Number.POSITIVE_INFINITY;
  #stampedAt = 0;
  #commitsAt = 0;
  /** A counter that rises with each sign of a recovery. */
  #recoverySigns = 0;

  constructor(tools: AdmissionDependencies) {
    this.#tools = tools;
    this.#store = tools.store;
  }

  get timeline(): Timeline {
    return this.#store.metadata.history;
  }

  /** Waits until the store may use the coordinator's records. Rejects with `StorageError`. */
  async enter(): Promise<void> {
    const { name, calls, after } = this.#tools;
    const store = this.#store;
    const { node, storageId } = store.metadata;
    if (node !== name && storageId === store.storageId) {
      throw storeOfAnotherNode(node);
    }
    for (;;) {
      const view = await this.#inspect();
      this.#dropOutdatedRecords(view);
      const verdict = judgeStore(this.#judged(), view);
      if (verdict === 'join') {
        calls.guard(() => {
          const judged = this.#judged();
          return (later) => judgeStore(judged, later) === 'join';
        });
        this.#stage = 'admitted';
        this.waiting = undefined;
        await this.#refuseTwin(view);
        await this.#markAsMember(view);
        this.lacksCatalog = this.#awaitsCatalog(view);
        if (this.lacksCatalog) {
          this.#tools.onWaiting?.();
        }
        return;
      }
      const { metadata } = store;
      const isDone = await this.#act(verdict, view).then(() => true, ignoreFullDisk);
      if (!isDone) {
        store.metadata = metadata;
        this.#say(fullText);
      }
      if (verdict !== 'adopt' || !isDone) {
        await sleepOn(after, pollMs);
      }
    }
  }

  /**
   * Gives the store's data a timeline of its own before it founds a cluster, so that no copy of the
   * store can join.
   */
  async beginTimeline(): Promise<Timeline> {
    const history = { ...firstTimeline, id: this.#tools.identity.boots.at(-1)! };
    await this.#store.save({ history });
    return history;
  }

  /**
   * Marks the store as a member once the node has registered and the cluster exists. Resolves with
   * whether it is stamped.
   */
  async joined(): Promise<boolean> {
    const view = await this.#inspect();
    if (judgeStore(this.#judged(), view) !== 'join') {
      throw new RecordsDistrusted();
    }
    await this.#markAsMember(view);
    this.#stage = 'joined';
    this.#checking.run().catch(this.#failed);
    return this.#stamping.run();
  }

  /**
   * Reads the records on which a deletion may rely (rule 58), and saves them in the metadata.
   * Undefined during a recovery, and if the records do not fit the store.
   */
  async trustedRecords(): Promise<TrustedRecords | undefined> {
    const signs = this.#recoverySigns;
    const areValid = () => this.#stage === 'joined' && this.#recoverySigns === signs;

    const judged = this.#judged();
    const view = await this.#inspect();
    const fitsStore = judgeStore(judged, view) === 'join';
    if (!fitsStore || view.request !== undefined || !areValid()) {
      return undefined;
    }

    // Records from before the move must never fit a store that lacks the replica.
    const isRecorded = await this.#stamping.run();
    return isRecorded ? { records: view.records, areValid } : undefined;
  }

  handleEvent(event: CoordinatorEvent): void {
    if (this.#stage === 'waiting') {
      return;
    }
    if (event.type === 'distrusted') {
      this.#failed(new RecordsDistrusted());
    } else if (event.type === 'recovery') {
      this.#recoverySigns += 1;
      this.#checking.run().catch(this.#failed);
    } else if (['record', 'placement', 'nodes', 'cluster'].includes(event.type)) {
      this.#stampAt = 0;
    }
  }

  /** Stores changed records and commit positions when that is due. `now` is monotonic time. */
  tick(now: number): void {
    if (this.#stage !== 'joined') {
      return;
    }
    // The metadata grows with the partitions, so the interval between two writes does too: 1 ms for
    // each.
    if (now >= this.#stampAt && now >= this.#stampedAt + this.#tools.records.size) {
      this.#stampedAt = now;
      this.#stampAt = Number.POSITIVE_INFINITY;
      const retry = (isStamped: boolean) => {
        if (!isStamped) {
          this.#stampAt = Math.min(this.#stampAt, now + stampMs);
        }
      };
      this.#stamping.run().then(retry, this.#failed);
    }
    if (now < this.#commitsAt) {
      return;
    }
    this.#commitsAt = now + commitsMs;
    this.#savingCommits.run().catch(this.#failed);
  }

  /**
   * Stores the commit positions once more, so that an idle store can be timed. Undefined unless the
   * node has joined.
   */
  testWrite(): Promise<void> | undefined {
    if (this.#stage !== 'joined') {
      return undefined;
    }
    return this.#store.saveCommits(this.#store.commits).catch(ignoreFullDisk).catch(this.#failed);
  }

  /**
   * Stores all that this process knows. Call it when the node has stopped committing, unless its
   * store has failed.
   */
  async flush(): Promise<void> {
    if (this.#stage !== 'joined') {
      return;
    }
    this.#stage = 'closed';
    await Promise.all([
      this.#store.save(this.#knowledge()).catch(ignoreFullDisk),
      this.#savingCommits.run(),
    ]);
  }

  close(): void {
    this.#stage = 'closed';
  }

  readonly #failed = (error: Error): void => {
    if (this.#stage !== 'closed') {
      this.#tools.onFailure(error);
    }
  };

  #inspect(): Promise<CoordinatorView> {
    return new Promise((resolve) => this.#tools.calls.inspect(resolve));
  }

  #records(): Record<number, VersionedRecord> {
    // A waiting node also learns of records, but does not trust them.
    const learned = this.#stage === 'waiting' ? [] : this.#tools.records;
    return Object.fromEntries(
      newestRecords([Object.entries(this.#store.metadata.records), learned]),
    );
  }

  /**
   * The newest settings and records, the last boot of each store that is registered or in sync, and
   * the missing nodes.
   */
  #knowledge(): Pick<MemberMetadata, 'cluster' | 'records' | 'boots' | 'missingNodes'> {
    const recorded = this.#store.metadata.cluster;
    const cluster = recorded && {
      ...recorded,
      ...newestSettings([recorded, this.#tools.replicaSettings()]),
    };
    const records = this.#records();
    const members = Object.values(records).flatMap(({ record }) =>
      record.inSync.map(({ storageId }) => storageId),
    );
    const kept = Object.entries(this.#store.metadata.boots).filter(([storageId]) =>
      members.includes(storageId),
    );
    const live = [...this.#tools.nodes().values()].map((node) => [
      node.storageId,
      bootSequenceOf(node),
    ]);
    const boots = Object.fromEntries([...kept, ...live]);
    return { cluster, records, boots, missingNodes: this.#tools.missingNodes() };
  }

  #judged(): JudgedStore {
    const { storageId, metadata, cluster } = this.#store;
    const logs = new Map(this.#store.logs.map((log) => [log.partition, log]));
    for (const { partition, log, isRecovered } of this.#tools.hosted.all) {
      if (isRecovered) {
        logs.set(partition, { partition, ...log.tail, currentEpoch: log.leaderEpoch });
      }
    }
    return {
      storageId,
      clusterId: cluster?.id,
      note: { ...metadata, records: this.#records() },
      logs: [...logs.values()],
    };
  }

  /**
   * Forgets the metadata's records if an older release, which keeps no metadata, has since joined
   * these with this store.
   */
  #dropOutdatedRecords({ stores, history }: CoordinatorView): void {
    const { name, identity } = this.#tools;
    const { metadata } = this.#store;
    const { boot = '', bootSequence = 0 } = stores.get(name) ?? {};
    // This release records its boot sequence before it registers.
    const isOvertaken =
      identity.boots.includes(boot) &&
      bootSequence > metadata.bootSequence &&
      metadata.history.id !== aloneTimeline.id;
    if (isOvertaken) {
      this.#store.metadata = { ...metadata, history, stamp: 0, records: {} };
    }
  }

  /** Whether the node cannot start until another node leads the catalog, which may never happen. */
  #awaitsCatalog(view: CoordinatorView): boolean {
    const { metadata, replicas } = this.#store;
    if (metadata.doubtful.includes(catalogPartition)) {
      return true;
    }
    return replicas.length === 0 && isLost(catalogPartition, view);
  }

  /**
   * Refuses a clone of a running node. Its registration would replace that of the original, which
   * would then stop.
   */
  async #refuseTwin({ cluster, history, nodes }: CoordinatorView): Promise<void> {
    const { name, address, network } = this.#tools;
    const twin = nodes.get(name);
    if (
      cluster === undefined ||
      twin?.storageId !== this.#store.storageId ||
      twin.address === address
    ) {
      return;
    }
    if (!(await network.hasTwinAt?.(twin.address, cluster.id, history.id))) {
      return;
    }
    const advice = 'To add a node, give it a new --node and an empty --data';
    throw new StorageError(
      'in_use',
      `This store is a clone of node ${name}, which runs at ${twin.address}. ${advice}.`,
    );
  }

  /**
   * Records in the store that it is a member of the cluster in `view`. On a full disk, the next
   * stamp tries again.
   */
  async #markAsMember(
    { cluster, history, records, stamps, stores }: CoordinatorView,
    doubtful?: number[],
  ): Promise<void> {
    const { name: node, coordinatorUrl, identity } = this.#tools;
    const store = this.#store;
    if (cluster === undefined) {
      return store.save({ bootSequence: identity.bootSequence }).catch(ignoreFullDisk);
    }
    const registered = stores.get(node);
    // An older copy must not get metadata that looks current. At the second call, this process is
    // the registered one.
    const isEarlierProcess =
      registered?.storageId === store.storageId && registered.boot !== identity.boots.at(-1);
    if (
      isEarlierProcess &&
      reasonForNewStorageId({ ...identity, storageId: store.storageId, isNew: false }, registered)
    ) {
      await store.renew().catch(ignoreFullDisk);
    }
    store.cluster = cluster;
    const own = {
      node,
      storageId: store.storageId,
      bootSequence: identity.bootSequence,
      stamp: stamps.get(node) ?? 0,
    };
    const known = {
      place: coordinatorUrl,
      cluster,
      history,
      records: Object.fromEntries(records),
      token: undefined,
    };
    const saved = store.save({
      ...own,
      ...known,
      ...(doubtful && { doubtful, backupAt: undefined }),
    });
    await (doubtful === undefined ? saved.catch(ignoreFullDisk) : saved);
  }

  #act(verdict: Exclude<StoreVerdict, 'join'>, view: CoordinatorView): Promise<void> {
    if (verdict === 'adopt') {
      return this.#adopt(view);
    }
    return verdict === 'keepAside' ? this.#keepAside(view) : this.#wait(verdict, view);
  }

  async #adopt(view: CoordinatorView): Promise<void> {
    const { history, records } = view;
    const { events } = this.#tools;
    const store = this.#store;
    const doubtful = await store.adopt(
      history.stores.find(({ token }) => token === store.metadata.token)!,
      (partition) =>
        records
          .get(partition)
          ?.record.inSync.some(({ storageId }) => storageId === store.storageId) === true,
      (partition, entries) =>
        events.record('log_cut', {
          partition,
          entries,
          reason: 'a recovery chose another replica',
        }),
    );
    await this.#markAsMember(view, doubtful);
    this.#report = undefined;
    events.record('cluster_recovered', { stores: history.stores.length }, history.id);
  }

  /**
   * Moves the old replicas of revived partitions into a file (rule 39). Deletes nothing unless that
   * file is complete.
   */
  async #keepAside({ history, records }: CoordinatorView): Promise<void> {
    const { keepAside, events, after } = this.#tools;
    const store = this.#store;
    const partitions = staleReplicasOf(store, history.revivals);
    // The metadata comes first: records from before the revival must never fit a store that lacks
    // these replicas.
    await store.save({ history, records: Object.fromEntries(records), token: undefined });
    this.#report = undefined;
    const file = await keepAside(store.storage, partitions).catch((error: Error) =>
      this.#say(notKeptText(partitions, error.message)),
    );
    if (file === undefined) {
      return sleepOn(after, keepAgainMs);
    }
    events.record('copies_set_aside', { partitions: partitions.join(', '), file });
    await store.remove(partitions);
  }

  async #wait(reason: WaitReason, view: CoordinatorView): Promise<void> {
    const { coordinatorUrl } = this.#tools;
    const { storageId, metadata, cluster, logs: copies } = this.#store;
    if (reason === 'foreign' && metadata.place === undefined) {
      throw new StorageError(
        'in_use',
        `The store belongs to cluster ${cluster?.id}, and this is ${view.cluster?.id}.`,
      );
    }
    const isStillFull = this.waiting === fullText && view.request !== undefined;
    const ofRestored = isRestored({ storageId, note: metadata, copies })
      ? restoredText(reason, coordinatorUrl, metadata.place)
      : undefined;
    const sentence = ofRestored ?? waitReasonText(reason, coordinatorUrl, metadata.place);
    await this.#announce(view, reason, () => isStillFull || this.#say(sentence));
  }

  #say(sentence: string): void {
    if (sentence === this.waiting) {
      return;
    }
    this.waiting = sentence;
    this.#tools.events.record('node_waits', { reason: sentence });
    this.#tools.onWaiting?.();
  }

  /**
   * Checks the records again after a recovery has begun or ended, and reports the replicas that a
   * revival asks for.
   */
  async #checkWhileRunning(): Promise<void> {
    const judged = this.#judged();
    const view = await this.#inspect();
    if (judgeStore(judged, view) !== 'join') {
      throw new RecordsDistrusted();
    }
    if (this.#stage !== 'joined') {
      return;
    }
    for (const { id, logs } of view.history.revivals.slice(this.timeline.revivals.length)) {
      this.#tools.events.record(
        'partitions_revived',
        { partitions: logs.map((log) => log.partition).join(', ') },
        id,
      );
    }
    this.#store.metadata = { ...this.#store.metadata, history: view.history };
    await this.#announce(view, undefined);
  }

  /**
   * Tells `cluster recover` that this node is there, calls `announced`, and then gives the report
   * that it asks for.
   */
  async #announce(
    view: CoordinatorView,
    reason: WaitReason | undefined,
    announced: () => unknown = () => {},
  ): Promise<void> {
    const { name: node, calls } = this.#tools;
    const { request, announcements } = view;
    const publish = (announcement: NodeAnnouncement | undefined, report?: StoreReport) =>
      new Promise((resolve) => calls.announce(announcement, report, resolve));
    const known = announcements.find((one) => one.node === node);
    const isNeeded = reason !== undefined || request !== undefined;
    const isCurrent = known
      ? isNeeded && known.reason === reason && known.answered === request?.id
      : !isNeeded;
    if (!isCurrent) {
      await publish(isNeeded ? { node, reason } : undefined);
    }
    announced();
    if (isCurrent || request === undefined) {
      return;
    }
    const report =
      reason === undefined
        ? await this.#reportRunning(request.partitions ?? [])
        : await this.#reportAll();
    await publish({ node, reason, answered: request.id }, report);
  }

  async #reportAll(): Promise<StoreReport> {
    const store = this.#store;
    if (store.metadata.token === undefined) {
      await store.save({ token: this.#tools.identity.boots.at(-1)! });
    }
    this.#report ??= await this.#reportOf(store.replicas.map(({ partition }) => partition));
    return this.#report;
  }

  /**
   * Reports the catalog and the given partitions. A hosted replica that is damaged stops the node
   * (rule 24).
   */
  async #reportRunning(partitions: readonly number[]): Promise<StoreReport> {
    const { hosted } = this.#tools;
    this.#recoverySigns += 1;
    const report = await hosted.withoutPruning(() => this.#reportOf([0, ...partitions]));
    const damaged = report.copies.find(
      ({ partition, content }) =>
        !content && partitions.includes(partition) && hosted.runnerOf(partition),
    );
    if (damaged !== undefined) {
      throw new StorageError('corrupt', `Partition ${damaged.partition} is damaged.`);
    }
    return report;
  }

  async #reportOf(partitions: readonly number[]): Promise<StoreReport> {
    const store = this.#store;
    const copies = [];
    for (const partition of partitions) {
      const state = await store.readState(partition);
      if (state !== undefined) {
        copies.push(await reportReplica(store, state));
      }
    }
    const { storageId, cluster, metadata } = store;
    return {
      node: this.#tools.name,
      storageId,
      cluster,
      note: { ...metadata, records: this.#records() },
      copies,
    };
  }

  /**
   * Raises the stamp at the coordinator, then stores it with the records. Resolves with whether
   * both were done.
   */
  async #stamp(): Promise<boolean> {
    const { calls, after } = this.#tools;
    const stamp = await withinTime<number | undefined>(after, stampMs, (response) =>
      calls.stamp(response),
    );
    if (this.#stage !== 'joined') {
      return false;
    }
    const saved = this.#store.save({
      ...this.#knowledge(),
      stamp: stamp ?? this.#store.metadata.stamp,
    });
    const isStamped = (await saved.then(() => stamp !== undefined, ignoreFullDisk)) ?? false;
    this.isStamped ||= isStamped;
    return isStamped;
  }

  #saveCommits(): Promise<void> {
    return this.#store.saveCommitsOf(this.#tools.hosted.all).catch(ignoreFullDisk);
  }
}

export function storeOfAnotherNode(node: string): StorageError {
  const advice = `start it with --node ${node}, or give another --data`;
  return new StorageError('in_use', `The store is that of node ${node}: ${advice}.`);
}

function bootSequenceOf({ incarnation }: RegisteredNode): number {
  return Number(incarnation.split('-').at(-2));
}
