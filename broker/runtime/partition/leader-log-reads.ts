import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import type { EffectOf, PartitionInput } from '../../core/partition/input-and-effect-types.ts';
import { matchRule } from '../../core/postpone/match-rule.ts';
import type { RuleMatchRequest } from '../../core/postpone/rule-match-request.ts';
import type { SkippableMessages } from '../../core/topics/skip-to-time-hint.ts';
import { TimeSliceQueue, TimeSlicer } from '../queries/time-sliced-reader.ts';
import type { ReadAhead } from '../store/read-ahead.ts';
import type { RowCache } from '../store/row-cache.ts';
import { storedOffsets } from '../store/stored-offsets.ts';
import { findStartOffset } from '../topics/find-start-offset.ts';

export interface ReadDependencies {
  readonly storage: StorageAdapter;
  readonly cache: RowCache;
  readonly readAhead: ReadAhead;
}

export type ReadEffect = EffectOf<'rows' | 'scan' | 'readLog'>;

/** The size of one read while a new subscription is filled from the log. */
const fillLimit = { rows: 2_000, bytes: 2 * 1024 * 1024 };
const readBytesMax = 8 * 1024 * 1024;
/**
 * The lines for the tests of rules of postponement. No delivery waits behind a search, or behind
 * the sweep of a rule.
 */
const lineOfDeliveries = new TimeSliceQueue();
const lineOfSweeps = new TimeSliceQueue();

/**
 * Serves a partition leader's read of log entries from the cache. Undefined if the read cannot end
 * at once.
 */
export function readCached(
  cache: RowCache,
  partition: number,
  effect: ReadEffect,
): PartitionInput | undefined {
  if (effect.type !== 'rows' || effect.test !== undefined) {
    return undefined;
  }
  const rows = cachedRows(cache, partition, effect.offsets);
  return rows && { type: 'rowsRead', group: effect.group, rows, reader: effect.reader };
}

/** The rows at these offsets. Undefined unless all of them are cached. */
function cachedRows(
  cache: RowCache,
  partition: number,
  offsets: readonly number[],
): ReadRow[] | undefined {
  const rows: ReadRow[] = [];
  for (const offset of offsets) {
    const bytes = cache.get(partition, offset);
    if (bytes === undefined) {
      return undefined;
    }
    rows.push({ offset, bytes });
  }
  return rows;
}

/**
 * Reads log entries or index data from the store for a partition's leader, and passes the result to
 * `onRead`.
 */
export async function readStored(
  { storage, cache, readAhead }: ReadDependencies,
  partition: number,
  effect: ReadEffect,
  onRead: (input: PartitionInput) => void,
): Promise<void> {
  const { group } = effect;
  if (effect.type === 'scan') {
    const run = await storedOffsets(storage, partition, group, effect.from, effect.limit);
    return onRead({ type: 'scanned', group, run, reader: effect.reader });
  }
  if (effect.type === 'readLog') {
    const from = effect.skip
      ? await startOf(storage, partition, effect.from, effect.skip)
      : effect.from;
    const rows = await storage.read(partition, from, effect.until, fillLimit);
    return onRead({
      type: 'logRead',
      group,
      rows,
      next: rows.length === 0 ? effect.until : rows.at(-1)!.offset + 1,
    });
  }
  const { offsets, inOrder, reader, test } = effect;
  const pass = async (rows: readonly ReadRow[], rule: RuleMatchRequest) => {
    const line = reader === 'postpone' ? lineOfSweeps : lineOfDeliveries;
    const tested = await new TimeSlicer(undefined, line).finish(matchRule(partition, rule, rows));
    onRead({ type: 'rowsRead', group, rows, reader, tested });
  };
  const cached = test && cachedRows(cache, partition, offsets);
  if (cached) {
    return pass(cached, test);
  }
  const ahead = inOrder ? await readAhead.take(partition, group, offsets) : undefined;
  const rows =
    ahead ??
    (await storage.readOffsets(partition, offsets, { rows: offsets.length, bytes: readBytesMax }));
  const nextRead = inOrder && readAhead.readOn(partition, group, rows);
  if (test === undefined) {
    onRead({ type: 'rowsRead', group, rows, reader });
  }
  await Promise.all([test && pass(rows, test), nextRead]);
}

/** The offset at which a backfill or a seek from a time goes on. */
function startOf(
  storage: StorageAdapter,
  partition: number,
  from: number,
  { topics, time, below, state }: SkippableMessages,
): Promise<number> {
  const source = { partition, storage, log: { state }, timeSlicer: new TimeSlicer() };
  return findStartOffset(source, topics, time, { from, below });
}
