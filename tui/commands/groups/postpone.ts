import { limits } from '../../../proto/limits.ts';
import { parseRate } from '../../../proto/text/typed-rate.ts';
import type { Postponement } from '../../client/client.ts';
import { writeCommand } from '../../text/command-line.ts';
import { counted, durationText, thousandsText } from '../../text/numbers.ts';
import { clockText, ruleText } from '../../text/postponement-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { confirmFlag } from '../confirm.ts';
import { targetOf } from '../connection/target-of.ts';
import { duration, type Option } from '../option.ts';
import { ProgressLine } from '../print/progress-line.ts';
import { noteNoMatch } from '../print/search-progress.ts';
import { text } from '../print/view.ts';
import { right } from '../resource-commands.ts';
import { countMatches, requiredSearch, requiredSearchOption } from './count-matches.ts';
import type { GroupKind } from './group-kind.ts';
import { noteIdleTerms, withIdleTerms } from './idle-terms.ts';

const rate: Option<string | undefined> = {
  describe: 'Matches run at this rate, such as 5/s or 30/m; default: they wait until the rule ends',
  hint: 'Such as 5/s or 30/m; empty: matches wait until the rule ends',
  placeholder: 'rate',
  absent: undefined,
  parse: (typed) => {
    if (parseRate(typed) === undefined) {
      throw usageError(`"${typed}" is not a rate; write it like 5/s, 30/m or 5/h.`);
    }
    return typed;
  },
};

const allAtOnce = 'Without --rate, they then return all at once.';

const asRule = { state: 'ready', isRule: true } as const;

type Postponed = Postponement & { readonly name: string; readonly undo: string };

export const postpone = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} postpone`,
    summary: 'Make the matches of a search wait, so that the others go first',
    details: `It covers the ready messages, and those that become ready during --for. They count as scheduled, and not as failed. Leased messages are left alone. A ${kind.word} has one such rule, and a second one replaces it. \`${kind.noun} retry --postponed\` undoes it.`,
    arguments: { name: kind.argument },
    options: {
      search: { ...requiredSearchOption, required: true },
      rate,
      for: duration('How long the rule covers further matches; default 1h', {
        min: 1_000,
        max: limits.delayMsMax,
      }),
      yes: confirmFlag,
    },
    examples: [
      `chasqui ${kind.noun} postpone ${kind.example} --search json.project:88213 --rate 5/s --for 1h`,
    ],
    client: true,
    deletesNothing: true,
    needs: right(kind, 'deleteMessage'),
    async question({ args: { name }, options, context }) {
      const search = requiredSearch(options.search, `${kind.noun} pause`);
      const { rule } = await kind.group(await context.client(), name).postponement(context.call);
      const { count, looked } = await countMatches(kind, { name, search, state: 'ready' }, context);
      const period = durationText(options.for ?? limits.postponeMsDefault);
      const fate = options.rate
        ? `will run at ${options.rate}.`
        : `will wait until that time is over. ${allAtOnce}`;
      return [
        await withIdleTerms(kind, { name, search, ...asRule }, context),
        rule && `This replaces the rule ${ruleText(rule)}. Its other messages keep their times.`,
        `${thousandsText(count)} of ${counted(looked, 'waiting message')} match.`,
        `They, and matches that arrive in the next ${period}, ${fate} Go on?`,
      ]
        .filter(Boolean)
        .join(' ');
    },
    sentence: ([row]: readonly Postponed[]) => `${resultText(row!).join(' ')} Undo: ${row!.undo}`,
    view: () => text((row: Postponed) => [...resultText(row), `Undo: ${row.undo}`].join('\n')),
    async run({ args: { name }, options, context }) {
      const search = requiredSearch(options.search, `${kind.noun} pause`);
      const group = kind.group(await context.client(), name);
      await context.confirm();
      if (options.yes) {
        await noteIdleTerms(kind, { name, search, ...asRule }, context);
      }
      const undo = writeCommand(targetOf(context), `${kind.noun} retry`, [name], ['--postponed']);
      const state = await withProgress(context, undo, (onProgress) =>
        group.postpone(search, {
          ...context.call,
          rate: options.rate,
          forMs: options.for,
          onProgress,
        }),
      );
      if (state.rule?.count === 0) {
        await noteNoMatch(context, search, (page) => group.browse(page, context.call));
      }
      return { name, ...state, undo };
    },
  });

/**
 * Shows how many messages are postponed so far. After an interrupt or an error, says that the rule
 * stays.
 */
async function withProgress(
  context: CommandContext,
  undo: string,
  run: (onProgress: (state: Postponement) => void) => Promise<Postponement>,
): Promise<Postponement> {
  let count: number | undefined;
  try {
    using progress = new ProgressLine(context);
    return await run(({ rule, ready }) => {
      count = rule!.count;
      progress.show(count, count + ready, `${thousandsText(count)} postponed`);
    });
  } catch (error) {
    if (count !== undefined) {
      context.note(`${thousandsText(count)} postponed so far. The rule goes on. Undo: ${undo}`);
    }
    throw error;
  }
}

function resultText({ rule, ready }: Postponement): string[] {
  const readyNow = `${thousandsText(ready)} ${ready === 1 ? 'is' : 'are'} ready.`;
  if (rule === undefined) {
    return [`The rule has ended already. ${readyNow}`];
  }
  const { count, lastDueAt, leftExpiring, leftOverLimit } = rule;
  const last = lastDueAt && `, ${rule.rate ? 'the last ' : ''}until ${clockText(lastDueAt)}`;
  const lines = [
    `${thousandsText(count)} postponed${last ?? ''}. ${readyNow}`,
    count === 0 && `The rule covers further matches until ${clockText(rule.until)}.`,
    rule.rate === undefined && allAtOnce,
    leftExpiring > 0 &&
      `${thousandsText(leftExpiring)} left ready: they, or messages of their key, would have expired.`,
    leftOverLimit > 0 &&
      `${thousandsText(leftOverLimit)} left ready: too many messages are scheduled (scheduledMax).`,
  ];
  return lines.filter((line) => line !== false);
}
