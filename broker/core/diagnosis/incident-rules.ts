// The rules that say when an incident begins and ends, and how long its record is kept.
import { failedPercent, isDying, isFailing } from '../../../proto/diagnosis/failed-attempts.ts';
import type { Health } from '../../../proto/diagnosis/health.ts';
import { latenessOf } from '../../../proto/diagnosis/lateness.ts';
import type { Cause, Reason } from '../../../proto/diagnosis/verdict.ts';
import {
  lateness,
  unserved,
  unservedWait,
  waitingCount,
} from '../../../proto/diagnosis/waiting-messages.ts';
import { limits } from '../../../proto/limits.ts';
import {
  changeOf,
  type IncidentChange,
  type IncidentKind,
  openIncident,
  type StoredIncident,
} from '../groups/incident-records.ts';

export const incidentKinds: readonly IncidentKind[] = ['late', 'failing'];

/** Trouble that returns within this time continues its incident, so that it uses up no others. */
const pauseMsMax = 60_000;
/** A new leader needs up to this time to learn the waits of a backlog. */
const learningMs = 60_000;
/** The worst figure is written again when it has grown by this factor, and at the end. */
const worstStep = 1.25;
/** The size of a record without its texts, in memory. */
const recordBytes = 300;

/**
 * The figure of a group's trouble: a wait in ms, or a percentage of failed attempts, or 0 if it is
 * unknown. Undefined if the group has no trouble of this kind.
 */
export function troubleOf(kind: IncidentKind, health: Health): number | undefined {
  if (kind === 'late') {
    return waitOf(lateness(health));
  }
  const fails = isFailing(health) || isDying(health) || health.symptoms.webhookDown !== undefined;
  return fails ? failedPercent(health.symptoms) || 0 : undefined;
}

/**
 * Like `troubleOf`, for an incident that has begun. It lasts while messages wait too long, even if
 * nothing arrives any more or the workers have left.
 */
export function lastingTroubleOf(
  kind: IncidentKind,
  health: Health,
  leaderSince: number,
): number | undefined {
  if (kind !== 'late') {
    return troubleOf(kind, health);
  }
  const { options, now } = health;
  const lateAfterMs = options.lateAfterMs ?? limits.lateAfterMsDefault;
  const isUnsure = waitingCount(unserved(health)) > 0 && now - leaderSince < learningMs;
  const late = latenessOf(unservedWait(health), lateAfterMs, true, now);
  return waitOf(late) ?? (isUnsure ? 0 : undefined);
}

/** The wait that a message has really had. After a cure, nobody has the one that was foreseen. */
const waitOf = (late: ReturnType<typeof lateness>): number | undefined =>
  late && Math.round(late.waitedMs);

/** The causes of a verdict that say more about an incident than its kind does. */
const problems: Record<IncidentKind, readonly Cause[]> = {
  late: [
    'sick_node',
    'webhook_down',
    'webhook_stopped',
    'webhook_waiting',
    'paused',
    'no_consumers',
    'held_too_long',
    'blocked_key',
    'key_at_limit',
    'rate_limited',
  ],
  failing: ['webhook_down', 'lease_too_short'],
};

/** The worst cause of a verdict that explains an incident of this kind. Empty if none does. */
export const problemOf = (kind: IncidentKind, reasons: readonly Reason[]): string =>
  reasons.find(({ cause }) => problems[kind].includes(cause as Cause))?.cause ?? '';

/** The present state of one kind of trouble in a group. */
export interface Observation extends Pick<StoredIncident, 'kind' | 'problem' | 'figures'> {
  readonly group: number;
  readonly isTroubled: boolean;
  /** The worst figure that this node has seen since the incident began. */
  readonly worst: number;
  readonly now: number;
}

