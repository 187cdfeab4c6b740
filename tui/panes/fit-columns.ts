import type { OptionTable } from '../../proto/options.ts';
import { optionColumns } from '../commands/option-flags.ts';
import type { Column } from '../components/list-lines.ts';
import { textWidth } from '../layout/fit-text.ts';

/** A column that is there where there is room for it. */
export interface FittingColumn<Item> extends Column<Item> {
  /** Those with a small one come first; without one a column is always there. */
  readonly rank?: number;
  /** So wide it becomes where nothing else needs the room. */
  readonly widthMax?: number;
}

/** As wide as the longest of these texts, between two limits; and wider where there is room, if one is longer. */
export function widthsFor(texts: readonly string[], least: number, most: number) {
  const longest = Math.max(least, ...texts.map(textWidth));
  return { width: Math.min(longest, most), widthMax: longest };
}

/**
 * As many columns as fit into a row, in their order: each only where all before it in rank are, so that they come and go in one
 * order. What is left goes to those that are always there, then evenly to the others, and to the first that may grow.
 */
export function fitColumns<Item>(columns: readonly FittingColumn<Item>[], width: number): Column<Item>[] {
  let room = width + 1;
  const fitting = new Set<Column<Item>>();
  for (const column of columns.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    if (rankOf(column) > 0 && column.width + 1 > room) break;
    room -= column.width + 1;
    fitting.add(column);
  }
  const fitted = columns.filter((column) => fitting.has(column));
  const widths = fitted.map((column) => column.width);
  for (const isTurn of [isAlways, () => true]) room = widen(fitted, widths, isTurn, room);
  widths[
    Math.max(
      0,
      fitted.findIndex(({ widthMax }) => widthMax !== undefined),
    )
  ]! += room;
  return fitted.map((column, index) => ({ ...column, width: widths[index]! }));
}

/** The columns for listed options that at least one of `items` has set. */
export function listedOptions<Item extends { readonly options: Readonly<Record<string, unknown>> }>(
  table: OptionTable,
  items: readonly Item[],
  rank: number,
): FittingColumn<Item>[] {
  const used = optionColumns(table).filter(({ cell }) => items.some(cell));
  return used.map(({ title, cell }) => ({
    title: title.toLowerCase(),
    ...widthsFor(items.map(cell), title.length, 20),
    rank,
    cell,
    token: () => 'muted',
  }));
}

const rankOf = ({ rank = 0 }: FittingColumn<never>): number => rank;
const isAlways = (column: FittingColumn<never>): boolean => rankOf(column) === 0;

/** What is left of `room`. */
function widen(
  columns: readonly FittingColumn<never>[],
  widths: number[],
  isTurn: (column: FittingColumn<never>) => boolean,
  room: number,
): number {
  let left = room;
  for (;;) {
    const growing = columns.flatMap((column, index) =>
      isTurn(column) && widths[index]! < (column.widthMax ?? 0) ? [index] : [],
    );
    if (growing.length === 0 || left < growing.length) return left;
    for (const index of growing) widths[index]! += 1;
    left -= growing.length;
  }
}
