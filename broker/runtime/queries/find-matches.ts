import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import type { MatchRun } from '../../core/group/recent-matches.ts';
import { storedMatches } from '../store/stored-matches.ts';
import type { QuerySource } from './query-source.ts';

const scanLimit = 1_000;

/** At most `limit` matches of a group or a topic from `from` on, wherever they are known; undefined when there are none. */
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
    // What is stored while the store is read may be in neither answer: it is looked for from here.
    const storedEnd = fold.matches.storedUntil(id);
    const stored = await storedMatches(storage, partition, id, position, limit);
    if (stored !== undefined) return stored;
    position = storedEnd;
  }
}

/** At most `limit` offsets ≥ `from` of messages that wait in the order of the log and are `wanted`. */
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
