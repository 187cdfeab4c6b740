import { limits } from '../../../proto/limits.ts';
import { partitionsOfTopic } from '../../../proto/partition-hash.ts';
import { NamedRecords } from '../catalog/named-records.ts';
import { topicOfFilter } from '../routing/filter.ts';
import type { ClientRecord, SessionFilter } from './client-record.ts';

/** All stored MQTT sessions by `user/client`. It also counts the sessions with a leading wildcard, to enforce their limit. */
export class ClientRecords extends NamedRecords<ClientRecord> {
  /** The number of MQTT sessions that queue messages for a filter with a leading wildcard, which covers all topics. */
  #wildcards = 0;

  /** Whether this change of an MQTT session's filters would exceed the limit of sessions with a leading wildcard. */
  exceedsWildcards(before: readonly SessionFilter[], after: readonly SessionFilter[]): boolean {
    if (this.#wildcards < limits.wildcardSessionsMax) return false;
    return collectsFrom(after, undefined) && !collectsFrom(before, undefined);
  }

  override set(record: ClientRecord): void {
    this.#count(this.get(record.name), -1);
    this.#count(record, 1);
    super.set(record);
  }

  override delete(record: ClientRecord): void {
    this.#count(this.get(record.name), -1);
    super.delete(record);
  }

  override clear(): void {
    super.clear();
    this.#wildcards = 0;
  }

  #count(record: ClientRecord | undefined, sign: 1 | -1): void {
    if (record === undefined) return;
    if (collectsFrom(record.filters, undefined)) this.#wildcards += sign;
  }
}

const topicOfRoute = (route: string) => topicOfFilter(route.split('/', 1));

/** Whether an MQTT session queues messages for a filter that begins with `topic`, or with a wildcard if undefined. */
export function collectsFrom(filters: readonly SessionFilter[], topic: string | undefined): boolean {
  return filters.some(({ routes }) => routes.some((route) => topicOfRoute(route) === topic));
}

export interface Topology {
  readonly topics: { get(name: string): { readonly partitions: number } | undefined };
  readonly cluster: { readonly partitions: number } | undefined;
}

/**
 * The partitions that can hold messages for the topic filter `route`. For a topic that does not exist yet, this is its
 * future first partition, which follows from its name.
 */
export function placesOfRoute({ topics, cluster }: Topology, route: string): number[] {
  const all = cluster?.partitions ?? 0;
  const topic = topicOfRoute(route);
  return partitionsOfTopic(topic ?? '', topic === undefined ? all : (topics.get(topic)?.partitions ?? 1), all);
}

/** Copies an MQTT session's record with a new version, and adds the partitions that new subscriptions need. */
export function placed(
  topology: Topology,
  record: ClientRecord,
  filters: readonly SessionFilter[],
  version: number,
): ClientRecord {
  const places = filters.flatMap(({ routes }) => routes.flatMap((route) => placesOfRoute(topology, route)));
  return { ...record, version, partitions: [...new Set([...record.partitions, ...places])] };
}
