import type { Send } from './history.ts';

/** An injected fault: its kind, target and start time. */
export interface FaultRecord {
  readonly kind: string;
  readonly detail: string;
  readonly at: number;
  /** The partitions that the fault may have made unavailable. */
  readonly affected: readonly number[];
}

export interface Outage {
  readonly kind: string;
  readonly partition: number;
  /**
   * The time from the fault until a send that began after it was confirmed. Undefined if none was.
   */
  readonly ms: number | undefined;
}

/** Measures how long producers could not send to each affected partition after each fault. */
export function outagesOf(faults: readonly FaultRecord[], sends: readonly Send[]): Outage[] {
  const confirmed = sends.filter(({ outcome }) => outcome === 'confirmed');
  const byPartition = Map.groupBy(confirmed, ({ id }) => Number(id!.split('-', 1)[0]));
  return faults.flatMap(({ kind, at, affected }) =>
    affected.map((partition) => {
      const after = (byPartition.get(partition) ?? []).filter(({ askedAt }) => askedAt >= at);
      const first = after.reduce(
        (least, { respondedAt }) => Math.min(least, respondedAt),
        Number.POSITIVE_INFINITY,
      );
      return { kind, partition, ms: Number.isFinite(first) ? first - at : undefined };
    }),
  );
}

export interface OutageStats {
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
}

export function statsOf(durations: readonly number[]): OutageStats | undefined {
  if (durations.length === 0) {
    return undefined;
  }
  const sorted = durations.toSorted((a, b) => a - b);
  const at = (share: number) =>
    sorted[Math.min(sorted.length - 1, Math.ceil(share * sorted.length) - 1)]!;
  return { p50: at(0.5), p99: at(0.99), max: sorted.at(-1)! };
}
