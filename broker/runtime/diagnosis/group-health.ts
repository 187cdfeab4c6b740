// The data that a partition's leader supplies for health verdicts.

import { firstLine } from '../../../proto/diagnosis/error-pattern.ts';
import { fullness, type Symptoms } from '../../../proto/diagnosis/health.ts';
import { isSqsConsumer } from '../../../proto/diagnosis/sqs-workers.ts';
import { isNamed, workerName } from '../../../proto/diagnosis/worker-name.ts';
import type { Lease } from '../../core/dispatch/lease.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { needsDeadTo } from '../../core/groups/moved-letters.ts';
import { isScheduled, postponedAt } from '../../core/groups/postponed-messages.ts';
import type { Meters } from '../../core/partition/activity.ts';
import { formatMessageId, parseMessageId } from '../../core/routing/message-id.ts';
import { endWaitsOf } from '../messages/message-ends.ts';
import { type QuerySource, readEntries } from '../queries/query-source.ts';
import { deadCountOf, deadSymptoms, loadDead } from './dead-symptoms.ts';
import { failureSymptoms, hasRecentFailures, loadErrors } from './failure-symptoms.ts';
import { holdSymptom } from './hold-symptom.ts';
import { healthReadsMax, isOldestMoved, loadOldest } from './oldest-messages.ts';
import { runnableSymptom } from './runnable-wait.ts';
import { loadWaits, timingSymptoms } from './waiting-times.ts';

/**
 * Reads and caches all facts about these groups that are not in memory. Every judgement of their
 * health begins here.
 */
export async function loadHealth(
  source: QuerySource,
  groups: readonly DeliveryGroup[],
): Promise<void> {
  await source.unlessStoreHangs(async () => {
    await loadOldest(source, groups, healthReadsMax);
    await loadDead(source, groups);
    await loadWaits(source, groups);
    await loadErrors(source, groups);
    await loadKeys(source, groups);
  });
}

/**
 * Caches the keys of each group's blocking message and of a message whose key is full, by message
 * id.
 */
const keysCache = new WeakMap<DeliveryGroup, NonNullable<Symptoms['keys']>>();

