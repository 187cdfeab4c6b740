import type { TopicStream } from '../../topics/topic-stream.ts';
import type { InputOf } from '../input-and-effect-types.ts';
import { LeaderPart } from '../leader-part.ts';

const trimIntervalMs = 1_000;

/** Enforces the retention of topics, and purges them. Both append a `TopicTrimmed` entry. */
export class TopicRetention extends LeaderPart {
  /** The purges that wait for a read of the log, or for the commit of a trim. */
  readonly #waiting: InputOf<'purgeTopic'>[] = [];
  #trimAt = 0;
  /** Topics with a trim that is appended and not committed. */
  readonly #trimming = new Set<number>();

  /** The date of the next retention check, in ms. */
  override get next(): number {
    return this.leader.state.topics.size === 0 ? Number.POSITIVE_INFINITY : this.#trimAt;
  }

  override clockSet(byMs: number): void {
    this.#trimAt += byMs;
  }

  /** Drops all of the topic's messages, including uncommitted and retained ones. */
  purge(input: InputOf<'purgeTopic'>): void {
    const { state, locks } = this.leader;
    const topic = state.topics.get(input.topic);
    if (topic === undefined || locks.isRemoving(topic.id)) {
      this.leader.refuse(input.id, 'topic_not_found');
    } else if (this.#isLogBeingRead || this.#trimming.has(topic.id)) {
      this.#waiting.push(input);
    } else {
      this.#purge(topic, input);
    }
  }

  /** Handles the waiting purges again. */
  retryWaiting(): void {
    for (const input of this.#waiting.splice(0)) {
      this.purge(input);
    }
  }

  override stepDown(): void {
    for (const { id } of this.#waiting.splice(0)) {
      this.leader.refuse(id, 'partition_unavailable');
    }
  }

  /** Trims each topic that exceeds its retention. */
  override tick(): void {
    if (this.leader.now < this.#trimAt) {
      return;
    }
    this.#trimAt = this.leader.now + trimIntervalMs;
    this.retryWaiting();
    if (this.#isLogBeingRead) {
      return;
    }
    for (const topic of this.leader.state.topics.values()) {
      // Each trim also drops the retained messages that have expired.
      const hasExpired =
        this.leader.doubtMs === 0 &&
        this.leader.state.retained.nextExpiry(topic.id) <= this.leader.now;
      const below =
        topic.trimBelow(this.leader.earliest) ?? (hasExpired ? topic.trimmed : undefined);
      if (
        below === undefined ||
        this.#trimming.has(topic.id) ||
        this.leader.locks.isRemoving(topic.id)
      ) {
        continue;
      }
      this.#append(topic.id, below, '');
    }
  }

  /**
   * Whether a backfill or seek is running. Retention waits for it, because the messages it has read
   * must stay.
   */
  get #isLogBeingRead(): boolean {
    return this.leader.state.filling.size + this.leader.seeking.size > 0;
  }

  #purge(topic: TopicStream, { id, by }: InputOf<'purgeTopic'>): void {
    const coming = this.leader.log
      .suffix()
      .filter(({ entry }) => entry.message?.stream === topic.id);
    const last = coming.at(-1)?.offset;
    const below = last === undefined ? topic.nextMatchFrom : last + 1;
    const { retained } = this.leader.state;
    const count = topic.kept + coming.length + retained.countBelow(topic.id, topic.trimmed);
    const clearsRetained =
      retained.count(topic.id) > 0 || coming.some(({ entry }) => entry.message!.retain);
    if (below <= topic.trimmed && !clearsRetained) {
      this.leader.done(id, 0);
    } else {
      this.leader.respondWhenCommitted(
        id,
        this.#append(topic.id, below, by, clearsRetained),
        () => count,
      );
    }
  }

  /**
   * Appends the log entry that drops a topic's messages below an offset, and returns its offset.
   * `by` is the user.
   */
  #append(topic: number, below: number, by: string, clearsRetained = false): number {
    const entry = { topicTrimmed: { topic, below, by, ...(clearsRetained && { clearsRetained }) } };
    const offset = by ? this.leader.append(entry) : this.leader.appendSweep(entry);
    // A topic has one uncommitted trim at most, because a later trim must not name a lower offset.
    this.#trimming.add(topic);
    this.leader.pending.add(offset, () => this.#trimming.delete(topic));
    return offset;
  }
}
