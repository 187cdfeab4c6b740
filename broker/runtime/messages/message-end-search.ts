import { streamOfEntry } from '../../../proto/log/encode-entries.ts';
import {
  Entry,
  type IKeptJob,
  type IResult,
  type ISettled,
  Outcome,
} from '../../../proto/log/protobuf-types.ts';
import { historyStartOf } from '../../core/log/history-start.ts';
import type { MessageEnd, MovedTo } from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { readNonMessages } from '../queries/time-sliced-reader.ts';
import { droppedReasons, listsMessage, movedToOf } from './message-event.ts';
import { readKeptAcks } from './read-kept-results.ts';

/** An acked, expired or dropped message, whose final log entry is needed. */
interface WantedEnd {
  readonly offset: number;
  /** Undefined if the message was pruned. */
  readonly queue: number | undefined;
  /** The final entry is at or after this offset. */
  readonly from: number;
}

interface FoundEnd {
  readonly queue: number;
  readonly end: MessageEnd;
  /** The date of the entry, in ms. */
  readonly at: number;
  readonly movedTo?: MovedTo | undefined;
  /** The facts of the message, if its ack has listed them. */
  readonly job?: IKeptJob;
  /** The ack had a result, which its queue has dropped. Only the history still has the entry. */
  readonly isResultGone?: boolean;
}

type EndingEntry = { readonly settled: ISettled; readonly at: number };

const blockEntries = 1_024;
/** A search stops when its results are this large. */
const resultBytesMax = 4 * 1024 * 1024;

/**
 * The lowest and highest offset of the messages that were ended by entries in one block of the log.
 */
type Span = { lowest: number; highest: number };

/**
 * Finds the entries that ended messages. Only kept results have an index, because one for all would
 * slow down every ack. A search remembers the span of each block of the log, so later searches skip
 * most blocks.
 */
export class MessageEndSearch {
  readonly #spans = new Map<number, Span>();

  /**
   * Returns the ends by message offset. `isPartial` is true if the search stopped early at its size
   * limit.
   */
  async find(source: QuerySource, wanted: readonly WantedEnd[]) {
    const found = new Map<number, FoundEnd>();
    let bytes = 0;
    for await (const [offset, one] of this.#ends(source, wanted, found)) {
      found.set(offset, one);
      bytes += one.end.result?.payload.length ?? 0;
      if (bytes >= resultBytesMax) {
        return { found, isPartial: true };
      }
    }
    return { found, isPartial: false };
  }

  /** Reads the kept results, and then the log block by block, until all ends are in `found`. */
  async *#ends(
    source: QuerySource,
    wanted: readonly WantedEnd[],
    found: ReadonlyMap<number, FoundEnd>,
  ): AsyncGenerator<[number, FoundEnd]> {
    const until = source.log.highWatermark;
    const offsets = wanted.map(({ offset }) => offset);
    for await (const { queue, job, result, at } of readKeptAcks(source, offsets)) {
      yield [job.offset ?? 0, { queue, job, at, end: ackedWith(result) }];
    }

    let left = wanted.filter(({ offset }) => !found.has(offset));
    let from = Math.max(historyStartOf(source.log), Math.min(...left.map((one) => one.from)));
    while (from < until && left.length > 0) {
      const block = Math.floor(from / blockEntries);
      const to = Math.min(until, (block + 1) * blockEntries);
      if (left.some((one) => one.from < to && this.#mayHold(block, one.offset))) {
        for await (const entry of this.#read(source, from, to)) {
          yield* endsIn(entry, left);
        }
        left = left.filter(({ offset }) => !found.has(offset));
      }
      from = to;
    }
  }

  #mayHold(block: number, offset: number): boolean {
    const span = this.#spans.get(block);
    return span === undefined || (span.lowest <= offset && offset <= span.highest);
  }

  /**
   * Reads the entries of [from, to) that ack, expire or drop messages. Remembers the span of a
   * whole block.
   */
  async *#read(source: QuerySource, from: number, to: number): AsyncGenerator<EndingEntry> {
    const span = { lowest: Number.POSITIVE_INFINITY, highest: -1 };
    for await (const { settled, timestamp } of entriesWithoutMessages(source, from, to)) {
      if (!settled || settled.outcome === Outcome.DEAD) {
        continue;
      }
      for (const offset of [...(settled.intervals ?? []), ...(settled.exceptions ?? [])]) {
        span.lowest = Math.min(span.lowest, offset);
        span.highest = Math.max(span.highest, offset);
      }
      yield { settled, at: timestamp ?? 0 };
    }
    if (to - from < blockEntries) {
      return;
    }
    const firstBlock = Math.floor(historyStartOf(source.log) / blockEntries);
    for (const block of this.#spans.keys()) {
      if (block < firstBlock) {
        this.#spans.delete(block);
      }
    }
    this.#spans.set(from / blockEntries, span);
  }
}

/** Reads the entries of [from, to) that are not messages, from memory where possible. */
async function* entriesWithoutMessages(source: QuerySource, from: number, to: number) {
  const cached: Uint8Array[] = [];
  let cachedFrom = to;
  for (; cachedFrom > from; cachedFrom--) {
    const bytes = source.cached(cachedFrom - 1);
    if (bytes === undefined) {
      break;
    }
    if (streamOfEntry(bytes) === 0) {
      cached.push(bytes);
    }
  }
  for (const bytes of cached) {
    await source.timeSlicer.giveWay();
    yield Entry.decode(bytes);
  }
  for await (const { entry } of readNonMessages(source, from, cachedFrom)) {
    yield entry;
  }
}

/** The wanted messages that an entry ends, by offset. */
function endsIn(
  { settled: entry, at }: EndingEntry,
  wanted: readonly WantedEnd[],
): [number, FoundEnd][] {
  const queue = entry.group ?? 0;
  const results = new Map(entry.results?.map((result) => [result.offset, result]));
  // An interval also covers the offsets of other queues, so it counts only if the message's queue
  // is known.
  const ended = wanted.filter(
    (one) =>
      results.has(one.offset) ||
      (one.queue === queue && listsMessage(entry, { offset: one.offset, isInOrder: true })),
  );
  return ended.map(({ offset }) => {
    const result = results.get(offset);
    const job = result && entry.kept?.find((one) => one.offset === offset);
    if (job) {
      return [offset, { queue, job, at, end: { state: 'acked' }, isResultGone: true }];
    }

    const end = result ? ackedWith(result) : endOfOutcome(entry.outcome ?? 0);
    return [offset, { queue, at, end, ...movedToOf(entry, offset) }];
  });
}

function ackedWith(result: IResult | undefined): MessageEnd {
  if (result === undefined) {
    return { state: 'acked' };
  }
  const { contentType, payload } = result;
  return {
    state: 'acked',
    result: { contentType: contentType ?? '', payload: payload ?? new Uint8Array() },
  };
}

export function endOfOutcome(outcome: number): MessageEnd {
  if (outcome === Outcome.ACKED) {
    return { state: 'acked' };
  }
  return outcome === Outcome.EXPIRED
    ? { state: 'expired' }
    : { state: 'dropped', reason: droppedReasons[outcome] };
}
