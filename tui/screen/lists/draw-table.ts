import { sumOf } from '../../../proto/shared/sum.ts';
import { shortNumberText, shortRateText, thousandsText } from '../../text/number-text.ts';
import { fitLine, type Line, span } from '../terminal/styled-line.ts';
import { fitText, textWidth, truncateName, truncateText } from '../terminal/text-width.ts';
import type { StyleToken } from '../terminal/theme.ts';
import { underlineMatches } from './search-and-prompt.ts';

/** A column of a list. It is as wide as the widest cell that the list has shown. */
export interface ListColumn<Row> {
  readonly title: string;
  text(row: Row): string;
  /** Draws the cell in its final width, if cutting `text` is not good enough. */
  line?(row: Row, width: number): Line;
  token?(row: Row): StyleToken | undefined;
  readonly titleToken?: StyleToken;
  /** The text for a screen reader, if the cell is a sign. */
  spoken?(row: Row): string;
  readonly align?: 'right';
  /** Lets the column shrink, and says where its text is cut. A name is cut in the middle. */
  readonly cut?: 'middle' | 'end';
  /**
   * The least width. It keeps a column of changing numbers steady, and limits how far a column is
   * cut.
   */
  readonly minWidth?: number;
  /** Lets a narrow list drop the column. The highest number goes first. */
  readonly drop?: number | undefined;
  /**
   * Offers the column under `s`, with a row's value or with the name of the node's order. Numbers
   * sort downwards.
   */
  readonly sort?: string | ((row: Row) => string | number) | undefined;
}

/** The dim sign for zero. */
export const zeroSign = '·';
const gap = 2;

export const countCell = (count: number): string =>
  count === 0 ? zeroSign : count < 1e6 ? thousandsText(count) : shortNumberText(count);

export function countColumn<Row>(
  title: string,
  count: (row: Row) => number,
  more: Partial<ListColumn<Row>> = {},
): ListColumn<Row> {
  return {
    title,
    align: 'right',
    minWidth: 5,
    text: (row) => countCell(count(row)),
    sort: count,
    ...more,
  };
}

export function rateColumn<Row>(
  title: string,
  rate: (row: Row) => number,
  more: Partial<ListColumn<Row>> = {},
): ListColumn<Row> {
  return countColumn(title, rate, {
    text: (row) => shortRateText(rate(row)).replace(/^0$/, zeroSign),
    ...more,
  });
}

export function nameColumn<Row>(
  name: (row: Row) => string,
  more: Partial<ListColumn<Row>> = {},
): ListColumn<Row> {
  return { title: 'name', cut: 'middle', minWidth: 12, text: name, sort: name, ...more };
}

interface Fitted<Row> {
  readonly column: ListColumn<Row>;
  readonly cells: readonly string[];
  width: number;
}

/**
 * Draws a table: the headings, then a line for each row. With the same `widths` in each frame, no
 * column shrinks or returns.
 */
export function tableLines<Row>(
  columns: readonly ListColumn<Row>[],
  rows: readonly Row[],
  width: number,
  { search = '', order = '', widths = new Map<string, number>() } = {},
): Line[] {
  const fitted = fitColumns(columns, rows, width, order, widths);
  const joined = (cell: (each: Fitted<Row>) => Line): Line =>
    fitted.flatMap((each, index) =>
      index === 0 ? cell(each) : [span(' '.repeat(gap)), ...cell(each)],
    );
  const rowLine = (row: Row, index: number): Line =>
    joined(({ column, cells, width: wide }) => {
      if (column.line) {
        return underlineMatches(fitLine(column.line(row, wide), wide), search);
      }
      const text = column.cut === 'middle' ? truncateName(cells[index]!, wide) : cells[index]!;
      const cell = [
        span(fitText(text, wide, column.align), text === zeroSign ? 'muted' : column.token?.(row)),
      ];
      return column.align === 'right' ? cell : underlineMatches(cell, search);
    });
  const headings = joined(({ column: { title, align, titleToken = 'muted' }, width: wide }) => [
    span(fitText(title, wide, align), title === order ? 'title' : titleToken),
  ]);
  return [headings, ...rows.map(rowLine)];
}

