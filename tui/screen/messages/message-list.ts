import { reasonText } from '../../commands/message/event-text.ts';
import { bytesText } from '../../commands/print/units.ts';
import { type Column, countText } from '../lists/columns.ts';
import { List, type ListSpec } from '../lists/list.ts';
import { underlined } from '../lists/search.ts';
import type { Action } from '../page.ts';
import type { Screen } from '../screen.ts';
import type { Box, Size } from '../terminal/box.ts';
import { clickable, type Line, lineWidth, span } from '../terminal/line.ts';
import { formatAge, formatCount, formatLeft, formatShort, formatTime } from '../terminal/numbers.ts';
import { type MessageActions, openInspector, payloadActions } from './inspector.ts';
import type { Loader } from './loader.ts';
import { keyOrderText, type Message, triesOf } from './message.ts';
import { previewLines, summaryOf } from './payload.ts';

/** The list of queues, subscriptions or topics whose selected row has the messages. */
export type ParentList<Row> = Pick<List<Row>, 'selected' | 'isLoading'>;

interface MessageListSpec extends Omit<Extract<ListSpec<Message>, { rows: unknown }>, 'id' | 'columns' | 'actions'> {
  readonly loader?: Loader;
  readonly parent?: ParentList<unknown>;
  /** The columns between the id and the key. */
  columns(): readonly Column<Message>[];
  readonly actions: MessageActions;
}

/** A list of messages, with the payload of the selected one below it. */
export class MessageList extends List<Message> {
  readonly #screen: Screen;
  readonly #spec: MessageListSpec;
  /** The number of rows when the user asked for the last one, until the rest has arrived. */
  #rowsBeforeJump: number | undefined;

