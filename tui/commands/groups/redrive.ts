import { limits } from '../../../proto/limits.ts';
import { parseRatePerSecond } from '../../../proto/shared/text/parse-rate.ts';
import type {
  Matches,
  RedriveResult,
  RedriveStep,
  RetryOptions,
  Unexamined,
} from '../../client/client.ts';
import type { GroupMessages } from '../../client/internal.ts';
import { countText } from '../../text/number-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { any, flag, type Option } from '../option.ts';
import { text } from '../print/output-view.ts';
import { ProgressLine } from '../print/progress-line.ts';
import { printNoMatchAdvice } from '../print/search-with-progress.ts';
import { needsPermission } from '../resource-commands.ts';
import { narrowingSearchOption } from './count-matches.ts';
import type { GroupKind } from './group-kind.ts';
import {
  type UnexaminedField,
  unexaminedField,
  warnIneffectiveTerms,
  withIneffectiveTerms,
  withUnexamined,
} from './search-term-warnings.ts';
import { dedupIdsWarning, warnOfTakenIds } from './taken-dedup-id-warnings.ts';

const rate: Option<number | undefined> = {
  describe:
    'Rate limit, such as 100/s or 30/m; default none. Ctrl-C stops and leaves the rest as dead letters',
  hint: 'Such as 100/s or 30/m; empty for no limit',
  placeholder: 'rate',
  absent: undefined,
  parse: (typed) => {
    const perSecond = parseRatePerSecond(typed);
    if (perSecond === undefined) {
      throw usageError(`"${typed}" is not a rate; write it like 100/s, 30/m or 5/h.`);
    }
    return perSecond;
  },
};

type Redriven = RedriveResult & UnexaminedField & { readonly name: string };

export const redrive = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} redrive`,
    summary: 'Make dead letters ready again',
    arguments: { name: kind.argument, id: any('Ids of dead letters; none means all') },
    options: { search: narrowingSearchOption, rate },
    examples: [
      `chasqui ${kind.noun} redrive ${kind.example}`,
      `chasqui ${kind.noun} redrive ${kind.example} 7-1234`,
      `chasqui ${kind.noun} redrive ${kind.example} --search 'timeout after:2h' --rate 100/s`,
    ],
    client: true,
    needs: needsPermission(kind, 'redrive'),
    async question({ args: { name, id: ids }, options: { search }, context }) {
      const warning =
        kind.noun === 'queue' ? await dedupIdsWarning(name, { ids, search }, context) : undefined;
      const lead = warning === undefined ? '' : `${warning} `;
      if (search !== undefined) {
        const question = `${lead}Redrive the dead letters of ${name} that match ${search}?`;
        return withIneffectiveTerms(kind, { name, search, state: 'dead' }, context, question);
      }
      const count =
        ids.length ||
        (await kind.calls(await context.client()).info(name, context.call)).counts.dead;
      return `${lead}Redrive ${countText(count, 'dead letter')} of ${name}?`;
    },
    view: () =>
      text(({ name, redriven, withoutId, ...rest }: Redriven) =>
        withUnexamined(
          `${countText(redriven, 'dead letter')} of ${kind.word} ${name} ready again${withoutId ? `, ${withoutId} without a dedup id` : ''}.`,
          rest,
        ),
      ),
    async run({ args: { name, id: ids }, options: { rate: perSecond, search }, context }) {
      if (search !== undefined && ids.length > 0) {
        throw usageError('Name dead letters or search for them, not both.');
      }
      const client = await context.client();
      const { messages } = kind.calls(client);
      await warnIneffectiveTerms(kind, { name, search, state: 'dead' }, context);
      if (kind.noun === 'queue') {
        await warnOfTakenIds(name, { ids, search }, context);
      }
      // The screen's list may be out of date, so its ids are redriven with the call that skips
      // missing letters.
      if (perSecond !== undefined || search !== undefined || (context.screen && ids.length > 1)) {
        const named = ids.length > 0 ? ids : undefined;
        const { signal } = context;
        const steps = kind
          .group(client, name)
          .redriveAtRate({ ids: named, search, perSecond, signal });
        const result = await followRedrive(steps, { ids, search }, context);
        if (result.redriven === 0) {
          await printNoMatchAdvice(context, search, (page) =>
            messages.browse(name, { ...page, state: 'dead' }, context.call),
          );
        }
        return { name, ...result };
      }
      return { name, ...(await redriveAtOnce(messages, name, ids, context)) };
    },
  });

/**
 * Checks the options of `retry`. `choices` counts the ways in which it selects messages: by ids and
 * by a search.
 */
function checkChoices(
  choices: number,
  { delayed, postponed }: Record<'delayed' | 'postponed', boolean>,
): void {
  if (choices > 1) {
    throw usageError('Name messages or search for them, not both.');
  }
  if (postponed && (choices > 0 || delayed)) {
    throw usageError(
      '--postponed takes all postponed messages. Leave out ids, --search and --delayed.',
    );
  }
}

const retriedState = (delayed: boolean): Matches['state'] => (delayed ? 'scheduled' : 'retrying');

export const retry = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} retry`,
    summary: 'Make messages that wait for a retry ready now',
    arguments: { name: kind.argument, id: any('Ids of messages; none means all') },
    options: {
      search: narrowingSearchOption,
      delayed: flag('Also take messages that were sent with a delay, or postponed'),
      postponed: flag('Undo postpone instead: end its rule, and take only the postponed messages'),
    },
    examples: [
      `chasqui ${kind.noun} retry ${kind.example}`,
      `chasqui ${kind.noun} retry ${kind.example} 7-1234`,
    ],
    client: true,
    needs: needsPermission(kind, 'redrive'),
    async question({ args: { name }, options: { search, delayed }, context }) {
      const searched = { name, search, state: retriedState(delayed) };
      const warning = await withIneffectiveTerms(kind, searched, context);
      return warning === '' ? undefined : `${warning} Retry the matches in ${name} now?`;
    },
    view: () =>
      text(({ retried, ...rest }: { readonly retried: number } & UnexaminedField) =>
        withUnexamined(`${countText(retried, 'message')} ready now.`, rest),
      ),
    async run({ args: { name, id }, options: { search, delayed, postponed }, context }) {
      checkChoices(Number(search !== undefined) + Number(id.length > 0), { delayed, postponed });
      const group = kind.group(await context.client(), name);
      if (postponed) {
        return { name, retried: await retryPostponed(group, context) };
      }
      const state = retriedState(delayed);
      await warnIneffectiveTerms(kind, { name, search, state }, context);
      const { retried, ...rest } = await followRetry(
        group,
        { ids: id.length > 0 ? id : undefined, search, delayed },
        context,
      );
      if (retried === 0) {
        await printNoMatchAdvice(context, search, (page) =>
          group.browse({ ...page, state }, context.call),
        );
      }
      if (retried < Math.max(1, id.length)) {
        context.note('Delayed and postponed messages need --delayed, and dead letters redrive.');
      }
      return { name, retried, ...(search !== undefined && unexaminedField(rest)) };
    },
  });

