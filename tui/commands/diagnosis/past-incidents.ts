// The option `--past` of the `why` commands.

import type { BrokerIncident, Incident } from '../../client/client.ts';
import { groupNameOf } from '../../operations/diagnosis/add-findings-to-cause.ts';
import { commaCountText } from '../../text/number-text.ts';
import { incidentLines, incidentText, noIncidentText } from '../../text/past-incident-text.ts';
import type { CommandContext } from '../command.ts';
import { flag } from '../option.ts';
import { indentedBlock } from './group-findings-advice.ts';

export const pastFlag = flag('List recent incidents (lateness or failures) with their causes');

/** The lines of an incident on a terminal. In the list of the broker, it begins with its queue. */
export function pastIncidentText(incident: Incident | BrokerIncident): string {
  const group = 'group' in incident && groupNameOf(incident.group);
  const where = group ? `${group.noun} ${group.name}: ` : '';
  return indentedBlock(where + incidentText(incident), incidentLines(incident));
}

/** Yields the incidents of the whole broker, and says what the list leaves out. */
export async function* brokerIncidents(
  query: { readonly limit?: number },
  { client, call, note }: CommandContext,
): AsyncGenerator<BrokerIncident> {
  const { incidents, total, missingPartitions } = await (await client()).incidents(query, call);
  yield* incidents;

  if (total > incidents.length) {
    note(`${commaCountText(total - incidents.length, 'more incident')}. --count lists more.`);
  }
  if (missingPartitions > 0) {
    note(
      `${commaCountText(missingPartitions, 'partition')} did not respond, so incidents may be missing.`,
    );
  } else if (total === 0) {
    note(noIncidentText);
  }
}
