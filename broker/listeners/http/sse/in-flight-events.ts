import { limits } from '../../../../proto/limits.ts';
import type { Delivery } from '../../../router/messages/message-types.ts';

export interface SentEvent {
  readonly id: string;
  readonly lease: string;
  /** When the consumer's lease on the message expires, by the monotonic clock. */
  leaseUntil: number;
  /**
   * When the message's last byte was passed to the operating system. Until then the consumer cannot
   * have all of it.
   */
  sentAt: number | undefined;
}

/**
 * How many settled messages a consumer's stream remembers, because `Last-Event-ID` may name one on
 * reconnect.
 */
const endedMax = 2 * limits.receiveMax;

/**
 * The messages pushed to one consumer as server-sent events, in order. Each is in flight ("open")
 * until it is settled at this node or its lease expires.
 */
export class InFlightEvents {
  /** Called when a message pushed to the consumer is settled, or its lease expires. */
  onEnd = () => {};
  #events: SentEvent[] = [];
  readonly #open = new Map<string, SentEvent>();
  readonly #byLease: Map<string, InFlightEvents>;

  /**
   * Starts tracking the messages pushed to one consumer. `byLease` is shared by all such trackers,
   * so that an ack can find the right one by its lease token.
   */
  constructor(byLease: Map<string, InFlightEvents>) {
    this.#byLease = byLease;
  }

  /** The number of messages in flight: pushed to the consumer, not settled and still leased. */
  get open(): number {
    return this.#open.size;
  }

  add({ id, lease, leaseUntil }: Pick<Delivery, 'id' | 'lease' | 'leaseUntil'>): SentEvent {
    const event: SentEvent = { id, lease, leaseUntil, sentAt: undefined };
    this.#events.push(event);
    this.#open.set(lease, event);
    this.#byLease.set(lease, this);
    if (this.#events.length > this.#open.size + endedMax) {
      this.#forget();
    }
    return event;
  }

  /**
   * Records a message that the consumer got from another node or process. After a restore, a new
   * message may have its id. A second reconnect with that id must not count as an ack of the new
   * messages.
   */
  beginAfter(id: string): void {
    this.#events.push({ id, lease: '', leaseUntil: 0, sentAt: undefined });
  }

  end(lease: string): void {
    if (!this.#open.delete(lease)) {
      return;
    }
    this.#byLease.delete(lease);
    this.onEnd();
  }

  extend(lease: string, leaseUntil: number): void {
    const event = this.#open.get(lease);
    if (event !== undefined) {
      event.leaseUntil = leaseUntil;
    }
  }

  /** Stops counting pushed messages as in flight once their leases have expired. */
  endDue(now: number): void {
    for (const { lease, leaseUntil } of [...this.#open.values()]) {
      if (leaseUntil <= now) {
        this.end(lease);
      }
    }
  }

  endAll(): void {
    for (const lease of [...this.#open.keys()]) {
      this.end(lease);
    }
  }

  /** The consumer's in-flight messages that pass `isWanted`, oldest first. */
  openWhere(isWanted: (event: SentEvent) => boolean): SentEvent[] {
    return [...this.#open.values()].filter(isWanted);
  }

  /**
   * The number of messages pushed to the consumer after message `id`. Undefined if `id` is unknown.
   */
  countAfter(id: string): number | undefined {
    const at = this.#events.findLastIndex((event) => event.id === id);
    return at < 0 ? undefined : this.#events.length - 1 - at;
  }

  /**
   * Forgets the messages pushed after message `id`, and returns the ones still in flight. `which`
   * picks the occurrence if `id` was sent twice.
   */
  takeAfter(id: string, which: 'first' | 'last'): SentEvent[] {
    const isIt = (event: SentEvent) => event.id === id;
    const at = which === 'first' ? this.#events.findIndex(isIt) : this.#events.findLastIndex(isIt);
    const after = this.#events.splice(at + 1);
    const open = after.filter(({ lease }) => this.#open.has(lease));
    for (const { lease } of open) {
      this.end(lease);
    }
    return open;
  }

  #forget(): void {
    const oldest = this.#events.length - limits.receiveMax;
    this.#events = this.#events.filter(
      (event, index) => index >= oldest || this.#open.has(event.lease),
    );
  }
}
