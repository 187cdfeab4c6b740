import type { TopicStream } from '../../core/topics/topic-stream.ts';
import { publishTimeOf, type TimeSlicedLog } from '../queries/time-sliced-reader.ts';
import { type IndexedLog, offsetsFrom } from '../store/stored-offsets.ts';

type Range = Readonly<Record<'from' | 'below', number>>;

/**
 * Finds the offset in a range at which a read of topics from a time can start. All their messages
 * that it skips are older. The reader must still test the later ones.
 */
export async function findStartOffset(
  source: IndexedLog & TimeSlicedLog,
  topics: readonly TopicStream[],
  time: number,
  { from, below }: Range,
): Promise<number> {
  if (time <= 0) {
    return from;
  }

  let start = below;
  for (const topic of topics) {
    const first = Math.max(from, topic.trimmed);
    const limit = topic.searchLimit(first, time);
    if (limit !== undefined && first < start) {
      start = await bisect(source, topic, time, { from: first, below: Math.min(limit, start) });
    }
  }
  return Math.max(from, start);
}

/** Finds a topic's first message at or after a time, or else the end of the range. */
async function bisect(
  source: IndexedLog & TimeSlicedLog,
  { id }: TopicStream,
  time: number,
  range: Range,
) {
  let low = range.from;
  let high = range.below;
  let found = high;

  // The first probe is at the start, because the further pages of a read have nothing to skip.
  for (let probe = low; low < high; probe = Math.floor((low + high) / 2)) {
    const offset = (await offsetsFrom(source, id, probe, 1))?.offsets[0] ?? high;
    if (offset >= high) {
      high = probe;
      continue;
    }

    // An entry is missing only if the retention has ended for it, and for all earlier ones.
    const publishedAt = (await publishTimeOf(source, offset)) ?? 0;
    if (publishedAt < time) {
      low = offset + 1;
    } else {
      found = offset;
      high = probe;
    }
  }
  return found;
}
