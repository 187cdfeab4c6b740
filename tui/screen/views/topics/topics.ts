import { topicOptions } from '../../../../proto/options.ts';
import { parseShare, topicOfMqttFilter } from '../../../../proto/shared/text/topics/mqtt-names.ts';
import type { MqttClient, Topic } from '../../../client/client.ts';
import { unsettledCount } from '../../../operations/unsettled-count.ts';
import { countsText, hiddenText } from '../../../text/no-access-count-text.ts';
import { bytesText, durationText, thousandsText } from '../../../text/number-text.ts';
import type { PollCall } from '../../data-poller.ts';
import { topicPathField } from '../../dialogs/topic-path-field.ts';
import {
  countCell,
  countColumn,
  type ListColumn,
  nameColumn,
  plainTable,
  rateColumn,
} from '../../lists/draw-table.ts';
import { fetchAllPages } from '../../lists/fetch-all-pages.ts';
import { List } from '../../lists/list.ts';
import { openFeed } from '../../messages/feed-page.ts';
import { mqttReceivers } from '../../messages/message-history.ts';
import { TopicBrowser } from '../../messages/topic-browser.ts';
import type { Page, ScreenAction } from '../../page.ts';
import { type CommandUse, commandAction } from '../../run-command-form.ts';
import type { Screen, ScreenView } from '../../screen.ts';
import { paragraph } from '../../terminal/styled-line.ts';
import { addressTreeLines } from '../addresses/address-tree-page.ts';
import { filtersCell } from '../queues/filters-cell.ts';
import { changedOptionFacts, isCluster } from '../queues/resource-details.ts';
import {
  createAction,
  fetchWindow,
  matchingNames,
  type ResourceDetails,
  resourceColumns,
  resourceCommands,
  resourcePage,
} from '../resource-page.ts';
import { explainRoutingAction } from './explain-routing.ts';

export const topicsView: ScreenView = {
  name: 'topics',
  count: ({ topics }) => topics,
  commands: (screen, typed) => [
    ...resourceCommands(screen, 'topic', typed),
    ...feedCommands(screen, typed),
  ],
  open: topicPage,
};

const partitionsColumn: ListColumn<Topic> = {
  title: 'partitions',
  align: 'right',
  drop: 9,
  text: ({ partitions }) => String(partitions.length),
};

