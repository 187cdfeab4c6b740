import { groupOptions, noEffectPrefix } from '../../../proto/options.ts';
import { formatRunTime, webhookStopText } from '../../../proto/shared/diagnosis/format-text.ts';
import { earlierRulesText } from '../../../proto/shared/diagnosis/groups/postponed-messages.ts';
import type { Chasqui, QueueClient, SubscriptionClient } from '../../client/client.ts';
import type { Groups } from '../../client/internal.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { type GroupDescription, unsettledCount } from '../../operations/unsettled-count.ts';
import { accessMeanings, accessOf, withoutAccess } from '../../text/access-text.ts';
import { duplicatesText } from '../../text/duplicates-text.ts';
import { optionDetails } from '../../text/format-option-values.ts';
import { ackTimeText, ageText, bytesText, countText, rateText } from '../../text/number-text.ts';
import { ruleText } from '../../text/postponement-text.ts';
import type { CommandContext } from '../command.ts';
import { optionColumns } from '../flags-from-option-tables.ts';
import { flag } from '../option.ts';
import { details, type TableColumn, table } from '../print/output-view.ts';
import { placementRows } from '../print/placement-rows.ts';
import type { ResourceKind } from '../resource-commands.ts';

/**
 * Describes queues or subscriptions, so that a command that both have, such as `purge`, is defined
 * only once.
 */
export interface GroupKind extends ResourceKind<GroupDescription> {
  readonly noun: 'queue' | 'sub';
  readonly word: 'queue' | 'subscription';
  calls(
    client: Chasqui,
  ): Groups<GroupDescription> & ReturnType<ResourceKind<GroupDescription>['calls']>;
  group(client: Chasqui, name: string): QueueClient | SubscriptionClient;
}

export const groupList = (noun: GroupKind['noun']): GroupKind['ls'] => ({
  options: {
    oldest: flag('Add the age of the oldest message; the node may have to read it from disk'),
    why: flag('Add the worst cause of trouble'),
  },
  examples: [
    `chasqui ${noun} ls --sort trouble --count 10`,
    `chasqui ${noun} ls --search 'billing is:dead'`,
  ],
});

export const groupContentText = (view: GroupDescription): string =>
  countText(unsettledCount(view) + view.counts.dead, 'message');

const countColumn = (state: keyof GroupDescription['counts']): TableColumn<GroupDescription> => ({
  title: state.toUpperCase(),
  align: 'right',
  cell: ({ counts }) => String(counts[state]),
});

const postponedColumn: TableColumn<GroupDescription> = {
  title: 'POSTPONED',
  align: 'right',
  isLeftOutIfEmpty: true,
  cell: ({ postponed }) => String(postponed ?? ''),
};

/** The access of the rows that do not have the default. */
const accessColumn: TableColumn<GroupDescription> = {
  title: 'ACCESS',
  isLeftOutIfEmpty: true,
  cell: ({ options }) => (accessOf(options) === 'not shared' ? '' : accessOf(options)),
};

/** The output of `ls`. `own` are the columns that differ between queues and subscriptions. */
export function groupTable<View extends GroupDescription>(
  empty: string,
  own: readonly TableColumn<View>[],
): GroupKind['table'] {
  return (options) =>
    table<View>(empty, [
      { title: 'NAME', cell: ({ name }) => name },
      { title: 'OWNER', cell: ({ owner }) => owner },
      accessColumn,
      ...own,
      ...(['ready', 'leased', 'scheduled'] as const).map(countColumn),
      postponedColumn,
      countColumn('dead'),
      { title: 'IN/S', align: 'right', cell: ({ rates }) => rateText(rates.inPerSecond) },
      { title: 'OUT/S', align: 'right', cell: ({ rates }) => rateText(rates.outPerSecond) },
      { title: 'CONSUMERS', align: 'right', cell: ({ consumers }) => String(consumers) },
      ...(options.why || options.sort === 'trouble' || options.sort === 'severity'
        ? [whyColumn]
        : []),
      ...optionColumns(groupOptions),
      ...(options.oldest || options.sort === 'oldest'
        ? [
            {
              title: 'OLDEST',
              align: 'right',
              cell: ({ oldestAt }: GroupDescription) => ageText(oldestAt),
            } as const,
          ]
        : []),
    ]);
}

const whyColumn: TableColumn<GroupDescription> = {
  title: 'WHY',
  cell: ({ why }) => why?.[0]?.cause.replaceAll('_', ' ') ?? '',
};

/** Adds the searches to the rule of postponement in a view, if the user may read the messages. */
export async function withRuleSearch(
  kind: GroupKind,
  view: GroupDescription,
  { client, call }: CommandContext,
) {
  if (view.postponeRule === undefined) {
    return view;
  }
  try {
    const { rule } = await kind.group(await client(), view.name).postponement(call);
    return { ...view, postponeRule: { ...view.postponeRule, search: rule?.search, or: rule?.or } };
  } catch (error) {
    if (hasErrorCode(error, 'forbidden')) {
      return view;
    }
    throw error;
  }
}

const states = [
  'ready',
  'leased',
  'scheduled',
  'dead',
  'acked',
  'expired',
  'dropped',
  'accepted',
] as const;

/** The output of `info`. `own` are the lines that differ between queues and subscriptions. */
export function groupDetails(view: GroupDescription, own: Parameters<typeof details>[0]): string {
  const hasNoEffect = Object.keys(view.options.labels ?? {}).some((name) =>
    name.startsWith(noEffectPrefix),
  );
  const access = accessOf(view.options);
  return details([
    ['name', view.name],
    ['owner', view.owner],
    ['access', `${access}: ${accessMeanings[access]}`],
    ['created', view.createdAt],
    ...own,
    ...placementRows(view),
    ...optionDetails(groupOptions, withoutAccess(view.options)),
    [
      'warning',
      hasNoEffect
        ? `The labels ${noEffectPrefix}* are only stored. They protect nothing.`
        : undefined,
    ],
    ['webhook headers', view.webhookHeaderNames?.join(', ')],
    ['webhook set by', view.webhookSetBy],
    ['webhook stopped', view.webhookStopped && webhookStopText(view.webhookStopped)],
    ['paused', view.paused ? 'yes' : undefined],
    ...states.map((state) => [state, view.counts[state]] as const),
    ['retrying', view.retrying ? `${view.retrying} of the scheduled` : undefined],
    [
      'postponed',
      view.postponed
        ? `${view.postponed} of the scheduled${earlierRulesText(view.postponedEarlier)}`
        : undefined,
    ],
    ['runnable', view.runnable ? `${view.runnable} of the postponed` : undefined],
    ['postpones', view.postponeRule && ruleText(view.postponeRule)],
    ['size', bytesText(view.bytes)],
    ['oldest', view.oldestAt],
    ['waiting time', view.readySince && `${ageText(view.readySince)} for the oldest ready message`],
    [
      'run time',
      view.meanRunMs === undefined ? undefined : `${formatRunTime(view.meanRunMs)} on average`,
    ],
    ['in', `${rateText(view.rates.inPerSecond)}/s`],
    ['out', `${rateText(view.rates.outPerSecond)}/s`],
    ['duplicates', view.duplicates && duplicatesText(view.duplicates)],
    ['send to ack', view.sendToAck && ackTimeText(view.sendToAck)],
    ['consumers', view.consumers],
    [
      'pending',
      view.pending ? 'yes, its definition has not reached its partitions yet' : undefined,
    ],
  ]);
}
