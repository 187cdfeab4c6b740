import type { Topic } from '../../client/client.ts';
import { thousandsText } from '../../text/number-text.ts';
import { formField, openForm } from '../dialogs/form.ts';
import { topicPathField } from '../dialogs/topic-path-field.ts';
import type { ScreenAction } from '../page.ts';
import { type CommandFormOptions, commandAction } from '../run-command-form.ts';
import type { Screen } from '../screen.ts';
import { feedAction, pathColumn } from './feed-page.ts';
import { MessageList, messageColumns, messageTabs, type ParentList } from './message-list.ts';
import { MessageLoader } from './message-loader.ts';
import { messageMatcher, toMessage } from './message-model.ts';
import { editAction } from './repair-actions.ts';

type TopicTab = 'newest' | 'oldest' | 'retained' | `from ${string}`;

const noMessages = { value: [] };

/**
 * The action that publishes to the topic of an address. Without one, its form asks for the topic
 * too.
 */
export function publishAction(
  screen: Screen,
  address: string,
  start: Pick<CommandFormOptions, 'values' | 'focus'> = {},
): ScreenAction {
  const path = topicPathField('address', address);
  const form =
    address === ''
      ? { title: 'Publish' }
      : { title: `Publish to ${path.topic}`, path, focus: 'payload', ...start };
  return commandAction(screen, {
    command: 'topic publish',
    key: 'send',
    label: 'publish',
    inFooter: true,
    form,
  });
}

/**
 * The history of the selected topic, from either end or from an offset, and its retained messages.
 */
export class TopicBrowser {
  readonly pane: MessageList;
  readonly #screen: Screen;
  readonly #parent: ParentList<Topic>;
  readonly #loader: MessageLoader;
  #choice: { readonly name: string; readonly tab: TopicTab } | undefined;

  constructor(screen: Screen, parent: ParentList<Topic>) {
    this.#screen = screen;
    this.#parent = parent;
    this.#loader = new MessageLoader(screen);
    this.pane = new MessageList(screen, {
      title: (width) => this.#tabs().title(width),
      noun: 'message',
      loader: this.#loader,
      parent,
      source: () => this.#name,
      scope: () => `${this.#name} ${this.#tab}`,
      rows: (query) => this.#read(query),
      total: () =>
        this.pane.search === '' && !this.#tab.startsWith('from') ? this.#total : undefined,
      follows: () => (this.pane.hasFocus ? undefined : 'first'),
      columns: () => [messageColumns(screen).age, pathColumn(screen)],
      empty: () =>
        parent.selected === undefined
          ? ['The messages of the selected row appear here.']
          : [this.#emptyText, 'p  publish one', 'S  subscribe'],
      actions: (messages) => [editAction(screen, messages)],
    });
  }

  /** The actions that also work while the list of topics has the focus. */
  actions(): ScreenAction[] {
    const name = this.#name;
    return [
      publishAction(this.#screen, name),
      feedAction(this.#screen, { filter: `${name}/#` }),
      { label: 'read from an offset', name: 'topic read', run: () => this.#askStart() },
      ...this.#tabs().actions.map((action) => ({
        ...action,
        inFooter: action.inFooter && this.pane.hasFocus,
      })),
    ].map((action) => ({ ...action, refusal: name === '' && 'No topic is selected.' }));
  }

  get #name(): string {
    return this.#parent.selected?.name ?? '';
  }

  get #tab(): TopicTab {
    if (this.#choice?.name !== this.#name) {
      this.#choice = undefined;
    }
    return this.#choice?.tab ?? 'newest';
  }

  get #total(): number {
    return this.#parent.selected?.[this.#tab === 'retained' ? 'retained' : 'kept'] ?? 0;
  }

  /** The sentence for an empty tab. A grant may cover only some addresses of the topic. */
  get #emptyText(): string {
    return this.#total === 0 || this.#tab.startsWith('from')
      ? 'No messages here.'
      : `No messages that you may read. The topic has ${thousandsText(this.#total)}.`;
  }

  #tabs() {
    const retained = this.#parent.selected?.retained;
    // The node searches only from the oldest message on.
    const open = this.#tab === 'newest' && this.pane.search !== '' ? 'oldest' : this.#tab;
    const counts = {
      newest: undefined,
      oldest: undefined,
      [open]: undefined,
      ...(retained ? { retained } : {}),
    };
    return messageTabs<TopicTab>(counts, open, (tab) => {
      this.pane.search = '';
      this.#choice = { name: this.#name, tab };
    });
  }

  #read({ search, wanted }: { readonly search: string; readonly wanted: number }) {
    const topic = this.#parent.selected;
    if (topic === undefined) {
      return noMessages;
    }
    const { topics } = this.#screen.client;
    const { name, accepted, kept } = topic;
    const tab = this.#tab;
    const [, from] = tab.split('from ');
    const start =
      tab === 'newest' && search === '' ? ({ order: 'newest' } as const) : from && { from };
    return this.#loader.read({
      key: `topic ${name} ${tab}`,
      search,
      wanted,
      total: this.#total,
      version: `${accepted} ${kept} ${topic.retained}`,
      ...(tab === 'newest' && { pageToSave: (query, call) => topics.read(name, query, call) }),
      page: async (query, call) => {
        if (tab !== 'retained') {
          return await topics.read(
            name,
            { ...query, ...(query.cursor === undefined && start) },
            call,
          );
        }
        const { search: _, ...paging } = query;
        const matches = messageMatcher(search, this.#screen.connection.now());
        const page = await topics.latest({ ...paging, filter: `${name}/#` }, call);
        const messages = page.messages.filter((json) => matches(toMessage(json)));
        return { ...page, messages, looked: page.messages.length };
      },
    });
  }

  #askStart(): void {
    const name = this.#name;
    openForm(this.#screen, {
      title: `Read ${name}`,
      fields: [
        formField(
          'from',
          'From',
          'An offset, such as 120 for the message 7-120, or a time: 2030-01-31T12:00:00Z',
        ),
      ],
      submit: async (values, signal) => {
        const from = values.from!.trim();
        // The node checks the value, so that a mistake shows in the form.
        await this.#screen.client.topics.read(name, { from, limit: 1 }, { signal });
        this.#choice = { name, tab: `from ${from}` };
      },
    });
  }
}
