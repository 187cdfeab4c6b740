import type { Scale } from '../harness/benchmark.ts';
import type { Calls } from '../rivals/rival.ts';
import type { Contender } from '../steady/contenders.ts';

/** A broker with a connected client. */
export interface Side extends Contender {
  readonly calls: Calls;
}

/** A measured value. `atLeast` and `atMost` are the goal for its ratio to RabbitMQ's. */
export interface Metric {
  readonly name: string;
  readonly atLeast?: number;
  readonly atMost?: number;
}

/** One kind of work. It leaves the queues empty. */
export interface Case {
  readonly title: string;
  readonly metrics: readonly Metric[];
  /** The number of first rounds that do not count, because they compile code of their own. */
  readonly warmUpRounds?: number;
  /** Runs one round, and returns a value for each metric. */
  run(side: Side, title: string, scale: Scale): Promise<number[]>;
}
