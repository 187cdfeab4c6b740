import { type PageOf, type PageRequest, paginate } from '../../operations/paginate.ts';

const rowsMax = 100_000;

/** Fetches all pages of a list that the screen searches and sorts itself. */
export async function fetchAllPages<Field extends string, Page extends PageOf<Field>>(
  field: Field,
  ask: (request: PageRequest) => Promise<Page>,
): Promise<Page[Field][number][]> {
  const rows: Page[Field][number][] = [];
  for await (const row of paginate(rowsMax, field, ask)) {
    rows.push(row);
  }
  return rows;
}
