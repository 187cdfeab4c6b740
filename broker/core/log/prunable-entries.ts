import { IntervalSet } from '../packed/interval-set.ts';
import { ReleasedTopicRanges } from './released-topic-ranges.ts';

/** Learns which log entries a group no longer needs, so that they can be deleted from the store. */
export interface MessageEndObserver {
  /** Reports that a group no longer needs any of its messages in the offset range [from, to). */
  intervalEnded(group: number, from: number, to: number): void;
  messageEnded(offset: number): void;
  /**
   * Reports that the messages at offsets [from, to) were requeued or dead-lettered, and are now
   * tracked individually. Log entries in that range that a backfill or seek skipped can now be
   * deleted.
   */
  movedToExceptions(from: number, to: number): void;
  /**
   * Adds `change` to the number of dead letters whose reason is in this log entry. The entry is
   * kept until 0.
   */
  deadLetters(entryOffset: number, change: number): void;
}

/**
 * The log entries and indexes that one round of garbage collection deletes. Later garbage waits for
 * the next.
 */
export interface PruneBatch {
  readonly offsets: readonly number[];
  readonly intervals: readonly {
    readonly group: number;
    readonly from: number;
    readonly to: number;
  }[];
  readonly removedGroups: readonly RemovedGroup[];
  /**
   * Garbage collection deletes only log entries below this offset. The others wait until it
   * advances.
   */
  readonly floor: number;
}

/** A removed queue, subscription or topic whose index blocks are still stored. */
export interface RemovedGroup {
  readonly group: number;
  readonly hasRows: boolean;
}

/**
 * Collects unneeded log entries below the floor, the offset from which the log is kept whole. Later
 * entries wait until the floor advances. This state is not replicated, because each replica has its
 * own floor. Everything collected before a checkpoint is deleted before that checkpoint completes,
 * so a restart loses nothing.
 */
export class PrunableEntries implements MessageEndObserver {
  /** Log entries below this offset are kept only while they are needed. */
  floor = 0;
  /** The checkpoints to write until no stored one has the erased findings of an incident. */
  checkpointsOwed = 0;
  readonly #intervals = new Map<number, IntervalSet>();
  readonly #offsets: number[] = [];
  readonly #removedGroups: RemovedGroup[] = [];
  /**
   * Reference counts, by log offset. The entry that turns messages into dead letters also stores
   * why they failed. It is kept until the last of these dead letters is gone.
   */
  readonly #reasons = new Map<number, number>();
  /**
   * The most topic messages below the floor that may have become garbage since the last sweep.
   *
   * A topic and its subscriptions share one stored copy of a message. When one of them releases it,
   * another may still need it. So releases are only recorded, and a sweep checks the released
   * messages once sharedEnded ≥ max(sweepOffsets, sharedRows) or its timer is due. The count is not
   * stored. It starts infinite, which forces a sweep after a restart, unless the checkpoint shows
   * that the partition has only queues.
   */
  sharedEnded = Number.POSITIVE_INFINITY;
  /**
   * The offsets of the releases that `sharedEnded` counts. A sweep reads no others, unless that
   * count is infinite.
   */
  readonly released = new ReleasedTopicRanges();
  /**
   * The number of topic messages that the last garbage sweep kept because they were still needed.
   */
  sharedRows = 0;
  /**
   * Counts the messages that subscriptions release. They cannot be deleted yet, because others may
   * share them.
   */
  readonly shared: MessageEndObserver = {
    intervalEnded: (_group, from, to) => this.sharedRangeEnded(from, to),
    messageEnded: (offset) => this.sharedRangeEnded(offset, offset + 1),
    movedToExceptions: (from, to) => this.sharedRangeEnded(from, to),
    deadLetters: (entryOffset, change) => this.deadLetters(entryOffset, change),
  };

  intervalEnded(group: number, from: number, to: number): void {
    const end = Math.min(to, this.floor);
    if (from >= end) {
      return;
    }
    this.#intervals.getOrInsertComputed(group, () => new IntervalSet()).add(from, end);
  }

  messageEnded(offset: number): void {
    if (offset < this.floor) {
      this.#offsets.push(offset);
    }
  }

  /** Does nothing: requeuing or dead-lettering a queue's messages frees no log entries. */
  movedToExceptions(): void {}

  deadLetters(entryOffset: number, change: number): void {
    const count = (this.#reasons.get(entryOffset) ?? 0) + change;
    if (count > 0) {
      this.#reasons.set(entryOffset, count);
    } else {
      this.#reasons.delete(entryOffset);
      this.messageEnded(entryOffset);
    }
  }

  sharedRangeEnded(from: number, to: number): void {
    const end = Math.min(to, this.floor);
    if (from >= end) {
      return;
    }
    this.sharedEnded += end - from;
    this.released.add(from, end);
  }

  /**
   * Marks a deleted queue's index and messages as garbage. Topic messages are shared, so they stay.
   */
  removed(removed: RemovedGroup): void {
    this.#intervals.delete(removed.group);
    this.#removedGroups.push(removed);
  }

  /** Records that findings were removed. A store keeps its last two checkpoints. */
  findingsErased(): void {
    this.checkpointsOwed = 2;
  }

  /** Whether the entry at this offset holds the reason of a dead letter. */
  isReason(offset: number): boolean {
    return this.#reasons.has(offset);
  }

  get isEmpty(): boolean {
    return (
      this.#intervals.size === 0 && this.#offsets.length === 0 && this.#removedGroups.length === 0
    );
  }

  /**
   * The most log entries that are marked for deletion. Infinite after a removal, whose size is
   * unknown.
   */
  get count(): number {
    if (this.#removedGroups.length > 0) {
      return Number.POSITIVE_INFINITY;
    }
    let count = this.#offsets.length;
    for (const set of this.#intervals.values()) {
      for (const [from, to] of set) {
        count += to - from;
      }
    }
    return count;
  }

  /** Returns the log entries and indexes marked for deletion so far, and clears the marks. */
  take(): PruneBatch {
    const intervals = [...this.#intervals].flatMap(([group, set]) =>
      [...set].map(([from, to]) => ({ group, from, to })),
    );
    this.#intervals.clear();
    this.checkpointsOwed = Math.max(0, this.checkpointsOwed - 1);
    const offsets = this.#offsets.splice(0).sort((a, b) => a - b);
    return { offsets, intervals, removedGroups: this.#removedGroups.splice(0), floor: this.floor };
  }
}
