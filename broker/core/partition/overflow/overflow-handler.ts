import { Entry, type IMessage, Outcome } from '../../../../proto/log/protobuf-types.ts';
import type { EndingMessage } from '../../dispatch/leases/lease.ts';
import type { DeliveryCandidate } from '../../dispatch/next-offsets-buffer.ts';
import { messageSize } from '../../groups/data-partition-state.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import type { MessageAmount } from '../../groups/miscounted-group-rules.ts';
import type { OffsetRun } from '../../groups/offset-index.ts';
import type {
  InputOf,
  OverQuota,
  PublishMessage,
  RefusedOutcome,
} from '../input-and-effect-types.ts';
import { LeaderPart } from '../leader-part.ts';
import { settledEntry } from '../settle-entries.ts';
import { type BacklogLimit, liveAmountReplacedBy } from './backlog-limits.ts';

/** The most messages read at a time to find the oldest ones of a full group. */
const readMax = 500;
/** The most messages dropped at a time from groups that exceed their size limits. */
const sliceMax = 10_000;

/**
 * The backlog that a `$share` group with a connected member may have at a full quota, so that
 * delivery goes on.
 */
const passingBytes = 1024 * 1024;

interface Reading {
  readonly limited: BacklogLimit;
  /**
   * The offset up to which a full queue's backlog was cached when this read began. Used to detect a
   * stale read.
   */
  readonly after: number | undefined;
  readonly what: { readonly scanEnd: number } | readonly DeliveryCandidate[];
}

/**
 * Keeps drop-oldest groups within their size limits. A publish and the drops that it causes are
 * stored together. If the oldest messages must be read first, the publish waits.
 */
export class OverflowHandler extends LeaderPart {
  readonly #readings = new Map<number, Reading>();

  override restore(): void {
    this.leader.limited.restore();
    this.enforce();
  }

  override onOffered({ id }: DeliveryGroup): void {
    this.leader.limited.recordReturn(id);
  }

  override onGroupDefined(group: DeliveryGroup): void {
    this.leader.limited.defined(group);
  }

  override onGroupRemoved(group: number): void {
    this.leader.limited.removed(group);
  }

  /**
   * Stops the growth of the `$share` groups whose makers' quotas are full. Only these groups pay
   * under their id.
   */
  applyQuotas(full: OverQuota): void {
    for (const limited of this.leader.limited.values()) {
      const dispatcher = this.leader.dispatchers.get(limited.group.id);
      const waiting = this.leader.waitingFor(limited.group.id);
      const leastBytes = waiting.length || dispatcher?.leases.size ? passingBytes : 0;
      limited.stopGrowing(full.has(limited.group.id) ? leastBytes : undefined);
    }
  }

  /**
   * Whether the old messages that this publish would push out of full queues are loaded. If not,
   * starts the read.
   */
  isReadyFor(messages: readonly PublishMessage[]): boolean {
    let isReady = true;
    for (const [limited, more] of this.#amounts(messages)) {
      const over = limited.overBy(more);
      if (over === undefined) {
        continue;
      }
      const wanted = {
        count: Math.min(over.count, more.count),
        bytes: Math.min(over.bytes, more.bytes),
      };
      if (!limited.oldest.knows(wanted, this.#isFreeIn(limited)) && this.#read(limited)) {
        isReady = false;
      }
    }
    return isReady;
  }

  /**
   * Drops the oldest messages of overfull groups. A large excess goes in batches, one per commit.
   */
  enforce(): void {
    const { due } = this.leader.limited;
    let remaining = sliceMax;
    for (const limited of due) {
      if (remaining === 0) {
        return;
      }
      due.delete(limited);
      if (!this.leader.locks.isRemoving(limited.group.id)) {
        remaining -= this.#dropOldest(limited, remaining);
      }
    }
  }

  scanned({ group, run }: InputOf<'scanned'>): void {
    const reading = this.#endReading(group);
    if (reading === undefined || !('scanEnd' in reading.what)) {
      return;
    }
    const { limited, what } = reading;
    if (run === undefined) {
      limited.oldest.found([], Math.max(limited.oldest.unreadFrom ?? 0, what.scanEnd));
    } else if (this.#readRows(limited, run)) {
      return;
    }
    this.leader.limited.due.add(limited);
  }

  rowsRead({ group, rows }: InputOf<'rowsRead'>): void {
    const reading = this.#endReading(group);
    if (reading === undefined || 'scanEnd' in reading.what) {
      return;
    }
    const { limited, what: candidates } = reading;
    const sizes = new Map(
      rows.map(({ offset, bytes }) => [offset, messageSize(Entry.decode(bytes).message ?? {})]),
    );
    const readUntil = rows.at(-1)?.offset ?? Number.POSITIVE_INFINITY;
    const isFree = this.#isFreeIn(limited);
    const found: EndingMessage[] = [];
    let until = candidates.at(-1)!.offset + 1;
    for (const { offset, from } of candidates) {
      const size = sizes.get(offset);
      if (size === undefined && offset > readUntil) {
        until = from;
        break;
      }
      // A message without a row has ended. A leased one is reported when it returns.
      const isWaiting = limited.group.isWaitingInOrder(offset) && isFree(offset);
      if (size !== undefined && isWaiting) {
        found.push({ offset, from, size, isReturned: false });
      }
    }
    limited.oldest.found(found, until);
    this.leader.limited.due.add(limited);
  }

  /** The messages and bytes that a publish would add to each drop-oldest group. */
  #amounts(messages: readonly PublishMessage[]): Map<BacklogLimit, MessageAmount> {
    const amounts = new Map<BacklogLimit, MessageAmount>();
    for (const { message } of messages) {
      for (const limited of this.leader.limited.reachedBy(message)) {
        if (!limited.dropsOldest || this.leader.locks.isRemoving(limited.group.id)) {
          continue;
        }
        const { count, bytes } = amounts.get(limited) ?? { count: 0, bytes: 0 };
        amounts.set(limited, { count: count + 1, bytes: bytes + messageSize(message) });
      }
    }
    return amounts;
  }