function topicPage(screen: Screen): Page {
  const list = new List<Topic>(screen, {
    title: 'Topics',
    noun: 'topic',
    order: 'name',
    id: ({ name }) => name,
    window: (query, call) => fetchWindow(screen, 'topic', query, call),
    columns: () => [
      resourceColumns.name,
      countColumn('kept', ({ kept }) => kept, { sort: 'kept' }),
      { ...resourceColumns.bytes, drop: 3 },
      {
        title: 'subs',
        align: 'right',
        drop: 2,
        text: (topic) => readerCount(topic, readersOf(screen, topic)),
      },
      rateColumn('in/s', ({ inPerSecond }) => inPerSecond, { sort: 'in', drop: 1 }),
      {
        title: 'retention',
        align: 'right',
        drop: 4,
        text: ({ options }) => durationText(options.retentionMs),
      },
      ...(isCluster(screen) ? [partitionsColumn] : []),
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

export function topicActions(
  screen: Screen,
  name: string | undefined,
  isInList: boolean,
): ScreenAction[] {
  const refusal = name === undefined && 'No topic is selected.';
  const values = { topic: name ?? '' };
  const purge: CommandUse = { command: 'topic purge', label: 'only purge its messages', values };
  return [
    {
      ...createAction(screen, 'sub', {
        title: `Subscribe to ${name}`,
        path: topicPathField('filter', `${name}/#`),
      }),
      key: 'subscribe',
      label: 'subscribe',
      inFooter: true,
      refusal,
    },
    { ...createAction(screen, 'topic'), key: 'create', inFooter: true },
    commandAction(screen, {
      command: 'topic update',
      key: 'options',
      label: 'options',
      values,
      refusal,
      form: { title: `Options of ${name}` },
    }),
    commandAction(screen, {
      command: 'topic rm',
      key: isInList ? 'delete' : undefined,
      label: 'delete',
      inFooter: true,
      values,
      refusal,
      alternatives: [purge],
    }),
    commandAction(screen, { ...purge, label: 'purge', refusal }),
    explainRoutingAction(screen, name === undefined ? '' : `${name}/`),
  ];
}

/** The entries of `:feed TEXT`: the topics and queues that fit, and the text itself as a filter. */
function feedCommands(screen: Screen, typed: string): ScreenAction[] {
  const [, text] = /^feed +'?(.+?)'?$/.exec(typed) ?? [];
  if (text === undefined) {
    return [];
  }
  const watch = (name: string, of: Parameters<typeof openFeed>[1]): ScreenAction => ({
    name,
    label: 'Watch the live feed',
    run: () => openFeed(screen, of),
  });
  return [
    ...matchingNames(screen, 'topic', text).map((topic) =>
      watch(`feed ${topic}`, { filter: `${topic}/#` }),
    ),
    ...matchingNames(screen, 'queue', text).map((queue) => watch(`feed queue ${queue}`, { queue })),
    ...(/[/#*+']/.test(typed) ? [watch(typed, { filter: text })] : []),
  ];
}

/** A subscription that gets the messages of a topic. */
interface Reader {
  readonly name: string;
  readonly filter: string;
  readonly filtersCell: string;
  readonly waiting: number;
}

/**
 * The interval between two reads of all subscriptions. It grows with their number, so that the load
 * stays the same.
 */
const readersEveryMs = ({ connection }: Screen): number =>
  3_000 * Math.ceil((connection.totals().value?.subscriptions || 1) / 1_000);

/** The subscriptions of a topic, once they are loaded. The node cannot list them by topic. */
function readersOf(screen: Screen, { name, options }: Topic): Reader[] | undefined {
  const fetchByTopic = async (call: PollCall) => {
    const all = await fetchAllPages('rows', async (page) => {
      const { subscriptions, cursor } = await screen.client.subscriptions.list(page, call);
      return {
        rows: subscriptions.map((sub) => ({
          name: sub.name,
          filter: sub.filter,
          filtersCell: filtersCell(sub),
          waiting: unsettledCount(sub),
        })),
        cursor,
      };
    });
    return Map.groupBy(all, ({ filter }) => filter.split('/', 1)[0]!.replace(/^[+#]$/, '*'));
  };
  const { value } = screen.read('readers', fetchByTopic, { everyMs: readersEveryMs(screen) });
  // A filter that begins with a wildcard leaves out private topics.
  const keys = options.private ? [name] : [name, '*'];
  return value && keys.flatMap((key) => value.get(key) ?? []);
}

/** Counts all subscriptions of a topic, also the hidden ones. */
function readerCount(
  { hiddenSubscriptions = 0 }: Topic,
  readers: readonly Reader[] | undefined,
): string {
  return readers === undefined ? '' : countCell(readers.length + hiddenSubscriptions);
}

/** Says where the messages of a topic go. */
function receiversText(
  { hiddenSubscriptions }: Topic,
  readers: readonly Reader[] | undefined,
  mqtt: ReturnType<typeof mqttReceivers>,
): string {
  const shown = countsText({
    subscription: readers?.length,
    'MQTT client': mqtt && mqtt.clients.length + mqtt.more,
  });
  const hidden = hiddenText({ subscription: hiddenSubscriptions, 'MQTT client': mqtt?.hidden });
  if (shown || hidden) {
    return `Goes to ${[shown, hidden].filter(Boolean).join(', and to ')}.`;
  }
  if (readers === undefined || mqtt === undefined) {
    return '…';
  }

  const kinds = mqtt.error ? 'subscriptions' : 'subscriptions or MQTT clients';
  const isCounted = mqtt.hidden !== undefined;
  return `No ${kinds}${isCounted ? '' : ' that you may see'}. S subscribes.`;
}

const readerColumns: readonly ListColumn<Reader>[] = [
  nameColumn(({ name }) => name, { title: 'subscription' }),
  { title: 'filter', cut: 'end', text: (reader) => reader.filtersCell },
  countColumn('backlog', ({ waiting }) => waiting),
];

function clientColumns(topic: string): ListColumn<MqttClient>[] {
  const isHere = (filter: string) =>
    (topicOfMqttFilter(parseShare(filter)?.filter ?? filter) ?? topic) === topic;
  return [
    nameColumn(({ client, connected }) => (connected ? client : `${client} (away)`), {
      title: 'MQTT client',
    }),
    {
      title: 'filter',
      cut: 'end',
      text: ({ filters }) =>
        filters
          .map(({ filter }) => filter)
          .filter(isHere)
          .join(', '),
    },
    countColumn('waiting', ({ waiting }) => waiting),
  ];
}

function topicDetails(screen: Screen, topic: Topic, width: number): ResourceDetails {
  const { name, kept, accepted, bytes, partitions, retained, options, owner } = topic;
  const readers = readersOf(screen, topic);
  const mqtt = mqttReceivers(screen, `${name}/#`, 50);
  return {
    verdict: paragraph(receiversText(topic, readers, mqtt), width),
    counts: [
      ['kept', thousandsText(kept)],
      ['size', bytesText(bytes)],
      ['accepted', thousandsText(accepted)],
      ...(isCluster(screen) ? [['partitions', String(partitions.length)] as const] : []),
      ...(retained ? [['retained', thousandsText(retained)] as const] : []),
    ],
    facts: [
      ...changedOptionFacts(topicOptions, options),
      topic.automatic ? 'created automatically' : `owner ${owner}`,
    ],
    table: () => {
      // A backlog that is read rarely would mislead.
      const columns = readersEveryMs(screen) > 10_000 ? readerColumns.slice(0, -1) : readerColumns;
      return [
        ...(readers?.length ? plainTable(columns, readers, width) : []),
        ...(mqtt?.clients.length ? plainTable(clientColumns(name), mqtt.clients, width) : []),
        ...(screen.size.height >= 50 ? [[], ...addressTreeLines(screen, name, width, 12)] : []),
      ];
    },
  };
}
