// Decides what a catalog entry does to the stored MQTT sessions.
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import {
  afterConnect,
  afterDisconnect,
  changedFilters,
  clientName,
  filterOf,
  type MqttSessionRecord,
} from '../mqtt/mqtt-session-record.ts';
import {
  collectsFrom,
  type MqttSessionRecords,
  type TopicTopology,
  withNeededPartitions,
} from '../mqtt/mqtt-session-records.ts';
import type { TopicRecord } from './catalog-record.ts';

interface Catalog extends TopicTopology {
  readonly clients: MqttSessionRecords;
  clientById(id: number): MqttSessionRecord | undefined;
}

/** A session before and after an entry. Undefined stands for no session. */
type Change = readonly [
  before: MqttSessionRecord | undefined,
  after: MqttSessionRecord | undefined,
];

/**
 * The change that a connect, a disconnect or a change of filters makes. Undefined if the entry is
 * outdated.
 */
export function clientChangeOf(
  catalog: Catalog,
  offset: number,
  entry: IEntry,
): Change | undefined {
  const { clientAttached, clientDetached, clientSubscribed } = entry;
  const now = entry.timestamp ?? 0;
  if (clientAttached) {
    const known = catalog.clients.get(
      clientName(clientAttached.user ?? '', clientAttached.client ?? ''),
    );
    return [known, afterConnect(known, clientAttached, offset, now)];
  }
  const { session, epoch } = (clientDetached ?? clientSubscribed)!;
  const known = catalog.clientById(session ?? 0);
  if (known === undefined || known.epoch !== epoch) {
    return undefined;
  }
  if (clientDetached) {
    return [known, afterDisconnect(known, clientDetached, now)];
  }
  if (known.version !== (clientSubscribed!.ifVersion ?? 0)) {
    return undefined;
  }
  const added = (clientSubscribed!.added ?? []).map(filterOf);
  const filters = changedFilters(known.filters, added, clientSubscribed!.removed ?? []);
  if (catalog.clients.exceedsWildcards(known.filters, filters)) {
    return undefined;
  }
  return [known, withNeededPartitions(catalog, { ...known, filters }, added, offset)];
}

/**
 * The timestamp for a connect or a disconnect. The state machine decides by it whether an absent
 * client's session has expired and its will is due, so an entry about such a client gets only a
 * date that has certainly passed.
 */
export function timeOfClientEntry(
  catalog: Catalog,
  entry: IEntry,
  now: number,
  doubtMs: number,
): number {
  if (doubtMs === 0) {
    return now;
  }
  const { clientAttached, clientDetached } = entry;
  const known = clientAttached
    ? catalog.clients.get(clientName(clientAttached.user ?? '', clientAttached.client ?? ''))
    : catalog.clientById(clientDetached?.session ?? 0);
  return known === undefined || known.isConnected ? now : Math.max(now - doubtMs, known.changedAt);
}

/**
 * Assigns the sessions that already subscribe to a new topic to all of the topic's partitions.
 * Until now, only its first partition collected messages for them.
 */
export function* placementsFor(
  catalog: Catalog,
  { name, partitions, catalogOffset }: TopicRecord,
): Generator<Change> {
  if (partitions === 1) {
    return;
  }
  for (const known of catalog.clients.values()) {
    if (collectsFrom(known.filters, name)) {
      yield [known, withNeededPartitions(catalog, known, known.filters, catalogOffset)];
    }
  }
}
