import type { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { ActionSink } from './dispatch-context.ts';
import type { MemoryReservation, WaitingConsumer } from './leases/lease.ts';

/** The bytes that a delivery takes beside its payload, key and headers, roughly. */
const envelopeBytes = 300;
/**
 * A read of up to `small` bytes gets its reservation afterwards, before the leases start. No read
 * should exceed `max`.
 */
const readBytes = { small: 64 * 1024, max: 8 * 1024 * 1024 };
/** How long messages stay for a consumer of another node that is reserving memory for them. */
const keptMs = 50;

/** The memory that messages of these sizes need on their way to a consumer. */
export const memoryFor = (bytes: number, count: number): number => bytes + count * envelopeBytes;

/**
 * The reservation of a consumer of another node. Its node has named the size, and only that node
 * can enlarge it.
 */
export const fixedReservation = (bytes: number): MemoryReservation => ({
  isFixed: true,
  reserve: () => bytes,
});

/**
 * Shares a group's messages among its waiting consumers, as far as their nodes have memory for
 * them. A consumer without memory for its first message is sent away to reserve it.
 */
export class ReceiveMemoryAllocator {
  readonly #waiters: HighChurnMap<number, WaitingConsumer>;
  readonly #act: ActionSink;
  /** The consumers that have reserved memory for the running read. */
  #readFor: WaitingConsumer[] = [];
  /**
   * The number of consumers of other nodes that were sent away and are expected back by
   * `#keptUntil`.
   */
  #expected = 0;
  #keptUntil = 0;

  constructor(waiters: HighChurnMap<number, WaitingConsumer>, act: ActionSink) {
    this.#waiters = waiters;
    this.#act = act;
  }

  /**
   * Whether messages stay for consumers that were sent away. Otherwise one message would send all
   * consumers away.
   */
  isKeeping(now: number): boolean {
    // The second comparison is for a clock that was set back.
    if (this.#expected > 0 && (now >= this.#keptUntil || now < this.#keptUntil - 2 * keptMs)) {
      this.#expected = 0;
    }
    return this.#expected > 0;
  }

  /**
   * Adds a waiting consumer. One that comes back with a reservation gets its position at the front
   * again.
   */
  add(waiter: WaitingConsumer): void {
    const others = waiter.hasReserved ? [...this.#waiters.values()] : [];
    if (waiter.hasReserved) {
      this.#expected = Math.max(0, this.#expected - 1);
      this.#waiters.clear();
    }
    this.#waiters.set(waiter.id, waiter);
    for (const other of others) {
      this.#waiters.set(other.id, other);
    }
  }

  /** The consumers that may get messages now, in their order. */
  served(now: number): WaitingConsumer[] {
    const all = [...this.#waiters.values()];
    return this.isKeeping(now)
      ? all.filter((waiter) => waiter.hasReserved || this.#readFor.includes(waiter))
      : all;
  }

  /** Whether a read of so many messages of the group is small, judged by their average size. */
  isSmallRead({ live, liveBytes }: DeliveryGroup, count: number): boolean {
    return count * liveBytes <= readBytes.small * live;
  }

  /**
   * Reserves memory for `count` unread messages of the group's average size. Returns how many of
   * them fit.
   */
  reserveForRead(
    group: DeliveryGroup,
    waiters: readonly WaitingConsumer[],
    count: number,
    now: number,
  ): number {
    const size = Math.ceil(group.liveBytes / group.live);
    const sizes = new Array<number>(Math.min(count, Math.ceil(readBytes.max / size))).fill(size);
    return this.share(waiters, sizes, now, (waiter) => this.#readFor.push(waiter));
  }

  /** Frees the memory of the consumers that got nothing from the read, and wait on. */
  endRead(): void {
    if (this.#readFor.length === 0) {
      return;
    }
    for (const waiter of this.#readFor.splice(0)) {
      if (this.#waiters.has(waiter.id)) {
        waiter.room?.reserve(0);
      }
    }
  }

  /**
   * Shares messages of these sizes evenly, and calls `give` with each range. Returns the number of
   * messages given.
   */
  share(
    waiters: readonly WaitingConsumer[],
    sizes: readonly number[],
    now: number,
    give: (waiter: WaitingConsumer, from: number, to: number) => void,
  ): number {
    let given = 0;
    let left = sizes.length;
    for (const [at, waiter] of waiters.entries()) {
      if (left <= 0) {
        break;
      }
      const due = Math.min(waiter.max, Math.ceil(left / (waiters.length - at)));
      const bytes = memoryFor(bytesBetween(sizes, given, given + due), due);
      const freeBytes = waiter.room?.reserve(bytes) ?? bytes;
      const count = freeBytes >= bytes ? due : countWithin(sizes, given, freeBytes);
      if (count > 0) {
        give(waiter, given, given + count);
      } else {
        this.#sendToReserve(waiter, bytes, now);
      }
      given += count;
      left -= count === 0 && waiter.room?.isFixed ? due : count;
    }
    return given;
  }

  #sendToReserve(waiter: WaitingConsumer, bytes: number, now: number): void {
    this.#waiters.delete(waiter.id);
    this.#act({ type: 'sendToReserve', waiter, neededBytes: bytes });
    // A consumer of this node has no memory now, so the messages go to the others at once.
    if (!waiter.room?.isFixed) {
      return;
    }
    this.#expected += 1;
    this.#keptUntil = now + keptMs;
    this.#act({ type: 'pumpAt', at: this.#keptUntil });
  }
}

function bytesBetween(sizes: readonly number[], from: number, to: number): number {
  let sum = 0;
  for (let at = from; at < to; at++) {
    sum += sizes[at]!;
  }
  return sum;
}

/**
 * The number of messages from index `from` on that fit into the reservation. Not all of them fit.
 */
function countWithin(sizes: readonly number[], from: number, freeBytes: number): number {
  let count = 0;
  for (
    let bytes = sizes[from]!;
    memoryFor(bytes, count + 1) <= freeBytes;
    bytes += sizes[from + count]!
  ) {
    count += 1;
  }
  return count;
}
