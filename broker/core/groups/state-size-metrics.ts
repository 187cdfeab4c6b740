/** The memory use of the partitions' delivery state, for metrics. */
export interface StateSize {
  groups: number;
  /**
   * The number of offset ranges kept for messages that were acked out of order, expired or dropped.
   */
  intervals: number;
  /** The number of requeued, scheduled and dead-lettered messages. */
  exceptions: number;
  /** The number of messages with their own expiry time. */
  deadlines: number;
  /** Producers, idempotency keys and dedup ids that are remembered to detect duplicates. */
  senders: number;
  /**
   * Bytes of the typed arrays that track offset ranges, expiry times, senders, dedup ids, kept
   * results and state rows.
   */
  packedBytes: number;
}

export const emptyStateSize: Readonly<StateSize> = {
  groups: 0,
  intervals: 0,
  exceptions: 0,
  deadlines: 0,
  senders: 0,
  packedBytes: 0,
};

type MeasuredState = {
  readonly senders: { readonly size: number; readonly packedBytes: number };
  readonly dedup: { readonly size: number };
  readonly packedIds: { readonly size: number; readonly memoryBytes: number } | undefined;
  readonly keptIds: { readonly count: number; readonly memoryBytes: number };
  readonly results: { readonly memoryBytes: number };
  readonly groups: ReadonlyMap<number, { addSize(size: StateSize): void }>;
};

/** Adds the memory use of one partition's state to `size`. Visits every group. */
export function addStateSize(
  size: StateSize,
  { groups, senders, dedup, packedIds, keptIds, results }: MeasuredState,
): void {
  size.groups += groups.size;
  size.senders += senders.size + (packedIds ?? dedup).size + keptIds.count;
  size.packedBytes += senders.packedBytes + (packedIds?.memoryBytes ?? 0) + keptIds.memoryBytes;
  size.packedBytes += results.memoryBytes;
  for (const group of groups.values()) {
    group.addSize(size);
  }
}
