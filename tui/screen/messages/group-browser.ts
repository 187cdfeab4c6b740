import { filtersOf, filtersText } from '../../../proto/shared/text/topics/subscription-filters.ts';
import type { BrowseState, Queue, Subscription } from '../../client/client.ts';
import { commaCountText, thousandsText, zoneSuffix } from '../../text/number-text.ts';
import { advisedPostpone, advisedRetry } from '../diagnosis/advised-actions.ts';
import { countToken } from '../diagnosis/verdict-style.ts';
import { askIfProtected } from '../dialogs/question-dialog.ts';
import type { ScreenAction } from '../page.ts';
import { commandAction } from '../run-command-form.ts';
import type { Screen } from '../screen.ts';
import { openDeadLetters } from './dead-letters.ts';
import { feedAction, subscriptionSource } from './feed-page.ts';
import { type HeldLeases, heldLeasesOf } from './held-leases.ts';
import { requireMayConsume } from './live-consume-page.ts';
import { isFlowing, LiveMessages } from './live-messages.ts';
import { preciseTime } from './message-history.ts';
import { MessageList, messageColumns, messageTabs, type ParentList } from './message-list.ts';
import { MessageLoader } from './message-loader.ts';
import {
  delayedCount,
  type GroupName,
  groupClient,
  isLeaderless,
  type ShownMessage,
} from './message-model.ts';
import { postponeAction } from './postpone-actions.ts';
import {
  deleteMatchesAction,
  editAction,
  idsOf,
  redriveMany,
  redriveMatchesAction,
  repairActions,
  takeBackAction,
  targetsOf,
} from './repair-actions.ts';

/** A state of messages, or `live` for the messages that pass through. */
type GroupTab = BrowseState | 'retrying' | 'postponed' | 'live' | 'finished';
type Counts = Partial<Record<GroupTab, number | undefined>>;

const isPostponed = {
  title: 'postponed',
  text: ({ postponed }: ShownMessage) => (postponed ? 'yes' : ''),
};

const noMessages = { value: [] };

/** The messages of the selected queue or subscription, with a tab for each state. */
export class GroupBrowser {
  readonly pane: MessageList;
  readonly #screen: Screen;
  readonly #noun: GroupName['noun'];
  readonly #parent: ParentList<Queue | Subscription>;
  readonly #leases: HeldLeases;
  readonly #loader: MessageLoader;
  /**
   * The user's choice of tab. `received` is the leased tab for as long as the user holds a lease.
   */
  #choice: { readonly name: string; readonly tab: GroupTab | 'received' } | undefined;
  /** The tab that is open while the user has chosen none. */
  #suggested: { readonly name: string; readonly tab: GroupTab } | undefined;
  readonly #passing: LiveMessages;
  /** Whether the user has moved the cursor from the newest row, which stops the live tab. */
  #hasMoved = false;

