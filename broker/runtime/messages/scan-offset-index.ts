import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { type QuerySource, readAtOnce, topicIn } from '../queries/query-source.ts';
import { offsetsFrom } from '../store/stored-offsets.ts';

const scanLimit = 1_000;

/** Finds the offsets of messages in a group that were never settled, requeued or scheduled. */
export async function waitingInOrder(
  source: QuerySource,
  group: DeliveryGroup,
  from: number,
  limit: number,
  wanted: (offset: number) => boolean,
): Promise<number[]> {
  const offsets: number[] = [];
  let position = Math.max(from, group.cursor);
  while (offsets.length < limit) {
    await source.timeSlicer.giveWay();
    position = group.settled.endOfIntervalAt(position) ?? position;
    const run = await offsetsFrom(source, group.id, position, scanLimit);
    if (run === undefined) {
      return offsets;
    }
    for (const offset of run.offsets) {
      position = offset + 1;
      if (offsets.length < limit && group.isWaitingInOrder(offset) && wanted(offset)) {
        offsets.push(offset);
      }
    }
  }
  return offsets;
}

export type SearchRange = Readonly<Record<'from' | 'below', number>>;

/**
 * The offsets of the last `count` messages of a queue, subscription or topic in [from, below),
 * ascending. It widens its search until it has enough. The index that it reads may have forgotten a
 * group's messages below the group's cursor.
 */
export async function lastOffsets(
  source: QuerySource,
  id: number,
  range: SearchRange,
  count: number,
): Promise<number[]> {
  const first = Math.max(
    range.from,
    source.log.state.groups.has(id) ? 0 : topicIn(source, id).trimmed,
  );
  for (let width = 4 * count; ; width *= 8) {
    const from = Math.max(first, range.below - width);
    const found = await lastBetween(source, id, { ...range, from }, count);
    if (found.length >= count || from === first) {
      return found;
    }
  }
}

async function lastBetween(
  source: QuerySource,
  id: number,
  { from, below }: SearchRange,
  count: number,
): Promise<number[]> {
  let last: number[] = [];
  for (let position = from; position < below;) {
    await source.timeSlicer.giveWay();
    const run = await offsetsFrom(source, id, position, Math.max(count, readAtOnce.rows));
    if (run === undefined) {
      break;
    }
    last = [...last, ...run.offsets.filter((offset) => offset < below)].slice(-count);
    position = run.offsets.at(-1)! + 1;
  }
  return last;
}
