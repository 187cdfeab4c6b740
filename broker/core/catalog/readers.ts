// The rights of a single reader: an MQTT client, a feed, or a call that reads a topic. Its filter may be wider than its
// rights, and then it gets the part that they allow. A subscription is shared, so its whole filter must be allowed.
import { addressOfName, firstLevel, nameOfAddress, topicOfMqttFilter } from '../../../proto/mqtt-names.ts';
import { BrokerError } from '../broker-error.ts';
import { anyLevels, coreFilters, evenPrivate, formatLevels, type Levels, oneLevel } from '../routing/filter.ts';
import { overlap, patternLevels } from './address-grants.ts';
import { type Actor, gives, hasRight, may, publicTopics, refusalOf, type Thing } from './may.ts';

export type ReadAction = 'browse' | 'watch';

/** A part of a reader's filter that its rights allow. */
export interface ReadablePart {
  /** An MQTT filter. */
  readonly filter: string;
  /** Whether an address pattern allows this part, so that a leading wildcard also matches private topics. */
  readonly isGranted: boolean;
}

/**
 * Whether a single reader gets the message at this address. `byWildcard` means that its filter begins with a wildcard.
 * That matches a private topic only where an address pattern of a grant or of the token allows it.
 */
export function mayRead(actor: Actor, action: ReadAction, topic: Thing, address: string, byWildcard: boolean): boolean {
  if (!may(actor, action, topic, address)) return false;
  if (!byWildcard || !topic.options.private || hasAddressScope(actor)) return true;
  return (actor.grants ?? []).some((grant) => patternLevels(grant) && gives(grant, actor, action, topic, address));
}

/** Splits an MQTT filter into the parts that a reader may get. `topic` is undefined for a leading wildcard. */
export function readableParts(actor: Actor, action: ReadAction, topic: Thing | undefined, filter: string) {
  const inScope = withinScope(actor, action, topic ?? publicTopics, filter.split('/'));
  if (inScope === undefined) return [];
  const whole: ReadablePart = { filter: formatLevels(inScope), isGranted: hasAddressScope(actor) };
  if (topic && may(actor, action, topic, addressOfName(whole.filter))) return [whole];
  const granted = new Set<string>();
  for (const grant of actor.grants ?? []) {
    const isForeign = topic && grant.owner && grant.owner !== topic.owner;
    const pattern = !isForeign && hasRight(grant, action) && patternLevels(grant);
    const part = pattern && overlap(pattern, actor, inScope);
    if (part) granted.add(formatLevels(part));
  }
  const parts = Array.from(granted, (one): ReadablePart => ({ filter: one, isGranted: true }));
  if (topic) return parts;
  return whole.isGranted || granted.has(whole.filter) ? [{ ...whole, isGranted: true }] : [whole, ...parts];
}

const hasAddressScope = ({ scope }: Actor) => scope !== undefined && patternLevels(scope) !== null;

/** The part of a filter that the actor's token allows. Without a token it is the whole filter. */
function withinScope(actor: Actor, action: ReadAction, topic: Thing, filter: Levels): Levels | undefined {
  const { scope } = actor;
  if (scope === undefined) return filter;
  const pattern = patternLevels(scope);
  if (pattern === null) return gives(scope, actor, action, topic) ? filter : undefined;
  return hasRight(scope, action) ? overlap(pattern, actor, filter) : undefined;
}

/** As `readableParts`, but throws `forbidden` if the reader may get nothing. */
export function mustReadPart(actor: Actor, action: ReadAction, topic: Thing | undefined, filter: string) {
  const parts = readableParts(actor, action, topic, filter);
  if (parts.length > 0) return parts;
  if (actor.scope && !hasRight(actor.scope, action)) throw refusalOf(actor, action);
  const right = action === 'browse' ? 'consume' : action;
  const detail = topic
    ? `The right to ${right} ${filter} in the topic ${topic.name} is missing.`
    : 'This token reads only what its pattern names.';
  throw new BrokerError('forbidden', { detail });
}

/** The canonical filters whose messages a persistent session collects for the readable parts of one MQTT filter. */
export function routesOfParts(parts: readonly ReadablePart[]): string[] {
  const routes = parts.flatMap(({ filter, isGranted }) => {
    const prefix = isGranted && topicOfMqttFilter(filter) === undefined ? `${evenPrivate}/` : '';
    return (coreFilters(filter) ?? []).map((route) => prefix + route);
  });
  return [...new Set(routes)];
}

/** Writes a canonical filter as an MQTT filter. It ends at its first `#`, so it may match more. */
export function toMqttFilter(filter: Levels): string {
  const end = filter.indexOf(anyLevels) + 1 || filter.length;
  return nameOfAddress(formatLevels(filter.slice(0, end).map((level) => (level === oneLevel ? '+' : level))));
}

/**
 * The canonical filter that a call may pass to a partition to read stored messages. It is the reader's only readable part
 * if there is one, because searching the messages of others would be slow and would reveal something about them.
 * `isAllowed` says whether the reader may get everything that it matches.
 */
export function narrowedFilter(actor: Actor, topic: Thing, filter: Levels) {
  const given = formatLevels(filter);
  if (may(actor, 'browse', topic, given)) return { filter: given, isAllowed: true };
  const isInTopic = firstLevel(given) === topic.name;
  const wanted = toMqttFilter(isInTopic ? filter : [topic.name, anyLevels]);
  const [part, second] = mustReadPart(actor, 'browse', topic, wanted);
  const isExact = isInTopic && second === undefined && !filter.slice(0, -1).includes(anyLevels);
  const narrowed = isExact ? coreFilters(part!.filter)?.at(-1) : undefined;
  if (narrowed === undefined) return { filter: given, isAllowed: false };
  return { filter: narrowed, isAllowed: may(actor, 'browse', topic, narrowed) };
}