async function loadKeys(source: QuerySource, groups: readonly DeliveryGroup[]): Promise<void> {
  for (const group of groups) {
    if (group.index === undefined) {
      continue;
    }
    const named = [
      blockedKey(source, group),
      holdSymptom(source, group),
      fullKey(source, group),
      hotKey(source, group),
    ];
    const ids = named.flatMap((one) => one?.message ?? []);
    if (ids.every((id) => keysCache.get(group)?.[id] !== undefined)) {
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

function keysSymptom(group: DeliveryGroup): Symptoms {
  const keys = keysCache.get(group);
  return keys ? { keys } : {};
}

function fullKey(
  { leader, partition }: QuerySource,
  { id, definition }: DeliveryGroup,
): Symptoms['fullKey'] {
  const dispatcher = leader?.dispatcher(id);
  const full = dispatcher?.leases.fullKeys()[0];
  if (full === undefined) {
    return undefined;
  }
  const hasIdleConsumers = leader!.waitingFor(id).length > 0;
  return {
    message: formatMessageId(partition, full.offset),
    max: definition.maxLeasedPerKey!,
    ...(full.cancelled > 0 && { cancelled: full.cancelled }),
    hasIdleConsumers,
  };
}

/** Whether a group is plainly healthy: it is empty, and its partition lacks no replicas or disk. */
export function isCalm(source: QuerySource, group: DeliveryGroup): boolean {
  const { leader, log } = source;
  if (group.postponeRule !== undefined || hasRecentFailures(source, group)) {
    return false;
  }
  if (log.fold.packedIds?.cuts.has(group.id) || keptIdsSymptom(source, group)) {
    return false;
  }
  const lackSince = leader?.activity.lacksCopiesSince ?? leader?.activity.diskFullSince;
  return group.live + deadCountOf(source, group) === 0 && lackSince === undefined;
}

/** The reasons why a partition refuses or delays all sends. */
export function partitionSymptoms({ leader, partition, sickness }: QuerySource): Symptoms {
  const symptoms: Symptoms = sickness ? { sickness } : {};
  const { lacksCopiesSince, diskFullSince } = leader?.activity ?? {};
  if (lacksCopiesSince !== undefined) {
    symptoms.lacksCopies = { partition, since: lacksCopiesSince };
  }
  if (diskFullSince !== undefined) {
    symptoms.diskFull = { since: diskFullSince };
  }
  return symptoms;
}

export function symptomsOf(source: QuerySource, group: DeliveryGroup): Symptoms {
  const { leader, partition, now } = source;
  if (leader === undefined) {
    return {};
  }
  const meters = leader.activity.meters.get(group.id);
  const symptoms: Symptoms = {
    ...partitionSymptoms(source),
    ...keysSymptom(group),
    ...failureSymptoms(source, group),
    ...lastUses(meters),
  };
  const full = fullness(group.definition, group.live, group.liveBytes);
  // A map keeps the order of insertion, so the first lease is the oldest.
  const lease = leader.dispatcher(group.id)?.leases.values().next().value;
  if (full) {
    symptoms.full = { ...full, since: meters?.in.lastAt || undefined };
  }
  Object.assign(symptoms, deadSymptoms(source, group));
  if (isOldestMoved(group)) {
    symptoms.holdsDeadLetters = true;
  }
  const lateAcks = leader.attempts.lateAcksOf(group.id, now);
  if (lateAcks) {
    symptoms.lateAcks = [lateAcks];
  }
  const target = group.definition.deadTo;
  const reason = leader.activity.movesAgain.reason ?? leader.activity.moves.get(group)?.reason;
  if (target && reason && needsDeadTo(group)) {
    symptoms.notMoved = { target, reason };
  }
  const cut = source.log.fold.packedIds?.cuts.get(group.id);
  if (cut && cut.until > source.now) {
    symptoms.forgetsIds = { partition, since: cut.at, earlyMs: cut.until - cut.at };
  }
  const blocked = blockedKey(source, group);
  if (blocked) {
    symptoms.blocked = blocked;
  }
  const atLimit = fullKey(source, group);
  if (atLimit) {
    symptoms.fullKey = atLimit;
  }
  Object.assign(
    symptoms,
    timingSymptoms(source, group),
    { hotKey: hotKey(source, group), hold: holdSymptom(source, group) },
    ruleSymptom(group),
    cancelledSymptom(source, group),
    runnableSymptom(source, group),
    lossSymptom(source, group),
    keptIdsSymptom(source, group),
  );
  if (leader.rateLimits.leftOfRate(group, now) === 0) {
    symptoms.rateUsedUp = true;
  }
  if (lease) {
    Object.assign(symptoms, heldSymptom(source, lease), awaitedSymptom(source, group));
  }
  return group.definition.webhook
    ? { ...symptoms, ...source.hooks.webhookSymptoms?.(group.id) }
    : symptoms;
}

const ruleSymptom = ({ postponeRule }: DeliveryGroup): Symptoms =>
  postponeRule ? { postponeRule } : {};

function cancelledSymptom({ leader }: QuerySource, group: DeliveryGroup): Symptoms {
  const leases = leader?.dispatcher(group.id)?.leases;
  const ready = [...(leases?.cancelled?.places() ?? [])]
    .flatMap((place) => leases!.nextRunOf(place) ?? [])
    .filter(({ offset }) => !isScheduled(group, offset));
  return ready.length > 0 ? { awaitingCancelled: ready.length } : {};
}

function lossSymptom({ leader, now }: QuerySource, group: DeliveryGroup): Symptoms {
  const lost = leader?.activity.recentLossOf(group.id, now);
  const lostAt = leader?.activity.meters.get(group.id)?.lostAt;
  const expiresAt = group.expiries.nextAt(group.definition.ttlMs);
  return {
    ...(lost && { lost: [lost] }),
    ...(lostAt && { lastLoss: { since: lostAt } }),
    // A leased message may be past its time, and does not expire.
    ...(expiresAt > now && Number.isFinite(expiresAt) && { nextExpiry: { since: expiresAt } }),
  };
}

/** An early end of kept ids is reported for this long. */
const keptIdsCutMs = 3_600_000;

function keptIdsSymptom(
  { partition, now }: QuerySource,
  { keptIdsCut: cut, definition }: DeliveryGroup,
): Symptoms | undefined {
  if (!cut || !definition.keepAckedIds || now - cut.at >= keptIdsCutMs) {
    return undefined;
  }
  const limit = cut.isLowOnSpace ? 'disk' : 'historyBytes';
  return { keptIdsCut: { partition, since: cut.at, keptMs: cut.keptMs, limit } };
}

function heldSymptom({ leader, partition }: QuerySource, lease: Lease): Symptoms {
  const { consumer, offset, deadline } = lease;
  const since = Math.max(leader!.activity.since, lease.grantedAt ?? 0);
  const hidden = isSqsConsumer(consumer) && {
    hiddenMs: lease.hiddenMs ?? Math.round(deadline - since),
  };
  const message = formatMessageId(partition, offset);
  const worker = workerName(lease);
  return {
    held: { consumer, message, since, ...hidden, ...(!isNamed(lease) && { user: lease.user }) },
    ...(leader!.waitingFor(lease.group).length === 0 && { areConsumersBusy: true }),
    ...(worker !== consumer && { holders: { [message]: worker } }),
  };
}

/** Finds a message that lacks only a worker, and whose end a caller waits for. */
function awaitedSymptom({ leader, partition }: QuerySource, group: DeliveryGroup): Symptoms {
  const { leases } = leader!.dispatcher(group.id)!;
  const isReady = (offset: number) =>
    !leases.has(offset) && !isScheduled(group, offset) && !leases.awaitsCancelledRun(offset);
  const offset = endWaitsOf(leader!)?.find(group.id, isReady);
  return offset === undefined ? {} : { awaited: { message: formatMessageId(partition, offset) } };
}

function lastUses(meters: Meters | undefined): Symptoms {
  const sent = meters?.in.lastAt;
  const acked = meters?.out.lastAt;
  return {
    ...(sent && { lastSend: { since: sent } }),
    ...(acked && { lastAck: { since: acked } }),
  };
}

/**
 * A health check examines at most this many of the oldest messages that hold back others with the
 * same key.
 */
const blockingExamined = 100;

/**
 * Finds the oldest message that has failed and now blocks later messages with the same key. A
 * message on its first attempt blocks them too, but that is normal and is not reported.
 */
function blockedKey({ leader, partition }: QuerySource, group: DeliveryGroup): Symptoms['blocked'] {
  const order = group.index?.order;
  const hasFailed = (offset: number) => {
    const hasAttempt = group.scheduled.has(offset) || group.attemptsOfLive(offset)! > 0;
    const isHolding = leader?.rateLimits.holds.isAskedBy(group, offset);
    return hasAttempt && !isHolding && postponedAt(group, offset) === undefined;
  };
  const offset = order?.blockingFrom(0, blockingExamined).find(hasFailed);
  if (order === undefined || offset === undefined) {
    return undefined;
  }
  const message = formatMessageId(partition, offset);
  return { message, attempts: group.attemptsOfLive(offset)!, blocks: order.countBlockedBy(offset) };
}

/**
 * Finds the key that holds back the most messages, if the order of keys leaves consumers without
 * work.
 */
function hotKey(
  { leader, partition }: QuerySource,
  { id, index, definition }: DeliveryGroup,
): Symptoms['hotKey'] {
  const dispatcher = leader?.dispatcher(id);
  if (index === undefined || !dispatcher?.waiters.size || dispatcher.isReading) {
    return undefined;
  }
  if (dispatcher.leases.running >= (definition.maxLeased ?? Number.POSITIVE_INFINITY)) {
    return undefined;
  }
  const { order } = index;
  const heads = order
    .blockingFrom(0, blockingExamined)
    .map((offset) => ({ offset, blocks: order.countBlockedBy(offset) }));
  const [hottest] = heads.sort((a, b) => b.blocks - a.blocks);
  return hottest && { message: formatMessageId(partition, hottest.offset), blocks: hottest.blocks };
}
