// The data that a partition's leader supplies for health verdicts.

import {
  reachedSizeLimitOf,
  type Symptoms,
} from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import { isSqsConsumer } from '../../../proto/shared/diagnosis/sqs-worker-text.ts';
import { isNamedWorker, workerName } from '../../../proto/shared/diagnosis/worker-name.ts';
import type { Lease } from '../../core/dispatch/leases/lease.ts';
import { needsDeadTo } from '../../core/groups/dead-letter-move-rules.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { TrafficMeters } from '../../core/partition/diagnosis/traffic-stats.ts';
import { isScheduled } from '../../core/postpone/postponed-state-lookups.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import { endWaitersOf } from '../messages/await-message-ends.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { deadCountOf, deadLetterSymptoms, loadDeadLetters } from './dead-letter-symptoms.ts';
import { failureSymptoms, hasRecentFailures, loadErrors } from './failure-symptoms.ts';
import { limitSymptoms, loadKeys } from './limit-symptoms.ts';
import { healthReadsMax, isOldestMoved, loadOldest } from './oldest-message-cache.ts';
import { postponedWaitSymptom } from './postponed-wait-symptom.ts';
import { resultsCutSymptom } from './results-cut-symptom.ts';
import { loadWaits, timingSymptoms } from './timing-symptoms.ts';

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
    await loadDeadLetters(source, groups);
    await loadWaits(source, groups);
    await loadErrors(source, groups);
    await loadKeys(source, groups);
  });
}

/** Whether a group is plainly healthy: it is empty, and its partition lacks no replicas or disk. */
export function isPlainlyHealthy(source: QuerySource, group: DeliveryGroup): boolean {
  const { leader, log } = source;
  if (group.postponeRule !== undefined || hasRecentFailures(source, group)) {
    return false;
  }
  if (log.state.packedIds?.cuts.has(group.id) || resultsCutSymptom(source, group)) {
    return false;
  }
  const lackSince = leader?.activity.lacksReplicasSince ?? leader?.activity.diskFullSince;
  return group.live + deadCountOf(source, group) === 0 && lackSince === undefined;
}

/** The reasons why a partition refuses or delays all sends. */
export function partitionSymptoms({ leader, partition, sickness }: QuerySource): Symptoms {
  const symptoms: Symptoms = sickness ? { sickness } : {};
  const { lacksReplicasSince, diskFullSince } = leader?.activity ?? {};
  if (lacksReplicasSince !== undefined) {
    symptoms.lacksCopies = { partition, since: lacksReplicasSince };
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
    ...limitSymptoms(source, group),
    ...failureSymptoms(source, group),
    ...lastUses(meters),
  };
  const full = reachedSizeLimitOf(group.definition, group.live, group.liveBytes);
  // A map keeps the order of insertion, so the first lease is the oldest.
  const lease = leader.dispatcher(group.id)?.leases.values().next().value;
  if (full) {
    symptoms.full = { ...full, since: meters?.in.lastAt || undefined };
  }
  Object.assign(symptoms, deadLetterSymptoms(source, group));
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
  const cut = source.log.state.packedIds?.openCut(group.id, now);
  if (cut) {
    symptoms.forgetsIds = { partition, since: cut.at, earlyMs: cut.until - cut.at };
  }
  Object.assign(
    symptoms,
    timingSymptoms(source, group),
    ruleSymptom(group),
    cancelledSymptom(source, group),
    postponedWaitSymptom(source, group),
    lossSymptom(source, group),
    resultsCutSymptom(source, group),
    leaseTrendSymptom(source, group),
  );
  if (lease) {
    Object.assign(symptoms, oldestLeaseSymptom(source, lease), awaitedSymptom(source, group));
  }
  return group.definition.webhook
    ? { ...symptoms, ...source.hooks.webhookSymptoms?.(group.id) }
    : symptoms;
}

const ruleSymptom = ({ postponeRule }: DeliveryGroup): Symptoms =>
  postponeRule ? { postponeRule } : {};

function cancelledSymptom({ leader }: QuerySource, group: DeliveryGroup): Symptoms {
  const leases = leader?.dispatcher(group.id)?.leases;
  const ready = [...(leases?.cancelled?.slots() ?? [])]
    .flatMap((slot) => leases!.nextRunOf(slot) ?? [])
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

function oldestLeaseSymptom({ leader, partition }: QuerySource, lease: Lease): Symptoms {
  const { consumer, offset, deadline } = lease;
  const since = Math.max(leader!.activity.since, lease.grantedAt ?? 0);
  const hidden = isSqsConsumer(consumer) && {
    hiddenMs: lease.hiddenMs ?? Math.round(deadline - since),
  };
  const message = formatMessageId(partition, offset);
  const worker = workerName(lease);
  return {
    held: {
      consumer,
      message,
      since,
      ...hidden,
      ...(!isNamedWorker(lease) && { user: lease.user }),
    },
    ...(worker !== consumer && { holders: { [message]: worker } }),
  };
}

function leaseTrendSymptom({ leader }: QuerySource, { id }: DeliveryGroup): Symptoms {
  const leases = leader!.dispatcher(id)?.leases;
  const trend = leases && leader!.timekeeping.of(id)?.log?.leaseCounts.trend(leases);
  return trend && trend.earlierMax + leases.size > 0 ? { leaseTrends: [trend] } : {};
}

/** Finds a message that lacks only a worker, and whose end a caller waits for. */
function awaitedSymptom({ leader, partition }: QuerySource, group: DeliveryGroup): Symptoms {
  const { leases } = leader!.dispatcher(group.id)!;
  const isReady = (offset: number) =>
    !leases.has(offset) && !isScheduled(group, offset) && !leases.awaitsCancelledRun(offset);
  const offset = endWaitersOf(leader!)?.find(group.id, isReady);
  return offset === undefined ? {} : { awaited: { message: formatMessageId(partition, offset) } };
}

function lastUses(meters: TrafficMeters | undefined): Symptoms {
  const sent = meters?.in.lastAt;
  const acked = meters?.out.lastAt;
  return {
    ...(sent && { lastSend: { since: sent } }),
    ...(acked && { lastAck: { since: acked } }),
  };
}
