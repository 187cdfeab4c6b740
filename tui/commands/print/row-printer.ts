import { safeLines } from '../../text/safe-text.ts';
import { jsonLine } from './json-line.ts';
import type { OutputView, PlainView, TableView, TextView } from './output-view.ts';
import type { TableFormatter } from './table-formatter.ts';

/**
 * Prints a command's results, one item (row) at a time. `write` resolves when the item is written.
 */
export interface RowPrinter<Row> {
  write(row: Row): Promise<void>;
  /** Prints the rest. `emptyText` replaces a table's own sentence for no rows. */
  end(emptyText?: string): Promise<void>;
}

export interface PrintTarget {
  readonly json: boolean;
  readonly table?: boolean;
  readonly decode?: boolean;
  readonly quiet: boolean;
  /** Whether stdout is a terminal. */
  readonly terminal: boolean;
  readonly columns: number;
  readonly styled: boolean;
  writeOut(text: string | Uint8Array): Promise<void>;
}

/** Number of rows that determine the column widths of a table. */
const firstRows = 500;
const nothing = async (): Promise<void> => {};

/**
 * Creates the printer for a command's results: a table or text on a terminal or with --table, JSON
 * lines in a pipe or with --json. Raw output, such as a script, stays raw in a pipe.
 */
export function rowPrinter<Row>(view: OutputView<Row>, target: PrintTarget): RowPrinter<Row> {
  if (view.kind === 'plain' && !target.json) {
    return plainPrinter(view, target);
  }
  if (target.json || !(target.terminal || target.table)) {
    return {
      write: (row) => target.writeOut(`${jsonLine(row, target.terminal, target.decode)}\n`),
      end: nothing,
    };
  }
  return view.kind === 'table'
    ? tablePrinter(view, target)
    : textPrinter(view as TextView<Row>, target);
}

function textPrinter<Row>(view: TextView<Row>, target: PrintTarget): RowPrinter<Row> {
  return { write: (row) => target.writeOut(`${safeLines(view.show(row))}\n`), end: nothing };
}

function plainPrinter<Row>(view: PlainView<Row>, target: PrintTarget): RowPrinter<Row> {
  let isInLine = false;
  return {
    write(row) {
      const shown = view.show(row);
      if (!target.terminal) {
        return target.writeOut(shown);
      }
      const text = typeof shown === 'string' ? shown : new TextDecoder().decode(shown);
      if (text !== '') {
        isInLine = !text.endsWith('\n');
      }
      return target.writeOut(safeLines(text));
    },
    // On a terminal, the shell's prompt gets a line of its own.
    end: () => (isInLine ? target.writeOut('\n') : nothing()),
  };
}

function tablePrinter<Row>(view: TableView<Row>, target: PrintTarget): RowPrinter<Row> {
  let lines: TableFormatter<Row> | undefined;
  let waiting: Row[] = [];
  const flush = async (): Promise<void> => {
    // The module that measures text loads slowly, and most commands print no table.
    const { TableFormatter } = await import('./table-formatter.ts');
    const columns = target.terminal ? target.columns : Infinity;
    lines ??= new TableFormatter(view.columns, { ...target, columns, heading: !target.quiet });
    const rows = waiting;
    waiting = [];
    await target.writeOut(lines.render(rows));
  };
  return {
    async write(row) {
      waiting.push(row);
      if (lines !== undefined || waiting.length === firstRows) {
        await flush();
      }
    },
    async end(emptyText = view.empty) {
      if (waiting.length > 0) {
        await flush();
      } else if (lines === undefined && !target.quiet) {
        await target.writeOut(`${emptyText}\n`);
      }
    },
  };
}
