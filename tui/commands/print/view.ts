/** Describes how a command's rows are shown. The printer escapes all text, so a view may include untrusted text. */
export type View<Row> = TableView<Row> | TextView<Row> | PlainView<Row>;

export interface Column<Row> {
  readonly title: string;
  readonly align?: 'right';
  /** The title is left out while the column is empty. For the last columns only. */
  readonly isOptional?: true;
  readonly cell: (row: Row) => string;
}

export interface TableView<Row> {
  readonly kind: 'table';
  readonly columns: readonly Column<Row>[];
  /** The sentence to print if there are no rows. */
  readonly empty: string;
}

/** A few lines per row; JSON in a pipe. */
export interface TextView<Row> {
  readonly kind: 'text';
  readonly show: (row: Row) => string;
}

/** Output that is the same in a pipe and on a terminal, such as a script or a payload. */
export interface PlainView<Row> {
  readonly kind: 'plain';
  readonly show: (row: Row) => string | Uint8Array;
}

export const table = <Row>(empty: string, columns: readonly Column<Row>[]): TableView<Row> => ({
  kind: 'table',
  columns,
  empty,
});
export const text = <Row>(show: (row: Row) => string): TextView<Row> => ({ kind: 'text', show });
export const plain = <Row>(show: (row: Row) => string | Uint8Array): PlainView<Row> => ({ kind: 'plain', show });

/** `label  value` lines with the values in one column; absent values are left out. */
export function details(entries: readonly (readonly [label: string, value: string | number | undefined])[]): string {
  const present = entries.filter(([, value]) => value !== undefined);
  const width = Math.max(0, ...present.map(([label]) => label.length));
  return present.map(([label, value]) => `${label.padEnd(width)}  ${value}`).join('\n');
}
