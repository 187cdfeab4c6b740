// The permissions of a single reader: an MQTT client, a feed, or a call that reads a topic. Its
// filter may be wider than its permissions, and then it gets the part that they allow. A
// subscription is shared, so its whole filter must be allowed.
import {
  addressOfName,
  firstLevel,
  nameOfAddress,
  reservedTopic,
  topicOfMqttFilter,
} from '../../../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../../broker-error.ts';
import {
  anyLevels,
  canonicalFiltersOf,
  evenPrivate,
  formatLevels,
  type Levels,
  oneLevel,
} from '../../routing/topic-filter.ts';
import type { TopicRecord } from '../catalog-record.ts';
import type { CatalogState } from '../catalog-state.ts';
import { intersectFilter, patternLevels } from './address-patterns.ts';
import {
  type Actor,
  forbiddenError,
  grantAllows,
  hasPermission,
  may,
  patternMatchesName,
  publicTopics,
  type Resource,
} from './authorize.ts';

export type ReadAction = 'browse' | 'watch';

/** A part of a reader's filter that its permissions allow. */
export interface ReadablePart {
  /** An MQTT filter. */
  readonly filter: string;
  /**
   * Whether an address pattern allows this part, so that a leading wildcard matches it in every
   * private topic.
   */
  readonly isGranted: boolean;
}

/**
 * Splits an MQTT filter into the parts that a reader may get. `topic` is undefined for a leading
 * wildcard. The first part then stands for the topics that the reader may read as a whole.
 */
export function readableParts(
  actor: Actor,
  action: ReadAction,
  topic: Resource | undefined,
  filter: string,
) {
  const inScope = withinScope(actor, action, topic ?? publicTopics, filter.split('/'));
  if (inScope === undefined) {
    return [];
  }
  const whole: ReadablePart = { filter: formatLevels(inScope), isGranted: hasAddressScope(actor) };
  if (topic && may(actor, action, topic, addressOfName(whole.filter))) {
    return [whole];
  }
  const granted = new Set<string>();
  for (const grant of actor.grants ?? []) {
    const isForeign = topic && grant.owner && grant.owner !== topic.owner;
    const pattern = !isForeign && hasPermission(grant, action) && patternLevels(grant);
    const part = pattern && intersectFilter(pattern, actor, inScope);
    if (part) {
      granted.add(formatLevels(part));
    }
  }
  const parts = Array.from(granted, (one): ReadablePart => ({ filter: one, isGranted: true }));
  if (topic) {
    return parts;
  }
  return whole.isGranted || granted.has(whole.filter)
    ? [{ ...whole, isGranted: true }]
    : [whole, ...parts];
}

const hasAddressScope = ({ scope }: Actor) => scope !== undefined && patternLevels(scope) !== null;

/** The part of a filter that the actor's token allows. Without a token it is the whole filter. */
function withinScope(
  actor: Actor,
  action: ReadAction,
  topic: Resource,
  filter: Levels,
): Levels | undefined {
  const { scope } = actor;
  if (scope === undefined) {
    return filter;
  }
  const pattern = patternLevels(scope);
  if (pattern === null) {
    return grantAllows(scope, actor, action, topic) ? filter : undefined;
  }
  return hasPermission(scope, action) ? intersectFilter(pattern, actor, filter) : undefined;
}

/** As `readableParts`, but throws `forbidden` if the reader may get nothing. */
export function requireReadableParts(
  actor: Actor,
  action: ReadAction,
  topic: Resource | undefined,
  filter: string,
) {
  const parts = readableParts(actor, action, topic, filter);
  if (parts.length > 0) {
    return parts;
  }
  if (actor.scope && !hasPermission(actor.scope, action)) {
    throw forbiddenError(actor, action);
  }
  const permission = action === 'browse' ? 'consume' : action;
  const detail = topic
    ? `The permission to ${permission} ${filter} in the topic ${topic.name} is missing. Ask the topic's owner or an admin.`
    : 'This token reads only what its pattern names.';
  throw new BrokerError('forbidden', { detail });
}

/**
 * Caches the private topics by owner until a permission changes. The key is the catalog's
 * `permissionsVersion`.
 */
const privateTopicsCache = new WeakMap<object, ReadonlyMap<string, readonly TopicRecord[]>>();

export function privateTopicsByOwner({ permissionsVersion, topics }: CatalogState) {
  return privateTopicsCache.getOrInsertComputed(permissionsVersion, () => {
    const all = [...topics.values()].filter(({ options }) => options.private);
    return Map.groupBy(all, ({ owner }) => owner);
  });
}

