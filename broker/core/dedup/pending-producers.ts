import { limits } from '../../../proto/limits.ts';
import type { IMessage } from '../../../proto/log/protobuf-types.ts';
import type { ProducerHistory } from './packed-producers.ts';
import {
  addSequence,
  newProducer,
  ProducerSequences,
  recentMaxDefault,
} from './producer-sequences.ts';

/**
 * A table of producers as the leader sees it: with its uncommitted messages, so that a retry finds
 * an uncommitted first try. Only the producers that wrote last are copied. The others are looked up
 * in the replicated table.
 */
export class PendingProducers extends ProducerSequences {
  /**
   * Invariant: every producer with an uncommitted message is here. They are in the order of their
   * last write.
   */
  readonly #recent = new Map<string, ProducerHistory>();
  #newest: ProducerHistory | undefined;
  readonly #committed: ProducerSequences;
  readonly #log: { readonly highWatermark: number };

  constructor(committed: ProducerSequences, log: { readonly highWatermark: number }) {
    super();
    this.#committed = committed;
    this.#log = log;
  }

  get(id: string): ProducerHistory | undefined {
    return this.#recent.get(id) ?? this.#committed.get(id);
  }

  record(offset: number, message: IMessage): void {
    const id = message.producer!;
    const known = this.#recent.get(id) ?? copyOf(this.#committed.get(id) ?? newProducer(message));
    addSequence(known, offset, message, limits.runsPerProducerMax);
    if (known === this.#newest) {
      return;
    }
    this.#newest = known;
    this.#recent.delete(id);
    this.#recent.set(id, known);
    if (this.#recent.size > recentMaxDefault) {
      this.#dropCommitted();
    }
  }

  /** Forgets all uncommitted messages. */
  clear(): void {
    this.#recent.clear();
  }

  #dropCommitted(): void {
    for (const [id, { runs }] of this.#recent) {
      const { firstOffset, firstSequence, lastSequence } = runs.at(-1)!;
      const isCommitted = firstOffset + lastSequence - firstSequence < this.#log.highWatermark;
      if (!isCommitted || this.#recent.size <= recentMaxDefault) {
        return;
      }
      this.#recent.delete(id);
    }
  }
}

const copyOf = (producer: ProducerHistory): ProducerHistory => ({
  ...producer,
  runs: producer.runs.map((run) => ({ ...run })),
});
