// What a partition's leader reports about dead letters. Those that have just left by `deadTo` count
// too.

import { limits } from '../../../proto/limits.ts';
import { errorLine } from '../../../proto/shared/diagnosis/error-pattern.ts';
import type { Symptoms } from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { type QuerySource, readEntries } from '../queries/query-source.ts';
import { TimeSlicedReader } from '../queries/time-sliced-reader.ts';
import { CauseTally, movedDeadLettersOf, readErrors } from './count-causes.ts';

/** The commonest error is taken from this many dead letters, spread over all of them. */
const lettersSampled = 100;
const causesReported = 3;
const readBytesMax = 4 * 1024 * 1024;

type Read = Pick<Symptoms, 'lastDead' | 'deadErrors'>;

/** Caches the errors of each group's dead letters, until these change. */
const cache = new WeakMap<DeliveryGroup, { readonly version: string; readonly read: Read }>();

export const deadCountOf = (source: QuerySource, group: DeliveryGroup): number =>
  group.dead.count + (movedDeadLettersOf(source, group)?.count ?? 0);

const versionOf = (source: QuerySource, group: DeliveryGroup): string =>
  `${deadCountOf(source, group)} ${source.leader?.activity.meters.get(group.id)?.died}`;

/** Reads and caches the newest dead letter of each group, and a sample of its errors. */
export async function loadDeadLetters(
  source: QuerySource,
  groups: readonly DeliveryGroup[],
): Promise<void> {
  const stale = groups.filter(
    (group) =>
      deadCountOf(source, group) > 0 && cache.get(group)?.version !== versionOf(source, group),
  );
  if (stale.length === 0) {
    return;
  }
  const max = Math.min(lettersSampled, Math.ceil(limits.errorsCountedMax / stale.length));
  const wanted = stale.flatMap((group) => {
    const newest =
      group.dead.count > 0
        ? group.dead.newest()
        : movedDeadLettersOf(source, group)?.letters.at(-1);
    // The moved letters may have become too old since they were counted.
    if (newest === undefined) {
      return [];
    }
    const tally = new CauseTally(source, group, 'dead', max);
    return [{ group, version: versionOf(source, group), newest, tally, read: {} as Read }];
  });
  const byEntry = new Map(wanted.map((one) => [one.newest.at, one]));
  for await (const { offset: at, entry } of readEntries(source, byEntry.keys())) {
    const { newest, read } = byEntry.get(at)!;
    const letter = entry.settled?.dead?.find((dead) => dead.offset === newest.offset);
    read.lastDead = {
      since: entry.timestamp ?? 0,
      error: errorLine(letter?.error || letter?.reason || ''),
    };
  }
  const several = wanted.map(({ tally }) => tally).filter(({ total }) => total > 1);
  await readErrors(new TimeSlicedReader(source, readBytesMax), several);
  for (const { group, version, tally, read } of wanted) {
    const sampled = tally.causes
      .slice(0, causesReported)
      .map(({ error, count }) => ({ error, count }));
    read.deadErrors =
      tally.total === 1 && read.lastDead ? [{ error: read.lastDead.error, count: 1 }] : sampled;
    cache.set(group, { version, read });
  }
}

export function deadLetterSymptoms(source: QuerySource, group: DeliveryGroup): Symptoms {
  if (deadCountOf(source, group) === 0) {
    return {};
  }
  const count = movedDeadLettersOf(source, group)?.count;
  return {
    ...cache.get(group)?.read,
    ...(count && { moved: [{ target: group.definition.deadTo!, count }] }),
  };
}
