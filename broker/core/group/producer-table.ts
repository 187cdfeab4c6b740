import { limits } from '../../../proto/limits.ts';
import type { IMessage, IProducerState } from '../../../proto/log-messages.ts';
import type { Tally } from '../memory/budget.ts';

/** A range of one producer's consecutive sequence numbers, stored at consecutive log offsets. */
interface Run {
  firstSequence: number;
  lastSequence: number;
  firstOffset: number;
}

interface Producer {
  readonly fingerprint: number;
  /** The user who sent last. It is not stored, so it is empty after a restore. */
  user: string;
  /** The producer's recent ranges of sequence numbers with their offsets, oldest first. Never empty. */
  readonly runs: Run[];
  /** The producer may still repeat the sequence numbers from here on, so they are not forgotten. */
  decidedBelow: number;
}

/** The value of `decidedBelow` for a producer that sends none. */
const allDecided = Number.POSITIVE_INFINITY;
/** The most ranges that the open requests of one producer can have: one per message. */
const openRunsMax = limits.openRequestsMax * limits.batchMessagesMax;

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
  #newestId = '';
  readonly #max: number;
  /** The number of ranges of all producers. */
  #runs = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#producers.size;
  }

  fingerprint(producer: string): number | undefined {
    return this.#producers.get(producer)?.fingerprint;
  }

  /** The number after the producer's last stored one, or 0 for an unknown producer. */
  nextSequence(producer: string): number {
    return (this.#producers.get(producer)?.runs.at(-1)?.lastSequence ?? -1) + 1;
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

  /** Remembers the offset of a stored message that has a producer. */
  record(offset: number, { producer: id, sequence, fingerprint, decidedBelow, publishedBy }: IMessage): void {
    let known = id === this.#newestId ? this.#newest : this.#producers.get(id!);
    known ??= { fingerprint: fingerprint ?? 0, user: '', runs: [], decidedBelow: allDecided };
    if (known !== this.#newest) {
      this.#producers.delete(id!); // Moves it to the end of the map.
      this.#producers.set(id!, known);
      this.#newest = known;
      this.#newestId = id!;
      known.user = publishedBy ?? '';
    }
    if (decidedBelow) known.decidedBelow = decidedBelow - 1;
    const last = known.runs.at(-1);
    const number = sequence ?? 0;
    if (last?.lastSequence === number - 1 && offset === last.firstOffset + (number - last.firstSequence)) {
      last.lastSequence = number;
    } else this.#addRun(known, { firstSequence: number, lastSequence: number, firstOffset: offset });
  }

  #addRun({ runs, decidedBelow }: Producer, run: Run): void {
    runs.push(run);
    this.#runs += 1;
    const mayForget = () => runs[0]!.lastSequence < decidedBelow || runs.length > openRunsMax;
    for (; runs.length > limits.runsPerProducerMax && mayForget(); this.#runs -= 1) runs.shift();
    const runsMax = Math.max(this.#max * limits.runsPerProducerMax, openRunsMax);
    while (this.#producers.size > this.#max || this.#runs > runsMax) {
      const [id, oldest] = this.#producers.entries().next().value!;
      this.#producers.delete(id);
      this.#runs -= oldest.runs.length;
    }
  }

  /** Adds each user's share of this table's heap to a tally. It counts twice, because a leader has a second table. */
  addBytesTo(tally: Pick<Tally, 'add'>): void {
    for (const [id, { user, runs }] of this.#producers) tally.add(user, id.length + 2 * (200 + 50 * runs.length));
  }

  encode(): IProducerState[] {
    return [...this.#producers].map(([producer, { fingerprint, runs, decidedBelow }]) => ({
      producer,
      lastSequence: runs.at(-1)!.lastSequence,
      fingerprint,
      runs: runs.flatMap((run) => [run.firstSequence, run.lastSequence, run.firstOffset]),
      ...(decidedBelow !== allDecided && { decidedBelow: decidedBelow + 1 }),
    }));
  }

  restore(states: readonly IProducerState[]): void {
    this.#producers.clear();
    this.#newest = undefined;
    this.#newestId = '';
    this.#runs = 0;
    for (const state of states) {
      const flat = state.runs ?? [];
      const runs: Run[] = [];
      for (let i = 0; i < flat.length; i += 3) {
        runs.push({ firstSequence: flat[i]!, lastSequence: flat[i + 1]!, firstOffset: flat[i + 2]! });
      }
      const decidedBelow = state.decidedBelow ? state.decidedBelow - 1 : allDecided;
      this.#producers.set(state.producer ?? '', { fingerprint: state.fingerprint ?? 0, user: '', runs, decidedBelow });
      this.#runs += runs.length;
    }
  }
}