/**
 * The names and prefixes (`shop.*`) of the private topics that the actor's user may read as a
 * whole.
 */
export function privateNamesOf(catalog: CatalogState, actor: Actor, action: ReadAction): string[] {
  if (actor.admin) {
    return [oneLevel];
  }
  const grants = (actor.grants ?? []).filter(
    (grant) => hasPermission(grant, action) && !patternLevels(grant),
  );
  const prefixes = grants.map(({ pattern }) => pattern).filter((pattern) => pattern.endsWith('*'));
  const granted = grants.filter(({ pattern, owner }) => {
    const topic = catalog.topics.get(pattern);
    // A grant for an unused name may be meant for a future topic.
    if (topic === undefined) {
      return !owner && catalog.named(pattern).length === 0;
    }
    return topic.options.private && may(actor, action, topic);
  });
  const owned = privateTopicsByOwner(catalog).get(actor.user) ?? [];
  const names = [...granted.map(({ pattern }) => pattern), ...owned.map(({ name }) => name)];
  return [
    ...new Set([
      ...prefixes,
      ...names.filter((name) => !prefixes.some((one) => patternMatchesName(one, name))),
    ]),
  ];
}

/**
 * The canonical filters that collect the messages which the actor may read through a valid MQTT
 * filter. Each route costs memory in every replica. So beyond `max`, the routes match too much, and
 * delivery skips those messages.
 */
export function readerRoutesOf(
  catalog: CatalogState,
  actor: Actor,
  topic: Resource | undefined,
  filter: string,
  max: number,
) {
  const parts = readableParts(actor, 'browse', topic, filter);
  const isByName = !topic && parts[0]?.isGranted === false;
  const names = isByName ? privateNamesOf(catalog, actor, 'browse') : [];
  if (parts.length + names.length > max || names.includes(oneLevel)) {
    return routesOfPart({ filter, isGranted: true });
  }
  return [
    ...new Set([
      ...parts.flatMap(routesOfPart),
      ...names.flatMap((name) => routesIn(name, filter)),
    ]),
  ];
}

function routesOfPart({ filter, isGranted }: ReadablePart): string[] {
  const prefix = isGranted && topicOfMqttFilter(filter) === undefined ? `${evenPrivate}/` : '';
  return (canonicalFiltersOf(filter) ?? []).map((route) => prefix + route);
}

/**
 * Narrows an MQTT filter with a leading wildcard to the topic of this name, or to the private
 * topics with this prefix.
 */
function routesIn(name: string, filter: string): string[] {
  const [route] = canonicalFiltersOf(filter) ?? [];
  if (route === undefined) {
    return [];
  }
  const below =
    route === anyLevels || name === reservedTopic ? `/${route}` : route.slice(oneLevel.length);
  return [name.endsWith('*') ? `${evenPrivate}/${name}${below}` : name + below];
}

/** Writes a canonical filter as an MQTT filter. It ends at its first `#`, so it may match more. */
export function toMqttFilter(filter: Levels): string {
  const end = filter.indexOf(anyLevels) + 1 || filter.length;
  return nameOfAddress(
    formatLevels(filter.slice(0, end).map((level) => (level === oneLevel ? '+' : level))),
  );
}

/**
 * The canonical filter that a call may pass to a partition to read stored messages. It is the
 * reader's only readable part if there is one, because searching the messages of others would be
 * slow and would reveal something about them. `isAllowed` says whether the reader may get
 * everything that it matches.
 */
export function narrowedFilter(actor: Actor, topic: Resource, filter: Levels) {
  const given = formatLevels(filter);
  if (may(actor, 'browse', topic, given)) {
    return { filter: given, isAllowed: true };
  }
  const isInTopic = firstLevel(given) === topic.name;
  const wanted = toMqttFilter(isInTopic ? filter : [topic.name, anyLevels]);
  const [part, second] = requireReadableParts(actor, 'browse', topic, wanted);
  const isExact = isInTopic && second === undefined && !filter.slice(0, -1).includes(anyLevels);
  const narrowed = isExact ? canonicalFiltersOf(part!.filter)?.at(-1) : undefined;
  if (narrowed === undefined) {
    return { filter: given, isAllowed: false };
  }
  return { filter: narrowed, isAllowed: may(actor, 'browse', topic, narrowed) };
}
