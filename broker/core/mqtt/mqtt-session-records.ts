import { limits } from '../../../proto/limits.ts';
import { partitionsOfTopic } from '../../../proto/log/partition-hash.ts';
import { NamedRecords } from '../catalog/record-collections.ts';
import { ByteTally } from '../memory/memory-budget.ts';
import { topicOfFilter } from '../routing/topic-filter.ts';
import type { MqttSessionRecord, SessionFilter } from './mqtt-session-record.ts';

/**
 * All stored MQTT sessions by `user/client`. It also counts the sessions with a leading wildcard,
 * to enforce their limit.
 */
export class MqttSessionRecords extends NamedRecords<MqttSessionRecord> {
  /** The number of each user's sessions. */
  #all = new ByteTally();
  /**
   * The number of MQTT sessions that queue messages for a filter with a leading wildcard, which
   * covers all topics.
   */
  #wildcards = new ByteTally();

  /** Whether the user's share of the cluster's sessions has capacity for another. */
  hasCapacityFor(user: string): boolean {
    return this.#all.hasShare(user, limits.clientSessionsMax);
  }

  /**
   * Whether this change of an MQTT session's filters would exceed the user's share of the sessions
   * with a leading wildcard. The state machine names no user, and so checks the whole limit, as
   * every release does.
   */
  exceedsWildcards(
    before: readonly SessionFilter[],
    after: readonly SessionFilter[],
    user = '',
  ): boolean {
    if (this.#wildcards.hasShare(user, limits.wildcardSessionsMax)) {
      return false;
    }
    return collectsFrom(after, undefined) && !collectsFrom(before, undefined);
  }

  override set(record: MqttSessionRecord): void {
    this.#count(this.get(record.name), -1);
    this.#count(record, 1);
    super.set(record);
  }

  override delete(record: MqttSessionRecord): void {
    this.#count(this.get(record.name), -1);
    super.delete(record);
  }

  override clear(): void {
    super.clear();
    this.#all = new ByteTally();
    this.#wildcards = new ByteTally();
  }

  #count(record: MqttSessionRecord | undefined, sign: 1 | -1): void {
    if (record === undefined) {
      return;
    }
    this.#all.add(record.user, sign);
    if (collectsFrom(record.filters, undefined)) {
      this.#wildcards.add(record.user, sign);
    }
  }
}

const topicOfRoute = (route: string) => topicOfFilter(route.split('/', 1));

/**
 * Whether an MQTT session queues messages for a filter that begins with `topic`, or with a wildcard
 * if undefined.
 */
export function collectsFrom(
  filters: readonly SessionFilter[],
  topic: string | undefined,
): boolean {
  return filters.some(({ routes }) => routes.some((route) => topicOfRoute(route) === topic));
}

export interface TopicTopology {
  readonly topics: { get(name: string): { readonly partitions: number } | undefined };
  readonly cluster: { readonly partitions: number } | undefined;
}

/**
 * The partitions that can hold messages for the topic filter `route`. For a topic that does not
 * exist yet, this is its future first partition, which follows from its name.
 */
export function partitionsOfRoute({ topics, cluster }: TopicTopology, route: string): number[] {
  const all = cluster?.partitions ?? 0;
  const topic = topicOfRoute(route);
  return partitionsOfTopic(
    topic ?? '',
    topic === undefined ? all : (topics.get(topic)?.partitions ?? 1),
    all,
  );
}

/**
 * Whether a partition is among the partitions of a route. It is quick for a route that covers all
 * partitions.
 */
export function isPartitionOfRoute(
  topology: TopicTopology,
  route: string,
  partition: number,
): boolean {
  return (
    topicOfRoute(route) === undefined || partitionsOfRoute(topology, route).includes(partition)
  );
}

/**
 * Copies an MQTT session's record with a new version, and adds the partitions that new
 * subscriptions need.
 */
export function withNeededPartitions(
  topology: TopicTopology,
  record: MqttSessionRecord,
  filters: readonly SessionFilter[],
  version: number,
): MqttSessionRecord {
  const needed = filters.flatMap(({ routes }) =>
    routes.flatMap((route) => partitionsOfRoute(topology, route)),
  );
  return { ...record, version, partitions: [...new Set([...record.partitions, ...needed])] };
}
