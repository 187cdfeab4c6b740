// Explains why an MQTT client gets no messages, in sentences for people.
import { sumOf } from '../../../proto/shared/sum.ts';
import {
  firstLevel,
  matchesMqttFilter,
  nameOfAddress,
  parseShare,
  topicOfMqttFilter,
} from '../../../proto/shared/text/topics/mqtt-names.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { readableParts } from '../../core/catalog/access/reader-permissions.ts';
import { storedActor } from '../../core/catalog/access/resource-access.ts';
import type { TopicRecord } from '../../core/catalog/catalog-record.ts';
import { type CatalogService, RoutingTarget } from '../catalog-service.ts';
import { groupViews } from '../lists/resource-views.ts';
import { readTopic } from '../messages/read-messages.ts';
import { ignoreRefusal } from '../topics/retry-temporary-errors.ts';
import type { ClientView } from './client-types.ts';
import { brokerSubscriptionFor, joinedSubscription } from './share-group-lookup.ts';

/**
 * Limits for diagnosing why an MQTT client gets nothing: topic filters checked, and recent messages
 * read for each.
 */
const examined = { filters: 10, messages: 16 };

/** Explains from an MQTT client's state why it may get no messages, most important reason first. */
export function explainClient(
  view: Omit<ClientView, 'why'>,
  {
    isNodeDown,
    isUncounted,
    hasLiveFilter,
  }: Record<'isNodeDown' | 'isUncounted' | 'hasLiveFilter', boolean>,
): string[] {
  const { connected, node, filters, inFlight, waiting, waitingForQuota = 0, dropped } = view;
  const isBehind = connected && waiting > 0;
  const reasons: [holds: boolean, sentence: string][] = [
    [isNodeDown, `Its node ${node} is down.`],
    [!connected && !isNodeDown, 'It is not connected.'],
    [isUncounted, 'A partition is unavailable, so its stored messages are not counted.'],
    [waitingForQuota > 0, `A quota is full. Its messages wait for room: ${waitingForQuota}.`],
    [filters.length === 0, 'It has no subscriptions.'],
    [
      !connected && hasLiveFilter,
      'Filters that have always had QoS 0 collect nothing while it is offline.',
    ],
    [isBehind && inFlight > 0, `It is behind: ${inFlight} not acknowledged, ${waiting} waiting.`],
    [isBehind && inFlight === 0, `It is behind: ${waiting} waiting.`],
    [dropped > 0, `Messages were dropped: ${dropped}.`],
  ];
  return reasons.flatMap(([holds, sentence]) => (holds ? [sentence] : []));
}

/**
 * Whether a client's filters and permissions cover an address, or with `TOPIC/#` any address of
 * that topic.
 */
export function getsMessages(
  { state }: CatalogService,
  { user, client, filters }: Pick<ClientView, 'user' | 'client' | 'filters'>,
  address: string,
): boolean {
  const topic = state.topics.get(firstLevel(address));
  const actor = filters.length === 0 ? undefined : storedActor(state, user, undefined, client);
  if (topic === undefined || actor === undefined) {
    return false;
  }
  const isInTopic = (filter: string) => (topicOfMqttFilter(filter) ?? topic.name) === topic.name;
  return filters.some((given) => {
    const filter = parseShare(given.filter)?.filter ?? given.filter;
    const byWildcard = topicOfMqttFilter(filter) === undefined;
    if (address !== `${topic.name}/#`) {
      return (
        matchesMqttFilter(filter, nameOfAddress(address)) && may(actor, 'browse', topic, address)
      );
    }
    const parts = isInTopic(filter)
      ? readableParts(actor, 'browse', byWildcard ? undefined : topic, filter)
      : [];
    return parts.some(
      (part) =>
        isInTopic(part.filter) && (!byWildcard || part.isGranted || may(actor, 'browse', topic)),
    );
  });
}

/** Counts and explains the messages that the `$share` groups of a client have dropped. */
export async function dropsOfShares(
  { state, ports }: CatalogService,
  { user, client, filters }: ClientView,
) {
  const actor = storedActor(state, user, undefined, client);
  const shares = filters.filter(({ filter }) => parseShare(filter)).slice(0, examined.filters);
  const records = shares.flatMap(
    ({ filter }) =>
      (actor && joinedSubscription(state, actor, filter)) ??
      brokerSubscriptionFor(state, filter) ??
      [],
  );
  const views = await groupViews(ports, records).catch(ignoreRefusal);
  if (views === undefined) {
    return { dropped: 0, reasons: ['A partition is unavailable, so its groups are not counted.'] };
  }
  const dropping = views.filter(({ counts }) => counts.dropped > 0);
  return {
    dropped: sumOf(dropping, ({ counts }) => counts.dropped),
    reasons: dropping.map(
      ({ name, counts }) =>
        `Its group has dropped messages: ${counts.dropped}. See: chasqui sub why ${name}`,
    ),
  };
}

