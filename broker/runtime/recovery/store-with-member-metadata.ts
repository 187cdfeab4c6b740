import { crc32 } from 'node:zlib';
import { encodeEntries } from '../../../proto/log/encode-entries.ts';
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import {
  type PartitionState,
  type StorageAdapter,
  StorageError,
  type StorageIdentity,
} from '../../../storage-adapters/storage-adapter.ts';
import type {
  CatalogExtension,
  RecoveredStore,
} from '../../core/cluster/recovery/cluster-timeline.ts';
import { emptyMetadata, type MemberMetadata } from '../../core/cluster/recovery/member-metadata.ts';
import type { StoredLogEnd } from '../../core/cluster/recovery/store-admission.ts';
import { EpochStarts } from '../../core/log/epoch-starts.ts';
import type { PartitionLog } from '../../core/log/partition-log.ts';
import { readStoredCluster } from '../membership/stored-cluster.ts';
import { ignoreFullDisk } from '../store/group-commit-journal.ts';
import { type CommitMetadata, replicasOf, StoreMetadata } from '../store/store-metadata.ts';
import { type After, sleepOn } from '../time/clock.ts';

const paddingAtOnce = 10_000;
const removeAgainMs = 1_000;

interface OpenReplica {
  readonly partition: number;
  readonly log: Pick<PartitionLog, 'knownCommitted' | 'epochs'>;
}

/**
 * A node's store with its metadata: its membership of the cluster, and how far its logs are known
 * to be committed.
 */
export class MemberStore {
  readonly storage: StorageAdapter;
  storageId: string;
  metadata: MemberMetadata = emptyMetadata;
  commits: CommitMetadata = {};
  /**
   * The cluster that the store belongs to. Undefined if it is empty, or has no metadata and an
   * unreadable catalog.
   */
  cluster: { readonly id: string; readonly partitions: number } | undefined;
  /**
   * The replicas as they were when the node last did not host them. A deleted one has no entries.
   */
  replicas: readonly PartitionState[];
  readonly #storedMetadata: StoreMetadata<MemberMetadata>;
  readonly #commits: StoreMetadata<CommitMetadata>;
  /** Resolves when the newest deletion has ended. */
  #removal: Promise<unknown> = Promise.resolve();

  private constructor(storage: StorageAdapter, identity: StorageIdentity) {
    this.storage = storage;
    this.storageId = identity.storageId;
    this.replicas = replicasOf(identity);
    this.#storedMetadata = StoreMetadata.ofMember(storage);
    this.#commits = StoreMetadata.ofCommits(storage);
  }

  /**
   * Reads the metadata of an open store. `hasFailed`: the node's last process stopped because the
   * store failed.
   */
  static async open(
    storage: StorageAdapter,
    identity: StorageIdentity,
    hasFailed: boolean,
  ): Promise<MemberStore> {
    const store = new MemberStore(storage, identity);
    await store.#read(identity, hasFailed);
    return store;
  }

  get logs(): StoredLogEnd[] {
    return this.replicas.map(logEndOf);
  }

  /** The stored commit position of a replica, or 0 if its log has been replaced since. */
  committed({ partition, end, epochs }: PartitionState): number {
    const [committed = 0, leaderEpoch] = this.commits[partition] ?? [];
    return committed <= end && new EpochStarts(epochs).at(committed - 1) === leaderEpoch
      ? committed
      : 0;
  }

  /** Changes the metadata at once, and resolves when it is stored. */
  save(changes: Partial<MemberMetadata>): Promise<void> {
    this.metadata = { ...this.metadata, ...changes };
    return this.#storedMetadata.write(this.metadata);
  }

  saveCommits(commits: CommitMetadata): Promise<void> {
    this.commits = commits;
    return this.#commits.write(commits);
  }

  /** Stores the commit positions of these open replicas, if any has changed. */
  async saveCommitsOf(replicas: readonly OpenReplica[]): Promise<void> {
    const { commits } = this;
    const changed = replicas.flatMap(({ partition, log: { knownCommitted: end, epochs } }) =>
      end === 0 || end === commits[partition]?.[0]
        ? []
        : [[partition, [end, epochs.at(end - 1)]] as const],
    );
    if (changed.length > 0) {
      await this.saveCommits({ ...commits, ...Object.fromEntries(changed) });
    }
  }

  /**
   * Takes a new storage id, and marks every replica as doubtful (docs/internals/replication.md,
   * rule 22).
   */
  async renew(): Promise<string> {
    this.storageId = await this.storage.renewStorageId();
    await this.#doubtAll();
    return this.storageId;
  }

  /**
   * Makes the changes that a recovery asks of this store. A cut below a checkpoint is not possible:
   * such a replica becomes doubtful, unless it must start empty as the winner. Safe to repeat.
   * Returns the doubtful partitions.
   */
  async adopt(
    { cuts, catalog }: RecoveredStore,
    isWinner: (partition: number) => boolean,
    onCut: (partition: number, entries: number) => void,
  ): Promise<number[]> {
    const { storage } = this;
    const doubtful: number[] = [];
    await this.saveCommits({});
    for (const [partition = 0, end = 0] of cuts) {
      const before = (await storage.readState(partition))?.end ?? 0;
      const isCheckpointed = async () =>
        ((await storage.loadCheckpoint(partition, 'newest'))?.offset ?? 0) > end;
      if (isWinner(partition)) {
        await storage.removePartition(partition);
      } else if (end === 0 || (await isCheckpointed())) {
        doubtful.push(partition);
      } else {
        await storage.truncate(partition, end);
      }
      if (!doubtful.includes(partition) && before > end) {
        onCut(partition, before - end);
      }
    }
    if (catalog !== undefined) {
      await this.#extendCatalog(catalog);
    }
    await this.#readReplicas();
    return doubtful;
  }

