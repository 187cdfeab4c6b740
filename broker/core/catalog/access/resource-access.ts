import { accessTable } from '../../../../proto/access-table.ts';
import { filtersOf } from '../../../../proto/shared/text/topics/subscription-filters.ts';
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
  ruleFor,
} from './authorize.ts';

type Catalog = Pick<CatalogState, 'topics' | 'user' | 'grants' | 'permissionsVersion'>;
type AnyRecord = GroupRecord | TopicRecord;

/** Whether the actor may do this action to a queue, topic or subscription. */
export function isAllowed(
  catalog: Catalog,
  actor: Actor,
  action: AccessAction,
  record: AnyRecord,
): boolean {
  return (
    passesTable(catalog, actor, action, record) &&
    topicRefusal(catalog, actor, action, record) === undefined
  );
}

/** Returns a filter for the queues, topics and subscriptions that the actor may see. */
export function isVisibleTo(catalog: Catalog, actor: Actor): (record: AnyRecord) => boolean {
  return (record) => passesTable(catalog, actor, 'see', record);
}

/** Whether the access table allows the action. It ignores the topic of a subscription. */
export function passesTable(
  catalog: Catalog,
  actor: Actor,
  action: AccessAction,
  record: AnyRecord,
): boolean {
  const resource = withTopicPrivacy(catalog, record) as Resource;
  const maker = 'maker' in record && isForMaker(action, resource) && record.maker;
  return may(actor, action, maker ? { ...resource, owner: maker } : resource);
}

/**
 * Whether the maker of a `$share` group counts as its owner. A private group may hold the topics of
 * other members, so its maker reads it only as a member.
 */
function isForMaker(action: AccessAction, { options }: Resource): boolean {
  const isConsuming = accessTable[action].who === 'ifShared';
  return action === 'see' || action === 'delete' || (isConsuming && !options.private);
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
 * Says why a subscription to a private topic may not be read: it has a filter, or a former filter,
 * that neither its owner nor the actor may read. Undefined if its topic is no obstacle.
 */
export function topicRefusal(
  catalog: Catalog,
  actor: Actor,
  action: AccessAction,
  record: AnyRecord,
): string | undefined {
  const isRead = action === 'receive' || action === 'browse' || action === 'watch';
  if (!isRead || record.kind !== 'subscription') {
    return undefined;
  }
  const { filter, routes } = record;
  if (routes && !may(actor, action, { ...publicTopics, options: { private: true } }, filter)) {
    return 'This group may hold any private topic. Join it over MQTT.';
  }
  const topic = privateTopicOf(catalog, filter);
  if (topic === undefined) {
    return undefined;
  }
  const denied = deniedToOwner(catalog, record, topic).find(
    (one) => !may(actor, action, topic, one),
  );
  if (denied === undefined) {
    return undefined;
  }
  return filtersOf(record).includes(denied)
    ? `Its owner may not read the topic ${topic.name} any more, or not all of ${denied}.`
    : `It may still hold messages of its former filter ${denied}, which its owner may not read. Ask for a grant, or have its messages and dead letters purged. It opens a few seconds after the earlier ones are gone.`;
}

/** The result of `deniedToOwner` for each subscription, until a permission changes. */
const deniedCache = new WeakMap<GroupRecord, { version: object; denied: readonly string[] }>();

/** The filters and former filters of a subscription that its owner may not read. */
function deniedToOwner(catalog: Catalog, record: GroupRecord, topic: TopicRecord) {
  const version = catalog.permissionsVersion;
  const cached = deniedCache.get(record);
  if (cached?.version === version) {
    return cached.denied;
  }
  const owner = ownerAsActor(catalog, record);
  const held = [...filtersOf(record), ...(record.formerFilters ?? [])];
  const denied = held.filter((filter) => !may(owner, 'browse', topic, filter));
  deniedCache.set(record, { version, denied });
  return denied;
}

/**
 * Whether a queue or subscription is another user's, who has neither shared it nor given the
 * actor's user a grant for it. A program that declares it has probably chosen a taken name.
 */
export function isForeign(actor: Actor, record: GroupRecord): boolean {
  if (!record.options.restricted) {
    return false;
  }
  const { name, owner } = record;
  return ruleFor(actor, 'see', { name, owner, options: { private: true } }) === undefined;
}

/** The permissions of a subscription's owner, even of a disabled one. */
export function ownerAsActor(catalog: Catalog, { owner }: GroupRecord): Actor {
  const admin = catalog.user(owner)?.admin ?? false;
  return { user: owner, admin, grants: catalog.grants.of(owner) };
}

/** Whether the owner of a subscription has permission to read all its filters. */
export function ownerMayRead(catalog: Catalog, record: GroupRecord, topic: TopicRecord): boolean {
  const owner = ownerAsActor(catalog, record);
  return filtersOf(record).every((filter) => may(owner, 'browse', topic, filter));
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
 * Throws `forbidden` unless the actor may read everything that canonical filters match, as a
 * subscription does.
 */
export function requireReadAll(
  actor: Actor,
  topic: Resource | undefined,
  filters: readonly string[],
): void {
  const filter = filters.find((one) => !may(actor, 'browse', topic ?? publicTopics, one));
  if (filter === undefined) {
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
