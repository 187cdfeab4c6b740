// The symptoms of the limit that keeps a group's ready messages back, and of holds and failed
// messages that keep back some of them.

import { firstLine } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { stuckAttempts } from '../../../proto/shared/diagnosis/groups/blocked-key-cause.ts';
import { deadLetterWarningShare } from '../../../proto/shared/diagnosis/groups/dead-letter-limit-causes.ts';
import type { Symptoms } from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import { type KeyExcess, maxLeasedOf } from '../../core/dispatch/limits/delivery-limits.ts';
import { holdEndOf, wholeGroup } from '../../core/dispatch/limits/worker-requested-holds.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { LimitReport } from '../../core/partition/diagnosis/delivery-bottleneck-report.ts';
import { postponedAt } from '../../core/postpone/postponed-state-lookups.ts';
import { formatMessageId, parseMessageId } from '../../core/routing/message-id.ts';
import { takeFirst } from '../../core/take-first.ts';
import { type QuerySource, readEntries } from '../queries/query-source.ts';

/** A health check examines at most this many of the oldest messages that block their keys. */
const blockingExamined = 100;

/** Caches the keys of the messages that each group's symptoms name, by message id. */
const keysCache = new WeakMap<DeliveryGroup, NonNullable<Symptoms['keys']>>();

export async function loadKeys(
  source: QuerySource,
  groups: readonly DeliveryGroup[],
): Promise<void> {
  for (const group of groups.filter(({ index }) => index !== undefined)) {
    const {
      blocked,
      hold,
      fullKey,
      exhaustedKey,
      hotKey,
      keys: known,
    } = limitSymptoms(source, group);
    const ids = [blocked, hold, fullKey, exhaustedKey, hotKey].flatMap((one) => one?.message ?? []);
    if (ids.every((id) => known?.[id] !== undefined)) {
      continue;
    }

    const offsets = ids.map((id) => parseMessageId(id).offset);
    const keys: Record<string, string> = {};
    for await (const { offset, entry } of readEntries(source, offsets)) {
      keys[formatMessageId(source.partition, offset)] = firstLine(entry.message?.key ?? '');
    }
    keysCache.set(group, keys);
  }
}

export function limitSymptoms(source: QuerySource, group: DeliveryGroup): Symptoms {
  const report = source.leader?.limitsOf(group, source.now);
  if (report === undefined) {
    return {};
  }

  const keys = keysCache.get(group);
  return {
    limit: report.limit,
    ...(report.isPolled && { isPolled: true }),
    ...(report.areConsumersBusy && { areConsumersBusy: true }),
    ...(keys && { keys }),
    ...detailsOf(source, group, report),
    ...holdSymptom(source, group, report),
    ...blockedSymptom(source, group),
    ...deadLetterUseSymptom(group, report),
    ...keyRatesCutSymptom(source, group),
  };
}

function deadLetterUseSymptom({ dead }: DeliveryGroup, { deadMax }: LimitReport): Symptoms {
  const isNear = deadMax !== undefined && dead.count >= deadLetterWarningShare * deadMax;
  return isNear ? { deadLetterUse: [{ dead: dead.count, max: deadMax }] } : {};
}

/** Describes the limit that is in the way. */
function detailsOf(source: QuerySource, group: DeliveryGroup, report: LimitReport): Symptoms {
  switch (report.limit) {
    case 'maxLeased':
      return { maxLeased: maxLeasedOf(group) };
    case 'maxLeasedPerKey':
      return fullKeySymptom(source, group, report.fullKey!.key);
    case 'ratePerKey':
      return exhaustedKeySymptom(source, group, report.fullKey!);
    case 'keyOrder':
      return hotKeySymptom(source, group);
    default:
      return {};
  }
}

function fullKeySymptom(source: QuerySource, group: DeliveryGroup, key: number): Symptoms {
  const running = source.leader!.dispatcher(group.id)?.leases.runningOf(key);
  const offset = running?.offset ?? group.index!.order.firstOfKey(key, 1)[0]!;

  return {
    fullKey: {
      message: formatMessageId(source.partition, offset),
      max: group.definition.maxLeasedPerKey!,
      ...(running?.cancelled && { cancelled: running.cancelled }),
    },
  };
}