/** The change by which the records follow an observation. Undefined if they need none. */
export function changeAfter(
  incidents: readonly StoredIncident[],
  { isTroubled, now, ...seen }: Observation,
): IncidentChange | undefined {
  const open = openIncident(incidents, seen.kind);
  const latest = open ?? incidents.findLast(({ kind }) => kind === seen.kind);
  const continued = latest && {
    ...changeOf(seen.group, latest),
    worst: Math.max(latest.worst, seen.worst),
  };

  if (!isTroubled) {
    return open && { ...continued!, until: Math.max(now, open.since) };
  }
  if (open) {
    return seen.worst > worstStep * open.worst ? continued : undefined;
  }
  const isResumed = latest && !latest.isErased && Math.abs(now - latest.until) < pauseMsMax;
  return isResumed ? { ...continued!, until: 0 } : { ...seen, since: now };
}

/** The node's facts that decide how long records are kept. */
export interface Keeping {
  /** The latest date that has certainly passed. */
  readonly now: number;
  /** The present age limit of the history. */
  readonly historyMs: number;
}

export const isExpired = ({ until }: StoredIncident, { now }: Keeping): boolean =>
  until > 0 && now - until > limits.incidentKeptMs;

/**
 * Whether the findings must go: the history was shortened since their look, or they are too old. A
 * history that is shorter than the default asks for erasure, so it limits their age too.
 */
export function mustBeErased(incident: StoredIncident, { now, historyMs }: Keeping): boolean {
  if (incident.findings === '') {
    return false;
  }
  const keptMs = historyMs < limits.historyMsDefault ? historyMs : limits.incidentKeptMs;
  return historyMs < incident.historyMs || now - incident.examinedAt > keptMs;
}

/** The members of a `DeliveryGroup` that the budget needs. */
interface Keeper {
  readonly id: number;
  readonly incidents: readonly StoredIncident[];
}

/** The changes that drop the old records of a group, and erase findings. */
export function tidyingOf({ id, incidents }: Keeper, keeping: Keeping): IncidentChange[] {
  const ended = incidents.filter(({ until }) => until > 0);
  const surplus = ended.slice(0, Math.max(0, incidents.length - limits.incidentsKept));
  return incidents.flatMap((incident): IncidentChange[] => {
    if (surplus.includes(incident) || isExpired(incident, keeping)) {
      return [droppingOf(id, incident)];
    }
    return mustBeErased(incident, keeping) ? [{ ...changeOf(id, incident), isErased: true }] : [];
  });
}

const droppingOf = (group: number, { kind, since }: StoredIncident): IncidentChange => ({
  group,
  kind,
  since,
  isDropped: true,
});

const bytesOf = ({ figures = '', findings = '' }: Partial<StoredIncident>): number =>
  recordBytes + figures.length + findings.length;

/**
 * Fits changes into a partition's budget. The incidents that ended first make room. If that is not
 * enough, new incidents and findings are left out.
 */
export function withinBudget(
  groups: ReadonlySet<Keeper>,
  changes: readonly IncidentChange[],
  bytesMax: number,
): IncidentChange[] {
  const keyOf = (group: number, { kind, since }: IncidentChange | StoredIncident) =>
    `${group} ${kind} ${since}`;
  const stored = new Map<string, { group: number; incident: StoredIncident }>();
  let room = bytesMax;
  for (const { id: group, incidents } of groups) {
    for (const incident of incidents) {
      stored.set(keyOf(group, incident), { group, incident });
      room -= bytesOf(incident);
    }
  }

  const changed = new Set(changes.map((change) => keyOf(change.group, change)));
  const spare = [...stored.values()]
    .filter(({ group, incident }) => incident.until > 0 && !changed.has(keyOf(group, incident)))
    .sort((a, b) => b.incident.until - a.incident.until);

  const fitting: IncidentChange[] = [];
  for (const change of changes) {
    const known = stored.get(keyOf(change.group, change))?.incident;
    const growth = bytesOf({ ...known, ...change }) - (known ? bytesOf(known) : 0);
    while (growth > Math.max(0, room) && spare.length > 0) {
      const { group, incident } = spare.pop()!;
      fitting.push(droppingOf(group, incident));
      room += bytesOf(incident);
    }
    if (growth <= Math.max(0, room)) {
      fitting.push(change);
      room -= growth;
    }
  }
  return fitting;
}
