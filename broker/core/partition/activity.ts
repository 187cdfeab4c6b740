import { RateMeter } from '../dispatch/rate-meter.ts';
import type { DeliveryGroup } from '../group/delivery-group.ts';

/** After this time without traffic, a rate has decayed to 0 and a chart is empty. */
const idleMs = 150_000;

export interface Meters {
  readonly in: RateMeter;
  readonly out: RateMeter;
  /** The number of messages that became dead letters. */
  died: number;
  /** Whether the id is among the active ones. This saves a lookup for each message. */
  isActive?: boolean;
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

  readonly #active = new Set<number>();
  #knowsBacklogs = false;

  /** The ids that may have messages or recent traffic. Lists and totals need not look at the others. */
  activeIds(groups: ReadonlyMap<number, DeliveryGroup>): ReadonlySet<number> {
    // Messages from the time of an earlier leader have passed no meter.
    if (!this.#knowsBacklogs)
      for (const { id, live, dead } of groups.values()) if (live + dead.count > 0) this.#active.add(id);
    this.#knowsBacklogs = true;
    return this.#active;
  }

  of(id: number): Meters {
    let meters = this.meters.get(id);
    if (meters === undefined) {
      meters = { in: new RateMeter(), out: new RateMeter(), died: 0, isActive: false };
      this.meters.set(id, meters);
    }
    if (!meters.isActive) {
      meters.isActive = true;
      this.#active.add(id);
    }
    return meters;
  }

  addDeadLetters(id: number, count: number): void {
    this.of(id).died += count;
    this.newDeadLetters.set(id, (this.newDeadLetters.get(id) ?? 0) + count);
  }

  /** Begins the observation, or begins it again after the clock was set. `totals` are the partition's own meters. */
  begin(now: number, totals: Pick<Meters, 'in' | 'out'>): void {
    this.since = now;
    for (const meters of [totals, ...this.meters.values()]) {
      meters.in.clearHistory();
      meters.out.clearHistory();
    }
  }

  /** Frees old history, and stops counting idle ids as active. */
  trim(now: number, groups: ReadonlyMap<number, DeliveryGroup>): void {
    for (const id of this.#active) {
      const meters = this.meters.get(id);
      const group = groups.get(id);
      meters?.in.trim(now);
      meters?.out.trim(now);
      const hasTraffic = meters !== undefined && now - Math.max(meters.in.lastAt, meters.out.lastAt) < idleMs;
      if (hasTraffic || (group !== undefined && group.live + group.dead.count > 0)) continue;
      this.#active.delete(id);
      if (meters) meters.isActive = false;
    }
  }
}
