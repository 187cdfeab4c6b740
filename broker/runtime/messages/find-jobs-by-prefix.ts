// Finds the unfinished jobs whose dedup ids share a prefix. A queue keeps only hashes of its ids in
// memory, so the ids of the candidates are read from the log.
import { Entry } from '../../../proto/log/protobuf-types.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import { ownershipPredicate } from '../../core/partition/operations/cancel-jobs.ts';
import type {
  PrefixedJob,
  PrefixedJobs,
  PrefixedJobsQuery,
} from '../queries/prefixed-jobs-query-types.ts';
import { groupIn, type QuerySource } from '../queries/query-source.ts';
import { batchSize } from '../queries/time-sliced-reader.ts';

/** The most reads for one page. A page also ends with the first read that has a match. */
const readsMax = 20;
/** The most candidates of one read, and the most jobs that are examined for it. */
const stepMax = { rows: batchSize.rows, checks: 5_000 };

export async function findJobsByPrefix(
  source: QuerySource,
  query: PrefixedJobsQuery,
): Promise<PrefixedJobs> {
  const { highWatermark } = source.log;
  const below = Math.min(query.below ?? highWatermark, highWatermark);
  const jobs: PrefixedJob[] = [];

  let next = query.from;
  for (let reads = 0; reads < readsMax && next < below && jobs.length === 0; reads++) {
    await source.timeSlicer.giveWay();
    const { offsets, end } = candidates(source, query, next, below);
    const rows =
      offsets.length === 0
        ? []
        : await source.storage.readOffsets(source.partition, offsets, batchSize);
    const isCut = rows.length > 0 && rows.length < offsets.length;
    next = isCut ? rows.at(-1)!.offset + 1 : end;
    jobs.push(...matchesAmong(source, query, rows));
  }
  return { jobs, next, below };
}

/** Yields the candidates that have the prefix. The queue's filter learns the ids of all of them. */
function* matchesAmong(
  source: QuerySource,
  { group, prefix }: PrefixedJobsQuery,
  rows: readonly ReadRow[],
): Generator<PrefixedJob> {
  const { uniqueJobIds } = groupIn(source, group);
  const leases = source.leader?.dispatcher(group)?.leases;

  for (const { offset, bytes } of rows) {
    const { message } = Entry.decode(bytes);
    const dedupId = message?.dedupId ?? '';
    uniqueJobIds?.prefixes.learn(offset, dedupId);
    if (dedupId.startsWith(prefix)) {
      yield { dedupId, isLeased: leases?.has(offset) ?? false, tokenHash: message?.tokenHash ?? 0 };
    }
  }
}

/**
 * The offsets of the next jobs that the user may cancel, and the offset after the examined ones.
 */
function candidates(source: QuerySource, query: PrefixedJobsQuery, from: number, below: number) {
  const { uniqueJobIds } = groupIn(source, query.group);
  if (uniqueJobIds === undefined) {
    return { offsets: [], end: below };
  }

  const isOwn = ownershipPredicate(query);
  const { offsets, end } = uniqueJobIds.prefixes.candidates(query.prefix, from, below, stepMax);
  return { offsets: offsets.filter((offset) => isOwn(uniqueJobIds.get(offset)!)), end };
}
