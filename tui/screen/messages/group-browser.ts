import type { BrowseState, Queue, Subscription } from '../../client/client.ts';
import type { Action } from '../page.ts';
import { verbAction } from '../run-verb.ts';
import type { Screen } from '../screen.ts';
import { counted, formatCount } from '../terminal/numbers.ts';
import { openDeadLetters } from './dead-letters.ts';
import { feedAction } from './feed.ts';
import { Leases } from './leases.ts';
import { Loader } from './loader.ts';
import { type Group, groupClient, isLeaderless, type Message } from './message.ts';
import { MessageList, messageColumns, messageTabs, type ParentList } from './message-list.ts';
import { redriveMany, repairActions } from './repair.ts';

const noMessages = { value: [] };

/** The messages of the selected queue or subscription, with a tab for each state. */
export class GroupBrowser {
  readonly pane: MessageList;
  readonly #screen: Screen;
  readonly #noun: Group['noun'];
  readonly #parent: ParentList<Queue | Subscription>;
  readonly #leases: Leases;
  readonly #loader: Loader;
  /** The user's choice of tab. `received` is the leased tab for as long as the user holds a lease. */
  #choice: { readonly name: string; readonly tab: BrowseState | 'received' } | undefined;

  constructor(screen: Screen, noun: Group['noun'], parent: ParentList<Queue | Subscription>) {
    this.#screen = screen;
    this.#noun = noun;
    this.#parent = parent;
    this.#leases = new Leases(screen);
    this.#loader = new Loader(screen);
    const { age, left, consumer, due, cause, tries, address } = messageColumns(screen);
    const columns = { ready: [age], leased: [left, consumer], scheduled: [due], dead: [age, cause] };
    this.pane = new MessageList(screen, {
      title: (width) => this.#tabs().title(width),
      noun: 'message',
      canMark: true,
      loader: this.#loader,
      parent,
      scope: () => `${this.#group.name} ${this.#tab}`,
      rows: (query) => this.#read(query),
      total: () => (this.pane.search === '' && this.#loader.hasMore ? parent.selected?.counts[this.#tab] : undefined),
      follows: () => (this.pane.hasFocus ? undefined : 'first'),
      columns: () => [...columns[this.#tab], tries, ...(noun === 'sub' ? [{ ...address, drop: 1 }] : [])],
      empty: () => emptyTexts(parent.selected, this.#tab),
      actions: (messages, onDone) => [
        ...this.#leases.actions(this.#group, messages, onDone),
        ...repairActions(screen, this.#group, messages, { onDone }),
      ],
    });
  }

  /** The actions that also work while the list of queues or subscriptions has the focus. */
  actions(): Action[] {
    const screen = this.#screen;
    const group = this.#group;
    const { noun, name } = group;
    const selected = this.#parent.selected;
    const dead = selected?.counts.dead ?? 0;
    const ifNoneDead = dead === 0 && `${name} has no dead letters.`;
    const actions: Action[] = [
      ...(this.pane.hasFocus ? [] : this.#leases.actions(group, this.#leases.of(group).slice(0, 1))),
      verbAction(screen, {
        verb: 'queue send',
        ...(noun === 'sub' && {
          name: 'send',
          refusal: 'A subscription gets its messages from topics. Publish there.',
        }),
        key: 'send',
        label: 'send',
        inFooter: true,
        values: { queue: name },
        form: { title: `Send to ${name}` },
      }),
      {
        key: 'receive',
        label: 'receive',
        name: `${noun} receive`,
        inFooter: true,
        changes: true,
        refusal: selected?.paused && `${name} is paused, ${formatCount(selected.counts.ready)} waiting. Z resumes.`,
        run: (signal) => this.#receive(signal),
      },
      {
        key: 'deadLetters',
        label: 'dead letters',
        name: 'dead letters (dlq)',
        inFooter: dead > 0,
        run: () => openDeadLetters(screen, noun, name),
      },
      verbAction(screen, {
        ...redriveMany(group, counted(dead, 'dead letter')),
        key: 'redriveAll',
        refusal: ifNoneDead,
      }),
      feedAction(screen, selected && 'filter' in selected ? { filter: selected.filter } : { queue: name }),
      ...this.#tabs().actions.map((action) => ({ ...action, inFooter: action.inFooter && this.pane.hasFocus })),
    ];
    const refusal = `No ${noun === 'sub' ? 'subscription' : noun} is selected.`;
    return selected === undefined ? actions.map((action) => ({ ...action, refusal })) : actions;
  }

  get #group(): Group {
    return { noun: this.#noun, name: this.#parent.selected?.name ?? '' };
  }

  get #tab(): BrowseState {
    const group = this.#group;
    if (this.#choice?.name !== group.name) this.#choice = undefined;
    const tab = this.#choice?.tab ?? 'ready';
    if (tab !== 'received') return tab;
    return this.#leases.of(group).length > 0 ? 'leased' : 'ready';
  }

  #tabs() {
    const { selected } = this.#parent;
    const { ready, leased, scheduled, dead } = (selected && !isLeaderless(selected) && selected.counts) || {};
    return messageTabs({ ready, leased, scheduled, dead }, this.#tab, (tab) => {
      this.#choice = { name: this.#group.name, tab };
    });
  }

  #read({ search, wanted }: { readonly search: string; readonly wanted: number }) {
    const counts = this.#parent.selected?.counts;
    if (counts === undefined) return noMessages;
    const group = this.#group;
    const state = this.#tab;
    const arrange = (listed: Message[], isComplete: boolean) =>
      this.#leases.merge(group, listed, isComplete || search !== '');
    return this.#loader.read({
      key: `${group.noun} ${group.name} ${state}`,
      search,
      wanted,
      total: counts[state],
      page: (query, call) => groupClient(this.#screen, group).browse({ ...query, state }, call),
      // Extending a lease changes no count, so leases have no version.
      ...(state === 'leased' ? { arrange } : { version: Object.values(counts).join() }),
    });
  }

  /** Returns false if nothing came, so that an ack which was typed ahead does not hit another message. */
  async #receive(signal: AbortSignal): Promise<boolean> {
    const group = this.#group;
    const id = await this.#leases.receive(group, signal);
    if (id === undefined) return false;
    this.#choice = { name: group.name, tab: 'received' };
    this.pane.select(id);
    return true;
  }
}

function emptyTexts(group: Queue | Subscription | undefined, tab: BrowseState): string[] {
  if (group === undefined) return ['The messages of the selected row appear here.'];
  const { counts, options } = group;
  const texts = {
    ready: [
      'No message is ready.',
      'filter' in group ? `Messages that are published to ${group.filter} arrive here.` : 'p  send one',
      ...(counts.dead > 0 ? [`D  repair ${counted(counts.dead, 'dead letter')}`] : []),
    ],
    leased: ['No message is leased.', 'r  receive one'],
    scheduled: ['No message is scheduled.', 'A message with a delay waits here until it is due.'],
    dead: [
      'No dead letters.',
      `A message ends here if it is rejected or fails ${counted(options.maxAttempts, 'time')}.`,
    ],
  };
  const others = (['ready', 'leased', 'scheduled'] as const).filter((state) => state !== tab && counts[state] > 0);
  const elsewhere = others.map((state) => `${formatCount(counts[state])} ${state}`).join(', ');
  return [...texts[tab], ...(elsewhere ? [`→  see ${elsewhere}`] : [])];
}
