import { limits } from '../../../proto/limits.ts';
import { pageByPage } from '../../commands/connection/page-by-page.ts';

const rowsMax = 100_000;

/** Fetches all pages of a list that the screen searches and sorts itself. */
export async function allPages<Row>(fetchPage: Parameters<typeof pageByPage<Row>>[2]): Promise<Row[]> {
  const rows: Row[] = [];
  for await (const row of pageByPage(rowsMax, limits.pageLimitMax, fetchPage)) rows.push(row);
  return rows;
}
