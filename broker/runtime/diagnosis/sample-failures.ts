import {
  comparedCausesMax,
  type FailureSample,
  type SampledMessage,
  spreadIndexes,
} from '../../core/diagnosis/failures/failure-sample-types.ts';
import { failuresMin } from '../../core/diagnosis/traits/significance.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { candidatesIn, historyFrom } from '../messages/scan-group-history.ts';
import type { QueryOf } from '../queries/partition-query-types.ts';
import { groupIn, type QuerySource } from '../queries/query-source.ts';
import { TimeSlicedReader } from '../queries/time-sliced-reader.ts';
import { CauseTally, type FailedMessage, readErrors } from './count-causes.ts';
import { MessageSampler, samplerLimits } from './message-sampler.ts';

/**
 * The most failures and neighbours in one comparison. The partitions of a subscription divide it.
 */
const sampleLimits = {
  /** The errors that are read for each state, and the size of their entries. */
  errors: 1_000,
  errorBytes: 8 * 1024 * 1024,
  failedMessages: 400,
  /** The messages that follow the failed ones. The successes are among them. */
  neighbours: 2_000,
};
const neighboursOfEachMin = 5;
const scannedAtOnce = 128;

/**
 * Reads a bounded sample of a group's failed messages, and of the messages that were sent right
 * after them.
 */
export async function sampleFailures(
  source: QuerySource,
  query: QueryOf<'failureSample'>,
): Promise<FailureSample> {
  const group = groupIn(source, query.group);
  const { share, period } = query;
  const errorReader = new TimeSlicedReader(source, share * sampleLimits.errorBytes);
  const errorsMax = Math.ceil(share * sampleLimits.errors);
  const dead = new CauseTally(source, group, 'dead', errorsMax);
  const retrying = new CauseTally(source, group, 'retrying', errorsMax);
  await readErrors(errorReader, [dead]);
  await readErrors(errorReader, [retrying]);
  const failed = [...dead.failed, ...retrying.failed].sort((a, b) => a.offset - b.offset);
  const sampler = new MessageSampler(source, group, share);
  const part = share * affordablePart(group);
  const startsMax = Math.ceil(part * sampleLimits.failedMessages);
  const starts = period
    ? await startsInPeriod(sampler, period, startsMax)
    : startsOf(failed, startsMax, historyFrom(source, group));
  const around = await neighboursOf(source, group, starts, {
    share,
    count: part * sampleLimits.neighbours,
  });
  const offsets = new Set([...(period ? [] : starts), ...around.offsets]);
  const failures = new Map(failed.map((one) => [one.offset, one]));
  const read = await sampler.read([...offsets], (offset) => failures.has(offset));
  const messages = [...read].flatMap(([offset, message]): SampledMessage[] => {
    if (message === undefined) {
      return [];
    }
    const failure = failures.get(offset);
    const state = failure?.state ?? (isAcked(source, group, offset) ? 'acked' : 'other');
    return [{ ...message, state, cause: failure?.cause }];
  });
  const hasAllStarts = period !== undefined || starts.length === failed.length;
  const isComplete = hasAllStarts && around.isComplete && read.size === offsets.size;
  return { causes: [...dead.causes, ...retrying.causes], messages, isComplete };
}

/**
 * The partition's state reports a message as acked once it has forgotten its end, so only the
 * history counts.
 */
const isAcked = (source: QuerySource, group: DeliveryGroup, offset: number): boolean =>
  offset >= historyFrom(source, group) && group.stateOf(offset) === 'acked';

/**
 * The part of a full sample that fits into the limit of bytes, if the messages are as large as the
 * failed ones.
 */
function affordablePart({ dead, retrying }: DeliveryGroup): number {
  const size = (dead.bytes + retrying.bytes) / Math.max(1, dead.count + retrying.count);
  return Math.min(
    1,
    samplerLimits.messageBytes / (size * (sampleLimits.failedMessages + sampleLimits.neighbours)),
  );
}

/**
 * Chooses the offsets of up to `max` failed messages. A rare cause gets as many as a common one, if
 * it has them. Messages from `historyStart` on are preferred, because the successes of an earlier
 * time are gone.
 */
function startsOf(failed: readonly FailedMessage[], max: number, historyStart: number): number[] {
  if (failed.length <= max) {
    return failed.map(({ offset }) => offset);
  }
  const causes = [...Map.groupBy(failed, ({ cause }) => cause).values()].sort(
    (a, b) => b.length - a.length,
  );
  const rarestFirst = causes.slice(0, comparedCausesMax).reverse();
  const starts: number[] = [];
  for (const [index, all] of rarestFirst.entries()) {
    const recent = all.filter(({ offset }) => offset >= historyStart);
    const own = recent.length >= failuresMin ? recent : all;
    const quota = Math.floor((max - starts.length) / (rarestFirst.length - index));
    starts.push(...spreadIndexes(own.length, quota).map((at) => own[at]!.offset));
  }
  return starts.sort((a, b) => a - b);
}

/** Spreads offsets over the entries of a period, for a partition that has no failures itself. */
async function startsInPeriod(
  sampler: MessageSampler,
  period: NonNullable<QueryOf<'failureSample'>['period']>,
  max: number,
): Promise<number[]> {
  const from = await sampler.offsetAt(period.from);
  const until = await sampler.offsetAt(period.to + 1, from);
  return [
    ...new Set([from, ...spreadIndexes(until - from, max).map((index) => from + index), until]),
  ];
}

/**
 * Finds the messages that follow each start, up to the next start. `isComplete` is true if none was
 * left out.
 */
async function neighboursOf(
  source: QuerySource,
  group: DeliveryGroup,
  starts: readonly number[],
  { share, count }: { readonly share: number; readonly count: number },
): Promise<{ offsets: number[]; isComplete: boolean }> {
  const offsets: number[] = [];
  let isComplete = true;
  let scansLeft = share * samplerLimits.scanned;
  for (let index = 0; index < starts.length - 1; index++) {
    // Each gap may use an equal part of the allowance that is left.
    const gapsLeft = starts.length - 1 - index;
    const full =
      offsets.length +
      1 +
      Math.max(neighboursOfEachMin, Math.floor((count - offsets.length) / gapsLeft));
    const next = starts[index + 1]!;
    let from = Math.max(starts[index]!, historyFrom(source, group));
    const end = Math.min(next, from + Math.ceil(scansLeft / gapsLeft));
    for (
      let width = scannedAtOnce;
      from < end && offsets.length <= full;
      width = Math.min(4 * width, 4_096)
    ) {
      const until = Math.min(end, from + width);
      offsets.push(...(await candidatesIn(source, group, from, until)));
      scansLeft -= until - from;
      from = until;
    }
    if (
      offsets.splice(full).length > 0 ||
      from < next ||
      starts[index]! < historyFrom(source, group)
    ) {
      isComplete = false;
    }
  }
  return { offsets, isComplete };
}
