import { flag } from '../option.ts';
import { durationText } from '../print/units.ts';
import type { TableView } from '../print/view.ts';

/** The `--oldest` flag of `queue ls` and `sub ls`. */
export const oldest = flag('Add the age of the oldest message; the node may have to read it from disk');

export function withOldest<Row extends { readonly oldestAt?: string }>(
  table: TableView<Row>,
  { oldest: isAsked }: { readonly oldest?: boolean | undefined },
): TableView<Row> {
  const column = { title: 'OLDEST', align: 'right', cell: ({ oldestAt }: Row) => ageText(oldestAt) } as const;
  return isAsked ? { ...table, columns: [...table.columns, column] } : table;
}

function ageText(since: string | undefined): string {
  if (since === undefined) return '';
  const seconds = Math.floor((Date.now() - Date.parse(since)) / 1000);
  return durationText(Math.max(0, seconds) * 1000);
}
