import type { Delivery, SettleRequest } from '../../../router/messages/message-types.ts';
import type { Random } from '../random.ts';
import {
  attempt,
  codeOf,
  type Habits,
  isTransient,
  type Participant,
  ResponseLost,
  sleepRandomly,
  type World,
} from '../world.ts';
import type { GroupKind } from './group-kind.ts';

type Action = 'ack' | 'nack' | 'reject' | 'extend' | 'release' | 'forget';

export interface ConsumerHabits extends Habits {
  readonly actions: Readonly<Record<Action, number>>;
  /** Probability that the consumer disconnects during a receive. */
  readonly vanishes: number;
  /** Probability that the consumer settles a lease twice. */
  readonly repeats: number;
  /**
   * The consumer often outlasts its leases and settles late. Its leases also outlast a clean
   * restart.
   */
  readonly isSlow?: boolean;
  /** Returns the result with which the consumer acks a message, if any. */
  readonly resultOf?: (delivery: Delivery) => string | undefined;
}

/**
 * A client that receives from random queues or subscriptions, waits, and settles each message
 * according to its habits.
 */
export class Consumer implements Participant {
  readonly name: string;
  readonly #world: World;
  readonly #kind: GroupKind;
  readonly #random: Random;
  readonly #habits: ConsumerHabits;
  /** Stale leases, from this boot of the node or an earlier one. */
  readonly #old: string[] = [];
  /** The result to ack with, by lease. */
  readonly #results = new Map<string, string | undefined>();
  #ackRequests = 0;

  constructor(name: string, world: World, kind: GroupKind, random: Random, habits: ConsumerHabits) {
    this.name = name;
    this.#world = world;
    this.#kind = kind;
    this.#random = random;
    this.#habits = habits;
  }

