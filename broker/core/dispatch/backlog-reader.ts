import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { OffsetIndex, OffsetRun } from '../groups/offset-index.ts';
import { passedOverMax } from '../groups/order/delivery-lane.ts';
import { type DeliveryCandidate, NextOffsetsBuffer } from './next-offsets-buffer.ts';

/** The most message offsets that one read of the message index returns. */
export const scanLimit = 1_000;

/**
 * Walks through the ready messages of a group, oldest first. It picks each once, unless it is put
 * back.
 */
export class BacklogReader {
  readonly #group: DeliveryGroup;
  readonly #offsetIndex: OffsetIndex;
  readonly #skips: (offset: number) => boolean;
  // Every message below this offset has ended, was picked or skipped, is in a state table or is
  // in `#released`.
  #position: number;
  #returnedFrom = 0;
  readonly #released: DeliveryCandidate[] = [];
  readonly #window = new NextOffsetsBuffer();
  /**
   * Where the stored index of message offsets ended when its scan began. The scan may miss blocks
   * stored since.
   */
  #scanEnd = 0;

  /** Creates a reader of a group's backlog. `skips` leaves out messages, such as leased ones. */
  constructor(group: DeliveryGroup, offsetIndex: OffsetIndex, skips: (offset: number) => boolean) {
    this.#group = group;
    this.#offsetIndex = offsetIndex;
    this.#skips = skips;
    this.#position = group.cursor;
  }

  get hasReleased(): boolean {
    return this.#released.length > 0;
  }

  /**
   * Adds requeued messages to the batch `picked`, up to a length of `wanted`. Never overtakes a
   * running seek.
   */
  pickReturned(picked: DeliveryCandidate[], wanted: number): void {
    const { returned, seek } = this.#group;
    const first = returned.indexFrom(this.#returnedFrom);
    for (let i = first; i < returned.count && picked.length < wanted; i++) {
      const offset = returned.offsetAt(i);
      if (seek !== undefined && offset >= seek.next) {
        return;
      }
      this.#returnedFrom = offset + 1;
      if (!this.#skips(offset)) {
        picked.push({ offset, from: offset });
      }
    }
  }

  /**
   * Like `pickReturned`, but passes over some messages. They keep their position for the next
   * `pickReturned`.
   */
  pickReturnedExcept(
    passesOver: (offset: number) => boolean,
    picked: DeliveryCandidate[],
    wanted: number,
  ): void {
    const { returned, seek } = this.#group;
    const first = returned.indexFrom(this.#returnedFrom);
    const end = Math.min(returned.count, first + passedOverMax);
    for (let i = first; i < end && picked.length < wanted; i++) {
      const offset = returned.offsetAt(i);
      if (seek !== undefined && offset >= seek.next) {
        return;
      }
      if (!this.#skips(offset) && !passesOver(offset)) {
        picked.push({ offset, from: offset });
      }
    }
  }

  /**
   * Fills the batch `picked` from the ordinary backlog, up to a length of `wanted`, and sorts it by
   * offset. Returns 'stored' if the next message offsets must first be read from the store.
   */
  pickInOrder(picked: DeliveryCandidate[], wanted: number): 'stored' | undefined {
    this.#pickReleased(picked, wanted);
    const isMixed = picked.length > 0;
    const rest = this.#pickNew(picked, wanted);
    if (isMixed) {
      picked.sort((a, b) => a.offset - b.offset);
    }
    return rest;
  }

  /**
   * Records that a read of the stored index of message offsets begins, and returns the offset to
   * read from.
   */
  beginScan(): number {
    this.#scanEnd = this.#offsetIndex.storedUntil(this.#group.id);
    return this.#window.left > 0 ? this.#window.end : this.#position;
  }

  scanned(run: OffsetRun | undefined): void {
    if (run !== undefined) {
      this.#window.add(run);
    } else if (this.#window.left > 0) {
      this.#window.nothingBelow(this.#scanEnd);
    } else {
      this.#position = Math.max(this.#position, this.#scanEnd);
    }
  }

  /** Rewinds the search for requeued messages, so that the one at this offset is picked. */
  returned(offset: number): void {
    this.#returnedFrom = Math.min(this.#returnedFrom, offset);
  }

  /**
   * Returns a message that was picked for delivery to the backlog, so that it can be picked again.
   */
  putBack({ offset, from }: DeliveryCandidate): void {
    if (this.#group.returned.has(offset)) {
      this.returned(offset);
    } else if (offset < this.#position && this.#group.isWaitingInOrder(offset)) {
      const before = this.#released.findLastIndex((other) => other.offset <= offset);
      if (this.#released[before]?.offset !== offset) {
        this.#released.splice(before + 1, 0, { offset, from });
      }
    }
  }

  #pickReleased(picked: DeliveryCandidate[], wanted: number): void {
    let scanned = 0;
    for (const candidate of this.#released) {
      if (picked.length >= wanted) {
        break;
      }
      scanned += 1;
      if (this.#isWanted(candidate)) {
        picked.push(candidate);
      }
    }
    this.#released.splice(0, scanned);
  }

  #pickNew(picked: DeliveryCandidate[], wanted: number): 'stored' | undefined {
    while (picked.length < wanted) {
      if (this.#window.left === 0) {
        this.#skipSettled();
        const next = this.#offsetIndex.after(this.#group.id, this.#position, scanLimit);
        if (next === 'stored' || next === undefined) {
          return next;
        }
        this.#window.add(next);
      } else if (picked.length === 0 && this.#isShort(wanted)) {
        return 'stored';
      }
      this.#takeFromWindow(picked, wanted);
    }
    return undefined;
  }

  /**
   * Whether too few message offsets are buffered, so that more should be loaded from the index
   * before reading.
   */
  #isShort(wanted: number): boolean {
    if (this.#window.left >= wanted) {
      return false;
    }
    return this.#window.end < this.#offsetIndex.storedUntil(this.#group.id);
  }

  #skipSettled(): void {
    const { cursor, settled } = this.#group;
    const position = Math.max(this.#position, cursor);
    this.#position = settled.endOfIntervalAt(position) ?? position;
  }

  #takeFromWindow(picked: DeliveryCandidate[], wanted: number): void {
    while (picked.length < wanted) {
      const candidate = this.#window.take();
      if (candidate === undefined) {
        return;
      }
      this.#position = candidate.offset + 1;
      if (this.#isWanted(candidate)) {
        picked.push(candidate);
      }
    }
  }

  #isWanted({ offset }: DeliveryCandidate): boolean {
    return this.#group.isWaitingInOrder(offset) && !this.#skips(offset);
  }
}
