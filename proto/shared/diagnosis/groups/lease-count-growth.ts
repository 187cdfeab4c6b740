// Whether the leases of a queue or subscription grow, and which worker holds most of them.

import { sumOf } from '../../sum.ts';

/** The leases of a group in one partition. */
export interface LeaseTrend {
  /** The most leases at the start of the last minute. */
  readonly earlierMax: number;
  /** The fewest leases at the end of that minute. */
  readonly recentMin: number;
  /** The worker that holds more than half of the leases. */
  readonly holder?: { readonly name: string; readonly leased: number } | undefined;
}

/** Fewer leases are not worth a sentence. */
const leasesMin = 10;

/** The worker that holds most of a growing number of leases. `leased` covers all partitions. */
export function growingHolder(trends: readonly LeaseTrend[], leased: number): string | undefined {
  const growth = sumOf(trends, ({ recentMin, earlierMax }) => recentMin - earlierMax);
  if (leased < leasesMin || growth <= 0) {
    return undefined;
  }

  const holders = trends.flatMap(({ holder }) => holder ?? []);
  const byName = [...Map.groupBy(holders, ({ name }) => name)];
  return byName.find(([, own]) => sumOf(own, (one) => one.leased) > leased / 2)?.[0];
}
