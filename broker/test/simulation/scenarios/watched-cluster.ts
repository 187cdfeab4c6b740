import * as assert from 'uvu/assert';
import type {
  Delivery,
  ReceiveRequest,
  SettleRequest,
} from '../../../router/messages/message-types.ts';
import type { Router } from '../../../router/router-interface.ts';
import type { PeerCall, PeerResponse } from '../../../runtime/membership/peer-network-types.ts';
import { Simulation } from '../simulation.ts';
import { calmCluster } from './calm-cluster.ts';

type Intercept = (call: PeerCall, response: PeerResponse) => Promise<void> | void;
const message = { payload: Buffer.from('1'), contentType: 'text/plain', headers: [], key: '' };

/** Three simulated nodes with the subscription `all`, and the topics `one` and `spread`. */
export class WatchedCluster extends Simulation {
  readonly actor = this.world.actor;
  /** The types of the calls between nodes, without the periodic reports and queries. */
  readonly calls: string[] = [];
  /** The name of the worker of each acked message. */
  readonly done: string[] = [];
  /** Runs before a node gets another node's response. It may delay the response, or throw. */
  intercept: Intercept = () => {};
  /** The only partition of the topic `one`. */
  partition = 0;

  constructor(partitions: number) {
    const change = calmCluster({ nodes: 3, latecomers: 0, copies: 3, minInSync: 2, partitions });
    super(1, { cluster: true, change });
  }

  get leader(): string {
    return this.coordinator.now.records.get(this.partition)!.record.leader!;
  }

  get followers(): [string, string] {
    return [...this.nodes.keys()].filter((node) => node !== this.leader) as [string, string];
  }

  async start(): Promise<void> {
    const nodes = [...this.nodes.values()];
    for (const node of nodes) {
      node.start();
    }
    await this.pass('the cluster is created', () => this.isServing());

    const create = (name: string, partitions: number) =>
      this.at('n1', ({ topics }) => topics.create(this.actor, name, { partitions }));
    this.partition = (await create('one', 1)).partitions[0]!;
    await create('spread', this.profile.partitions);
    await this.subscribe('all', '+/a');

    for (const { name } of nodes) {
      this.#tap(name);
    }
  }

  async at<T>(node: string, work: (router: Router) => Promise<T>): Promise<T> {
    const response = this.nodes.get(node)!.call(work);
    await this.wait('a response', response);
    assert.equal(this.ledger.anomalies, []);
    return response;
  }

  async subscribe(name: string, filter: string): Promise<void> {
    await this.at('n1', ({ subscriptions }) => subscriptions.put(this.actor, name, { filter }, {}));
  }

  async publish(node: string, name: string, { count = 1, dueAt = 0, key = '' } = {}) {
    const topic = { name, path: 'a' };
    const one = { ...message, queue: '', topic, key, dueAt, sequence: undefined };
    await this.at(node, (router) => router.send(this.actor, new Array(count).fill(one), {}));
  }

  receive(node: string, wish: Partial<ReceiveRequest> = {}, name = 'all') {
    const request = { max: 1, waitMs: 60_000, leaseMs: undefined, consumer: node, ...wish };
    const { signal } = new AbortController();
    return this.nodes
      .get(node)!
      .call(({ subscriptions }) => subscriptions.receive(this.actor, name, request, signal));
  }

  settle(node: string, actions: Partial<SettleRequest>, name = 'all') {
    const request = { ack: [], nack: [], reject: [], extend: [], release: [], ...actions };
    return this.nodes
      .get(node)!
      .call(({ subscriptions }) => subscriptions.settle(this.actor, name, request));
  }

  /** Starts a worker that acks each message, and retries after an error. */
  work(node: string, wish: Partial<ReceiveRequest> = {}, name = 'all'): void {
    const again = () => this.work(node, wish, name);
    const ack = async (deliveries: readonly Delivery[]) => {
      for (const { lease } of deliveries) {
        await this.settle(node, { ack: [lease] }, name);
        this.done.push(wish.consumer ?? node);
      }
    };
    this.receive(node, wish, name)
      .then(ack)
      .then(again, () => this.time.plan(100, again));
  }

  async idle(ms: number): Promise<void> {
    const until = this.time.now + ms;
    await this.pass('time itself', () => this.time.now >= until, 2 * ms + 1_000);
  }

  /** Waits for this total of acks. The default time is too short for a repeated notice to help. */
  async expectDone(count: number, withinMs = 300): Promise<void> {
    await this.pass(`${count} messages are acked`, () => this.done.length >= count, withinMs);
    assert.equal(this.ledger.anomalies, []);
  }

  #tap(name: string): void {
    const { calls } = this.nodes.get(name)!.runtime!.membership;
    const ask = calls.ask.bind(calls);
    calls.ask = async (node, call, signal) => {
      if (node === name || call.type === 'report' || call.type === 'query') {
        return ask(node, call, signal);
      }
      this.calls.push(call.type === 'request' ? call.input.type : call.type);
      const response = await ask(node, call, signal);
      await this.intercept(call, response);
      return response;
    };
  }
}
