import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import type { MatchRun } from '../../core/group/known-matches.ts';
import { storedMatches } from '../store/stored-matches.ts';
import type { QuerySource } from './query-source.ts';

const scanLimit = 1_000;

/**
 * Finds the offsets of up to `limit` messages of a queue, subscription or topic from `from` on, in memory or in the
 * store. Undefined if there are none.
 */
export async function matchesFrom(
  { partition, log, storage }: QuerySource,
  id: number,
  from: number,
  limit: number,
): Promise<MatchRun | undefined> {
  const { fold } = log;
  let position = from;
  for (;;) {
    const found = fold.matches.after(id, position, limit);
    if (found !== 'stored') return found;
    // A checkpoint during the read can move matches from memory to the store. Continue from here to miss none.
    const storedEnd = fold.matches.storedUntil(id);
    const stored = await storedMatches(storage, partition, id, position, limit);
    if (stored !== undefined) return stored;
    position = storedEnd;
  }
}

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
    position = group.settled.endOfIntervalAt(position) ?? position;
    const run = await matchesFrom(source, group.id, position, scanLimit);
    if (run === undefined) return offsets;
    for (const offset of run.offsets) {
      position = offset + 1;
      if (offsets.length < limit && group.isWaitingInOrder(offset) && wanted(offset)) offsets.push(offset);
    }
  }
  return offsets;
}