  constructor(screen: Screen, noun: GroupName['noun'], parent: ParentList<Queue | Subscription>) {
    this.#screen = screen;
    this.#noun = noun;
    this.#parent = parent;
    this.#leases = screen.keep(heldLeasesOf);
    this.#loader = new MessageLoader(screen);
    this.#passing = new LiveMessages(screen);
    const { age, left, consumer, due, cause, error, attempts, address, end } =
      messageColumns(screen);
    const columns = {
      live: [
        {
          title: `time${zoneSuffix()}`,
          text: ({ publishedAt }: ShownMessage) => preciseTime(publishedAt),
        },
      ],
      ready: [age, attempts],
      leased: [left, consumer, attempts],
      retrying: [{ ...due, title: 'next in' }, { ...attempts, drop: undefined }, error],
      scheduled: [due, attempts, ...(this.#parent.selected?.postponed ? [isPostponed] : [])],
      postponed: [age, { ...due, title: 'due within' }, attempts],
      finished: [age, end],
      dead: [age, cause, attempts],
    };
    this.pane = new MessageList(screen, {
      title: (width) => this.#tabs().title(width),
      noun: 'message',
      canMark: () => this.#isRepairable,
      loader: this.#loader,
      parent,
      source: () => this.#group.name,
      scope: () => `${this.#group.name} ${this.#tab}`,
      rows: (query) => this.#read(query),
      total: () =>
        this.pane.search === '' && this.#loader.hasMore ? this.#counts[this.#tab] : undefined,
      follows: () =>
        this.pane.hasFocus && (this.#tab !== 'live' || this.#hasMoved) ? undefined : 'first',
      onMove: (by) => {
        this.#hasMoved = this.#tab === 'live' && by !== -Infinity;
      },
      streamHint: () => this.#liveHint,
      columns: () => [...columns[this.#tab], ...(noun === 'sub' ? [{ ...address, drop: 1 }] : [])],
      empty: () => emptyTexts(parent.selected, this.#tab, this.#counts),
      actions: (messages, onDone) => this.#actionsOn(messages, onDone),
    });
  }

  /** The actions that also work while the list of queues or subscriptions has the focus. */
  actions(): ScreenAction[] {
    const screen = this.#screen;
    const group = this.#group;
    const { noun } = group;
    const selected = this.#parent.selected;
    const { marked } = this.pane;
    const toSettle = marked.length > 0 ? marked : this.#leases.of(group).slice(0, 1);
    const actions: ScreenAction[] = [
      this.#retry(marked),
      ...(this.pane.hasFocus ? [] : this.#leases.actions(group, toSettle)),
      sendAction(screen, group),
      { ...receiveAction(screen, group, selected, (id) => this.#showReceived(id)), inFooter: true },
      // A search limits `M` also while the list of queues has the focus.
      ...this.#matchActions().filter(({ key }) => key === 'redriveAll'),
      ...watchActions(screen, noun, selected),
      ...this.#tabs().actions.map((action) => ({
        ...action,
        inFooter: action.inFooter && this.pane.hasFocus,
      })),
    ];
    const refusal = noSelectionText(noun);
    return selected === undefined ? actions.map((action) => ({ ...action, refusal })) : actions;
  }

  get #group(): GroupName {
    return { noun: this.#noun, name: this.#parent.selected?.name ?? '' };
  }

  /** Whether the tab's messages are known to be in the queue or subscription still. */
  get #isRepairable(): boolean {
    return this.#tab !== 'live' && this.#tab !== 'finished';
  }

  /** The actions on all messages that match the tab's search, loaded or not. */
  #matchActions(): ScreenAction[] {
    const screen = this.#screen;
    const { search } = this.pane;
    const redrive = redriveMany(this.#group, `the dead letters with ${search}`, { search });
    const hidesRetrying = this.#tab === 'scheduled' && Boolean(this.#counts.retrying);
    const onKey = { key: 'redriveAll', label: 'redrive matches', inFooter: true } as const;
    return [
      ...(this.#tab === 'dead' && search
        ? [redriveMatchesAction(screen, this.#group, search, { ...redrive, ...onKey })]
        : []),
      deleteMatchesAction(
        screen,
        this.#group,
        this.#tab,
        search && hidesRetrying ? `${search} attempts:0` : search,
      ),
      search
        ? postponeAction(screen, this.#group, { search })
        : advisedPostpone(screen, this.#group, this.#parent.selected),
    ];
  }

  /** The actions of the list and of the inspector. Only the inspector passes `onDone`. */
  #actionsOn(messages: readonly ShownMessage[], onDone?: () => void): ScreenAction[] {
    const screen = this.#screen;
    const group = this.#group;
    if (!this.#isRepairable) {
      return [editAction(screen, messages, group)];
    }
    const isHeldByOthers =
      messages.length > 0 && messages.every(({ state, lease }) => state === 'leased' && !lease);
    return [
      this.#retry(onDone ? messages : this.pane.marked, onDone),
      ...this.#leases.actions(group, messages, onDone),
      ...(isHeldByOthers ? [takeBackAction(screen, group, messages)] : []),
      ...repairActions(screen, group, messages, { onDone }).toSpliced(
        1,
        0,
        ...(onDone ? [] : this.#matchActions()),
      ),
    ];
  }

  /**
   * The action that retries these messages now. Without any, it retries all, or all that match the
   * tab's search.
   */
  #retry(messages: readonly ShownMessage[], onDone = () => this.pane.unmarkAll()): ScreenAction {
    const isOpen = this.#tab === 'retrying';
    const search = isOpen && messages.length === 0 ? this.pane.search : '';
    if (messages.length === 0 && search === '') {
      return advisedRetry(this.#screen, this.#group, this.#parent.selected);
    }

    const { noun, name } = this.#group;
    return commandAction(this.#screen, {
      command: `${noun} retry`,
      key: 'retry',
      label: `retry ${search ? 'matches' : thousandsText(messages.length)} now`,
      inFooter: true,
      targets: targetsOf(messages),
      values: { name, id: idsOf(messages), search },
      refusal: isOpen
        ? !this.#counts.retrying && `No message of ${name} waits for a retry.`
        : 'Only messages of the tab "retrying" can be retried.',
      onDone: () => onDone(),
    });
  }

  /**
   * The counts of the tabs, in their order. The tab `postponed` exists only while it has messages or
   * is open.
   */
  get #counts(): Counts {
    const { selected } = this.#parent;
    const known = selected && !isLeaderless(selected) ? selected : undefined;
    const { ready, leased, dead } = known?.counts ?? {};
    const scheduled = known && delayedCount(known);
    const retrying = known?.retrying !== undefined && { retrying: known.retrying };
    const hasPostponed = Boolean(known?.postponed) || this.#choice?.tab === 'postponed';
    const postponed = hasPostponed && { postponed: known && (known.postponed ?? 0) };
    // The history decides how many finished messages are left, so they have no count.
    return { ready, leased, ...retrying, scheduled, ...postponed, finished: undefined, dead };
  }

  get #liveHint(): string | undefined {
    if (this.#tab !== 'live') {
      return undefined;
    }
    if (this.#hasMoved) {
      return 'paused, g follows again';
    }
    return this.#passing.isSample ? 'a sample; f shows all' : 'as they pass through';
  }

  /**
   * Chooses the most useful tab. The choice stays while the user is in the list, or has searched or
   * marked rows.
   */
  #suggest(): GroupTab {
    const { selected } = this.#parent;
    if (selected === undefined) {
      return 'ready';
    }
    const { name } = selected;
    const last = this.#suggested?.name === name ? this.#suggested.tab : undefined;
    const tab = this.#mostUsefulTab(selected, last);
    if (last && (last === tab || this.pane.search || this.pane.hasMarks || this.pane.hasFocus)) {
      return last;
    }
    this.#suggested = { name, tab };
    return tab;
  }

  #mostUsefulTab(group: Queue | Subscription, last: GroupTab | undefined): GroupTab {
    const { name, why = [], retrying } = group;
    const isFailing =
      last === 'retrying' ||
      why.some(({ cause }) => cause === 'failing' || cause === 'blocked_key');
    if (isFailing && retrying) {
      return 'retrying';
    }
    if (why.some(({ cause }) => cause === 'held_too_long')) {
      return 'leased';
    }
    if (isFlowing(group, last === 'live' ? 5 : 2) && this.#passing.refused !== name) {
      return 'live';
    }
    return why.some(({ facts }) => facts.runnable && !facts.ready) ? 'postponed' : 'ready';
  }

  get #tab(): GroupTab {
    const group = this.#group;
    if (this.#choice?.name !== group.name) {
      this.#choice = undefined;
    }
    const tab = this.#choice?.tab ?? this.#suggest();
    if (tab !== 'received') {
      return tab;
    }
    return this.#leases.of(group).length > 0 ? 'leased' : 'ready';
  }

  #tabs() {
    const { selected } = this.#parent;
    const hasLive = this.#tab === 'live' || (selected !== undefined && isFlowing(selected, 5));
    const why = selected?.why ?? [];
    return messageTabs<GroupTab>(
      { ...(hasLive && { live: undefined }), ...this.#counts },
      this.#tab,
      (tab) => {
        this.#choice = { name: this.#group.name, tab };
      },
      { retrying: countToken(why, 'retrying'), dead: countToken(why, 'dead') },
    );
  }

  #read({ search, wanted }: { readonly search: string; readonly wanted: number }) {
    if (this.#parent.selected === undefined) {
      return noMessages;
    }
    const { counts, rates } = this.#parent.selected;
    const group = this.#group;
    const state = this.#tab;
    this.#hasMoved &&= state === 'live' && this.pane.hasFocus;
    if (state === 'live') {
      return this.#passing.read(group, rates.inPerSecond, search, this.#hasMoved);
    }
    if (state === 'finished') {
      return this.#readFinished(counts, { search, wanted });
    }
    // The node lists retrying messages as scheduled, too. They have had an attempt.
    const hidesRetrying = state === 'scheduled' && Boolean(this.#counts.retrying);
    if (hidesRetrying && this.#counts.scheduled === 0) {
      return noMessages;
    }
    const arrange = (listed: ShownMessage[], isComplete: boolean) =>
      this.#leases.merge(group, listed, isComplete || search !== '');
    return this.#loader.read({
      key: `${group.noun} ${group.name} ${state}`,
      search,
      wanted,
      total: this.#counts[state] ?? 0,
      page: (query, call) => groupClient(this.#screen, group).browse({ ...query, state }, call),
      ...(hidesRetrying && {
        isListed: ({ attempts, postponed }) => !attempts || postponed === true,
      }),
      // Extending a lease, or an attempt that fails again, changes no count. So these tabs have no
      // version.
      ...(state === 'leased' && { arrange }),
      ...(state !== 'leased' && state !== 'retrying' && { version: Object.values(counts).join() }),
    });
  }

  #readFinished(
    { acked, expired, dropped }: Queue['counts'],
    query: { search: string; wanted: number },
  ) {
    const group = this.#group;
    const total = acked + expired + dropped;
    if (total === 0) {
      return noMessages;
    }
    return this.#loader.read({
      ...query,
      key: `${group.noun} ${group.name} finished`,
      total,
      version: String(total),
      page: (paging, call) => groupClient(this.#screen, group).finished(paging, call),
    });
  }

