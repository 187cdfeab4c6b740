import { limits } from '../../../proto/limits.ts';
import type { IMessage, IProducerState } from '../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import {
  PackedProducers,
  type ProducerHistory,
  producerBytesOf,
  runBytes,
  type SequenceRun,
} from './packed-producers.ts';
import {
  addSequence,
  allDecided,
  newProducer,
  openRunsMax,
  ProducerSequences,
  recentMaxDefault,
} from './producer-sequences.ts';

/**
 * Under a limit in bytes, a producer that says which numbers it will not repeat keeps so many of
 * their ranges.
 */
const decidedRunsKept = 4;

/**
 * The producers of a partition's committed messages. The size is limited, and the oldest producer
 * is evicted first. The table is part of the replicated state, so all replicas evict the same. Only
 * the most recent producers take heap. The others are packed, which changes no response and no
 * checkpoint.
 */
export class ProducerTable extends ProducerSequences {
  /** The producers that wrote last, in the order of their last write. */
  readonly #recent = new Map<string, ProducerHistory>();
  /** The other producers, in the same order. All of them are older than the recent ones. */
  #packed = new PackedProducers();
  #newest: ProducerHistory | undefined;
  #newestId = '';
  readonly #max: number;
  readonly #recentMax: number;
  /** The number of ranges of all producers. */
  #runs = 0;
  /**
   * The size that all producers would have if they were packed. It is the same on every replica.
   */
  #bytes = 0;
  #bytesMax: number | undefined;

  constructor(max: number, recentMax = recentMaxDefault) {
    super();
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

  get bytes(): number {
    return this.#bytes;
  }

  /** Limits `bytes` from now on, and evicts the oldest producers beyond it. */
  limitBytes(bytesMax: number): void {
    this.#bytesMax = bytesMax;
    this.#evict();
  }

  get(id: string): ProducerHistory | undefined {
    return this.#recent.get(id) ?? this.#packed.get(id);
  }

  record(offset: number, message: IMessage): void {
    const id = message.producer!;
    let known =
      id === this.#newestId ? this.#newest : (this.#recent.get(id) ?? this.#packed.take(id));
    if (known === undefined) {
      known = newProducer(message);
      this.#bytes += producerBytesOf(id, known);
    }
    if (known !== this.#newest) {
      this.#makeNewest(id, known);
      this.#newest = known;
      this.#newestId = id;
    }
    const before = known.runs.length;
    const decidedKept = this.#bytesMax === undefined ? limits.runsPerProducerMax : decidedRunsKept;
    if (!addSequence(known, offset, message, decidedKept)) {
      return;
    }
    this.#runs += known.runs.length - before;
    this.#bytes += (known.runs.length - before) * runBytes;
    this.#evict();
  }

  /**
   * Puts a producer at the end of the recent ones, and packs the oldest of them if there are too
   * many.
   */
  #makeNewest(id: string, producer: ProducerHistory): void {
    this.#recent.delete(id);
    this.#recent.set(id, producer);
    if (this.#recent.size > this.#recentMax) {
      this.#packed.add(...this.#takeOldestRecent());
    }
  }

  #takeOldestRecent(): [string, ProducerHistory] {
    const oldest = this.#recent.entries().next().value!;
    this.#recent.delete(oldest[0]);
    return oldest;
  }

  #evict(): void {
    const runsMax = Math.max(this.#max * limits.runsPerProducerMax, openRunsMax);
    const bytesMax = this.#bytesMax ?? Number.POSITIVE_INFINITY;
    while (
      this.size > this.#max ||
      this.#runs > runsMax ||
      (this.#bytes > bytesMax && this.size > 1)
    ) {
      const [id, oldest] = this.#packed.takeOldest() ?? this.#takeOldestRecent();
      this.#runs -= oldest.runs.length;
      this.#bytes -= producerBytesOf(id, oldest);
    }
  }

  encode(): IProducerState[] {
    return [...this.#packed, ...this.#recent].map(
      ([producer, { fingerprint, runs, decidedBelow }]) => ({
        producer,
        lastSequence: runs.at(-1)!.lastSequence,
        fingerprint,
        runs: runs.flatMap((run) => [run.firstSequence, run.lastSequence, run.firstOffset]),
        ...(decidedBelow !== allDecided && { decidedBelow: decidedBelow + 1 }),
      }),
    );
  }

  restore(states: readonly IProducerState[]): void {
    const producers = states.map((state): [string, ProducerHistory] => [
      state.producer ?? '',
      producerOf(state),
    ]);
    this.#runs = sumOf(producers, ([, { runs }]) => runs.length);
    this.#bytes = sumOf(producers, ([id, producer]) => producerBytesOf(id, producer));
    const recent = producers.splice(Math.max(0, producers.length - this.#recentMax));
    this.#packed = PackedProducers.of(producers);
    this.#recent.clear();
    for (const [id, producer] of recent) {
      this.#recent.set(id, producer);
    }
    this.#newest = undefined;
    this.#newestId = '';
  }
}

function producerOf(state: IProducerState): ProducerHistory {
  const flat = state.runs ?? [];
  const runs: SequenceRun[] = [];
  for (let i = 0; i < flat.length; i += 3) {
    runs.push({ firstSequence: flat[i]!, lastSequence: flat[i + 1]!, firstOffset: flat[i + 2]! });
  }
  const decidedBelow = state.decidedBelow ? state.decidedBelow - 1 : allDecided;
  return { fingerprint: state.fingerprint ?? 0, runs, decidedBelow };
}
