import type { IInboxDefined } from '../../../proto/log-messages.ts';
import type { ClientRecord } from '../session/client-record.ts';
import { placesOfRoute } from '../session/client-records.ts';
import type { Inbox } from '../session/inbox.ts';
import type { Inboxes } from '../session/inboxes.ts';
import type { CatalogFold } from './catalog-fold.ts';

/**
 * Yields the log entries that create, update or remove a partition's inboxes (the message queues of MQTT sessions), to
 * match the sessions in the catalog.
 */
export function* inboxDefinitions(
  { fold: catalog, highWatermark }: { readonly fold: CatalogFold; readonly highWatermark: number },
  inboxes: Inboxes,
  partition: number,
  since: number,
): Generator<IInboxDefined> {
  const recent = catalog.clientChanges.since(since);
  const changed = Array.from<{ readonly id: number }, number>(recent ?? catalog.clients.values(), ({ id }) => id);
  for (const session of new Set([...changed, ...(recent ? inboxes.publishers : inboxes.bySession.keys())])) {
    const record = catalog.clientById(session);
    const inbox = inboxes.bySession.get(session);
    if (record === undefined) {
      // A session that is newer than this copy of the catalog has not ended.
      if (inbox !== undefined && session < highWatermark) yield { session, hasEnded: true };
    } else if (record.version > (inbox?.version ?? 0) && record.partitions.includes(partition)) {
      yield difference(catalog, record, inbox, partition);
    }
  }
}

function difference(catalog: CatalogFold, record: ClientRecord, inbox: Inbox | undefined, partition: number) {
  const known = new Set(inbox?.routes);
  const wanted = new Set(record.filters.flatMap(({ routes }) => routes));
  const added = [...wanted].filter((route) => !known.has(route) && placesOfRoute(catalog, route).includes(partition));
  const removed = [...known].filter((route) => !wanted.has(route));
  return { session: record.id, version: record.version, added, removed };
}
