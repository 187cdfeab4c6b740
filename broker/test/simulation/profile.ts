import type { ControllerSettings } from '../../core/cluster/controller/controller-view.ts';
import type { CoordinatorFaults } from '../replication/model-coordinator.ts';
import type { NetworkFaults } from '../replication/model-network.ts';
import { calmProfile } from '../replication/replica-profile.ts';
import type { AdministratorHabits } from './clients/administrator.ts';
import type { ConsumerHabits } from './clients/consumer.ts';
import type { ProducerStyle } from './clients/producer.ts';
import type { CallFaults } from './model-peer-network.ts';
import type { Random } from './random.ts';
import type { StorageFaults } from './simulated-storage.ts';
import { drawTopicProfile, type TopicProfile } from './topic-profile.ts';
import type { Habits } from './world.ts';

export type Fault =
  | 'crash'
  | 'stop'
  | 'pause'
  | 'cut one way'
  | 'isolate'
  | 'closed port'
  | 'mend'
  | 'session lost'
  | 'session cut'
  | 'disk full'
  | StoreLoss
  | 'drain';

/**
 * Faults that lose durable data. They never hit more replicas of a partition at once than the
 * protocol tolerates.
 */
export type StoreLoss = 'wipe' | 'old copy' | 'bit flip' | 'failed write';

/**
 * The parameters of one seed: nodes, clients and faults. Each seed omits some faults and
 * exaggerates others.
 */
export interface Profile {
  /**
   * One node with the built-in coordinator. Its clients have no network delay, which allows
   * stricter checks.
   */
  readonly isStandalone: boolean;
  readonly nodes: number;
  /** Number of nodes that join after the cluster was created. */
  readonly latecomers: number;
  readonly copies: number;
  readonly minInSync: number;
  /** Default: the product's settings. */
  readonly controller?: ControllerSettings;
  readonly network: NetworkFaults;
  readonly calls: CallFaults;
  readonly coordinator: CoordinatorFaults;
  /** Largest difference between a node's clock and the true time. */
  readonly skewMs: number;
  /** Longest one-way delay between a client and a node. */
  readonly clientMs: number;
  /** Ordinary users who try to read everything while an admin changes their permissions. */
  readonly guests: readonly string[];
  readonly durationMs: number;
  readonly partitions: number;
  readonly queues: readonly string[];
  readonly storage: StorageFaults;
  /** Mean time between faults; 0 disables them. */
  readonly faultEveryMs: number;
  /** Longest duration of a fault that ends by itself. */
  readonly faultLastsMs: number;
  readonly faultWeights: Readonly<Partial<Record<Fault, number>>>;
  /** Probability that the response to a call is lost although the node lives. */
  readonly lostResponses: number;
  readonly checkpointEntries: number;
  readonly checkpointMs: number;
  readonly historyBytes: number;
  readonly historyMs: number;
  readonly rowCacheBytes: number;
  /** Overrides of proto/limits.ts, small enough for simulated queues to reach. */
  readonly caps: Readonly<
    Partial<
      Record<
        | 'returnedMax'
        | 'scheduledMax'
        | 'deadMax'
        | 'leasedMax'
        | 'sliceMax'
        | 'queueResultsMax'
        | 'partitionResultsMax'
        | 'inboxMessagesMax'
        | 'connectedInboxMessagesMax',
        number
      >
    >
  >;
  readonly producers: readonly { readonly style: ProducerStyle; readonly habits: Habits }[];
  readonly consumers: readonly ConsumerHabits[];
  readonly administrators: readonly AdministratorHabits[];
  readonly topics: TopicProfile | undefined;
  /**
   * Replaces the MQTT devices by a client that retries messages early. No seed draws it, so none
   * changes its course.
   */
  readonly retries?: boolean;
  /** Adds a client that postpones and deletes the matches of searches. No seed draws it. */
  readonly postpones?: boolean;
}

const clusterOfOne = {
  isStandalone: true,
  nodes: 1,
  latecomers: 0,
  copies: 1,
  minInSync: 1,
  network: calmProfile.network,
  calls: { unreachableMs: 10, brokenSnapshot: 0 },
  coordinator: calmProfile.coordinator,
  skewMs: 0,
  clientMs: 0,
  guests: [],
};

