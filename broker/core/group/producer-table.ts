import { limits } from '../../../proto/limits.ts';
import type { IProducerState } from '../../../proto/log-messages.ts';

/** A range of one producer's consecutive sequence numbers, stored at consecutive log offsets. */
interface Run {
  firstSequence: number;
  lastSequence: number;
  firstOffset: number;
}

interface Producer {
  readonly fingerprint: number;
  /** The producer's recent ranges of sequence numbers with their offsets, oldest first. Never empty. */
  readonly runs: Run[];
}

export type SequenceVerdict =
  | { readonly kind: 'new' | 'stale' | 'unknown' }
  | { readonly kind: 'duplicate'; readonly offset: number };

/**
 * Maps each producer's recent sequence numbers to offsets, to detect retried publishes. Its size is limited, and the
 * oldest data is evicted first. It is part of the replicated state, so all replicas evict the same.
 */
export class ProducerTable {
  readonly #producers = new Map<string, Producer>(); // in the order of their last write
  #newest: Producer | undefined;
  readonly #max: number;

  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#producers.size;
  }

  fingerprint(producer: string): number | undefined {
    return this.#producers.get(producer)?.fingerprint;
  }

  /**
   * Classifies a sequence number as new, duplicate or stale. `unknown` means that the producer is not in the table and
   * does not start at 0.
   */
  judge(producer: string, sequence: number): SequenceVerdict {
    const known = this.#producers.get(producer);
    if (known === undefined) return { kind: sequence === 0 ? 'new' : 'unknown' };
    if (sequence > known.runs.at(-1)!.lastSequence) return { kind: 'new' };
    const run = known.runs.findLast((one) => sequence >= one.firstSequence && sequence <= one.lastSequence);
    return run ? { kind: 'duplicate', offset: run.firstOffset + sequence - run.firstSequence } : { kind: 'stale' };
  }

  record(producer: string, sequence: number, offset: number, fingerprint: number): void {
    const known = this.#producers.get(producer);
    if (known === undefined) {
      const runs = [{ firstSequence: sequence, lastSequence: sequence, firstOffset: offset }];
      this.#newest = { fingerprint, runs };
      this.#producers.set(producer, this.#newest);
      if (this.#producers.size > this.#max) this.#producers.delete(this.#producers.keys().next().value!);
      return;
    }
    extendRuns(known.runs, sequence, offset);
    if (known === this.#newest) return;
    this.#producers.delete(producer); // moves it to the end of the map
    this.#producers.set(producer, known);
    this.#newest = known;
  }

  encode(): IProducerState[] {
    return [...this.#producers].map(([producer, { fingerprint, runs }]) => ({
      producer,
      lastSequence: runs.at(-1)!.lastSequence,
      fingerprint,
      runs: runs.flatMap((run) => [run.firstSequence, run.lastSequence, run.firstOffset]),
    }));
  }

  restore(states: readonly IProducerState[]): void {
    this.#producers.clear();
    this.#newest = undefined;
    for (const state of states) {
      const flat = state.runs ?? [];
      const runs: Run[] = [];
      for (let i = 0; i < flat.length; i += 3) {
        runs.push({ firstSequence: flat[i]!, lastSequence: flat[i + 1]!, firstOffset: flat[i + 2]! });
      }
      this.#producers.set(state.producer ?? '', { fingerprint: state.fingerprint ?? 0, runs });
    }
  }
}

function extendRuns(runs: Run[], sequence: number, offset: number): void {
  const last = runs.at(-1)!;
  if (sequence === last.lastSequence + 1 && offset === last.firstOffset + (sequence - last.firstSequence)) {
    last.lastSequence = sequence;
    return;
  }
  runs.push({ firstSequence: sequence, lastSequence: sequence, firstOffset: offset });
  if (runs.length > limits.runsPerProducerMax) runs.shift();
}
