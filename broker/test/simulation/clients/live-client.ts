import type { LiveMessage, MqttTopicService } from '../../../router/mqtt/mqtt-topic-service.ts';
import type { NodeRouter } from '../../../router/node-router.ts';
import type { NaivePartition } from '../models/naive-partition.ts';
import { isAscending } from '../models/naive-queue.ts';
import type { Random } from '../random.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { type Participant, ResponseLost, sleepRandomly, type World } from '../world.ts';

interface Cluster {
  readonly world: World;
  readonly nodes: ReadonlyMap<string, SimulatedNode>;
  readonly models: ReadonlyMap<number, NaivePartition>;
}

/**
 * An MQTT client without a session. It publishes to automatic topics without waiting for receipts,
 * and reads all topics live. While its node lives, it must get every message once and in order,
 * whatever happens to the leaders.
 */
export class LiveClient implements Participant {
  readonly name = 'live client';
  readonly #cluster: Cluster;
  readonly #random: Random;
  /** The offsets that each connection got from each partition. Reported losses start a new list. */
  readonly #runs: { readonly partition: number; readonly offsets: number[] }[] = [];
  #sent = 0;

  constructor(cluster: Cluster, random: Random) {
    this.#cluster = cluster;
    this.#random = random;
  }

  async run(): Promise<void> {
    const { world, nodes } = this.#cluster;
    while (!world.isEnding) {
      await sleepRandomly(world, this.#random, 500);
      const node = this.#random.pick([...nodes.values()]);
      const { runtime } = node;
      const isOpen = () => !world.isEnding && node.isUp && node.runtime === runtime;
      await node
        .call((router) => this.#connect((router as NodeRouter).mqttTopics, node, isOpen))
        .catch(ignoreLost);
    }
    for (const { partition, offsets } of this.#runs) {
      this.#check(partition, offsets);
    }
  }

  async #connect(
    topics: MqttTopicService,
    node: SimulatedNode,
    isOpen: () => boolean,
  ): Promise<void> {
    const runs = new Map<number, number[]>();
    const record = ({ partition, offset, dueAt }: LiveMessage) => {
      if (!runs.has(partition)) {
        this.#runs.push({ partition, offsets: runs.set(partition, []).get(partition)! });
      }
      if (dueAt === 0) {
        runs.get(partition)!.push(offset);
      }
    };
    // The loss may lie within the page that is delivered next.
    const missed = () => {
      runs.clear();
      const count = this.#runs.length;
      queueMicrotask(() => {
        this.#runs.length = count;
        runs.clear();
      });
    };
    const reader = topics.openReader({ deliver: (messages) => messages.forEach(record), missed });
    await reader.watch('#', new AbortController().signal);
    const name = `device-${this.#random.between(0, 1)}/a`;
    const publishing: Promise<number[] | undefined>[] = [];
    while (isOpen()) {
      publishing.push(node.call(() => this.#publish(topics, name)).catch(ignoreLost));
      await sleepRandomly(this.#cluster.world, this.#random, 400);
    }
    const offsets = (await Promise.all(publishing)).flatMap((stored) => stored ?? []);
    if (!isAscending(offsets)) {
      this.#cluster.world.ledger.report('misread', `${name} was stored at ${offsets}`);
    }
    reader.close();
  }

  /** Publishes one message. Returns its offset, or none if the node stops. */
  async #publish(topics: MqttTopicService, name: string): Promise<number[]> {
    const { ledger, actor, time } = this.#cluster.world;
    const text = `live/${this.#sent++}`;
    ledger.sendAsked(text, { target: name, dueAt: 0, dedupId: undefined, at: time.now });
    ledger.sendUnknown(text);
    const result = (
      await topics.publish(actor, [{ name, payload: Buffer.from(text), qos: 1, retain: true }])
    )[0]!;
    // The model learns of a commit at the end of the step.
    await time.wait(1);
    if (!('error' in result)) {
      ledger.recordSendResult(text, result);
    } else if (result.error.code !== 'shutting_down') {
      ledger.report('unexpected error', `${text}: ${result.error.code}`);
    }
    return 'error' in result ? [] : [result.offset];
  }

  #check(partition: number, offsets: readonly number[]): void {
    const { world, models } = this.#cluster;
    world.ledger.checks += 1;
    if (!isAscending(offsets)) {
      world.ledger.report('misread', `partition ${partition} was read live as ${offsets}`);
    }
    for (const { offset, dueAt, topic } of models.get(partition)!.published) {
      const isDue =
        offset > offsets[0]! && offset < offsets.at(-1)! && dueAt === 0 && !topic.isRemoved;
      if (isDue && !offsets.includes(offset)) {
        world.ledger.report('missed', `${partition}-${offset} was not read live`);
      }
    }
  }
}

function ignoreLost(error: unknown): undefined {
  if (!(error instanceof ResponseLost)) {
    throw error;
  }
}
