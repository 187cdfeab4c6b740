import { jobNameOf } from '../../../proto/job-name.ts';
import type { BrowsedMessage } from '../../client/client.ts';
import { defined } from '../../operations/defined.ts';
import type { GroupView } from '../../operations/group-view.ts';
import { reasonText } from '../../text/event-text.ts';
import { ageText } from '../../text/numbers.ts';
import { payloadText } from '../../text/payload-text.ts';
import { defineCommand } from '../command.ts';
import { searchOption } from '../common-options.ts';
import { choice, integer } from '../option.ts';
import { searchWithProgress } from '../print/search-progress.ts';
import { table } from '../print/view.ts';
import type { GroupKind } from './group-kind.ts';

const countDefault = 100;

export const browse = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} browse`,
    summary: 'Look at messages without receiving them',
    arguments: { name: kind.argument },
    options: {
      state: choice(
        'state',
        ['ready', 'leased', 'scheduled', 'retrying', 'dead', 'blocking'],
        'State of the messages; default ready. A retrying message is scheduled after a failure. A blocking message holds back others of its key',
      ),
      search: searchOption,
      count: integer(`Maximum number to list; default ${countDefault}`),
    },
    examples: [
      `chasqui ${kind.noun} browse ${kind.example}`,
      `chasqui ${kind.noun} browse ${kind.example} --state dead --json | jq -r '.reason'`,
      `chasqui ${kind.noun} browse ${kind.example} --search 'key:order-* "card declined" after:2h !test'`,
    ],
    client: true,
    stopsWithReader: true,
    view: ({ state = 'ready' }) =>
      table<BrowsedMessage>(`No message of this ${kind.word} is ${state}.`, [
        { title: 'ID', cell: ({ id }) => id },
        { title: 'NAME', isLeftOutIfEmpty: true, cell: (message) => jobNameOf(message) ?? '' },
        { title: 'AGE', align: 'right', cell: ({ publishedAt }) => ageText(publishedAt) },
        { title: 'ATTEMPTS', align: 'right', cell: (one) => String(one.attempts + Number(one.state === 'leased')) },
        ...stateColumns[state],
        { title: 'PRIORITY', align: 'right', isOptional: true, cell: ({ priority }) => String(priority ?? '') },
        { title: 'KEY', cell: ({ key = '' }) => key },
        { title: 'PAYLOAD', cell: payloadText },
      ]),
    async *run({ args: { name }, options: { state, search, count = countDefault }, context }) {
      const groups = kind.calls(await context.client());
      const counted = state === undefined || state === 'blocking' ? 'ready' : state;
      const countOf = ({ counts, retrying = 0 }: GroupView) => ({ ...counts, retrying })[counted];
      const isMore = yield* searchWithProgress(context, count, {
        ask: (page) => groups.messages.browse(name, { ...page, ...defined({ state, search }) }, context.call),
        countAll: async () => countOf(await groups.info(name, context.call)),
      });
      if (isMore) context.note(`There are more; raise --count to see them.`);
    },
  });

const errorOf = ({ reason = '', error = reason }: BrowsedMessage) => error;
const causeOf = ({ reason, error }: BrowsedMessage) => [reasonText(reason), error].filter(Boolean).join(': ');
const lastError = { title: 'ERROR', isOptional: true, cell: errorOf } as const;
const due = { title: 'DUE IN', cell: ({ dueAt }: BrowsedMessage) => ageText(dueAt, -1) } as const;

const stateColumns = {
  ready: [{ title: 'BLOCKED BY', isOptional: true, cell: ({ blockedBy = '' }: BrowsedMessage) => blockedBy }],
  blocking: [
    { title: 'STATE', cell: ({ state }: BrowsedMessage) => state },
    { title: 'BLOCKS', cell: ({ blocks = 0 }: BrowsedMessage) => String(blocks) },
    lastError,
  ],
  leased: [
    { title: 'CONSUMER', cell: ({ consumer = '' }: BrowsedMessage) => consumer },
    { title: 'LEASE LEFT', cell: ({ leaseUntil }: BrowsedMessage) => ageText(leaseUntil, -1) },
  ],
  scheduled: [due, lastError],
  retrying: [{ title: 'ERROR', cell: errorOf }, due],
  dead: [{ title: 'CAUSE', cell: causeOf }],
} as const;
