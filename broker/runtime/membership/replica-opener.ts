import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import { namesNode, type VersionedRecord } from '../../core/cluster/replica/partition-record.ts';
import type { ReplicaIdentity } from '../../core/cluster/replica/replica-machine.ts';
import type { EventLog } from '../events/event-log.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';
import { replaceDoubtfulReplica } from '../recovery/replace-doubtful-replica.ts';
import type { MemberStore } from '../recovery/store-with-member-metadata.ts';
import { isOnServer } from '../store/disk-space-monitor.ts';
import { type After, withinTime } from '../time/clock.ts';
import type { BaseNodeOptions } from './join-cluster.ts';
import type { LeaderCache } from './leader-cache.ts';
import type { PeerCalls } from './peer-call-client.ts';

/** How often a node that waits for the records checks whether it was closed. */
const closeCheckMs = 1_000;

interface OpenerDependencies extends Pick<BaseNodeOptions, 'name' | 'storage'> {
  readonly hosted: HostedPartitions;
  readonly leaders: LeaderCache;
  readonly calls: PeerCalls;
  readonly events: EventLog;
  readonly after: After;
  /** The peers to which this node is connected. */
  readonly connected: ReadonlySet<string>;
  readonly onFailure: (error: Error) => void;
  /** The store with its metadata about the cluster. Undefined on a single node. */
  store(): MemberStore | undefined;
  /**
   * The ids under which this node is registered. They can change while a replica is being opened.
   */
  registration(): Pick<ReplicaIdentity, 'storageId' | 'incarnation'>;
  /** Asks the coordinator to report each change of the partition's record. */
  watch(partition: number): void;
  /** Reads a partition's record from the coordinator. Undefined after a timeout. */
  read(partition: number): Promise<VersionedRecord | undefined>;
  /** Returns the record of every partition, however long the coordinator takes. */
  readAll(): Promise<ReadonlyMap<number, VersionedRecord>>;
  isClosed(): boolean;
}

/** Opens the replicas that the cluster has placed on this node, each once. */
export class ReplicaOpener {
  readonly #tools: OpenerDependencies;
  /** Partition → the end of the last work that opens, closes or deletes its replica. */
  readonly #lastTasks = new Map<number, Promise<void>>();
  /** False until a starting node has reached the lowest feature level, and calls `openPlaced`. */
  #mayOpenData = false;

  constructor(tools: OpenerDependencies) {
    this.#tools = tools;
  }

  async openCatalog(): Promise<void> {
    await this.#openOnce(catalogPartition);
  }

  /**
   * Opens a replica of every partition that is placed on this node. From a database server it loads
   * them all at once, so that they share round trips. From a file that would only take more memory.
   */
  async openPlaced(): Promise<void> {
    const { name, leaders, storage, store, after, readAll, isClosed, onFailure } = this.#tools;
    this.#mayOpenData = true;
    const reading = readAll();
    let records: ReadonlyMap<number, VersionedRecord> | undefined;
    while (records === undefined && !isClosed()) {
      records = await withinTime(after, closeCheckMs, reading);
    }

    const opening: Promise<void>[] = [];
    for (const [partition, versioned] of records ?? []) {
      leaders.learn(partition, versioned);
      if (!namesNode(versioned.record, name)) {
        continue;
      }
      // A doubtful replica may wait long for a leader, and must not hold up the others.
      if (store()?.metadata.doubtful.includes(partition)) {
        this.#openOnce(partition).catch(onFailure);
      } else if (isOnServer(storage)) {
        opening.push(this.#openOnce(partition));
      } else {
        await this.#openOnce(partition);
      }
    }
    await Promise.all(opening);
  }

  /** Opens the replicas that a change of the placement has given to this node. */
  openNewlyPlaced(): void {
    if (this.#mayOpenData) {
      this.openPlaced().catch(this.#tools.onFailure);
    }
  }

  /** Runs work on a replica, after all earlier work that opens, closes or deletes it. */
  runSequentially(partition: number, work: () => Promise<void>): Promise<void> {
    const task = this.#lastTasks.get(partition)?.then(work) ?? work();
    this.#lastTasks.set(partition, task);
    return task;
  }

  #openOnce(partition: number): Promise<void> {
    const { hosted, isClosed } = this.#tools;
    return this.runSequentially(partition, async () => {
      if (hosted.runnerOf(partition) === undefined && !isClosed()) {
        await this.#open(partition);
      }
    });
  }

  /** Reads a record, and remembers it. A node that waits can then name the members. */
  async #read(partition: number): Promise<VersionedRecord | undefined> {
    const versioned = await this.#tools.read(partition);
    if (versioned !== undefined) {
      this.#tools.leaders.learn(partition, versioned);
    }
    return versioned;
  }

  async #open(partition: number): Promise<void> {
    const { hosted, name, storage, leaders, connected, registration, watch, isClosed } =
      this.#tools;
    const store = this.#tools.store();
    if (store?.metadata.doubtful.includes(partition)) {
      await replaceDoubtfulReplica(partition, {
        ...this.#tools,
        store,
        read: () => this.#read(partition),
      });
      if (isClosed()) {
        return;
      }
    }
    const state = await storage.readState(partition);
    const identity: ReplicaIdentity = {
      node: name,
      ...registration(),
      isObserver: partition === catalogPartition,
      announcesCommits: partition === catalogPartition,
      closedBefore: hosted.closed.replicas,
    };
    await hosted.host(partition, identity, state);
    const runner = hosted.runnerOf(partition)!;
    if (state !== undefined) {
      runner.log.committedBefore = store?.committed(state) ?? 0;
    }
    // The new runner has missed the earlier events, so it gets the current state.
    runner.notifyReplica({ type: 'registered', incarnation: registration().incarnation });
    for (const node of connected) {
      runner.notifyReplica({ type: 'connected', node });
    }
    watch(partition);
    const known = leaders.record(partition);
    if (known !== undefined) {
      runner.notifyReplica({ type: 'record', versioned: known, isCurrent: false });
    }
  }
}
