// Finds a dead letter by its dedup id, if its send is older than the history. The partition's state
// lists the dead letters but not their ids, so they are read. The leader remembers a hash of each
// id that it has read, which makes the next search quick.
import { hashText } from '../../../proto/log/partition-hash.ts';
import { historyStartOf } from '../../core/log/history-start.ts';
import type { QueryOf, QueryResults } from '../queries/partition-query-types.ts';
import { groupIn, type QuerySource } from '../queries/query-source.ts';
import { TimeSlicedReader } from '../queries/time-sliced-reader.ts';

/** The most hashes that a leader remembers. Further dead letters are read at each search. */
const hashesMax = 50_000;
/**
 * One search reads about this much, so that it responds to another node within that node's
 * deadline.
 */
const readMax = { letters: 2_000, bytes: 64 * 1024 * 1024 };

/** The hashes of the ids that each leader has read, by offset. */
const memories = new WeakMap<object, Map<number, number>>();

function hashesOf({ leader, log }: QuerySource): Map<number, number> {
  const hashes = leader ? memories.getOrInsert(leader, new Map()) : new Map<number, number>();
  let letters = 0;
  for (const group of log.state.groups.values()) {
    letters += group.dead.count;
  }
  // Most of the hashes are then of letters that are gone.
  if (hashes.size > 2 * letters) {
    hashes.clear();
  }
  return hashes;
}

/**
 * Searches the old dead letters of a queue below an offset, newest first. Gives `below` if the
 * search must go on.
 */
export async function findOldDeadJob(
  source: QuerySource,
  query: QueryOf<'job'>,
): Promise<QueryResults['job']> {
  const { group, dedupId, below = Number.POSITIVE_INFINITY } = query;
  const { dead } = groupIn(source, group);
  let index = dead.indexFrom(Math.min(below, historyStartOf(source.log)));
  if (index === 0) {
    return {};
  }
  const hashes = hashesOf(source);
  const hash = hashText(dedupId) | 0;
  const offsets: number[] = [];
  for (let bytes = 0; index > 0 && offsets.length < readMax.letters && bytes < readMax.bytes;) {
    const { offset, size } = dead.at(--index);
    if ((hashes.get(offset) ?? hash) !== hash) {
      continue;
    }
    offsets.push(offset);
    bytes += size;
  }
  let newest: number | undefined;
  for await (const { offset, entry } of new TimeSlicedReader(source).entries(offsets)) {
    const id = entry.message?.dedupId ?? '';
    if (id === dedupId) {
      newest = offset;
    }
    if (hashes.size < hashesMax) {
      hashes.set(offset, hashText(id) | 0);
    }
  }
  if (newest !== undefined) {
    return { offset: newest };
  }
  return index > 0 ? { below: offsets.at(-1)! } : {};
}
