// Counts the causes in all groups of a partition, for the list of the broker's causes.

import { limits } from '../../../proto/limits.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { FailedState } from '../../core/diagnosis/failures/shared-traits.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { TimeSlicedReader } from '../queries/time-sliced-reader.ts';
import { CauseTally, readErrors } from './count-causes.ts';
import { deadCountOf } from './dead-letter-symptoms.ts';
import type { ErrorCount, ErrorCounts } from './error-count-types.ts';

/** The most bytes of log entries that one count reads. */
const readBytesMax = 16 * 1024 * 1024;

/** Caches the counts of each group, until its chosen messages change. */
const cache = new WeakMap<DeliveryGroup, ErrorCounts & { readonly version: string }>();

/** Counts the errors of these groups, by group id. Groups without a failed message are left out. */
export async function countErrors(
  source: QuerySource,
  groups: readonly DeliveryGroup[],
): Promise<Map<number, ErrorCounts>> {
  const choices = chooseMessages(source, groups);
  const stale = choices.filter(({ group, version }) => cache.get(group)?.version !== version);
  await readErrors(
    new TimeSlicedReader(source, readBytesMax),
    stale.flatMap(({ tallies }) => tallies),
  );
  for (const { group, tallies, version } of stale) {
    const isSampled = tallies.some(({ isComplete, failed }) => !isComplete && failed.length > 0);
    cache.set(group, {
      version,
      isSampled,
      counts: tallies.flatMap((tally) => countsOf(group, tally)),
    });
  }
  return new Map(choices.map(({ group }) => [group.id, cache.get(group)!]));
}

/**
 * Shares the partition's budget of reads. Small groups are read whole, and leave the rest to the
 * large ones.
 */
function chooseMessages(source: QuerySource, groups: readonly DeliveryGroup[]) {
  const countOf = (group: DeliveryGroup, state: FailedState) =>
    state === 'dead' ? deadCountOf(source, group) : group.retrying.count;
  const failedCount = (group: DeliveryGroup) => countOf(group, 'retrying') + countOf(group, 'dead');
  const failing = groups
    .filter((group) => failedCount(group) > 0)
    .sort((a, b) => failedCount(a) - failedCount(b));
  let left: number = limits.errorsCountedMax;
  return failing.map((group, index) => {
    const share = Math.floor(left / (failing.length - index));
    const states = (['retrying', 'dead'] as const).filter((state) => countOf(group, state) > 0);
    const tallies = states.map((state) => {
      const max = Math.max(1, Math.round((share * countOf(group, state)) / failedCount(group)));
      return new CauseTally(source, group, state, max);
    });
    const chosen = tallies.flatMap((tally) => tally.chosen);
    left -= chosen.length;
    const checksum = sumOf(chosen, ({ offset, at }) => offset + at);
    return {
      group,
      tallies,
      version: `${failedCount(group)} ${checksum} ${group.definition.catalogOffset}`,
    };
  });
}

function countsOf(group: DeliveryGroup, tally: CauseTally): ErrorCount[] {
  const { state, total, chosen, failed, causes } = tally;
  const isLastAttempt = ({ offset, attempts }: (typeof chosen)[number]) =>
    attempts + 1 >= group.maxAttemptsOf(offset);
  const last = new Set(
    state === 'dead' ? [] : chosen.filter(isLastAttempt).map(({ offset }) => offset),
  );
  const none = { retrying: 0, dead: 0 };
  if (failed.length === 0) {
    return [
      {
        id: '',
        error: '',
        ...none,
        [state]: total,
        lastAttempt: (last.size * total) / chosen.length,
      },
    ];
  }
  const lastByCause = Map.groupBy(
    failed.filter(({ offset }) => last.has(offset)),
    ({ cause }) => cause,
  );
  return causes.map(({ id, error, count }) => {
    const lastAttempt = ((lastByCause.get(id)?.length ?? 0) * total) / failed.length;
    return {
      id,
      error,
      ...none,
      [state]: count,
      lastAttempt,
      ...(state === 'dead' && { lastDeadAt: tally.lastFailureOf(id) }),
    };
  });
}
