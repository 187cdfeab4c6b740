// The rows of home's list, from one refresh to the next.
//
// The node's list is a snapshot. Its ids change when incidents merge or split, and its order
// follows counts that keep changing. So a row gets its own id here, and passes it to the incident
// that continues it. The cursor therefore stays on an incident for as long as that lasts.

import { effects } from '../../../proto/shared/diagnosis/cause-harm-ranking.ts';
import { effectOf } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { groupCount, groupKey } from '../../../proto/shared/diagnosis/incidents/affected-groups.ts';
import { incidentGroupsOf } from '../../../proto/shared/diagnosis/incidents/current-incidents.ts';
import type { AffectedGroup, BrokerCause, CurrentIncident } from '../../client/client.ts';
import { causesInGroup } from '../../operations/diagnosis/current-incidents.ts';
import { incidentStyle } from './verdict-style.ts';

export interface IncidentRow extends CurrentIncident {
  /** The queue or subscription that the details explain, and that the keys act on. */
  readonly group: AffectedGroup | undefined;
}

let rowCount = 0;

/** The rows after a refresh. `cursor` is the id of the selected row. */
export function refreshRows(
  shown: readonly IncidentRow[],
  incidents: readonly CurrentIncident[],
  cursor?: string,
): readonly IncidentRow[] {
  const selected = shown.find(({ id }) => id === cursor);
  const earlier = earlierRows(selected ? [selected, ...shown] : shown, incidents);
  const fresh = incidents.map((incident) => rowOf(incident, earlier.get(incident)));
  return withoutSwaps(shown, fresh);
}

/** Finds the row that each incident continues. Of two rows that merge, the first one goes on. */
function earlierRows(shown: readonly IncidentRow[], incidents: readonly CurrentIncident[]) {
  const byTrace = new Map(
    incidents.flatMap((one) => tracesOf(one.causes).map((trace) => [trace, one])),
  );

  const earlier = new Map<CurrentIncident, IncidentRow>();
  for (const row of new Set(shown)) {
    const trace = tracesOf(causesInGroup(row, row.group)).find((one) => byTrace.has(one));
    const incident = byTrace.get(trace ?? '');
    if (incident && !earlier.has(incident)) {
      earlier.set(incident, row);
    }
  }
  return earlier;
}

/**
 * The keys by which an incident is recognised. A queue's backlog stays one incident while its cause
 * changes, but "No consumers" in another queue is another incident.
 */
function tracesOf(causes: readonly BrokerCause[]): string[] {
  return causes.flatMap((cause) => {
    const { id, kind, facts, affected } = cause;
    const { scope } = effects[effectOf({ cause: kind, facts })];
    if (scope === undefined || kind !== affected[0]?.problem) {
      return id;
    }

    const traces = affected.map((group) => `${scope} ${groupKey(group)}`);
    return affected.length < groupCount(cause) ? [...traces, id] : traces;
  });
}

function rowOf(incident: CurrentIncident, earlier: IncidentRow | undefined): IncidentRow {
  const groups = incidentGroupsOf(incident);
  const chosen = earlier?.group && groupKey(earlier.group);
  const group = groups.find((one) => groupKey(one) === chosen) ?? groups[0];
  return { ...incident, id: earlier?.id ?? String(++rowCount), group };
}

const classOf = (row: IncidentRow): string => `${incidentStyle(row).sign} ${row.harm}`;

/**
 * Keeps the rows of equal sign and harm in the order in which they were `shown`. A row that is new,
 * or whose sign or harm has changed, keeps its position in `rows`.
 */
function withoutSwaps(shown: readonly IncidentRow[], rows: readonly IncidentRow[]): IncidentRow[] {
  const byId = new Map(rows.map((row) => [row.id, row]));
  const known = shown.flatMap((before) => {
    const row = byId.get(before.id);
    return row && classOf(row) === classOf(before) ? [row] : [];
  });

  const classes = Map.groupBy(known, classOf);
  return rows.map((row) => (known.includes(row) ? classes.get(classOf(row))!.shift()! : row));
}

/** The row with the next or the previous of its listed groups, in the order of their names. */
export function withNextGroup(row: IncidentRow, step: 1 | -1): IncidentRow {
  const groups = incidentGroupsOf(row).sort((a, b) => a.name.localeCompare(b.name, 'en'));
  const index = groups.indexOf(row.group!);
  return { ...row, group: groups.at((index + step) % groups.length) };
}
