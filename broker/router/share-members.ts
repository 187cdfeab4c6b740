// Finds the users who are members of the subscription behind an MQTT `$share` filter.
import { createHash } from 'node:crypto';
import { parseShare } from '../../proto/mqtt-names.ts';
import type { CatalogFold } from '../core/catalog/catalog-fold.ts';
import type { Actor } from '../core/catalog/may.ts';
import { shareOwner } from '../core/group/group-definition.ts';

/** Acts for the owner of the subscriptions behind `$share` filters, so that clients need rights only to the topic. */
export const broker: Actor = { user: shareOwner, admin: true };

/** The name of the subscription for `$share/group/filter`. The hash keeps different filters of one group apart. */
export function nameOf(share: string): string {
  const group = parseShare(share)!
    .group.replace(/[^\w.-]/g, '_')
    .slice(0, 64);
  return `${group}.share-${createHash('sha256').update(share).digest('hex').slice(0, 12)}`;
}

/** A `$share/group/filter`, and the user of each client that has it. */
export interface Members {
  readonly share: string;
  readonly users: string[];
}

/** The members that have a stored session, by the name of their subscription. */
export function membersInSessions({ clients }: CatalogFold): Map<string, Members> {
  const all = [...clients.values()].flatMap(({ user, filters }) =>
    filters.flatMap(({ filter }) => (parseShare(filter) ? { filter, user } : [])),
  );
  const byShare = [...Map.groupBy(all, ({ filter }) => filter)];
  return new Map(byShare.map(([share, same]) => [nameOf(share), { share, users: same.map(({ user }) => user) }]));
}
