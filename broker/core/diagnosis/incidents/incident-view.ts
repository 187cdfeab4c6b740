// Turns the record of an incident into its REST form. The public words are made from the public
// fields alone, so a value cannot reach them by mistake.

import type { FailureCause } from '../../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { isWaitReason } from '../../../../proto/shared/diagnosis/comparison/missing-comparison.ts';
import {
  culpritsIn,
  starvationIn,
} from '../../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import {
  errorPhrase,
  formatRunTime,
  instantOf,
} from '../../../../proto/shared/diagnosis/format-text.ts';
import { queueRowOf, titleClauseOf } from '../../../../proto/shared/diagnosis/groups/verdict.ts';
import type { Incident } from '../../../../proto/shared/diagnosis/incidents/incident-types.ts';
import { joinWords } from '../../../../proto/shared/text/join-words.ts';
import type { StoredIncident } from '../../groups/incident-records.ts';
import { withTraitPhrase } from '../traits/trait-text.ts';
import { type Findings, findingsIn, statsIn, termsOfCause } from './merge-stored-findings.ts';

const namedWorkersMax = 3;

/** `mayRead` says whether the caller may browse the messages. */
export function incidentView(incident: StoredIncident, mayRead: boolean): Incident {
  const { kind, since, until, worst, examinedAt, isErased } = incident;
  const found = mayRead ? findingsIn(incident) : undefined;
  const publicCause = publicCauseText(incident);
  const summary = (found && culpritText(incident, found)) || publicCause;

  return {
    kind,
    since: instantOf(since),
    ...(until > 0 && { until: instantOf(until) }),
    examinedAt: instantOf(examinedAt || since),
    ...(worst > 0 && (kind === 'late' ? { worstWaitMs: worst } : { worstFailedPercent: worst })),
    sentence: `${extentWords(incident)}${publicCause && `: ${publicCause}`}.`,
    ...(summary && { summary }),
    facts: { ...statsIn(incident) } as Incident['facts'],
    ...found,
    ...(isErased && { isErased }),
  };
}

function extentWords({ kind, worst }: StoredIncident): string {
  if (kind === 'late') {
    return `Late by up to ${formatRunTime(worst)}`;
  }
  return worst > 0 ? `Up to ${worst}% of attempts failed` : 'Messages failed';
}

/** Whether the live response names an incident's problem alone, without saying what has changed. */
export function standsAlone({ problem }: StoredIncident): boolean {
  return queueRowOf(problem) !== undefined && !isWaitReason({ cause: problem, facts: {} });
}

/** The cause of an incident in the words that every caller may see. */
export function publicCauseText(incident: StoredIncident): string {
  const stats = standsAlone(incident) ? undefined : statsIn(incident);
  const causes = [
    titleClauseOf(incident.problem),
    stats?.arrivalsRoseAt && 'more arrivals',
    stats?.runTimeRoseAt && 'slower jobs',
    stats?.workersFellAt && 'fewer workers',
  ];
  return joinWords(causes.filter((words) => words !== undefined));
}

/** The reason why jobs did not run at all. It goes before a flood, which only adds to the wait. */
function standstillWords(incident: StoredIncident, { findings = [] }: Findings) {
  const stuck = findings.find(({ workers }) => workers)?.workers;

  // Workers that hang make no calls, so they count as no consumers.
  if (standsAlone(incident) && !(stuck && incident.problem === 'no_consumers')) {
    return titleClauseOf(incident.problem);
  }

  // A slow kind of job explains the workers that run it.
  if (findings.some(({ kind }) => kind === 'slow')) {
    return undefined;
  }
  if (stuck) {
    const workers = stuck.length > namedWorkersMax ? 'several workers' : joinWords(stuck);
    return `${workers} finished no jobs`;
  }
  return incident.problem === 'held_too_long' ? titleClauseOf(incident.problem) : undefined;
}

/** A flood by its value, or by the thing that its messages lack. */
const floodWords = (search: string): string =>
  `a flood ${search.startsWith('!') ? 'of messages ' : ''}${withTraitPhrase(search)}`;

/** The culprits of an incident. Empty if its findings name none. */
export function culpritText(incident: StoredIncident, found: Findings): string {
  const [cause] = found.causes ?? [];
  if (cause === undefined) {
    const culprits = culpritsIn([found]).map(({ kind, search }) =>
      kind === 'flood' ? floodWords(search) : `slow jobs ${withTraitPhrase(search)}`,
    );
    const starvation = starvationIn([found]);
    const urgent = starvation && `jobs of priority ${starvation.priority} went first`;
    return [standstillWords(incident, found), urgent, culprits.join(' and ')]
      .filter(Boolean)
      .join(', and ');
  }
  return failureCauseText(cause);
}

/** An error, with the workers and the messages that have it. */
export function failureCauseText(cause: FailureCause): string {
  const locations = cause.workers.map(({ name }) => `on ${name}`);
  const traits = termsOfCause(cause).map((term) => `for messages ${withTraitPhrase(term)}`);
  const where = [...locations, ...traits].join(' and ');
  return [errorPhrase(cause.error), where].filter(Boolean).join(', ');
}
