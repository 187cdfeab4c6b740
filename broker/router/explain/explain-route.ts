import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import type {
  ExplainQuery,
  Receiver,
  RouteExplanation,
} from '../../../proto/http/explain-route.ts';
import { limits } from '../../../proto/limits.ts';
import { partitionOfTopicMessage } from '../../../proto/log/partition-hash.ts';
import {
  firstLevel,
  nameOfAddress,
  reservedTopic,
} from '../../../proto/shared/text/topics/mqtt-names.ts';
import { filtersOf } from '../../../proto/shared/text/topics/subscription-filters.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { existingOrAutoTopic } from '../../core/catalog/access/creation-rules.ts';
import { isVisibleTo } from '../../core/catalog/access/resource-access.ts';
import type { SubscriptionRecord } from '../../core/catalog/catalog-record.ts';
import { FilterTrie } from '../../core/routing/filter-trie.ts';
import { isAddress, oneLevel, withPrivatePrefix } from '../../core/routing/topic-filter.ts';
import type { GroupPart, TopicPart } from '../../runtime/queries/partition-query-types.ts';
import type { CatalogService } from '../catalog-service.ts';
import { LeaderSurvey } from '../lists/leader-survey.ts';
import { explainClients, type MqttSources } from './explain-clients.ts';
import {
  closeness,
  type DeliveryExplanation,
  delivered,
  filterDiffers,
  isMeantFor,
  matches,
  privateTopic,
} from './filter-match-explanations.ts';

type Refusal = RouteExplanation['refusal'];

/**
 * Explains who would get a message, without publishing it. Lists only receivers that the actor may
 * see, and counts the others.
 */
export async function explainRoute(
  catalog: CatalogService,
  mqtt: MqttSources,
  actor: Actor,
  { address, key }: ExplainQuery,
): Promise<RouteExplanation> {
  catalog.mustServe();
  if (!isAddress(address)) {
    throw new BrokerError('invalid_address');
  }
  await catalog.catchUp();
  const name = firstLevel(address);
  const topic = catalog.state.topics.get(name);
  const thing = existingOrAutoTopic(catalog.state, name, actor);
  if (!may(actor, 'see', thing)) {
    throw new BrokerError('forbidden', {
      detail: `You have no permission on the topic ${name}, so you cannot publish.`,
    });
  }
  const isShown = isVisibleTo(catalog.state, actor);
  const matched = matchSubscriptions(catalog, address, thing.options.private);
  const subscriptions = matched.filter(({ record }) => isShown(record));
  const unseen = matched.filter(({ record, explanation }) => explanation.gets && !isShown(record));
  const spreadBy = key || address.slice(name.length + 1);
  const partition = partitionOfTopicMessage(
    name,
    topic?.partitions ?? 1,
    spreadBy,
    catalog.ports.all.length,
  );
  const ids = subscriptions.flatMap(({ record, explanation }) =>
    explanation.gets ? [record.id] : [],
  );
  const survey = new LeaderSurvey(catalog);
  const port = catalog.ports.of(partition)!;
  const [parts, topicParts, clients, hiddenClients] = await Promise.all([
    survey.ask(port, { type: 'groups', ids, symptoms: true }),
    survey.ask(port, { type: 'topics', ids: topic ? [topic.id] : [], symptoms: true }),
    explainClients(catalog, mqtt, actor, nameOfAddress(address)),
    mqtt.clients.countHidden(actor, { receives: address }),
  ]);
  const partsById = new Map(parts?.map((part) => [part.id, part]));
  const receivers = subscriptions.map(({ record, filter, explanation }): Receiver => {
    const state = explanation.gets ? stateOf(record, partsById.get(record.id)) : explanation;
    return { kind: 'subscription', name: record.name, filter, ...state };
  });
  const forbidden = {
    code: 'forbidden',
    sentence: `You lack the publish permission on ${address}.`,
  } as const;
  const overQuota = topic && catalog.overQuota.get(topic.owner || topic.id);
  const quota = overQuota && { code: overQuota.refused, sentence: overQuota.detail! };
  const refusal =
    (topic === undefined ? missingTopic(catalog, actor, name) : undefined) ??
    (may(actor, 'send', thing, address)
      ? (quota ?? partitionRefusal(partition, topicParts))
      : forbidden);
  const listed = shortList([...receivers, ...clients.receivers]);
  const leftOut = may(actor, 'manageClients')
    ? []
    : ['Subscriptions and MQTT clients that you may not see are left out.'];
  const notes = [...listed.notes, ...clients.notes, ...leftOut];
  const counted = hiddenClients !== undefined && {
    hidden: { subscriptions: unseen.length, clients: hiddenClients },
  };
  return { address, ...(refusal && { refusal }), receivers: listed.receivers, ...counted, notes };
}

