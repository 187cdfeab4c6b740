import { causeIdOf } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { jobNameOf } from '../../../proto/shared/text/job-name-header.ts';
import { searchTerm } from '../../../proto/shared/text/search/search-term.ts';
import { deadReasonText } from '../../text/message-event-text.ts';
import {
  bytesText,
  shortDurationText,
  shortNumberText,
  thousandsText,
  timeLeftText,
  timeOfDayText,
} from '../../text/number-text.ts';
import type { PollResult } from '../data-poller.ts';
import { countCell, type ListColumn } from '../lists/draw-table.ts';
import { List, type ListSpec } from '../lists/list.ts';
import { underlineMatches } from '../lists/search-and-prompt.ts';
import { type Pane, type PlacedPane, placePanes, type ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { type Area, type Box, type Size, splitColumns } from '../terminal/areas-and-borders.ts';
import { clickable, type Line, lineText, lineWidth, span } from '../terminal/styled-line.ts';
import type { StyleToken } from '../terminal/theme.ts';
import { ColumnValueFilter } from './column-value-filter.ts';
import { decodeActions } from './decode-action.ts';
import { historyLines } from './message-history.ts';
import {
  type MessageActions,
  messageHeadLines,
  openInspector,
  payloadActions,
} from './message-inspector.ts';
import type { MessageLoader } from './message-loader.ts';
import {
  attemptsOf,
  errorOf,
  keyOrderText,
  type ShownMessage,
  withDecoding,
} from './message-model.ts';
import { type MessageColumn, PayloadColumns } from './payload-columns.ts';
import { previewLines } from './payload-rendering.ts';
import {
  feedRows,
  fetchedRows,
  loadedRows,
  markedRows,
  type SavableMessageSet,
} from './savable-message-sets.ts';
import { askToSave } from './save-messages.ts';
import { SearchFieldResolver } from './search-field-resolver.ts';

/** The list of queues, subscriptions or topics whose selected row has the messages. */
export type ParentList<Row> = Pick<List<Row>, 'selected' | 'isLoading'>;

interface MessageListSpec
  extends Omit<Extract<ListSpec<ShownMessage>, { rows: unknown }>, 'id' | 'columns' | 'actions'> {
  readonly loader?: MessageLoader;
  readonly parent?: ParentList<unknown>;
  /** The columns between the id and the key. */
  columns(): readonly MessageColumn[];
  readonly actions: MessageActions;
  /**
   * Whether the list is one pane of many. It then has no id, key or size, and a preview only if it
   * is tall.
   */
  readonly isCompact?: boolean;
  /** The text in the lower border, while the rows are a stream that no loader fetches. */
  streamHint?(): string | undefined;
  /** The name of the queue, subscription or topic, for a saved file and a chosen format. */
  source?(): string;
  /** The number of a stream's messages that are not among its rows. The default is NaN: unknown. */
  missed?(): number;
}

/** A list of messages, with the history and payload of the selected one below or beside it. */
export class MessageList extends List<ShownMessage> {
  readonly #screen: Screen;
  readonly #spec: MessageListSpec;
  /** The number of rows when the user asked for the last one, until the rest has arrived. */
  #rowsBeforeJump: number | undefined;
  /** The number of rows to load. It never shrinks while rows are marked, so these stay loaded. */
  #wanted = 0;
  /** The last rows that were prepared for decoding. */
  #preparedRows: readonly ShownMessage[] | undefined;
  readonly #sidePane: Pane = { draw: (size) => this.#drawSide(size) };
  /** The chosen column and the known fields. They belong to one scope of the list. */
  #table:
    | {
        readonly scope: string | undefined;
        readonly choice: ColumnValueFilter;
        readonly fields: SearchFieldResolver;
      }
    | undefined;

  constructor(screen: Screen, spec: MessageListSpec) {
    const payloads = new PayloadColumns();
    super(screen, {
      searchHint: 'words  !word  COLUMN:value  COLUMN>9  key:order-*  after:2h',
      ...spec,
      id: ({ id }) => id,
      gapAbove: ({ skipped = 0 }) => (skipped === 0 ? undefined : skippedText(skipped)),
      rows: (query) => {
        const wantsAll =
          this.#rowsBeforeJump !== undefined || this.#current.choice.chosen !== undefined;
        const wanted = wantsAll ? Infinity : query.wanted;
        this.#wanted = this.hasMarks ? Math.max(this.#wanted, wanted) : wanted;
        return this.#readRows({ ...query, wanted: this.#wanted });
      },
      columns: (visible) =>
        this.#current.choice.highlight([
          ...(spec.isCompact
            ? spec.columns()
            : [idColumn, ...spec.columns(), ...optionalColumns, sizeColumn]),
          // In a narrow list, the payload gives way to the last error.
          ...payloads.of(
            visible,
            `${spec.scope?.()} ${this.search}`,
            spec.columns().some(isError) ? 3 : undefined,
          ),
        ]),
      actions: (message) => this.#actionsOn(message),
    });
    this.#screen = screen;
    this.#spec = spec;
  }

  /**
   * Whether the list has the focus within its view. A dialog over the view does not change that.
   */
  get hasFocus(): boolean {
    return this.#screen.focused(this.#screen.pages[0]) === this;
  }

  get #current() {
    const scope = this.#spec.scope?.();
    if (this.#table === undefined || this.#table.scope !== scope) {
      this.#table = {
        scope,
        choice: new ColumnValueFilter(this),
        fields: new SearchFieldResolver(),
      };
    }
    return this.#table;
  }

  /** Reads the rows, and lets the screen decode their payloads. */
  #readRows(query: Parameters<MessageListSpec['rows']>[0]): PollResult<readonly ShownMessage[]> {
    const polled = this.#spec.rows(query);

    const rows = polled.value ?? [];
    if (rows !== this.#preparedRows) {
      this.#preparedRows = rows;
      const source = this.#spec.source?.();
      for (const message of rows) {
        withDecoding(this.#screen, message, source);
      }
      if (query.search !== '') {
        this.#current.fields.recordDecoded(rows);
      }
    }
    return polled;
  }

  /** Whether the list takes the node's search terms. Otherwise it only finds words. */
  get #hasTerms(): boolean {
    return this.#spec.searchText === undefined;
  }

  override get search(): string {
    return super.search;
  }

  override set search(typed: string) {
    this.#current.fields.recordDecoded(this.#preparedRows ?? []);
    super.search = this.#hasTerms ? this.#current.fields.searchOf(typed) : typed;
  }

  /** While the parent list loads, these may still be the messages of its previous row. */
  override isLoading(): boolean {
    return super.isLoading() || this.#spec.parent?.isLoading() === true;
  }

  override actions(): ScreenAction[] {
    const { isCompact, columns } = this.#spec;
    const { choice, fields } = this.#current;
    // A search waits for the first rows, because it may name their columns.
    const withFields = (action: ScreenAction): ScreenAction => ({
      ...action,
      isInstant: this.search !== '',
      run: (signal) => {
        fields.add(this.rows);
        return action.run(signal);
      },
    });
    const ofList = super
      .actions()
      .map((action) => (action.key === 'search' ? withFields(action) : action));
    const ofTable =
      this.#hasTerms && !isCompact ? choice.actions([...columns(), ...optionalColumns]) : [];
    // A narrow footer has space for the table's keys only if they come before the list's own.
    const actions = ofList.toSpliced(
      ofList.findLastIndex(({ key }) => key === 'copy'),
      0,
      ...ofTable,
    );
    return this.#spec.parent?.isLoading()
      ? actions.map((action) => ({ ...action, isInstant: false }))
      : actions;
  }

  override move(by: number): void {
    super.move(by);
    this.#rowsBeforeJump =
      by === Infinity && this.#spec.loader?.hasMore ? this.rows.length : undefined;
  }

  /** Places the list. A wide screen gets a further pane for the selected message. */
  placePanes(area: Area): PlacedPane[] {
    if (this.#screen.size.width < 190) {
      return [[this, area]];
    }
    return placePanes(
      [this, this.#sidePane],
      splitColumns(area, area.width - Math.max(50, Math.floor(0.35 * area.width))),
    );
  }

  override draw({ width, height }: Size, isFocused: boolean): Box {
    if (this.#rowsBeforeJump !== undefined && this.rows.length !== this.#rowsBeforeJump) {
      if (this.rows.length > this.#rowsBeforeJump) {
        super.move(Infinity);
      }
      this.#rowsBeforeJump = undefined;
    }
    const screen = this.#screen;
    const hasSide = screen.pages.some((page) =>
      screen.layout(page).some(([pane]) => pane === this.#sidePane),
    );
    const message = hasSide || height < (this.#spec.isCompact ? 20 : 4) ? undefined : this.selected;
    const rowsMax = Math.min(height - 2, Math.ceil(0.68 * height), Math.max(13, height - 11));
    const listHeight = message
      ? Math.min(Math.max(this.rows.length + (this.#current.choice.chosen ? 2 : 1), 6), rowsMax)
      : height;
    const box = this.#drawTable({ width, height: listHeight }, isFocused);
    const foot = [...this.#current.fields.warningFor(this.search), ...this.#foot(box.foot ?? [])];
    if (message === undefined) {
      return { ...box, foot };
    }
    const lines = [
      ...Array.from({ length: listHeight }, (_, row) => box.lines[row] ?? []),
      [span(` ${`── ${message.id} `.padEnd(width - 2, '─')}`, 'border')],
      ...this.#details(message, { width, height: height - listHeight - 1 }, historyLines),
    ];
    return { ...box, foot, lines };
  }

  /** Draws the rows, and above them the counts of the chosen column. */
  #drawTable({ width, height }: Size, isFocused: boolean): Box {
    const { choice } = this.#current;
    if (choice.chosen === undefined || this.rows.length === 0 || height < 3) {
      return super.draw({ width, height }, isFocused);
    }
    const box = super.draw({ width, height: height - 1 }, isFocused);
    const isSample =
      this.#spec.streamHint?.() !== undefined || (this.#spec.loader?.hasMore ?? true);
    return { ...box, lines: [choice.barLine(width, isSample), ...box.lines] };
  }

  #drawSide(size: Size): Box {
    const message = this.selected;
    if (message === undefined) {
      return { title: [], lines: [[], [span(' No message is selected.', 'muted')]] };
    }
    return {
      title: [span(`Message ${message.id}`, 'title')],
      lines: this.#details(message, size, messageHeadLines),
    };
  }

  /**
   * Draws the payload, and above it the history if there is space. A long history is cut in the
   * middle.
   */
  #details(
    message: ShownMessage,
    { width, height }: Size,
    headOf: (screen: Screen, message: ShownMessage, width: number) => Line[],
  ): Line[] {
    const freeWidth =
      height - Math.min(previewLines(message, { width, height }).length, Math.floor(height / 3));
    // In a feed that follows its newest message, each history would be replaced before it is
    // loaded.
    const isRacing =
      this.#spec.follows?.() === (this.#spec.streamHint?.() === undefined ? 'last' : 'first');
    const head = height < 7 || isRacing ? [] : withoutStacks(headOf(this.#screen, message, width));
    if (head.length > freeWidth) {
      head.splice(2, head.length - freeWidth + 1, [span('     …', 'muted')]);
    }
    const payload = previewLines(message, { width, height: height - head.length });
    return [...head, ...payload.map((line) => underlineMatches(line, this.search))];
  }

  #foot(position: Line): Line {
    const note = this.#spec.streamHint?.();
    if (note !== undefined) {
      return [span(note, 'muted')];
    }
    const { selected, rows, search } = this;
    const { progress, hasMore, frozenAt } = this.#spec.loader ?? {};
    if (progress !== undefined) {
      return [span(progress, 'warn')];
    }
    const age =
      frozenAt === undefined
        ? []
        : [span(`as of ${timeOfDayText(frozenAt)}, Ctrl-R searches again `, 'warn')];
    if (selected === undefined) {
      return age;
    }
    if (search !== '' || (hasMore && this.#spec.total?.() === undefined)) {
      return [...age, ...position, span(hasMore ? '+' : '', 'muted')];
    }
    const isAtLimit =
      selected === rows.at(-1) && rows.length >= 100 && rows.length < (this.#spec.total?.() ?? 0);
    return isAtLimit ? [span('/ searches the rest · ', 'muted'), ...position] : position;
  }

  #actionsOn(message: ShownMessage | undefined): ScreenAction[] {
    const { noun, loader } = this.#spec;
    // After a failed refresh, the list may still show a message that the last action removed.
    const isStale = loader?.hasFailed && this.#spec.streamHint?.() === undefined;
    const actions: MessageActions = (messages, onDone) =>
      this.#spec
        .actions(messages, onDone)
        .map((action) =>
          isStale ? { ...action, refusal: 'The list is not current. Ctrl-R tries again.' } : action,
        );
    const open = (): void => {
      // Any move pauses a feed, so the message stays in the list.
      this.move(0);
      openInspector(this.#screen, this, actions, (size) => super.draw(size, false));
    };
    const refusal = message === undefined && `No ${noun} is selected.`;
    const opening: ScreenAction = {
      key: 'open',
      label: 'open',
      inFooter: true,
      refusal,
      run: open,
    };
    if (message === undefined) {
      return [opening, ...actions([]).map((action) => ({ ...action, refusal }))];
    }
    const chosen = this.hasMarks ? this.marked : [message];
    const onPayload = payloadActions(this.#screen, chosen[0]!).filter(
      ({ key }) => key !== 'save' || !this.hasMarks,
    );
    return [
      opening,
      ...decodeActions(this.#screen, message),
      ...actions(chosen),
      ...this.#saveActions(chosen),
      ...onPayload.map((action) => ({
        ...action,
        inFooter: action.key === 'copy',
      })),
    ];
  }

  /** The actions that save several messages to one file. With marks, both keys save only these. */
  #saveActions(chosen: readonly ShownMessage[]): ScreenAction[] {
    const run = () => askToSave(this.#screen, this.#spec.source?.() ?? '', this.#toSave());
    if (!this.hasMarks) {
      const label = this.search === '' ? 'save all' : 'save matches';
      const inFooter = this.search !== '' || this.#spec.missed !== undefined;
      return [{ key: 'saveAll', label, inFooter, run }];
    }

    const onMarked = { label: 'save marked', targets: chosen.map(({ id }) => id), run };
    return [
      { ...onMarked, key: 'save', inFooter: true },
      { ...onMarked, key: 'saveAll' },
    ];
  }

  #toSave(): SavableMessageSet {
    const { loader, streamHint, missed, total } = this.#spec;
    const { rows } = this;
    if (this.hasMarks) {
      return markedRows(this.marked, this.marks.lost);
    }
    if (loader === undefined || streamHint?.() !== undefined) {
      return feedRows(rows, missed?.() ?? Number.NaN, this.search !== '');
    }

    // A topic's newest messages come as one page, so only its total shows that it has more.
    const hasAll = loader.isComplete && rows.length >= (total?.() ?? 0);
    return hasAll ? loadedRows(rows) : fetchedRows(rows, total?.(), loader.reader());
  }
}

/** Leaves out the stack under each error of a history. The inspector shows it. */
function withoutStacks(lines: readonly Line[]): Line[] {
  let isStack = false;
  return lines.filter((line) => {
    const isContinued = /^[ │]+$/.test(line[0]?.text ?? '');
    isStack = isContinued && (isStack || /^[ │]+at( |$)/.test(lineText(line)));
    return !isStack;
  });
}

export const skippedText = (count: number): string =>
  `${Number.isNaN(count) ? 'some' : thousandsText(count)} skipped`;

const isError = ({ text }: ListColumn<ShownMessage>): boolean => text === errorOf;

/**
 * The search for a message's error. The line that stands for a cut-off traceback is no part of its
 * text.
 */
function errorTerm(message: ShownMessage) {
  const { error = '', reason } = message;
  const line = errorOf(message);
  return error.includes(line)
    ? searchTerm('error', line || reason)
    : searchTerm('cause', causeIdOf(error));
}

const idColumn: ListColumn<ShownMessage> = { title: 'id', text: ({ id }) => id };
const sizeColumn: ListColumn<ShownMessage> = {
  title: 'size',
  align: 'right',
  drop: 4,
  text: ({ bytes, payloadDeleted }) => (payloadDeleted ? '' : bytesText(bytes.length)),
  token: () => 'muted',
};

/** The columns that appear only if a listed message has a value for them. */
const optionalColumns: readonly MessageColumn[] = [
  {
    title: 'name',
    cut: 'end',
    drop: 1,
    text: (message) => jobNameOf(message) ?? '',
    term: (message) => searchTerm('name', jobNameOf(message)),
  },
  {
    title: 'priority',
    align: 'right',
    drop: 2,
    text: ({ priority }) => String(priority ?? ''),
    term: ({ priority }) => `priority:${priority}`,
  },
  {
    title: 'key',
    cut: 'end',
    drop: 2,
    text: ({ key = '' }) => key,
    term: ({ key }) => searchTerm('key', key),
  },
  {
    title: 'dedup',
    cut: 'end',
    drop: 2,
    text: ({ dedupId = '' }) => dedupId,
    term: ({ dedupId }) => searchTerm('dedup', dedupId),
  },
  { title: 'order', drop: 1, text: keyOrderText },
];

/** The columns that only some lists have. */
export function messageColumns({ connection }: Screen) {
  const until = (instant = '') => Date.parse(instant) - connection.now();
  const time = { align: 'right', minWidth: 4 } as const;
  return {
    age: {
      ...time,
      title: 'age',
      text: ({ publishedAt }) => shortDurationText(-until(publishedAt)),
    },
    due: {
      ...time,
      title: 'due in',
      text: ({ dueAt, postponed }) => (postponed && !dueAt ? '' : timeLeftText(until(dueAt) || 0)),
    },
    left: {
      ...time,
      title: 'left',
      text: ({ leaseUntil }) => timeLeftText(until(leaseUntil) || 0),
      token: ({ lease, leaseUntil }) =>
        lease && until(leaseUntil) < 10_000 ? 'danger' : undefined,
    },
    consumer: {
      title: 'consumer',
      cut: 'end',
      text: ({ consumer = '', lease }) => (lease ? 'you' : consumer),
      term: ({ consumer }) => consumer && searchTerm('consumer', consumer),
    },
    attempts: {
      title: 'attempts',
      align: 'right',
      drop: 3,
      text: (message) => countCell(attemptsOf(message)),
      term: (message) => `attempts:${attemptsOf(message)}`,
    },
    error: {
      title: 'last error',
      cut: 'end',
      minWidth: 18,
      text: errorOf,
      token: () => 'warn',
      term: errorTerm,
    },
    cause: {
      title: 'cause',
      cut: 'end',
      text: (message) => errorOf(message) || deadReasonText(message.reason),
      token: () => 'warn',
      term: errorTerm,
    },
    address: {
      title: 'address',
      cut: 'middle',
      minWidth: 14,
      text: ({ address = '' }) => address,
      token: () => 'accent',
      term: ({ address }) => searchTerm('address', address),
    },
    end: {
      title: 'end',
      cut: 'end',
      text: ({ state = '', reason }) => (reason ? `${state}: ${deadReasonText(reason)}` : state),
    },
  } satisfies Record<string, MessageColumn>;
}

/** The tabs in the title of a message list, and the keys that switch between them. */
export function messageTabs<Tab extends string>(
  counts: Partial<Record<Tab, number | undefined>>,
  open: Tab,
  choose: (tab: Tab) => void,
  tokens: Partial<Record<Tab, StyleToken | undefined>> = {},
) {
  const tabs = Object.keys(counts) as Tab[];
  const line = (shown: readonly Tab[], format: (count: number) => string): Line =>
    shown.flatMap((tab) => {
      const text = counts[tab] === undefined ? tab : `${tab} ${format(counts[tab])}`;
      const closed = span(` ${text} `, (counts[tab] && tokens[tab]) || 'muted');
      return clickable([tab === open ? span(`[${text}]`, 'title') : closed], () => choose(tab));
    });
  const used = tabs.filter((tab) => tab === open || counts[tab] !== 0);
  const go = (by: number) => () => choose(tabs.at((tabs.indexOf(open) + by) % tabs.length)!);
  return {
    title: (width: number): Line =>
      [
        [span('Messages ', 'title'), ...line(tabs, thousandsText)],
        line(tabs, shortNumberText),
        line(used, shortNumberText),
      ].find((title) => lineWidth(title) <= width) ?? line([open], shortNumberText),
    actions: [
      { key: 'right', label: 'next tab', inFooter: true, run: go(1) },
      { key: 'left', label: 'previous tab', run: go(-1) },
    ] satisfies ScreenAction[],
  };
}
