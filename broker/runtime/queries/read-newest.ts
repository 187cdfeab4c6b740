import { limits } from '../../../proto/limits.ts';
import type { ReadRow } from '../../core/dispatch/group-dispatcher.ts';
import { matchesFrom } from './find-matches.ts';
import type { QueryOf } from './partition-query.ts';
import { type QuerySource, topicIn } from './query-source.ts';
import { wantedBy } from './topic-wish.ts';

/** The most messages that `readNewest` examines. */
const looksMax = 10_000;
const bytesMax = 8 * 1024 * 1024;
/** A backward slice is small enough for one read at any message size, because its last rows are needed first. */
const sliceRows = 16;
const wholeSlice = { rows: sliceRows, bytes: 2 * sliceRows * limits.payloadBytesMax };
const matchesAtOnce = 500;

/** Reads a topic's latest messages in this partition, newest first. Rejects as `readTopicPage` does. */
export async function readNewest(source: QuerySource, query: QueryOf<'newest'>): Promise<ReadRow[]> {
  const { topic, limit } = query;
  const isWanted = wantedBy(query, source);
  const found: ReadRow[] = [];
  let below = topicIn(source, topic).nextMatchFrom;
  let looks = 0;
  let read = 0;
  while (found.length < limit && looks < looksMax && read < bytesMax) {
    const offsets = await lastMatches(source, topic, below);
    if (offsets.length === 0) break;
    const rows = await source.storage.readOffsets(source.partition, offsets, wholeSlice);
    for (const { offset, bytes } of rows.toReversed()) {
      const row = { offset, bytes };
      if (isWanted(row)) found.push(row);
      read += bytes.length;
    }
    looks += offsets.length;
    below = offsets[0]!;
  }
  return found.slice(0, limit);
}

/** The last matches before `below`, ascending. It widens the searched range until it has enough. */
async function lastMatches(source: QuerySource, topic: number, below: number): Promise<number[]> {
  const first = topicIn(source, topic).trimmed;
  for (let stretch = 4 * sliceRows; ; stretch *= 8) {
    const from = Math.max(first, below - stretch);
    const found = await lastBetween(source, topic, { from, below });
    if (found.length >= sliceRows || from === first) return found;
  }
}

async function lastBetween(
  source: QuerySource,
  topic: number,
  { from, below }: { readonly from: number; readonly below: number },
): Promise<number[]> {
  let last: number[] = [];
  for (let position = from; position < below; ) {
    const run = await matchesFrom(source, topic, position, matchesAtOnce);
    if (run === undefined) break;
    last = [...last, ...run.offsets.filter((offset) => offset < below)].slice(-sliceRows);
    position = run.offsets.at(-1)! + 1;
  }
  return last;
}
