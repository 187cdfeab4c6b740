import type { MemoryReservation } from '../core/dispatch/leases/lease.ts';
import { MemoryBudget } from '../core/memory/memory-budget.ts';
import { type After, withinTime } from './time/clock.ts';

// In this file, "capacity" is free memory in a user's share of a budget. node-memory.ts explains
// the budgets as a whole.

/**
 * Small responses may exceed a user's share by `reserve`, so that they pass large ones that wait.
 */
const small = { bytes: 64 * 1024, reserve: 32 * 1024 * 1024 };
/** How long a call waits for capacity if it has no wait of its own. */
const capacityWaitMs = 25_000;

/** A connection on which responses are written. */
export interface ResponseReader {
  /** Closes the connection if it has responses to read, and has read nothing for too long. */
  closeIfStalled(now: number): void;
}

interface Wait {
  readonly bytes: number;
  admit(): void;
}

/**
 * A budget for bytes that are on their way to clients. Calls wait for its capacity in order, with
 * one queue per user.
 */
export class BlockingMemoryBudget extends MemoryBudget {
  readonly readers = new Set<ResponseReader>();
  /** The number of this node's receives that wait at a leader on another node. */
  forwarded = 0;
  readonly #lines = new Map<string, Set<Wait>>();
  readonly #after: After;

  constructor(name: string, bytesMax: number, after: After) {
    super(name, bytesMax);
    this.#after = after;
  }

  /** Whether any call waits for capacity. */
  get isAwaited(): boolean {
    return this.#lines.size > 0;
  }

  /** Begins an empty reservation. */
  open(user: string): Reservation {
    return new Reservation(this, user);
  }

  /**
   * Whether the user may take more bytes. Any capacity is enough, so that a response larger than
   * the share gets through.
   */
  admits(user: string, bytes: number): boolean {
    return bytes <= small.bytes ? !this.isOverdrawn(user) : this.hasRoom(user, 1);
  }

  /** Whether the user has no capacity even for small responses. */
  isOverdrawn(user: string): boolean {
    return !this.hasRoom(user, -small.reserve);
  }

  override add(user: string, bytes: number): void {
    super.add(user, bytes);
    if (bytes < 0 && this.isAwaited) {
      this.#admitWaiting();
    }
  }

  /**
   * Calls `wait.admit` when the wait is next. Resolves with undefined if the time is up
   * or `signal` aborts.
   */
  inLine(user: string, wait: Wait, waitMs: number, signal: AbortSignal): Promise<true | undefined> {
    const join = (callback: (isAdmitted: true) => void) => {
      const admit = () => {
        callback(true);
        wait.admit();
      };
      const waiter = { bytes: wait.bytes, admit };
      const line = this.#lines.getOrInsertComputed(user, () => new Set());
      line.add(waiter);
      return () => line.delete(waiter) && line.size === 0 && this.#lines.delete(user);
    };
    return withinTime(this.#after, waitMs, join, signal);
  }

  /** Closes the connections that read nothing, while their memory is needed. */
  tick(now: number): void {
    if (!this.isAwaited && !this.isShort) {
      return;
    }
    for (const reader of this.readers) {
      reader.closeIfStalled(now);
    }
  }

  #admitWaiting(): void {
    for (const [user, line] of this.#lines) {
      for (const wait of line) {
        if (!this.admits(user, wait.bytes)) {
          break;
        }
        wait.admit();
      }
    }
  }
}

/**
 * The reserved memory of one call in a `BlockingMemoryBudget`. Disposing gives it back, and ends
 * the counting.
 */
export class Reservation implements MemoryReservation, Disposable {
  /** Called when the call begins to wait for capacity. */
  onWait: (() => void) | undefined;
  readonly #budget: BlockingMemoryBudget;
  readonly #user: string;
  #bytes = 0;
  /** The bytes that were waited for. `reserve` does not give them back. */
  #awaited = 0;
  #isDisposed = false;
  #isForwarded = false;

  constructor(budget: BlockingMemoryBudget, user: string) {
    this.#budget = budget;
    this.#user = user;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Begins another reservation for the same call. */
  another(): Reservation {
    const other = new Reservation(this.#budget, this.#user);
    other.onWait = this.onWait;
    return other;
  }

  reserve(bytes: number): number {
    const more = bytes - this.#bytes;
    if (more <= 0 || this.#budget.admits(this.#user, more)) {
      this.resize(Math.max(bytes, this.#awaited));
    }
    return this.#bytes;
  }

  /** Sets the size without a check, for bytes that exist already. */
  resize(bytes: number): void {
    const more = bytes - this.#bytes;
    if (more === 0 || this.#isDisposed) {
      return;
    }
    this.#bytes = bytes;
    this.#budget.add(this.#user, more);
  }

  /**
   * Reserves bytes, and waits for them up to `waitMs` if necessary. Resolves with false if `signal`
   * aborts first. Rejects with `too_many_requests` when the time is up.
   */
  async wait(bytes: number, signal: AbortSignal, waitMs = capacityWaitMs): Promise<boolean> {
    const admit = () => {
      this.#awaited = bytes;
      this.resize(bytes);
    };
    if (this.reserve(bytes) >= bytes) {
      admit();
    } else {
      this.onWait?.();
      const isAdmitted = await this.#budget.inLine(this.#user, { bytes, admit }, waitMs, signal);
      if (!isAdmitted && !signal.aborted) {
        throw this.#budget.refuse(this.#user, 1, 'too_many_requests');
      }
    }
    return !signal.aborted;
  }

  /**
   * Returns the most bytes that a leader on another node may send for this receive.
   *
   * That leader cannot reserve memory here when it picks a message. Nor can the receive reserve
   * memory beforehand, because thousands of receives may wait for a long time and get nothing. So
   * the free memory is only offered, and divided among the receives that wait at other nodes: the
   * first is offered all of it, the second half, the third a third. If one message then goes to all
   * of them, only those with a large enough offer get it, and together they fit. The others learn
   * its size, reserve that much, and ask again.
   */
  offer(): number {
    this.#isForwarded = true;
    this.#budget.forwarded += 1;
    const freeBytes = Math.max(0, this.#budget.roomOf(this.#user));
    return this.#bytes + Math.floor(freeBytes / this.#budget.forwarded);
  }

  [Symbol.dispose](): void {
    this.resize(0);
    if (this.#isForwarded && !this.#isDisposed) {
      this.#budget.forwarded -= 1;
    }
    this.#isDisposed = true;
  }
}
