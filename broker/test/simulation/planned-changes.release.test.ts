import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Router } from '../../router/router-interface.ts';
import { Random } from './random.ts';
import { calmCluster } from './scenarios/calm-cluster.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { Simulation } from './simulation.ts';
import { codeOf, type World } from './world.ts';

const names = ['n1', 'n2', 'n3'];
const queue = 'orders';
const partition = 1;
const plainMessage = {
  queue,
  contentType: 'text/plain',
  headers: [],
  key: '',
  dueAt: 0,
  sequence: undefined,
};
const [firstSeed = 1, lastSeed = firstSeed] = process.env.SEEDS?.split('-').map(Number) ?? [1, 150];
const testPath = 'broker/test/simulation/planned-changes';

/**
 * Stands in for a node's listener: at shutdown it ends the long polls and waits for the open calls.
 */
class Listener {
  readonly closing = new AbortController();
  readonly #open = new Set<Promise<unknown>>();
  readonly #node: SimulatedNode;

  constructor(node: SimulatedNode) {
    this.#node = node;
  }

  /** Resolves with undefined if the cluster refuses the call. */
  async call<T>(work: (router: Router, signal: AbortSignal) => Promise<T>): Promise<T | undefined> {
    const { signal } = this.closing;
    if (signal.aborted) {
      return undefined;
    }
    const response = this.#node.call((router) => work(router, signal));
    this.#open.add(response);
    try {
      return await response;
    } catch (error) {
      if (codeOf(error) === undefined) {
        throw error;
      }
      return undefined;
    } finally {
      this.#open.delete(response);
    }
  }

  async close(): Promise<void> {
    this.closing.abort();
    await Promise.allSettled(this.#open);
  }
}

/**
 * A producer and consumers that use all nodes, and record each message that comes again or cannot
 * be acked.
 */
class Clients {
  readonly listeners: Map<string, Listener>;
  readonly violations: string[] = [];
  readonly delivered = new Set<string>();
  isSending = true;
  readonly #confirmed: string[] = [];
  readonly #world: World;
  readonly #random: Random;

  constructor({ nodes, world }: Simulation, random: Random) {
    this.listeners = new Map(names.map((name) => [name, new Listener(nodes.get(name)!)]));
    this.#world = world;
    this.#random = random;
  }

  get anyListener(): Listener {
    return this.listeners.get(this.#random.pick(names))!;
  }

  /** Resolves when sending has ended and every confirmed message was delivered. */
  async run(): Promise<void> {
    await Promise.all([this.#send(), ...[...names, ...names].map((name) => this.#consume(name))]);
  }

  async #send(): Promise<void> {
    const { actor, ledger, time } = this.#world;
    for (let number = 0; this.isSending; number++) {
      const text = `${queue} ${number}`;
      const message = { ...plainMessage, payload: Buffer.from(text) };
      ledger.sendAsked(text, { target: queue, dueAt: 0, dedupId: undefined, at: time.now });
      const [result] =
        (await this.anyListener.call((router) => router.send(actor, [message], {}))) ?? [];
      if (result && !('error' in result)) {
        this.#confirmed.push(text);
      }
      await time.wait(5);
    }
  }

  async #consume(name: string): Promise<void> {
    const { actor, time } = this.#world;
    const request = { max: 1, waitMs: 500, leaseMs: 20_000, consumer: name };
    while (this.isSending || this.#confirmed.some((text) => !this.delivered.has(text))) {
      const listener = this.listeners.get(name)!;
      const [one] =
        (await listener.call(({ queues }, signal) =>
          queues.receive(actor, queue, request, signal),
        )) ?? [];
      await time.wait(this.#random.between(1, one ? 60 : 10));
      if (one === undefined) {
        continue;
      }
      const text = Buffer.from(one.payload).toString();
      if (this.delivered.has(text) || one.attempt > 1) {
        this.violations.push(`${text}: again, attempt ${one.attempt}`);
      }
      this.delivered.add(text);
      await this.#ack(one.lease, text);
    }
  }

  async #ack(lease: string, text: string): Promise<void> {
    const { actor, time } = this.#world;
    const request = { ack: [lease], nack: [], reject: [], extend: [], release: [] };
    const codes: string[] = [];
    do {
      const [result] =
        (await this.anyListener.call(({ queues }) => queues.settle(actor, queue, request))) ?? [];
      if (result && !('error' in result)) {
        return;
      }
      codes.push(result?.error.code ?? 'refused');
      await time.wait(20);
    } while (codes.at(-1) !== 'stale_lease');
    // After any other refusal, an earlier try may have acked the message.
    if (codes.slice(0, -1).every((code) => code === 'partition_unavailable')) {
      this.violations.push(`${text}: stale_lease`);
    }
  }
}

/**
 * Moves the leader and restarts nodes at random moments, under load. Returns the violations seen.
 */
async function changeUnderLoad(seed: number): Promise<string[]> {
  const random = new Random(seed);
  const calm = calmCluster({ nodes: 3, latecomers: 0, copies: 3, minInSync: 2, partitions: 1 });
  const network = { delayMs: random.pick([1, 5, 20]), lost: 0, doubled: 0, reorders: false };
  const simulation = new Simulation(seed, {
    cluster: true,
    change: (drawn) => ({ ...calm(drawn), network }),
  });
  const { actor, time, ledger } = simulation.world;
  const clients = new Clients(simulation, random);
  const soon = () => time.wait(random.next() * 8 * network.delayMs);
  const moveLeader = async () => {
    await soon();
    await clients.anyListener.call((router) =>
      router.moveLeader(actor, partition, random.pick(names)),
    );
  };
  const restart = async (name: string) => {
    await soon();
    const node = simulation.nodes.get(name)!;
    await clients.listeners.get(name)!.close();
    await node.stop();
    await node.start();
    clients.listeners.set(name, new Listener(node));
  };

  for (const node of simulation.nodes.values()) {
    node.start();
  }
  await simulation.pass('a cluster', () => simulation.isServing());
  const created = clients.anyListener.call((router) => router.createQueue(actor, queue, {}));
  await simulation.wait('a queue', created);
  const running = clients.run();
  for (let round = 0; round < 3; round++) {
    await simulation.wait(
      'a change',
      Promise.all([moveLeader(), moveLeader(), restart(random.pick(names))]),
    );
    await simulation.pass('all replicas', () => simulation.isServing());
  }
  clients.isSending = false;
  await simulation.wait('the clients', running);
  assert.ok(clients.delivered.size > 0, 'there was load');
  return [
    ...clients.violations,
    ...ledger.anomalies.map(({ kind, detail }) => `${kind}: ${detail}`),
  ];
}

test('a restart during a move of the leader costs no message an attempt, and delivers none twice', async () => {
  for (let seed = firstSeed; seed <= lastSeed; seed++) {
    assert.equal(
      await changeUnderLoad(seed),
      [],
      `repeat with: SEEDS=${seed} npm test -- ${testPath}`,
    );
  }
});

test.run();
