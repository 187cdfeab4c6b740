import { type Delivery, type History, leaseOrigin } from '../history.ts';

export interface LeaseOverlaps {
  /**
   * The number of leases still valid at the next leader's first delivery. That leader may not know
   * them.
   */
  readonly inFlight: number;
  /** The number of leases whose message a new leader redelivered while they were still valid. */
  readonly duplicates: number;
}

/**
 * Counts the leases that were open during leader changes, and the duplicate deliveries that
 * resulted.
 */
export function leaseOverlaps({ deliveries, settlements }: History): LeaseOverlaps {
  const endedAt = new Map<string, number>();
  for (const { lease, respondedAt, outcome } of settlements) {
    if (outcome === 'done') {
      endedAt.set(lease, respondedAt);
    }
  }
  const isGood = ({ lease, leaseUntil }: Delivery, at: number) =>
    leaseUntil > at && (endedAt.get(lease) ?? at) >= at;
  const overlaps = { inFlight: 0, duplicates: 0 };
  for (const own of Map.groupBy(deliveries, ({ lease }) => leaseOrigin(lease).partition).values()) {
    const byLeader = [...Map.groupBy(own, ({ lease }) => leaseOrigin(lease).leaderEpoch)].sort(
      ([a], [b]) => a - b,
    );
    for (const [index, [, leased]] of byLeader.entries()) {
      const next = byLeader[index + 1]?.[1] ?? [];
      const tookOverAt = next.reduce(
        (least, { receivedAt }) => Math.min(least, receivedAt),
        Number.POSITIVE_INFINITY,
      );
      const again = Map.groupBy(next, messageKeyOf);
      const inFlight = leased.filter((delivery) => isGood(delivery, tookOverAt));
      const doubled = inFlight.filter((held) =>
        again.get(messageKeyOf(held))?.some(({ receivedAt }) => isGood(held, receivedAt)),
      );
      overlaps.inFlight += inFlight.length;
      overlaps.duplicates += doubled.length;
    }
  }
  return overlaps;
}

const messageKeyOf = ({ group, id }: Delivery): string => `${group} ${id}`;
