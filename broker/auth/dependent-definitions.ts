import type { Affected } from '../../proto/http/users.ts';
import type { CatalogFold } from '../core/catalog/catalog-fold.ts';
import type { DefinitionRecord } from '../core/catalog/catalog-record.ts';
import { webhookStop } from '../core/catalog/webhook-rights.ts';
import { destinationOf } from '../core/schedule/schedule-rights.ts';

/** Describes the webhooks and schedules among these definitions, for the answer to a change of a user. */
export function affectedOf(catalog: CatalogFold, records: readonly DefinitionRecord[], now: number): Affected[] {
  return records.flatMap((record): Affected[] => {
    const { kind, name } = record;
    if (kind === 'schedule') {
      return [{ kind, name, target: record.queue, stopped: destinationOf(catalog, record, now).reason !== '' }];
    }
    if (kind === 'topic' || !record.options.webhook) return [];
    const target = new URL(record.options.webhook.url).origin;
    return [{ kind, name, target, stopped: webhookStop(catalog, record, now) !== undefined }];
  });
}

/** The definitions that depend on a user: as their owner, through a webhook's URL, or through a schedule's token. */
export function dependingOn(catalog: CatalogFold, user: string): DefinitionRecord[] {
  return [...catalog.definitions()].filter((record) => {
    if (record.owner === user) return true;
    if (record.kind === 'schedule') return catalog.sessions.get(record.token ?? '')?.user === user;
    return record.kind !== 'topic' && record.options.webhook?.setBy === user;
  });
}
