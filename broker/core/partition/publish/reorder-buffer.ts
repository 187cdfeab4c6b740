import { limits } from '../../../../proto/limits.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import type { ProducerSequences } from '../../dedup/producer-sequences.ts';
import type { InputOf } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';
import { LeaderPart } from '../leader-part.ts';

type Publish = InputOf<'publish'>;

interface EarlyRequest {
  readonly input: Publish;
  readonly bytes: number;
  until: number;
}

/**
 * Keeps the open requests of a producer in the order of their sequence numbers. A request that has
 * overtaken another waits for it, because the producer table would call the overtaken numbers
 * stale. Only requests with `decidedBelow` take part. Waiting requests exist only in the leader's
 * memory.
 */
export class ReorderBuffer extends LeaderPart {
  readonly #producers: ProducerSequences;
  /**
   * The next sequence number of each producer whose last numbers were used up without being stored.
   */
  readonly #expected = new Map<string, number>();
  /** The waiting requests, oldest first. */
  #early: EarlyRequest[] = [];

  constructor(leader: LeaderContext, producers: ProducerSequences) {
    super(leader);
    this.#producers = producers;
  }

  /** When the oldest waiting request is refused, in ms since 1970. */
  override get next(): number {
    return this.#early[0]?.until ?? Number.POSITIVE_INFINITY;
  }

  /** Whether a lower sequence number of the request's producer may still arrive. */
  isEarly({ producer, messages, follows }: Publish): boolean {
    // A repeated request may leave out numbers, also between two of its parts.
    const first = follows === undefined ? (messages[0]?.sequence ?? 0) : follows + 1;
    if (producer?.decidedBelow === undefined || first <= producer.decidedBelow) {
      return false;
    }

    const afterStored = this.#producers.nextSequence(producer.id);
    const afterUsedUp = this.#expected.get(producer.id) ?? 0;
    return first > Math.max(afterStored, afterUsedUp);
  }

  /** Lets an early request wait for its turn, or refuses it if too many are waiting. */
  hold(input: Publish): void {
    const bytes = sumOf(input.messages, ({ message }) => message.payload?.length ?? 0);
    const own = this.#early.filter((early) => early.input.producer!.id === input.producer!.id);
    const allBytes = bytes + sumOf(this.#early, (early) => early.bytes);
    const isFull = this.#early.length >= limits.earlyRequestsMax || allBytes > limits.batchBytesMax;

    if (isFull || own.length + 1 >= limits.openRequestsMax) {
      this.leader.refuse(input.id, 'sequence_early');
    } else {
      this.#early.push({ input, bytes, until: this.leader.now + limits.earlyRequestMs });
    }
  }

  /** Records that the producer's numbers below `sequence` are stored, or refused for good. */
  usedUp(producer: string, sequence: number): void {
    const expected = Math.max(sequence, this.#expected.get(producer) ?? 0);
    this.#expected.delete(producer);
    if (expected <= this.#producers.nextSequence(producer)) {
      return;
    }

    this.#expected.set(producer, expected);
    if (this.#expected.size > limits.producersMax) {
      const oldest = this.#expected.keys().next().value!;
      this.#expected.delete(oldest);
    }
  }

  /** Removes and returns a waiting request of the producer whose turn has come. */
  takeDue(producer: string): Publish | undefined {
    const index = this.#early.findIndex(
      ({ input }) => input.producer!.id === producer && !this.isEarly(input),
    );
    return index < 0 ? undefined : this.#early.splice(index, 1)[0]!.input;
  }

  /** Refuses the requests that have waited too long. */
  override tick(): void {
    while (this.next <= this.leader.now) {
      const { input } = this.#early.shift()!;
      this.leader.refuse(input.id, 'sequence_early');
    }
  }

  /** Forgets the used-up numbers after a rollback, because the entries before them may be gone. */
  rolledBack(): void {
    this.#expected.clear();
  }

  /** Refuses the waiting requests when leadership is lost. */
  refuseAll(): void {
    for (const { input } of this.#early.splice(0)) {
      this.leader.refuse(input.id, 'partition_unavailable');
    }
  }

  override clockSet(byMs: number): void {
    for (const early of this.#early) {
      early.until += byMs;
    }
  }
}
