// The rules that say when an incident begins and ends. They follow the live verdict from one survey
// to the next, and need no store.

import {
  groupLatenessOf,
  hasBacklog,
  unservedCounts,
  waitingCount,
} from '../../../../proto/shared/diagnosis/groups/count-waiting-messages.ts';
import {
  failedPercent,
  isDeadLettering,
  isFailing,
} from '../../../../proto/shared/diagnosis/groups/failed-attempt-rules.ts';
import type { GroupHealth } from '../../../../proto/shared/diagnosis/groups/health-facts.ts';
import {
  changeDates,
  type LoadChanges,
} from '../../../../proto/shared/diagnosis/groups/load-change-facts.ts';
import type { Cause, Reason } from '../../../../proto/shared/diagnosis/groups/verdict.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { type IncidentKind, isOpen, type StoredIncident } from '../../groups/incident-records.ts';
import { type EffectStart, lateSince, startsAfter } from './symptom-starts.ts';

export const incidentKinds: readonly IncidentKind[] = ['late', 'failing', 'backlog'];

/** A new leader needs up to this time to learn the waits and the failures of a group. */
const learningMs = 60_000;

/** A cause must last for this share of the unexplained time, unlike a restart of the workers. */
const problemShareMin = 0.25;

/** The causes of a verdict that say more about an incident than its kind does. */
const problems: Record<IncidentKind, readonly Cause[]> = {
  late: [
    'sick_node',
    'webhook_down',
    'webhook_stopped',
    'webhook_waiting',
    'paused',
    'dead_letters_full',
    'dead_letters_wait',
    'no_consumers',
    'deadlock',
    'held_too_long',
    'on_hold',
    'blocked_key',
    'key_at_limit',
    'rate_limited',
    'key_rate_limited',
  ],
  failing: ['webhook_down', 'lease_too_short'],
  backlog: [],
};

/** An incident that lasts, whether or not it is stored. */
export interface OpenIncident extends Pick<StoredIncident, 'kind' | 'since' | 'worst'> {
  /** The time for which each cause has explained the incident. The empty one has the rest. */
  readonly problemMs: Readonly<Record<string, number>>;
  readonly changes?: LoadChanges | undefined;
  /** The cause in the record, as long as only an earlier leader has seen the incident. */
  readonly inheritedCause?: string;
}

/** The trouble of a queue or subscription at the time `at`. */
export interface GroupTrouble {
  readonly at: number;
  /** The causes of the verdict that are not fine. */
  readonly causes: readonly string[];
  readonly incidents: readonly OpenIncident[];
  /** The incidents that have ended, while their records are still open. */
  readonly ended?: readonly Pick<StoredIncident, 'kind' | 'until' | 'worst'>[];
  readonly starts?: readonly EffectStart[];
  /** Set if facts were missing, so that the group may have more trouble than this. */
  readonly isUnsure?: boolean;
}

/** The findings of one survey about a group. */
export interface Observation {
  readonly health: GroupHealth;
  readonly reasons: readonly Reason[];
  /** The group's open records. */
  readonly stored: readonly StoredIncident[];
  readonly leaderSince: number;
  /** Whether the store did not respond, so that the waits may be longer than they seem. */
  readonly isUnsure: boolean;
}

export const incidentOf = ({ incidents }: GroupTrouble, kind: IncidentKind) =>
  incidents.find((incident) => incident.kind === kind);

/** The cause that has explained an incident for the longest time. Empty if none has. */
export function problemOf({ problemMs }: OpenIncident): string {
  const weightOf = (problem: string) => problemMs[problem]! * (problem ? 1 : problemShareMin);
  return Object.keys(problemMs).sort((a, b) => weightOf(b) - weightOf(a))[0] ?? '';
}

/** The trouble that a new leader takes over from the records of a group. */
export function inheritedTrouble(group: DeliveryGroup, now: number): GroupTrouble {
  const failure = group.retrying.count === 0 && group.dead.count > 0 ? 'dead_letters' : 'failing';
  const usualCauses = { late: 'falling_behind', failing: failure, backlog: '' };
  const incidents = group.incidents.filter(isOpen).map(({ kind, since, worst, problem }) => ({
    kind,
    since,
    worst,
    problemMs: { [problem]: now - since },
    inheritedCause: problem || usualCauses[kind],
  }));
  const at = incidents.length > 0 ? now : 0;
  return { at, causes: [...new Set(inheritedCauses(incidents))], incidents, isUnsure: true };
}

const inheritedCauses = (incidents: readonly OpenIncident[]): string[] =>
  incidents.flatMap(({ inheritedCause }) => inheritedCause || []);

