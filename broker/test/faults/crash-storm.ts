import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../../tui/client/client.ts';
import {
  describeSends,
  type Interruption,
  Neighbour,
  type SendStats,
  sendStats,
  slownessOf,
  type TimedSend,
  undisturbed,
} from '../rig/neighbour.ts';
import { untilOnSocket } from '../rig/network/until-on-socket.ts';
import { longPatienceMs, waitUntil } from '../rig/wait-until.ts';
import { Random } from '../simulation/random.ts';
import { miscountsIn } from './cluster/checks/check-counts.ts';
import { payloadOf, StormLedger } from './storm-ledger.ts';

type Client = Awaited<ReturnType<typeof connect>>;

const queues = ['one', 'two', 'three'];
const sendersPerQueue = 40;
/** The queue of a low-traffic producer, whose sends must stay fast while other queues are busy. */
const neighbourQueue = 'neighbour';
const neighbourMs = 100;
const neighbourSeconds = 3;

export interface StormReport {
  readonly interruptions: number;
  readonly confirmed: number;
  readonly acked: number;
  readonly violations: readonly string[];
  /**
   * The send latency of a low-traffic producer between crashes. Undefined if no send was measured.
   */
  readonly neighbour: SendStats | undefined;
}

/** The target of a crash test: one node, or a whole cluster. */
export interface CrashTarget {
  readonly addresses: readonly string[];
  readonly token: string;
  /** Returns the log of all nodes, across restarts. */
  log(): string;
  /** Crashes the node or cluster, and resolves when it serves requests again. */
  interrupt(): Promise<void>;
}

const connectTo = ({ addresses, token }: Omit<CrashTarget, 'interrupt'>) =>
  connect({ nodes: [...addresses], token, timeoutMs: longPatienceMs });

/** Creates the queues for a crash test, before any fault is injected. */
export async function prepareStorm(target: Omit<CrashTarget, 'interrupt'>): Promise<void> {
  await using client = await connectTo(target);
  for (const name of [...queues, neighbourQueue]) {
    await client.queues.create({ name, leaseMs: 1_000, maxAttempts: 1_000 });
  }
}

/**
 * Sends and acks continuously while the broker is crashed at random moments derived from `seed`.
 * Then drains the queues and reports broken guarantees. A client stays with REST after its socket
 * broke. So every second crash, from the first on, meets a new client that is seen to use its
 * socket.
 */
export async function runCrashStorm(
  target: CrashTarget,
  interruptions: number,
  seed: number,
): Promise<StormReport> {
  await using clients = new AsyncDisposableStack();
  let client = clients.use(await connectTo(target));
  const ledger = new StormLedger();
  const stop = new AbortController();
  const { addresses, token } = target;
  const plan = { nodes: addresses, token, queue: neighbourQueue, everyMs: neighbourMs };
  const neighbour = await Neighbour.start(plan);
  const storm = [
    ...queues.flatMap((queue) =>
      Array.from({ length: sendersPerQueue }, () => send(() => client, queue, ledger, stop.signal)),
    ),
    ...queues.map((queue) => consume(() => client, queue, ledger, stop.signal)),
  ];
  const times: Interruption[] = [];
  const interrupt = async () => {
    if (times.length % 2 === 0) {
      if (times.length > 0) {
        client = clients.use(await connectTo(target));
      }
      await untilOnSocket(() => ledger.confirmedCount, 2 * queues.length * sendersPerQueue);
    }
    const from = Date.now();
    await target.interrupt();
    times.push({ from, to: Date.now() });
  };
  let sends: readonly TimedSend[] = [];
  try {
    await interruptAtRandom({ ...target, interrupt }, ledger, interruptions, new Random(seed));
    // No fault interrupts these sends.
    await sleep(neighbourSeconds * 1_000);
  } finally {
    sends = await neighbour.stop();
    stop.abort();
    await Promise.all(storm);
  }
  const calm = undisturbed(sends, times);
  const stats = calm.length === 0 ? undefined : sendStats(calm);
  const miscounted: string[] = [];
  for (const queue of queues) {
    await drain(client, queue, ledger);
    miscounted.push(...(await countAgain(client, queue, ledger)));
  }
  const { confirmedCount, ackedCount } = ledger;
  const violations = [
    ...ledger.violations(),
    ...ledger.unsettled(),
    ...miscounted,
    ...miscountsIn(target.log()),
  ];
  return {
    interruptions,
    confirmed: confirmedCount,
    acked: ackedCount,
    violations,
    neighbour: stats,
  };
}

