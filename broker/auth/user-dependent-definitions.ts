import type { Affected } from '../../proto/http/users.ts';
import { type Delegation, delegationsOf } from '../core/catalog/access/run-as-permissions.ts';
import { webhookStopReason } from '../core/catalog/access/webhook-permissions.ts';
import type { DefinitionRecord } from '../core/catalog/catalog-record.ts';
import type { CatalogState } from '../core/catalog/catalog-state.ts';
import { destinationOf } from '../core/schedules/schedule-permissions.ts';

/**
 * Describes the webhooks and schedules among these definitions, for the response to a change of a
 * user.
 */
export function describeAffected(
  catalog: CatalogState,
  records: readonly DefinitionRecord[],
  now: number,
): Affected[] {
  return records.flatMap((record): Affected[] => {
    const { kind, name } = record;
    if (kind === 'schedule') {
      return [
        {
          kind,
          name,
          target: record.queue,
          stopped: destinationOf(catalog, record, now).reason !== '',
        },
      ];
    }
    if (kind === 'topic' || !record.options.webhook) {
      return [];
    }
    const target = new URL(record.options.webhook.url).origin;
    return [{ kind, name, target, stopped: webhookStopReason(catalog, record, now) !== undefined }];
  });
}

/** The definitions with a standing order that runs on this user's permissions. */
export const definitionsSetUpBy = (catalog: CatalogState, user: string): DefinitionRecord[] =>
  [...catalog.definitions()].filter((record) =>
    delegationsOf(catalog, record).some(({ setBy }) => setBy === user),
  );

/**
 * The definitions that depend on a user: as their owner, or through a webhook or schedule that the
 * user set up.
 */
export function definitionsDependingOn(catalog: CatalogState, user: string): DefinitionRecord[] {
  const isOwn = ({ use, setBy }: Delegation) => use !== 'dead_to' && setBy === user;
  return [...catalog.definitions()].filter(
    (record) => record.owner === user || delegationsOf(catalog, record).some(isOwn),
  );
}
