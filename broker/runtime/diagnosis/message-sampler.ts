// The one reader of samples, for failed, waiting and running messages. It is throttled, and
// everything it does has a limit.

import { spreadIndexes } from '../../core/diagnosis/failures/failure-sample-types.ts';
import { traitsOf } from '../../core/diagnosis/traits/message-traits.ts';
import type { SampledSend } from '../../core/diagnosis/waits/waiting-and-running-sample.ts';
import { isPayloadDeleted } from '../../core/groups/deleted-payloads.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { belongsTo, historyFrom } from '../messages/scan-group-history.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { TimeSlicedReader } from '../queries/time-sliced-reader.ts';
import { movedDeadLettersOf } from './count-causes.ts';

/**
 * The most that one comparison reads. The partitions of a subscription divide it, and so do the
 * sets of a sample.
 */
export const samplerLimits = {
  messageBytes: 48 * 1024 * 1024,
  /** The length of all traits. */
  traitLength: 3_000_000,
  /** The log entries that are searched for a group's messages. */
  scanned: 200_000,
};

/** A range that is too long to be searched is seen through so many windows. */
const windowCount = 100;
/** A fair read takes its messages in so many passes. */
const passes = 10;

/** Some offsets of a range, and the estimated number of all that they stand for. */
interface Found {
  readonly offsets: readonly number[];
  readonly total: number;
}

/** `dueAt` is 0 unless the message was sent with a delay. */
export type ReadMessage = SampledSend & { readonly dueAt: number };

export class MessageSampler {
  readonly #source: QuerySource;
  readonly #group: DeliveryGroup;
  readonly #share: number;
  readonly #reader: TimeSlicedReader;
  #lengthLeft: number;

  /** `share` is this sampler's part of the limits, from 0 to 1. */
  constructor(source: QuerySource, group: DeliveryGroup, share: number) {
    this.#source = source;
    this.#group = group;
    this.#share = share;
    this.#reader = new TimeSlicedReader(source, share * samplerLimits.messageBytes);
    this.#lengthLeft = share * samplerLimits.traitLength;
  }

  /**
   * Reads messages in the order of the log, until a limit is reached. An offset is missing from the
   * result if it was not read. It maps to undefined if its message was deleted, or is not `isOwn`
   * and belongs to another subscription.
   */
  async read(offsets: readonly number[], isOwn = (_offset: number) => false) {
    const messages = new Map<number, ReadMessage | undefined>();
    if (this.#lengthLeft <= 0) {
      return messages;
    }
    for await (const { offset, entry } of this.#reader.entries(offsets)) {
      const { message, timestamp } = entry;
      const belongs =
        message && (isOwn(offset) || belongsTo(this.#source, this.#group, offset, message));
      const isRead = belongs && !this.#isDeleted(offset);
      const traits = isRead ? await this.#source.timeSlicer.finish(traitsOf(message)) : undefined;
      const times = { sentAt: timestamp ?? 0, dueAt: message?.dueAt ?? 0 };
      messages.set(offset, traits && { ...traits, ...times, priority: message?.lane ?? 0 });
      this.#lengthLeft -= traits ? traits.terms.length + traits.unread.join().length : 0;
      if (this.#lengthLeft <= 0) {
        break;
      }
    }
    return messages;
  }

  /** A dead letter that has lately moved still counts as a failure of its queue. */
  #isDeleted(offset: number): boolean {
    const group = this.#group;
    return (
      !group.isSubscription &&
      isPayloadDeleted(this.#source.log.state, group.id, offset) &&
      !movedDeadLettersOf(this.#source, group)?.letters.some((one) => one.offset === offset)
    );
  }

  /**
   * Like `read`, but in passes over all offsets. So a read that reaches a limit is still a fair
   * sample.
   */
  async readFairly(offsets: readonly number[], isOwn?: (offset: number) => boolean) {
    const messages = new Map<number, ReadMessage | undefined>();
    for (let pass = 0; pass < passes; pass++) {
      const own = offsets.filter((_, index) => index % passes === pass);
      for (const [offset, message] of await this.read(own, isOwn)) {
        messages.set(offset, message);
      }
    }
    return messages;
  }

  /**
   * The first offset of the group's history, from `lowest` on, whose entry was written at `time` or
   * later.
   */
  async offsetAt(time: number, lowest = historyFrom(this.#source, this.#group)): Promise<number> {
    let low = lowest;
    for (let high = this.#group.nextMatchFrom; low < high && !this.#reader.isUsedUp;) {
      const middle = Math.floor((low + high) / 2);
      const { value: row } = await this.#reader.entries([middle]).next();
      if ((row?.entry.timestamp ?? 0) < time) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Searches [from, until) with `offsetsIn`: all of it, or else windows that are spread over it.
   */
  async search(
    from: number,
    until: number,
    offsetsIn: (from: number, until: number) => Promise<number[]>,
  ) {
    const length = Math.max(0, until - from);
    const widthMax = Math.ceil((this.#share * samplerLimits.scanned) / windowCount);
    const windows = Math.ceil(length / widthMax);
    const offsets: number[] = [];
    let searched = 0;
    for (const index of spreadIndexes(windows, windowCount)) {
      const start = from + index * widthMax;
      const end = Math.min(until, start + widthMax);
      await this.#reader.giveWay();
      offsets.push(...(await offsetsIn(start, end)));
      searched += end - start;
    }
    return { offsets, total: (offsets.length * length) / Math.max(1, searched) } satisfies Found;
  }
}
