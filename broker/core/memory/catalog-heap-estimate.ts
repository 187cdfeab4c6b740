// Estimates the heap that the catalog's records take on a node that has a replica of every
// partition.

import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import {
  type CatalogRecord,
  changedGroup,
  type DefinitionRecord,
  type GroupRecord,
  groupRecordOf,
  payerOf,
  type TopicRecord,
  topicRecordOf,
} from '../catalog/catalog-record.ts';
import type { MqttSessionRecord, SessionFilter } from '../mqtt/mqtt-session-record.ts';
import { partitionsOfRoute } from '../mqtt/mqtt-session-records.ts';
import { filterBytes } from '../routing/filter-trie.ts';
import { hostingPartitionsOf } from '../routing/hosting-partitions.ts';

interface Catalog {
  readonly topics: { get(name: string): TopicRecord | undefined };
  readonly cluster: { readonly partitions: number } | undefined;
  definitionById(id: number): DefinitionRecord | undefined;
}

/**
 * A record in the catalog, the state of each kind in one partition, and a schedule with the largest
 * payload.
 */
const sizes = { record: 1_000, group: 3_500, topic: 1_500, inbox: 2_500, schedule: 20_000 };

/**
 * The filter of a persistent MQTT session. Each of its routes is in the trie of each partition that
 * it covers.
 */
export function sessionFilterBytes(catalog: Catalog, { filter, routes }: SessionFilter): number {
  const inTries = sumOf(
    routes,
    (route) => filterBytes(route) * partitionsOfRoute(catalog, route).length,
  );
  return 200 + 2 * filter.length + inTries;
}

export function sessionBytes(
  catalog: Catalog,
  { name, will, filters, partitions }: MqttSessionRecord,
): number {
  const texts = [
    name,
    will?.name ?? '',
    ...(will?.headers ?? []).flatMap(({ name, value }) => [name, value]),
  ];
  const own = texts.reduce(
    (sum, text) => sum + 40 + 2 * text.length,
    sizes.record + (will?.payload.length ?? 0),
  );
  return filters.reduce(
    (sum, one) => sum + sessionFilterBytes(catalog, one),
    own + sizes.inbox * partitions.length,
  );
}

const filterListBytes = ({ filters = [], formerFilters = [] }: GroupRecord) =>
  sumOf([...filters, ...formerFilters], (filter) => 40 + 2 * filter.length);

const addFilter = (sum: number, filter: string) => sum + filterBytes(filter);

/**
 * The user that a record counts for, and its bytes. Records of which a user has only a few count
 * nothing.
 */
export function memoryChargeOf(
  catalog: Catalog,
  record: CatalogRecord,
): [user: string, bytes: number] {
  if (record.kind === 'client') {
    return [record.user, sessionBytes(catalog, record)];
  }
  if (record.kind === 'schedule') {
    return [record.owner, sizes.schedule];
  }
  if (!('options' in record)) {
    return ['', 0];
  }
  const partitionIds = hostingPartitionsOf(
    record,
    (name) => catalog.topics.get(name),
    catalog.cluster?.partitions ?? 1,
  ).length;
  const texts = sumOf(Object.values(record.options), (one) =>
    typeof one === 'string' ? one.length : 0,
  );
  const each =
    record.kind === 'topic'
      ? sizes.topic
      : (record.routes ?? record.filters ?? [record.filter]).reduce(addFilter, sizes.group);
  const lists = record.kind === 'topic' ? 0 : filterListBytes(record);
  return [payerOf(record), sizes.record + lists + 2 * texts + partitionIds * (each + 2 * texts)];
}

/** The user for whom an entry creates or changes a definition, and the bytes that it adds. */
export function memoryGrowthOf(catalog: Catalog, entry: IEntry): [user: string, bytes: number] {
  const { groupDefined, topicDefined, scheduleDefined } = entry;
  if (scheduleDefined && !scheduleDefined.id) {
    return [scheduleDefined.owner ?? '', sizes.schedule];
  }
  const record = groupDefined
    ? groupRecordOf(groupDefined, 0, 0)
    : topicDefined && topicRecordOf(topicDefined, 0, 0);
  if (!record) {
    return ['', 0];
  }
  const known = catalog.definitionById((groupDefined ?? topicDefined)?.id ?? 0);
  if (known === undefined) {
    return memoryChargeOf(catalog, record);
  }
  const changed = groupDefined
    ? changedGroup(known as GroupRecord, groupDefined, 0)
    : { ...known, options: record.options };
  const [user, bytes] = memoryChargeOf(catalog, changed as CatalogRecord);
  return [user, Math.max(0, bytes - memoryChargeOf(catalog, known)[1])];
}
