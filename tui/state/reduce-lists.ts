import type { Queue } from '../../proto/http/queues.ts';
import type { Subscription } from '../../proto/http/subscriptions.ts';
import type { Topic } from '../../proto/http/topics.ts';
import type { ListedContext } from '../commands/context/contexts.ts';
import type { ViewName } from '../commands/ui/views.ts';
import type { ClusterNode } from './cluster-map.ts';
import type { ListEvent, Weights } from './list-event.ts';
import { type Listing, type ListState, listedMax, type Named } from './list-state.ts';
import { reduceList } from './reduce-list.ts';
import { type GroupName, keyOf, type Subject } from './subject.ts';
import { type Ages, type TopGroup, topGroups, waitingIn } from './top-group.ts';
import type { UiEvent } from './ui-event.ts';
import type { UiState } from './ui-state.ts';
import type { UserAccount } from './user-account.ts';

/** What a node can order queues by, too. */
const groupWeights: Weights<Queue | Subscription> = {
  ready: ({ counts }) => counts.ready,
  leased: ({ counts }) => counts.leased,
  scheduled: ({ counts }) => counts.scheduled,
  dead: ({ counts }) => counts.dead,
  'in/s': ({ rates }) => rates.inPerSecond,
  'out/s': ({ rates }) => rates.outPerSecond,
  consumers: ({ consumers }) => consumers,
  bytes: ({ bytes }) => bytes,
};

/** The oldest first; what holds nothing has no age. */
const ageWeight =
  <Item extends Pick<Queue, 'counts' | 'name'>>(ages: Ages = new Map(), keyOf: (item: Item) => string) =>
  (item: Item): number =>
    -((waitingIn(item) === 0 ? undefined : ages.get(keyOf(item))) ?? Number.MAX_SAFE_INTEGER);

const weightsOf = (kind: GroupName['kind'], ages: Ages | undefined): Weights<Queue | Subscription> => ({
  ...groupWeights,
  age: ageWeight(ages, ({ name }) => keyOf({ kind, name })),
});

const topicWeights: Weights<Topic> = {
  kept: ({ kept }) => kept,
  bytes: ({ bytes }) => bytes,
  'in/s': ({ inPerSecond }) => inPerSecond,
};

const nodeWeights: Weights<ClusterNode> = {
  leads: ({ leads }) => leads,
  copies: ({ replicas }) => replicas,
};

const topWeights = (ages: Ages | undefined): Weights<TopGroup> => ({
  backlog: waitingIn,
  age: ageWeight(ages, ({ name }) => name),
  rate: ({ rates }) => rates.inPerSecond + rates.outPerSecond,
  dead: ({ counts }) => counts.dead,
});

/** The view in whose list a thing is. */
export const viewOf: Readonly<Record<Subject['kind'], ViewName>> = {
  queue: 'queues',
  topic: 'topics',
  subscription: 'subscriptions',
};

/** The lists of all views; moving, sorting and filtering are about the one that is shown. */
export function reduceLists(state: UiState, event: UiEvent): Pick<UiState, ViewName> {
  return {
    home: stayFirst(
      state.home,
      changed(state.home, topWeights(state.ages), ofTop(state, event) ?? ofAny(event, 'home', state.view)),
      event,
    ),
    queues: ordered(
      state.queues,
      { all: weightsOf('queue', state.ages), long: groupWeights },
      ofQueues(event) ?? ofAny(event, 'queues', state.view),
    ),
    topics: ordered(state.topics, { all: topicWeights }, ofTopics(event) ?? ofAny(event, 'topics', state.view)),
    subscriptions: ordered(
      state.subscriptions,
      { all: weightsOf('subscription', state.ages) },
      ofSubscriptions(event) ?? ofAny(event, 'subscriptions', state.view),
    ),
    users: ordered(state.users, { all: {} }, ofUsers(event) ?? ofAny(event, 'users', state.view)),
    contexts: changed(state.contexts, {}, ofContexts(event) ?? ofAny(event, 'contexts', state.view)),
    cluster: changed(state.cluster, nodeWeights, ofNodes(event) ?? ofAny(event, 'cluster', state.view)),
  };
}

/**
 * In the first view the order is what matters: who is on its first row wants to see what comes first. Elsewhere the selection
 * never goes to another thing by itself, for keys act on it.
 */
function stayFirst(before: UiState['home'], after: UiState['home'], { type }: UiEvent): UiState['home'] {
  const wasFirst = before.selected === before.visible[0]?.name;
  return type === 'list-moved' || !wasFirst ? after : { ...after, selected: after.visible[0]?.name };
}

function changed<Item extends Named>(
  list: ListState<Item>,
  weights: Weights<Item>,
  event: ListEvent<Item> | undefined,
): ListState<Item> {
  return event === undefined ? list : reduceList(list, weights, event);
}

/** Where there are more than are listed at once the node orders them, by their names or by what it can: `long`. */
function ordered<Item extends Named>(
  list: ListState<Item>,
  { all, long = {} }: { readonly all: Weights<Item>; readonly long?: Weights<Item> },
  event: ListEvent<Item> | undefined,
): ListState<Item> {
  const next = changed(list, list.part === undefined ? all : long, event);
  const isPossible = next.part === undefined || next.sort === 'name' || next.sort in long;
  return isPossible ? next : { ...next, sort: 'name' };
}

