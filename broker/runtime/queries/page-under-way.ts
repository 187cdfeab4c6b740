import type { PageLimits } from './partition-query.ts';

/** A page being built: the matching rows, and the number and bytes of the rows examined. */
export interface PageUnderWay<Row> {
  readonly rows: Row[];
  looks: number;
  bytes: number;
}

export function isFull<Row>({ rows, looks, bytes }: PageUnderWay<Row>, until: PageLimits): boolean {
  return rows.length >= until.rows || looks >= until.looks || bytes >= until.bytes;
}
