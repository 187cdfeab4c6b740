import type { ListWindow } from '../../operations/fetch-resource-overview.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import type { HiddenCount } from '../../text/no-access-count-text.ts';
import { thousandsText } from '../../text/number-text.ts';
import { breakBeforeRequest } from '../../text/suggested-commands.ts';
import { errorText } from '../broker-connection.ts';
import type { PollCall, PollResult } from '../data-poller.ts';
import { askQuestion } from '../dialogs/question-dialog.ts';
import { moveActions, type Pane, reactionMs, type ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { type Box, clamp, type Size } from '../terminal/areas-and-borders.ts';
import {
  clickable,
  fitLine,
  type Line,
  paragraph,
  span,
  type TextSpan,
} from '../terminal/styled-line.ts';
import { truncateText } from '../terminal/text-width.ts';
import type { StyleToken } from '../terminal/theme.ts';
import { type ListColumn, tableLines, zeroSign } from './draw-table.ts';
import { emptyListLines } from './empty-list.ts';
import { MarkedRows } from './marked-rows.ts';
import { compileSearch, openPrompt, underlineMatches } from './search-and-prompt.ts';

export interface RowsQuery {
  readonly search: string;
  /** The `sort` of the chosen column. Undefined for the list's own order. */
  readonly sort: string | undefined;
  readonly at: 'first' | 'last' | { readonly around: string };
  readonly limit: number;
}

/** The source of a list's rows. */
type ListSource<Row> =
  | {
      /**
       * All rows, usually from `screen.read`. A source that loads page by page must supply `wanted`
       * rows.
       */
      rows(query: { readonly search: string; readonly wanted: number }): PollResult<readonly Row[]>;
      /** The text that the list searches. Without it, `rows` must apply the search. */
      searchText?(row: Row): string;
    }
  | {
      /** Fetches the rows near the cursor from a node that searches and sorts. */
      window(query: RowsQuery, call: PollCall): Promise<ListWindow<Row>>;
    };

/** The style of rows that have no columns and no headings. */
interface RowLines<Row> {
  line(row: Row, width: number): Line;
  /** The row for a screen reader. */
  spoken(row: Row): string;
}

export type ListSpec<Row> = ListSource<Row> & {
  readonly title: string | ((width: number) => Line);
  /** The word for one row, as in "No queue matches the filter." */
  readonly noun: string;
  id(row: Row): string;
  /** The row in a message to the user. The default is its id. */
  name?(row: Row): string;
  /** A list is a table with `columns`, or else has `lines`. */
  readonly columns?:
    | readonly ListColumn<Row>[]
    | ((visible: readonly Row[]) => readonly ListColumn<Row>[]);
  readonly lines?: RowLines<Row>;
  /** The colour of a whole row, such as that of its sign. */
  rowToken?(row: Row): StyleToken | undefined;
  /** The name of the order in which the source delivers rows, such as `name`. */
  readonly order?: string;
  /**
   * The paragraphs of an empty list. The first says that it is empty, and is replaced if rows are
   * hidden. One that starts with a key and two spaces teaches that key.
   */
  empty(): readonly string[];
  actions?(row: Row | undefined): readonly ScreenAction[];
  /**
   * The content that `y` copies, and its name in the status message. The default for both is the
   * id.
   */
  copy?(row: Row): readonly [content: string | Uint8Array, name: string];
  /** Names the subject of the list, such as a queue. When it changes, the list starts afresh. */
  scope?(): string;
  /** The end at which the cursor stays while rows arrive. Otherwise the cursor stays on its row. */
  follows?(): 'first' | 'last' | undefined;
  /**
   * Whether the first rows matter most. A cursor that the user has not used never scrolls them out
   * of sight.
   */
  readonly isRanking?: boolean;
  /** The text of a line above a row, where the list lacks rows. */
  gapAbove?(row: Row): string | undefined;
  /**
   * Whether the cursor jumps to this row when it ranks first and the user has not used the cursor.
   */
  isUrgent?(row: Row): boolean;
  /** Called before the user moves the cursor. */
  onMove?(by: number): void;
  /** The number of rows, if more exist than the source has loaded. */
  total?(): number | undefined;
  /** Whether Space marks rows. Marks end when the scope, the user or the context changes. */
  readonly canMark?: boolean | (() => boolean);
  readonly searchHint?: string;
};

const noRows = { items: [], start: 0, total: 0 };
const searchHistory = (): string[] => [];
let requestCount = 0;

/** The list model of all views: paging, search, order, selection and marks. */
export class List<Row> implements Pane {
  readonly #screen: Screen;
  readonly #spec: ListSpec<Row>;
  #scope: string | undefined;
  #search = '';
  #order: ListColumn<Row> | undefined;
  #window: ListWindow<Row> = noRows;
  /** The source's response that `#window` was made from. */
  #response: unknown;
  /** Identifies the poll of a window. A new number fetches the window again. */
  #request = ++requestCount;
  /** The row to select when the next response arrives. */
  #target: RowsQuery['at'] | undefined = 'first';
  /** The cursor, as an index into the window's items. */
  #index = 0;
  /** The first visible row, as a position in the whole list. */
  #top = 0;
  #height = 10;
  #visible: readonly Row[] = [];
  /**
   * The widths of the columns. They start afresh when the user changes the scope, the search or the
   * size.
   */
  #layout = { key: '', widths: new Map<string, number>() };
  /** Whether the user has chosen the selected row, or acted on it. */
  #isHeld = false;
  /**
   * The time at which the cursor went to another row by itself. Infinity while that row is loading.
   */
  #jumpedAt = -Infinity;
  readonly marks = new MarkedRows();

  constructor(screen: Screen, spec: ListSpec<Row>) {
    this.#screen = screen;
    this.#spec = spec;
  }

  /** The loaded rows that match the search, in their order. */
  get rows(): readonly Row[] {
    this.#load();
    return this.#window.items;
  }

  get selected(): Row | undefined {
    return this.rows[this.#index];
  }

  get marked(): readonly Row[] {
    return this.rows.filter((row) => this.marks.has(this.#spec.id(row)));
  }

  get hasMarks(): boolean {
    return this.marks.size > 0;
  }

  unmarkAll(): void {
    this.marks.clear();
  }

  get search(): string {
    return this.#search;
  }

  set search(text: string) {
    if (text.trim() === this.#search) {
      return;
    }
    this.#search = text.trim();
    this.#visible = [];
    this.#reload(this.#search === '' ? this.#here() : 'first');
  }

  isLoading(): boolean {
    const { isLoading = false, error } = this.#load();
    return isLoading && error === undefined;
  }

  holdCursor(): boolean {
    const wasSeen = this.#screen.steadyNow() - this.#jumpedAt > reactionMs;
    // The screen still shows the old row, so the cursor's jump is cancelled.
    if (this.#jumpedAt === Infinity) {
      this.#reload(this.#here());
    }
    this.#isHeld = true;
    this.#jumpedAt = -Infinity;
    return wasSeen;
  }

  selectedName(): string | undefined {
    const { id, name = id } = this.#spec;
    const row = this.selected;
    return row === undefined ? undefined : name(row);
  }

  /** Selects a row as soon as it is loaded. Clears a search that hides the row. */
  select(id: string): void {
    if (!this.rows.some((row) => this.#spec.id(row) === id)) {
      this.#search = '';
    }
    this.#reload({ around: id });
  }

  move(by: number): void {
    this.#spec.onMove?.(by);
    const { length } = this.rows;
    if (!Number.isFinite(by) && !this.#isLoaded(by)) {
      this.#reload(by < 0 ? 'first' : 'last');
    } else {
      this.#index = clamp(this.#index + by, 0, length - 1);
    }
    this.#isHeld = by !== -Infinity;
    const isNearEdge = !this.#isLoaded(this.#height) || !this.#isLoaded(-this.#height);
    if (isNearEdge && !this.isLoading()) {
      this.#request = ++requestCount;
    }
  }

  actions(): ScreenAction[] {
    const { actions, id, noun, copy = (each: Row) => [id(each), id(each)] as const } = this.#spec;
    const canMark =
      typeof this.#spec.canMark === 'function' ? this.#spec.canMark() : this.#spec.canMark;
    const row = this.selected;
    const refusal = row === undefined && `No ${noun} is selected.`;
    const inFooter = row !== undefined;
    const offered: (ScreenAction | false | undefined)[] = [
      this.#search !== '' && {
        key: 'back',
        label: 'clear filter',
        inFooter: true,
        isInstant: true,
        run: () => this.#setSearch(''),
      },
      ...(actions?.(row) ?? []),
      {
        key: 'copy',
        label: 'copy',
        refusal,
        inFooter,
        run: () => this.#screen.copy(...copy(row!)),
      },
      { key: 'search', label: 'filter', inFooter, isInstant: true, run: () => this.#askSearch() },
      this.#columns.some(({ sort }) => sort) && {
        key: 'sort',
        label: 'sort',
        isInstant: true,
        run: () => this.#askOrder(),
      },
      canMark && {
        key: 'mark',
        label: 'mark',
        refusal,
        inFooter,
        run: () => this.#mark([row!], 1),
      },
      canMark && {
        key: 'markAll',
        label: 'mark all',
        refusal,
        run: () => this.#mark(this.rows, 0),
      },
      ...moveActions(
        this.#height,
        (by) => this.move(by),
        (by) => this.#target === undefined && this.#isLoaded(by),
      ),
    ];
    return offered.filter((action) => !!action);
  }

  draw({ width, height }: Size, isFocused: boolean): Box {
    const headingRows = this.#spec.lines ? 0 : 1;
    this.#height = Math.max(1, height - headingRows);
    const polled = this.#load();
    const { items, start, total } = this.#window;
    const title = this.#title(width);
    if (items.length === 0) {
      return { title, lines: this.#emptyLines(polled, { width, height }) };
    }
    const cursor = start + this.#index;
    this.#top = clamp(
      clamp(this.#top, cursor - this.#height + 1, cursor),
      start,
      start + items.length - this.#height,
    );
    const first = this.#top - start;
    this.#visible = items.slice(first, first + this.#height);
    const { headings, cells } = this.#visibleLines(width - 3);
    const rows = cells.map((line, at) => [
      ...gapLines(this.#spec.gapAbove?.(this.#visible[at]!), width),
      this.#rowLine(line, first + at, width, isFocused),
    ]);
    // Gaps take lines, and must not push the cursor out of sight.
    const hidden = Math.max(0, rows.slice(0, this.#index - first + 1).flat().length - this.#height);
    const position = `${hiddenLabel(this.#window.hidden)}${marksLabel(this.marks)}${thousandsText(cursor + 1)} of ${thousandsText(Math.max(total, this.#spec.total?.() ?? 0))}`;
    return {
      title,
      foot: [
        polled.error === undefined
          ? span(position, 'muted')
          : span(`not current · ${position}`, 'warn'),
      ],
      lines: [...headings, ...rows.flat().slice(hidden, hidden + this.#height)],
      spoken:
        this.#spec.lines?.spoken(items[this.#index]!) ??
        spokenRow(this.#columns, items[this.#index]!),
    };
  }

  /** The line of each visible row, and the line of headings if the list is a table. */
  #visibleLines(width: number): { headings: Line[]; cells: Line[] } {
    const { lines } = this.#spec;
    if (lines !== undefined) {
      const cells = this.#visible.map((row) =>
        underlineMatches(fitLine(lines.line(row, width), width), this.#search),
      );
      return { headings: [], cells };
    }
    const key = `${width} ${this.#scope} ${this.#search}`;
    if (key !== this.#layout.key) {
      this.#layout = { key, widths: new Map() };
    }
    const [titles, ...cells] = tableLines(this.#columns, this.#visible, width, {
      widths: this.#layout.widths,
      search: this.#search,
      order: this.#order?.title ?? '',
    });
    return { headings: [[span('  '), ...titles!]], cells };
  }

  get #columns(): readonly ListColumn<Row>[] {
    const { columns = [] } = this.#spec;
    return typeof columns === 'function' ? columns(this.#visible) : columns;
  }

  /** Reads the source, and takes over its response if that is new. */
  #load(): PollResult<unknown> {
    const scope = this.#spec.scope?.();
    if (scope !== this.#scope) {
      this.#scope = scope;
      this.#search = '';
      this.#visible = [];
      this.marks.clear();
      this.#take(noRows);
      this.#reload('first');
    }
    const polled = this.#read();
    const { value, error, isLoading } = polled;
    // A target is looked up only in a fresh response: the row may just have been created.
    const isTooEarly = isLoading && typeof this.#target === 'object';
    if (hasErrorCode(error, 'forbidden')) {
      // A user who has lost the permission sees the refusal instead of the old rows.
      this.#window = noRows;
      this.#response = undefined;
    } else if (value !== undefined && value !== this.#response && !isTooEarly) {
      this.#response = value;
      this.#applyResponse(value, polled.isUnasked);
      if (this.#target !== undefined) {
        return this.#load();
      }
    } else if (error !== undefined && this.#target !== undefined) {
      this.#window = noRows;
    }
    const end = this.#spec.follows?.();
    if (end !== undefined) {
      this.#index = end === 'first' ? 0 : Math.max(0, this.#window.items.length - 1);
    }
    return polled;
  }

  /**
   * Takes the source's rows. A ranking also records a jump of the cursor, and keeps an unused one
   * on the first page.
   */
  #applyResponse(response: ListWindow<Row> | readonly Row[], isUnasked = false): void {
    const { id, isRanking, isUrgent } = this.#spec;
    const expected =
      isUnasked && this.#target === undefined ? this.#window.items[this.#index] : undefined;
    this.#take('items' in response ? response : this.#arrange(response));
    if (!isRanking) {
      return;
    }

    const row = this.#window.items[this.#index];
    const hasJumped = expected !== undefined && row !== undefined && id(row) !== id(expected);
    if (hasJumped || this.#jumpedAt === Infinity) {
      this.#jumpedAt = this.#screen.steadyNow();
    }

    const [first] = this.#window.items;
    const allowedRows = first !== undefined && isUrgent?.(first) ? 1 : this.#height;
    // A dialog such as the help can run an action on the row that was selected when it opened.
    if (
      this.#isHeld ||
      this.#screen.page.isDialog ||
      this.#window.start + this.#index < allowedRows
    ) {
      return;
    }
    this.#jumpedAt = Infinity;
    this.#reload('first');
  }

  #read(): PollResult<ListWindow<Row> | readonly Row[]> {
    const spec = this.#spec;
    const search = this.#search;
    if ('rows' in spec) {
      return spec.rows({ search, wanted: this.#index + 2 * this.#height });
    }
    const sort = typeof this.#order?.sort === 'string' ? this.#order.sort : undefined;
    const limit = () => clamp(4 * this.#height, 40, 500);
    return this.#screen.read(`list ${this.#request}`, (call) =>
      spec.window({ search, sort, limit: limit(), at: this.#target ?? this.#here() }, call),
    );
  }

  #arrange(all: readonly Row[]): ListWindow<Row> {
    const searchText =
      'rows' in this.#spec && this.#search !== '' ? this.#spec.searchText : undefined;
    const matches = compileSearch(this.#search);
    const items = all.filter((row) => searchText === undefined || matches(searchText(row)));
    const sort = this.#order?.sort;
    if (typeof sort === 'function') {
      items.sort((a, b) => compare(sort(a), sort(b)));
    }
    return { items, start: 0, total: items.length };
  }

  /**
   * Replaces the rows. The cursor goes to the target, or stays on its row, or goes to the next row
   * that is left.
   */
  #take(window: ListWindow<Row>): void {
    const { id } = this.#spec;
    const target = this.#target;
    const indexes = new Map(window.items.map((row, index) => [id(row), index]));
    const cursor = this.#window.start + this.#index;
    const candidates = [
      ...(typeof target === 'object' ? [target.around] : []),
      ...this.#window.items.slice(this.#index).map(id),
    ];
    const kept = candidates.map((each) => indexes.get(each)).find((index) => index !== undefined);
    const wanted =
      typeof target === 'string'
        ? { first: 0, last: Infinity }[target]
        : (kept ?? cursor - window.start);
    this.#index = clamp(wanted, 0, window.items.length - 1);
    if (this.#top > 0) {
      this.#top += window.start + this.#index - cursor;
    }
    this.#window = window;
    this.#target = undefined;
    this.marks.keepListed((mark) => indexes.has(mark));
  }

  #reload(target: RowsQuery['at']): void {
    this.#target = target;
    this.#isHeld = target !== 'first';
    this.#response = undefined;
    this.#request = ++requestCount;
  }

  #here(): RowsQuery['at'] {
    const row = this.#window.items[this.#index];
    return row === undefined ? 'first' : { around: this.#spec.id(row) };
  }

  /** Whether the window contains the row at this distance from the cursor. */
  #isLoaded(by: number): boolean {
    const { items, start, total } = this.#window;
    const position = clamp(start + this.#index + by, 0, total - 1);
    return total === 0 || (position >= start && position < start + items.length);
  }

  /** Marks the rows, or unmarks them if all are marked. */
  #mark(rows: readonly Row[], moveBy: number): void {
    this.marks.toggle(rows.map(this.#spec.id));
    this.move(moveBy);
  }

  #setSearch(text: string): void {
    this.search = text;
  }

  #askSearch(): void {
    openPrompt(this.#screen, {
      sign: '/',
      hint: this.#spec.searchHint ?? 'all words must match; !word must not',
      initial: this.#search,
      history: this.#screen.keep(searchHistory),
      onChange: (text) => this.#setSearch(text),
      onCancel: () => this.#setSearch(''),
      onDown: () => this.move(1),
      isLoading: () => this.isLoading(),
    });
  }

  #askOrder(): void {
    const { order = 'default' } = this.#spec;
    const columns = [
      undefined,
      ...this.#columns.filter(({ sort, title }) => sort !== undefined && title !== order),
    ];
    const answers = columns.map((column) => ({
      label: column?.title ?? order,
      run: () => {
        this.#order = column;
        this.#reload('first');
      },
    }));
    askQuestion(this.#screen, {
      title: 'Sort by',
      answers,
      chosen: columns.findIndex((each) => each?.title === this.#order?.title),
    });
  }

  #title(width: number): Line {
    const { title } = this.#spec;
    const order = this.#order?.title ?? this.#spec.order;
    const search = this.#search === '' ? '' : `  / ${truncateText(this.#search, 30)}`;
    return [
      ...(typeof title === 'string' ? [span(title, 'title')] : title(width - search.length - 2)),
      span(search, 'warn'),
      span(order === undefined || this.#window.total === 0 ? '' : ` ── by ${order}`, 'muted'),
    ];
  }

  #rowLine(cells: Line, index: number, width: number, isFocused: boolean): Line {
    const { id } = this.#spec;
    const rowId = id(this.#window.items[index]!);
    const rowToken = this.#spec.rowToken?.(this.#window.items[index]!);
    const isSelected = index === this.#index;
    const line = fitLine(
      [
        span(isSelected && isFocused ? '▸' : ' '),
        span(this.marks.has(rowId) ? '●' : ' ', 'accent'),
        ...cells,
      ],
      width,
    ).map((each): TextSpan => ({ ...each, rowToken }));
    const styled = line.map(
      (each): TextSpan =>
        isFocused
          ? { ...each, isSelected }
          : { ...each, token: each.token ?? 'selected-elsewhere' },
    );
    return clickable(isSelected && (isFocused || this.#isHeld) ? styled : line, () => {
      const now = this.rows.findIndex((row) => id(row) === rowId);
      if (now >= 0) {
        this.move(now - this.#index);
      }
    });
  }

  #emptyLines({ value, error }: PollResult<unknown>, size: Size): Line[] {
    const { width } = size;
    if (error !== undefined) {
      return paragraph(breakBeforeRequest(errorText(error)), width, 'danger');
    }
    if (value === undefined) {
      return paragraph('Loading …', width, 'muted');
    }
    const { noun, empty } = this.#spec;
    return emptyListLines({ noun, empty, search: this.#search, hidden: this.#window.hidden }, size);
  }
}

const hiddenLabel = (hidden: HiddenCount = 0): string =>
  hidden === 'unknown' || hidden === 0 ? '' : `${thousandsText(hidden)} hidden from you · `;

function marksLabel({ size, lost }: MarkedRows): string {
  const gone = lost === 0 ? '' : `, ${thousandsText(lost)} gone`;
  return size + lost === 0 ? '' : `${thousandsText(size)} marked${gone} · `;
}

const gapLines = (text: string | undefined, width: number): Line[] =>
  text === undefined ? [] : [[span(`  ── ${text} `.padEnd(width - 1, '─'), 'warn')]];

function compare(a: string | number, b: string | number): number {
  return typeof a === 'number' ? Number(b) - a : a.localeCompare(String(b), 'en');
}

/** A row for a screen reader: `name orders, ready 40, dead 2`. */
function spokenRow<Row>(columns: readonly ListColumn<Row>[], row: Row): string {
  const cells = columns.map(({ title, text, spoken = text }) => ({
    title,
    value: truncateText(spoken(row), 200),
  }));
  return cells
    .filter(({ value }) => value !== zeroSign && /[\p{L}\p{N}]/u.test(value))
    .map(({ title, value }) => `${title} ${value}`)
    .join(', ');
}
