import type { Delivery, SettleRequest } from '../../../router/messages/message-types.ts';
import type { Router } from '../../../router/router-interface.ts';
import type { Random } from '../random.ts';
import type { World } from '../world.ts';

const queue = 'survivor';
const noLeases: SettleRequest = { ack: [], nack: [], reject: [], extend: [], release: [] };
const heldMax = 300;

/** The facts about a restore that a surviving client's checks need. */
export interface Losses {
  /** How often the operator has accepted a loss. A message is safe if none followed its send. */
  readonly losses: number;
}

/**
 * A client that lives through a restore. It holds leases from before, sends messages of the same
 * size afterwards, and then settles the old leases. No old lease may settle a new message, and
 * every new message must arrive.
 */
export class Survivor {
  readonly #world: World;
  readonly #random: Random;
  readonly #disaster: Losses;
  readonly #count: (what: string) => void;
  readonly #held: Delivery[] = [];
  /** The messages that were confirmed after the restore, by id. */
  readonly #sent = new Map<string, { readonly text: string; readonly losses: number }>();
  readonly #arrived = new Set<string>();
  #numbers = 0;

  constructor(world: World, random: Random, disaster: Losses, count: (what: string) => void) {
    this.#world = world;
    this.#random = random;
    this.#disaster = disaster;
    this.#count = count;
  }

  async run(): Promise<void> {
    const { time } = this.#world;
    while (this.#disaster.losses === 0 && this.#held.length < heldMax) {
      await this.#send(8);
      this.#held.push(...(await this.#receive()));
      await time.wait(this.#random.between(50, 400));
    }
    while (this.#disaster.losses === 0) {
      await time.wait(100);
    }
    while (!this.#world.isEnding || this.#safeMessages().length === 0) {
      await this.#meetOldLeases();
    }
  }

  /** Receives all messages of an idle cluster, and reports the new ones that never came. */
  async drain(): Promise<void> {
    const missing = () => this.#safeMessages().filter(([, { text }]) => !this.#arrived.has(text));
    for (let emptyReceives = 0; emptyReceives < 30 && missing().length > 0;) {
      const ack = (await this.#receive()).map(({ lease }) => lease);
      await this.#settle({ ...noLeases, ack });
      emptyReceives = ack.length === 0 ? emptyReceives + 1 : 0;
      if (ack.length === 0) {
        await this.#world.time.wait(1_000);
      }
    }
    for (const [id] of missing()) {
      this.#world.ledger.insist('lost', `${id} was sent after a restore, and never came`);
    }
  }

  #safeMessages() {
    return [...this.#sent].filter(([, { losses }]) => losses === this.#disaster.losses);
  }

  async #meetOldLeases(): Promise<void> {
    const random = this.#random;
    const isSent = this.#safeMessages().length >= 100 || (await this.#send(50));
    await this.#world.time.wait(isSent ? random.between(0, 1_500) : 100);
    if (!isSent) {
      return;
    }
    // An old token then meets a running or an expired lease, instead of none.
    if (random.chance(0.2)) {
      await this.#receive();
    }
    const leases = this.#held.map(({ lease }) => lease);
    const request = random.pick([
      { ack: leases },
      { ack: leases, late: true },
      { reject: leases.map((lease) => ({ lease, reason: 'old' })) },
      { nack: leases.map((lease) => ({ lease, delayMs: 0, error: 'old' })) },
    ]);
    const newMessages = new Map(this.#safeMessages());
    const { losses } = this.#disaster;
    const results = await this.#settle({ ...noLeases, ...request });
    if (results === undefined || losses !== this.#disaster.losses) {
      return;
    }
    const met = this.#held.filter(
      ({ id, payload }) => (newMessages.get(id)?.text ?? textOf(payload)) !== textOf(payload),
    );
    if (met.length > 0) {
      this.#count('old leases meet new messages');
    }
    for (const old of met) {
      if ('error' in results[this.#held.indexOf(old)]!) {
        continue;
      }
      this.#world.ledger.insist(
        'settled wrongly',
        `a lease from before a restore settled the new message ${old.id}`,
      );
    }
  }

  /** Resolves with whether the node responded. */
  async #send(count: number): Promise<boolean> {
    const { actor } = this.#world;
    const { losses } = this.#disaster;
    const texts = Array.from(
      { length: count },
      () => `survivor ${String(this.#numbers++).padStart(6, '0')}`,
    );
    const plain = {
      queue,
      contentType: 'text/plain',
      headers: [],
      key: '',
      dueAt: 0,
      sequence: undefined,
    };
    const messages = texts.map((text) => ({ ...plain, payload: new TextEncoder().encode(text) }));
    const results = (await this.#try('sends', (router) => router.send(actor, messages, {}))) ?? [];
    for (const [index, result] of results.entries()) {
      if ('id' in result && losses > 0) {
        this.#sent.set(result.id, { text: texts[index]!, losses });
      }
    }
    if (results.some((result) => 'id' in result)) {
      return true;
    }
    const options = { leaseMs: 5_000, maxAttempts: 1_000 };
    await this.#try('creates its queue', (router) => router.createQueue(actor, queue, options));
    return false;
  }

  async #receive(): Promise<readonly Delivery[]> {
    const request = { max: 100, waitMs: 0, leaseMs: undefined, consumer: queue };
    const { signal } = new AbortController();
    const receive = (router: Router) =>
      router.queues.receive(this.#world.actor, queue, request, signal);
    const deliveries = (await this.#try('receives', receive)) ?? [];
    for (const { payload } of deliveries) {
      this.#arrived.add(textOf(payload));
    }
    return deliveries;
  }

  #settle(request: SettleRequest) {
    return this.#try('settles', (router) =>
      router.queues.settle(this.#world.actor, queue, request),
    );
  }

  /** Makes a call, which may fail in any way while the cluster goes back. */
  #try<T>(what: string, work: (router: Router) => Promise<T>): Promise<T | undefined> {
    return this.#world.call(`${queue} ${what}`, work).catch(() => undefined);
  }
}

const textOf = (payload: Uint8Array) => new TextDecoder().decode(payload);
