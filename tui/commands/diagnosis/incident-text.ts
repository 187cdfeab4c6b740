// The text of `chasqui why`. Below its headline, an incident has one line each for its fact, its
// culprit and its action. A last line has its other causes and queues, if there are any.

import type { Advice } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { groupCount, groupKey } from '../../../proto/shared/diagnosis/incidents/affected-groups.ts';
import { incidentGroupsOf } from '../../../proto/shared/diagnosis/incidents/current-incidents.ts';
import type { CurrentIncident, Reason } from '../../client/client.ts';
import { adviceOfBroker, groupNameOf } from '../../operations/diagnosis/add-findings-to-cause.ts';
import { scopeText } from '../../operations/diagnosis/current-incidents.ts';
import { buildIncidentReport } from '../../operations/diagnosis/incident-report.ts';
import { clockText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';
import { fetchReaderPermissions, type PrintedAdvice, printedAdvice } from './advice-lines.ts';
import { fetchVerdicts, noTroubleText } from './broker-cause-findings.ts';
import { indentedBlock } from './group-findings-advice.ts';

/** Writes the lines of each incident. Its advice is that of its worst queue or subscription. */
export async function incidentTexts(
  incidents: readonly CurrentIncident[],
  context: CommandContext,
): Promise<string[]> {
  const worst = incidents
    .filter(({ harm, causes }) => harm !== 'none' && !adviceOfBroker(causes[0]!))
    .flatMap((incident) => incidentGroupsOf(incident).slice(0, 1));
  const verdicts = await fetchVerdicts(worst, context);
  const { isAdmin } = await fetchReaderPermissions(context);

  return incidents.map((incident) => {
    const groups = incidentGroupsOf(incident);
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
  const report = buildIncidentReport(incident, incidentGroupsOf(incident)[0], verdict);
  const { summary, fact, culprits, advice, otherFacts } = report;
  if (incident.harm === 'none') {
    return indentedBlock([headline(incident, summary), fact, noTroubleText].join(' '), []);
  }

  const { lines: [action] = [], look } = print(advice[0]!);
  const hasInspection = adviceOfBroker(incident.causes[0]!) && look.length > 0;
  const lines = [
    fact,
    ...culprits.map(({ sentence }) => sentence),
    action,
    [...otherFacts, ...(hasInspection ? [`See: ${look.join('; ')}`] : [])].join(' '),
  ];
  return indentedBlock(
    headline(incident, summary),
    lines.filter((line): line is string => Boolean(line)),
  );
}

/** The first line, in the form of `why --past`. It has the id that the `cause` commands take. */
function headline(incident: CurrentIncident, summary: string | undefined): string {
  const { title, since, causes } = incident;
  const [group] = incidentGroupsOf(incident);
  const isOfOne = groupCount(incident) === 1;
  const isOfDevice = causes[0]!.facts.client !== undefined;

  const noun = isOfOne ? `${groupNameOf(group!).noun} ` : isOfDevice ? 'device ' : '';
  const where = group || isOfDevice ? `${noun}${scopeText(incident)}: ` : '';
  const start = since ? ` since ${clockText(since)}` : '';
  const id = causes[0]!.kind === 'error' || !isOfOne ? ` (cause ${causes[0]!.id})` : '';
  return `${where}${title}${start}${summary ? `: ${summary}` : ''}${id}.`;
}