  /** Deletes the replicas of these partitions. The node must not host them. */
  async remove(partitions: readonly number[]): Promise<void> {
    for (const partition of partitions) {
      const removal = this.storage.removePartition(partition);
      this.#removal = removal.catch(() => {});
      await removal;
      await this.refresh(partition);
    }
  }

  /**
   * Deletes a replica. Resolves with false if a full disk refuses the first step. A removal that
   * has begun must end, because the store refuses writes to the partition until then.
   */
  async removeIfPossible(partition: number, after: After): Promise<boolean> {
    while (!(await this.remove([partition]).then(() => true, ignoreFullDisk))) {
      await this.refresh(partition);
      if (this.holds(partition)) {
        return false;
      }
      await sleepOn(after, removeAgainMs);
    }
    return true;
  }

  /** Reads the state of a replica. It waits for a running deletion, which may be this replica's. */
  async readState(partition: number): Promise<PartitionState | undefined> {
    await this.#removal;
    return this.storage.readState(partition);
  }

  /** Brings `replicas` up to date for a partition that the node does not write. */
  async refresh(partition: number): Promise<void> {
    const state = await this.storage.readState(partition);
    const others = this.replicas.filter((one) => one.partition !== partition);
    const all = state === undefined ? others : [...others, state];
    this.replicas = all.sort((a, b) => a.partition - b.partition);
  }

  /** Whether `replicas` has entries of this partition. */
  holds(partition: number): boolean {
    return this.replicas.some((one) => one.partition === partition && one.end > 0);
  }

  async #readReplicas(): Promise<void> {
    const states = await Promise.all(
      this.replicas.map(({ partition }) => this.storage.readState(partition)),
    );
    this.replicas = states.filter((state) => state !== undefined);
  }

  async #read(identity: StorageIdentity, hasFailed: boolean): Promise<void> {
    const metadata = await this.#storedMetadata.read(identity);
    this.commits = (await this.#commits.read(identity)) ?? {};
    this.cluster =
      metadata?.cluster ?? (await readStoredCluster(this.storage, identity).catch(ignoreDamage));
    // An older release leaves no metadata. But only a member of a large cluster lacks partitions.
    const isPartial =
      this.replicas.length > 0 && this.replicas.length <= (this.cluster?.partitions ?? Infinity);
    this.metadata =
      metadata ??
      (isPartial || this.#storedMetadata.isDamaged
        ? { ...emptyMetadata, place: '' }
        : emptyMetadata);
    const { isBackup, storageId, doubtful } = this.metadata;
    if (isBackup || hasFailed || this.#storedMetadata.isDamaged) {
      await this.renew();
    } else if (storageId !== '' && storageId !== this.storageId && doubtful.length === 0) {
      await this.#doubtAll();
    }
  }

  #doubtAll(): Promise<void> {
    // A deleted replica is absent. No leader would ever replace it, and so end the doubt.
    const present = this.replicas.filter(
      ({ partition, end }) => end > 0 || partition === catalogPartition,
    );
    return this.save({
      isBackup: false,
      token: undefined,
      doubtful: present.map(({ partition }) => partition),
    });
  }

  async #extendCatalog({ end, leaderEpoch, removals }: CatalogExtension): Promise<void> {
    const removal = ({ kind, id }: CatalogExtension['removals'][number]): IEntry =>
      kind === 'topic'
        ? { topicRemoved: { id } }
        : { [kind === 'schedule' ? 'scheduleRemoved' : 'groupRemoved']: { id } };
    const entryAt = (offset: number): IEntry =>
      offset < end ? { epochStart: { isPadding: true } } : removal(removals[offset - end]!);
    const until = end + removals.length;
    for (
      let from = (await this.storage.readState(catalogPartition))!.end;
      from < until;
      from += paddingAtOnce
    ) {
      const length = Math.min(paddingAtOnce, until - from);
      const entries = encodeEntries(Array.from({ length }, (_, index) => entryAt(from + index)));
      const rows = {
        entries,
        streams: entries.map(() => 0),
        crcs: entries.map((entry) => crc32(entry)),
      };
      await this.storage.append([
        { partition: catalogPartition, baseOffset: from, leaderEpoch, ...rows },
      ]);
    }
  }
}

export function logEndOf({ partition, end, currentEpoch, epochs }: PartitionState): StoredLogEnd {
  return { partition, end, currentEpoch, lastEpoch: epochs.at(-1)?.leaderEpoch ?? 0 };
}

/** Turns an error about damaged data into undefined, and throws any other on. */
export function ignoreDamage(error: unknown): undefined {
  if (error instanceof StorageError && error.code === 'corrupt') {
    return undefined;
  }
  throw error;
}
