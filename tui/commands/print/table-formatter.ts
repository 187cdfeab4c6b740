import { styleText } from 'node:util';
import stringWidth from 'string-width';
import { sumOf } from '../../../proto/shared/sum.ts';
import { safeText } from '../../text/safe-text.ts';
import type { TableColumn } from './output-view.ts';

const gap = '  ';
const ellipsis = '…';

/** Truncates `text` to `width` columns, ending with an ellipsis. */
export function fitText(text: string, width: number): string {
  if (stringWidth(text) <= width) {
    return text;
  }
  let kept = '';
  let used = 0;
  for (const { segment } of new Intl.Segmenter().segment(text)) {
    const next = stringWidth(segment);
    if (used + next > width - 1) {
      break;
    }
    kept += segment;
    used += next;
  }
  return width > 0 ? kept + ellipsis : '';
}

/**
 * Cuts a cell to `width` columns. A name keeps its start and its end, because names often differ
 * only there.
 */
function cutCell(cell: string, width: number): string {
  if (cell.length <= width || !/^[!-~]+$/.test(cell)) {
    return fitText(cell, width);
  }
  const end = cell.slice(-Math.floor(width / 2));
  return fitText(cell, width - end.length) + end;
}

/** The width up to which a column is never cut. Ids and times fit into it. */
const shortWidth = 24;
/** The least width of a cut column. */
const cutWidthMin = 12;

/**
 * Narrows the long columns until the last one fits. A long last column, such as a payload, needs
 * only its start.
 */
function fitWidths(
  widths: readonly number[],
  columns: number,
  isUncut: (index: number) => unknown,
): readonly number[] {
  const last = widths.findLastIndex((width) => width > 0);
  const capped = (cap: number) =>
    widths.map((width, index) =>
      index < last && width > shortWidth && !isUncut(index) ? Math.min(width, cap) : width,
    );
  const lastWidth = Math.min(widths[last] ?? 0, shortWidth);
  const needed = (cap: number) =>
    sumOf(capped(cap).slice(0, last), (width) => width + gap.length) + lastWidth;
  let cap = Math.min(columns, Math.max(...widths));
  while (cap > cutWidthMin && needed(cap) > columns) {
    cap -= 1;
  }
  return capped(cap);
}

interface TableOptions {
  /** Width of the terminal, in characters. Long cells, and then whole lines, are cut to fit. */
  readonly columns: number;
  readonly styled: boolean;
  readonly heading: boolean;
}

/**
 * Formats a table. The first rows set the column widths. A wider cell in a later row shifts the
 * rest of that row.
 */
export class TableFormatter<Row> {
  readonly #columns: readonly TableColumn<Row>[];
  readonly #options: TableOptions;
  #widths: readonly number[] | undefined;

  constructor(columns: readonly TableColumn<Row>[], options: TableOptions) {
    // Optional columns go last, where an empty one leaves no gap.
    this.#columns = columns.toSorted(
      (a, b) => Number(a.isOptional ?? false) - Number(b.isOptional ?? false),
    );
    this.#options = options;
  }

  /** Formats rows as lines. The first call includes the heading. */
  render(rows: readonly Row[]): string {
    const cells = rows.map((row) => this.#columns.map((column) => safeText(column.cell(row))));
    if (this.#widths !== undefined) {
      return this.#lines(cells);
    }
    const isEmpty = (index: number) => cells.every((row) => row[index] === '');
    const titles = this.#columns.map(({ title, isOptional, isLeftOutIfEmpty }, index) =>
      (isOptional || isLeftOutIfEmpty) && isEmpty(index) ? '' : title,
    );
    this.#widths = titles.map((title, index) =>
      Math.max(stringWidth(title), ...cells.map((line) => stringWidth(line[index]!))),
    );
    return this.#heading(titles) + this.#lines(cells);
  }

  #heading(titles: readonly string[]): string {
    if (!this.#options.heading) {
      return '';
    }
    const line = this.#line(titles);
    return `${this.#options.styled ? styleText('bold', line, { validateStream: false }) : line}\n`;
  }

  #lines(cells: readonly (readonly string[])[]): string {
    return cells.map((line) => `${this.#line(line)}\n`).join('');
  }

  #line(cells: readonly string[]): string {
    const natural = cells.map((cell, index) => Math.max(this.#widths![index]!, stringWidth(cell)));
    const widths = fitWidths(
      natural,
      this.#options.columns,
      (index) => this.#columns[index]!.isUncut,
    );
    const padded = cells.map((whole, index) => {
      const cell = cutCell(whole, widths[index]!);
      const padding = ' '.repeat(widths[index]! - stringWidth(cell));
      return this.#columns[index]!.align === 'right' ? padding + cell : cell + padding;
    });
    const shown = padded.filter(
      (cell, index) => cell !== '' || !this.#columns[index]!.isLeftOutIfEmpty,
    );
    return fitText(shown.join(gap).trimEnd(), this.#options.columns);
  }
}
