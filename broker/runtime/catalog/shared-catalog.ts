import { levelNeededBy } from '../../../proto/feature-level.ts';
import type { IEntry } from '../../../proto/log-messages.ts';
import { catalogPartition } from '../../../proto/partition-hash.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { Coalesced } from '../coalesced.ts';
import { countOf } from '../count-of.ts';
import type { Membership } from '../membership/membership.ts';
import type { PeerCalls } from '../membership/peer-calls.ts';
import type { CatalogRunner } from '../partition/partition-runner.ts';
import type { After } from '../time/within-time.ts';
import type { FeatureLevel } from './feature-level.ts';

/** For this node's copy to get to what it has written, ms. */
const copyWaitMs = 5_000;

interface CatalogNode {
  readonly catalog: CatalogRunner;
  readonly membership: Membership;
  readonly featureLevel: FeatureLevel;
  readonly steadyNow: number;
  readonly notServing: string | undefined;
  readonly after: After;
  onChange(callback: () => void): () => void;
}

/** The catalog as all nodes have it: written to, and caught up with, wherever it is led. */
export class SharedCatalog {
  readonly #runtime: CatalogNode;
  readonly #catchUp = new Coalesced(() => this.#learn());

  constructor(runtime: CatalogNode) {
    this.#runtime = runtime;
  }

  /** Rejects with `BrokerError`; the offset otherwise, once it is committed and this node's copy knows it. */
  async append(entry: IEntry): Promise<number> {
    const { catalog, membership, featureLevel } = this.#runtime;
    const level = levelNeededBy(entry);
    if (level > featureLevel.current) await featureLevel.require(level);
    if (catalog.isServing || membership.isAlone) return countOf(await catalog.request({ type: 'append', entry }));
    const offset = await this.#askLeader({ type: 'appendToCatalog', entry });
    await this.#copyReaches(offset + 1, 'outcome_unknown');
    return offset;
  }

  /** What is in the catalog now is known here when it resolves. Rejects with `catalog_unavailable`. */
  async catchUp(): Promise<void> {
    if (!this.#runtime.membership.isAlone) await this.#catchUp.run();
  }

  /** How far it is committed, for certain not less than when it was asked. Rejects where it is not led here. */
  async confirmedEnd(): Promise<number> {
    const { catalog } = this.#runtime;
    const end = catalog.log.highWatermark;
    const isLeader = catalog.isServing && (await new Promise<boolean>((resolve) => catalog.confirm(resolve)));
    if (!isLeader) throw new BrokerError('partition_unavailable');
    return end;
  }

  async #learn(): Promise<void> {
    // Who only thinks that it leads the catalog may have missed what another has created.
    const asked = this.#runtime.catalog.isServing ? this.confirmedEnd() : this.#askLeader({ type: 'catalogEnd' });
    await this.#copyReaches(await asked.catch(catalogIsAway), 'catalog_unavailable');
  }

  async #askLeader(call: Parameters<PeerCalls['askLeader']>[1]): Promise<number> {
    const { calls } = this.#runtime.membership;
    return (await calls.askLeader(catalogPartition, call).catch(catalogIsAway)) as number;
  }

  async #copyReaches(end: number, otherwise: 'outcome_unknown' | 'catalog_unavailable'): Promise<void> {
    const runtime = this.#runtime;
    const deadline = runtime.steadyNow + copyWaitMs;
    while (runtime.catalog.log.highWatermark < end) {
      if (runtime.steadyNow >= deadline || runtime.notServing !== undefined) throw new BrokerError(otherwise);
      await new Promise<void>((resolve) => {
        const stopTimer = runtime.after(copyWaitMs, resolve);
        runtime.onChange(() => {
          stopTimer();
          resolve();
        });
      });
    }
  }
}

/** Throws what a failure to reach the catalog's leader is called. */
function catalogIsAway(error: unknown): never {
  const isAway = error instanceof BrokerError && error.code === 'partition_unavailable';
  throw isAway ? new BrokerError('catalog_unavailable') : error;
}
