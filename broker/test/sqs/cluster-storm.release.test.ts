import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SQS } from '@aws-sdk/client-sqs';
import * as assert from 'uvu/assert';
import { type ClusterRig, withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { createKey, endpointOf, type Key, sqsClient } from './sqs-node.ts';

const test = testUnless(missingPackage('zookeeper', 'default-jre-headless'));
const names = ['n1', 'n2', 'n3'];
const groups = [...'abcdef'];
const queues = ['orders.fifo', 'mails'];

/**
 * SQS clients that send numbered messages in groups and consume them, through all nodes in turn.
 */
class Storm {
  /** The number of confirmed messages, by queue and group. */
  readonly sent = new Map<string, number>();
  /** The numbers in the order of their deliveries, by queue and group. */
  readonly received = new Map<string, number[]>();
  /** The errors that no outage explains. */
  readonly surprises: string[] = [];
  isSending = true;
  isOver = false;
  readonly #rig: ClusterRig;
  readonly #key: Key;
  readonly #clients = new Map<string, SQS>();
  #roundRobin = 0;

  constructor(rig: ClusterRig, key: Key) {
    this.#rig = rig;
    this.#key = key;
  }

  async start(name: string): Promise<void> {
    await this.#rig.start(name, {}, ['sqs://127.0.0.1:0']);
    this.connect(name);
  }

  connect(name: string): SQS {
    const { addresses } = JSON.parse(
      readFileSync(join(this.#rig.nodes.get(name)!.data, 'node.json'), 'utf8'),
    );
    return this.#clients.set(name, sqsClient(endpointOf(addresses), this.#key)).get(name)!;
  }

  kill(name: string, signal: NodeJS.Signals) {
    this.#clients.delete(name);
    return this.#rig.nodes.get(name)!.kill(signal);
  }

  /** Repeats a call at one node after the other, until it succeeds or the storm is over. */
  async #insist<T>(call: (sqs: SQS) => Promise<T>): Promise<T | undefined> {
    const attempt = async () => {
      const clients = [...this.#clients.values()];
      try {
        return {
          response: this.isOver
            ? undefined
            : await call(clients[this.#roundRobin++ % clients.length]!),
        };
      } catch (error) {
        const { $metadata, message } = error as Error & { $metadata?: { httpStatusCode?: number } };
        if (![undefined, 200, 503].includes($metadata?.httpStatusCode)) {
          this.surprises.push(message);
        }
        throw error;
      }
    };
    return (await waitUntil('a node responds', attempt, slowly)).response;
  }

  async produce(QueueUrl: string, group: string): Promise<void> {
    for (let next = 0; this.isSending; next += 3) {
      const Entries = [next, next + 1, next + 2].map((number) => ({
        Id: `${number}`,
        MessageBody: `${number}`,
        MessageGroupId: group,
        MessageDeduplicationId: QueueUrl.endsWith('.fifo') ? `${group}${number}` : undefined,
      }));
      await this.#insist(async (sqs) =>
        assert.is((await sqs.sendMessageBatch({ QueueUrl, Entries })).Successful!.length, 3),
      );
      const stream = `${QueueUrl} ${group}`;
      this.sent.set(stream, next + 3);
      const isClose = () => !this.isSending || new Set(this.received.get(stream)).size > next - 6;
      await waitUntil('the consumers keep up', isClose, slowly);
    }
  }

  async consume(QueueUrl: string): Promise<void> {
    const request = { QueueUrl, MaxNumberOfMessages: 10, WaitTimeSeconds: 1, VisibilityTimeout: 3 };
    while (!this.isOver) {
      const response = await this.#insist((sqs) =>
        sqs.receiveMessage({ ...request, MessageSystemAttributeNames: ['All'] }),
      );
      const Entries = (response?.Messages ?? []).map(
        ({ Body, Attributes, ReceiptHandle }, index) => {
          const stream = `${QueueUrl} ${Attributes!.MessageGroupId}`;
          this.received.set(stream, [...(this.received.get(stream) ?? []), Number(Body)]);
          return { Id: `${index}`, ReceiptHandle };
        },
      );
      if (Entries.length > 0) {
        await this.#insist((sqs) => sqs.deleteMessageBatch({ QueueUrl, Entries }));
      }
    }
  }

  /** Waits until every group has moved on. */
  async progress(): Promise<void> {
    const before = new Map(this.sent);
    const hasMoved = ([stream, count]: [string, number]) => count >= (before.get(stream) ?? 0) + 9;
    const allMoved = () =>
      this.sent.size === queues.length * groups.length && [...this.sent].every(hasMoved);
    await waitUntil('all groups move on', allMoved, {
      ...slowly,
      seen: () => [this.sent, this.surprises],
    });
  }
}

async function runFaults(rig: ClusterRig, storm: Storm): Promise<void> {
  const { partition } = (await rig.call('n1', 'GET', '/v1/queues/orders.fifo')).body;
  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    await storm.progress();
    const leader = (await rig.settled('n1')).partitions.find((one) => one.partition === partition)!
      .leader!;
    await storm.kill(leader, signal);
    await storm.progress();
    await storm.start(leader);
  }
  await storm.progress();
}

test('SQS clients on three nodes lose nothing and keep the order of each group, while leaders die and stop', () =>
  withEmptyCluster(async (rig) => {
    await Promise.all(names.map((name) => rig.start(name, {}, ['sqs://127.0.0.1:0'])));
    rig.token = await registerUser(rig.nodes.get('n1')!.address);
    await rig.settled('n1');
    const storm = new Storm(rig, await createKey(rig.nodes.get('n1')!.address, rig.token));
    // The key and the queues are new to the other nodes, and all nodes create the queues at once.
    const create = (sqs: SQS) =>
      queues.map((QueueName) =>
        sqs.createQueue({ QueueName, Attributes: { FifoQueue: `${QueueName.endsWith('.fifo')}` } }),
      );
    await Promise.all(names.flatMap((name) => create(storm.connect(name))));
    const producers = Promise.all(
      queues.flatMap((queue) => groups.map((group) => storm.produce(queue, group))),
    );
    const consumers = Promise.all([...queues, ...queues].map((queue) => storm.consume(queue)));
    const countsOf = async (queue: string) =>
      (await rig.call('n1', 'GET', `/v1/queues/${queue}`)).body.counts;
    try {
      await runFaults(rig, storm);
      storm.isSending = false;
      await producers;
      const isDone = async () =>
        (await Promise.all(queues.map(countsOf))).every((one) => one.acked === one.accepted);
      await waitUntil('all messages are deleted', isDone, slowly);
    } finally {
      Object.assign(storm, { isSending: false, isOver: true });
      await Promise.allSettled([producers, consumers]);
    }
    assert.equal(storm.surprises, []);
    let fifoMessages = 0;
    for (const [stream, count] of storm.sent) {
      // A message may come again, also late, if its first response was slow. So the first
      // deliveries show the order.
      const firsts = [...new Set(storm.received.get(stream))];
      if (stream.includes('.fifo')) {
        fifoMessages += count;
      } else {
        firsts.sort((a, b) => a - b);
      }
      assert.equal(firsts, [...Array(count).keys()], stream);
    }
    assert.is((await countsOf('orders.fifo')).accepted, fifoMessages);
  }));

test.run();
