import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { budgetAdviceOf } from '../../../proto/shared/diagnosis/cluster/budget-advice.ts';
import { BrokerError } from '../broker-error.ts';

/**
 * The part of a budget that one user may take, of the bytes that the other users leave. So no user
 * can fill it.
 */
const userShare = 0.75;

/** A sum of bytes, in total and for each user. */
export class ByteTally {
  total = 0;
  readonly #byUser = new Map<string, number>();
  readonly #items = new Map<number, readonly [user: string, bytes: number]>();

  of(user: string): number {
    return this.#byUser.get(user) ?? 0;
  }

  add(user: string, bytes: number): void {
    const own = this.of(user) + bytes;
    this.total += bytes;
    if (own === 0) {
      this.#byUser.delete(user);
    } else {
      this.#byUser.set(user, own);
    }
  }

  /** Whether the user may have one more of `max` things, if the tally counts things. */
  hasShare(user: string, max: number): boolean {
    return this.of(user) < (max - this.total + this.of(user)) * userShare;
  }

  /** The user who has the most bytes, if that is more than `least`. */
  largest(least: number): string | undefined {
    const [user, bytes] = [...this.#byUser].reduce(
      (most, one) => (one[0] && one[1] > most[1] ? one : most),
      ['', least],
    );
    return bytes > least ? user : undefined;
  }

  /** Counts the bytes of an item, in place of its earlier bytes. */
  set(item: number, user: string, bytes: number): void {
    const [earlierUser, earlierBytes] = this.#items.get(item) ?? [user, 0];
    this.add(earlierUser, -earlierBytes);
    this.add(user, bytes);
    if (bytes === 0) {
      this.#items.delete(item);
    } else {
      this.#items.set(item, [user, bytes]);
    }
  }
}

/** A user who had no capacity for these bytes. */
export interface BudgetRefusal {
  readonly user: string;
  readonly bytes: number;
}

/** The memory that a node gives to one kind of thing. docs/limits.md lists the budgets. */
export class MemoryBudget extends ByteTally {
  readonly name: string;
  readonly bytesMax: number;
  /** The last refusal, until the node has recorded it. */
  refused: BudgetRefusal | undefined;
  readonly #stored: (() => ByteTally) | undefined;

  /** `stored` returns bytes that count too, and that are summed elsewhere. */
  constructor(name: string, bytesMax: number, stored?: () => ByteTally) {
    super();
    this.name = name;
    this.bytesMax = bytesMax;
    this.#stored = stored;
  }

  hasRoom(user: string, bytes = 0): boolean {
    return bytes <= this.roomOf(user);
  }

  /** Whether so much is in use that a user's share may be full. */
  get isShort(): boolean {
    return this.total > this.bytesMax * userShare;
  }

  /** The bytes that the user may still take. Negative if the user has more than the share. */
  roomOf(user: string): number {
    const stored = this.#stored?.();
    const own = this.of(user) + (stored?.of(user) ?? 0);
    const others = this.total + (stored?.total ?? 0) - own;
    return (this.bytesMax - others) * userShare - own;
  }

  /** Records that a user has no capacity for these bytes, and returns the error. */
  refuse(user: string, bytes: number, code: ErrorCode): BrokerError {
    this.refused = { user, bytes };
    const budget = `the node's memory budget "${this.name}" (${Math.round(this.bytesMax / 2 ** 20)} MiB)`;
    const detail = `The user's share of ${budget} is used up. ${budgetAdviceOf(this.name)}`;
    return new BrokerError(code, {
      detail,
      retryAfterMs: code === 'limit_reached' ? undefined : 250,
    });
  }

  /**
   * Takes bytes until the result is disposed. @throws BrokerError with this `code` if the user has
   * no capacity.
   */
  hold(user: string, bytes: number, code?: ErrorCode): BudgetReservation {
    const holding = new BudgetReservation(this, user);
    holding.take(bytes, code);
    return holding;
  }
}

/**
 * The bytes that one request or connection has in a budget. Disposing gives them all back, and ends
 * the counting.
 */
export class BudgetReservation implements Disposable {
  readonly #budget: MemoryBudget;
  readonly #user: string;
  #bytes: number | undefined = 0;

  constructor(budget: MemoryBudget, user: string) {
    this.#budget = budget;
    this.#user = user;
  }

  hasRoom(bytes = 0): boolean {
    return this.#budget.hasRoom(this.#user, bytes);
  }

  /** Takes more bytes. @throws BrokerError with this `code` if the user has no capacity. */
  take(bytes: number, code: ErrorCode = 'limit_reached'): void {
    if (bytes > 0 && !this.hasRoom(bytes)) {
      throw this.#budget.refuse(this.#user, bytes, code);
    }
    this.add(bytes);
  }

  /** Counts bytes without a check. A negative number gives bytes back. */
  add(bytes: number): void {
    if (this.#bytes === undefined) {
      return;
    }
    this.#bytes += bytes;
    this.#budget.add(this.#user, bytes);
  }

  [Symbol.dispose](): void {
    this.add(-(this.#bytes ?? 0));
    this.#bytes = undefined;
  }
}
