import { firstFeatureLevel, supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import { CoalescedTask } from '../coalesced-task.ts';
import type { EventLog } from '../events/event-log.ts';
import type { Membership } from '../membership/membership.ts';

/** Delay between two attempts to raise the cluster's feature level after an upgrade. */
const retryMs = 1_000;

export interface FeatureLevelNode {
  readonly catalog: { readonly isServing: boolean; readonly log: { readonly state: CatalogState } };
  readonly catalogClient: { append(entry: IEntry): Promise<number>; catchUp(): Promise<void> };
  readonly membership: Pick<Membership, 'featureLevels' | 'fenceOlderNodes'>;
  readonly events: Pick<EventLog, 'record'>;
}

/**
 * Raises the cluster's feature level once all nodes offer a higher one, and refuses newer features
 * until then.
 */
export class FeatureLevel {
  /**
   * The highest feature level (version of the stored format) that this node lets the cluster rise
   * to.
   */
  readonly offered: number;
  readonly #node: FeatureLevelNode;
  readonly #raising = new CoalescedTask(() => this.#raise());
  /**
   * The feature level that this process last wrote to the coordinator, to keep older nodes out of
   * the cluster.
   */
  #fenced = firstFeatureLevel;
  #retryAt = 0;

  constructor(node: FeatureLevelNode, max = supportedFeatureLevel) {
    this.#node = node;
    this.offered = Math.min(max, supportedFeatureLevel);
  }

  /**
   * The cluster's feature level as this node knows it. It may be too low for a moment, but never
   * too high.
   */
  get current(): number {
    return this.#node.catalog.log.state.featureLevel;
  }

  /**
   * Resolves if the cluster has this feature level or can rise to it now. Otherwise rejects with
   * `upgrade_needed`.
   */
  async ensure(level: number): Promise<void> {
    if (this.current < level) {
      await this.#node.catalogClient.catchUp();
    }
    if (this.current >= level) {
      return;
    }
    const offers = await this.#raising.run();
    if (this.current >= level) {
      return;
    }
    const obstacles = [...offers]
      .filter(([, offer = 0]) => offer < level)
      .map(([node, offer]) =>
        offer === undefined ? `${node} is down` : `${node} offers level ${offer}`,
      );
    const detail = `This needs feature level ${level}, and the cluster is at level ${this.current}: ${obstacles.join(', ')}. Run the new release on every node, without --max-feature-level.`;
    throw new BrokerError('upgrade_needed', { detail });
  }

  /**
   * Tries to raise the cluster's feature level if this node leads the catalog. A later tick retries
   * after a refusal.
   */
  async tick(now: number): Promise<void> {
    const isDone = this.current >= this.offered && this.#fenced >= this.current;
    if (isDone || now < this.#retryAt || !this.#node.catalog.isServing) {
      return;
    }
    this.#retryAt = now + retryMs;
    await this.#raising.run().catch((error) => {
      if (!(error instanceof BrokerError)) {
        throw error;
      }
    });
  }

  /**
   * Raises the cluster's feature level to the highest that all nodes offer. Resolves with the offer
   * of each node.
   */
  async #raise(): Promise<ReadonlyMap<string, number | undefined>> {
    const { membership, catalogClient, catalog, events } = this.#node;
    const offers = await membership.featureLevels();
    const level = Math.max(
      this.current,
      Math.min(...[...offers.values()].map((offer = 0) => offer)),
    );
    // The fence comes first: an older node that starts later could apply the entries of data
    // partitions before its catalog shows the level. A single node that becomes a cluster has the
    // level already, and still needs the fence.
    if (level > this.#fenced) {
      await membership.fenceOlderNodes(level);
    }
    this.#fenced = level;
    if (level <= this.current) {
      return offers;
    }
    // A cluster creates its signing key when it first serves. Its first level is no news.
    const isNewCluster = catalog.log.state.signingKeys().length === 0;
    await catalogClient.append({ featureLevelRaised: { level } });
    if (!isNewCluster) {
      events.record('feature_level_raised', { featureLevel: level }, String(level));
    }
    return offers;
  }
}
