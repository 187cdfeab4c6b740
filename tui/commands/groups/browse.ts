import { jobNameOf } from '../../../proto/shared/text/job-name-header.ts';
import type { BrowsedMessage, FinishedMessage, FinishedQuery } from '../../client/client.ts';
import type { GroupDescription } from '../../operations/unsettled-count.ts';
import { readableResult } from '../../payloads/decoded-text.ts';
import { DecodingBudget } from '../../payloads/decoding-budget.ts';
import { deadReasonText } from '../../text/message-event-text.ts';
import { ageText } from '../../text/number-text.ts';
import { defineCommand } from '../command.ts';
import { searchOption } from '../common-options.ts';
import { decodingOptions, payloadColumn } from '../messages/decoding-options.ts';
import { choice } from '../option.ts';
import { type TableColumn, table } from '../print/output-view.ts';
import { messageCountOption, searchWithProgress } from '../print/search-with-progress.ts';
import type { GroupKind } from './group-kind.ts';
import { reportOtherMatches } from './postponed-matches-hint.ts';

export const browse = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} browse`,
    summary: 'Look at messages without receiving them',
    arguments: { name: kind.argument },
    options: {
      state: choice(
        'state',
        ['ready', 'leased', 'scheduled', 'retrying', 'postponed', 'dead', 'blocking', 'finished'],
        'State of the messages; default ready. A retrying message is scheduled after a failure, and a postponed one by a rule. A blocking message delays the others of its key. Finished messages are acked, expired or dropped, and the newest come first',
      ),
      search: searchOption,
      count: messageCountOption,
      ...decodingOptions,
    },
    examples: [
      `chasqui ${kind.noun} browse ${kind.example}`,
      `chasqui ${kind.noun} browse ${kind.example} --state dead --json | jq -r '.reason'`,
      `chasqui ${kind.noun} browse ${kind.example} --search 'key:order-* "card declined" after:2h !test'`,
      `chasqui ${kind.noun} browse ${kind.example} --state finished --search json.customer.id:4711`,
    ],
    client: true,
    stopsWithReader: true,
    view: ({ state = 'ready', search, ...options }) => {
      const empty =
        search === undefined
          ? `No message of this ${kind.word} is ${state}.`
          : `No ${state} message matches the search.`;
      const budget = new DecodingBudget();
      const columns = state === 'finished' ? finishedColumns(budget) : columnsOf(state);
      return table(empty, [...(columns as TableColumn<Listed>[]), payloadColumn(options, budget)]);
    },
    async *run({ args: { name }, options: { state = 'ready', search, count }, context }) {
      const groups = kind.calls(await context.client());
      let since: string | undefined;
      const askFinished = async (query: FinishedQuery) => {
        const page = await groups.messages.finished(name, query, context.call);
        since = page.since;
        return page;
      };
      const isMore = yield* searchWithProgress<Listed>(context, count, {
        text: search,
        ask: (page) =>
          state === 'finished'
            ? askFinished(page)
            : groups.messages.browse(name, { ...page, state }, context.call),
        countAll: async () => countsOf(await groups.info(name, context.call))[state],
      });
      if (isMore) {
        context.note(`There are more; raise --count to see them.`);
      } else if (search !== undefined) {
        await reportOtherMatches(kind, 'browse', { name, search, state }, context);
      }
      if (since !== undefined) {
        context.note(`The history has the messages sent since ${since}, ${ageText(since)} ago.`);
      }
    },
  });

type Listed = BrowsedMessage | FinishedMessage;

/** The most messages that a search in each state has to read. */
function countsOf({ counts, retrying = 0, postponed = 0 }: GroupDescription) {
  return {
    ...counts,
    retrying,
    postponed,
    blocking: counts.ready,
    finished: counts.acked + counts.expired + counts.dropped,
  };
}

const firstColumns: readonly TableColumn<Listed>[] = [
  { title: 'ID', cell: ({ id }) => id },
  { title: 'NAME', isLeftOutIfEmpty: true, cell: (message) => jobNameOf(message) ?? '' },
  { title: 'AGE', align: 'right', cell: ({ publishedAt }) => ageText(publishedAt) },
];

const lastColumns: readonly TableColumn<Listed>[] = [
  {
    title: 'PRIORITY',
    align: 'right',
    isOptional: true,
    cell: ({ priority }) => String(priority ?? ''),
  },
  { title: 'KEY', cell: ({ key = '' }) => key },
  { title: 'DEDUP ID', isLeftOutIfEmpty: true, cell: ({ dedupId = '' }) => dedupId },
];

const columnsOf = (state: keyof typeof stateColumns): TableColumn<BrowsedMessage>[] => [
  ...firstColumns,
  {
    title: 'ATTEMPTS',
    align: 'right',
    cell: (one) => String(one.attempts + Number(one.state === 'leased')),
  },
  ...stateColumns[state],
  ...lastColumns,
];

const resultOf = (
  { resultContentType = '', resultBase64 }: FinishedMessage,
  budget: DecodingBudget,
): string =>
  resultBase64 === undefined ? '' : readableResult({ resultContentType, resultBase64 }, budget);

const finishedColumns = (budget: DecodingBudget): TableColumn<FinishedMessage>[] => [
  ...firstColumns,
  {
    title: 'END',
    cell: ({ state, reason }) => (reason === undefined ? state : `${state}: ${reason}`),
  },
  {
    title: 'ENDED',
    align: 'right',
    cell: ({ endedAt }) => (endedAt === undefined ? '' : `${ageText(endedAt)} ago`),
  },
  { title: 'RESULT', isLeftOutIfEmpty: true, cell: (message) => resultOf(message, budget) },
  ...lastColumns,
];

const errorOf = ({ reason, error = deadReasonText(reason) }: BrowsedMessage) => error;
const causeOf = ({ reason, error }: BrowsedMessage) =>
  [deadReasonText(reason), error].filter(Boolean).join(': ');
const lastError = { title: 'ERROR', isOptional: true, cell: errorOf } as const;
const due = { title: 'DUE IN', cell: ({ dueAt }: BrowsedMessage) => ageText(dueAt, -1) } as const;
const isPostponed = {
  title: 'POSTPONED',
  isLeftOutIfEmpty: true,
  cell: ({ postponed }: BrowsedMessage) => (postponed ? 'yes' : ''),
} as const;

const stateColumns = {
  ready: [
    {
      title: 'BLOCKED BY',
      isOptional: true,
      cell: ({ blockedBy = '' }: BrowsedMessage) => blockedBy,
    },
  ],
  blocking: [
    { title: 'STATE', cell: ({ state }: BrowsedMessage) => state },
    { title: 'BLOCKS', cell: ({ blocks = 0 }: BrowsedMessage) => String(blocks) },
    lastError,
  ],
  leased: [
    { title: 'CONSUMER', cell: ({ consumer = '' }: BrowsedMessage) => consumer },
    { title: 'LEASE LEFT', cell: ({ leaseUntil }: BrowsedMessage) => ageText(leaseUntil, -1) },
  ],
  scheduled: [due, isPostponed, lastError],
  retrying: [{ title: 'ERROR', cell: errorOf }, due],
  postponed: [{ ...due, title: 'DUE WITHIN', isLeftOutIfEmpty: true }],
  dead: [{ title: 'CAUSE', cell: causeOf }],
} as const;
