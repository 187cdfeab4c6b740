import type { IResultsDrop } from '../../../proto/log/protobuf-types.ts';
import type { KeptResults } from './kept-results.ts';
import type { QueueResults } from './queue-results.ts';
import type { ResultLimit } from './result-cuts.ts';

type Measure = 'count' | 'bytes';

/** The results that a queue has left after the planned drops. */
interface Remainder extends Record<Measure, number> {
  readonly id: number;
  readonly results: QueueResults;
  /** The serial number of the oldest one. */
  serial: number;
  /** The latest planned drop of this queue. */
  drop?: IResultsDrop;
}

/** The largest queue loses this share in one step, before the queues are compared again. */
const stepShare = 0.01;

/** Collects the drops of one entry. Each takes whole acks, beginning with a queue's oldest. */
export class ResultDropPlan {
  readonly drops: IResultsDrop[] = [];
  /** The results that the partition has left after the planned drops. */
  readonly left: Record<Measure, number>;
  readonly #kept: KeptResults;
  readonly #now: number;
  readonly #remainders = new Map<number, Remainder>();

  constructor(kept: KeptResults, now: number) {
    this.#kept = kept;
    this.#now = now;
    this.left = { count: kept.count, bytes: kept.bytes };
  }

  /** The number of results that the planned drops remove. */
  get dropped(): number {
    return this.#kept.count - this.left.count;
  }

  leftIn(queue: number): Readonly<Record<Measure, number>> {
    return this.#remainders.get(queue) ?? this.#kept.queues.get(queue)!;
  }

  /** Drops a queue's results that were acked at or before a date, until the plan has `max`. */
  expire(id: number, ackedBy: number, max: number): void {
    const queue = this.#remainderOf(id);
    const isDue = () => queue.count > 0 && queue.results.get(queue.serial)!.ackedAt <= ackedBy;
    while (this.dropped < max && isDue()) {
      this.#dropAck(queue, undefined);
    }
  }

  /** Drops a queue's results until it has at most `target` left. */
  cutQueue(id: number, measure: Measure, target: number, limit: ResultLimit): void {
    const queue = this.#remainderOf(id);
    while (queue[measure] > target) {
      this.#dropAck(queue, limit);
    }
  }

  /**
   * Drops results of the queues that have the most, until the partition has at most `target` left,
   * or the plan has `max`.
   */
  cutLargest(measure: Measure, target: number, limit: ResultLimit, max = Infinity): void {
    const queues = Array.from(this.#kept.queues.keys(), (id) => this.#remainderOf(id));
    const goesOn = () => this.left[measure] > target && this.dropped < max;

    while (goesOn()) {
      const largest = queues.reduce((a, b) => (b[measure] > a[measure] ? b : a));
      const stepEnd = largest[measure] * (1 - stepShare);
      while (largest[measure] > stepEnd && goesOn()) {
        this.#dropAck(largest, limit);
      }
    }
  }

  #remainderOf(id: number): Remainder {
    return this.#remainders.getOrInsertComputed(id, () => {
      const results = this.#kept.queues.get(id)!;
      const { count, bytes, oldest } = results;
      return { id, results, count, bytes, serial: oldest!.serial };
    });
  }

  #dropAck(queue: Remainder, limit: ResultLimit | undefined): void {
    let last = queue.results.get(queue.serial)!;
    while (last.bytes === 0) {
      last = queue.results.get(last.serial + 1)!;
    }

    const count = last.serial + 1 - queue.serial;
    queue.serial += count;
    for (const left of [queue, this.left]) {
      left.count -= count;
      left.bytes -= last.bytes;
    }

    if (queue.drop === undefined || queue.drop.limit !== limit) {
      queue.drop = { group: queue.id, ...(limit && { limit }) };
      this.drops.push(queue.drop);
    }
    queue.drop.below = last.ackOffset + 1;
    if (limit) {
      queue.drop.keptMs = Math.max(0, this.#now - last.ackedAt);
    }
  }
}
