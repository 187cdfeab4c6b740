// The examiner's survey: it gives each group that is not plainly healthy the verdict of `why`.

import { verdictOf } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import {
  incidentOf,
  needsChanges,
  troubleAfter,
} from '../../core/diagnosis/incidents/incident-lifecycle.ts';
import type { IncidentKey } from '../../core/diagnosis/incidents/inspection-schedule.ts';
import { openIncidentsIn } from '../../core/diagnosis/incidents/stored-baseline-stats.ts';
import { healthReadsMax } from '../../runtime/diagnosis/oldest-message-cache.ts';
import { TroubleTracker } from '../../runtime/diagnosis/trouble-tracker.ts';
import type { QueueRunner } from '../../runtime/partition/partition-runner.ts';
import type { GroupPart } from '../../runtime/queries/partition-query-types.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { LeaderSurvey } from '../lists/leader-survey.ts';
import { askGroups, diagnosedHealth } from '../lists/resource-views.ts';

/** The examiner reads everything. The responses decide who sees the values. */
export const examinerActor = { user: '$examiner', admin: true };

export const ledRunners = ({ runtime }: CatalogService): QueueRunner[] =>
  runtime.queueRunners.filter(({ isServing }) => isServing);

/** The runner of a group's first partition, if this node leads it. */
export function runnerOf({ ports, runtime }: CatalogService, record: GroupRecord) {
  const [first] = ports.ofRecord(record);
  const runner = first && runtime.runner(first.partition);
  return runner?.isServing ? runner : undefined;
}

/**
 * Updates the open trouble of the partitions that are led here. Returns the incidents in which an
 * inspection has something to compare, and whether every group was judged.
 */
export async function surveyGroups(survey: LeaderSurvey, onError: (error: unknown) => void) {
  const { catalog } = survey;
  const beganAt = catalog.runtime.now;
  const led = new Map(ledRunners(catalog).map((runner) => [runner, TroubleTracker.of(runner)]));
  const suspects = led.size > 0 ? await suspectsOf(survey, led) : [];
  survey.waitForSlowLeaders();

  // Queues go first, because a subscription may wait for another node.
  const comparable: IncidentKey[] = [];
  for (const kind of ['queue', 'subscription']) {
    const ofKind = suspects.filter((record) => record.kind === kind);
    const byRunner = Map.groupBy(ofKind, (record) => runnerOf(catalog, record));
    const judging = Array.from(led, async ([runner, open]) => {
      for (const records = byRunner.get(runner) ?? []; records.length > 0;) {
        const batch = records.splice(0, healthReadsMax);
        comparable.push(...(await judgeBatch(survey, open, batch, onError)));
      }
    });
    await Promise.all(judging);
  }

  let isComplete = true;
  for (const open of led.values()) {
    open.surveyedAt = beganAt;
    isComplete &&= ![...open.groups.values()].some(({ isUnsure }) => isUnsure);
  }
  return { comparable, isComplete };
}

/** The groups to judge: those that a leader suspects, and those that had trouble the last time. */
async function suspectsOf(survey: LeaderSurvey, led: ReadonlyMap<QueueRunner, TroubleTracker>) {
  const { catalog } = survey;
  const { state, ports, fullQuotaTracker } = catalog;

  // A subscription may be in trouble in a partition of another node, while its first one is calm.
  const asksOthers = state.subscriptions.size > 0;
  const asked = ports.all.map((port) => {
    if (port.lacksLeader) {
      survey.missing.add(port);
    }
    const query = { type: 'suspects', onlySubscriptions: !port.isLedHere } as const;
    return port.isLedHere || asksOthers ? survey.ask(port, query) : undefined;
  });
  const responses = await Promise.all(asked);
  const suspected = responses.flatMap((ids = []) => ids.flatMap((id) => state.groupById(id) ?? []));

  for (const [runner, { groups }] of led) {
    for (const id of groups.keys()) {
      const record = state.groupById(id);
      if (record && runnerOf(catalog, record) === runner) {
        suspected.push(record);
      } else {
        groups.delete(id);
      }
    }
  }

  // The leaders know nothing of quotas.
  const isQuotaFull = fullQuotaTracker.users.size > 0;
  const queues = isQuotaFull ? state.queues.values() : [];
  const subscriptions =
    isQuotaFull || responses.includes(undefined) ? state.subscriptions.values() : [];
  return [...new Set([...suspected, ...queues, ...subscriptions])];
}

/** Judges some groups of one partition. After an error, the rest of them keep their last state. */
async function judgeBatch(
  survey: LeaderSurvey,
  open: TroubleTracker,
  records: readonly GroupRecord[],
  onError: (error: unknown) => void,
): Promise<IncidentKey[]> {
  const { ports } = survey.catalog;
  const comparable: IncidentKey[] = [];
  const left = new Set(records);
  try {
    await survey.timeSlicer.giveWay();
    const [parts] = await askGroups(ports, records, false, survey, { symptoms: true });
    // The reports are judged as of now. A pause of the node would make their consumers look gone.
    const { now } = survey.catalog.runtime;
    for (const record of records) {
      await survey.timeSlicer.giveWay();
      comparable.push(...judge(survey, open, record, parts.get(record.id) ?? [], now));
      left.delete(record);
    }
  } catch (error) {
    onError(error);
  }

  for (const { id } of left) {
    open.setUnsure(id);
  }
  return comparable;
}

function judge(
  survey: LeaderSurvey,
  open: TroubleTracker,
  record: GroupRecord,
  parts: readonly GroupPart[],
  now: number,
): IncidentKey[] {
  const { ports, runtime } = survey.catalog;
  const { id } = record;

  // A partition that does not respond may be the one in trouble.
  if (parts.length < ports.ofRecord(record).length) {
    open.setUnsure(id, ...(survey.missingOf(record) ? ['no_leader'] : []));
    return [];
  }

  const health = { ...diagnosedHealth(survey, examinerActor, record, parts, needsChanges), now };
  const { sickness, changes, held } = health.symptoms;
  const trouble = troubleAfter(open.get(id), {
    health,
    reasons: verdictOf(health, false),
    stored: openIncidentsIn(parts),
    leaderSince: open.leaderSince,
    isUnsure: runtime.outage !== undefined || sickness?.kind === 'store_hung',
  });
  open.set(id, trouble);

  const kinds = changes || held ? (['late', 'failing'] as const) : (['failing'] as const);
  return kinds.filter((kind) => incidentOf(trouble, kind)).map((kind) => ({ group: id, kind }));
}
