import { setTimeout as sleep } from 'node:timers/promises';
import { queuePaths, subscriptionPaths } from '../../../../proto/http/paths.ts';
import { longPatienceMs } from '../../rig/wait-until.ts';
import type { Random } from '../../simulation/random.ts';
import { type ClusterClient, now, type RestResponse } from './cluster-client.ts';
import type { Delivery, Group, History, Settlement } from './history.ts';
import type { ServedNode } from './served-node.ts';

export interface ConsumerOptions {
  readonly client: ClusterClient;
  readonly history: History;
  readonly group: Group;
  readonly random: Random;
}

/** The length of all leases. It is short, so that many expire. */
export const leaseMs = 3_000;
const timeoutMs = 2_500;
const waitMs = 1_000;
const receiveMarginMs = 1_500;
const delaysMs = { taken: 30, failed: 60, nobody: 100 };
/** The fractions of deliveries to ack and to nack. The leases of the rest are left to expire. */
const shares = { ack: 0.8, nack: 0.1 };
const drainMax = 500;

/**
 * A test consumer that receives through any node, and randomly acks, nacks or ignores each message.
 */
export class Consumer {
  readonly #options: ConsumerOptions;
  #roundRobin: number;
  /** Set while draining the queue: the consumer stops after this long without a message. */
  #patienceMs: number | undefined;
  /** When the last message came, or the last receive failed. */
  #busyAt = 0;
  /** When the last receive began that found no message. */
  #emptyAt = 0;
  #giveUpAt = Number.POSITIVE_INFINITY;
  #running: Promise<void> | undefined;

  constructor(options: ConsumerOptions) {
    this.#options = options;
    this.#roundRobin = options.random.between(0, 100);
  }

  /**
   * Receives until the drain has ended. Before the drain, it sleeps for up to `receiveDelayMs`
   * after each call.
   */
  run(receiveDelayMs = delaysMs.taken): Promise<void> {
    this.#running = this.#run(receiveDelayMs);
    return this.#running;
  }

  async drain(patienceMs: number): Promise<void> {
    this.#busyAt = now();
    this.#giveUpAt = now() + longPatienceMs;
    this.#patienceMs = patienceMs;
    await this.#running;
  }