function exhaustedKeySymptom(
  { leader, partition, now }: QuerySource,
  group: DeliveryGroup,
  { key, excess }: KeyExcess,
): Symptoms {
  const message = formatMessageId(partition, group.index!.order.firstOfKey(key, 1)[0]!);
  const opensInMs = leader!.rateLimits.keys.opensInMs(group, key, now);
  return { exhaustedKey: { message, keyReady: excess, opensInMs } };
}

function keyRatesCutSymptom({ leader, partition }: QuerySource, group: DeliveryGroup): Symptoms {
  const { keys } = leader!.rateLimits;
  const since = keys.forgotAt(group);
  return since === undefined ? {} : { keyRatesCut: { partition, since, max: keys.keysMax } };
}

/** Finds the message that blocks the most messages of its key. */
function hotKeySymptom({ partition }: QuerySource, { index }: DeliveryGroup): Symptoms {
  const { order } = index!;
  const heads = order.blockingFrom(0, blockingExamined).map((offset) => ({
    message: formatMessageId(partition, offset),
    blocks: order.countBlockedBy(offset),
  }));

  const [hotKey] = heads.sort((a, b) => b.blocks - a.blocks);
  return hotKey ? { hotKey } : {};
}

/** Describes the present holds, or else the jobs that still wait because of ended ones. */
function holdSymptom(source: QuerySource, group: DeliveryGroup, report: LimitReport): Symptoms {
  const { heldJobs, heldReady } = report;
  const shown = presentHold(source, group) ?? endedHold(heldJobs);
  if (shown === undefined) {
    return {};
  }

  const { offset, ...hold } = shown;
  const retrying = heldJobs.filter((job) => group.retrying.has(job.offset)).length;
  const [nackedSince] = heldJobs.map(({ since }) => since).sort((a, b) => a - b);

  return {
    hold: {
      ...hold,
      message: formatMessageId(source.partition, offset),
      retrying,
      // A job that is just being tried again counts as ready.
      ready: Math.max(heldReady, heldJobs.length - retrying),
      nackedSince,
    },
  };
}

/** The hold of a whole group, or else the hold of a key that ends last. */
function presentHold({ leader }: QuerySource, group: DeliveryGroup) {
  const byKey = leader!.rateLimits.holds.byGroup.get(group.id);
  if (byKey === undefined) {
    return undefined;
  }

  const holds = [...byKey.values()].sort((a, b) => holdEndOf(b) - holdEndOf(a));
  const shown = byKey.get(wholeGroup) ?? holds[0]!;
  const [offset] = shown.nacked;
  const keys = shown.key !== wholeGroup && { keys: holds.length };
  return {
    since: shown.since,
    until: holdEndOf(shown),
    worker: shown.worker,
    offset: offset!,
    ...keys,
  };
}

/** The held job whose delay ends last. */
function endedHold(heldJobs: LimitReport['heldJobs']) {
  const [last] = heldJobs.toSorted((a, b) => b.dueAt - a.dueAt);
  if (last === undefined) {
    return undefined;
  }

  const { since, dueAt, worker, offset } = last;
  return { since, until: dueAt, worker, offset, hasEnded: true };
}

/**
 * Finds the oldest message that has failed and now blocks later messages with the same key. A
 * message on its first attempt blocks them too, but that is normal and is not reported. Without
 * such a message, it finds one that is stuck: it would block the next message of its key.
 */
function blockedSymptom({ leader, partition }: QuerySource, group: DeliveryGroup): Symptoms {
  const order = group.index?.order;
  const hasFailed = (offset: number) => {
    const hasAttempt = group.scheduled.has(offset) || group.attemptsOfLive(offset)! > 0;
    const isHolding = leader!.rateLimits.holds.askedBy(group, offset) !== undefined;
    return hasAttempt && !isHolding && postponedAt(group, offset) === undefined;
  };

  const offset =
    order?.blockingFrom(0, blockingExamined).find(hasFailed) ?? stuckRetries(group).find(hasFailed);
  if (order === undefined || offset === undefined) {
    return {};
  }

  const message = formatMessageId(partition, offset);
  const attempts = group.attemptsOfLive(offset)!;
  return { blocked: { message, attempts, blocks: order.countBlockedBy(offset) } };
}

/** The oldest messages of an ordered group that have a key, and have failed too often. */
function stuckRetries({ definition, index, retrying }: DeliveryGroup): number[] {
  const oldest = definition.ordered === 'key' ? takeFirst(retrying, blockingExamined) : [];
  return oldest
    .filter(({ offset, attempts }) => attempts >= stuckAttempts && index!.get(offset)?.key)
    .map(({ offset }) => offset);
}
