import { assert } from '../assert.ts';
import { EndedIntervals } from '../packed/interval-set.ts';
import type { ExpiringMessage } from './expiry-set.ts';
import { type LifetimeKind, MessageLifetimes } from './message-lifetimes.ts';
import { MessageStateTable, type StateRow, type StateRowDetails } from './message-state-table.ts';
import type { StateSize } from './state-size-metrics.ts';

export const stateTableKinds = ['returned', 'scheduled', 'retrying', 'dead'] as const;
export type StateTableKind = (typeof stateTableKinds)[number];

/**
 * The per-message state of a group: requeued, scheduled, dead, expired and dropped messages, and
 * expiry times. Each set exists only while it has members, so an idle queue stays small.
 */
export class GroupStateTables {
  returned: MessageStateTable | undefined;
  scheduled: MessageStateTable | undefined;
  retrying: MessageStateTable | undefined;
  dead: MessageStateTable | undefined;
  ended: EndedIntervals | undefined;
  expiries: MessageLifetimes | undefined;

  /**
   * Adds a message. `failedAt` is the offset of the entry that returned it, if a delivery failed.
   */
  add(kind: StateTableKind, offset: number, details: StateRowDetails, failedAt?: number): void {
    this[kind] ??= new MessageStateTable();
    this[kind].add(offset, details);
    if (kind === 'scheduled' && failedAt) {
      this.add('retrying', offset, { ...details, at: failedAt });
    }
  }

  remove(kind: StateTableKind, offset: number): StateRow {
    const set = this[kind];
    assert(set !== undefined, `offset ${offset} is not ${kind}`);
    const removed = set.remove(offset);
    if (set.count === 0) {
      this[kind] = undefined;
    }
    if (kind === 'scheduled' && this.retrying?.has(offset)) {
      this.remove('retrying', offset);
    }
    return removed;
  }

  /** Adds messages whose offsets ascend. In a large set, this is much faster than adding each. */
  addAll(kind: StateTableKind, stateRows: readonly StateRow[]): void {
    if (stateRows.length === 0) {
      return;
    }
    this[kind] ??= new MessageStateTable();
    this[kind].addAll(stateRows);
  }

  /** Removes those of the ascending offsets that are in the set, and returns their messages. */
  removeAll(kind: StateTableKind, offsets: readonly number[]): StateRow[] {
    const set = this[kind];
    if (set === undefined) {
      return [];
    }
    const removed = set.removeAll(offsets.filter((offset) => set.has(offset)));
    if (set.isEmpty) {
      this[kind] = undefined;
    }
    if (kind === 'scheduled') {
      this.removeAll('retrying', offsets);
    }
    return removed;
  }

  /**
   * Makes scheduled or staged messages ready for delivery, by the entry at `entryOffset`. `offsets`
   * must ascend.
   */
  makeReady(kind: 'scheduled' | 'returned', offsets: readonly number[], entryOffset: number): void {
    const ready = this.#takeAll(kind, offsets).map((message) => {
      const { offset, attempts, size, isPostponed, ruleId = 0 } = message;
      return { offset, attempts, size, ruleId, at: isPostponed ? entryOffset : 0 };
    });
    this.addAll('returned', ready);
  }

  /** Stages postponed messages. They keep their flags and due times. `offsets` must ascend. */
  stage(offsets: readonly number[]): void {
    this.addAll('returned', this.#takeAll('scheduled', offsets));
  }

  #takeAll(kind: StateTableKind, offsets: readonly number[]): StateRow[] {
    const taken = this.removeAll(kind, offsets);
    assert(taken.length === offsets.length, `an offset from ${offsets[0]} on is not ${kind}`);
    return taken;
  }

  recordEnd(from: number, to: number, outcome: number): void {
    this.ended ??= new EndedIntervals();
    this.ended.add(from, to, outcome);
  }

  forgetEnd(offset: number): void {
    this.ended?.remove(offset);
    if (this.ended?.count === 0) {
      this.ended = undefined;
    }
  }

  trimEnds(below: number): void {
    this.ended?.trim(below);
    if (this.ended?.count === 0) {
      this.ended = undefined;
    }
  }

  setTime(kind: LifetimeKind, row: ExpiringMessage): void {
    this.expiries ??= new MessageLifetimes();
    this.expiries.add(kind, row);
  }

  forgetDeadlines(from: number, to: number): void {
    this.expiries?.remove(from, to);
    if (this.expiries?.isEmpty) {
      this.expiries = undefined;
    }
  }

  addSize(size: StateSize): void {
    const { returned, scheduled, retrying, dead, ended, expiries } = this;
    for (const set of [returned, scheduled, dead]) {
      size.exceptions += set?.count ?? 0;
    }
    size.intervals += ended?.count ?? 0;
    size.deadlines += expiries?.count ?? 0;
    for (const set of [returned, scheduled, retrying, dead, ended, expiries]) {
      size.packedBytes += set?.memoryBytes ?? 0;
    }
  }
}
