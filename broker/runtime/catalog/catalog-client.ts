import { levelNeededBy } from '../../../proto/log/feature-level.ts';
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import { Entry, type IEntry } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { CoalescedTask } from '../coalesced-task.ts';
import type { Membership } from '../membership/membership.ts';
import type { PeerCalls } from '../membership/peer-call-client.ts';
import type { CatalogRunner } from '../partition/partition-runner.ts';
import { type After, withinTime } from '../time/clock.ts';
import { unwrapCountReply } from '../unwrap-count-reply.ts';
import type { FeatureLevel } from './feature-level.ts';

/** How long a call waits for this node's replica of the catalog to reach an offset. */
const replicaWaitMs = 5_000;

interface CatalogNode {
  readonly catalog: CatalogRunner;
  readonly membership: Membership;
  readonly featureLevel: FeatureLevel;
  readonly steadyNow: number;
  readonly isEnding: boolean;
  readonly after: After;
  onChange(callback: () => void): () => void;
}

/** Writes to the catalog and catches up with it, whichever node leads it. */
export class CatalogClient {
  readonly #runtime: CatalogNode;
  readonly #catchUp = new CoalescedTask(() => this.#learn());

  constructor(runtime: CatalogNode) {
    this.#runtime = runtime;
  }

  /**
   * Appends an entry to the catalog, and resolves with its offset once this node has applied it.
   * Rejects with `BrokerError`, such as `upgrade_needed` for an entry above the cluster's feature
   * level.
   */
  async append(entry: IEntry): Promise<number> {
    const { catalog, membership, featureLevel } = this.#runtime;
    const level = levelNeededBy(entry);
    if (level > featureLevel.current) {
      await featureLevel.ensure(level);
    }
    if (catalog.isServing || membership.isAlone) {
      return unwrapCountReply(await catalog.request({ type: 'append', entry }));
    }
    const offset = await this.#askLeader({ type: 'appendToCatalog', entry });
    await this.#waitForReplica(offset + 1, 'outcome_unknown');
    return offset;
  }

  /**
   * Appends encoded entries about MQTT sessions in one step, and resolves once this node has
   * applied them.
   */
  async appendClientEntries(entries: readonly Uint8Array[]): Promise<void> {
    const { catalog, membership } = this.#runtime;
    const isHere = catalog.isServing || membership.isAlone;
    const last = await (isHere
      ? this.appendAsLeader(entries)
      : this.#askLeader({ type: 'appendClientEntries', entries }));
    await this.#waitForReplica(last + 1, 'outcome_unknown');
  }

  /**
   * Appends encoded entries about MQTT sessions if this node leads the catalog. Resolves with the
   * last offset.
   */
  async appendAsLeader(encoded: readonly Uint8Array[]): Promise<number> {
    const entries = encoded.map((bytes) => Entry.decode(bytes));
    return unwrapCountReply(
      await this.#runtime.catalog.request({ type: 'appendClientEntries', entries }),
    );
  }

  /**
   * Resolves when this node has every catalog entry that was committed before the call. Rejects
   * with `catalog_unavailable`.
   */
  async catchUp(): Promise<void> {
    if (!this.#runtime.membership.isAlone) {
      await this.#catchUp.run();
    }
  }

  /**
   * Returns the catalog's commit position, after confirming that this node still leads it. Rejects
   * otherwise.
   */
  async confirmedEnd(): Promise<number> {
    const { catalog } = this.#runtime;
    const end = catalog.log.highWatermark;
    const isLeader =
      catalog.isServing && (await new Promise<boolean>((resolve) => catalog.confirm(resolve)));
    if (!isLeader) {
      throw new BrokerError('partition_unavailable');
    }
    return end;
  }

  async #learn(): Promise<void> {
    // Even the leader confirms: it may have been replaced, and have missed entries of its
    // successor.
    const asked = this.#runtime.catalog.isServing
      ? this.confirmedEnd()
      : this.#askLeader({ type: 'catalogEnd' });
    await this.#waitForReplica(await asked.catch(rethrowAsCatalogError), 'catalog_unavailable');
  }

  async #askLeader(call: Parameters<PeerCalls['askLeader']>[1]): Promise<number> {
    const { calls } = this.#runtime.membership;
    return (await calls.askLeader(catalogPartition, call).catch(rethrowAsCatalogError)) as number;
  }

  async #waitForReplica(
    end: number,
    otherwise: 'outcome_unknown' | 'catalog_unavailable',
  ): Promise<void> {
    const runtime = this.#runtime;
    const deadline = runtime.steadyNow + replicaWaitMs;
    while (runtime.catalog.log.highWatermark < end) {
      if (runtime.steadyNow >= deadline || runtime.isEnding) {
        throw new BrokerError(otherwise);
      }
      const leftMs = Math.ceil(deadline - runtime.steadyNow);
      await withinTime<void>(runtime.after, leftMs, (changed) => runtime.onChange(changed));
    }
  }
}

/** Throws the error on, with `partition_unavailable` renamed to `catalog_unavailable`. */
function rethrowAsCatalogError(error: unknown): never {
  const isUnavailable = error instanceof BrokerError && error.code === 'partition_unavailable';
  throw isUnavailable ? new BrokerError('catalog_unavailable') : error;
}
