import type { Duplicates, Traffic } from '../../../proto/http/common-schemas.ts';
import type { Queue } from '../../../proto/http/queues.ts';
import type { GroupOptions, TopicOptions } from '../../../proto/options.ts';
import type { WebhookStop } from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import type { Reason } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import type { WorkerIdentity } from '../../../proto/shared/diagnosis/worker-name.ts';
import type { ConsumerPart, GroupCounts } from '../../runtime/queries/partition-query-types.ts';

/** The fields that queues, subscriptions, topics and schedules have in common. */
export interface ResourceView {
  readonly name: string;
  readonly id: number;
  readonly owner: string;
  readonly createdAt: number;
  readonly tokenOutdated?: boolean;
}

/** The facts that the catalog has about a queue, subscription or topic. */
export interface DefinitionView extends Pick<ResourceView, 'name' | 'id' | 'owner'> {
  readonly partitions: readonly number[];
  /** Only a subscription has filters. `filter` is the first. */
  readonly filter?: string;
  readonly filters?: readonly string[];
  readonly options: GroupOptions | TopicOptions;
}

export interface GroupView extends ResourceView {
  readonly options: GroupOptions;
  readonly counts: GroupCounts;
  /** The number of scheduled messages that wait for a retry. */
  readonly retrying?: number;
  /** The number of scheduled messages that were postponed. Absent if there is none. */
  readonly postponed?: number;
  /** The part of `postponed` that lacks only a worker. Absent if it is unknown. */
  readonly runnable?: number;
  /** The part of `postponed` that waits under earlier rules. Absent if there is none. */
  readonly postponedEarlier?: number;
  readonly postponeRule?: NonNullable<Queue['postponeRule']>;
  /** Bytes of the messages that are not settled. */
  readonly bytes: number;
  readonly rates: { readonly inPerSecond: number; readonly outPerSecond: number };
  readonly duplicates?: Duplicates;
  readonly sendToAck?: { readonly medianMs: number; readonly p99Ms: number };
  readonly consumers: number;
  /** Delivery is paused. Sending and settling still work. */
  readonly paused: boolean;
  /**
   * `true` while the newest settings of the queue or subscription have not reached all of its
   * partitions.
   */
  readonly pending: boolean;
  /** Another user owns it, and has neither shared it nor given the caller a grant. */
  readonly foreign?: boolean;
  readonly deadToOutdated?: boolean;
  readonly webhookSetBy?: string;
  readonly webhookHeaderNames?: string[];
  readonly webhookStopped?: WebhookStop;
  /**
   * When the oldest unsettled message was published. Lists of queues or subscriptions include it
   * only on request.
   */
  readonly oldestAt?: number | undefined;
  /** When the oldest ready message became ready. It comes with `oldestAt`. */
  readonly readySince?: number | undefined;
  /** The mean run time of the latest jobs. */
  readonly meanRunMs?: number | undefined;
}

export interface QueueView extends GroupView {
  readonly partition: number;
}

/**
 * Where a subscription starts: at new messages, at the oldest retained one, at a time (ms) or at an
 * offset per partition.
 */
export type SubscriptionStart =
  | 'latest'
  | 'earliest'
  | { readonly time: number }
  | { readonly offsets: Readonly<Record<string, number>> };

export interface SubscriptionView extends GroupView {
  /** The first of `filters`. */
  readonly filter: string;
  readonly filters: readonly string[];
  readonly start: SubscriptionStart;
  /** The subscription is still collecting messages that were published before it was created. */
  readonly filling: boolean;
  /** The subscription is still moving to the position that a seek asked for. */
  readonly seeking: boolean;
  /** The partitions that can hold messages that match the subscription's filter. */
  readonly partitions: readonly number[];
}

export interface TopicView extends ResourceView {
  readonly partitions: readonly number[];
  readonly options: TopicOptions;
  /** The number of messages ever published to the topic. */
  readonly accepted: number;
  /** The number of messages within the retention. */
  readonly kept: number;
  readonly retained?: number;
  readonly automatic?: true;
  readonly hiddenSubscriptions?: number;
  readonly bytes: number;
  readonly inPerSecond: number;
  readonly duplicates?: Duplicates;
  readonly pending: boolean;
}

/** The attempts that the leaders have counted since a date. */
export interface AttemptCounts {
  readonly acks: number;
  readonly failures: number;
  /** Undefined before the first attempt has ended. */
  readonly meanRunMs: number | undefined;
  readonly since: number;
}

/** A consumer. Only a caller who may read the messages gets its counts and processes. */
export type ConsumerView = ConsumerPart &
  Partial<AttemptCounts> & { readonly processes?: readonly string[] };

export interface WorkerView extends WorkerIdentity, AttemptCounts {
  readonly name: string;
  readonly lastAt: number;
  readonly hasLeft: boolean;
}

type Charted = { readonly why?: readonly Reason[]; readonly traffic?: Traffic };

export type ViewsByKind = {
  queue: QueueView & Charted;
  subscription: SubscriptionView & Charted;
  topic: TopicView & Charted;
};
