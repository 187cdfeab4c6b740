import { limits } from '../../../proto/limits.ts';
import {
  conditionsText,
  type PostponeConditions,
} from '../../../proto/shared/diagnosis/groups/postponed-messages.ts';
import { parseRate, smoothRate } from '../../../proto/shared/text/parse-rate.ts';
import {
  ruleSearchProblem,
  ruleSearchWarning,
} from '../../../proto/shared/text/search/check-postpone-search.ts';
import { readsPayload, termsOf } from '../../../proto/shared/text/search/search-term.ts';
import type { Matches, Postponement } from '../../client/client.ts';
import type { GroupDescription } from '../../operations/unsettled-count.ts';
import {
  clockText,
  commaCountText,
  durationText,
  sizeText,
  thousandsText,
} from '../../text/number-text.ts';
import { hasEnded, ruleText } from '../../text/postponement-text.ts';
import { formatCommand } from '../../text/suggested-commands.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { confirmFlag } from '../confirm.ts';
import { connectionTargetOf } from '../connection/connection-target.ts';
import { duration, flag, integer, type Option, repeated } from '../option.ts';
import { text } from '../print/output-view.ts';
import { ProgressLine } from '../print/progress-line.ts';
import { printNoMatchAdvice } from '../print/search-with-progress.ts';
import { needsPermission } from '../resource-commands.ts';
import { countEachSearch, requiredSearch, requiredSearchOption } from './count-matches.ts';
import type { GroupKind } from './group-kind.ts';
import { expiryWarnings } from './postpone-expiry-warnings.ts';
import { unexaminedField, withIneffectiveTerms, withUnexamined } from './search-term-warnings.ts';

const rate: Option<string | undefined> = {
  describe: 'Matches run at most at this rate, such as 5/s or 30/m',
  hint: 'Such as 5/s or 30/m; empty for no limit',
  placeholder: 'rate',
  absent: undefined,
  parse: (typed) => {
    if (parseRate(typed) === undefined) {
      throw usageError(`"${typed}" is not a rate; write it like 5/s, 30/m or 5/h.`);
    }
    return typed;
  },
};

const or: Option<readonly string[]> = {
  ...repeated('search', 'Also postpone the matches of this search; may be repeated'),
  hint: 'Further searches, one in each line',
  fromForm: (typed) => typed.split('\n').filter((line) => line.trim() !== ''),
};

const allAtOnce = 'Without --when-idle, --max-leased or --rate, they then return all at once.';

type Postponed = Postponement & { readonly name: string; readonly undo: string };

