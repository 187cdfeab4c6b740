// The lanes of the map: which queues, topics and subscriptions it shows, and in which order.

import type { Reason } from '../../../../proto/shared/diagnosis/groups/verdict.ts';
import type { ListSort } from '../../../../proto/shared/text/search/list-sort-and-filter.ts';
import type { Chasqui, Topic } from '../../../client/client.ts';
import { fetchListWindow, type ListedByNoun } from '../../../operations/fetch-resource-overview.ts';
import { unsettledCount } from '../../../operations/unsettled-count.ts';
import type { PollCall } from '../../data-poller.ts';
import { troublesIn, weightOf } from '../../diagnosis/verdict-style.ts';
import { fetchGroup, type ListedGroup, nounOf } from '../queues/queues-and-subscriptions.ts';
import type { ResourceNoun } from '../resource-page.ts';

/** One way through the broker: a queue, a subscription with its topic, or a topic alone. */
export interface Lane {
  readonly id: string;
  readonly noun: ResourceNoun;
  readonly name: string;
  /** The name of the topic, or `*` for a filter that reads all topics. Undefined for a queue. */
  readonly topicName?: string;
  readonly topic?: Topic | undefined;
  readonly group?: ListedGroup;
}

/** The lanes that the map can choose from, and the size of the whole broker. */
export interface MapContent {
  readonly lanes: readonly Lane[];
  readonly totals: Readonly<Record<ResourceNoun, number>>;
  /** The number of queues, topics and subscriptions that are known to be hidden from the user. */
  readonly hidden: number;
  /** Whether a topic without a lane of a subscription has no subscription that the user may see. */
  readonly hasAllSubscriptions: boolean;
}

export const everyTopic = '*';
/** The most lanes on the map, and the most items that one list fetches. */
export const lanesMax = 40;

/**
 * Fetches the troubled and the busiest of each kind, and the `shown` lanes even if they are
 * neither.
 */
export async function fetchMapContent(
  client: Chasqui,
  shown: readonly Lane[],
  call: PollCall,
): Promise<MapContent> {
  const namesOf = (noun: ResourceNoun) =>
    shown.filter((lane) => lane.noun === noun).map(({ name }) => name);
  const topicNames = shown.flatMap(({ topicName = everyTopic }) =>
    topicName === everyTopic ? [] : topicName,
  );
  const [queues, subs, topics] = await Promise.all([
    fetchKind(client, 'queue', namesOf('queue'), call),
    fetchKind(client, 'sub', namesOf('sub'), call),
    fetchKind(client, 'topic', topicNames, call),
  ]);
  const groups = [...queues.items.values(), ...subs.items.values()].map((group): Lane => {
    const lane = { ...identity(nounOf(group), group.name), group };
    if (!('filter' in group)) {
      return lane;
    }
    const topicName = group.filter.replace(/\/.*/s, '').replace(/^[+#]$/, everyTopic);
    return { ...lane, topicName, topic: topics.items.get(topicName) };
  });
  const alone = [...topics.items.values()]
    .filter(({ name }) => !groups.some(({ topicName }) => topicName === name))
    .map((topic) => ({ ...identity('topic', topic.name), topicName: topic.name, topic }));
  return {
    lanes: [...groups, ...alone],
    totals: { queue: queues.total, topic: topics.total, sub: subs.total },
    hidden: queues.hidden + topics.hidden + subs.hidden,
    hasAllSubscriptions:
      subs.items.size >= subs.total && groups.every(({ topicName }) => topicName !== everyTopic),
  };
}

const identity = (noun: ResourceNoun, name: string) => ({ id: `${noun} ${name}`, noun, name });

async function fetchKind<N extends ResourceNoun>(
  client: Chasqui,
  noun: N,
  shown: readonly string[],
  call: PollCall,
) {
  const list = (sort: ListSort) =>
    fetchListWindow(client, noun, { sort, order: 'desc', limit: lanesMax, seconds: 5 }, call);
  const { items: first, total, hidden } = await list(noun === 'topic' ? 'in' : 'trouble');
  const isCut = total > first.length;
  const busiest = isCut && noun !== 'topic' ? (await list('rate')).items : [];
  const items = new Map([...busiest, ...first].map((item) => [item.name, item]));
  const missing = isCut ? [...new Set(shown)].filter((name) => !items.has(name)) : [];
  // A lane that was deleted, or that the user may not see any more, leaves the map.
  for (const response of await Promise.allSettled(
    missing.map((name) => fetchOne(client, noun, name, call)),
  )) {
    if (response.status === 'fulfilled') {
      items.set(response.value.name, response.value as ListedByNoun[N]);
    }
  }
  return { items, total, hidden: typeof hidden === 'number' ? hidden : 0 };
}

const fetchOne = (
  client: Chasqui,
  noun: ResourceNoun,
  name: string,
  call: PollCall,
): Promise<ListedByNoun[ResourceNoun]> =>
  noun === 'topic' ? client.topics.info(name, call) : fetchGroup(client, { noun, name }, call);

export const troublesOf = ({ group }: Lane): readonly Reason[] => troublesIn(group?.why ?? []);

/** A number that is larger for worse trouble, and 0 without any. */
export function urgencyOf(lane: Lane): number {
  const [worst] = troublesOf(lane);
  return worst === undefined ? 0 : weightOf(worst);
}

const rateOf = ({ group, topic }: Lane): number =>
  group ? group.rates.inPerSecond + group.rates.outPerSecond : topic!.inPerSecond;
const backlogOf = ({ group }: Lane): number => (group ? unsettledCount(group) : 0);

/** Sorts the worst lane first, then the busiest. */
export const byUrgency = (a: Lane, b: Lane): number =>
  urgencyOf(b) - urgencyOf(a) ||
  rateOf(b) - rateOf(a) ||
  backlogOf(b) - backlogOf(a) ||
  a.id.localeCompare(b.id);

/** Queues stand above topics, and a subscription stands with its topic. No live value has a say. */
const sortKeyOf = ({ topicName, name }: Lane): string =>
  topicName === undefined ? `0 ${name}` : `1 ${topicName} ${name}`;

/**
 * Chooses `count` lanes, in the order of the map. A `shown` lane gives way only to a lane in worse
 * trouble, or to a much busier one, so that the rows stay where they are. The `pinned` lane always
 * stays.
 */
export function chooseLanes(
  all: readonly Lane[],
  shown: readonly Lane[],
  count: number,
  pinned?: string,
): Lane[] {
  const ids = new Set(shown.map(({ id }) => id));
  const weight = (lane: Lane) => (ids.has(lane.id) ? 4 * rateOf(lane) + 2 : rateOf(lane));
  const isPinned = ({ id }: Lane) => Number(id === pinned);
  return all
    .toSorted(
      (a, b) =>
        isPinned(b) - isPinned(a) ||
        urgencyOf(b) - urgencyOf(a) ||
        weight(b) - weight(a) ||
        byUrgency(a, b),
    )
    .slice(0, count)
    .sort((a, b) => (sortKeyOf(a) < sortKeyOf(b) ? -1 : 1));
}
