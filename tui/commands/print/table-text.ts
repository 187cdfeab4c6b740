import { styleText } from 'node:util';
import stringWidth from 'string-width';
import { safeText } from './safe-text.ts';
import type { Column } from './view.ts';

const gap = '  ';
const ellipsis = '…';

/** Truncates `text` to `width` columns, ending with an ellipsis. */
export function fitText(text: string, width: number): string {
  if (stringWidth(text) <= width) return text;
  let kept = '';
  let used = 0;
  for (const { segment } of new Intl.Segmenter().segment(text)) {
    const next = stringWidth(segment);
    if (used + next > width - 1) break;
    kept += segment;
    used += next;
  }
  return width > 0 ? kept + ellipsis : '';
}

interface TableOptions {
  /** Width of the terminal, in characters. Longer table lines are truncated. */
  readonly columns: number;
  readonly styled: boolean;
  readonly heading: boolean;
}

/** Formats a table. The first rows set the column widths. A wider cell in a later row shifts the rest of that row. */
export class TableText<Row> {
  readonly #columns: readonly Column<Row>[];
  readonly #options: TableOptions;
  #widths: readonly number[] | undefined;

  constructor(columns: readonly Column<Row>[], options: TableOptions) {
    // Optional columns go last, where an empty one leaves no gap.
    this.#columns = columns.toSorted((a, b) => Number(a.isOptional ?? false) - Number(b.isOptional ?? false));
    this.#options = options;
  }

  /** Formats rows as lines. The first call includes the heading. */
  render(rows: readonly Row[]): string {
    const cells = rows.map((row) => this.#columns.map((column) => safeText(column.cell(row))));
    if (this.#widths !== undefined) return this.#lines(cells);
    this.#widths = this.#columns.map((column, index) =>
      Math.max(stringWidth(column.title), ...cells.map((line) => stringWidth(line[index]!))),
    );
    return this.#heading(cells) + this.#lines(cells);
  }

  #heading(cells: readonly (readonly string[])[]): string {
    if (!this.#options.heading) return '';
    const isEmpty = (index: number) => cells.every((row) => row[index] === '');
    const line = this.#line(
      this.#columns.map(({ title, isOptional }, index) => (isOptional && isEmpty(index) ? '' : title)),
    );
    return `${this.#options.styled ? styleText('bold', line, { validateStream: false }) : line}\n`;
  }

  #lines(cells: readonly (readonly string[])[]): string {
    return cells.map((line) => `${this.#line(line)}\n`).join('');
  }

  #line(cells: readonly string[]): string {
    const padded = cells.map((cell, index) => {
      const room = ' '.repeat(Math.max(0, this.#widths![index]! - stringWidth(cell)));
      return this.#columns[index]!.align === 'right' ? room + cell : cell + room;
    });
    return fitText(padded.join(gap).trimEnd(), this.#options.columns);
  }
}