/**
 * Draws the profile of a standalone node. Topics have their own generator, so they do not change
 * the queue workload of a seed.
 */
export function drawProfile(source: Random): Profile {
  const random = source.fork();
  const sometimes = (probability: number, value: () => number) =>
    random.chance(probability) ? value() : 0;
  const queueCount = random.between(2, 7);
  const maxDelayMs = random.pick([20, 100, 400]);
  const durationMs = random.between(4_000, 12_000);
  const partitions = random.between(3, 4);
  const topics = drawTopicProfile(source.fork(), partitions, drawConsumer);
  return {
    ...clusterOfOne,
    durationMs,
    partitions,
    topics,
    queues: Array.from({ length: queueCount }, (_, index) => `queue-${index}`),
    storage: {
      writeMs: random.pick([1, 5, 40]),
      readMs: random.pick([1, 5, 60]),
      slowRead: sometimes(0.5, () => 0.05),
      failedAppend: sometimes(0.3, () => 0.003),
      readRows: topics?.readRows ?? Number.POSITIVE_INFINITY,
    },
    faultEveryMs: sometimes(0.85, () => random.between(800, 5_000)),
    faultLastsMs: 3_000,
    faultWeights: {
      crash: sometimes(0.8, () => 3),
      stop: sometimes(0.5, () => 1),
      'disk full': sometimes(0.4, () => 2),
    },
    lostResponses: sometimes(0.5, () => 0.08),
    checkpointEntries: random.between(4, 40),
    checkpointMs: random.pick([0, 100, 1_000]),
    historyBytes: random.pick([200, 2_000, 50_000, 10_000_000]),
    historyMs: random.pick([500, 3_000, 60_000]),
    rowCacheBytes: random.pick([0, 2_000, 16_000_000]),
    caps: random.chance(0.25) ? drawCaps(random) : {},
    producers: drawProducers(random, maxDelayMs),
    consumers: Array.from({ length: random.between(1, 4) }, () => drawConsumer(random, maxDelayMs)),
    administrators: Array.from({ length: random.between(1, 2) }, () => drawAdministrator(random)),
  };
}

function drawCaps(random: Random): Profile['caps'] {
  const cap = () => random.between(2, 12);
  const caps = {
    returnedMax: cap(),
    scheduledMax: cap(),
    deadMax: cap(),
    leasedMax: cap(),
    sliceMax: cap(),
  };
  return { ...caps, inboxMessagesMax: caps.deadMax, connectedInboxMessagesMax: 2 * caps.deadMax };
}

function drawProducers(random: Random, maxDelayMs: number): Profile['producers'] {
  return Array.from({ length: random.between(1, 3) }, () => ({
    style: random.pick(['sequenced', 'keyed', 'plain'] as const),
    habits: { maxDelayMs: maxDelayMs * random.between(1, 3), batchMax: random.between(1, 8) },
  }));
}

function drawConsumer(random: Random, maxDelayMs: number): ConsumerHabits {
  return {
    maxDelayMs,
    batchMax: random.between(1, 6),
    vanishes: random.pick([0, 0.1, 0.5]),
    repeats: random.pick([0, 0.2]),
    actions: {
      ack: random.between(1, 8),
      nack: random.between(0, 3),
      reject: random.between(0, 1),
      extend: random.between(0, 1),
      release: random.between(0, 2),
      forget: random.between(0, 1),
    },
  };
}

function drawAdministrator(random: Random): AdministratorHabits {
  return {
    maxDelayMs: random.pick([300, 1_000]),
    batchMax: 1,
    hurries: random.pick([0, 0.5]),
    chores: {
      create: 6,
      remove: random.between(0, 1),
      update: random.between(0, 1),
      purge: random.between(0, 1),
      redrive: random.between(0, 2),
      delete: random.between(0, 2),
      browse: random.between(0, 3),
      look: random.between(1, 3),
      list: 1,
    },
  };
}
