import type { Counts, Delivery, History, Send } from '../history.ts';
import type { Anomaly } from './anomaly.ts';

/**
 * Finds messages that were lost, duplicated, permanently refused, or delivered without being sent.
 */
export function* checkMessages(history: History): Generator<Anomaly> {
  const sends = Map.groupBy(history.sends, ({ payload }) => payload);
  const deliveries = Map.groupBy(history.deliveries, ({ group, payload }) => `${group} ${payload}`);
  yield* findLost(history, sends, deliveries);
  yield* findPhantoms(history, sends);
  yield* findDoubled(history);
  for (const { payload, outcome, code } of history.sends) {
    if (outcome === 'refused') {
      yield { kind: 'refusedForGood', text: `${nameOf(payload)} was refused: ${code}` };
    }
  }
}

/**
 * Finds confirmed messages that vanished without an ack. Skips undrained queues, which may still
 * hold them.
 */
function* findLost(
  { finalCounts, settlements }: History,
  sends: ReadonlyMap<string, readonly Send[]>,
  deliveries: ReadonlyMap<string, readonly Delivery[]>,
): Generator<Anomaly> {
  const holding = new Set(
    finalCounts.filter(({ counts }) => waitingOf(counts) > 0).map(({ group }) => group),
  );
  const ackAsked = new Set(
    settlements.filter(({ kind }) => kind === 'ack').map(({ lease }) => lease),
  );
  for (const [payload, tries] of sends) {
    const receipt = tries.find(({ outcome }) => outcome === 'confirmed');
    if (receipt === undefined) {
      continue;
    }
    for (const group of receipt.groups) {
      const seen = deliveries.get(`${group} ${payload}`) ?? [];
      if (holding.has(group) || seen.some(({ lease }) => ackAsked.has(lease))) {
        continue;
      }
      const what = seen.length === 0 ? 'never came out of' : 'is gone without an ack from';
      yield {
        kind: 'lost',
        text: `${nameOf(payload)} was confirmed as ${receipt.id} and ${what} ${group}`,
      };
    }
  }
}

/** The number of unsettled messages in a queue or subscription. */
export function waitingOf({ ready, leased, scheduled }: Counts): number {
  return ready + leased + scheduled;
}

function* findPhantoms(
  { deliveries }: History,
  sends: ReadonlyMap<string, readonly Send[]>,
): Generator<Anomaly> {
  for (const { payload, group, id } of deliveries) {
    const tries = sends.get(payload);
    const phantom = (why: string): Anomaly => ({
      kind: 'phantom',
      text: `${id} (${nameOf(payload)}) came out of ${group} ${why}`,
    });
    if (tries === undefined) {
      yield phantom('and nobody sent it');
    } else if (!tries[0]!.groups.includes(group)) {
      yield phantom('and was not for it');
    } else if (tries.every(({ outcome }) => outcome === 'refused')) {
      yield phantom('although it was refused');
    }
  }
}

/**
 * Finds messages with two ids, and ids shared by two messages. A topic message has one id in all
 * subscriptions.
 */
function* findDoubled({ sends, deliveries }: History): Generator<Anomaly> {
  const idOf = new Map<string, string>();
  const payloadOf = new Map<string, string>();
  for (const { payload, id } of [...sends, ...deliveries]) {
    if (id === undefined) {
      continue;
    }
    const knownId = idOf.get(payload) ?? id;
    const knownPayload = payloadOf.get(id) ?? payload;
    idOf.set(payload, knownId);
    payloadOf.set(id, knownPayload);
    if (knownId !== id) {
      yield { kind: 'doubled', text: `${nameOf(payload)} is ${knownId} and ${id}` };
    }
    if (knownPayload !== payload) {
      yield { kind: 'doubled', text: `${id} is ${nameOf(knownPayload)} and ${nameOf(payload)}` };
    }
  }
}

/** The `<producer>-<counter>` prefix of a test payload, which names the message in reports. */
function nameOf(payload: string): string {
  return payload.split(' ', 1)[0]!.slice(0, 80);
}
