import type { ContextMark } from '../client/context-mark.ts';
import type { ViewName } from '../commands/ui/views.ts';
import type { Size } from '../layout/arrange-panes.ts';
import { emptyMap } from './cluster-map.ts';
import { noConcerns } from './concerns.ts';
import { notConnected } from './connection.ts';
import { noFeeds } from './feeds.ts';
import { emptyList } from './list-state.ts';
import { noHistory } from './rates-history.ts';
import type { UiState } from './ui-state.ts';

export function initialState(given: {
  readonly size: Size;
  readonly now: number;
  readonly contextName: string;
  readonly mark?: ContextMark | undefined;
  readonly isReadOnly?: boolean | undefined;
  readonly nodeNote: string | undefined;
  readonly address: string;
  readonly startCommands?: UiState['startCommands'] | undefined;
  readonly startedHere?: 'node' | 'cluster' | undefined;
  readonly view: ViewName;
}): UiState {
  return {
    ...given,
    mark: given.mark ?? {},
    startCommands: given.startCommands ?? new Map(),
    startedHere: given.startedHere && { what: given.startedHere, context: given.contextName },
    isReadOnly: given.isReadOnly ?? false,
    clockSkewMs: 0,
    nodeName: undefined,
    connection: notConnected,
    node: undefined,
    history: noHistory,
    stamp: '',
    lastView: undefined,
    focus: 'list',
    isZoomed: false,
    zoomDepth: 0,
    home: { ...emptyList, sort: 'backlog' },
    concerns: noConcerns,
    queues: emptyList,
    ages: undefined,
    topics: emptyList,
    subscriptions: emptyList,
    cluster: emptyList,
    users: emptyList,
    contexts: emptyList,
    usersError: undefined,
    map: emptyMap,
    messages: {
      of: undefined,
      tab: 'ready',
      from: 'newest',
      search: '',
      phase: 'loading',
      error: undefined,
      fetched: [],
      more: false,
      visible: [],
      marked: new Set(),
      selected: undefined,
      top: 0,
    },
    leases: [],
    consumers: undefined,
    ...noFeeds,
    deadLetters: undefined,
    dialogs: [],
    drafts: {},
    commandsRun: [],
    pipedTo: [],
    waiting: undefined,
    typedAhead: [],
    jobs: [],
    status: undefined,
    log: [],
    refreshes: 0,
    touches: 0,
    quitAsked: false,
  };
}
