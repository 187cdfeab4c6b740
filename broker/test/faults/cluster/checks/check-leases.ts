import { type Delivery, type History, leaseOrigin, type Settlement } from '../history.ts';
import type { Anomaly } from './anomaly.ts';

/**
 * Checks for overlapping leases, redelivery after an ack, double acks, and deposed leaders that
 * still serve.
 */
export function* checkLeases(history: History): Generator<Anomaly> {
  const settlements = Map.groupBy(history.settlements, messageKeyOf);
  for (const [messageKey, deliveries] of Map.groupBy(history.deliveries, messageKeyOf)) {
    const settled = settlements.get(messageKey) ?? [];
    yield* findResurrected(deliveries, settled);
    yield* findLeasedTwice(deliveries, settled);
    yield* findDeposedSettlement(deliveries, settled);
    yield* findSettledTwice(messageKey, settled);
  }
  yield* findDeposedHandOut(history.deliveries);
}

function messageKeyOf({ group, id }: { readonly group: string; readonly id: string }): string {
  return `${group} ${id}`;
}

function* findResurrected(
  deliveries: readonly Delivery[],
  settled: readonly Settlement[],
): Generator<Anomaly> {
  const acked = settled.find(({ kind, outcome }) => kind === 'ack' && outcome === 'done');
  for (const delivery of acked === undefined ? [] : deliveries) {
    if (delivery.askedAt <= acked!.respondedAt) {
      continue;
    }
    const text = `${messageKeyOf(delivery)} was acked, and came again ${ms(delivery.askedAt - acked!.respondedAt)} later`;
    yield { kind: 'resurrected', text };
  }
}

/**
 * Finds a message that one leader redelivered before its earlier lease was nacked or expired.
 * Leases of different leaders may overlap, because a failover loses them.
 */
function* findLeasedTwice(
  deliveries: readonly Delivery[],
  settled: readonly Settlement[],
): Generator<Anomaly> {
  const nacked = Map.groupBy(settled, ({ lease }) => lease);
  for (const leased of Map.groupBy(
    deliveries,
    ({ lease }) => leaseOrigin(lease).leaderEpoch,
  ).values()) {
    const inOrder = leased
      .map((delivery) => ({ delivery, nonce: leaseOrigin(delivery.lease).nonce }))
      .sort((a, b) => byLeaseCount(a.nonce, b.nonce));
    for (const [index, { delivery }] of inOrder.entries()) {
      const earlier = inOrder[index - 1]?.delivery;
      if (earlier === undefined || delivery.receivedAt >= earlier.leaseUntil) {
        continue;
      }
      const gaveBack = nacked
        .get(earlier.lease)
        ?.some(({ kind, askedAt }) => kind === 'nack' && askedAt < delivery.receivedAt);
      if (gaveBack) {
        continue;
      }
      const left = ms(earlier.leaseUntil - delivery.receivedAt);
      yield {
        kind: 'leasedTwice',
        text: `${messageKeyOf(delivery)} came as ${delivery.lease}, ${left} before ${earlier.lease} ran out`,
      };
    }
  }
}

/**
 * Orders the nonces of one message. They end in the leader's count of leases, which wraps around at
 * 2^20.
 */
function byLeaseCount(a: number, b: number): number {
  return Math.abs(a - b) > 2 ** 19 ? b - a : a - b;
}

function* findSettledTwice(messageKey: string, settled: readonly Settlement[]): Generator<Anomaly> {
  const done = settled.filter(({ kind, outcome }) => kind === 'ack' && outcome === 'done');
  const leases = new Set(done.map(({ lease }) => lease));
  if (leases.size > 1) {
    yield {
      kind: 'settledTwice',
      text: `${messageKey} was acked by ${[...leases].join(' and by ')}`,
    };
  }
}

/**
 * Finds acks and nacks of an old leader's lease that succeeded after a newer leader had redelivered
 * the message. Reports them only if a later delivery proves that the newer leader was still in
 * charge.
 */
function* findDeposedSettlement(
  deliveries: readonly Delivery[],
  settled: readonly Settlement[],
): Generator<Anomaly> {
  if (deliveries.length < 2) {
    return;
  }
  for (const { lease, kind, askedAt, respondedAt, outcome } of settled) {
    if (outcome !== 'done') {
      continue;
    }
    const { leaderEpoch } = leaseOrigin(lease);
    for (const newer of deliveries) {
      const newerEpoch = leaseOrigin(newer.lease).leaderEpoch;
      if (newerEpoch <= leaderEpoch || newer.receivedAt >= askedAt) {
        continue;
      }
      const stillLed = deliveries.some(
        (later) =>
          leaseOrigin(later.lease).leaderEpoch === newerEpoch && later.askedAt > respondedAt,
      );
      if (!stillLed) {
        continue;
      }
      yield {
        kind: 'deposedLeader',
        text: `${messageKeyOf(newer)}: ${kind} of ${lease} was taken after ${newer.lease}`,
      };
    }
  }
}

/**
 * Finds deliveries by an old leader to a receive call that began after a newer leader had
 * delivered. The old leader's leadership check must fail by then.
 */
function* findDeposedHandOut(deliveries: readonly Delivery[]): Generator<Anomaly> {
  for (const own of Map.groupBy(deliveries, ({ lease }) => leaseOrigin(lease).partition).values()) {
    for (const [delivery, newest] of withNewestBefore(own)) {
      if (epochOf(newest) <= epochOf(delivery)) {
        continue;
      }
      const late = ms(delivery.receivedAt - newest.receivedAt);
      yield {
        kind: 'deposedLeader',
        text: `${delivery.lease} was given out ${late} after ${newest.lease}`,
      };
    }
  }
}

/**
 * Pairs each delivery with the delivery of the highest leader epoch that arrived before it was
 * requested.
 */
function* withNewestBefore(deliveries: readonly Delivery[]): Generator<[Delivery, Delivery]> {
  const received = deliveries.toSorted((a, b) => a.receivedAt - b.receivedAt);
  let seen = 0;
  let newest: Delivery | undefined;
  for (const delivery of deliveries.toSorted((a, b) => a.askedAt - b.askedAt)) {
    for (; received[seen]!.receivedAt < delivery.askedAt; seen++) {
      if (newest === undefined || epochOf(received[seen]!) > epochOf(newest)) {
        newest = received[seen]!;
      }
    }
    if (newest !== undefined) {
      yield [delivery, newest];
    }
  }
}

function epochOf({ lease }: Delivery): number {
  return leaseOrigin(lease).leaderEpoch;
}

function ms(duration: number): string {
  return `${Math.round(duration)} ms`;
}
