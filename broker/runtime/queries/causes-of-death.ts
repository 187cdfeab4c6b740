import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import type { QuerySource } from './query-source.ts';
import { readEntries } from './read-entries.ts';

/** Why a message became a dead letter, and its last consumer's error. Either may be empty. */
export interface CauseOfDeath {
  readonly reason: string;
  readonly error: string;
}

/**
 * Reads the causes of the dead letters among `offsets` from the log. One entry covers all messages that were settled
 * together, so the result may have more. If a message died twice, the later entry counts.
 */
export async function causesOfDeath(
  source: QuerySource,
  group: DeliveryGroup,
  offsets: readonly number[],
): Promise<Map<number, CauseOfDeath>> {
  const causes = new Map<number, CauseOfDeath>();
  const letters = offsets.flatMap((offset) => group.dead.get(offset) ?? []);
  const entries = letters.map(({ at }) => at);
  for await (const { entry } of readEntries(source, entries))
    for (const { offset, reason, error } of entry.settled?.dead ?? [])
      causes.set(offset ?? 0, { reason: reason ?? '', error: error ?? '' });
  return causes;
}
