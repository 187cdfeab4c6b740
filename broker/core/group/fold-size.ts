/** The memory use of folds, for metrics. */
export interface FoldSize {
  groups: number;
  /** Intervals of messages that were settled out of order, plus intervals of outcomes. */
  intervals: number;
  /** Returned, scheduled and dead messages. */
  exceptions: number;
  /** Messages with their own deadline. */
  deadlines: number;
  /** Producers, idempotency keys and dedup ids that are remembered to detect duplicates. */
  senders: number;
  /** Memory of intervals, exceptions and deadlines. */
  packedBytes: number;
}

export const noFold: Readonly<FoldSize> = {
  ...{ groups: 0, intervals: 0, exceptions: 0, deadlines: 0, senders: 0, packedBytes: 0 },
};

type MeasuredFold = Record<'producers' | 'oneShots' | 'dedup', { readonly size: number }> & {
  readonly groups: ReadonlyMap<number, { addSize(size: FoldSize): void }>;
};

/** Adds one partition's fold to `size`. Visits every group. */
export function addFoldSize(size: FoldSize, { groups, producers, oneShots, dedup }: MeasuredFold): void {
  size.groups += groups.size;
  size.senders += producers.size + oneShots.size + dedup.size;
  for (const group of groups.values()) group.addSize(size);
}
