import type { IEntry } from '../../proto/log-messages.ts';
import type { StorageStats } from '../../storage-adapters/storage-adapter.ts';
import type { CatalogFold, ClusterRecord } from '../core/catalog/catalog-fold.ts';
import type { GroupRecord, TopicRecord } from '../core/catalog/catalog-record.ts';
import type { FeedHub } from '../runtime/feed/feed-hub.ts';
import type { ClusterDescription } from '../runtime/membership/membership.ts';
import type { EventSources } from './gather-events.ts';
import type { FeedNodes } from './gather-feed.ts';
import type { PartitionPorts } from './partition-ports.ts';
import type { Actor, FeedQuery, FeedView } from './router.ts';

/** How the partitions come to obey what the catalog says. Both reject with `BrokerError`; what is put off happens by itself. */
export interface DefinitionCalls {
  /** Resolves when all partitions of the definition obey it. */
  define(record: GroupRecord | TopicRecord): Promise<void>;
  /** Resolves when these partitions obey the catalog up to this offset: of a removal, where it lived before. */
  obey(partitions: readonly number[], catalogOffset: number): Promise<void>;
}

/** The other nodes, for what comes in where they lead. */
export interface FeedPeers extends Pick<FeedNodes, 'own' | 'others'> {
  ask(node: string, actor: Actor, query: FeedQuery, signal: AbortSignal): Promise<FeedView>;
  /** How this node answers them. */
  answerWith(poll: (actor: Actor, query: FeedQuery, signal: AbortSignal) => Promise<FeedView>): void;
}

/** What a router is made of. Each node folds the catalog itself, so that looking something up in it is a look into memory. */
export interface BrokerParts {
  readonly catalog: CatalogFold;
  readonly cluster: ClusterRecord;
  readonly ports: PartitionPorts;
  readonly definitions: DefinitionCalls;
  readonly feeds: FeedHub;
  readonly feedPeers: FeedPeers;
  /** ms since 1970. */
  readonly now: number;
  /** Raised with every change that statistics could show. */
  readonly version: number;
  /** Handed in and not on the disk yet. */
  readonly inFlightBytes: number;
  /** Why the node does not serve; undefined when it does. */
  readonly notServing: string | undefined;
  /** Sentences about trouble of a node that still serves. */
  readonly warnings: readonly string[];
  /** The store of this node does not answer. */
  readonly isStoreAway: boolean;
  /** It answers nothing any more. */
  readonly hasFailed: boolean;
  /** Rejects with `BrokerError`; the offset of the entry otherwise, when it is committed and `catalog` knows it. */
  appendToCatalog(entry: IEntry): Promise<number>;
  /** What the catalog says by now is known here when it resolves. Rejects with `catalog_unavailable`. */
  catchUp(): Promise<void>;
  /** Calls back once, when `delayMs` are over; returns the way to call it off. */
  after(delayMs: number, callback: () => void): () => void;
  /** Calls back with the next change, or when the node stops; returns the way to stop waiting. */
  onChange(callback: () => void): () => void;
  describeCluster(): Promise<ClusterDescription>;
  readonly eventSources: EventSources;
  /** Rejects with `BrokerError`. */
  setDraining(node: string, isDraining: boolean): Promise<void>;
  /** Rejects with `BrokerError`. */
  moveLeader(partition: number, node: string): Promise<void>;
  /** Last known figures of this node's store. */
  readonly storageStats: StorageStats;
}
