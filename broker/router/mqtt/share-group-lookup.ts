// Finds the subscription behind an MQTT `$share` filter, and the clients that are its members.

import { createHash } from 'node:crypto';
import { parseShare } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { filtersOf } from '../../../proto/shared/text/topics/subscription-filters.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { authorized } from '../../core/catalog/access/require-access.ts';
import { isAllowed, isVisibleTo, storedActor } from '../../core/catalog/access/resource-access.ts';
import { storedFilterOf } from '../../core/catalog/access/shared-subscription-permissions.ts';
import type { SubscriptionRecord } from '../../core/catalog/catalog-record.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import { shareOwner } from '../../core/groups/group-definition.ts';
import { canonicalFiltersOf, topicOfFilter } from '../../core/routing/topic-filter.ts';

/**
 * Acts for the owner of the subscriptions behind `$share` filters, so that clients need permissions
 * only to the topic.
 */
export const brokerActor: Actor = { user: shareOwner, admin: true };

/**
 * The key of `$share/group/filter`. The hash keeps different filters of one group apart. The key is
 * also the name of the broker's subscription, with a number at its end if a user has taken that
 * name.
 */
export function shareKeyOf(share: string): string {
  const group = parseShare(share)!
    .group.replace(/[^\w.-]/g, '_')
    .slice(0, 64);
  return `${group}.share-${createHash('sha256').update(share).digest('hex').slice(0, 12)}`;
}

const keyIn = ({ name }: SubscriptionRecord): string =>
  name.replace(/(?<=\.share-[\da-f]{12})-\d+$/, '');

/** The subscription that the broker has created for a valid `$share` filter. */
export function brokerSubscriptionFor(
  { subscriptions }: CatalogState,
  share: string,
): SubscriptionRecord | undefined {
  const key = shareKeyOf(share);
  const fits = (record?: SubscriptionRecord) =>
    record?.owner === brokerActor.user && keyIn(record) === key;
  if (fits(subscriptions.get(key))) {
    return subscriptions.get(key);
  }
  const topic = topicOfFilter(storedFilterOf(parseShare(share)!.filter).split('/'));
  return subscriptions.withKey(topic ?? '#').find(fits);
}

/** A user's subscription that has the name of a `$share` group, and its filter among others or alone. */
export function namesakeOf(
  { subscriptions }: CatalogState,
  share: string,
): SubscriptionRecord | undefined {
  const { group, filter } = parseShare(share)!;
  const record = subscriptions.get(group);
  const [canonical = ''] = canonicalFiltersOf(filter) ?? [];
  return record && filtersOf(record).includes(canonical) ? record : undefined;
}

/**
 * The namesake of a `$share` filter, if it has no other filter. MQTT forbids sending a client what
 * its filter does not match, and client libraries would ack and drop such messages.
 */
export function joinableNamesakeOf(catalog: CatalogState, share: string) {
  const namesake = namesakeOf(catalog, share);
  return namesake?.filters ? undefined : namesake;
}

/**
 * The user's subscription that the actor reads through a `$share` filter, in place of one that the
 * broker creates. Once the broker has created one, nothing that happens later moves a member away
 * from it.
 */
export function joinedSubscription(
  catalog: CatalogState,
  actor: Actor,
  share: string,
): SubscriptionRecord | undefined {
  const namesake = joinableNamesakeOf(catalog, share);
  if (namesake === undefined || !isAllowed(catalog, actor, 'receive', namesake)) {
    return undefined;
  }
  const since = brokerSubscriptionFor(catalog, share)?.id;
  if (since === undefined) {
    return namesake;
  }
  const { user, admin } = actor;
  const earlier = { user, admin, grants: catalog.grants.of(user).filter(({ id }) => id < since) };
  // A subscription that has changed since may have been private then.
  const options = { ...namesake.options, ...(namesake.catalogOffset > since && { private: true }) };
  return namesake.id < since && isAllowed(catalog, earlier, 'receive', { ...namesake, options })
    ? namesake
    : undefined;
}

/**
 * Throws if a `$share` filter names a subscription that the actor sees but may not or cannot
 * join. A group of the broker would look the same to the client, while that subscription fills
 * up. A subscription that is newer than the broker's group stops no member.
 */
export function mustNotBypassNamesake(catalog: CatalogState, actor: Actor, share: string): void {
  const namesake = namesakeOf(catalog, share);
  if (namesake === undefined || !isVisibleTo(catalog, actor)(namesake)) {
    return;
  }
  if (namesake.id > (brokerSubscriptionFor(catalog, share)?.id ?? Infinity)) {
    return;
  }
  authorized(catalog, actor, 'receive', namesake);
  if (namesake.filters) {
    const detail = `The subscription ${namesake.name} has several filters, and a $share group only one. Use another group name, or leave ${namesake.name} only this filter.`;
    throw new BrokerError('invalid_filter', { detail });
  }
}

/** A client that has subscribed to a `$share` filter. */
export interface ShareMember {
  readonly share: string;
  readonly user: string;
  /** The id of the token with which it logged in. */
  readonly token: string | undefined;
}

/** Members by the key of their filter. */
export type ShareMembers = ReadonlyMap<string, readonly ShareMember[]>;

/** The members that have a stored session. */
export function membersInSessions({ clients }: CatalogState): ShareMembers {
  const all = [...clients.values()].flatMap(({ user, token, filters }) =>
    filters.flatMap(({ filter: share }) =>
      parseShare(share) ? { share, user, token: token ?? undefined } : [],
    ),
  );
  return new Map(
    Array.from(
      Map.groupBy(all, ({ share }) => share),
      ([share, same]) => [shareKeyOf(share), same],
    ),
  );
}

/** Selects the members of a subscription that the broker has created. */
export function membersOf(
  catalog: CatalogState,
  record: SubscriptionRecord,
  ...sources: ShareMembers[]
): ShareMember[] {
  return sources
    .flatMap((members) => members.get(keyIn(record)) ?? [])
    .filter(({ share, user, token }) => {
      const actor = namesakeOf(catalog, share) && storedActor(catalog, user, token);
      return actor === undefined || joinedSubscription(catalog, actor, share) === undefined;
    });
}
