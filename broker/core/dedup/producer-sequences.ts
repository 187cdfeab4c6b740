import { limits } from '../../../proto/limits.ts';
import type { IMessage } from '../../../proto/log/protobuf-types.ts';
import type { ProducerHistory } from './packed-producers.ts';

/** The value of `decidedBelow` for a producer that sends none. */
export const allDecided = Number.POSITIVE_INFINITY;
/** The most ranges that the open requests of one producer can have: one per message. */
export const openRunsMax = limits.openRequestsMax * limits.batchMessagesMax;
/**
 * The most producers of a table that stay in the heap. Packing takes time, and a busy producer
 * changes with each message.
 */
export const recentMaxDefault = 128;

export type SequenceVerdict =
  | { readonly kind: 'new' | 'stale' | 'unknown' }
  | { readonly kind: 'duplicate'; readonly offset: number };

/** Maps each producer's recent sequence numbers to offsets, to detect retried publishes. */
export abstract class ProducerSequences {
  /** Finds a producer. The caller must not change it. */
  abstract get(id: string): ProducerHistory | undefined;

  /** Remembers the offset of a message that has a producer. */
  abstract record(offset: number, message: IMessage): void;

  fingerprint(producer: string): number | undefined {
    return this.get(producer)?.fingerprint;
  }

  /** The number after the producer's last stored one, or 0 for an unknown producer. */
  nextSequence(producer: string): number {
    return (this.get(producer)?.runs.at(-1)?.lastSequence ?? -1) + 1;
  }

  /**
   * Classifies a sequence number as new, duplicate or stale. `unknown` means that the producer is
   * not in the table and does not start at 0.
   */
  judge(producer: string, sequence: number): SequenceVerdict {
    const known = this.get(producer);
    if (known === undefined) {
      return { kind: sequence === 0 ? 'new' : 'unknown' };
    }
    if (sequence > known.runs.at(-1)!.lastSequence) {
      return { kind: 'new' };
    }
    const run = known.runs.findLast(
      (one) => sequence >= one.firstSequence && sequence <= one.lastSequence,
    );
    return run
      ? { kind: 'duplicate', offset: run.firstOffset + sequence - run.firstSequence }
      : { kind: 'stale' };
  }
}

export function newProducer({ fingerprint }: IMessage): ProducerHistory {
  return { fingerprint: fingerprint ?? 0, runs: [], decidedBelow: allDecided };
}

/**
 * Adds a message to its producer's ranges. Returns whether it began a new range. A producer that
 * says which numbers it will not repeat keeps `decidedKept` ranges, and all that it may still
 * repeat.
 */
export function addSequence(
  producer: ProducerHistory,
  offset: number,
  message: IMessage,
  decidedKept: number,
): boolean {
  if (message.decidedBelow) {
    producer.decidedBelow = message.decidedBelow - 1;
  }
  const { runs, decidedBelow } = producer;
  const last = runs.at(-1);
  const number = message.sequence ?? 0;
  if (
    last?.lastSequence === number - 1 &&
    offset === last.firstOffset + (number - last.firstSequence)
  ) {
    last.lastSequence = number;
    return false;
  }
  runs.push({ firstSequence: number, lastSequence: number, firstOffset: offset });
  const kept = decidedBelow === allDecided ? limits.runsPerProducerMax : decidedKept;
  while (
    runs.length > kept &&
    (runs[0]!.lastSequence < decidedBelow || runs.length > openRunsMax)
  ) {
    runs.shift();
  }
  return true;
}