const plainRowsMax = 200;

/** A table without a cursor, inside another pane. */
export function plainTable<Row>(
  columns: readonly ListColumn<Row>[],
  rows: readonly Row[],
  width: number,
): Line[] {
  const more =
    rows.length > plainRowsMax
      ? [[span(`and ${thousandsText(rows.length - plainRowsMax)} more`, 'muted')]]
      : [];
  return [...tableLines(columns, rows.slice(0, plainRowsMax), width - 2), ...more].map((line) => [
    span(' '),
    ...line,
  ]);
}

/** The least width at which cut names still differ, from a quarter of the table's width on. */
function distinctWidth(names: readonly string[], tableWidth: number): number {
  let width = Math.max(24, Math.floor(tableWidth / 4));
  const areAlike = () =>
    new Set(names.map((name) => truncateName(name, width))).size < new Set(names).size;
  while (width < tableWidth && areAlike()) {
    width += 4;
  }
  return width;
}

/**
 * Chooses the columns and their widths. The choice ignores the length of numbers, unless they do
 * not fit at all.
 */
function fitColumns<Row>(
  columns: readonly ListColumn<Row>[],
  rows: readonly Row[],
  width: number,
  order: string,
  widths: Map<string, number>,
): Fitted<Row>[] {
  const widestSoFar = (key: string, wide: number): number => {
    widths.set(key, Math.max(wide, widths.get(key) ?? 0));
    return widths.get(key)!;
  };
  let fitted = columns.flatMap((column, index): Fitted<Row>[] => {
    const { title, cut, minWidth = 0 } = column;
    const cells = rows.map((row) =>
      cut === 'middle' ? column.text(row) : truncateText(column.text(row), width),
    );
    const widest = widestSoFar(`${index} ${title}`, Math.max(0, ...cells.map(textWidth)));
    const isBlank = widest === 0 && title !== '' && title !== order && rows.length > 0;
    return isBlank ? [] : [{ column, cells, width: Math.max(minWidth, textWidth(title), widest) }];
  });
  const total = (widthOf: (each: Fitted<Row>) => number) =>
    sumOf(fitted, widthOf) + gap * (fitted.length - 1);
  const names = fitted.find(({ column }) => column.cut === 'middle')?.cells ?? [];
  const cutWidths = { middle: widestSoFar('names', distinctWidth(names, width)), end: 20 };
  const planned = ({
    column: { cut, align, minWidth, title },
    width: wide,
  }: Fitted<Row>): number => {
    if (cut !== undefined) {
      return Math.min(wide, Math.max(minWidth ?? 0, cutWidths[cut]));
    }
    return align === 'right' && minWidth !== undefined ? Math.max(minWidth, title.length) : wide;
  };
  const least = ({ column: { cut, minWidth = 8 }, width: wide }: Fitted<Row>) =>
    cut ? Math.min(wide, minWidth) : wide;
  const droppable = fitted
    .filter(({ column }) => column.drop !== undefined && (column.title !== order || order === ''))
    .sort((a, b) => b.column.drop! - a.column.drop!);
  for (const candidate of droppable) {
    if (Math.max(total(planned), total(least)) > width) {
      fitted = fitted.filter((each) => each !== candidate);
    }
  }
  const spare = (each: Fitted<Row>): number => each.width - least(each);
  const cuttable = fitted.filter(({ column }) => column.cut !== undefined);
  let excess = total((each) => each.width) - width;
  for (; excess > 0 && cuttable.some((each) => spare(each) > 0); excess--) {
    cuttable.reduce((a, b) => (spare(b) >= spare(a) ? b : a)).width -= 1;
  }
  // The name takes some free space, so that the other columns stay in place while the list scrolls.
  const name = cuttable.find(({ column }) => column.cut === 'middle');
  if (name !== undefined) {
    name.width += Math.max(0, Math.min(-excess, Math.min(40, Math.floor(width / 3)) - name.width));
  }
  return fitted;
}
