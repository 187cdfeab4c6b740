import {
  firstFeatureLevel,
  minFeatureLevel,
  supportedFeatureLevel,
} from '../../../proto/log/feature-level.ts';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import { CoalescedTask } from '../coalesced-task.ts';
import type { EventLog } from '../events/event-log.ts';
import type { Membership } from '../membership/membership.ts';

/** Delay between two attempts to raise the cluster's feature level after an upgrade. */
const retryMs = 1_000;

/** The feature level that each node offers; undefined for a node that does not respond. */
export type LevelOffers = ReadonlyMap<string, number | undefined>;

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
  readonly #raising = new CoalescedTask(() => this.#raiseToLowestOffer());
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

  /** Resolves with whether the cluster has this feature level or can rise to it now. */
  async reaches(level: number): Promise<boolean> {
    if (this.current < level && this.offered >= level) {
      await this.#tryToRaise();
    }
    return this.current >= level;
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
    await this.#tryToRaise();
  }

  async #tryToRaise(): Promise<void> {
    await this.#raising.run().catch((error) => {
      if (!(error instanceof BrokerError)) {
        throw error;
      }
    });
  }

  /**
   * Tries once to raise the cluster to `minFeatureLevel`, and resolves with whether it is there.
   * Only the `running` nodes count: a node that is down is fenced out until it is upgraded. Rejects
   * with `StorageError` if a running node offers less, and with `BrokerError` if the catalog or the
   * coordinator is unavailable.
   */
  async raiseToMinimum(running: LevelOffers): Promise<boolean> {
    // This node's catalog may be stale.
    if (this.current < minFeatureLevel) {
      await this.#node.catalogClient.catchUp();
    }
    if (this.current >= minFeatureLevel) {
      return true;
    }

    const pinned = [...running]
      .filter(([, offer = minFeatureLevel]) => offer < minFeatureLevel)
      .map(([node]) => node);
    if (pinned.length > 0) {
      throw new StorageError(
        'invalid',
        `This release needs feature level ${minFeatureLevel}, but a pin on ${pinned.join(', ')} keeps the cluster at level ${this.current}. Remove --max-feature-level or CHASQUI_NODE_MAX_FEATURE_LEVEL there, restart one node at a time, and then start this node.`,
      );
    }

    // A node that has not responded may have a pin, and the rise cannot be undone.
    if (!this.#isNewCluster && running.values().some((offer) => offer === undefined)) {
      return false;
    }
    await this.#raiseTo(minFeatureLevel);
    return true;
  }

  /** A cluster creates its signing key when it first serves. */
  get #isNewCluster(): boolean {
    return this.#node.catalog.log.state.signingKeys().length === 0;
  }

  /**
   * Raises the cluster's feature level to the highest that all nodes offer. Resolves with the offer
   * of each node.
   */
  async #raiseToLowestOffer(): Promise<LevelOffers> {
    const offers = await this.#node.membership.featureLevels();
    const lowest = Math.min(...offers.values().map((offer = 0) => offer));
    await this.#raiseTo(Math.max(this.current, lowest));
    return offers;
  }

  async #raiseTo(level: number): Promise<void> {
    const { membership, catalogClient, events } = this.#node;
    // The fence comes first: an older node that starts later could apply the entries of data
    // partitions before its catalog shows the level. A single node that becomes a cluster has the
    // level already, and still needs the fence.
    if (level > this.#fenced) {
      await membership.fenceOlderNodes(level);
    }
    this.#fenced = level;
    if (level <= this.current) {
      return;
    }
    const isNews = !this.#isNewCluster;
    await catalogClient.append({ featureLevelRaised: { level } });
    if (isNews) {
      events.record('feature_level_raised', { featureLevel: level }, String(level));
    }
  }
}
