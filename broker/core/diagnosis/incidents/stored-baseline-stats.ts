// Gives a leader the stats of "before" that it never saw. Its own series of readings begins
// inside the incident, so it would find nothing, or take the trouble for the usual state.

import { msOf } from '../../../../proto/shared/diagnosis/format-text.ts';
import type { Symptoms } from '../../../../proto/shared/diagnosis/groups/health-facts.ts';
import type { LoadChanges } from '../../../../proto/shared/diagnosis/groups/load-change-facts.ts';
import { openIncident, type StoredIncident } from '../../groups/incident-records.ts';
import { type PartitionWork, presentStats } from '../trends/detect-changes.ts';
import { statsIn } from './merge-stored-findings.ts';

/** The reports of a group's partitions, as far as the stats depend on them. */
type Reports = readonly {
  readonly work?: PartitionWork | undefined;
  readonly openIncidents?: readonly StoredIncident[] | undefined;
}[];

/** The names of each stat's date of change, and of its values afterwards. */
const statNames = [
  ['arrivalsRoseAt', 'arrivalsAfter', 'burstMessages', 'burstMs', 'burstAt'],
  ['runTimeRoseAt', 'runMsAfter', 'jobsAfter'],
  ['workersFellAt', 'workersAfter'],
] as const;

export const openIncidentsIn = (reports: Reports): StoredIncident[] =>
  reports.flatMap(({ openIncidents = [] }) => openIncidents);

function recordOfWait(reports: Reports): StoredIncident | undefined {
  const open = openIncidentsIn(reports);
  return openIncident(open, 'late') ?? openIncident(open, 'backlog');
}

/** The recorded stats of a group's backlog, if a leader has begun to count since it began. */
export function storedBaselineStats(reports: Reports): LoadChanges | undefined {
  const incident = recordOfWait(reports);
  const stats = statsIn(incident);
  if (incident === undefined || stats === undefined) {
    return undefined;
  }

  // The record may be younger than the leader, and have its stats from an earlier record.
  const beganAt = stats.troubleSince ? msOf(stats.troubleSince) : incident.since;
  const starts = reports.flatMap(({ work }) => work?.readings[0] ?? []).map(Math.floor);
  const isRemembered = Math.min(...starts) <= beganAt && Math.max(...starts) <= incident.since;
  return isRemembered ? undefined : stats;
}

/** The changes that the leaders have found, completed from the record of a lasting incident. */
export function changesWithStoredStats(reports: Reports, live: Symptoms): Symptoms {
  const recorded = storedBaselineStats(reports);
  if (recorded === undefined) {
    return { changes: live.changes ?? statsIn(recordOfWait(reports)) };
  }
  const present = presentStats(reports.flatMap(({ work }) => work ?? []));
  return {
    changes: withLive(recorded, { ...present, ...live.changes }),
    changesSinceHeld: withLive(recorded, { ...present, ...live.changesSinceHeld }),
  };
}

/** A stat without a change in the record gets its present value, and a later change. */
function withLive(recorded: LoadChanges, live: Partial<LoadChanges>): LoadChanges {
  const changes = { ...recorded };
  for (const [date, ...others] of statNames) {
    const names = recorded[date] === undefined ? [date, ...others] : [];
    for (const name of names.filter((one) => one in live)) {
      Object.assign(changes, { [name]: live[name] });
    }
  }
  return changes;
}
