import { limits } from '../../../proto/limits.ts';
import type { IMessage, IProducerState } from '../../../proto/log-messages.ts';
import { PackedProducers, type Producer, type Run } from './packed-producers.ts';

/** The value of `decidedBelow` for a producer that sends none. */
const allDecided = Number.POSITIVE_INFINITY;
/** The most ranges that the open requests of one producer can have: one per message. */
const openRunsMax = limits.openRequestsMax * limits.batchMessagesMax;
/** The most producers that stay unpacked. Packing takes time, and a busy producer changes with each message. */
const recentMaxDefault = 128;

export type SequenceVerdict =
  | { readonly kind: 'new' | 'stale' | 'unknown' }
  | { readonly kind: 'duplicate'; readonly offset: number };

/**
 * Maps each producer's recent sequence numbers to offsets, to detect retried publishes. Its size is limited, and the
 * oldest data is evicted first. It is part of the replicated state, so all replicas evict the same. Only the most
 * recent producers take heap. The others are packed, which changes no answer and no checkpoint.
 */
export class ProducerTable {
  /** The producers that wrote last, in the order of their last write. */
  readonly #recent = new Map<string, Producer>();
  /** The other producers, in the same order. All of them are older than the recent ones. */
  #packed = new PackedProducers();
  #newest: Producer | undefined;
  #newestId = '';
  readonly #max: number;
  readonly #recentMax: number;
  /** The number of ranges of all producers. */
  #runs = 0;

  constructor(max: number, recentMax = recentMaxDefault) {
    this.#max = max;
    this.#recentMax = recentMax;
  }

  get size(): number {
    return this.#recent.size + this.#packed.size;
  }

  /** The memory that the table takes outside the heap. */
  get packedBytes(): number {
    return this.#packed.memoryBytes;
  }

  #get(producer: string): Producer | undefined {
    return this.#recent.get(producer) ?? this.#packed.get(producer);
  }

  fingerprint(producer: string): number | undefined {
    return this.#get(producer)?.fingerprint;
  }

  /** The number after the producer's last stored one, or 0 for an unknown producer. */
  nextSequence(producer: string): number {
    return (this.#get(producer)?.runs.at(-1)?.lastSequence ?? -1) + 1;
  }

  /**
   * Classifies a sequence number as new, duplicate or stale. `unknown` means that the producer is not in the table and
   * does not start at 0.
   */
  judge(producer: string, sequence: number): SequenceVerdict {
    const known = this.#get(producer);
    if (known === undefined) return { kind: sequence === 0 ? 'new' : 'unknown' };
    if (sequence > known.runs.at(-1)!.lastSequence) return { kind: 'new' };
    const run = known.runs.findLast((one) => sequence >= one.firstSequence && sequence <= one.lastSequence);
    return run ? { kind: 'duplicate', offset: run.firstOffset + sequence - run.firstSequence } : { kind: 'stale' };
  }

  /** Remembers the offset of a stored message that has a producer. */
  record(offset: number, { producer: id, sequence, fingerprint, decidedBelow }: IMessage): void {
    let known = id === this.#newestId ? this.#newest : (this.#recent.get(id!) ?? this.#packed.take(id!));
    known ??= { fingerprint: fingerprint ?? 0, runs: [], decidedBelow: allDecided };
    if (known !== this.#newest) {
      this.#makeNewest(id!, known);
      this.#newest = known;
      this.#newestId = id!;
    }
    if (decidedBelow) known.decidedBelow = decidedBelow - 1;
    const last = known.runs.at(-1);
    const number = sequence ?? 0;
    if (last?.lastSequence === number - 1 && offset === last.firstOffset + (number - last.firstSequence)) {
      last.lastSequence = number;
    } else this.#addRun(known, { firstSequence: number, lastSequence: number, firstOffset: offset });
  }

  /** Puts a producer at the end of the recent ones, and packs the oldest of them if there are too many. */
  #makeNewest(id: string, producer: Producer): void {
    this.#recent.delete(id);
    this.#recent.set(id, producer);
    if (this.#recent.size > this.#recentMax) this.#packed.add(...this.#takeOldestRecent());
  }

  #takeOldestRecent(): [string, Producer] {
    const oldest = this.#recent.entries().next().value!;
    this.#recent.delete(oldest[0]);
    return oldest;
  }

  #addRun({ runs, decidedBelow }: Producer, run: Run): void {
    runs.push(run);
    this.#runs += 1;
    const mayForget = () => runs[0]!.lastSequence < decidedBelow || runs.length > openRunsMax;
    for (; runs.length > limits.runsPerProducerMax && mayForget(); this.#runs -= 1) runs.shift();
    const runsMax = Math.max(this.#max * limits.runsPerProducerMax, openRunsMax);
    while (this.size > this.#max || this.#runs > runsMax) {
      const oldest = this.#packed.takeOldest() ?? this.#takeOldestRecent()[1];
      this.#runs -= oldest.runs.length;
    }
  }

  encode(): IProducerState[] {
    return [...this.#packed, ...this.#recent].map(([producer, { fingerprint, runs, decidedBelow }]) => ({
      producer,
      lastSequence: runs.at(-1)!.lastSequence,
      fingerprint,
      runs: runs.flatMap((run) => [run.firstSequence, run.lastSequence, run.firstOffset]),
      ...(decidedBelow !== allDecided && { decidedBelow: decidedBelow + 1 }),
    }));
  }

  restore(states: readonly IProducerState[]): void {
    const producers = states.map((state): [string, Producer] => [state.producer ?? '', producerOf(state)]);
    const recent = producers.splice(Math.max(0, producers.length - this.#recentMax));
    const runs = states.reduce((sum, state) => sum + (state.runs?.length ?? 0) / 3, 0);
    this.#load(PackedProducers.of(producers), recent, runs);
  }

  /** Replaces the contents with a copy of another table's. This is much faster than `encode` and `restore`. */
  copyFrom(other: ProducerTable): void {
    const recent = Array.from(other.#recent, ([id, one]): [string, Producer] => {
      return [id, { ...one, runs: one.runs.map((run) => ({ ...run })) }];
    });
    this.#load(other.#packed.copy(), recent, other.#runs);
  }

  #load(packed: PackedProducers, recent: readonly [string, Producer][], runs: number): void {
    this.#packed = packed;
    this.#recent.clear();
    for (const [id, producer] of recent) this.#recent.set(id, producer);
    this.#newest = undefined;
    this.#newestId = '';
    this.#runs = runs;
  }
}

function producerOf(state: IProducerState): Producer {
  const flat = state.runs ?? [];
  const runs: Run[] = [];
  for (let i = 0; i < flat.length; i += 3) {
    runs.push({ firstSequence: flat[i]!, lastSequence: flat[i + 1]!, firstOffset: flat[i + 2]! });
  }
  const decidedBelow = state.decidedBelow ? state.decidedBelow - 1 : allDecided;
  return { fingerprint: state.fingerprint ?? 0, runs, decidedBelow };
}
