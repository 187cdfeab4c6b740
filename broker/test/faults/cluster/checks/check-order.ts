import { type Delivery, type FailedReceive, type History, leaseOrigin } from '../history.ts';
import type { Anomaly } from './anomaly.ts';

/**
 * How long a node may keep serving an abandoned receive call. Longer than the consumers' long poll.
 */
const lateMs = 3_000;

interface First {
  readonly delivery: Delivery;
  readonly offset: number;
  readonly leaderEpoch: number;
}

/**
 * Checks that a queue's first deliveries follow log order. Skips redeliveries, and messages that a
 * failed receive call may have leased unseen. `judged` is the number of messages checked.
 */
export function checkOrder(history: History): {
  readonly anomalies: Anomaly[];
  readonly judged: number;
} {
  const anomalies = history.groups.flatMap(({ name, isOrderedByKey }) =>
    isOrderedByKey ? checkKeyOrder(history, name) : [],
  );
  let judged = 0;
  const failed = Map.groupBy(withTheirEnds(history), ({ group }) => group);
  const sentAt = firstAskedAt(history);
  const deliveries = Map.groupBy(history.deliveries, ({ group }) => group);
  for (const { name, isOrdered } of history.groups) {
    if (!isOrdered) {
      continue;
    }
    const firsts = firstDeliveries(deliveries.get(name) ?? []);
    for (const [first, overtaker] of withOvertakers(firsts)) {
      const from = sentAt.get(first.delivery.payload) ?? 0;
      if (
        first.delivery.attempt > 1 ||
        anyWithin(failed.get(name), from, first.delivery.receivedAt)
      ) {
        continue;
      }
      judged += 1;
      if (overtaker === undefined) {
        continue;
      }
      const { id } = first.delivery;
      anomalies.push({
        kind: 'disordered',
        text: `${name}: ${overtaker.delivery.id} came before ${id}`,
      });
    }
  }
  return { anomalies, judged };
}

/**
 * Checks that no message was delivered before a consumer began to ack the previous message of its
 * key.
 */
function checkKeyOrder({ deliveries, settlements }: History, name: string): Anomaly[] {
  const acks = settlements.filter(({ group, kind }) => group === name && kind === 'ack');
  const acksById = Map.groupBy(acks, ({ id }) => id);
  const nextOfKey = new Map<string | undefined, Delivery>();
  return firstDeliveries(deliveries.filter(({ group }) => group === name)).flatMap(
    ({ delivery }): Anomaly[] => {
      const next = nextOfKey.get(delivery.key);
      nextOfKey.set(delivery.key, delivery);
      if (
        next === undefined ||
        acksById.get(delivery.id)?.some(({ askedAt }) => askedAt <= next.receivedAt)
      ) {
        return [];
      }
      return [
        {
          kind: 'disordered',
          text: `${name}: ${next.id} came before ${delivery.id} of its key was acked`,
        },
      ];
    },
  );
}

function firstAskedAt({ sends }: History): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  for (const { payload, askedAt } of sends) {
    times.set(payload, Math.min(times.get(payload) ?? askedAt, askedAt));
  }
  return times;
}

/** The first delivery of each message, by descending log offset. */
function firstDeliveries(deliveries: readonly Delivery[]): First[] {
  const firsts = new Map<string, Delivery>();
  for (const delivery of deliveries) {
    const known = firsts.get(delivery.id);
    if (known === undefined || delivery.receivedAt < known.receivedAt) {
      firsts.set(delivery.id, delivery);
    }
  }
  const placed = [...firsts.values()].map((delivery) => {
    const { offset, leaderEpoch } = leaseOrigin(delivery.lease);
    return { delivery, offset, leaderEpoch };
  });
  return placed.sort((a, b) => b.offset - a.offset);
}

/**
 * Pairs each first delivery with a later message that overtook it under the same leader, if any:
 * one that arrived before it was requested, or earlier in the same response.
 */
function* withOvertakers(firsts: readonly First[]): Generator<[First, First | undefined]> {
  const earliest = new Map<number, First>();
  for (const first of firsts) {
    const later = earliest.get(first.leaderEpoch);
    yield [
      first,
      later !== undefined && isBefore(later.delivery, first.delivery) ? later : undefined,
    ];
    if (later === undefined || first.delivery.receivedAt <= later.delivery.receivedAt) {
      earliest.set(first.leaderEpoch, first);
    }
  }
}

function isBefore(a: Delivery, b: Delivery): boolean {
  const isSameResponse = a.askedAt === b.askedAt && a.receivedAt === b.receivedAt;
  return isSameResponse ? a.index < b.index : a.receivedAt < b.askedAt;
}

/**
 * Returns the failed receive calls, with `endedAt` extended to the last moment at which they could
 * lease a message: their node's next confirmed send, plus a long poll.
 */
function withTheirEnds({ failedReceives, sends }: History): FailedReceive[] {
  const confirmed = sends
    .filter(({ outcome }) => outcome === 'confirmed')
    .sort((a, b) => a.askedAt - b.askedAt);
  const responses = Map.groupBy(confirmed, ({ via }) => via);
  return failedReceives.map((failed) => {
    const response = responses.get(failed.via)?.find(({ askedAt }) => askedAt >= failed.endedAt);
    return { ...failed, endedAt: (response?.respondedAt ?? Number.POSITIVE_INFINITY) + lateMs };
  });
}

function anyWithin(
  failed: readonly FailedReceive[] | undefined,
  from: number,
  until: number,
): boolean {
  return failed?.some(({ askedAt, endedAt }) => endedAt >= from && askedAt <= until) ?? false;
}
