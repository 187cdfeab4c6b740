// The incidents that a queue or subscription keeps in its first partition.
// `router/diagnosis/incident-examiner.ts` explains how they come about.
import type { IIncident } from '../../../proto/log/protobuf-types.ts';

/**
 * The kinds of records. A `backlog` is no incident yet: it only keeps the stats of "before" for
 * the next leader, while messages pile up that are not late.
 */
export type IncidentKind = 'late' | 'failing' | 'backlog';

export const isListed = ({ kind }: StoredIncident): boolean => kind !== 'backlog';

/** The stored form of an incident. log.proto explains the fields. */
export interface StoredIncident {
  readonly kind: IncidentKind;
  readonly since: number;
  readonly until: number;
  readonly worst: number;
  readonly problem: string;
  readonly figures: string;
  readonly findings: string;
  readonly examinedAt: number;
  readonly historyMs: number;
  readonly isErased: boolean;
}

/** A new state of one incident. Without `findings`, it keeps those that it has. */
export interface IncidentChange extends Partial<StoredIncident> {
  readonly group: number;
  readonly kind: IncidentKind;
  readonly since: number;
  readonly isDropped?: boolean;
}

export const noIncidents: readonly StoredIncident[] = [];

export const decodeIncident = (stored: IIncident): StoredIncident => ({
  kind: stored.kind as IncidentKind,
  since: stored.since ?? 0,
  until: stored.until ?? 0,
  worst: stored.worst ?? 0,
  problem: stored.problem ?? '',
  figures: stored.figures ?? '',
  findings: stored.findings ?? '',
  examinedAt: stored.examinedAt ?? 0,
  historyMs: stored.historyMs ?? 0,
  isErased: stored.isErased ?? false,
});

/** Removes all values and error texts. No later inspection can add any to this incident. */
export const withoutFindings = (incident: StoredIncident): StoredIncident => ({
  ...incident,
  findings: '',
  isErased: true,
});

type Identity = Pick<IIncident, 'kind' | 'since'>;

export const isSameIncident = (one: Identity, other: Identity): boolean =>
  one.kind === other.kind && one.since === other.since;

/** Applies a change to the incidents of its group. They stay in the order of their creation. */
export function withIncidentChange(
  incidents: readonly StoredIncident[],
  change: IIncident,
): readonly StoredIncident[] {
  const given = decodeIncident(change);
  const known = incidents.find((incident) => isSameIncident(incident, given));
  if (change.isDropped) {
    return incidents.filter((incident) => incident !== known);
  }
  if (known === undefined) {
    return [...incidents, given];
  }

  const { findings, examinedAt, historyMs } = given.findings ? given : known;
  const merged = { ...given, findings, examinedAt, historyMs };
  const changed = known.isErased || given.isErased ? withoutFindings(merged) : merged;
  return incidents.map((incident) => (incident === known ? changed : incident));
}

/** The change that repeats the public fields of an incident. It logs no value again. */
export function changeOf(group: number, incident: StoredIncident): IncidentChange {
  const { kind, since, until, worst, problem, figures } = incident;
  return { group, kind, since, until, worst, problem, figures };
}

export const isOpen = ({ until }: StoredIncident): boolean => until === 0;

/** The incident of this kind that still lasts. */
export const openIncident = (
  incidents: readonly StoredIncident[],
  kind: IncidentKind,
): StoredIncident | undefined =>
  incidents.find((incident) => incident.kind === kind && isOpen(incident));
