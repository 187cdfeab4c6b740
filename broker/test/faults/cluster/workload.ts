import { queuePaths, subscriptionPaths, topicPaths } from '../../../../proto/http/paths.ts';
import { partitionOfQueue, partitionOfTopicMessage } from '../../../../proto/log/partition-hash.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import type { Random } from '../../simulation/random.ts';
import type { ClusterClient } from './cluster-client.ts';
import { Consumer, leaseMs } from './consumer.ts';
import { History } from './history.ts';
import { Producer, type Stream } from './producer.ts';
import { ResultReader } from './result-reader.ts';
import { createSchedule, endSchedule } from './schedule-load.ts';

const topic = { name: 'events', partitions: 2 };
const subscriptions = [
  { name: 'all', filter: 'events/#' },
  { name: 'some', filter: 'events/a/*' },
];
/** Queue options, with enough attempts that no message is dead-lettered. */
const options = { leaseMs, maxAttempts: 1_000 };
/** A queue with all delivery options. Its limits are high enough for the consumers to keep up. */
const keyed = {
  name: 'keyed',
  ordered: 'key',
  fairBy: 'key',
  rate: '1000/s',
  maxLeased: 200,
  retryDelayMs: 20,
  retryMaxDelayMs: 200,
  retryJitter: 50,
};
const keyedGroup = {
  name: keyed.name,
  kind: 'queue',
  isOrdered: false,
  isOrderedByKey: true,
  hasResults: true,
} as const;
const deadlineMs = 30_000;
const producersPerQueue = 2;
const consumersPerGroup = 2;

/**
 * The load of a fault test: producers and consumers on a queue per partition and a topic with two
 * subscriptions.
 */
export class Workload {
  readonly history: History;
  readonly #client: ClusterClient;
  readonly #producers: readonly Producer[];
  readonly #consumers: readonly Consumer[];
  readonly #queues: readonly string[];
  readonly #results: ResultReader;
  #running: Promise<unknown> = Promise.resolve();

  constructor(client: ClusterClient, partitions: number, random: Random) {
    this.#client = client;
    this.#queues = queueInEach(partitions);
    this.history = new History([
      ...this.#queues.map((name) => ({ name, kind: 'queue', isOrdered: true }) as const),
      keyedGroup,
      ...subscriptions.map(
        ({ name }) => ({ name, kind: 'subscription', isOrdered: false }) as const,
      ),
    ]);
    const streams = [...this.#queues.map(queueStream), keyedStream, topicStream(partitions)];
    const common = { client, history: this.history };
    this.#results = new ResultReader(client, this.history, keyed.name);
    this.#producers = streams.flatMap((stream) =>
      Array.from(
        { length: producersPerQueue },
        () => new Producer({ ...common, stream, random: random.fork() }),
      ),
    );
    this.#consumers = this.history.groups.flatMap((group) =>
      Array.from(
        { length: consumersPerGroup },
        () => new Consumer({ ...common, group, random: random.fork() }),
      ),
    );
  }

  async create(): Promise<void> {
    const create = (path: string, body: unknown, method: 'POST' | 'PUT' = 'POST') =>
      this.#client.insist({ method, path, body, timeoutMs: deadlineMs });
    for (const name of this.#queues) {
      await create(queuePaths.all, { name, ...options });
    }
    await create(queuePaths.all, { ...keyed, ...options });
    await createSchedule(this.#client);
    await create(topicPaths.all, topic);
    for (const { name, filter } of subscriptions) {
      await create(subscriptionPaths.one(name), { filter, ...options }, 'PUT');
    }
  }

  /**
   * Starts the clients. A producer sleeps for up to `sendDelayMs` after each batch. `readDelayMs`
   * slows the readers.
   */
  start(sendDelayMs: number, readDelayMs?: number): void {
    const sending = this.#producers.map((producer) => producer.run(sendDelayMs));
    this.#running = Promise.all([
      ...sending,
      ...this.#consumers.map((consumer) => consumer.run(readDelayMs)),
    ]);
    this.#results.start(readDelayMs);
  }

  /**
   * Stops the producers after their pending retries. Returns the payloads with an unknown outcome
   * at the deadline.
   */
  async endSending(deadlineMs: number): Promise<string[]> {
    const deadline = AbortSignal.timeout(deadlineMs);
    return (await Promise.all(this.#producers.map((producer) => producer.end(deadline)))).flat();
  }

  /**
   * Makes the consumers ack every message, until none has arrived for two lease durations. Then
   * ends the schedule.
   */
  async drain(): Promise<void> {
    await Promise.all(this.#consumers.map((consumer) => consumer.drain(2 * options.leaseMs)));
    await this.#running;
    await this.#results.end();
    this.history.schedules.push(await endSchedule(this.#client));
  }

  /** Records the final message counts of each queue and subscription, as each node reports them. */
  async count(): Promise<void> {
    for (const { node, group, response } of await this.#askAll()) {
      const { finalCounts } = this.history;
      if (response?.status === 200) {
        finalCounts.push({ group, via: node, counts: response.body.counts });
      }
    }
  }

  #askAll() {
    const { groups } = this.history;
    const asked = groups.flatMap(({ name, kind }) =>
      this.#client.nodes.map(async (node) => {
        const info = async () => {
          const response = await this.#client.groupInfo(node, kind, name);
          return response.status !== 503 && response;
        };
        const response = await waitUntil(`${node.name} counts ${name}`, info).catch(
          () => undefined,
        );
        return { node: node.name, group: name, response };
      }),
    );
    return Promise.all(asked);
  }
}

/** Finds one queue name that hashes to each partition. */
function queueInEach(partitions: number): string[] {
  const names = new Map<number, string>();
  for (let n = 1; names.size < partitions; n++) {
    const partition = partitionOfQueue(`q${n}`, partitions);
    if (!names.has(partition)) {
      names.set(partition, `q${n}`);
    }
  }
  return [...names.values()];
}

function queueStream(name: string): Stream {
  return { name, destination: () => ({ fields: { queue: name }, groups: [name], counter: name }) };
}

const keyedStream: Stream = {
  name: keyed.name,
  destination(random) {
    const fields = {
      queue: keyed.name,
      key: `k${random.between(1, 300)}`,
      priority: random.pick([0, 0, 5, 9]),
    };
    return { fields, groups: [keyed.name], counter: keyed.name };
  },
};

/**
 * Picks random destinations in the test topic. The key selects the partition and its sequence
 * counter. The path selects the subscriptions.
 */
function topicStream(partitions: number): Stream {
  const { name, partitions: count } = topic;
  const keys = ['k1', 'k2', 'k3', 'k4', 'k5', 'k6'].map((key) => {
    return { key, partition: partitionOfTopicMessage(name, count, key, partitions) };
  });
  return {
    name,
    destination: (random) => {
      const { key, partition } = random.pick(keys);
      const path = random.chance(0.5) ? 'a/x' : 'b/x';
      const groups = path.startsWith('a/') ? ['all', 'some'] : ['all'];
      return { fields: { topic: name, path, key, partition }, groups, counter: `${partition}` };
    },
  };
}
