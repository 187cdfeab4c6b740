import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { clusterPaths } from '../../../proto/http/paths.ts';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import type { Chasqui } from '../chasqui.ts';
import { ScriptedLog } from '../test/scripted-log.ts';
import { problem, type ScriptedRequest, type ScriptedResponse } from '../test/scripted-node.ts';
import { seededRandom } from '../test/seeded-random.ts';
import { type ClusterRig, type MemberNode, withCluster } from '../test/with-cluster.ts';

type Roll = (below: number) => number;
interface Message {
  readonly queue: string;
}

const messagesPerSeed = 400;
const inFlightMax = 60;
const queues = 6;
const nextTick = () => new Promise((resolve) => setImmediate(resolve));
const queueOf = (payload: number): string => `q${payload % queues}`;

/**
 * Three scripted nodes that share one log. Lost leaders, late requests and crashes come at random.
 */
class StormyCluster {
  readonly log = new ScriptedLog();
  readonly #roll: Roll;
  /** Requests that take effect later, although their connection was cut. */
  readonly #late: (() => void)[] = [];
  /** Maps each leaderless partition to the number of requests until it has a leader again. */
  readonly #leaderless = new Map<number, number>();
  #moving: Promise<void> = Promise.resolve();

  constructor(roll: Roll) {
    this.#roll = roll;
  }

  /** Resolves when all pending work has finished. */
  async settled(): Promise<void> {
    await this.#moving;
    for (const doIt of this.#late.splice(0)) {
      doIt();
    }
  }

  respond(
    asked: ScriptedRequest,
    nodes: readonly MemberNode[],
  ): ScriptedResponse | Promise<ScriptedResponse> {
    if (asked.path === clusterPaths.readyz) {
      return { body: { status: 'ok' } };
    }
    this.#misfortunes(nodes);
    const fates: (() => ScriptedResponse)[] = [
      () => ({ drop: true }),
      () => problem('shutting_down', { retryAfterMs: 60_000 }),
      () => problem('catalog_unavailable'),
      () => problem('too_many_requests', { retryAfterMs: 2 }),
      () => problem('outcome_unknown'),
      () => this.#doneLater(asked),
      () => {
        this.#accept(asked);
        return { drop: true };
      },
      () => ({ ...this.#accept(asked), cut: true }),
      () => {
        this.#accept(asked);
        return problem('outcome_unknown');
      },
      () => this.#accept(asked, 'outcome_unknown'),
    ];
    return fates[this.#roll(25)]?.() ?? this.#accept(asked);
  }

  /** Injects faults that do not depend on the request. */
  #misfortunes(nodes: readonly MemberNode[]): void {
    if (this.#roll(4) === 0) {
      this.#late.shift()?.();
    }
    for (const [partition, left] of this.#leaderless) {
      if (left === 0) {
        this.#leaderless.delete(partition);
      } else {
        this.#leaderless.set(partition, left - 1);
      }
    }
    if (this.#roll(12) === 0) {
      this.#leaderless.set(partitionOfQueue(queueOf(this.#roll(queues)), 32), this.#roll(6));
    }
    if (this.#roll(15) === 0) {
      this.#move(nodes[this.#roll(nodes.length)]!, nodes);
    }
  }

  /**
   * Kills or restarts a node. The last node restarts at a new address. One configured node always
   * stays up.
   */
  #move(node: MemberNode, nodes: readonly MemberNode[]): void {
    this.#moving = this.#moving.then(async () => {
      if (!node.isUp) {
        await (node === nodes.at(-1) ? node.start() : node.restart());
      } else if (nodes.slice(0, 2).some((other) => other !== node && other.isUp)) {
        await node.stop();
      }
    });
  }

  #doneLater(asked: ScriptedRequest): ScriptedResponse {
    this.#late.push(() => this.#accept(asked));
    return { drop: true };
  }

  /**
   * Accepts messages, except in leaderless partitions. With `unknownAs`, accepted messages get that
   * error.
   */
  #accept(asked: ScriptedRequest, unknownAs?: 'outcome_unknown'): ScriptedResponse {
    const partitionAt = (message: Message) => partitionOfQueue(message.queue, 32);
    const all: Message[] = asked.body.messages;
    const open = all.filter((message) => !this.#leaderless.has(partitionAt(message)));
    const { results } = this.log.accept({ ...asked, body: { ...asked.body, messages: open } })
      .body as {
      results: unknown[];
    };
    const unsure = unknownAs === undefined ? undefined : partitionAt(all[this.#roll(all.length)]!);
    const judged = all.map((message) => {
      if (this.#leaderless.has(partitionAt(message))) {
        return { error: { code: 'partition_unavailable', retryAfterMs: 1 } };
      }
      const result = results.shift();
      return partitionAt(message) === unsure ? { error: { code: unknownAs } } : result;
    });
    return { status: 207, body: { results: judged } };
  }
}

/** Sends in order, partly concurrently. Returns the outcomes in the same order. */
async function sendAll(client: Chasqui, roll: Roll) {
  const sent: Promise<unknown>[] = [];
  for (let payload = 0; payload < messagesPerSeed; payload++) {
    if (payload >= inFlightMax) {
      await sent[payload - inFlightMax]!.catch(() => {});
    }
    for (let ticks = roll(8); ticks > 0; ticks--) {
      await nextTick();
    }
    sent.push(client.queue(queueOf(payload)).send({ payload }));
  }
  return Promise.allSettled(sent);
}

/** Returns the number of calls that came on a socket. */
async function storm(seed: number): Promise<number> {
  const cluster = new StormyCluster(seededRandom(seed));
  let nodes: ClusterRig['nodes'] = [];
  await withCluster(
    3,
    (asked) => cluster.respond(asked, nodes),
    async (rig) => {
      nodes = rig.nodes;
      for (const node of nodes) {
        node.offerSocket();
      }
      const client = await rig.connect({ nodes: nodes.slice(0, 2).map(({ url }) => url) });
      const outcomes = await sendAll(client, seededRandom(seed + 1));
      await cluster.settled();
      judge(seed, cluster.log, outcomes);
    },
  );
  return nodes.reduce((sum, { socketCalls }) => sum + socketCalls, 0);
}

function judge(
  seed: number,
  log: ScriptedLog,
  outcomes: readonly PromiseSettledResult<unknown>[],
): void {
  const accepted = log.accepted.map(({ payload }) => payload as number);
  assert.is(new Set(accepted).size, accepted.length, `seed ${seed}: nothing is there twice`);
  for (const [payload, outcome] of outcomes.entries()) {
    if (outcome.status === 'rejected') {
      assert.unreachable(`seed ${seed}: ${payload} failed: ${outcome.reason}`);
    }
    const { offset } = (outcome as PromiseFulfilledResult<{ offset: number }>).value;
    assert.is(accepted[offset], payload, `seed ${seed}: the receipt of ${payload} is another's`);
  }
  for (let queue = 0; queue < queues; queue++) {
    const own = accepted.filter((payload) => payload % queues === queue);
    assert.equal(
      own,
      own.toSorted((a, b) => a - b),
      `seed ${seed}: the order of queue ${queue}`,
    );
  }
}

test('under random faults of three nodes, each message is confirmed and stored once, in order', async () => {
  const seeds = Number(process.env.STORM_SEEDS ?? 10);
  let socketCalls = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    socketCalls += await storm(seed);
  }
  assert.ok(socketCalls >= seeds, `only ${socketCalls} calls came on a socket`);
});

test.run();
