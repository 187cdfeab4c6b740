import type { IEntry } from '../../proto/log-messages.ts';
import type { StorageStats } from '../../storage-adapters/storage-adapter.ts';
import type { CatalogFold, ClusterRecord } from '../core/catalog/catalog-fold.ts';
import { warningsOf } from '../runtime/events/own-watch.ts';
import type { FeedHub } from '../runtime/feed/feed-hub.ts';
import type { ClusterDescription } from '../runtime/membership/membership.ts';
import type { NodeRuntime } from '../runtime/node-runtime.ts';
import type { BrokerParts, DefinitionCalls, FeedPeers } from './broker-parts.ts';
import type { EventSources } from './gather-events.ts';
import { NodePort } from './node-port.ts';
import { PartitionPorts } from './partition-ports.ts';
import type { FeedView } from './router.ts';

/** The parts of a node, which may be the only one. */
export class NodeParts implements BrokerParts {
  readonly ports: PartitionPorts;
  readonly definitions: DefinitionCalls;
  readonly #runtime: NodeRuntime;

  constructor(runtime: NodeRuntime) {
    this.#runtime = runtime;
    const all = Array.from({ length: runtime.cluster.partitions }, (_, index) => new NodePort(index + 1, runtime));
    this.ports = new PartitionPorts(all, () => this.catalog.topics);
    const obey = async (partitions: readonly number[], catalogOffset: number) => {
      await Promise.all(partitions.map((partition) => all[partition - 1]!.obey(catalogOffset)));
    };
    this.definitions = {
      define: (record) =>
        obey(
          this.ports.ofRecord(record).map(({ partition }) => partition),
          record.catalogOffset,
        ),
      obey,
    };
  }

  get catalog(): CatalogFold {
    return this.#runtime.catalog.log.fold;
  }

  get cluster(): ClusterRecord {
    return this.#runtime.cluster;
  }

  get feeds(): FeedHub {
    return this.#runtime.feeds;
  }

  get feedPeers(): FeedPeers {
    const runtime = this.#runtime;
    const { calls, isAlone, nodes } = runtime.membership;
    return {
      own: runtime.name,
      others: isAlone ? undefined : [...nodes.keys()].filter((node) => node !== runtime.name),
      ask: async (node, actor, query, signal) =>
        (await calls.ask(node, { type: 'feed', actor, query }, signal)) as FeedView,
      answerWith: (poll) => {
        runtime.answerFeed = ({ actor, query }, signal) => poll(actor, query, signal);
      },
    };
  }

  get now(): number {
    return this.#runtime.now;
  }

  get version(): number {
    return this.#runtime.version;
  }

  get inFlightBytes(): number {
    return this.#runtime.inFlightBytes;
  }

  get notServing(): string | undefined {
    return this.#runtime.notServing;
  }

  get isStoreAway(): boolean {
    return this.#runtime.isStoreAway;
  }

  get warnings(): readonly string[] {
    return warningsOf(this.#runtime.ownState);
  }

  get hasFailed(): boolean {
    return this.#runtime.hasFailed;
  }

  appendToCatalog(entry: IEntry): Promise<number> {
    return this.#runtime.sharedCatalog.append(entry);
  }

  catchUp(): Promise<void> {
    return this.#runtime.sharedCatalog.catchUp();
  }

  after(delayMs: number, callback: () => void): () => void {
    return this.#runtime.after(delayMs, callback);
  }

  onChange(callback: () => void): () => void {
    return this.#runtime.onChange(callback);
  }

  describeCluster(): Promise<ClusterDescription> {
    return this.#runtime.membership.describe(this.#runtime.description);
  }

  get eventSources(): EventSources {
    const { events, membership } = this.#runtime;
    return {
      nodes: membership.isAlone ? [this.#runtime.name] : [...membership.nodes.keys()],
      ask: async (node, position) =>
        node === this.#runtime.name
          ? events.since(position)
          : (await membership.calls.describe(node, position))?.events,
    };
  }

  setDraining(node: string, isDraining: boolean): Promise<void> {
    return this.#runtime.membership.setDraining(node, isDraining);
  }

  moveLeader(partition: number, node: string): Promise<void> {
    return this.#runtime.membership.moveLeader(partition, node);
  }

  get storageStats(): StorageStats {
    return this.#runtime.storageStats;
  }
}
