import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { fillingBytes, mebibyte, smallDiskBytes } from '../failures/full-disks.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { type Changes, MovedPartition } from './moved-partition.ts';
import { ScenarioClient } from './scenario-client.ts';

/**
 * A simulated cluster in which the queue `backlog` fills some disks. `orders` must survive that.
 */
export class SmallDisks extends MovedPartition {
  /** The delay between two messages of a flood. */
  floodDelayMs = 20;
  readonly #filler: ScenarioClient;

  constructor(nodes: number, changes: Changes = {}) {
    super(nodes, {}, changes);
    const trace = (line: string) => void this.trace.push(line);
    const { simulation } = this;
    this.#filler = new ScenarioClient('filler', { simulation, composed: new Map(), trace });
    this.#filler.payloadBytes = fillingBytes;
  }

  get leader(): SimulatedNode {
    return this.node(this.record.leader!);
  }

  get followers(): SimulatedNode[] {
    const { replicas, leader } = this.record;
    return replicas.filter((name) => name !== leader).map((name) => this.node(name));
  }

  override async start(): Promise<void> {
    await super.start();
    await this.createQueue('backlog');

    for (const name of this.simulation.nodes.keys()) {
      this.simulation.coordinator.drain(name, false);
    }
    await this.pass(10_000);
    await this.until(() => this.simulation.isServing());
  }

  createQueue(name: string): Promise<unknown> {
    const { actor } = this.simulation.world;
    return this.wait(this.leader.call((router) => router.createQueue(actor, name, {})));
  }

  async shrink(...nodes: SimulatedNode[]): Promise<void> {
    for (const { disk } of nodes) {
      await disk.fill(smallDiskBytes);
    }
  }

  /** Sends twice as much as a small disk takes, or `bytes`. Resolves with the last response. */
  async flood(bytes = 2 * (smallDiskBytes - limits.freeBytesReserve)): Promise<string> {
    const messages = bytes / fillingBytes;
    for (let sent = 0; sent < messages; sent++) {
      await this.wait(this.#filler.send(1, 'backlog', this.leader));
      await this.pass(this.floodDelayMs);
    }
    return this.lastResponse;
  }

  consume(bytes: number): Promise<void> {
    return this.wait(this.#filler.take(bytes / fillingBytes, 'backlog', this.leader));
  }

  isPaused({ name }: SimulatedNode): boolean {
    return this.leader.runtime!.runner(1)!.leading!.pausedFollowers.nodes.includes(name);
  }

  /** The outcome of the latest send, such as `confirmed`. */
  get lastResponse(): string {
    return this.trace.findLast((line) => line.includes(' sends to '))!.replace(/.* /, '');
  }

  async purge(): Promise<void> {
    assert.ok(await this.wait(this.#filler.purge('backlog', this.leader)), 'the purge succeeds');
  }

  isMember({ name }: SimulatedNode): boolean {
    return this.record.inSync.some(({ node }) => node === name);
  }

  /** Waits until all replicas are in sync, and every running node takes messages again. */
  async heal(): Promise<void> {
    const hasSpace = ({ disk }: SimulatedNode) => disk.space > smallDiskBytes - 4 * fillingBytes;
    await this.until(() => this.simulation.isServing() && this.followers.every(hasSpace));
    await this.pass(3_000);

    await this.send();
    assert.is(this.lastResponse, 'confirmed');
  }

  override async audit(): Promise<void> {
    await super.audit();
    assert.not.match(this.trace.join('\n'), /gives up|new storage id/);
  }
}

/** A follower learns its free space after a write, so the last entries may take a little more. */
export const keptBytes = limits.freeBytesReserve - 4 * mebibyte;

/** Returns a cluster in which a backlog has paused the replica of one follower. */
export async function withPausedFollower(nodes: number, changes: Changes = {}) {
  const cluster = new SmallDisks(nodes, changes);
  await cluster.start();
  const [sound, full] = cluster.followers as [SimulatedNode, SimulatedNode];
  await cluster.shrink(full);
  // A member gets every entry until its removal is complete (rule 64), which takes half a second.
  cluster.floodDelayMs = 100;

  assert.is(await cluster.flood(), 'confirmed');
  assert.not.ok(cluster.isMember(full));
  return { cluster, sound, full };
}
