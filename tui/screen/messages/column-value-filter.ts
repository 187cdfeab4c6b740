import { thousandsText } from '../../text/number-text.ts';
import { zeroSign } from '../lists/draw-table.ts';
import type { List } from '../lists/list.ts';
import type { ScreenAction } from '../page.ts';
import { justify, type Line, lineWidth, span } from '../terminal/styled-line.ts';
import { truncateText } from '../terminal/text-width.ts';
import type { ShownMessage } from './message-model.ts';
import { fieldColumn, type MessageColumn } from './payload-columns.ts';
import {
  contentOf,
  decodedOf,
  fieldsOf,
  hasFields,
  isEncoded,
  jsonOf,
} from './payload-rendering.ts';
import { notSearchedText } from './search-field-resolver.ts';

const nameOf = ({ field, title }: MessageColumn): string => field || title;
const isSame = (a: MessageColumn, b: MessageColumn | undefined): boolean =>
  b !== undefined && a.field === b.field && (a.field !== undefined || a.title === b.title);

const barWidth = 8;

/**
 * The column that the user has chosen in a list of messages. Its values are counted, and a key
 * filters by its cell.
 */
export class ColumnValueFilter {
  chosen: MessageColumn | undefined;
  readonly #list: List<ShownMessage>;
  #counted:
    | {
        rows: readonly ShownMessage[];
        column: MessageColumn;
        counts: [value: string, count: number][];
      }
    | undefined;

  constructor(list: List<ShownMessage>) {
    this.#list = list;
  }

  /**
   * Highlights the chosen column, and keeps it in sight. Among payloads of different shapes, it
   * adds the column.
   */
  highlight(columns: readonly MessageColumn[]): readonly MessageColumn[] {
    const { chosen } = this;
    if (chosen === undefined) {
      return columns;
    }
    const { selected } = this.#list;
    const all = columns.some((each) => isSame(each, chosen))
      ? columns
      : columns.toSpliced(-1, 0, chosen);
    return all.map((column) => {
      if (!isSame(column, chosen)) {
        return column;
      }
      const token = (row: ShownMessage) => (row === selected ? 'tab' : column.token?.(row));
      return { ...column, drop: undefined, titleToken: 'tab', token };
    });
  }

  /**
   * The actions that choose among `fixed` and the fields of the selected message, and that filter.
   */
  actions(fixed: readonly MessageColumn[]): ScreenAction[] {
    const { chosen } = this;
    const { selected } = this.#list;
    const columns = selected === undefined ? [] : choosableColumns(fixed, selected);
    const refusal = columns.length === 0 && 'No message with a field to choose is selected.';
    const at = columns.findIndex((each) => isSame(each, chosen));
    const choose = (column: MessageColumn | undefined) => () => {
      this.chosen = column;
    };
    const next = choose(columns[(at + 1) % columns.length]);
    const inFooter = chosen !== undefined;
    return [
      {
        key: 'filterByCell',
        label: 'filter by cell',
        inFooter,
        refusal,
        run: chosen ? () => this.#filter(chosen) : next,
      },
      { key: 'nextColumn', label: 'column', inFooter: true, refusal, run: next },
      {
        key: 'previousColumn',
        label: 'previous column',
        refusal,
        run: choose(columns.at(Math.max(0, at) - 1)),
      },
      ...(chosen
        ? [{ key: 'back', label: 'hide counts', isInstant: true, run: choose(undefined) } as const]
        : []),
    ];
  }

  /**
   * Draws a bar for each of the most frequent values. `isSample` says that only some messages are
   * loaded.
   */
  barLine(width: number, isSample: boolean): Line {
    const loaded = this.#list.rows;
    // Decoded payloads are counted anew in each frame: their format may change, or be pending.
    const rows = loaded.some(isEncoded) ? loaded.filter(hasFields) : loaded;
    const column = this.chosen!;
    if (this.#counted?.rows !== rows || this.#counted.column !== column) {
      const groups = [...Map.groupBy(rows, (row) => column.text(row))];
      const counts = groups.map(([value, { length }]): [string, number] => [value, length]);
      this.#counted = { rows, column, counts: counts.sort(([, a], [, b]) => b - a) };
    }
    const { counts } = this.#counted;
    const isPart = isSample || rows.length < loaded.length;
    const sampleLabel = [span(isPart ? `sample of ${thousandsText(rows.length)} ` : '', 'warn')];
    const line = [span(` ${truncateText(nameOf(column), 20)}`, 'json-name')];
    for (const [index, [value, count]] of counts.entries()) {
      const bar = '█'.repeat(Math.round((barWidth * count) / rows.length)) || '▏';
      const label = truncateText(value || '(none)', Math.floor(width / 4));
      const part = [
        span(`  ${label} `),
        span(bar, 'accent'),
        span(` ${thousandsText(count)}`, 'title'),
      ];
      const others = span(`  +${thousandsText(counts.length - index)} more`, 'muted');
      const needed =
        lineWidth([
          ...line,
          ...part,
          ...(index < counts.length - 1 ? [others] : []),
          ...sampleLabel,
        ]) + 2;
      if (index > 0 && needed > width) {
        return justify([...line, others], sampleLabel, width);
      }
      line.push(...part);
    }
    return justify(line, sampleLabel, width);
  }

  #filter(column: MessageColumn): void {
    const { selected, search } = this.#list;
    if (column.field !== undefined && decodedOf(selected!)?.content) {
      throw new Error(`${notSearchedText} Search by key or header.`);
    }
    const term = column.text(selected!) === '' ? undefined : column.term?.(selected!);
    if (term === undefined) {
      throw new Error('No search can find this cell: it is empty, too long or too odd. Try /.');
    }
    if (!` ${search} `.includes(` ${term} `)) {
      this.#list.search = `${search} ${term}`;
    }
  }
}

function choosableColumns(fixed: readonly MessageColumn[], message: ShownMessage): MessageColumn[] {
  const fields = jsonOf(contentOf(message)) ? [...fieldsOf(message).keys()] : [];
  const filled = fixed.filter(
    ({ term, text }) => term !== undefined && !['', zeroSign].includes(text(message)),
  );
  return [...filled, ...fields.map((field) => fieldColumn(field))];
}
