import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { MessageOrigin } from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';

/** A message of a queue, for which a caller waits. */
export interface AwaitedMessage {
  readonly offset: number;
  readonly origin: MessageOrigin;
  /** The lowest log offset of an entry that may have acked, expired or dropped the message. */
  endsFrom: number;
}

interface Wait {
  readonly messages: readonly AwaitedMessage[];
  readonly wake: () => void;
}

interface WatchedQueue {
  readonly waits: Set<Wait>;
  progress: string;
}

/** Whether a message is ready, leased or scheduled. */
export function isLive({ state }: QuerySource['log'], { offset, origin }: AwaitedMessage): boolean {
  return state.groups.get(origin.queue)?.attemptsOfLive(offset) !== undefined;
}

/**
 * A text that changes whenever a message of the queue ends. A redrive lowers the count, so it is
 * part of the text.
 */
const progressOf = (queue: DeliveryGroup | undefined): string =>
  queue === undefined ? 'deleted' : `${queue.accepted - queue.live} ${queue.redrivenAt}`;

/**
 * The calls that wait at a partition's leader for messages to end. A commit wakes them, without
 * reading the log.
 */
export class MessageEndWaiters {
  readonly #queues = new Map<number, WatchedQueue>();
  readonly #byWaiter = new Map<string, Wait>();
  #messages = 0;
  /** The commit position at the last check. All awaited messages were live then. */
  #checkedAt = 0;
  #isWatching = false;

  /**
   * Waits until one of these live messages ends, the leadership ends, the caller cancels, the time
   * is up, or another call of the same `waiter` waits. Throws `limit_reached` if the partition has
   * too many awaited messages.
   */
  wait(
    source: QuerySource,
    messages: readonly AwaitedMessage[],
    waitMs: number,
    waiter?: string,
  ): Promise<void> {
    if (waiter !== undefined) {
      this.#byWaiter.get(waiter)?.wake();
    }
    if (this.#messages + messages.length > limits.awaitedMax) {
      const detail = `Calls already wait for ${this.#messages} messages of this partition (awaitedMax).`;
      throw new BrokerError('limit_reached', { detail, retryAfterMs: 1_000 });
    }
    this.#watch(source);
    return source.waitFor(waitMs, (wake) => this.#add(source, { messages, wake }, waiter));
  }

  /** The offset of one message of this queue that a call waits for, and that `fits`. */
  find(queue: number, fits: (offset: number) => boolean): number | undefined {
    for (const { messages } of this.#queues.get(queue)?.waits ?? []) {
      const found = messages.find(({ offset, origin }) => origin.queue === queue && fits(offset));
      if (found) {
        return found.offset;
      }
    }
    return undefined;
  }

  /** Registers a wait, and returns the function that removes it. */
  #add({ log }: QuerySource, wait: Wait, waiter: string | undefined): () => void {
    const ids = new Set(wait.messages.map(({ origin }) => origin.queue));
    for (const id of ids) {
      const queue = this.#queues.getOrInsertComputed(id, () => ({
        waits: new Set(),
        progress: progressOf(log.state.groups.get(id)),
      }));
      queue.waits.add(wait);
    }
    if (waiter !== undefined) {
      this.#byWaiter.set(waiter, wait);
    }
    this.#messages += wait.messages.length;
    return () => {
      for (const id of ids) {
        const { waits } = this.#queues.get(id)!;
        waits.delete(wait);
        if (waits.size === 0) {
          this.#queues.delete(id);
        }
      }
      if (waiter !== undefined) {
        this.#byWaiter.delete(waiter);
      }
      this.#messages -= wait.messages.length;
    };
  }

  /**
   * Checks the waits after each change of a partition. They share one callback, so an idle wait
   * costs nothing.
   */
  #watch(source: QuerySource): void {
    if (this.#isWatching) {
      return;
    }
    const { leader } = source;
    const check = () => {
      if (source.leader !== leader) {
        for (const { waits } of this.#queues.values()) {
          for (const { wake } of waits) {
            wake();
          }
        }
      } else if (source.log.highWatermark > this.#checkedAt) {
        this.#wakeEnded(source.log);
      }
      this.#isWatching = this.#queues.size > 0;
      if (this.#isWatching) {
        source.onChange(check);
      }
    };
    this.#isWatching = true;
    this.#checkedAt = source.log.highWatermark;
    source.onChange(check);
  }

  #wakeEnded(log: QuerySource['log']): void {
    for (const [id, queue] of this.#queues) {
      const progress = progressOf(log.state.groups.get(id));
      if (progress === queue.progress) {
        continue;
      }
      queue.progress = progress;
      for (const { messages, wake } of queue.waits) {
        if (messages.every((message) => isLive(log, message))) {
          continue;
        }
        for (const message of messages) {
          message.endsFrom = Math.max(message.endsFrom, this.#checkedAt);
        }
        wake();
      }
    }
    this.#checkedAt = log.highWatermark;
  }
}
