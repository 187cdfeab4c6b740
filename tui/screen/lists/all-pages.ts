import { type PageOf, type PageRequest, pageByPage } from '../../operations/page-by-page.ts';

const rowsMax = 100_000;

/** Fetches all pages of a list that the screen searches and sorts itself. */
export async function allPages<Field extends string, Page extends PageOf<Field>>(
  field: Field,
  ask: (request: PageRequest) => Promise<Page>,
): Promise<Page[Field][number][]> {
  const rows: Page[Field][number][] = [];
  for await (const row of pageByPage(rowsMax, field, ask)) {
    rows.push(row);
  }
  return rows;
}
