import { topicOptions } from '../../../../proto/options.ts';
import type { Subscription, Topic } from '../../../client/client.ts';
import { waitingIn } from '../../../commands/group/group-kind.ts';
import { optionDetails } from '../../../commands/option-flags.ts';
import { bytesText, durationText } from '../../../commands/print/units.ts';
import {
  type Column,
  countColumn,
  countText,
  nameColumn,
  nothing,
  plainTable,
  rateColumn,
} from '../../lists/columns.ts';
import { List } from '../../lists/list.ts';
import { openFeed } from '../../messages/feed.ts';
import { TopicBrowser } from '../../messages/topic-browser.ts';
import type { Action, Page } from '../../page.ts';
import { type VerbUse, verbAction } from '../../run-verb.ts';
import type { Screen, View } from '../../screen.ts';
import { paragraph } from '../../terminal/line.ts';
import { formatCount } from '../../terminal/numbers.ts';
import {
  createAction,
  type Details,
  fetchWindow,
  namesFor,
  resourceColumns,
  resourceCommands,
  resourcePage,
} from '../resources.ts';

export const topicsView: View = {
  name: 'topics',
  count: ({ topics }) => topics,
  commands: (screen, typed) => [...resourceCommands(screen, 'topic', typed), ...feedCommands(screen, typed)],
  open: topicPage,
};

function topicPage(screen: Screen): Page {
  const list = new List<Topic>(screen, {
    title: 'Topics',
    noun: 'topic',
    order: 'name',
    id: ({ name }) => name,
    window: (query, call) => fetchWindow(screen, 'topic', query, call),
    columns: [
      resourceColumns.name,
      countColumn('kept', ({ kept }) => kept, { sort: 'kept' }),
      {
        title: 'bytes',
        align: 'right',
        minWidth: 7,
        sort: 'bytes',
        drop: 3,
        text: ({ bytes }) => (bytes ? bytesText(bytes) : nothing),
      },
      { title: 'subs', align: 'right', drop: 2, text: ({ name }) => readerCount(readersOf(screen, name)) },
      rateColumn('in/s', ({ inPerSecond }) => inPerSecond, { sort: 'in', drop: 1 }),
      { title: 'retention', align: 'right', drop: 4, text: ({ options }) => durationText(options.retentionMs) },
      { title: 'partitions', align: 'right', drop: 9, text: ({ partitions }) => String(partitions.length) },
      resourceColumns.lastMinute,
      resourceColumns.owner,
      resourceColumns.description,
    ],
    empty: () => [
      'No topics yet.',
      'A topic keeps published messages for a time. Each subscription gets its own copy of the messages that match its filter.',
      '',
      'c  create a topic; then p publishes and S subscribes',
      'T  start demo traffic; T stops it again',
    ],
  });
  const messages = new TopicBrowser(screen, list);
  return resourcePage(screen, {
    list,
    messages: messages.pane,
    details: (topic, width) => topicDetails(screen, topic, width),
    actions: () => [
      ...messages.actions(),
      ...topicActions(screen, list.selected?.name, screen.focused(screen.pages[0]) === list),
    ],
  });
}

function topicActions(screen: Screen, name: string | undefined, isInList: boolean): Action[] {
  const refusal = name === undefined && 'No topic is selected.';
  const values = { topic: name ?? '' };
  const purge: VerbUse = { verb: 'topic purge', label: 'only purge its messages', values };
  return [
    {
      ...createAction(screen, 'sub', { filter: `${name}/#` }),
      key: 'subscribe',
      label: 'subscribe',
      inFooter: true,
      refusal,
    },
    { ...createAction(screen, 'topic'), key: 'create', inFooter: true },
    verbAction(screen, {
      verb: 'topic update',
      key: 'options',
      label: 'options',
      values,
      refusal,
      form: { title: `Options of ${name}` },
    }),
    verbAction(screen, {
      verb: 'topic rm',
      key: isInList ? 'delete' : undefined,
      label: 'delete',
      inFooter: true,
      values,
      refusal,
      alternatives: [purge],
    }),
    verbAction(screen, { ...purge, label: 'purge', refusal }),
  ];
}

/** The entries of `:feed TEXT`: the topics and queues that fit, and the text itself as a filter. */
function feedCommands(screen: Screen, typed: string): Action[] {
  const [, text] = /^feed +'?(.+?)'?$/.exec(typed) ?? [];
  if (text === undefined) return [];
  const watch = (name: string, of: Parameters<typeof openFeed>[1]): Action => ({
    name,
    label: 'Watch the live feed',
    run: () => openFeed(screen, of),
  });
  return [
    ...namesFor(screen, 'topic', text).map((topic) => watch(`feed ${topic}`, { filter: `${topic}/#` })),
    ...namesFor(screen, 'queue', text).map((queue) => watch(`feed queue ${queue}`, { queue })),
    ...(/[/#*+']/.test(typed) ? [watch(typed, { filter: text })] : []),
  ];
}

/** The number of subscriptions that are examined to find those of a topic. */
const subscriptionsMax = 500;

function readersOf(screen: Screen, topic: string) {
  const { value } = screen.read(
    'readers',
    (call) => screen.client.subscriptions.list({ limit: subscriptionsMax }, call),
    { everyMs: 3_000 },
  );
  const readers =
    value?.subscriptions.filter(({ filter }) => [topic, '*', '+', '#'].includes(filter.split('/', 1)[0]!)) ?? [];
  return { readers, areAll: value !== undefined && value.cursor === undefined };
}

function readerCount({ readers: { length }, areAll }: ReturnType<typeof readersOf>): string {
  if (areAll) return countText(length);
  return length === 0 ? '' : `${length}+`;
}

const readerColumns: readonly Column<Subscription>[] = [
  nameColumn(({ name }) => name, { title: 'subscription' }),
  { title: 'filter', cut: 'end', text: ({ filter }) => filter },
  countColumn('waiting', waitingIn),
];

function topicDetails(screen: Screen, topic: Topic, width: number): Details {
  const { name, kept, accepted, bytes, partitions, retained, options, owner } = topic;
  return {
    verdict: [],
    series: [{ name: 'in', perSecond: topic.inPerSecond, samples: topic.traffic?.in ?? [] }],
    counts: [
      ['kept', formatCount(kept)],
      ['size', bytesText(bytes)],
      ['accepted', formatCount(accepted)],
      ['partitions', String(partitions.length)],
      ...(retained ? [['retained', formatCount(retained)] as const] : []),
    ],
    facts: [
      ...optionDetails(topicOptions, options).map((detail) => detail.join(' ')),
      topic.automatic ? 'created automatically' : `owner ${owner}`,
    ],
    table: () => {
      const { readers, areAll } = readersOf(screen, name);
      return areAll && readers.length === 0
        ? paragraph('No subscriptions. S subscribes.', width, 'muted')
        : plainTable(readerColumns, readers, width);
    },
  };
}