  /** Drops up to `max` of the oldest messages of an overfull group, and returns how many. */
  #dropOldest(limited: BacklogLimit, max: number): number {
    if (!limited.dropsOldest || !limited.isOver) {
      return 0;
    }
    const dispatcher = this.leader.dispatcherOf(limited.group);
    const messages = limited.takeExcess(max, this.#isFreeIn(limited));
    // Appending marks the group as due again if it is still over its limit.
    if (messages.length > 0) {
      this.leader.endUnleased(
        dispatcher,
        messages,
        settledEntry(limited.group.id, Outcome.DROPPED_OVERFLOW, messages, ''),
      );
    } else if (limited.oldest.unreadFrom !== undefined) {
      this.#read(limited);
    }
    this.leader.dropIfIdle(dispatcher);
    return messages.length;
  }

  /**
   * Starts loading the next oldest messages, to drop them on overflow. Returns false if all are
   * loaded already.
   */
  #read(limited: BacklogLimit): boolean {
    const { group, oldest } = limited;
    if (!oldest.isReadable) {
      return true;
    }
    while (!this.#readings.has(group.id)) {
      const after = Math.max(oldest.unreadFrom ?? 0, group.cursor);
      const from = group.settled.endOfIntervalAt(after) ?? after;
      const run = this.leader.state.offsetIndex.after(group.id, from, readMax);
      if (run === undefined) {
        oldest.foundAll();
        this.leader.limited.due.add(limited);
        return false;
      }
      if (run === 'stored') {
        const scanEnd = this.leader.state.offsetIndex.storedUntil(group.id);
        this.#readings.set(group.id, { limited, after: oldest.unreadFrom, what: { scanEnd } });
        this.leader.scan(group.id, from, readMax, 'overflow');
      } else {
        this.#readRows(limited, run);
      }
    }
    return true;
  }

  /**
   * Requests the log entries of the messages at these offsets that are still unacked. False if
   * there are none.
   */
  #readRows(limited: BacklogLimit, { from, offsets }: OffsetRun): boolean {
    const { group, oldest } = limited;
    const candidates = offsets.map((offset, i) => ({
      offset,
      from: i === 0 ? from : offsets[i - 1]! + 1,
    }));
    // This includes leased messages, which may be released during the read.
    const waiting = candidates.filter(
      ({ offset }) => group.isWaitingInOrder(offset) && !oldest.hasPriority(offset),
    );
    if (waiting.length === 0) {
      oldest.found([], offsets.at(-1)! + 1);
      return false;
    }
    this.#readings.set(group.id, { limited, after: oldest.unreadFrom, what: waiting });
    const wanted = waiting.map(({ offset }) => offset);
    this.leader.rows(group.id, wanted, false, 'overflow');
    return true;
  }

  /**
   * Takes the finished read of a full queue's oldest messages. Undefined if a purge or a rebuild
   * made it obsolete.
   */
  #endReading(id: number): Reading | undefined {
    const reading = this.#readings.get(id);
    this.#readings.delete(id);
    const current = this.leader.limited.get(id);
    if (
      reading !== undefined &&
      reading.limited === current &&
      reading.after === current.oldest.unreadFrom
    ) {
      return reading;
    }
    if (current) {
      this.leader.limited.due.add(current);
    }
    return undefined;
  }

  #isFreeIn({ group }: BacklogLimit): (offset: number) => boolean {
    const dispatcher = this.leader.dispatchers.get(group.id);
    return (offset) =>
      !dispatcher?.isTaken(offset) && !this.leader.locks.isDeleting(group.id, offset);
  }
}

/** The refusal for a message that exceeds its queue's limits, if it does. */
export function limitRefusal(limited: BacklogLimit, message: IMessage): RefusedOutcome | undefined {
  const size = messageSize(message);
  const replaced = liveAmountReplacedBy(message);
  const more = { count: 1 - replaced.count, bytes: size - replaced.bytes };
  const { maxLength, maxBytes } = limited.group.definition;
  if (maxBytes > 0 && size > maxBytes) {
    return {
      refused: 'payload_too_large',
      detail: `It has ${size} bytes; the queue may hold ${maxBytes} (maxBytes).`,
    };
  }
  // A correction is refused instead of dropping another message.
  const over =
    limited.dropsOldest && !message.replaces?.isCorrected ? undefined : limited.overBy(more);
  if (over === undefined) {
    return undefined;
  }
  const detail =
    over.count > 0 ? `${maxLength} messages (maxLength).` : `${maxBytes} bytes (maxBytes).`;
  return { refused: 'queue_full', detail: `It may hold ${detail}` };
}
