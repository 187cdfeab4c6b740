// Chooses between the findings of a new inspection and those of an incident's record. Evidence only
// ever fades: messages leave the history, and a new leader knows no earlier run times. So an
// inspection that names fewer culprits is taken to know less, and not to prove them innocent.

import { limits } from '../../../../proto/limits.ts';
import type { FailureCause } from '../../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import type { WaitFinding } from '../../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import {
  changeDates,
  changeFacts,
  type LoadChanges,
} from '../../../../proto/shared/diagnosis/groups/load-change-facts.ts';
import type { StoredIncident } from '../../groups/incident-records.ts';

/** The result of an inspection, in the form of the REST response. */
export interface Findings {
  readonly findings?: readonly WaitFinding[];
  readonly causes?: readonly FailureCause[];
}

/** The findings of a record. Undefined if it has not been examined, or was erased. */
export const findingsIn = (incident: StoredIncident | undefined): Findings | undefined =>
  incident?.findings ? JSON.parse(incident.findings) : undefined;

/** The stats of a record. Undefined if its leader knew no time before the trouble. */
export const statsIn = (incident: StoredIncident | undefined): LoadChanges | undefined =>
  incident?.figures ? JSON.parse(incident.figures) : undefined;

/** Encodes findings for a record. The last ones are left out if they exceed its size. */
export function encodeFindings({ findings, causes }: Findings): string {
  if (!findings?.length && !causes?.length) {
    return '';
  }
  const text = JSON.stringify({ findings, causes });
  return text.length <= limits.findingsLengthMax
    ? text
    : encodeFindings(
        causes ? { causes: causes.slice(0, -1) } : { findings: findings!.slice(0, -1) },
      );
}

/** Encodes the stats of "before" and "after", unless the record's say more. */
export function encodeStats(changes: LoadChanges | undefined, incident?: StoredIncident): string {
  const known = Object.entries(changes ?? {}).filter(([, value]) => value !== undefined);
  const names = known.map(([name]) => name).filter((name) => name in changeFacts);
  const recorded = statsIn(incident);
  const knowsAll = changeDates.every((name) => names.includes(name) || !recorded?.[name]);
  return names.length > 0 && knowsAll ? JSON.stringify(changes, names) : (incident?.figures ?? '');
}

const lacking = (names: readonly string[], others: readonly string[]): string[] =>
  names.filter((name) => !others.includes(name));

/** Whether `fresh` lacks a name of `recorded`, and has no other. */
const isLess = (fresh: readonly string[], recorded: readonly string[]): boolean =>
  lacking(recorded, fresh).length > 0 && lacking(fresh, recorded).length === 0;

/** The names of a wait's culprits. A priority, or a finding without a search, has its kind. */
const culpritsOf = (findings: readonly WaitFinding[]): string[] =>
  findings
    .filter(({ kind }) => kind !== 'alike' && kind !== 'uncompared')
    .map(({ kind, search }) => (kind === 'priority' ? kind : (search ?? kind)));

const isCompared = ({ kind }: WaitFinding): boolean => kind !== 'uncompared';

export function knowsLessOfWait(
  fresh: readonly WaitFinding[],
  recorded: readonly WaitFinding[],
): boolean {
  return (
    isLess(culpritsOf(fresh), culpritsOf(recorded)) ||
    (recorded.some(isCompared) && !fresh.some(isCompared))
  );
}

/** The search terms that set the messages of a cause apart. */
export const termsOfCause = ({ id, shared }: FailureCause): string[] =>
  shared.map(({ search }) => search.replace(`cause:${id} `, ''));

export function knowsLessOfCause(fresh: FailureCause, recorded: FailureCause): boolean {
  const workersOf = ({ workers }: FailureCause) => workers.map(({ name }) => name);
  // An unhealthy worker clears its messages. An inspection that has forgotten the worker may accuse
  // them.
  return fresh.workers.length + recorded.workers.length > 0
    ? isLess(workersOf(fresh), workersOf(recorded))
    : isLess(termsOfCause(fresh), termsOfCause(recorded));
}

/**
 * The findings that a record has after a new inspection. `hasOld` if some come from an earlier
 * inspection.
 */
export function mergeFindings(
  fresh: Findings,
  recorded: Findings = {},
): { readonly merged: Findings; readonly hasOld: boolean } {
  const merged = fresh.causes
    ? { causes: mergeCauses(fresh.causes, recorded.causes ?? []) }
    : { findings: mergeWaits(fresh.findings ?? [], recorded.findings ?? []) };
  const old = new Set<unknown>(recorded.causes ?? recorded.findings);
  return { merged, hasOld: (merged.causes ?? merged.findings).some((one) => old.has(one)) };
}

const shareOf = ({ having = 0, of }: WaitFinding): number => having / Math.max(1, of);

/**
 * Whether a culprit has lost over half of its share of the messages, as it does after a cure. Its
 * rank must be as before, because the advice relies on that.
 */
const hasFaded = (fresh: WaitFinding, recorded: WaitFinding): boolean =>
  fresh.kind === recorded.kind &&
  fresh.search === recorded.search &&
  fresh.othersPriority === recorded.othersPriority &&
  fresh.isUrgent === recorded.isUrgent &&
  2 * shareOf(fresh) < shareOf(recorded);

function mergeWaits(fresh: readonly WaitFinding[], recorded: readonly WaitFinding[]) {
  if (knowsLessOfWait(fresh, recorded)) {
    return recorded;
  }
  const named = culpritsOf(fresh);
  const best = fresh.map((one) => recorded.find((old) => hasFaded(one, old)) ?? one);
  return [...best, ...recorded.filter((one) => lacking(culpritsOf([one]), named).length > 0)];
}

/** Keeps one cause for each error. Those with a culprit come first, so the limit spares them. */
function mergeCauses(fresh: readonly FailureCause[], recorded: readonly FailureCause[]) {
  const best = new Map<string, FailureCause>();
  for (const cause of [...fresh, ...recorded]) {
    const known = best.get(cause.id);
    if (known === undefined || knowsLessOfCause(known, cause)) {
      best.set(cause.id, cause);
    }
  }
  const hasCulprit = ({ shared, workers }: FailureCause) => shared.length + workers.length > 0;
  const all = [...best.values()];
  const others = all.filter((cause) => !hasCulprit(cause));
  return [
    ...all.filter(hasCulprit),
    ...others.filter((one) => !fresh.length || fresh.includes(one)),
  ];
}