  async run(): Promise<void> {
    while (!this.#world.isEnding) {
      await sleepRandomly(this.#world, this.#random, this.#habits.maxDelayMs);
      if (this.#world.isEnding) {
        return;
      }
      const queue = this.#random.pick(this.#kind.register.names);
      const deliveries = await this.#receive(queue);
      if (deliveries.length > 0) {
        await this.#work(queue, deliveries);
      }
    }
  }

  async #receive(queue: string): Promise<readonly Delivery[]> {
    const { ledger, time, actor } = this.#world;
    const request = this.#newRequest();
    const controller = new AbortController();
    const stay = this.#mayVanish(queue, controller);
    const wait = this.#watchWait(queue, request.waitMs);
    const askedAt = ledger.tick();
    const { register } = this.#kind;
    const removals = register.removals(queue);
    try {
      const what = `${this.name} receives ${request.max} of ${queue}`;
      const deliveries = await this.#world.call(what, (router) =>
        this.#kind.calls(router).receive(actor, queue, request, controller.signal),
      );
      ledger.delivered(queue, deliveries, { ...request, askedAt, now: time.now });
      // A recreated queue owes nothing to consumers that waited on the deleted one.
      const isSame = register.removals(queue) === removals;
      const waited = isSame && request.waitMs > 0 && !controller.signal.aborted;
      if (waited && deliveries.length === 0) {
        ledger.receivedNothing(queue, wait.missed());
      }
      if (deliveries.length > request.max) {
        ledger.report('unexpected error', `${what} and gets ${deliveries.length}`);
      }
      return deliveries;
    } catch (error) {
      this.#handleFailure(queue, askedAt, error);
      return [];
    } finally {
      stay();
      wait.end();
    }
  }

  /**
   * Tracks the ready messages that a waiting consumer missed. Messages that arrive after `waitMs`
   * do not count: each partition ends the wait separately, and the last one may still be reading.
   */
  #watchWait(
    queue: string,
    waitMs: number,
  ): { readonly missed: () => string[]; readonly end: () => void } {
    let atItsEnd: ReadonlySet<string> | undefined;
    const end = this.#world.time.plan(waitMs, () => {
      atItsEnd = this.#world.readyNow(queue);
    });
    return {
      missed: () => [...this.#world.readyNow(queue)].filter((id) => atItsEnd?.has(id) ?? true),
      end,
    };
  }

  /** May schedule a disconnect during the receive. Returns a function that cancels it. */
  #mayVanish(queue: string, controller: AbortController): () => void {
    if (!this.#random.chance(this.#habits.vanishes)) {
      return () => undefined;
    }
    return this.#world.time.plan(this.#random.between(0, 1_000), () => {
      controller.abort();
      this.#world.ledger.receiveCancelled(queue);
    });
  }

  #newRequest() {
    const random = this.#random;
    return {
      max: random.between(1, this.#habits.batchMax * 2),
      waitMs: random.chance(0.5) ? 0 : random.between(1, 2_000),
      leaseMs: random.chance(0.5) ? undefined : random.between(1_000, 4_000),
      consumer: this.name,
      outlivesNode: this.#habits.isSlow,
    };
  }

  #handleFailure(queue: string, askedAt: number, error: unknown): void {
    const { ledger } = this.#world;
    if (!(error instanceof ResponseLost && !error.wasReceived)) {
      ledger.receiveForgotten(queue, askedAt);
    }
    const code = codeOf(error);
    const isExpected =
      error instanceof ResponseLost || code === this.#kind.missing || (code && isTransient(code));
    if (!isExpected) {
      ledger.report('unexpected error', `receive: ${error instanceof Error ? error.stack : error}`);
    }
  }

  async #work(queue: string, deliveries: readonly Delivery[]): Promise<void> {
    await sleepRandomly(this.#world, this.#random, this.#habits.isSlow ? 4_000 : 800);
    for (const delivery of deliveries) {
      this.#results.set(delivery.lease, this.#habits.resultOf?.(delivery));
    }
    const leases = deliveries.map(({ lease }) => lease);
    if (this.#old.length > 0 && this.#random.chance(this.#habits.repeats)) {
      leases.push(this.#random.pick(this.#old));
    }
    await this.#settle(queue, this.#decide(leases));
    this.#old.push(...leases);
    if (this.#random.chance(this.#habits.repeats)) {
      await this.#settle(queue, this.#decide(leases));
    }
  }

  #decide(leases: readonly string[]): SettleRequest {
    const by: Record<Action, string[]> = {
      ack: [],
      nack: [],
      reject: [],
      extend: [],
      release: [],
      forget: [],
    };
    for (const lease of leases) {
      by[this.#random.weighted(this.#habits.actions)].push(lease);
    }
    const acks = by.ack.map((lease) => ({ lease, result: this.#results.get(lease) }));
    return {
      ack: acks.filter(({ result }) => result === undefined).map(({ lease }) => lease),
      ackWithResult: acks.filter(({ result }) => result !== undefined),
      nack: by.nack.map((lease) => ({
        lease,
        delayMs: this.#random.chance(0.5) ? 0 : this.#random.between(1, 1_500),
        error: 'simulated',
      })),
      reject: by.reject.map((lease) => ({ lease, reason: 'simulated' })),
      extend: by.extend.map((lease) => ({ lease, leaseMs: this.#random.between(1_000, 3_000) })),
      release: by.release,
      late: this.#habits.isSlow === true,
    };
  }

  async #settle(queue: string, request: SettleRequest): Promise<void> {
    const { ledger, actor, time } = this.#world;
    const { ack, nack, reject, extend, release, ackWithResult = [] } = request;
    const leasesOf = (items: readonly { readonly lease: string }[]) =>
      items.map(({ lease }) => lease);
    const asked = [
      ...ack,
      ...leasesOf([...nack, ...reject, ...extend]),
      ...release,
      ...leasesOf(ackWithResult),
    ];
    if (asked.length === 0) {
      return;
    }
    for (const lease of [...ack, ...leasesOf(ackWithResult)]) {
      ledger.settleAsked(lease, 'ack');
    }
    for (const { lease } of nack) {
      ledger.settleAsked(lease, 'nack');
    }
    for (const { lease } of reject) {
      ledger.settleAsked(lease, 'reject');
    }
    for (const { lease, leaseMs = 0 } of extend) {
      ledger.extensionAsked(lease, time.now + leaseMs);
    }
    for (const lease of release) {
      ledger.settleAsked(lease, 'release');
    }
    // Every other request of plain acks is like a worker's, and may wait for the next commit.
    const mayWait = ack.length === asked.length && ++this.#ackRequests % 2 === 0;
    await attempt(
      this.#world,
      `${this.name} settles ${asked.length} of ${queue}`,
      [this.#kind.missing],
      async (router) => {
        const results = await this.#kind
          .calls(router)
          .settle(actor, queue, { ...request, mayWait });
        if (results.length !== asked.length) {
          ledger.report('unexpected error', `${asked.length} leases, ${results.length} results`);
        }
        for (const [index, result] of results.entries()) {
          const code = 'error' in result ? result.error.code : undefined;
          if (code !== undefined && code !== 'stale_lease' && !isTransient(code)) {
            ledger.report('unexpected error', `settle: ${code}`);
          }
          ledger.recordSettleResult(asked[index]!, result, time.now);
        }
      },
    );
  }
}