/**
 * Returns the violations, and a complaint if sends were slow. Tests ignore speed, because they
 * share the machine.
 */
export function complaintsOf({ violations, neighbour }: StormReport): readonly string[] {
  const slow =
    neighbour === undefined ? 'no send of the neighbour was measured' : slownessOf(neighbour);
  return slow === undefined ? violations : [...violations, slow];
}

/** Formats the send latency of the crash test's low-traffic producer as one line. */
export function describeNeighbour({ neighbour }: StormReport): string {
  return neighbour === undefined ? 'neighbour: nothing was measured' : describeSends(neighbour);
}

/**
 * Crashes the broker repeatedly, each time after a random number of confirmed sends, with requests
 * in flight.
 */
async function interruptAtRandom(
  target: CrashTarget,
  ledger: StormLedger,
  interruptions: number,
  random: Random,
): Promise<void> {
  for (let one = 0; one < interruptions; one++) {
    const wanted = ledger.confirmedCount + random.between(50, 2_050);
    await waitUntil(`${wanted} messages are confirmed`, () => ledger.confirmedCount >= wanted, {
      deadlineMs: longPatienceMs,
      everyMs: random.between(1, 10),
    });
    await target.interrupt();
  }
}

let next = 0;

async function send(
  current: () => Client,
  queue: string,
  ledger: StormLedger,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const n = next++;
    ledger.sending(n, queue);
    try {
      const { id } = await current()
        .queue(queue)
        .send({ payload: payloadOf(n) });
      ledger.confirmed(n, id);
    } catch (error) {
      // After a retryable error the message may still be delivered. Only a permanent refusal is
      // recorded.
      const { retryable } = error as { retryable?: boolean };
      if (retryable === false) {
        ledger.refused(n);
      }
    }
  }
}

/**
 * Consumes until aborted. Acks two of every three messages, and lets the third one's lease expire.
 */
async function consume(
  current: () => Client,
  queue: string,
  ledger: StormLedger,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const client = current();
    const deliveries = await client.messages
      .receive(queue, { max: 50, waitMs: 200 }, { signal })
      .catch(() => []);
    for (const { id, payload } of deliveries) {
      ledger.delivered(queue, id, payload);
    }
    const acked = deliveries.filter((_, index) => index % 3 !== 2);
    if (acked.length > 0) {
      await ack(client, queue, acked, ledger).catch(() => {});
    }
  }
}

interface Delivered {
  readonly id: string;
  readonly lease: string;
}

async function ack(
  client: Client,
  queue: string,
  deliveries: readonly Delivered[],
  ledger: StormLedger,
): Promise<void> {
  for (const { id } of deliveries) {
    ledger.acking(id);
  }
  const { results } = await client.messages.settle(queue, {
    ack: deliveries.map(({ lease }) => lease),
  });
  results.forEach((result, index) => {
    if ('outcome' in result) {
      ledger.ackConfirmed(deliveries[index]!.id);
    }
  });
}

async function drain(client: Client, queue: string, ledger: StormLedger): Promise<void> {
  while (true) {
    const { counts } = await client.queues.info(queue);
    if (counts.ready + counts.leased + counts.scheduled === 0) {
      return;
    }
    const deliveries = await client.messages.receive(queue, { max: 500, waitMs: 1_500 });
    for (const { id, payload } of deliveries) {
      ledger.delivered(queue, id, payload);
    }
    if (deliveries.length > 0) {
      await ack(client, queue, deliveries, ledger);
    }
  }
}

/**
 * Checks that a drained queue's accepted and acked counts both equal the number of messages that
 * clients saw.
 */
async function countAgain(client: Client, queue: string, ledger: StormLedger): Promise<string[]> {
  const { accepted, acked } = (await client.queues.info(queue)).counts;
  const seen = ledger.countOf(queue);
  if (accepted === seen && acked === seen) {
    return [];
  }
  return [`${queue} counts ${accepted} accepted and ${acked} acked, the clients saw ${seen}`];
}