  #showReceived(id: string): void {
    this.#choice = { name: this.#group.name, tab: 'received' };
    this.pane.select(id);
  }
}

/** The action that receives one message. Without `show`, the status line has its payload. */
export function receiveAction(
  screen: Screen,
  group: GroupName,
  selected: Queue | Subscription | undefined,
  show?: (id: string) => void,
): ScreenAction {
  const { noun, name } = group;
  // False drops an ack that was typed ahead, so that it does not hit another message.
  const run = async (signal: AbortSignal): Promise<boolean> => {
    const id = await screen.keep(heldLeasesOf).receive(group, signal, show === undefined);
    if (id !== undefined) {
      show?.(id);
    }
    return id !== undefined;
  };
  const change = { label: 'Receive', text: `Take a message of ${name} from its consumers?`, run };
  return {
    key: 'receive',
    label: 'receive',
    name: `${noun} receive`,
    changes: true,
    refusal:
      selected === undefined
        ? noSelectionText(noun)
        : selected.paused &&
          `${name} is paused, ${thousandsText(selected.counts.ready)} waiting. Z resumes.`,
    async run(signal) {
      // The broker would report repeated refusals as the incident of a program.
      if (selected?.foreign) {
        await requireMayConsume(screen, group, signal);
      }
      return askIfProtected(screen, change, signal);
    },
  };
}

