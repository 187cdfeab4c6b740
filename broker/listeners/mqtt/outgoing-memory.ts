import type { BudgetReservation, MemoryBudget } from '../../core/memory/memory-budget.ts';
import type { BlockingMemoryBudget } from '../../runtime/blocking-memory-budget.ts';
import type { ClientStats } from './client-stats.ts';
import { heapBytes } from './mqtt-limits.ts';

/** A page or a packet up to this size is sent even while the user's share is used up. */
export const smallBytes = 16 * 1024;
/**
 * The time that a client has to take some of its messages while memory is short. Unsent bytes add
 * to it.
 */
const patience = { ms: 10_000, bytesPerMs: 32 };
export const budgetFullText = `The user's share of the node's memory budget "outgoing" is used up.`;
export const budgetWaitText = `Large messages wait. ${budgetFullText}`;

type Messages = readonly { readonly payload: Uint8Array; readonly headers: readonly Header[] }[];
type Header = Readonly<Record<'name' | 'value', string>>;

/** The memory that messages take while they wait for a client. */
export function memoryOf(messages: Messages): number {
  let bytes = 0;
  for (const { payload, headers } of messages) {
    bytes += heapBytes.queued + payload.length;
    for (const { name, value } of headers) {
      bytes += name.length + value.length;
    }
  }
  return bytes;
}

interface Waiter {
  readonly bytes: number;
  /** Whether the client has capacity, besides the bytes that earlier waiters are about to read. */
  mayRead(granted: number): boolean;
  resolve(): void;
}

/** The pages that wait for memory in each budget, oldest first. */
const lines = new WeakMap<MemoryBudget, Set<Waiter>>();
const wakeMs = 25;

/** Ends as many waits as the free memory allows, so that the clients do not all read at once. */
function wake(line: Set<Waiter>): void {
  let granted = 0;
  for (const waiter of line) {
    if (!waiter.mayRead(granted)) {
      continue;
    }
    line.delete(waiter);
    waiter.resolve();
    granted += waiter.bytes;
  }
  if (line.size > 0) {
    setTimeout(wake, wakeMs, line).unref();
  }
}

/**
 * One client's part of the budget `outgoing`. The clients of a user take turns while the user's
 * share is used up.
 */
export class OutgoingMemory implements Disposable {
  readonly #budget: BlockingMemoryBudget;
  readonly #user: string;
  readonly #holding: BudgetReservation;
  readonly #line: Set<Waiter>;
  readonly #counts: Pick<ClientStats, 'recordProblem'>;
  #bytes = 0;
  /** Since when the client has taken none of its messages. */
  #stalledSince: number | undefined;
  #isDisposed = false;

  constructor(
    budget: BlockingMemoryBudget,
    user: string,
    counts: Pick<ClientStats, 'recordProblem'>,
  ) {
    this.#budget = budget;
    this.#user = user;
    this.#holding = budget.hold(user, 0);
    this.#line = lines.getOrInsertComputed(budget, () => new Set());
    this.#counts = counts;
  }

  /** Whether any client waits for capacity in the budget. */
  get isAwaited(): boolean {
    return this.#line.size > 0 || this.#budget.isAwaited;
  }

  get isShort(): boolean {
    return !this.#holding.hasRoom();
  }

  /** Whether the user has used up even the reserve for small packets. */
  get isOverdrawn(): boolean {
    return this.#budget.isOverdrawn(this.#user);
  }

  /**
   * Whether the client holds memory while its user's share is full, or while another client waits.
   */
  get holdsNeededMemory(): boolean {
    return this.#bytes >= smallBytes && (this.isShort || this.isAwaited);
  }

  /** Counts bytes without a check. A negative number gives bytes back. */
  add(bytes: number): void {
    this.#bytes += bytes;
    this.#holding.add(bytes);
    if (bytes < 0) {
      this.#stalledSince = undefined;
    }
  }

  /**
   * Undefined if the client may keep these messages. Otherwise the caller drops them, waits, and
   * reads them again.
   */
  waitFor(messages: Messages): Promise<void> | undefined {
    const bytes = this.isShort ? memoryOf(messages) : 0;
    if (bytes <= smallBytes || this.#isDisposed) {
      return undefined;
    }
    this.#counts.recordProblem(budgetWaitText);
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#line.add({
      bytes,
      resolve,
      mayRead: (granted) => this.#isDisposed || this.#holding.hasRoom(granted),
    });
    if (this.#line.size === 1) {
      setTimeout(wake, wakeMs, this.#line).unref();
    }
    return promise;
  }

  /**
   * Whether the client holds memory that is short, and has taken nothing for too long. Call it
   * regularly.
   */
  isOverdue(now: number, unsentBytes: number): boolean {
    if (this.#bytes <= smallBytes) {
      return false;
    }
    this.#stalledSince ??= now;
    return (
      now - this.#stalledSince > patience.ms + unsentBytes / patience.bytesPerMs && this.isShort
    );
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    this.#holding[Symbol.dispose]();
  }
}
