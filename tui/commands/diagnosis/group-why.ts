import type { Incident } from '../../client/client.ts';
import { fetchVerdictWithComparison } from '../../operations/diagnosis/fetch-verdict-with-comparison.ts';
import { noIncidentText } from '../../text/past-incident-text.ts';
import { defineCommand, isHumanReadable } from '../command.ts';
import type { GroupKind } from '../groups/group-kind.ts';
import { text } from '../print/output-view.ts';
import { fetchReaderPermissions } from './advice-lines.ts';
import {
  type AdvisedReason,
  declareNormalLines,
  reasonText,
  withAdvice,
} from './group-findings-advice.ts';
import { pastFlag, pastIncidentText } from './past-incidents.ts';
import { warnSlowComparison } from './timeout-advice.ts';

export const why = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} why`,
    summary: `Say why a ${kind.word} is stuck, and which command helps`,
    details:
      'The worst cause comes first. Failed messages are grouped by their error, and compared with those that succeeded at the same time. The exit code is 0 even with problems.',
    arguments: { name: kind.argument },
    options: { past: pastFlag },
    examples: [
      `chasqui ${kind.noun} why ${kind.example}`,
      `chasqui ${kind.noun} why ${kind.example} --past`,
      `chasqui ${kind.noun} why ${kind.example} --json | jq -r '.cause'`,
    ],
    client: true,
    view: () => text(rowText),
    async *run({ args: { name }, options: { past }, context }) {
      const { client, call } = context;
      const groups = kind.calls(await client());
      if (past) {
        const incidents = await groups.incidents(name, call);
        yield* incidents;
        if (incidents.length === 0) {
          context.note(noIncidentText);
        }
        return;
      }

      const reasons = await fetchVerdictWithComparison(groups, name, call);
      const reader = await fetchReaderPermissions(context, { kind: kind.word, name });
      const group = { noun: kind.noun, name };
      const advised = reasons.map((one) => withAdvice(one, reasons, group, context, reader));
      yield* advised;
      if (isHumanReadable(context)) {
        yield* declareNormalLines(advised).map((offer) => ({ offer }));
      }
      warnSlowComparison(reasons, context);
    },
  });

function rowText(row: AdvisedReason | Incident | { readonly offer: string }): string {
  if ('offer' in row) {
    return row.offer;
  }
  return 'cause' in row ? reasonText(row) : pastIncidentText(row);
}
