import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { BacklogReader } from './backlog-reader.ts';
import type { DeliveryCandidate } from './next-offsets-buffer.ts';

/** How many of a group's oldest messages are read at a time to check them for expiry. */
const headCheckRows = 100;

/**
 * A running check for expired messages at the head of a group. It reads the scheduled messages,
 * then the requeued ones, and then the backlog, each up to the first message that has not expired.
 */
export class ExpiryScan {
  /**
   * The check's own reader of the backlog. Delivery has another, as it need not begin with the
   * oldest message.
   */
  backlog: BacklogReader;
  /** When the first of the remaining messages expires. */
  deadline = Number.POSITIVE_INFINITY;
  readonly #group: DeliveryGroup;
  #at: 'scheduled' | 'returned' | 'order' = 'scheduled';
  /** The offset from which the scheduled messages are not checked yet. */
  #scheduledFrom = 0;

  constructor(group: DeliveryGroup, backlog: BacklogReader) {
    this.#group = group;
    this.backlog = backlog;
  }

  /**
   * Picks the next messages to read. `rest` is 'stored' if their offsets must first be read from
   * the store.
   */
  pick(isTaken: (offset: number) => boolean): {
    picked: DeliveryCandidate[];
    rest: 'stored' | undefined;
  } {
    const picked = this.#at === 'scheduled' ? this.#pickScheduled(isTaken) : [];
    if (picked.length > 0) {
      return { picked, rest: undefined };
    }
    if (this.#at !== 'order') {
      this.backlog.pickReturned(picked, headCheckRows);
    }
    this.#at = picked.length > 0 ? 'returned' : 'order';
    return {
      picked,
      rest: picked.length > 0 ? undefined : this.backlog.pickInOrder(picked, headCheckRows),
    };
  }

  #pickScheduled(isTaken: (offset: number) => boolean): DeliveryCandidate[] {
    const { scheduled } = this.#group;
    const picked: DeliveryCandidate[] = [];
    for (
      let i = scheduled.indexFrom(this.#scheduledFrom);
      i < scheduled.count && picked.length < headCheckRows;
      i++
    ) {
      const offset = scheduled.offsetAt(i);
      this.#scheduledFrom = offset + 1;
      if (!isTaken(offset)) {
        picked.push({ offset, from: offset });
      }
    }
    return picked;
  }

  /** Takes back the picked messages that a read has not reached. */
  putBack(unread: readonly DeliveryCandidate[]): void {
    if (this.#at === 'scheduled') {
      this.#scheduledFrom = unread[0]?.offset ?? this.#scheduledFrom;
    } else {
      for (const candidate of unread) {
        this.backlog.putBack(candidate);
      }
    }
  }

  /**
   * Records the first message of a read that has not expired. Returns whether the check is over.
   */
  endsAt(offset: number, publishedAt: number): boolean {
    this.deadline = Math.min(this.deadline, this.#group.deadlineOf(offset, publishedAt));

    if (this.#at === 'order') {
      return true;
    }
    this.#at = this.#at === 'scheduled' ? 'returned' : 'order';
    return false;
  }
}
