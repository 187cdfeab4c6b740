import { BrokerError } from '../../broker-error.ts';
import type { LeaseHolder } from '../../dispatch/leases/lease.ts';
import { shareOwner } from '../../groups/group-definition.ts';
import { topicOfFilter } from '../../routing/topic-filter.ts';
import type { GroupRecord, TopicRecord } from '../catalog-record.ts';
import type { CatalogState } from '../catalog-state.ts';
import {
  type AccessAction,
  type Actor,
  forbiddenError,
  hasPermission,
  may,
  publicTopics,
  type Resource,
  requireAllowed,
} from './authorize.ts';

type Catalog = Pick<CatalogState, 'topics' | 'user' | 'grants'>;
type AnyRecord = GroupRecord | TopicRecord;

/**
 * Returns the queue, topic or subscription if the actor may do this action to it. @throws
 * BrokerError `forbidden`
 */
export function authorized<R extends AnyRecord>(
  catalog: Catalog,
  actor: Actor,
  action: AccessAction,
  record: R,
): R {
  const known = withTopicPrivacy(catalog, record);
  if (!passesTable(catalog, actor, action, known)) {
    throw forbiddenError(actor, action, known as Resource);
  }
  const isRead = action === 'receive' || action === 'browse' || action === 'watch';
  if (isRead && known.kind === 'subscription' && known.options.private) {
    mustStillReadTopic(catalog, actor, action, known);
  }
  return known;
}

/** Whether `authorized` would pass. */
export function isAllowed(
  catalog: Catalog,
  actor: Actor,
  action: AccessAction,
  record: AnyRecord,
): boolean {
  try {
    return Boolean(authorized(catalog, actor, action, record));
  } catch (error) {
    if (error instanceof BrokerError) {
      return false;
    }
    throw error;
  }
}

/** Returns a filter for the queues, topics and subscriptions that the actor may see. */
export function isVisibleTo(catalog: Catalog, actor: Actor): (record: AnyRecord) => boolean {
  return (record) => passesTable(catalog, actor, 'see', record);
}

function passesTable(
  catalog: Catalog,
  actor: Actor,
  action: AccessAction,
  record: AnyRecord,
): boolean {
  const resource = withTopicPrivacy(catalog, record) as Resource;
  // The maker of a `$share` group may see and delete it, but read it only as a member.
  const maker = (action === 'see' || action === 'delete') && 'maker' in record && record.maker;
  return may(actor, action, maker ? { ...resource, owner: maker } : resource);
}

/**
 * Returns a queue, topic or subscription with its effective privacy: a subscription to a private
 * topic is always private.
 */
export function withTopicPrivacy<R extends AnyRecord>(catalog: Catalog, record: R): R {
  if (record.kind !== 'subscription' || record.options.private) {
    return record;
  }
  if (!record.routes && privateTopicOf(catalog, record.filter) === undefined) {
    return record;
  }
  return { ...record, options: { ...record.options, private: true } };
}

/**
 * The private topic that a subscription's filter names. Undefined if the filter begins with a
 * wildcard.
 */
export function privateTopicOf({ topics }: Catalog, filter: string): TopicRecord | undefined {
  const topic = topics.get(topicOfFilter(filter.split('/')) ?? '');
  return topic?.options.private ? topic : undefined;
}

/**
 * Refuses to read a subscription to a private topic unless its owner or the actor may read its
 * whole filter.
 */
function mustStillReadTopic(
  catalog: Catalog,
  actor: Actor,
  action: AccessAction,
  subscription: GroupRecord,
): void {
  const { filter, routes } = subscription;
  if (routes && !may(actor, action, { ...publicTopics, options: { private: true } }, filter)) {
    throw new BrokerError('forbidden', {
      detail: 'This group may hold any private topic. Join it over MQTT.',
    });
  }
  const topic = privateTopicOf(catalog, filter);
  if (
    topic === undefined ||
    may(actor, action, topic, filter) ||
    ownerMayRead(catalog, subscription, topic)
  ) {
    return;
  }
  throw new BrokerError('forbidden', {
    detail: `Its owner may not read the topic ${topic.name} any more, or not all of ${filter}.`,
  });
}

