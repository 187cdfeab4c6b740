import type { IResultsCut } from '../../../proto/log/protobuf-types.ts';

/** The limit at which a queue has lost results before their time. The names are stored. */
export type ResultLimit = 'queueResults' | 'queueBytes' | 'partitionResults' | 'disk';

/** A series of early removals of a queue's results, at one limit. */
export interface ResultsCut {
  readonly limit: ResultLimit;
  /** The date of the first removal. */
  readonly since: number;
  /** The date of the latest removal. */
  readonly at: number;
  /** The number of results that the series has removed. */
  readonly count: number;
  /** The age of the newest result that the latest removal took. */
  readonly keptMs: number;
}

export const noResultCuts: readonly ResultsCut[] = [];

/** A series ends after this long without a removal. Checkpoints depend on this number. */
const seriesGapMs = 3_600_000;

export const decodeResultsCut = (cut: IResultsCut): ResultsCut => ({
  limit: cut.limit as ResultLimit,
  since: cut.since ?? 0,
  at: cut.at ?? 0,
  count: cut.count ?? 0,
  keptMs: cut.keptMs ?? 0,
});

/** Adds a removal to the latest series of each limit. Its series becomes the last one. */
export function withResultsCut(
  cuts: readonly ResultsCut[],
  cut: Omit<ResultsCut, 'since'>,
): readonly ResultsCut[] {
  const series = cuts.find(({ limit, at }) => limit === cut.limit && cut.at - at < seriesGapMs);
  const count = (series?.count ?? 0) + cut.count;
  const others = cuts.filter(({ limit }) => limit !== cut.limit);
  return [...others, { ...cut, since: series?.since ?? cut.at, count }];
}
