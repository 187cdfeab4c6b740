import type { AuditedCluster } from './checks/audited.ts';
import { ScenarioClient } from './scenarios/scenario-client.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { busyQueueName } from './world.ts';

/** The bytes that stand for 1 MB on real nodes. Each message of a busy queue has this size. */
export const scaledMegabyte = 10_000;
/** The speed at which a new replica copies: 25 MB/s, to scale. */
export const copyingBytesPerSecond = 25 * scaledMegabyte;

const batchMessages = 10;

/** A queue with a backlog, and a client that sends to it at a steady rate. */
export class BusyQueue {
  messagesPerSecond = 0;
  longestSendMs = 0;
  readonly #simulation: AuditedCluster;
  readonly #node: SimulatedNode;
  readonly #client: ScenarioClient;

  constructor(simulation: AuditedCluster, node: SimulatedNode) {
    this.#simulation = simulation;
    this.#node = node;
    this.#client = new ScenarioClient('steady', { simulation, composed: new Map(), trace() {} });
    this.#client.payloadBytes = scaledMegabyte;
  }

  async create(backlogMessages: number): Promise<void> {
    const { actor } = this.#simulation.world;
    await this.#node.call((router) => router.createQueue(actor, busyQueueName, {}));

    for (let sent = 0; sent < backlogMessages; sent += batchMessages) {
      await this.#client.send(batchMessages, busyQueueName, this.#node);
    }
  }

  /** Sends until the rate is set to 0. No send waits for the one before it. */
  async keepSending(messagesPerSecond: number): Promise<void> {
    const sends = [];
    this.messagesPerSecond = messagesPerSecond;
    while (this.messagesPerSecond > 0) {
      sends.push(this.#send());
      await this.#simulation.world.time.wait(1_000 / this.messagesPerSecond);
    }
    await Promise.all(sends);
  }

  async #send(): Promise<void> {
    const { time } = this.#simulation;
    const begunAt = time.now;
    await this.#client.send(1, busyQueueName, this.#node);
    this.longestSendMs = Math.max(this.longestSendMs, time.now - begunAt);
  }
}