/**
 * Explains why an MQTT client's topic filters may deliver nothing. Reveals only topics that its
 * user may read.
 */
export async function explainFilters(
  catalog: CatalogService,
  { user, client, filters, sent, waiting }: ClientView,
): Promise<string[]> {
  const { state } = catalog;
  const actor = {
    user,
    admin: state.user(user)?.admin ?? false,
    grants: state.grants.of(user),
    client,
  };
  const reasons: string[] = [];
  for (const { filter } of filters.slice(0, examined.filters)) {
    const unshared = filter.replace(/^\$share\/[^/]+\//, '');
    const reason = await explainFilter(catalog, actor, unshared, !sent && waiting === 0);
    if (reason !== undefined) {
      reasons.push(`${filter}: ${reason}`);
    }
  }
  return reasons;
}

async function explainFilter(
  catalog: CatalogService,
  actor: Actor,
  filter: string,
  hasNothing: boolean,
): Promise<string | undefined> {
  const { topics, queues } = catalog.state;
  const name = topicOfMqttFilter(filter);
  if (filter.startsWith('$SYS/')) {
    return undefined;
  }
  const advice = syntaxAdvice(filter);
  if (advice !== undefined) {
    return advice;
  }
  const topic = topics.get(name ?? '');
  const queue = queues.get(name ?? '');
  const parts = readableParts(actor, 'browse', topic, filter);
  const granted = parts
    .flatMap((part) => (part.isGranted ? part.filter : []))
    .slice(0, examined.filters);
  if (name === undefined) {
    return hasNothing || granted.length > 0 ? wildcardAdvice(actor.user, granted) : undefined;
  }
  if (topic && granted.length > 0) {
    return `It gets only what its address grants allow: ${granted.join(', ')}.`;
  }
  if (topic && parts.length === 0) {
    return `${actor.user} may not consume the topic ${name}.`;
  }
  if (queue !== undefined && may(actor, 'see', queue)) {
    return `MQTT reads the topic ${name}, not the queue ${name}.`;
  }
  if (topic === undefined) {
    return `There is no topic ${name}.`;
  }
  return compareWithLatest(catalog, actor, topic, filter, hasNothing).catch(
    () => `The topic ${name} is unavailable.`,
  );
}

/** Advice for a filter with a syntax that only other protocols or brokers have. */
function syntaxAdvice(filter: string): string | undefined {
  if (filter.startsWith('$queue/')) {
    return `$queue is an ordinary name here. To share messages, use $share/${filter.slice(1)}.`;
  }
  return filter.includes('*') ? 'In MQTT, * is no wildcard. Use + or #.' : undefined;
}

function wildcardAdvice(user: string, granted: readonly string[]): string {
  const more = granted.length > 0 ? `, and what address grants allow: ${granted.join(', ')}` : '';
  return `It gets the topics that ${user} may consume${more}. The owner of a topic or an admin adds one with: chasqui grant add ${user} TOPIC --consume`;
}

async function compareWithLatest(
  { ports }: CatalogService,
  actor: Actor,
  topic: TopicRecord,
  filter: string,
  hasNothing: boolean,
): Promise<string | undefined> {
  // A reader of a part of the topic must not learn the addresses of others.
  if (!may(actor, 'browse', topic)) {
    return undefined;
  }
  const query = {
    from: { time: 0 },
    order: 'newest',
    filter: undefined,
    limit: examined.messages,
  } as const;
  const { items } = await readTopic(
    new RoutingTarget(topic, ports.ofRecord(topic), () => true),
    query,
  );
  const names = items.map(({ address }) => nameOfAddress(address!));
  if (names.length === 0) {
    return `The topic ${topic.name} has no recent messages.`;
  }
  const match = items.find((_, index) => matchesMqttFilter(filter, names[index]!));
  if (match === undefined) {
    return `It matches none of the latest messages. The newest went to ${names[0]}.`;
  }
  if (!hasNothing) {
    return undefined;
  }
  return `Its last message was published at ${new Date(match.publishedAt).toISOString()}. Later subscribers get only retained messages.`;
}
