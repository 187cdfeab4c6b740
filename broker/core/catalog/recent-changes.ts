import type { GroupRecord, TopicRecord } from './catalog-record.ts';

/** An entry of the catalog that defined, altered or removed a queue, a topic or a subscription. */
export interface RecentChange {
  readonly offset: number;
  readonly id: number;
  /**
   * The user who removed the queue, topic or subscription. Undefined for a creation or an update.
   */
  readonly removedBy: string | undefined;
  /** The last definition of a removed queue or subscription. */
  readonly removed?: GroupRecord;
  /** The topic with which a subscription was removed. */
  readonly withTopic?: TopicRecord | undefined;
  /** The connection of a changed MQTT session: its node's process, and its number there. */
  readonly process?: string;
  readonly serial?: number;
}

/**
 * A cache of the newest definition changes, so that a partition can catch up without comparing the
 * whole catalog. It is not part of the stored state, and is empty after a restore.
 */
export class RecentChanges {
  readonly #max: number;
  readonly #changes: RecentChange[] = [];
  /**
   * All catalog changes after this offset are cached. Undefined between a restore and the next
   * entry.
   */
  #after: number | undefined = -1;

  constructor(max: number) {
    this.#max = max;
  }

  /**
   * Sets where the cache of catalog changes begins, at the first call after a restore. Call it for
   * every entry.
   */
  recordOffset(offset: number): void {
    this.#after ??= offset - 1;
  }

  add(change: RecentChange): void {
    this.#changes.push(change);
    if (this.#changes.length <= this.#max) {
      return;
    }
    // Drops half at once, because each removal from the front shifts the whole array.
    const dropped = this.#changes.splice(0, this.#max >>> 1 || 1);
    this.#after = dropped.at(-1)!.offset;
  }

  /**
   * Lists the changes after `offset`, oldest first. Undefined if the cache does not reach back that
   * far.
   */
  since(offset: number): readonly RecentChange[] | undefined {
    if (this.#after === undefined || offset < this.#after) {
      return undefined;
    }
    const last = this.#changes.findLastIndex((change) => change.offset <= offset);
    return this.#changes.slice(last + 1);
  }

  lastOf(id: number): RecentChange | undefined {
    return this.#changes.findLast((change) => change.id === id);
  }

  /** Finds the latest removal of a subscription of this name. */
  lastRemovalOf(subscription: string): RecentChange | undefined {
    return this.#changes.findLast(
      ({ removed }) => removed?.kind === 'subscription' && removed.name === subscription,
    );
  }

  forget(): void {
    this.#changes.length = 0;
    this.#after = undefined;
  }
}
