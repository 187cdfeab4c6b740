// The rows of home's list, from one refresh to the next.
//
// The node's list is a snapshot. Its ids change when incidents merge or split, and its order
// follows counts that keep changing. So a row gets its own id here, and passes it to the incident
// that continues it. The row under the cursor stays after its incident has ended, until the cursor
// leaves it. A key therefore never reaches an incident that the user has not chosen.

import { groupCount, groupKey } from '../../../proto/diagnosis/affected-groups.ts';
import { groupsOf } from '../../../proto/diagnosis/current-incidents.ts';
import { effects } from '../../../proto/diagnosis/effects.ts';
import { effectOf } from '../../../proto/diagnosis/verdict.ts';
import type { AffectedGroup, BrokerCause, CurrentIncident } from '../../client/client.ts';
import { causesInGroup } from '../../operations/current-incidents.ts';

export interface IncidentRow extends CurrentIncident {
  /** The queue or subscription that the details explain, and that the keys act on. */
  readonly group: AffectedGroup | undefined;
  readonly hasEnded?: true;
}

/** The user's hold on the list. */
export interface Hold {
  /** The id of the row under the cursor. */
  readonly cursor: string | undefined;
  /** Whether that row stays after its end. */
  readonly keepsEnded: boolean;
  /** Whether the user is moving through the list, so that new rows come last. */
  readonly keepsOrder: boolean;
}

let rowCount = 0;

/** The rows after a refresh. */
export function rowsAfter(
  shown: readonly IncidentRow[],
  incidents: readonly CurrentIncident[],
  { cursor, keepsEnded, keepsOrder }: Hold,
): readonly IncidentRow[] {
  const selected = shown.find(({ id }) => id === cursor);
  const earlier = earlierRows(selected ? [selected, ...shown] : shown, incidents);
  const fresh = incidents.map((incident) => rowOf(incident, earlier.get(incident)));
  const rows = keepsOrder ? inOrderOf(shown, fresh) : withoutSwaps(shown, fresh);

  const hasEnded = selected !== undefined && !rows.some(({ id }) => id === cursor);
  return hasEnded && keepsEnded && rows.length > 0
    ? rows.toSpliced(shown.indexOf(selected), 0, { ...selected, hasEnded })
    : rows;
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
  const groups = groupsOf(incident);
  const chosen = earlier?.group && groupKey(earlier.group);
  const group = groups.find((one) => groupKey(one) === chosen) ?? groups[0];
  return { ...incident, id: earlier?.id ?? String(++rowCount), group };
}

/** Sorts rows as they were `shown`. New ones come last. */
function inOrderOf(shown: readonly IncidentRow[], rows: readonly IncidentRow[]): IncidentRow[] {
  const places = new Map(shown.map(({ id }, index) => [id, index]));
  const placeOf = ({ id }: IncidentRow) => places.get(id) ?? shown.length;
  return rows.toSorted((a, b) => placeOf(a) - placeOf(b));
}

/**
 * Keeps the rows of equal harm in the order in which they were `shown`. A row that is new, or whose
 * harm has changed, takes the place that the node gives it.
 */
function withoutSwaps(shown: readonly IncidentRow[], rows: readonly IncidentRow[]): IncidentRow[] {
  const harms = new Map(shown.map(({ id, harm }) => [id, harm]));
  const isKnown = ({ id, harm }: IncidentRow) => harms.get(id) === harm;
  const known = Map.groupBy(inOrderOf(shown, rows.filter(isKnown)), ({ harm }) => harm);
  return rows.map((row) => (isKnown(row) ? known.get(row.harm)!.shift()! : row));
}

/** The row with the next or the previous of its listed groups, in the order of their names. */
export function withNextGroup(row: IncidentRow, step: 1 | -1): IncidentRow {
  const groups = groupsOf(row).sort((a, b) => a.name.localeCompare(b.name, 'en'));
  const index = groups.indexOf(row.group!);
  return { ...row, group: groups.at((index + step) % groups.length) };
}