export const postpone = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} postpone`,
    summary: 'Make the matches of a search wait, so that the others go first',
    details: `It covers the ready messages, and those that become ready during --for. A match is delivered when all given conditions are met: --when-idle, --max-leased and --rate. Without any, they wait until --for is over. They count as scheduled, and not as failed. Leased messages are left alone. A second rule replaces the first, but changes only the postponed messages that it matches. \`${kind.noun} retry --postponed\` undoes all rules.`,
    arguments: { name: kind.argument },
    options: {
      search: { ...requiredSearchOption, required: true },
      or,
      whenIdle: flag('Matches run only when no other message can be delivered'),
      maxLeased: integer(
        'At most this many matches run at a time; for slow jobs',
        1,
        limits.leasedMax,
      ),
      rate,
      for: duration('How long the rule covers further matches; default 1h', {
        min: 1_000,
        max: limits.delayMsMax,
      }),
      yes: confirmFlag,
    },
    examples: [
      `chasqui ${kind.noun} postpone ${kind.example} --search json.project:88213 --when-idle`,
      `chasqui ${kind.noun} postpone ${kind.example} --search name:export --or name:import --max-leased 2`,
      `chasqui ${kind.noun} postpone ${kind.example} --search json.project:88213 --rate 5/s --for 1h`,
    ],
    client: true,
    deletesNothing: true,
    needs: needsPermission(kind, 'deleteMessage'),
    async question({ args: { name }, options, context }) {
      const searches = searchesOf(kind, options);
      const current = await kind.group(await context.client(), name).postponement(context.call);
      const ready = await countEachSearch(kind, { name, searches, state: 'ready' }, context);
      const counts = [countsText(ready, searches), ...unexaminedTexts(ready)].join(' ');
      const warnings = await warningsOf(kind, name, searches, context);
      if (isTimed(options)) {
        warnings.push(...(await expiryWarnings(kind, { name, searches, ready }, context)));
      }

      const period = durationText(options.for ?? limits.postponeMsDefault);
      const conditions = conditionsText(options);
      const fate = conditions ? `run ${conditions}.` : `wait until that time is over. ${allAtOnce}`;
      const plan = `They, and matches that arrive in the next ${period}, will ${fate}`;
      const evenRate = evenRateText(options);
      return [counts, plan, ...evenRate, ...warnings, ...replacedText(current), 'Go on?'].join(' ');
    },
    sentence: ([row]: readonly Postponed[]) => `${resultText(row!).join(' ')} Undo: ${row!.undo}`,
    view: () => text((row: Postponed) => [...resultText(row), `Undo: ${row.undo}`].join('\n')),
    async run({ args: { name }, options, context }) {
      const searches = searchesOf(kind, options);
      const group = kind.group(await context.client(), name);
      await context.confirm();
      const printsWarnings = options.yes && !context.common.quiet;
      if (printsWarnings) {
        printWarnings(await warningsOf(kind, name, searches, context), context);
      }

      const { whenIdle, maxLeased } = options;
      const undo = formatCommand(
        connectionTargetOf(context),
        `${kind.noun} retry`,
        [name],
        ['--postponed'],
      );
      const state = await withProgress(context, undo, (onProgress) =>
        group.postpone(searches[0]!, {
          ...context.call,
          or: options.or,
          whenIdle,
          maxLeased,
          rate: options.rate,
          forMs: options.for,
          onProgress,
        }),
      );

      // These searches come after the rule, so that no match runs while a script waits for them.
      if (printsWarnings) {
        printWarnings(await warningsAfterRule(kind, { name, searches }, options, context), context);
      }

      const total = state.rule?.maxLeased ?? maxLeased;
      if (total !== maxLeased) {
        context.note(
          `The limit is ${total} instead of ${maxLeased}, because the partitions with matches get equal shares.`,
        );
      }
      for (const search of state.rule?.count === 0 ? searches : []) {
        await printNoMatchAdvice(context, search, (page) => group.browse(page, context.call));
      }
      return { name, ...state, undo };
    },
  });

function printWarnings(warnings: readonly string[], context: CommandContext): void {
  for (const warning of warnings) {
    context.note(warning);
  }
}

const isTimed = (conditions: PostponeConditions): boolean => conditionsText(conditions) === '';

/** Says how to get an even flow, if the rate of a rule allows a burst. */
function evenRateText({ rate }: PostponeConditions): string[] {
  if (!rate || smoothRate(rate) === rate) {
    return [];
  }

  const burst = thousandsText(parseRate(rate)!.count);
  return [`The rate allows ${burst} in a burst. For an even pace, use --rate ${smoothRate(rate)}.`];
}

/** All searches of a rule. It refuses a wrong one before the question counts its matches. */
function searchesOf(
  { noun }: GroupKind,
  options: { readonly search: string | undefined; readonly or: readonly string[] },
): string[] {
  if (options.or.some((search) => search.trim() === '')) {
    throw usageError('--or must name what to look for.');
  }
  if (options.or.length > limits.postponeOrMax) {
    throw usageError(`--or takes at most ${limits.postponeOrMax} searches.`);
  }

  const searches = [requiredSearch(options.search, `${noun} pause`), ...options.or];
  const problem = ruleSearchProblem(searches);
  if (problem !== undefined) {
    throw new CommandError('invalid_search', problem);
  }
  return searches;
}

