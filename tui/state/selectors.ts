import { errorCatalogue, isErrorCode } from '../../proto/error-catalogue.ts';
import type { Queue } from '../../proto/http/queues.ts';
import type { Subscription } from '../../proto/http/subscriptions.ts';
import type { Topic } from '../../proto/http/topics.ts';
import type { ListedContext } from '../commands/context/contexts.ts';
import type { ViewName } from '../commands/ui/views.ts';
import type { ClusterNode, Partition } from './cluster-map.ts';
import type { ListState, Named } from './list-state.ts';
import { chosenRows } from './marks.ts';
import type { SubjectRates } from './rates-history.ts';
import { type Group, type GroupName, isGroup, isSame, type Subject } from './subject.ts';
import type { FormDialog, HeldLease, MessageRow, UiState } from './ui-state.ts';

type Lists = Pick<UiState, ViewName | 'view'>;

/** The list of this view is on the screen: nothing lies over all of it. */
export function isShown({ feed, view }: Pick<UiState, 'feed' | 'view'>, wanted: UiState['view']): boolean {
  return feed === undefined && view === wanted;
}

/** A node answers, be it that it cannot serve at the moment: in a cluster one may need others for that. */
export function isAnswering({ phase, error }: Pick<UiState['connection'], 'phase' | 'error'>): boolean {
  if (phase !== 'lost') return phase === 'live';
  const { code } = error ?? {};
  return code !== undefined && code !== 'unreachable' && isErrorCode(code) && errorCatalogue[code].status === 503;
}

/** Of what it lists there is nothing to show beside it. */
export function hasOneList(view: ViewName): view is 'users' | 'contexts' {
  return view === 'users' || view === 'contexts';
}

/** A node answers, but not to us: somebody has to log in. */
export function isLoggedOut(code: string): boolean {
  return isErrorCode(code) && errorCatalogue[code].status === 401;
}

/** What the list that is shown has selected: its name. */
export function selectedSubject(state: Lists): Subject | undefined {
  if (state.view === 'cluster' || state.view === 'home' || hasOneList(state.view)) return undefined;
  const name = state[state.view].selected;
  return name === undefined ? undefined : { kind: kindOf[state.view], name };
}

/** What the list of a view is of. */
export const nounOf = {
  home: 'queue or subscription',
  queues: 'queue',
  topics: 'topic',
  subscriptions: 'subscription',
  cluster: 'node',
  users: 'user',
  contexts: 'context',
} as const;

const kindOf = { queues: 'queue', topics: 'topic', subscriptions: 'subscription' } as const;

export function selectedGroup({ view, queues, subscriptions }: Lists): Group | undefined {
  if (view === 'queues') return asGroup('queue', selectedIn(queues));
  return view === 'subscriptions' ? asGroup('subscription', selectedIn(subscriptions)) : undefined;
}

export function selectedTopic({ view, topics }: Lists): Topic | undefined {
  return view === 'topics' ? selectedIn(topics) : undefined;
}

export function selectedNode({ view, cluster }: Lists): ClusterNode | undefined {
  return view === 'cluster' ? selectedIn(cluster) : undefined;
}

export function selectedContext({ view, contexts }: Lists): ListedContext | undefined {
  return view === 'contexts' ? selectedIn(contexts) : undefined;
}

export function selectedPartition({ map }: Pick<UiState, 'map'>): Partition | undefined {
  return map.cluster?.partitions[map.selected];
}

function selectedIn<Item extends Named>({ visible, selected }: ListState<Item>): Item | undefined {
  return visible.find(({ name }) => name === selected);
}

function asGroup(kind: GroupName['kind'], item: Queue | Subscription | undefined): Group | undefined {
  return item && { ...item, kind };
}

/** The group alone, without what it shows. */
export function groupName({ kind, name }: GroupName): GroupName {
  return { kind, name };
}

/** The group whose messages are shown. */
export function shownGroup({ messages: { of } }: Pick<UiState, 'messages'>): GroupName | undefined {
  return of !== undefined && isGroup(of) ? of : undefined;
}

/** What goes through each of the list that is shown. */
export function listedRates({ home, view, queues, subscriptions, topics }: Lists): readonly SubjectRates[] {
  switch (view) {
    case 'home':
      return home.all.map(({ group, rates }) => ({ subject: group, ...rates }));
    case 'queues':
      return queues.all.map(({ name, rates }) => ({ subject: { kind: 'queue', name }, ...rates }));
    case 'subscriptions':
      return subscriptions.all.map(({ name, rates }) => ({ subject: { kind: 'subscription', name }, ...rates }));
    case 'topics':
      return topics.all.map(({ name, inPerSecond }) => ({
        ...{ subject: { kind: 'topic', name }, inPerSecond },
        outPerSecond: 0,
      }));
    default:
      return [];
  }
}

/** Subscriptions that may get something of a topic: those whose filter begins with its name or with a wildcard. */
export function readersOf({ subscriptions }: Pick<UiState, 'subscriptions'>, topic: string): readonly Subscription[] {
  return subscriptions.all.filter(({ filter }) => {
    const [first = ''] = filter.split('/');
    return first === topic || first === '*' || first === '+' || first === '#';
  });
}

/** The message that keys act on: the one in the inspector unless it is gone, else the selected row. */
export function subjectMessage({ deadLetters, dialogs, messages }: UiState): MessageRow | undefined {
  const top = dialogs.at(-1);
  if (top?.kind === 'inspector') return top.isGone ? undefined : top.message;
  if (deadLetters !== undefined) return deadLetters.visible.find(({ id }) => id === deadLetters.selected);
  return messages.visible.find(({ id }) => id === messages.selected);
}

/** The messages that keys act on: those that are marked, else the one of `subjectMessage`. */
export function subjectMessages(state: UiState): readonly MessageRow[] {
  const only = subjectMessage(state);
  if (state.dialogs.length > 0 || state.deadLetters !== undefined) return only === undefined ? [] : [only];
  return chosenRows(state.messages);
}

/** Those of them that are leased here. */
export function subjectLeases(state: UiState): readonly HeldLease[] {
  return subjectMessages(state).flatMap(({ id }) => heldLease(state, id) ?? []);
}

/** The lease that this screen holds on a message of the selected group. */
export function heldLease({ leases, messages }: UiState, id: string): HeldLease | undefined {
  return leases.find((held) => isSame(held.group, messages.of) && held.message.id === id);
}

/** The form that would lose text if everything ended now. */
export function openFormOf({ dialogs }: UiState): FormDialog | undefined {
  return dialogs.find((dialog) => dialog.kind === 'form');
}

/** The node's clock, in ms. */
export function nodeNow({ now, clockSkewMs }: UiState): number {
  return now + clockSkewMs;
}