  constructor(screen: Screen, spec: MessageListSpec) {
    super(screen, {
      searchHint: 'words  !word  key:order-*  header.NAME:value  after:2h',
      ...spec,
      id: ({ id }) => id,
      rows: (query) => spec.rows(this.#rowsBeforeJump === undefined ? query : { ...query, wanted: Infinity }),
      columns: () => [
        { title: 'id', text: ({ id }) => id },
        ...spec.columns(),
        ...optionalColumns.filter(({ text }) => this.rows.some(text)),
        { title: 'size', align: 'right', drop: 4, text: ({ bytes }) => bytesText(bytes.length), token: () => 'muted' },
        { title: 'payload', cut: 'end', minWidth: 24, text: summaryOf },
      ],
      actions: (message) => this.#actionsOn(message),
    });
    this.#screen = screen;
    this.#spec = spec;
  }

  /** Whether the list has the focus within its view. A dialog over the view does not change that. */
  get hasFocus(): boolean {
    return this.#screen.focused(this.#screen.pages[0]) === this;
  }

  /** While the parent list loads, these may still be the messages of its previous row. */
  override isLoading(): boolean {
    return super.isLoading() || this.#spec.parent?.isLoading() === true;
  }

  override actions(): Action[] {
    const actions = super.actions();
    return this.#spec.parent?.isLoading() ? actions.map((action) => ({ ...action, isInstant: false })) : actions;
  }

  override move(by: number): void {
    super.move(by);
    this.#rowsBeforeJump = by === Infinity && this.#spec.loader?.hasMore ? this.rows.length : undefined;
  }

  override draw({ width, height }: Size, isFocused: boolean): Box {
    if (this.#rowsBeforeJump !== undefined && this.rows.length !== this.#rowsBeforeJump) {
      if (this.rows.length > this.#rowsBeforeJump) super.move(Infinity);
      this.#rowsBeforeJump = undefined;
    }
    const { selected, rows, search } = this;

    const hasPreview = selected !== undefined && height >= 4;
    const listHeight = hasPreview
      ? Math.min(Math.max(rows.length + 1, 6), height - 2, Math.ceil(0.68 * height))
      : height;
    const box = super.draw({ width, height: listHeight }, isFocused);
    const foot = this.#foot(box.foot ?? []);
    if (!hasPreview) return { ...box, foot };
    const lines = [
      ...Array.from({ length: listHeight }, (_, row) => box.lines[row] ?? []),
      [span(` ${'─'.repeat(width - 2)}`, 'border')],
      ...previewLines(selected, { width, height: height - listHeight - 1 }).map((line) => underlined(line, search)),
    ];
    return { ...box, foot, lines };
  }

  #foot(position: Line): Line {
    const { selected, rows, search } = this;
    const { progress, hasMore, frozenAt } = this.#spec.loader ?? {};
    if (progress !== undefined) return [span(progress, 'warn')];
    const age = frozenAt === undefined ? [] : [span(`as of ${formatTime(frozenAt)}, Ctrl-R searches again `, 'warn')];
    if (selected === undefined) return age;
    if (search !== '') return [...age, ...position, span(hasMore ? '+' : '', 'muted')];
    const isAtLimit = selected === rows.at(-1) && rows.length >= 100 && rows.length < (this.#spec.total?.() ?? 0);
    return isAtLimit ? [span('/ searches the rest · ', 'muted'), ...position] : position;
  }

  #actionsOn(message: Message | undefined): Action[] {
    const { noun, loader } = this.#spec;
    // After a failed refresh, the list may still show a message that the last action removed.
    const actions: MessageActions = (messages, onDone) =>
      this.#spec
        .actions(messages, onDone)
        .map((action) =>
          loader?.hasFailed ? { ...action, refusal: 'The list is not current. Ctrl-R tries again.' } : action,
        );
    const open = (): void => {
      // Any move pauses a feed, so the message stays in the list.
      this.move(0);
      openInspector(this.#screen, this, actions, (size) => super.draw(size, false));
    };
    const refusal = message === undefined && `No ${noun} is selected.`;
    const opening: Action = { key: 'open', label: 'open', inFooter: true, refusal, run: open };
    if (message === undefined) return [opening, ...actions([]).map((action) => ({ ...action, refusal }))];
    const { marked } = this;
    return [
      opening,
      ...actions(marked.length > 0 ? marked : [message]),
      ...payloadActions(this.#screen, message).map((action) => ({ ...action, inFooter: action.key === 'copy' })),
    ];
  }
}

/** The columns that appear only if a listed message has a value for them. */
const optionalColumns: readonly Column<Message>[] = [
  { title: 'priority', align: 'right', drop: 2, text: ({ priority }) => String(priority ?? '') },
  { title: 'key', cut: 'end', drop: 2, text: ({ key = '' }) => key },
  { title: 'order', drop: 1, text: keyOrderText },
];

/** The columns that only some lists have. */
export function messageColumns({ connection }: Screen) {
  const until = (instant = '') => Date.parse(instant) - connection.now();
  const time = { align: 'right', minWidth: 4 } as const;
  return {
    age: { ...time, title: 'age', text: ({ publishedAt }) => formatAge(-until(publishedAt)) },
    due: { ...time, title: 'due in', text: ({ dueAt }) => formatLeft(until(dueAt) || 0) },
    left: {
      ...time,
      title: 'left',
      text: ({ leaseUntil }) => formatLeft(until(leaseUntil) || 0),
      token: ({ lease, leaseUntil }) => (lease && until(leaseUntil) < 10_000 ? 'danger' : undefined),
    },
    consumer: { title: 'consumer', cut: 'end', text: ({ consumer = '', lease }) => (lease ? 'you' : consumer) },
    tries: { title: 'tries', align: 'right', drop: 3, text: (message) => countText(triesOf(message)) },
    cause: {
      title: 'cause',
      cut: 'end',
      text: ({ error, reason }) => error || reasonText(reason),
      token: () => 'warn',
    },
    address: {
      title: 'address',
      cut: 'middle',
      minWidth: 14,
      text: ({ address = '' }) => address,
      token: () => 'accent',
    },
  } satisfies Record<string, Column<Message>>;
}

/** The tabs in the title of a message list, and the keys that switch between them. */
export function messageTabs<Tab extends string>(
  counts: Partial<Record<Tab, number | undefined>>,
  open: Tab,
  choose: (tab: Tab) => void,
) {
  const tabs = Object.keys(counts) as Tab[];
  const line = (shown: readonly Tab[], format: (count: number) => string): Line =>
    shown.flatMap((tab) => {
      const text = counts[tab] === undefined ? tab : `${tab} ${format(counts[tab])}`;
      const closed = span(` ${text} `, tab === 'dead' && counts[tab] ? 'danger' : 'muted');
      return clickable([tab === open ? span(`[${text}]`, 'title') : closed], () => choose(tab));
    });
  const go = (by: number) => () => choose(tabs.at((tabs.indexOf(open) + by) % tabs.length)!);
  return {
    title: (width: number): Line =>
      [[span('Messages ', 'title'), ...line(tabs, formatCount)], line(tabs, formatShort)].find(
        (title) => lineWidth(title) <= width,
      ) ?? line([open], formatShort),
    actions: [
      { key: 'right', label: 'next tab', inFooter: true, run: go(1) },
      { key: 'left', label: 'previous tab', run: go(-1) },
    ] satisfies Action[],
  };
}