/**
 * Matches the subscriptions of a topic against an address, as its partition does with a
 * published message. Of several filters, the closest one stands for its subscription.
 */
function matchSubscriptions({ state }: CatalogService, address: string, isPrivate: boolean) {
  const topic = firstLevel(address);
  const records = [...state.subscriptions.values()].filter((one) => isMeantFor(one.filter, topic));
  const trie = new FilterTrie<string>();
  for (const route of new Set(records.flatMap((record) => record.routes ?? filtersOf(record)))) {
    trie.add(route.split('/'), route);
  }
  const ifPublic = new Set(trie.matches(address.split('/')));
  const reached = isPrivate
    ? new Set(trie.matches(withPrivatePrefix(address).split('/')))
    : ifPublic;
  return records.map((record) => {
    const explain = (filter: string): DeliveryExplanation => {
      const routes = record.routes ?? [filter];
      if (!routes.some((route) => ifPublic.has(route))) {
        return filterDiffers(filter, address, oneLevel);
      }
      return routes.some((route) => reached.has(route)) ? matches : privateTopic;
    };
    return filtersOf(record)
      .map((filter) => ({ record, filter, explanation: explain(filter) }))
      .reduce((best, one) =>
        closeness(one.explanation) > closeness(best.explanation) ? one : best,
      );
  });
}

/** Says what happens to a message in a subscription that gets it. */
function stateOf(
  { options }: SubscriptionRecord,
  part: GroupPart | undefined,
): DeliveryExplanation {
  const full = part?.symptoms?.full;
  const paused = 'It is paused: the message waits until it is resumed.';
  if (full === undefined) {
    return options.paused ? delivered('paused', paused) : matches;
  }
  const sentence = `It is full (${full.limit} ${full.max}): its oldest message is dropped.`;
  return delivered('full', options.paused ? `${sentence} ${paused}` : sentence);
}

function missingTopic({ state }: CatalogService, actor: Actor, name: string): Refusal {
  // Any publish creates the reserved topic.
  if (name === reservedTopic) {
    return undefined;
  }
  const queue = state.queues.get(name);
  const hint =
    queue && may(actor, 'see', queue)
      ? ` ${name} is a queue, and queues get no published messages.`
      : '';
  return {
    code: 'topic_not_found',
    sentence: `There is no topic ${name}. Only MQTT creates a missing topic.${hint}`,
  };
}

/**
 * Says why a partition would refuse a publish. `parts` is undefined if its leader did not respond.
 */
function partitionRefusal(partition: number, parts: readonly TopicPart[] | undefined): Refusal {
  const { lacksCopies, diskFull } = parts?.[0]?.symptoms ?? {};
  const code =
    parts === undefined
      ? 'partition_unavailable'
      : lacksCopies
        ? 'not_enough_replicas'
        : diskFull && 'storage_full';
  return code && { code, sentence: `Partition ${partition}: ${errorCatalogue[code].sentence}` };
}

/** Sorts the receivers by closeness, and cuts the list to its maximum length. */
function shortList(all: Receiver[]): Pick<RouteExplanation, 'receivers' | 'notes'> {
  const byName = (a: Receiver, b: Receiver) =>
    a.kind === b.kind ? a.name < b.name : a.kind > b.kind;
  all.sort((a, b) => closeness(b) - closeness(a) || (byName(a, b) ? -1 : 1));
  const rest = all.splice(limits.explainedReceiversMax);
  const getting = rest.filter(({ gets }) => gets).length;
  const notes =
    rest.length === 0
      ? []
      : [`${rest.length} more are not listed. ${getting} of them get the message.`];
  return { receivers: all, notes };
}