type Group = ReturnType<GroupKind['group']>;

/**
 * Runs a retry, with a progress bar if the `total` is known. On an interrupt or an error, prints
 * the count so far.
 */
async function followRetry(
  group: Group,
  options: RetryOptions,
  context: CommandContext,
  total?: number,
) {
  let retried = 0;
  const soFar = () => `${countText(retried, 'message')} ready`;
  try {
    using progress = new ProgressLine(context);
    const onRetried = (count: number) => {
      retried = count;
      if (total !== undefined) {
        progress.show(count, Math.max(total, count), soFar());
      }
    };
    return await group.retry({ ...context.call, ...options, onRetried });
  } catch (error) {
    if (retried > 0) {
      context.note(`${soFar()}; the others are as they were.`);
    }
    throw error;
  }
}

async function retryPostponed(group: Group, context: CommandContext): Promise<number> {
  const { postponed, rule } = await group.postponement(context.call);
  const { retried } = await followRetry(group, { postponed: true }, context, postponed);
  if (rule !== undefined) {
    context.note('The rule has ended.');
  }
  return retried;
}

/** Redrives the dead letters with these ids, or all if there is no id. */
async function redriveAtOnce(
  messages: GroupMessages,
  name: string,
  ids: readonly string[],
  { call }: CommandContext,
) {
  if (ids.length === 0) {
    return messages.redrive(name, undefined, call);
  }
  let redriven = 0;
  let withoutId = 0;
  for (let start = 0; start < ids.length; start += limits.settleMax) {
    const batch = await messages.redrive(name, ids.slice(start, start + limits.settleMax), call);
    redriven += batch.redriven;
    withoutId += batch.withoutId ?? 0;
  }
  return { redriven, ...(withoutId > 0 && { withoutId }) };
}

/**
 * Shows the progress of a redrive. On an interrupt or an error, prints the count so far and throws.
 */
async function followRedrive(
  steps: AsyncIterable<RedriveStep>,
  { ids, search }: { readonly ids: readonly string[]; readonly search: string | undefined },
  context: CommandContext,
): Promise<RedriveResult & UnexaminedField> {
  let last: Unexamined = { unexamined: 0 };
  let redriven = 0;
  let withoutId = 0;
  let scanned = 0;
  const soFar = () => `${countText(redriven, 'dead letter')} ready again`;
  try {
    using progress = new ProgressLine(context);
    for await (const step of steps) {
      last = step;
      redriven = step.redriven;
      withoutId = step.withoutId ?? 0;
      progress.show(step.looked, step.total, soFar(), ids.slice(scanned, step.looked));
      scanned = step.looked;
    }
    context.signal.throwIfAborted();
    return {
      redriven,
      ...(withoutId > 0 && { withoutId }),
      ...(search !== undefined && unexaminedField(last)),
    };
  } catch (error) {
    if (redriven > 0 || context.signal.aborted) {
      context.note(`${soFar()}; the others are as they were.`);
    }
    throw error;
  }
}
