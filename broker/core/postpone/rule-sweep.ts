import { BacklogReader } from '../dispatch/backlog-reader.ts';
import type { DeliveryCandidate } from '../dispatch/next-offsets-buffer.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { OffsetIndex } from '../groups/offset-index.ts';
import { postponedFrom } from './postponed-state-lookups.ts';

/**
 * Why a sweep runs. It begins with the messages that are postponed already.
 *
 * - `begin`: the rule is new, and takes over those that it matches.
 * - `resume`: the leader is new, and the one before may not have finished that.
 * - `redate`: the time to live has changed, so all of them need new due times.
 */
export type SweepPurpose = 'begin' | 'resume' | 'redate';

/**
 * Walks once through the messages that a rule of postponement covers, and then follows the new
 * ones.
 */
export class RuleSweep {
  readonly purpose: SweepPurpose;
  /** The reader of the messages that wait in log order. */
  readonly backlog: BacklogReader;
  /** Whether a batch is being read, or its entry is not committed yet. */
  isBusy = false;
  /** Whether the sweep has passed all messages that are older than the rule. */
  hasCaughtUp = false;
  readonly #group: DeliveryGroup;
  /** The offset from which the postponed messages are not picked yet. */
  #postponedFrom: number | undefined;
  /** The offset from which the requeued messages are not picked yet. */
  #returnedFrom: number | undefined = 0;
  /** The offsets of the messages that have become ready since the sweep began. */
  readonly #readyAgain = new Set<number>();
  #batch: DeliveryCandidate[] = [];

  constructor(group: DeliveryGroup, offsetIndex: OffsetIndex, purpose: SweepPurpose) {
    this.#group = group;
    this.purpose = purpose;
    this.backlog = new BacklogReader(group, offsetIndex, () => false);

    const { id, kind } = group.postponeRule!;
    const postponed = group.scheduled.postponed + group.returned.postponed;
    const untested = purpose === 'resume' ? postponed - group.countOfRule(id) : postponed;
    const hasWork = untested > 0 && (kind !== 'undo' || purpose === 'redate');
    this.#postponedFrom = hasWork ? 0 : undefined;
  }

  /** Whether the present batch has postponed messages. */
  get isAtPostponed(): boolean {
    return this.#postponedFrom !== undefined;
  }

  addReady(offset: number): void {
    this.#readyAgain.add(offset);
  }

  /**
   * The next messages to test, ascending. `stored` means that their offsets must first be read from
   * the store.
   */
  batch(size: number): readonly DeliveryCandidate[] | 'stored' {
    if (this.#batch.length > 0) {
      return this.#batch;
    }
    const offsets =
      this.#nextPostponed(size) ?? this.#nextReturned(size) ?? this.#nextReadyAgain(size / 2);
    this.#batch = offsets.map((offset) => ({ offset, from: offset }));
    if (this.#returnedFrom !== undefined) {
      return this.#batch;
    }
    const rest = this.backlog.pickInOrder(this.#batch, size);
    if (this.#batch.length === 0 && rest === 'stored') {
      return rest;
    }
    const hasOlder = this.#batch.some(({ offset }) => this.#isOlderBacklog(offset));
    if (!hasOlder && rest === undefined) {
      this.hasCaughtUp = true;
    }
    return this.#batch;
  }

  /** Forgets the messages of the batch up to this offset. A read may end before the batch does. */
  tested(upTo: number): void {
    this.#batch = this.#batch.filter(({ offset }) => offset > upTo);
  }

  #isOlderBacklog(offset: number): boolean {
    return offset < this.#group.postponeRule!.offset && this.#group.isWaitingInOrder(offset);
  }

  #nextPostponed(size: number): number[] | undefined {
    if (this.#postponedFrom === undefined) {
      return undefined;
    }
    const offsets = postponedFrom(this.#group, this.#postponedFrom, size);
    this.#postponedFrom = offsetAfter(offsets);
    return offsets.length > 0 ? offsets : undefined;
  }

  #nextReturned(size: number): number[] | undefined {
    if (this.#returnedFrom === undefined) {
      return undefined;
    }
    const { returned } = this.#group;
    const first = returned.indexFrom(this.#returnedFrom);
    const length = Math.min(size, returned.count - first);
    const offsets = Array.from({ length }, (_, index) => returned.offsetAt(first + index));
    this.#returnedFrom = offsetAfter(offsets);
    return offsets.length > 0 ? offsets : undefined;
  }

  #nextReadyAgain(size: number): number[] {
    const offsets: number[] = [];
    for (const offset of this.#readyAgain) {
      this.#readyAgain.delete(offset);
      if (offsets.push(offset) >= size) {
        break;
      }
    }
    return offsets;
  }
}

const offsetAfter = (offsets: readonly number[]) =>
  offsets.length === 0 ? undefined : offsets.at(-1)! + 1;
