import type { EventLog } from '../events/event-log.ts';

/** A trim that removed finished messages before their time. */
export interface EarlyTrim {
  readonly partition: number;
  /** The time that the history still covers. */
  readonly keptMs: number;
  /** Whether the history had less than its usual size, because the disk is nearly full. */
  readonly isLowOnSpace: boolean;
}

/**
 * A busy partition trims early many times a minute, so a node reports it only once in this time.
 */
const reportMs = 3_600_000;

/** Counts the early trims of the partitions that this node leads, and reports them as an event. */
export class EarlyTrimReporter {
  count = 0;
  readonly #events: Pick<EventLog, 'record'>;
  #reportAt = Number.NEGATIVE_INFINITY;

  constructor(events: Pick<EventLog, 'record'>) {
    this.#events = events;
  }

  record({ partition, keptMs, isLowOnSpace }: EarlyTrim, steadyNow: number): void {
    this.count += 1;
    if (steadyNow < this.#reportAt) {
      return;
    }
    this.#reportAt = steadyNow + reportMs;
    const reason = isLowOnSpace
      ? 'the disk is nearly full'
      : 'it has reached the size that --history-bytes allows';
    this.#events.record('history_trimmed_early', {
      partition,
      seconds: Math.floor(keptMs / 1_000),
      reason,
    });
  }
}