const noSelectionText = (noun: GroupName['noun']): string =>
  `No ${noun === 'sub' ? 'subscription' : noun} is selected.`;

export function sendAction(screen: Screen, { noun, name }: GroupName): ScreenAction {
  return commandAction(screen, {
    command: 'queue send',
    ...(noun === 'sub' && {
      name: 'send',
      refusal: 'A subscription gets its messages from topics. Publish there.',
    }),
    key: 'send',
    label: 'send',
    inFooter: true,
    values: { queue: name },
    form: { title: `Send to ${name}` },
  });
}

/** The actions that lead to a group's dead letters and to its feed. */
export function watchActions(
  screen: Screen,
  noun: GroupName['noun'],
  selected: Queue | Subscription | undefined,
): ScreenAction[] {
  const name = selected?.name ?? '';
  const dead = selected?.counts.dead ?? 0;
  return [
    {
      key: 'deadLetters',
      label: 'dead letters',
      name: 'dead letters (dlq)',
      inFooter: dead > 0,
      run: () => openDeadLetters(screen, noun, name),
    },
    commandAction(screen, {
      ...redriveMany({ noun, name }, commaCountText(dead, 'dead letter')),
      key: 'redriveAll',
      refusal: dead === 0 && `${name} has no dead letters.`,
    }),
    feedAction(
      screen,
      selected && 'filter' in selected ? subscriptionSource(selected) : { queue: name },
    ),
  ];
}

function emptyTexts(
  group: Queue | Subscription | undefined,
  tab: GroupTab,
  counts: Counts,
): string[] {
  if (group === undefined) {
    return ['The messages of the selected row appear here.'];
  }
  const { options } = group;
  const texts = {
    live: ['Messages appear here as they pass through. Watching does not take them.'],
    retrying: [
      'No message waits for a retry.',
      'A message that failed waits here until its next attempt.',
    ],
    ready: [
      'No message is ready.',
      'filter' in group
        ? `Messages that are published to ${filtersText(filtersOf(group))} arrive here.`
        : 'p  send one',
      ...(counts.dead ? [`D  repair ${commaCountText(counts.dead, 'dead letter')}`] : []),
    ],
    leased: ['No message is leased.', 'r  receive one'],
    scheduled: counts.scheduled
      ? ['Too many retrying messages come first.', '/  search for a scheduled one']
      : ['No message is scheduled.', 'A message with a delay waits here until it is due.'],
    postponed: ['No message is postponed.', 'P  make the matches of a search wait'],
    finished: [
      'No finished message is in the history.',
      'Acked, expired and dropped messages appear here.',
    ],
    dead: [
      'No dead letters.',
      `A message becomes a dead letter if it is rejected or fails ${commaCountText(options.maxAttempts, 'time')}.`,
    ],
  };
  const others = (['ready', 'leased', 'retrying', 'scheduled', 'postponed'] as const).filter(
    (state) => state !== tab && counts[state],
  );
  const elsewhere = others.map((state) => `${thousandsText(counts[state]!)} ${state}`).join(', ');
  return [...texts[tab], ...(elsewhere ? [`→  see ${elsewhere}`] : [])];
}