/** Counts the ready messages that match any of the searches, each message once. */
function countsText(found: readonly Matches[], searches: readonly string[]): string {
  const { size } = new Set(found.flatMap(({ pages }) => pages.flatMap(({ ids }) => ids)));
  // Messages may have arrived between two searches.
  const scanned = Math.max(size, ...found.map((matches) => matches.looked));
  const share = `${thousandsText(size)} of ${commaCountText(scanned, 'waiting message')}`;
  return `${share} match ${searches.join(' or ')}.`;
}

async function warningsAfterRule(
  kind: GroupKind,
  rule: { readonly name: string; readonly searches: readonly string[] },
  conditions: PostponeConditions,
  context: CommandContext,
): Promise<string[]> {
  const searches = rule.searches.filter((search) => termsOf(search).some(readsPayload));
  const left = await countEachSearch(kind, { ...rule, searches, state: 'ready' }, context);
  const expiry = isTimed(conditions) ? await expiryWarnings(kind, rule, context) : [];
  return [...unexaminedTexts(left), ...expiry];
}

/** Says how many messages each search has left out. Equal sentences are said once. */
function unexaminedTexts(found: readonly Matches[]): string[] {
  const sentences = found.map((matches) => withUnexamined('', unexaminedField(matches)));
  return [...new Set(sentences)].filter(Boolean);
}

/** Warns of terms that may not select what was meant, and of a limit that the matches will fill. */
async function warningsOf(
  kind: GroupKind,
  name: string,
  searches: readonly string[],
  context: CommandContext,
): Promise<string[]> {
  const warnings = [ruleSearchWarning(searches)];
  for (const search of searches) {
    warnings.push(await withIneffectiveTerms(kind, { name, search, state: 'ready' }, context));
  }

  const { options } = await kind.group(await context.client(), name).info(context.call);
  return [...warnings, limitText(kind, options)].filter(Boolean);
}

/** Says what happens when postponed messages fill a group. Empty if the group has no limit. */
function limitText(
  { noun, word }: GroupKind,
  { maxLength, maxBytes, overflow }: GroupDescription['options'],
): string {
  const sizes = [
    maxLength > 0 && `max-length of ${thousandsText(maxLength)}`,
    maxBytes > 0 && `max-bytes of ${sizeText(maxBytes)}`,
  ].filter(Boolean);
  if (sizes.length === 0) {
    return '';
  }

  const harm =
    overflow === 'reject' ? 'refuses the sends of the others too' : 'drops postponed messages';
  const wayOut = `Raise the limit with ${noun} update, or make room with ${noun} delete --search … --state postponed.`;
  return `Postponed messages fill the ${word}'s ${sizes.join(' and its ')}. A full ${word} ${harm}. ${wayOut}`;
}

function replacedText({ rule, postponed, postponedEarlier }: Postponement): string[] {
  if (rule === undefined) {
    return [];
  }

  const messages = commaCountText(postponed, 'postponed message');
  const taken =
    postponedEarlier === undefined
      ? `It takes over ${messages}.`
      : `Of ${messages}, it takes over only its own matches.`;
  return [
    `This replaces the rule ${ruleText(rule)}.`,
    !hasEnded(rule) && 'That rule then postpones no further messages.',
    postponed > 0 && taken,
  ].filter((sentence) => sentence !== false);
}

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
  const conditions = conditionsText(rule);
  const lines = [
    `${thousandsText(count)} postponed${last ?? ''}. ${readyNow}`,
    lastDueAt === undefined &&
      (hasEnded(rule)
        ? 'The rule has ended, and covers no further matches.'
        : `The rule covers further matches until ${clockText(rule.until)}.`),
    conditions ? `Matches run ${conditions}.` : allAtOnce,
    ...(lastDueAt === undefined ? evenRateText(rule) : []),
    leftExpiring > 0 &&
      `${thousandsText(leftExpiring)} left ready: they, or messages of their key, would have expired.`,
    leftOverLimit > 0 &&
      `${thousandsText(leftOverLimit)} left ready: too many messages are scheduled (scheduledMax).`,
  ];
  return lines.filter((line) => line !== false);
}
