import { type Line, span } from '../terminal/line.ts';
import { formatCount, formatRate, formatShort } from '../terminal/numbers.ts';
import { fitText, textWidth, truncateName, truncateText } from '../terminal/text.ts';
import type { Token } from '../terminal/theme.ts';
import { underlined } from './search.ts';

/** A column of a list. It is as wide as its widest visible cell. */
export interface Column<Row> {
  readonly title: string;
  text(row: Row): string;
  token?(row: Row): Token | undefined;
  /** The text for a screen reader, if the cell is a sign. */
  spoken?(row: Row): string;
  readonly align?: 'right';
  /** Lets the column shrink, and says where its text is cut. A name is cut in the middle. */
  readonly cut?: 'middle' | 'end';
  /** The least width. It keeps a column of changing numbers steady, and limits how far a column is cut. */
  readonly minWidth?: number;
  /** Lets a narrow list drop the column. The highest number goes first. */
  readonly drop?: number | undefined;
  /** Offers the column under `s`, with a row's value or with the name of the node's order. Numbers sort downwards. */
  readonly sort?: string | ((row: Row) => string | number);
}

/** The dim sign for zero. */
export const nothing = '·';
const gap = 2;

export const countText = (count: number): string =>
  count === 0 ? nothing : count < 1e6 ? formatCount(count) : formatShort(count);

export function countColumn<Row>(
  title: string,
  count: (row: Row) => number,
  more: Partial<Column<Row>> = {},
): Column<Row> {
  return { title, align: 'right', minWidth: 5, text: (row) => countText(count(row)), sort: count, ...more };
}

export function rateColumn<Row>(
  title: string,
  rate: (row: Row) => number,
  more: Partial<Column<Row>> = {},
): Column<Row> {
  return countColumn(title, rate, { text: (row) => formatRate(rate(row)).replace(/^0$/, nothing), ...more });
}

export function nameColumn<Row>(name: (row: Row) => string, more: Partial<Column<Row>> = {}): Column<Row> {
  return { title: 'name', cut: 'middle', minWidth: 12, text: name, sort: name, ...more };
}

interface Fitted<Row> {
  readonly column: Column<Row>;
  readonly cells: readonly string[];
  readonly isEmpty: boolean;
  width: number;
}

/** Draws a table: the headings, then a line for each row. */
export function tableLines<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  width: number,
  { search = '', order = '' } = {},
): Line[] {
  const fitted = fitColumns(columns, rows, width, order);
  const joined = (cell: (each: Fitted<Row>) => Line): Line =>
    fitted.flatMap((each, index) => (index === 0 ? cell(each) : [span(' '.repeat(gap)), ...cell(each)]));
  const rowLine = (row: Row, index: number): Line =>
    joined(({ column, cells, width: wide }) => {
      const text = column.cut === 'middle' ? truncateName(cells[index]!, wide) : cells[index]!;
      const cell = [span(fitText(text, wide, column.align), text === nothing ? 'muted' : column.token?.(row))];
      return column.align === 'right' ? cell : underlined(cell, search);
    });
  const headings = joined(({ column: { title, align }, width: wide }) => [
    span(fitText(title, wide, align), title === order ? 'title' : 'muted'),
  ]);
  return [headings, ...rows.map(rowLine)];
}

const plainRowsMax = 200;

/** A table without a cursor, inside another pane. */
export function plainTable<Row>(columns: readonly Column<Row>[], rows: readonly Row[], width: number): Line[] {
  const more =
    rows.length > plainRowsMax ? [[span(`and ${formatCount(rows.length - plainRowsMax)} more`, 'muted')]] : [];
  return [...tableLines(columns, rows.slice(0, plainRowsMax), width - 2), ...more].map((line) => [span(' '), ...line]);
}

/** The least width at which cut names still differ, from a third of the table's width on. */
function distinctWidth(names: readonly string[], tableWidth: number): number {
  let width = Math.floor(tableWidth / 3);
  const areAlike = () => new Set(names.map((name) => truncateName(name, width))).size < new Set(names).size;
  while (width < tableWidth && areAlike()) width += 4;
  return width;
}

function fitColumns<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  width: number,
  order: string,
): Fitted<Row>[] {
  let fitted = columns.map((column): Fitted<Row> => {
    const cells = rows.map((row) =>
      column.cut === 'middle' ? column.text(row) : truncateText(column.text(row), width),
    );
    const widest = Math.max(column.minWidth ?? 0, column.title.length, ...cells.map(textWidth));
    return { column, cells, width: widest, isEmpty: cells.every((cell) => cell === '' || cell === nothing) };
  });
  const isBlank = ({ column: { title }, cells }: Fitted<Row>) =>
    title !== '' && title !== order && cells.length > 0 && cells.every((cell) => cell === '');
  fitted = fitted.filter((each) => !isBlank(each));
  const total = (widthOf: (each: Fitted<Row>) => number) =>
    fitted.reduce((sum, each) => sum + widthOf(each) + gap, -gap);
  const needed = (nameWidth: number): number => {
    const limits = { middle: nameWidth, end: 20, none: width };
    return total(({ column, width: wide }) =>
      Math.min(wide, Math.max(column.minWidth ?? 0, limits[column.cut ?? 'none'])),
    );
  };
  const droppable = fitted
    .filter(({ column }) => column.drop !== undefined && (column.title !== order || order === ''))
    .sort((a, b) => b.column.drop! - a.column.drop!);
  const dropFor = (nameWidth: number, candidates: readonly Fitted<Row>[]): void => {
    for (const candidate of candidates)
      if (needed(nameWidth) > width) fitted = fitted.filter((each) => each !== candidate);
  };
  // Short names decide which columns a width has. Longer ones take the room of empty columns, then the room they need.
  dropFor(16, droppable);
  dropFor(
    width,
    droppable.filter(({ isEmpty }) => isEmpty),
  );
  dropFor(distinctWidth(fitted.find(({ column }) => column.cut === 'middle')?.cells ?? [], width), droppable);
  const spare = (each: Fitted<Row>): number => each.width - (each.column.minWidth ?? 8);
  const cuttable = fitted.filter(({ column }) => column.cut !== undefined);
  let excess = total((each) => each.width) - width;
  for (; excess > 0 && cuttable.some((each) => spare(each) > 0); excess--)
    cuttable.reduce((a, b) => (spare(b) >= spare(a) ? b : a)).width -= 1;
  // The name takes some free space, so that the other columns stay in place while the list scrolls.
  const name = cuttable.find(({ column }) => column.cut === 'middle');
  if (name !== undefined)
    name.width += Math.max(0, Math.min(-excess, Math.min(40, Math.floor(width / 3)) - name.width));
  return fitted;
}
