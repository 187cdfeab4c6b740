import { limits } from '../../../../proto/limits.ts';
import type { Delivery } from '../../../router/router.ts';

export interface SentEvent {
  readonly id: string;
  readonly lease: string;
  /** The end of the lease. All times in this file use the monotonic clock. */
  leaseUntil: number;
  /** When the event's last byte was passed to the operating system. Until then the consumer cannot have all of it. */
  sentAt: number | undefined;
}

/** The number of settled events that are remembered, because `Last-Event-ID` may name one of them. */
const endedMax = 2 * limits.receiveMax;

/**
 * The events written to one consumer, in order. An event is open until it is settled at this node or its lease expires.
 */
export class SentEvents {
  /** Called when an open event is settled or expires. */
  onEnd = () => {};
  #events: SentEvent[] = [];
  readonly #open = new Map<string, SentEvent>();
  readonly #byLease: Map<string, SentEvents>;

  /** `byLease` is shared by all streams of a listener, so that a settle call finds the stream of each lease. */
  constructor(byLease: Map<string, SentEvents>) {
    this.#byLease = byLease;
  }

  /** The number of open events. */
  get open(): number {
    return this.#open.size;
  }

  add({ id, lease, leaseUntil }: Pick<Delivery, 'id' | 'lease' | 'leaseUntil'>): SentEvent {
    const event: SentEvent = { id, lease, leaseUntil, sentAt: undefined };
    this.#events.push(event);
    this.#open.set(lease, event);
    this.#byLease.set(lease, this);
    if (this.#events.length > this.#open.size + endedMax) this.#forget();
    return event;
  }

  end(lease: string): void {
    if (!this.#open.delete(lease)) return;
    this.#byLease.delete(lease);
    this.onEnd();
  }

  extend(lease: string, leaseUntil: number): void {
    const event = this.#open.get(lease);
    if (event !== undefined) event.leaseUntil = leaseUntil;
  }

  /** Ends the events whose leases have expired. */
  endDue(now: number): void {
    for (const { lease, leaseUntil } of [...this.#open.values()]) if (leaseUntil <= now) this.end(lease);
  }

  endAll(): void {
    for (const lease of [...this.#open.keys()]) this.end(lease);
  }

  /** The open events that match, oldest first. */
  openWhere(isWanted: (event: SentEvent) => boolean): SentEvent[] {
    return [...this.#open.values()].filter(isWanted);
  }

  /** The number of events written after the event `id`. Undefined if `id` is unknown. */
  countAfter(id: string): number | undefined {
    const at = this.#events.findLastIndex((event) => event.id === id);
    return at < 0 ? undefined : this.#events.length - 1 - at;
  }

  /** Removes the events after `id` and returns the open ones. `which` picks the occurrence if `id` was written twice. */
  takeAfter(id: string, which: 'first' | 'last'): SentEvent[] {
    const isIt = (event: SentEvent) => event.id === id;
    const at = which === 'first' ? this.#events.findIndex(isIt) : this.#events.findLastIndex(isIt);
    const after = this.#events.splice(at + 1);
    const open = after.filter(({ lease }) => this.#open.has(lease));
    for (const { lease } of open) this.end(lease);
    return open;
  }

  #forget(): void {
    const oldest = this.#events.length - limits.receiveMax;
    this.#events = this.#events.filter((event, index) => index >= oldest || this.#open.has(event.lease));
  }
}
