import type { EndObserver } from './delivery-group.ts';
import { IntervalSet } from './interval-set.ts';

/** The garbage at one instant. Later garbage belongs to the next round. */
export interface GarbageRound {
  readonly offsets: readonly number[];
  readonly intervals: readonly { readonly group: number; readonly from: number; readonly to: number }[];
  readonly removedGroups: readonly RemovedGroup[];
  /** The round deletes only rows below this floor. The others are handled when the floor advances. */
  readonly floor: number;
}

/** A removed queue, subscription or topic whose index blocks are still stored. */
export interface RemovedGroup {
  readonly group: number;
  readonly hasRows: boolean;
}

/**
 * Collects rows below the floor that can be deleted. Rows above the floor are handled when the floor advances. This is
 * not part of the fold, because each replica has its own floor. Everything collected before a checkpoint is deleted
 * before that checkpoint completes, so a restart loses nothing.
 */
export class Garbage implements EndObserver {
  /** Rows below this offset are kept only while they are needed. */
  floor = 0;
  readonly #intervals = new Map<number, IntervalSet>();
  readonly #offsets: number[] = [];
  readonly #removedGroups: RemovedGroup[] = [];
  /** The number of dead letters whose reason is in the entry at each offset. */
  readonly #reasons = new Map<number, number>();
  /**
   * The number of offsets below the floor that ended in subscriptions or topics since the last sweep. Others may still
   * need these rows. There are no reference counts: an occasional sweep checks all shared rows. The count starts
   * infinite because a restart loses it, which forces a first sweep.
   */
  sharedEnded = Number.POSITIVE_INFINITY;
  /** The number of shared rows that the last sweep kept. */
  sharedRows = 0;
  /** The observer for subscriptions, whose rows are shared. */
  readonly shared: EndObserver = {
    intervalEnded: (_group, from, to) => this.sharedRangeEnded(from, to),
    messageEnded: (offset) => this.sharedRangeEnded(offset, offset + 1),
    movedToExceptions: (from, to) => this.sharedRangeEnded(from, to),
    deadLetters: (entryOffset, change) => this.deadLetters(entryOffset, change),
  };

  intervalEnded(group: number, from: number, to: number): void {
    const end = Math.min(to, this.floor);
    if (from >= end) return;
    const intervals = this.#intervals.get(group) ?? new IntervalSet();
    this.#intervals.set(group, intervals);
    intervals.add(from, end);
  }

  messageEnded(offset: number): void {
    if (offset < this.floor) this.#offsets.push(offset);
  }

  /** Does nothing, because a queue never skips any of its rows. */
  movedToExceptions(): void {}

  deadLetters(entryOffset: number, change: number): void {
    const count = (this.#reasons.get(entryOffset) ?? 0) + change;
    if (count > 0) this.#reasons.set(entryOffset, count);
    else {
      this.#reasons.delete(entryOffset);
      this.messageEnded(entryOffset);
    }
  }

  sharedRangeEnded(from: number, to: number): void {
    this.sharedEnded += Math.max(0, Math.min(to, this.floor) - from);
  }

  /** Marks an index for deletion, and a queue's rows. The rows of a subscription or topic are shared, and stay. */
  removed(removed: RemovedGroup): void {
    this.#intervals.delete(removed.group);
    this.#removedGroups.push(removed);
  }

  /** Whether the entry at this offset holds the reason of a dead letter. */
  isReason(offset: number): boolean {
    return this.#reasons.has(offset);
  }

  get isEmpty(): boolean {
    return this.#intervals.size === 0 && this.#offsets.length === 0 && this.#removedGroups.length === 0;
  }

  /** Removes and returns all garbage collected so far. */
  take(): GarbageRound {
    const intervals = [...this.#intervals].flatMap(([group, set]) =>
      [...set].map(([from, to]) => ({ group, from, to })),
    );
    this.#intervals.clear();
    const offsets = this.#offsets.splice(0).sort((a, b) => a - b);
    return { offsets, intervals, removedGroups: this.#removedGroups.splice(0), floor: this.floor };
  }
}
