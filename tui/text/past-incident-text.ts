// The words for a past incident, and for the age of a finding. Times are in the user's zone. The
// texts have values and errors of messages, so their printer must escape them.

import { limits } from '../../proto/limits.ts';
import { comparedLines } from '../../proto/shared/diagnosis/advice.ts';
import { formatAge, formatRunTime } from '../../proto/shared/diagnosis/format-text.ts';
import { changeLines, inLocalTime } from '../../proto/shared/diagnosis/groups/load-change-text.ts';
import type { Incident } from '../../proto/shared/diagnosis/incidents/incident-types.ts';
import { clockText, dayText, minuteText } from './number-text.ts';

/** The text to show if there are no incidents. */
export const noIncidentText = `No incident is known from the last ${limits.incidentKeptMs / 86_400_000} days.`;

/** The time of an incident: `from 03:02 to 03:41`, `at 03:02` or `since 03:02`. */
function periodText({ since, until }: Incident): string {
  const start = clockText(since);
  if (until === undefined) {
    return `since ${start}`;
  }
  if (dayText(until) !== dayText(since)) {
    return `from ${start} to ${dayText(until)} ${minuteText(until)}`;
  }
  const isShort = minuteText(until) === minuteText(since);
  return isShort ? `at ${start}` : `from ${start} to ${minuteText(until)}`;
}

/** The worst value of an incident. Undefined if none is known. */
function worstText({ worstWaitMs, worstFailedPercent }: Incident): string | undefined {
  if (worstWaitMs !== undefined) {
    return `by up to ${formatRunTime(worstWaitMs)}`;
  }
  return worstFailedPercent ? `in up to ${worstFailedPercent}% of attempts` : undefined;
}

/** An incident in one line: `late from 03:02 to 03:41, by up to 6m: a flood with project 88213.` */
function incidentWords(incident: Incident): string {
  const { kind, summary } = incident;
  const extent = [`${kind} ${periodText(incident)}`, worstText(incident)].filter(Boolean);
  return `${extent.join(', ')}${summary ? `: ${summary}` : ''}.`;
}

/** The first line of an incident in a list. */
export const incidentText = (incident: Incident): string =>
  incidentWords(incident).replace(/^./, (first) => first.toUpperCase());

/** The sentence about the last incident, below a verdict. It must not pass for a present cause. */
export const lastIncidentText = (incident: Incident, isFine: boolean): string =>
  `${isFine ? 'It' : 'Earlier, it'} was ${incidentWords(incident)}`;

/** The findings of an incident, below the time at which they were true. They may be indented. */
export function incidentLines(incident: Incident): string[] {
  const { facts, findings = [], causes = [], examinedAt, isErased } = incident;
  const seen = [
    ...changeLines(facts, Date.parse(examinedAt)).map((line) => inLocalTime(line, facts)),
    ...findings.map(({ sentence }) => sentence),
    ...causes.flatMap((cause) => [cause.sentence, ...comparedLines(cause)]),
  ];
  return [
    ...(seen.length > 0 ? [`As seen at ${clockText(examinedAt)}:`] : []),
    ...seen.map((line) => `  ${line}`),
    ...(isErased ? ['A purge or a shorter history has erased the values and errors.'] : []),
  ];
}

/** The age of a finding that comes from the record of an incident. Undefined within a minute. */
export function findingAgeText(examinedAt: string | undefined, now: number): string | undefined {
  const ageMs = examinedAt === undefined ? 0 : now - Date.parse(examinedAt);
  return ageMs < 60_000 ? undefined : `This finding is ${formatAge(ageMs)} old.`;
}
