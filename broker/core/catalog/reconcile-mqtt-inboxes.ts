import type { IInboxDefined } from '../../../proto/log/protobuf-types.ts';
import type { Inbox } from '../mqtt/inbox.ts';
import { type Inboxes, qos0Rules } from '../mqtt/inboxes.ts';
import type { MqttSessionRecord } from '../mqtt/mqtt-session-record.ts';
import { isPartitionOfRoute } from '../mqtt/mqtt-session-records.ts';
import type { CatalogState } from './catalog-state.ts';

/**
 * Yields the log entries that create, update or remove a partition's inboxes (the message queues of
 * MQTT sessions), to match the sessions and settings in the catalog.
 */
export function* inboxDefinitions(
  {
    state: catalog,
    highWatermark,
  }: { readonly state: CatalogState; readonly highWatermark: number },
  inboxes: Inboxes,
  partition: number,
  since: number,
): Generator<IInboxDefined> {
  const qos0Rule = catalog.settings.dropsAbsentQos0 ? qos0Rules.dropIfAbsent : qos0Rules.dropFirst;
  const isNewRule = qos0Rule !== inboxes.qos0Rule;
  let hasInboxes = inboxes.bySession.size > 0;
  const recent = isNewRule && hasInboxes ? undefined : catalog.clientChanges.since(since);
  const changed = Array.from<{ readonly id: number }, number>(
    recent ?? catalog.clients.values(),
    ({ id }) => id,
  );
  for (const session of new Set([
    ...changed,
    ...(recent ? inboxes.publishers : inboxes.bySession.keys()),
  ])) {
    const record = catalog.clientById(session);
    const inbox = inboxes.bySession.get(session);
    // A session that is newer than this replica of the catalog has not ended.
    if (record === undefined && inbox !== undefined && session < highWatermark) {
      yield { session, hasEnded: true };
    }
    if (!record?.partitions.includes(partition) || !isOutdated(inbox, record, qos0Rule)) {
      continue;
    }
    hasInboxes = true;
    yield difference(catalog, record, inbox, partition);
  }
  // The rule comes last, because it needs to know which clients are connected.
  if (isNewRule && hasInboxes) {
    yield { qos0Rule };
  }
}

/**
 * Whether an inbox lags behind its record. An inbox does not learn by itself of a new client, or of
 * a dead node.
 */
function isOutdated(
  inbox: Inbox | undefined,
  record: MqttSessionRecord,
  qos0Rule: number,
): boolean {
  if (record.version !== inbox?.version) {
    return record.version > (inbox?.version ?? 0);
  }
  return (
    qos0Rule === qos0Rules.dropIfAbsent &&
    record.epoch >= inbox.epoch &&
    record.isConnected !== inbox.isConnected
  );
}

function difference(
  catalog: CatalogState,
  record: MqttSessionRecord,
  inbox: Inbox | undefined,
  partition: number,
) {
  const known = new Set(inbox?.routes);
  const wanted = new Set(record.filters.flatMap(({ routes }) => routes));
  const added = [...wanted].filter(
    (route) => !known.has(route) && isPartitionOfRoute(catalog, route, partition),
  );
  const removed = [...known].filter((route) => !wanted.has(route));
  const { id: session, version, epoch, isConnected } = record;
  return {
    session,
    version,
    added,
    removed,
    ...(catalog.settings.dropsAbsentQos0 && { epoch, isConnected }),
  };
}
