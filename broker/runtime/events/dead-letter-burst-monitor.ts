import type { PartitionLeader } from '../../core/partition/partition-leader.ts';
import type { EventLog } from './event-log.ts';

const checkIntervalMs = 2_000;
/** A burst is at least this many dead letters of one group within a minute. */
const burstMin = 10;
const minuteMs = 60_000;
/**
 * The most bursts of dead letters that a node reports in a minute, so that they cannot flood its
 * event log.
 */
const reportsMax = 20;

interface Burst {
  readonly kind: string;
  readonly name: string;
  readonly beganAt: number;
  count: number;
  grewAt: number;
}

/**
 * Reports bursts of dead letters in the partitions that this node leads, records their timings, and
 * unlists idle queues.
 */
export class DeadLetterBurstMonitor {
  readonly #events: EventLog;
  readonly #bursts = new Map<number, Burst>();
  #checkedAt = 0;
  #minuteBeganAt = 0;
  #reports = 0;

  constructor(events: EventLog) {
    this.#events = events;
  }

  /** `calmMs` is the time since the node or its store last stalled. */
  tick(
    runners: readonly { readonly machine: PartitionLeader | undefined }[],
    steadyNow: number,
    date: number,
    calmMs = Number.POSITIVE_INFINITY,
  ): void {
    const passedMs = steadyNow - this.#checkedAt;
    if (passedMs < checkIntervalMs) {
      return;
    }
    this.#checkedAt = steadyNow;
    const leaders = runners.flatMap(({ machine }) => machine ?? []);
    if (steadyNow - this.#minuteBeganAt >= minuteMs) {
      this.#minuteBeganAt = steadyNow;
      this.#reports = 0;
      for (const { activity, attempts, log } of leaders) {
        activity.trim(date, log.state.groups);
        attempts.expire(date);
      }
    }
    for (const { timekeeping, attempts } of leaders) {
      timekeeping.record(date);
      if (calmMs < passedMs) {
        attempts.recordStall(date - passedMs, date - calmMs);
      }
    }
    for (const leader of leaders) {
      this.#collect(leader, steadyNow);
    }
    this.#reportBursts(steadyNow);
  }

  /** Reports a burst when it has ended, or once a minute while it lasts. */
  #reportBursts(steadyNow: number): void {
    for (const [id, { beganAt, grewAt, ...facts }] of this.#bursts) {
      const isBurst = facts.count >= burstMin;
      if (steadyNow - beganAt < minuteMs && (!isBurst || grewAt === steadyNow)) {
        continue;
      }
      this.#bursts.delete(id);
      if (isBurst && this.#reports++ < reportsMax) {
        this.#events.record('dead_letters', facts);
      }
    }
  }

  #collect({ activity, log }: PartitionLeader, now: number): void {
    for (const [id, count] of activity.newDeadLetters) {
      const group = log.state.groups.get(id);
      if (group === undefined) {
        continue;
      }
      const kind = group.isSubscription ? 'subscription' : 'queue';
      const burst = this.#bursts.get(id) ?? {
        kind,
        name: group.definition.name,
        beganAt: now,
        count: 0,
      };
      this.#bursts.set(id, { ...burst, count: burst.count + count, grewAt: now });
    }
    activity.newDeadLetters.clear();
  }
}
