// The text of `chasqui why`. An incident has at most three lines: its headline, its numbers, and
// the way out.

import { followedBy, joinedAdvice } from '../../../proto/diagnosis/advice.ts';
import { groupCount, groupKey } from '../../../proto/diagnosis/affected-groups.ts';
import type { Advice } from '../../../proto/diagnosis/cause-row.ts';
import { groupsOf } from '../../../proto/diagnosis/current-incidents.ts';
import type { BrokerCause, CurrentIncident, Reason } from '../../client/client.ts';
import { causesInGroup, scopeText, stateSentences } from '../../operations/current-incidents.ts';
import {
  adviceOfBroker,
  type Examined,
  examine,
  groupNameOf,
  withExamined,
} from '../../operations/examine-group.ts';
import { clockText } from '../../text/numbers.ts';
import type { CommandContext } from '../command.ts';
import { type PrintedAdvice, printedAdvice, readerOf } from './advice-lines.ts';
import { block } from './cause-advice.ts';
import { adviceForAll, fetchVerdicts, noTroubleText } from './cause-text.ts';

/** Writes the lines of each incident. Its advice is that of its worst queue or subscription. */
export async function incidentTexts(
  incidents: readonly CurrentIncident[],
  context: CommandContext,
): Promise<string[]> {
  const worst = incidents
    .filter(({ harm, causes }) => harm !== 'none' && !adviceOfBroker(causes[0]!))
    .flatMap((incident) => groupsOf(incident).slice(0, 1));
  const verdicts = await fetchVerdicts(worst, context);
  const { isAdmin } = await readerOf(context);

  return incidents.map((incident) => {
    const groups = groupsOf(incident);
    const verdict = (groups[0] && verdicts.get(groupKey(groups[0]))) ?? [];
    const mayChange = groups.length === 0 || groups.some((group) => group.mayChange);
    const reader = { mayChange, mayBrowse: true, isAdmin };
    return incidentText(incident, verdict, (advice) => printedAdvice(advice, context, reader));
  });
}

function incidentText(
  incident: CurrentIncident,
  verdict: readonly Reason[],
  print: (advice: Advice) => PrintedAdvice,
): string {
  const listed = causesInGroup(incident, groupsOf(incident)[0]);
  const examined = listed.map(
    (cause) => cause.affected[0] && examine(cause, cause.affected[0], verdict),
  );
  const causes = listed.map((cause, index) => withExamined(cause, [examined[index]]));
  const lead = causes[0]!;

  const numbers = [...(lead.details ?? []), ...stateSentences(incident, causes, verdict)];
  if (incident.harm === 'none') {
    return block(`${headline(incident)} ${numbers.join(' ')} ${noTroubleText}`, []);
  }

  const culprits = examined.flatMap((one) => culpritSentence(incident, one));
  const state = [...numbers, ...culprits].join(' ');
  const ofBroker = adviceOfBroker(lead);
  const advice = print(ofBroker ?? adviceOfQueues(causes, examined));
  const lines = [state, adviceLine(advice, ofBroker !== undefined)];
  return block(headline(incident), lines.filter(Boolean));
}

/** The first line, in the form of `why --past`. It has the id that the `cause` commands take. */
function headline(incident: CurrentIncident): string {
  const { title, summary, since, causes } = incident;
  const [group] = groupsOf(incident);
  const isOfOne = groupCount(incident) === 1;
  const isOfDevice = causes[0]!.facts.client !== undefined;

  const noun = isOfOne ? `${groupNameOf(group!).noun} ` : isOfDevice ? 'device ' : '';
  const where = group || isOfDevice ? `${noun}${scopeText(incident)}: ` : '';
  const start = since ? ` since ${clockText(since)}` : '';
  const id = causes[0]!.kind === 'error' || !isOfOne ? ` (cause ${causes[0]!.id})` : '';
  return `${where}${title}${start}${summary ? `: ${summary}` : ''}${id}.`;
}

/** The sentence about a culprit, unless the headline has taken it from the incident's record. */
function culpritSentence({ summary, causes }: CurrentIncident, examined?: Examined): string[] {
  const culprit = examined?.compared.find(({ search, name }) => search ?? name);
  const isInHeadline = examined?.group.examinedAt && summary && summary !== causes[0]!.title;
  return culprit && !isInHeadline ? [culprit.sentence] : [];
}

function adviceOfQueues(
  causes: readonly BrokerCause[],
  examined: readonly (Examined | undefined)[],
): Advice {
  const all = causes.map((cause, index) => {
    const isWideError = cause.kind === 'error' && groupCount(cause) > 1;
    const own = isWideError ? undefined : examined[index]?.advice[0];
    // `cause resume` would also resume the paused queues of other incidents.
    const general = cause.kind === 'error' ? adviceForAll(cause)[0]! : { text: cause.advice };
    return own ?? general;
  });
  return joinedAdvice(all);
}

function adviceLine(
  { look, advice, next, afterRepair }: PrintedAdvice,
  needsLook: boolean,
): string {
  if (afterRepair) {
    return followedBy(advice, afterRepair);
  }
  if (next) {
    return `${advice} Run: ${next}`;
  }
  return needsLook && look.length > 0 ? `${advice} See: ${look.join('; ')}` : advice;
}