/** The trouble of a group after a survey. `before.at` is 0 if nothing earlier is known. */
export function troubleAfter(before: GroupTrouble, seen: Observation): GroupTrouble {
  const { health, reasons, isUnsure } = seen;
  const troubles = reasons.filter((reason) => reason.severity !== 'fine');
  const found = troubles.map(({ cause }) => cause);
  const starts = startsAfter(before.starts ?? [], troubles, health);

  const incidents = incidentKinds.flatMap((kind) => incidentAfter(kind, before, seen, found) ?? []);
  const kept = isUnsure ? before.causes : inheritedCauses(incidents);
  const causes = [...new Set([...found, ...kept])];

  const isOver = ({ kind }: Pick<OpenIncident, 'kind'>) =>
    seen.stored.some((one) => one.kind === kind) && !incidents.some((one) => one.kind === kind);
  const ended = [...before.incidents, ...(before.ended ?? [])]
    .filter(isOver)
    .map((incident) => ({ until: health.now, ...incident }));
  return { at: health.now, causes, incidents, ended, starts, isUnsure };
}

function incidentAfter(
  kind: IncidentKind,
  before: GroupTrouble,
  seen: Observation,
  causes: readonly string[],
): OpenIncident | undefined {
  const { health } = seen;
  const open = incidentOf(before, kind);
  const metric = causes.length > 0 || kind === 'backlog' ? metricOf(kind, health) : undefined;
  if (metric === undefined) {
    return open && (seen.isUnsure || isLearning(open, seen)) ? open : undefined;
  }

  const beganAt = kind === 'late' ? lateSince(health)! : health.now;
  const since = open?.since ?? Math.min(health.now, Math.max(before.at, beganAt));
  const problem = problemAmong(causes, kind);
  const problemMs = { ...open?.problemMs };
  problemMs[problem] = (problemMs[problem] ?? 0) + health.now - Math.max(since, before.at);

  const changes = kind === 'failing' ? undefined : health.symptoms.changes;
  return { kind, since, worst: Math.max(open?.worst ?? 0, metric), problemMs, changes };
}

/**
 * The first cause that says more than the kind. One that follows a backlog concerns single keys.
 */
function problemAmong(causes: readonly string[], kind: IncidentKind): string {
  const isProblem = (cause: string) => problems[kind].includes(cause as Cause);
  const first = causes.find((cause) => isProblem(cause) || cause === 'falling_behind') ?? '';
  return isProblem(first) ? first : '';
}

/**
 * The metric of a group's trouble: a wait in ms, a percentage of failed attempts, or a number of
 * messages. It is 0 if it is unknown, and undefined if the group has no trouble of this kind.
 */
export function metricOf(kind: IncidentKind, health: GroupHealth): number | undefined {
  const { symptoms, counts } = health;
  if (kind === 'failing') {
    const fails =
      isFailing(health) || isDeadLettering(health) || symptoms.webhookDown !== undefined;
    return fails ? failedPercent(symptoms) || 0 : undefined;
  }

  // The wait that was foreseen does not count, because after a cure no message has it.
  const late = groupLatenessOf(health);
  if (kind === 'late') {
    return late && Math.round(late.waitedMs);
  }

  const hasChanged = changeDates.some((name) => symptoms.changes?.[name]);
  return hasChanged && !late && needsChanges(health) ? counts.ready : undefined;
}

/** Whether the records need to know what has changed in a group. That is costly to find. */
export const needsChanges = (health: GroupHealth): boolean =>
  hasBacklog(health) || groupLatenessOf(health) !== undefined;

/** Whether a new leader knows too little to end an incident that it has taken over. */
function isLearning(open: OpenIncident, { health, leaderSince }: Observation): boolean {
  const { symptoms, options, retrying = 0, now } = health;
  if (!open.inheritedCause) {
    return false;
  }

  const isNew = now - leaderSince < learningMs;
  const waiting = waitingCount(unservedCounts(health));
  if (open.kind === 'failing') {
    // An attempt may have failed just before the takeover. Dead letters are stored, and show
    // anyway.
    const isUntried = waiting + retrying > 0 && symptoms.lastAck === undefined;
    return isNew && (open.inheritedCause !== 'dead_letters' || isUntried);
  }

  // The leader counts the wait of delayed and retried messages from its own start.
  const isWaitCut = symptoms.waiting?.since === leaderSince;
  const wasTooLong = open.worst > (options.lateAfterMs ?? Number.POSITIVE_INFINITY);
  return waiting > 0 && options.lateAfterMs !== 0 && (isNew || (isWaitCut && wasTooLong));
}