/** Whether the owner of a subscription has permission to read its whole filter. */
export function ownerMayRead(
  catalog: Catalog,
  { owner, filter }: GroupRecord,
  topic: TopicRecord,
): boolean {
  const admin = catalog.user(owner)?.admin ?? false;
  return may({ user: owner, admin, grants: catalog.grants.of(owner) }, 'browse', topic, filter);
}

/**
 * Whether the actor may give others permissions to their own queue, topic and subscription of this
 * name, or to a part of the topic.
 */
export function mayShare(catalog: CatalogState, actor: Actor, pattern: string): boolean {
  const records = catalog.namedBy(pattern);
  return mayShareAll(
    catalog,
    actor,
    actor.admin ? records : records.filter(({ owner }) => owner === actor.user),
  );
}

/**
 * Whether the actor has the `share` permission to all these queues, topics and subscriptions, and
 * to a private topic that a subscription reads. False if there are none.
 */
export function mayShareAll(
  catalog: CatalogState,
  actor: Actor,
  all: readonly AnyRecord[],
): boolean {
  // An automatic topic has no owner who would have to agree.
  const records = all.filter(({ owner }) => owner !== '');
  const topics = records.map((record) =>
    record.kind === 'subscription' ? privateTopicOf(catalog, record.filter) : undefined,
  );
  const things = [...records, ...topics].filter((resource) => resource !== undefined);
  return (
    things.length > 0 && things.every((resource) => passesTable(catalog, actor, 'share', resource))
  );
}

/**
 * Throws `forbidden` unless the actor may read everything that a canonical filter matches, as a
 * subscription does.
 */
export function requireReadAll(actor: Actor, topic: Resource | undefined, filter: string): void {
  if (may(actor, 'browse', topic ?? publicTopics, filter)) {
    return;
  }
  if (actor.scope && !hasPermission(actor.scope, 'browse')) {
    throw forbiddenError(actor, 'browse');
  }
  const detail = topic
    ? `A subscription needs permission to consume its whole filter, ${filter}. Ask the topic's owner or an admin.`
    : 'This token reads only what its pattern names.';
  throw new BrokerError('forbidden', { detail });
}

/** Throws `forbidden` unless the actor may create a queue, topic or subscription of this name. */
export function requireMayCreate(actor: Actor, name: string): void {
  requireAllowed(actor, 'create', { name, owner: actor.user, options: { private: false } });
}

/** Whether the holder of a lease still has permission to ack or nack its message. */
export function maySettle(catalog: CatalogState, { group, user, token }: LeaseHolder): boolean {
  const record = catalog.groupById(group);
  // A user that the catalog does not know is an embedded program.
  if (record === undefined || catalog.user(user) === undefined) {
    return true;
  }
  const actor = storedActor(catalog, user, token);
  return (
    actor !== undefined &&
    (record.owner === shareOwner || passesTable(catalog, actor, 'settle', record))
  );
}

/**
 * Whether a holder's token is revoked, and the user has another token that may settle the holder's
 * leases.
 */
export function hasOtherToken(catalog: CatalogState, holder: LeaseHolder): boolean {
  if (holder.token === undefined || catalog.sessions.get(holder.token) !== undefined) {
    return false;
  }
  return catalog.sessions
    .of(holder.user)
    .some(({ id, token }) => token && maySettle(catalog, { ...holder, token: id }));
}

/**
 * The current permissions of a user, or of one of their tokens. Undefined if the user is disabled
 * or the token is deleted.
 */
export function storedActor(
  catalog: CatalogState,
  user: string,
  token?: string,
  client?: string,
): Actor | undefined {
  const account = catalog.user(user);
  const session = token === undefined ? undefined : catalog.sessions.get(token);
  if (account?.disabled || (token !== undefined && session === undefined)) {
    return undefined;
  }
  const scope = session?.token?.scope;
  return { user, admin: account?.admin ?? false, grants: catalog.grants.of(user), scope, client };
}
