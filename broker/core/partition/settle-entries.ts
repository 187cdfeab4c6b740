import { type IEntry, type IKeptJob, Outcome } from '../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { EndingMessage, Lease } from '../dispatch/leases/lease.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { MessageResult } from './input-and-effect-types.ts';

/** A failed delivery. The message is requeued or becomes a dead letter. */
export interface FailedLease {
  readonly lease: Lease;
  /** The date at which the message is ready again, in ms. 0 means at once. */
  readonly dueAt: number;
  readonly reason: 'nacked' | 'lease_expired' | 'rejected' | 'resumed' | 'taken_back';
  readonly error: string;
  /** Whether this failed delivery is exempt from the message's limit of attempts. */
  readonly isFree?: boolean;
}

const byOffset = (a: EndingMessage, b: EndingMessage): number => a.offset - b.offset;

/**
 * The merged offset ranges of the messages, as flat pairs [from, to). Skips individually tracked
 * messages, such as requeued ones. `messages` must ascend.
 */
function intervalsOf(messages: readonly EndingMessage[]): number[] {
  const intervals: number[] = [];
  for (const { isReturned, from, offset } of messages) {
    if (isReturned) {
      continue;
    }
    if (intervals.length > 0 && intervals.at(-1) === from) {
      intervals[intervals.length - 1] = offset + 1;
    } else {
      intervals.push(from, offset + 1);
    }
  }
  return intervals;
}

/**
 * Builds the fields of a log entry that say which messages it acks or removes. `messages` must
 * ascend.
 */
export function settledFieldsOf(group: number, messages: readonly EndingMessage[], by: string) {
  return {
    group,
    intervals: intervalsOf(messages),
    exceptions: messages.filter(({ isReturned }) => isReturned).map(({ offset }) => offset),
    count: messages.length,
    bytes: sumOf(messages, ({ size }) => size),
    by,
  };
}

export function settledEntry(
  group: number,
  outcome: number,
  messages: readonly EndingMessage[],
  by: string,
): IEntry {
  const sorted = messages.toSorted(byOffset);
  return { settled: { ...settledFieldsOf(group, sorted, by), outcome } };
}

interface AckBatch {
  readonly leases: Lease[];
  readonly results: (MessageResult & { readonly offset: number })[];
  readonly kept: IKeptJob[];
  resultBytes: number;
}

/** The most bytes of results in one entry. */
const entryResultBytesMax = 1024 * 1024;

/** Collects the acks of one request into entries. */
export class AckCollector {
  readonly #batches: AckBatch[] = [];

  /** Adds an ack. With `job`, its result and its id outlast the history. */
  add(lease: Lease, result: MessageResult | undefined, job: IKeptJob | undefined): void {
    const bytes = result?.payload.length ?? 0;
    let batch = this.#batches.at(-1);
    if (batch === undefined || batch.resultBytes + bytes > entryResultBytesMax) {
      batch = { leases: [], results: [], kept: [], resultBytes: 0 };
      this.#batches.push(batch);
    }

    batch.leases.push(lease);
    batch.resultBytes += bytes;
    if (result !== undefined) {
      batch.results.push({ ...result, offset: lease.offset });
    }
    if (job !== undefined) {
      batch.kept.push(job);
    }
  }

  entries(
    group: number,
    by: string,
  ): { readonly entry: IEntry; readonly leases: readonly Lease[] }[] {
    return this.#batches.map(({ leases, results, kept }) => {
      const entry = settledEntry(group, Outcome.ACKED, leases, by);
      if (results.length > 0) {
        entry.settled!.results = results;
      }
      if (kept.length > 0) {
        entry.settled!.kept = kept;
      }
      return { entry, leases };
    });
  }
}

export function deadEntry(group: number, failed: readonly FailedLease[], by: string): IEntry {
  const sorted = failed.toSorted((a, b) => byOffset(a.lease, b.lease));
  const leases = sorted.map((item) => item.lease);
  const dead = sorted.map(({ lease, reason, error }) => ({
    offset: lease.offset,
    attempts: lease.attempt,
    size: lease.size,
    reason: reason === 'rejected' || reason === 'taken_back' ? reason : 'attempts_exhausted',
    // The reason `attempts_exhausted` would hide that the last lease ran out.
    error: error || (reason === 'lease_expired' ? reason : ''),
  }));
  return { settled: { ...settledFieldsOf(group, leases, by), outcome: Outcome.DEAD, dead } };
}

/** Builds the log entry that expires the messages, or dead-letters them if their group says so. */
export function expiredEntry(group: DeliveryGroup, messages: readonly EndingMessage[]): IEntry {
  const sorted = messages.toSorted(byOffset);
  const settled = settledFieldsOf(group.id, sorted, '');
  if (!group.definition.deadOnExpiry) {
    return { settled: { ...settled, outcome: Outcome.EXPIRED } };
  }

  const dead = sorted.map(({ offset, size }) => {
    const attempts = group.attemptsOfLive(offset) ?? 0;
    return { offset, attempts, size, reason: 'expired', error: '' };
  });
  return { settled: { ...settled, outcome: Outcome.DEAD, dead } };
}

/** A message that is being postponed. */
export interface PostponedMessage extends EndingMessage {
  readonly attempts: number;
  readonly dueAt: number;
  readonly ruleId: number;
}

/** Builds the log entry that postpones the messages. They must ascend. */
export function postponedEntry(group: number, postponed: readonly PostponedMessage[]): IEntry {
  const messages = postponed.map(({ offset, attempts, size, dueAt, ruleId }) => ({
    offset,
    attempts,
    size,
    dueAt,
    ruleId: ruleId || null,
  }));
  return { postponed: { group, intervals: intervalsOf(postponed), messages } };
}

export function returnedEntry(group: number, failed: readonly FailedLease[], by: string): IEntry {
  const sorted = failed.toSorted((a, b) => byOffset(a.lease, b.lease));
  const messages = sorted.map(({ lease, dueAt, reason, error, isFree }) => ({
    offset: lease.offset,
    attempts: isFree ? lease.attempt - 1 : lease.attempt,
    size: lease.size,
    dueAt,
    reason,
    error,
  }));
  const intervals = intervalsOf(sorted.map((item) => item.lease));
  return { returned: { group, intervals, messages, by } };
}
