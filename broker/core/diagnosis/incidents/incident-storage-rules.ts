// The rules that say when the record of an incident is written, and how long it is kept.

import { limits } from '../../../../proto/limits.ts';
import {
  changeOf,
  type IncidentChange,
  type IncidentKind,
  isListed,
  openIncident,
  type StoredIncident,
} from '../../groups/incident-records.ts';
import { type GroupTrouble, incidentKinds, incidentOf, problemOf } from './incident-lifecycle.ts';
import { encodeStats } from './merge-stored-findings.ts';
import { gapMsMax } from './symptom-starts.ts';

/**
 * The worst value is stored again whenever it has grown by this factor, and when the incident ends.
 */
const worstStep = 1.25;
/** The size of a record without its texts, in memory. */
const recordBytes = 300;

/** The changes by which the records of a group follow its trouble. */
export function incidentChangesFor(group: IncidentOwner, trouble: GroupTrouble): IncidentChange[] {
  return incidentKinds.flatMap((kind) => changeAfter(group, trouble, kind) ?? []);
}

function changeAfter(
  { id: group, incidents }: IncidentOwner,
  trouble: GroupTrouble,
  kind: IncidentKind,
): IncidentChange | undefined {
  const open = openIncident(incidents, kind);
  const seen = incidentOf(trouble, kind);
  if (seen === undefined) {
    return open && endOf(group, open, trouble);
  }

  const problem = problemOf(seen);
  const latest = open ?? incidents.findLast((incident) => incident.kind === kind);
  const isResumed = latest && !latest.isErased && seen.since - latest.until < gapMsMax;
  const known = open ?? (isResumed ? latest : undefined);
  if (known === undefined) {
    const since = Math.max(seen.since, (latest?.until ?? 0) + 1);
    return { group, kind, since, worst: seen.worst, problem, figures: encodeStats(seen.changes) };
  }

  // After a gap, a cause must outlast the earlier part of the incident to replace its cause.
  const earlierMs = known.problem ? seen.since - known.since : 0;
  const isNewProblem = problem !== known.problem && (seen.problemMs[problem] ?? -1) >= earlierMs;
  if (open && !isNewProblem && seen.worst <= worstStep * open.worst) {
    return undefined;
  }
  return {
    ...changeOf(group, known),
    until: 0,
    worst: Math.max(known.worst, seen.worst),
    ...(isNewProblem && { problem }),
    // The inspections update the stats of the other kinds.
    ...(kind === 'backlog' && { figures: encodeStats(seen.changes, known) }),
  };
}

function endOf(group: number, open: StoredIncident, { at, ended }: GroupTrouble): IncidentChange {
  if (open.kind === 'backlog') {
    return droppingOf(group, open);
  }
  const { until = at, worst = 0 } = ended?.find(({ kind }) => kind === open.kind) ?? {};
  return {
    ...changeOf(group, open),
    until: Math.max(until, open.since),
    worst: Math.max(worst, open.worst),
  };
}

/** The node's facts that decide how long records are kept. */
export interface RetentionContext {
  /** The latest date that has certainly passed. */
  readonly now: number;
  /** The present age limit of the history. */
  readonly historyMs: number;
}

export const isExpired = ({ until }: StoredIncident, { now }: RetentionContext): boolean =>
  until > 0 && now - until > limits.incidentKeptMs;

/**
 * Whether the findings must go: the history was shortened since their inspection, or they are too
 * old. A history that is shorter than the default asks for erasure, so it limits their age too.
 */
export function mustBeErased(
  incident: StoredIncident,
  { now, historyMs }: RetentionContext,
): boolean {
  if (incident.findings === '') {
    return false;
  }
  const keptMs = historyMs < limits.historyMsDefault ? historyMs : limits.incidentKeptMs;
  return historyMs < incident.historyMs || now - incident.examinedAt > keptMs;
}

/** The members of a `DeliveryGroup` that these rules need. */
interface IncidentOwner {
  readonly id: number;
  readonly incidents: readonly StoredIncident[];
}

/** The changes that drop the old records of a group, and erase findings. */
export function cleanupChangesOf(
  { id, incidents }: IncidentOwner,
  retention: RetentionContext,
): IncidentChange[] {
  const ended = incidents.filter(({ until }) => until > 0);
  const listed = incidents.filter(isListed);
  const surplus = ended.slice(0, Math.max(0, listed.length - limits.incidentsKept));
  return incidents.flatMap((incident): IncidentChange[] => {
    if (surplus.includes(incident) || isExpired(incident, retention)) {
      return [droppingOf(id, incident)];
    }
    return mustBeErased(incident, retention) ? [{ ...changeOf(id, incident), isErased: true }] : [];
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
 * Fits changes into a partition's budget. The incidents that ended first are evicted. If that is
 * not enough, new incidents and findings are left out.
 */
export function fitToBudget(
  groups: ReadonlySet<IncidentOwner>,
  changes: readonly IncidentChange[],
  bytesMax: number,
): IncidentChange[] {
  const keyOf = (group: number, { kind, since }: IncidentChange | StoredIncident) =>
    `${group} ${kind} ${since}`;
  const stored = new Map<string, { group: number; incident: StoredIncident }>();
  let freeBytes = bytesMax;
  for (const { id: group, incidents } of groups) {
    for (const incident of incidents) {
      stored.set(keyOf(group, incident), { group, incident });
      freeBytes -= bytesOf(incident);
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
    while (growth > Math.max(0, freeBytes) && spare.length > 0) {
      const { group, incident } = spare.pop()!;
      fitting.push(droppingOf(group, incident));
      freeBytes += bytesOf(incident);
    }
    if (growth <= Math.max(0, freeBytes)) {
      fitting.push(change);
      freeBytes -= growth;
    }
  }
  return fitting;
}