function ofAny(event: UiEvent, view: ViewName, shown: ViewName): ListEvent<never> | undefined {
  switch (event.type) {
    case 'list-moved':
      return view === shown ? { type: 'moved', by: event.by } : undefined;
    case 'end-arrived':
      return view === event.view ? { type: 'end-read', end: event.end, listing: event.listing } : undefined;
    case 'list-sorted':
      return view === shown ? { type: 'sorted' } : undefined;
    case 'list-filtered':
      return view === shown ? { type: 'filtered', filter: event.filter } : undefined;
    case 'sought':
      return view === viewOf[event.subject.kind] ? { type: 'sought', name: event.subject.name } : undefined;
    case 'deleted':
      return view === viewOf[event.subject.kind] ? { type: 'deleted', name: event.subject.name } : undefined;
    default:
      return undefined;
  }
}

function ofQueues(event: UiEvent): ListEvent<Queue> | undefined {
  switch (event.type) {
    case 'stats-arrived': {
      const { node, queues } = event.stats;
      const areAll = event.withQueues && node.queues <= listedMax;
      return areAll ? { type: 'arrived', items: queues, total: node.queues } : { type: 'counted', total: node.queues };
    }
    case 'queues-arrived':
      return listedBy(event);
    case 'queue-created':
      return { type: 'created', item: event.queue };
    case 'group-altered':
      return event.of.kind === 'queue'
        ? { type: 'changed', name: event.of.name, change: { options: event.options } }
        : undefined;
    case 'paused':
      return event.group.kind === 'queue'
        ? { type: 'changed', name: event.group.name, change: { paused: event.isPaused } }
        : undefined;
    default:
      return undefined;
  }
}

/** Made of what the node says of queues and subscriptions; what is done to one is seen with its next answer. */
function ofTop({ home, queues, subscriptions }: UiState, event: UiEvent): ListEvent<TopGroup> | undefined {
  const arrived = (items: readonly TopGroup[], total: number | undefined): ListEvent<TopGroup> => ({
    type: 'arrived',
    items,
    total,
  });
  switch (event.type) {
    case 'stats-arrived': {
      if (!event.withQueues) return undefined;
      const { node, queues: listed } = event.stats;
      return arrived(
        topGroups(listed, subscriptions.all),
        node.queues + (subscriptions.total ?? subscriptions.all.length),
      );
    }
    case 'subscriptions-arrived': {
      if (!home.known) return undefined;
      const { items, total } = event.listing;
      const others = home.all.filter(({ group }) => group.kind === 'queue');
      return arrived([...others, ...topGroups([], items)], (queues.total ?? 0) + total);
    }
    case 'ages-arrived':
      return arrived(home.all, home.total);
    default:
      return undefined;
  }
}

function ofTopics(event: UiEvent): ListEvent<Topic> | undefined {
  switch (event.type) {
    case 'topics-arrived':
      return listedBy(event);
    case 'topic-created':
      return { type: 'created', item: event.topic };
    case 'topic-altered':
      return { type: 'changed', name: event.topic.name, change: event.topic };
    default:
      return undefined;
  }
}

function ofSubscriptions(event: UiEvent): ListEvent<Subscription> | undefined {
  switch (event.type) {
    case 'subscriptions-arrived':
      return listedBy(event);
    case 'subscribed':
      return { type: 'created', item: event.subscription };
    case 'group-altered':
      return event.of.kind === 'subscription'
        ? { type: 'changed', name: event.of.name, change: { options: event.options } }
        : undefined;
    case 'paused':
      return event.group.kind === 'subscription'
        ? { type: 'changed', name: event.group.name, change: { paused: event.isPaused } }
        : undefined;
    default:
      return undefined;
  }
}

function ofUsers(event: UiEvent): ListEvent<UserAccount> | undefined {
  switch (event.type) {
    case 'users-arrived':
      return listedBy(event);
    case 'user-changed':
      return { type: 'created', item: event.user };
    default:
      return undefined;
  }
}

function ofContexts(event: UiEvent): ListEvent<ListedContext> | undefined {
  switch (event.type) {
    case 'contexts-arrived':
      return { type: 'arrived', items: event.contexts, total: event.contexts.length };
    case 'context-added':
      return { type: 'created', item: event.context };
    case 'context-removed':
      return { type: 'deleted', name: event.name };
    default:
      return undefined;
  }
}

function ofNodes(event: UiEvent): ListEvent<ClusterNode> | undefined {
  switch (event.type) {
    case 'cluster-arrived':
      return { type: 'arrived', items: event.cluster.nodes, total: event.cluster.nodes.length };
    case 'drained':
      return { type: 'changed', name: event.node, change: { draining: event.isDraining } };
    default:
      return undefined;
  }
}

function listedBy<Item>({ listing, wish }: { readonly listing: Listing<Item>; readonly wish: number }) {
  return { type: 'listed', listing, wish } as const;
}
