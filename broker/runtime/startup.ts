import { StorageError } from '../../storage-adapters/storage-adapter.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { ClusterIdentity } from '../core/catalog/catalog-contents.ts';
import type { DefinitionCopier } from './catalog/definition-copier.ts';
import type { FeatureLevel } from './catalog/feature-level.ts';
import type { Membership } from './membership/membership.ts';
import { refuseOldPeers } from './membership/refuse-old-releases.ts';
import type { HostedPartitions } from './partition/hosted-partitions.ts';
import { type After, sleepOn } from './time/clock.ts';

/** Delay between two attempts to reach the lowest feature level. */
const retryMs = 100;

interface StartingNode {
  readonly after: After;
  readonly membership: Membership;
  readonly featureLevel: FeatureLevel;
  readonly definitions: DefinitionCopier;
  /** Undefined until the catalog has the cluster's identity. */
  readonly cluster: ClusterIdentity | undefined;
  readonly steadyNow: number;
  onChange(callback: () => void): unknown;
}

interface StartupDependencies {
  readonly hosted: HostedPartitions;
  newCluster(): ClusterIdentity;
  isStarting(): boolean;
  /** Wakes the callbacks of `onChange`. */
  changed(): void;
}

/**
 * The steps between joining the cluster and serving: opens the partitions, and creates the cluster
 * if it is new.
 */
export class Startup {
  /** The running nodes whose response this node needs to raise the feature level. */
  awaitedPeers: readonly string[] = [];
  readonly #node: StartingNode;
  readonly #tools: StartupDependencies;
  /** The reason why a standalone node cannot start. */
  #refusal: Error | undefined;
  #isCreatingCluster = false;

  constructor(node: StartingNode, tools: StartupDependencies) {
    this.#node = node;
    this.#tools = tools;
  }

  /**
   * Opens the catalog, raises older data to the lowest feature level, and then opens the data
   * partitions. A standalone node also waits until it leads them all.
   */
  async openPartitions(): Promise<void> {
    const { membership, featureLevel, definitions } = this.#node;
    const { hosted } = this.#tools;
    await membership.replicas.openCatalog();
    // A standalone node has the whole catalog once it leads it. A cluster node catches up when it
    // meets an unknown name.
    const { isAlone } = membership;
    await this.#until(
      () => this.#node.cluster !== undefined && (!isAlone || hosted.catalog.isServing),
    );
    await this.#reachMinFeatureLevel();
    await membership.replicas.openPlaced();
    if (isAlone) {
      await this.#until(() => hosted.data.every(({ isServing }) => isServing));
      await featureLevel.tick(this.#node.steadyNow);
      await definitions.catchUp();
    }
  }

  /** Writes a new cluster's id and settings to the catalog, if this node leads that log. */
  createCluster(): void {
    const { catalog } = this.#tools.hosted;
    if (!catalog.isServing || catalog.log.state.cluster !== undefined || this.#isCreatingCluster) {
      return;
    }
    this.#isCreatingCluster = true;
    const clusterDefined = {
      ...this.#tools.newCluster(),
      ...this.#node.membership.clusterIdentity,
    };
    catalog.request({ type: 'append', entry: { clusterDefined } }).then(() => {
      this.#isCreatingCluster = false;
    });
  }

  /** Fails the start of a standalone node whose disk is full, instead of waiting for space. */
  diskIsFull(): void {
    if (!this.#node.membership.isAlone || !this.#tools.isStarting()) {
      return;
    }
    this.#refusal = new StorageError(
      'full',
      'The disk is full, so the node cannot start. Free some space.',
    );
    this.#tools.changed();
  }

  /** Throws if the node has failed or was stopped during its start. */
  mustBeStarting(): void {
    if (!this.#tools.isStarting()) {
      throw new BrokerError('storage_failed');
    }
  }

  /** Rejects if a running node has an old release or pins a lower level. Retries other failures. */
  async #reachMinFeatureLevel(): Promise<void> {
    const { membership, featureLevel, after } = this.#node;
    for (;;) {
      this.mustBeStarting();
      const peers = await membership.describePeers();
      refuseOldPeers(peers);
      const offers = new Map(peers.entries().map(([node, peer]) => [node, peer?.featureLevel]));
      try {
        if (await featureLevel.raiseToMinimum(offers)) {
          this.awaitedPeers = [];
          return;
        }
        this.awaitedPeers = [...peers.keys()].filter((node) => peers.get(node) === undefined);
      } catch (error) {
        if (!(error instanceof BrokerError)) {
          throw error;
        }
        this.awaitedPeers = [];
        this.#throwIfCannotStart();
      }
      await sleepOn(after, retryMs);
    }
  }

  #throwIfCannotStart(): void {
    this.mustBeStarting();
    if (this.#refusal !== undefined) {
      throw this.#refusal;
    }
  }

  /**
   * Waits until `isDone` returns true. Rejects if the disk is full, or if the node fails or stops.
   */
  async #until(isDone: () => boolean): Promise<void> {
    while (!isDone()) {
      this.#throwIfCannotStart();
      await new Promise<void>((resolve) => this.#node.onChange(resolve));
    }
    this.#refusal = undefined;
  }
}
