import { verdict } from '../../../proto/diagnosis/verdict.ts';
import { hasCode } from '../../operations/has-code.ts';
import { healthFromCounts } from '../../operations/lists-and-totals.ts';
import { defineCommand } from '../command.ts';
import type { GroupKind } from '../groups/group-kind.ts';
import { text } from '../print/view.ts';
import { readerOf } from './advice-lines.ts';
import { reasonText, withAdvice } from './cause-advice.ts';

export const why = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} why`,
    summary: `Say why a ${kind.word} is stuck, and which command helps`,
    details:
      'The worst cause comes first. Failed messages are grouped by their error, and compared with those that succeeded at the same time. The exit code is 0 even if the command finds a problem.',
    arguments: { name: kind.argument },
    options: {},
    examples: [
      `chasqui ${kind.noun} why ${kind.example}`,
      `chasqui ${kind.noun} why ${kind.example} --json | jq -r '.cause'`,
    ],
    client: true,
    view: () => text(reasonText),
    async *run({ args: { name }, context }) {
      const { client, call } = context;
      const groups = kind.calls(await client());
      const reasons = await groups
        .why(name, { ...call, compare: true })
        .catch(async (error: unknown) => {
          if (hasCode(error, 'route_not_found')) {
            return verdict(healthFromCounts(await groups.info(name, call)), false);
          }
          if (!hasCode(error, 'timed_out')) {
            throw error;
          }
          // A busy node reads its sample slowly, but knows the causes at once.
          const uncompared = await groups.why(name, call);
          context.note(
            'The node was too slow to compare the messages. To see who is at fault, add --timeout 1m.',
          );
          return uncompared;
        });
      const reader = await readerOf(context, { kind: kind.word, name });
      for (const reason of reasons) {
        yield withAdvice(reason, reasons, { noun: kind.noun, name }, context, reader);
      }
    },
  });
