import { addConnectionFlags, type CommandTarget } from '../../text/suggested-commands.ts';

/**
 * Describes how a command's results are shown. The printer escapes all text, so a view may include
 * untrusted text.
 */
export type OutputView<Row> = (TableView<Row> | TextView<Row> | PlainView<Row>) & {
  readonly namesCommands?: true;
};

export interface TableColumn<Row> {
  readonly title: string;
  readonly align?: 'right';
  /**
   * Marks a table column whose title is hidden while its cells are empty. Such columns come last.
   */
  readonly isOptional?: true;
  /** Marks a table column that keeps its position, but takes no space while its cells are empty. */
  readonly isLeftOutIfEmpty?: true;
  /** Marks a table column of long ids that the user copies, so it is never narrowed. */
  readonly isUncut?: true;
  readonly cell: (row: Row) => string;
}

export interface TableView<Row> {
  readonly kind: 'table';
  readonly columns: readonly TableColumn<Row>[];
  /** The sentence to print instead of a table if the command has no results. */
  readonly empty: string;
}

/**
 * An output format that prints each result as a few lines of text on a terminal, and as JSON in a
 * pipe.
 */
export interface TextView<Row> {
  readonly kind: 'text';
  readonly show: (row: Row) => string;
}

/** Output that is the same in a pipe and on a terminal, such as a script or a payload. */
export interface PlainView<Row> {
  readonly kind: 'plain';
  readonly show: (row: Row) => string | Uint8Array;
}

export const table = <Row>(
  empty: string,
  columns: readonly TableColumn<Row>[],
): TableView<Row> => ({
  kind: 'table',
  columns,
  empty,
});
export const text = <Row>(show: (row: Row) => string): TextView<Row> => ({ kind: 'text', show });
export const plain = <Row>(show: (row: Row) => string | Uint8Array): PlainView<Row> => ({
  kind: 'plain',
  show,
});

/** Marks a view whose sentences may name commands. Never use it for a view that shows payloads. */
export const withCommandHints = <Row>(view: OutputView<Row>): OutputView<Row> => ({
  ...view,
  namesCommands: true,
});

/** Adds the target's connection flags to the commands in a view's own sentences. */
export function withConnectionFlags<Row>(
  view: OutputView<Row>,
  target: CommandTarget,
): OutputView<Row> {
  const aimed = (show: (row: Row) => string) =>
    view.namesCommands ? (row: Row) => addConnectionFlags(show(row), target) : show;
  if (view.kind === 'table') {
    const columns = view.columns.map((column) => ({ ...column, cell: aimed(column.cell) }));
    return { ...view, columns, empty: addConnectionFlags(view.empty, target) };
  }
  return view.kind === 'text' ? { ...view, show: aimed(view.show) } : view;
}

/**
 * Formats `label value` lines with the values in one column. Absent values are left out. Each
 * further line of a value begins with a bar, so that it cannot pass for a row.
 */
export function details(
  entries: readonly (readonly [label: string, value: string | number | undefined])[],
): string {
  const present = entries.filter(([, value]) => value !== undefined);
  const width = Math.max(0, ...present.map(([label]) => label.length));
  const lineBreak = `\n${' '.repeat(width)}  │ `;
  return present
    .map(([label, value]) => `${label.padEnd(width)}  ${value}`.replaceAll('\n', lineBreak))
    .join('\n');
}
