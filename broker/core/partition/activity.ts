import { RateMeter } from '../dispatch/rate-meter.ts';

export interface Meters {
  readonly in: RateMeter;
  readonly out: RateMeter;
  /** The number of messages that became dead letters. */
  died: number;
}

/** What a partition's leader has observed, for rates, charts, verdicts and events. No decision depends on it. */
export class Activity {
  /** When the observation began. Earlier traffic is unknown. */
  since = 0;
  lacksCopiesSince: number | undefined;
  diskFullSince: number | undefined;
  /** The meters of the queues, subscriptions and topics that had traffic, by id. */
  readonly meters = new Map<number, Meters>();
  /** The dead letters that the event log has not collected yet, by the id of their queue or subscription. */
  readonly newDeadLetters = new Map<number, number>();

  of(id: number): Meters {
    let meters = this.meters.get(id);
    if (meters === undefined) {
      meters = { in: new RateMeter(), out: new RateMeter(), died: 0 };
      this.meters.set(id, meters);
    }
    return meters;
  }

  addDeadLetters(id: number, count: number): void {
    this.of(id).died += count;
    this.newDeadLetters.set(id, (this.newDeadLetters.get(id) ?? 0) + count);
  }

  /** Begins the observation, or begins it again after the clock was set. `totals` are the partition's own meters. */
  begin(now: number, totals: Omit<Meters, 'died'>): void {
    this.since = now;
    for (const meters of [totals, ...this.meters.values()]) {
      meters.in.clearHistory();
      meters.out.clearHistory();
    }
  }

  /** Frees the history of queues that have become idle. */
  trim(now: number): void {
    for (const meters of this.meters.values()) {
      meters.in.trim(now);
      meters.out.trim(now);
    }
  }
}