  async #run(receiveDelayMs: number): Promise<void> {
    const { client, random } = this.#options;
    while (
      this.#patienceMs === undefined ||
      (this.#emptyAt - this.#busyAt < this.#patienceMs && now() < this.#giveUpAt)
    ) {
      const longestDelayMs = this.#patienceMs === undefined ? receiveDelayMs : delaysMs.taken;
      const node = client.nodeFor(this.#roundRobin);
      if (node === undefined) {
        await sleep(delaysMs.nobody);
      } else if (await this.#receive(node)) {
        await sleep(random.between(1, longestDelayMs));
      } else {
        this.#roundRobin += 1;
        await sleep(delaysMs.failed);
      }
      if (random.chance(0.05)) {
        this.#roundRobin += 1;
      }
    }
  }

  /** Receives one batch, records it and settles it. Returns false if the receive call failed. */
  async #receive(node: ServedNode): Promise<boolean> {
    const { client, history, group, random } = this.#options;
    const body = { max: this.#patienceMs === undefined ? random.between(1, 40) : drainMax, waitMs };
    const path = pathsOf(group).receive(group.name);
    const askedAt = now();
    const ask = { method: 'POST', path, body, timeoutMs: waitMs + receiveMarginMs } as const;
    const response = await client.ask(node, ask).catch(() => undefined);
    const receivedAt = now();
    // A node that stops responds with no messages, and releases those that the leader has leased to
    // it meanwhile.
    const isCutShort = response?.body.messages?.length === 0 && node.address === undefined;
    if (response?.status !== 200 || isCutShort) {
      history.failedReceives.push({
        group: group.name,
        via: node.name,
        askedAt,
        endedAt: receivedAt,
      });
      this.#busyAt = receivedAt;
      return false;
    }
    const deliveries = deliveriesOf(response, group.name, { via: node.name, askedAt, receivedAt });
    history.deliveries.push(...deliveries);
    if (deliveries.length === 0) {
      this.#emptyAt = askedAt;
    } else {
      await this.#settle(deliveries);
      this.#busyAt = now();
    }
    return true;
  }

  async #settle(deliveries: readonly Delivery[]): Promise<void> {
    const { random, client } = this.#options;
    const ack: Delivery[] = [];
    const nack: Delivery[] = [];
    for (const delivery of deliveries) {
      const draw = this.#patienceMs === undefined ? random.next() : 0;
      if (draw < shares.ack) {
        ack.push(delivery);
      } else if (draw < shares.ack + shares.nack) {
        nack.push(delivery);
      }
    }
    // Sometimes settle through a different node than the one that delivered.
    if (random.chance(0.3)) {
      this.#roundRobin += 1;
    }
    const node = client.nodeFor(this.#roundRobin);
    if (node !== undefined && ack.length + nack.length > 0) {
      await this.#sendSettlements(node, ack, nack);
    }
  }

  async #sendSettlements(
    node: ServedNode,
    ack: readonly Delivery[],
    nack: readonly Delivery[],
  ): Promise<void> {
    const { client, history, group } = this.#options;
    const leases = ack.map(({ lease }) => lease);
    const body = {
      ...(group.hasResults
        ? { ackWithResult: leases.map((lease) => ({ lease, result: lease })) }
        : { ack: leases }),
      nack: nack.map(({ lease }) => ({ lease, delayMs: this.#options.random.between(0, 500) })),
    };
    const path = pathsOf(group).settle(group.name);
    const askedAt = now();
    const response = await client
      .ask(node, { method: 'POST', path, body, timeoutMs })
      .catch(() => undefined);
    const respondedAt = now();
    const inResponseOrder = group.hasResults ? [...nack, ...ack] : [...ack, ...nack];
    for (const [index, delivery] of inResponseOrder.entries()) {
      const { id, lease } = delivery;
      const kind = ack.includes(delivery) ? 'ack' : 'nack';
      const outcome = outcomeOf(response, index);
      history.settlements.push({
        group: group.name,
        id,
        lease,
        kind,
        askedAt,
        respondedAt,
        outcome,
      });
    }
    if (response?.status !== 200) {
      this.#roundRobin += 1;
    }
  }
}

function pathsOf({ kind }: Group) {
  return kind === 'queue' ? queuePaths : subscriptionPaths;
}

interface DeliveryJson {
  readonly id: string;
  readonly payload: unknown;
  readonly key?: string;
  readonly lease: string;
  readonly attempt: number;
  readonly leaseUntil: string;
}

function deliveriesOf(
  { body }: RestResponse,
  group: string,
  call: Pick<Delivery, 'via' | 'askedAt' | 'receivedAt'>,
): Delivery[] {
  return (body.messages as readonly DeliveryJson[]).map(
    ({ id, key, payload, lease, attempt, leaseUntil }, index) => {
      const text = typeof payload === 'string' ? payload : JSON.stringify(payload);
      // A leader whose clock is unconfirmed may report a date that is too late. The lease then
      // began no sooner than the call.
      const reported = Date.parse(leaseUntil);
      const until = reported > call.receivedAt + leaseMs ? call.askedAt + leaseMs : reported;
      return { group, id, key, payload: text, lease, attempt, leaseUntil: until, index, ...call };
    },
  );
}

/**
 * Classifies the result of one ack or nack. Any failure but `stale_lease` is `open`: it may have
 * taken effect.
 */
function outcomeOf(response: RestResponse | undefined, index: number): Settlement['outcome'] {
  const result = response?.status === 200 ? response.body.results[index] : undefined;
  if (result === undefined) {
    return 'open';
  }
  if (result.outcome !== undefined) {
    return 'done';
  }
  return result.error.code === 'stale_lease' ? 'refused' : 'open';
}
