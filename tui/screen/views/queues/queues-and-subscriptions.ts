// The views of queues and of subscriptions. Both are called groups, and they differ in little more
// than a filter.

import { groupOptions } from '../../../../proto/options.ts';
import { failureCauses } from '../../../../proto/shared/diagnosis/comparison/missing-comparison.ts';
import { formatRunTime } from '../../../../proto/shared/diagnosis/format-text.ts';
import {
  filtersOf,
  filtersText,
} from '../../../../proto/shared/text/topics/subscription-filters.ts';
import type { Chasqui, Consumer } from '../../../client/client.ts';
import type { ListedByNoun } from '../../../operations/fetch-resource-overview.ts';
import { unsettledCount } from '../../../operations/unsettled-count.ts';
import { accessOf, withoutAccess } from '../../../text/access-text.ts';
import { duplicatesSentence } from '../../../text/duplicates-text.ts';
import {
  ackTimeText,
  bytesText,
  commaCountText,
  shortDurationText,
  shortNumberText,
  thousandsText,
  timeLeftText,
} from '../../../text/number-text.ts';
import type { PollCall } from '../../data-poller.ts';
import { reasonWithAdvice } from '../../diagnosis/advice-text.ts';
import {
  advisedOption,
  advisedPostpone,
  advisedRetry,
  optionsText,
} from '../../diagnosis/advised-actions.ts';
import { incidentsAction, lastIncidentLines } from '../../diagnosis/past-incidents.ts';
import { readComparedReasons } from '../../diagnosis/poll-message-comparison.ts';
import { refusalLines } from '../../diagnosis/refused-client-lines.ts';
import {
  harmlessStyle,
  linesWithSign,
  reasonStyle,
  statOrUnknown,
  troublesIn,
  worstStyle,
} from '../../diagnosis/verdict-style.ts';
import {
  countCell,
  countColumn,
  type ListColumn,
  nameColumn,
  plainTable,
  rateColumn,
  zeroSign,
} from '../../lists/draw-table.ts';
import { List } from '../../lists/list.ts';
import {
  GroupBrowser,
  receiveAction,
  sendAction,
  watchActions,
} from '../../messages/group-browser.ts';
import { heldLeasesOf } from '../../messages/held-leases.ts';
import { askToConsume } from '../../messages/live-consume-page.ts';
import { delayedCount, type GroupName, groupClient } from '../../messages/message-model.ts';
import {
  postponeAction,
  postponementFacts,
  undoPostponeAction,
} from '../../messages/postpone-actions.ts';
import { publishAction } from '../../messages/topic-browser.ts';
import type { Page, ScreenAction } from '../../page.ts';
import { type CommandUse, commandAction } from '../../run-command-form.ts';
import type { Screen, ScreenView } from '../../screen.ts';
import { type Line, paragraph } from '../../terminal/styled-line.ts';
import {
  createAction,
  fetchWindow,
  nounLabels,
  type ResourceDetails,
  resourceColumns,
  resourceCommands,
  resourcePage,
} from '../resource-page.ts';
import { accessAction } from './access-page.ts';
import { filtersCell } from './filters-cell.ts';
import { changedOptionFacts } from './resource-details.ts';

export type GroupNoun = 'queue' | 'sub';
export type ListedGroup = ListedByNoun[GroupNoun];

export const nounOf = (group: ListedGroup): GroupNoun => ('filter' in group ? 'sub' : 'queue');
export const searchHint = 'words, !word, is:dead is:paused is:full no:consumers';

export const queuesView: ScreenView = {
  name: 'queues',
  count: ({ queues }) => queues,
  commands: (screen, typed) => resourceCommands(screen, 'queue', typed),
  open: (screen) =>
    groupPage(screen, 'queue', 'Queues', [
      'No queues yet.',
      'A queue stores messages. Each message goes to one consumer.',
      '',
      'c  create a queue; then p sends and r receives',
      'T  start demo traffic; T stops it again',
      '2  topics: each subscription gets every message',
      ':  find any command by name',
      '@  see your actions as shell commands',
      '?  all keys',
    ]),
};

export const subscriptionsView: ScreenView = {
  name: 'subscriptions',
  tab: 'subs',
  count: ({ subscriptions }) => subscriptions,
  commands: (screen, typed) => resourceCommands(screen, 'sub', typed),
  open: (screen) =>
    groupPage(screen, 'sub', 'Subscriptions', [
      'No subscriptions yet.',
      'A subscription collects the topic messages that match its filter, such as orders/eu/#. Consumers use it like a queue.',
      '',
      'c  create a subscription',
      '2  topics',
    ]),
};

function groupPage(screen: Screen, noun: GroupNoun, title: string, empty: readonly string[]): Page {
  const list = new List<ListedGroup>(screen, {
    title,
    noun: nounLabels[noun],
    order: 'severity, then name',
    isRanking: true,
    id: ({ name }) => name,
    window: (query, call) => fetchWindow(screen, noun, query, call),
    searchHint,
    columns: groupColumns(screen, noun === 'sub'),
    rowToken: ({ why }) => worstStyle(why)?.token,
    empty: () => empty,
  });
  const messages = new GroupBrowser(screen, noun, list);
  return resourcePage(screen, {
    list,
    messages: messages.pane,
    details: (group, width) => groupDetails(screen, group, width),
    actions: () => [
      ...messages.actions(),
      { ...createAction(screen, noun), key: 'create', inFooter: true },
      ...manageActions(screen, noun, list.selected),
      incidentsAction(screen, list.selected && { noun, name: list.selected.name }),
      ...deleteActions(screen, noun, list.selected, screen.focused(screen.pages[0]) === list),
    ],
  });
}

/** Fetches one queue or subscription as a list shows it. */
export async function fetchGroup(
  client: Chasqui,
  named: GroupName,
  call: PollCall,
): Promise<ListedGroup> {
  const group = groupClient({ client }, named);
  const [info, why] = await Promise.all([group.info(call), group.why(call)]);
  return { ...info, why };
}

const isFull = ({ why }: ListedGroup): boolean => why.some(({ cause }) => cause === 'full');

export function groupColumns(screen: Screen, hasFilter: boolean): ListColumn<ListedGroup>[] {
  const filter: ListColumn<ListedGroup> = {
    title: 'filter',
    cut: 'end',
    drop: 2,
    text: (group) => ('filter' in group ? filtersCell(group) : ''),
  };
  const ready = (group: ListedGroup): string =>
    isFull(group) && group.options.maxLength > 0
      ? `${shortNumberText(unsettledCount(group))} of ${shortNumberText(group.options.maxLength)}`
      : countCell(group.counts.ready);
  const columns: ListColumn<ListedGroup>[] = [
    {
      title: '',
      minWidth: 1,
      text: (group) => worstStyle(group.why)?.sign ?? (group.paused ? '‖' : ''),
      token: ({ why }) => worstStyle(why)?.token ?? 'muted',
      spoken: ({ why }) => (troublesIn(why)[0] ?? why[0]!).sentence,
    },
    resourceColumns.name,
    ...(hasFilter ? [filter] : []),
    {
      title: 'ready',
      align: 'right',
      minWidth: 6,
      sort: 'ready',
      text: ready,
    },
    countColumn('leased', ({ counts }) => counts.leased, { sort: 'leased', drop: 2 }),
    {
      title: 'retry',
      align: 'right',
      minWidth: 5,
      drop: 1,
      text: ({ retrying = 0 }) => countCell(retrying),
    },
    countColumn<ListedGroup>('sched', delayedCount, { sort: 'scheduled', drop: 2 }),
    countColumn('dead', ({ counts }) => counts.dead, { sort: 'dead', drop: 1 }),
    rateColumn('in/s', ({ rates }) => rates.inPerSecond, { sort: 'in', drop: 3 }),
    rateColumn('out/s', ({ rates }) => rates.outPerSecond, { sort: 'out', drop: 4 }),
    {
      title: 'oldest',
      sort: 'oldest',
      align: 'right',
      drop: 5,
      text: ({ oldestAt }) =>
        oldestAt ? shortDurationText(screen.connection.now() - Date.parse(oldestAt)) : zeroSign,
    },
    countColumn('consumers', ({ consumers }) => consumers, { sort: 'consumers', drop: 6 }),
    { ...resourceColumns.bytes, drop: 9 },
    resourceColumns.lastMinute,
    resourceColumns.owner,
    { title: 'access', drop: 11, text: ({ options }) => accessOf(options), token: () => 'muted' },
    resourceColumns.description,
  ];
  return columns.map((column) => ({
    ...column,
    text: (group) =>
      column.align === 'right' ? statOrUnknown(group, column.text(group)) : column.text(group),
  }));
}

/** The actions on a group for a view without its list of messages, such as home or the map. */
export function groupActions(
  screen: Screen,
  noun: GroupNoun,
  group: ListedGroup | undefined,
): ScreenAction[] {
  const leases = screen.keep(heldLeasesOf);
  const named = { noun, name: group?.name ?? '' };
  // A filter that starts with a wildcard names no topic.
  const topic = group && 'filter' in group && /^[^/*+#]+/.exec(group.filter)?.[0];
  return [
    ...leases.actions(named, leases.of(named).slice(0, 1)),
    advisedRetry(screen, named, group),
    topic ? publishAction(screen, topic) : sendAction(screen, named),
    receiveAction(screen, named, group),
    ...watchActions(screen, noun, group),
    ...manageActions(screen, noun, group),
  ];
}

function manageActions(
  screen: Screen,
  noun: GroupNoun,
  group: ListedGroup | undefined,
): ScreenAction[] {
  const { name = '', paused, options } = group ?? {};
  const isOnHold = group?.why?.some(({ cause, facts }) => cause === 'on_hold' && !facts.ended);
  const refusal = group === undefined && `No ${nounLabels[noun]} is selected.`;
  const values = { name };
  const focus = group && advisedOption(group.why);
  const consume: ScreenAction = {
    key: 'consume',
    label: 'consume',
    name: `${noun} work`,
    changes: true,
    inFooter: noun === 'sub',
    refusal,
    run: (signal) => askToConsume(screen, { noun, name }, options!.leaseMs, signal),
  };
  // Only a topic needs a new subscription. To subscribe to anything else means to consume it.
  const subscribe: ScreenAction = {
    ...consume,
    key: 'subscribe',
    label: 'subscribe',
    // `:subscribe` creates a subscription, also where one is selected.
    name: noun === 'queue' ? 'queue subscribe' : 'sub work',
    inFooter: noun === 'queue',
  };
  return [
    commandAction(screen, {
      command: `${noun} update`,
      key: 'options',
      label: 'options',
      values,
      refusal,
      form: { title: `Options of ${name}`, text: group && optionsText(group.why), focus },
    }),
    { ...accessAction(screen, { noun, name }), refusal },
    commandAction(screen, {
      command: `${noun} pause`,
      key: 'pause',
      label: 'pause',
      values,
      refusal: refusal || (paused && `${name} is already paused. Z resumes.`),
    }),
    commandAction(screen, {
      command: `${noun} resume`,
      key: 'resume',
      label: 'resume',
      inFooter: true,
      values,
      refusal: refusal || (!paused && !isOnHold && `${name} is not paused.`),
    }),
    advisedPostpone(screen, { noun, name }, group),
    // `:` still opens the form while the key takes the offer.
    postponeAction(screen, { noun, name }),
    undoPostponeAction(screen, { noun, name }, group),
    ...takeBackActions(screen, noun, group),
    consume,
    subscribe,
    ...(noun === 'sub'
      ? [
          commandAction(screen, {
            command: 'sub seek',
            label: 'move',
            values,
            refusal,
            form: { title: `Move ${name}` },
          }),
        ]
      : []),
  ];
}

/** The action that takes the message back from a worker that the verdict names as hung. */
function takeBackActions(
  screen: Screen,
  noun: GroupNoun,
  group: ListedGroup | undefined,
): ScreenAction[] {
  const held = group?.why.find(({ cause }) => cause === 'held_too_long')?.facts;
  const id = held?.message?.toString();
  if (id === undefined) {
    return [];
  }
  const use = {
    command: `${noun} take-back`,
    label: `take back ${id}`,
    values: { name: group!.name, id },
  } as const;
  return [commandAction(screen, { ...use, key: 'release', inFooter: held?.freeSlots !== 0 })];
}

/**
 * Deleting and purging. `d` deletes the group only in its list, and never as a fallback for `d` on
 * a message.
 */
export function deleteActions(
  screen: Screen,
  noun: GroupNoun,
  group: ListedGroup | undefined,
  hasKey: boolean,
): ScreenAction[] {
  const name = group?.name ?? '';
  const refusal = group === undefined && `No ${nounLabels[noun]} is selected.`;
  const purge = (scope: string, count: number, what: string): CommandUse[] =>
    count === 0
      ? []
      : [
          {
            command: `${noun} purge`,
            label: `only purge ${commaCountText(count, what)}`,
            values: { name, scope },
          },
        ];
  const purges = group
    ? [
        ...purge('waiting', unsettledCount(group), 'message'),
        ...purge('dead', group.counts.dead, 'dead letter'),
      ]
    : [];
  const [first, ...others] = purges;
  return [
    commandAction(screen, {
      command: `${noun} rm`,
      key: hasKey ? 'delete' : undefined,
      label: 'delete',
      inFooter: true,
      values: { name },
      refusal,
      alternatives: purges,
    }),
    commandAction(screen, {
      command: `${noun} purge`,
      ...first,
      label: 'purge',
      alternatives: others,
      refusal: refusal || (!first && `${name} is empty.`),
    }),
  ];
}

function groupDetails(screen: Screen, group: ListedGroup, width: number): ResourceDetails {
  const { why, counts, options, bytes, owner, sendToAck, readySince, meanRunMs, duplicates } =
    group;
  const { ready, leased, dead, acked, expired, dropped, accepted } = counts;
  const later = {
    ...(group.retrying !== undefined && { retrying: group.retrying }),
    scheduled: delayedCount(group),
  };
  const states = { ready, leased, ...later, dead, acked, expired, dropped, accepted };
  const named = { noun: nounOf(group), name: group.name };
  // The pane has no space for the findings about failures.
  const waits = why.filter(({ cause }) => !failureCauses.includes(cause));
  const compared = readComparedReasons(screen, named, waits);
  const present = [...new Set([...troublesIn(why), ...why])].flatMap((reason) =>
    linesWithSign(reasonStyle(reason), reasonWithAdvice(reason, compared), width),
  );
  const past = lastIncidentLines(screen, named, troublesIn(why).length === 0, width);
  return {
    verdict: [
      ...present,
      ...(duplicates ? linesWithSign(harmlessStyle, duplicatesSentence(duplicates), width) : []),
      ...refusalLines(screen, named, width),
      ...past,
    ],
    counts: Object.entries(states).map(([state, count]) => [
      state,
      statOrUnknown(group, thousandsText(count)),
    ]),
    facts: [
      ...postponementFacts(screen, named, group),
      accessOf(options),
      ...(readySince
        ? [`waiting time ${shortDurationText(screen.connection.now() - Date.parse(readySince))}`]
        : []),
      ...(meanRunMs === undefined ? [] : [`run time ${formatRunTime(meanRunMs)}`]),
      ...(sendToAck ? [`send to ack: ${ackTimeText(sendToAck)}`] : []),
      ...('filter' in group ? [filtersFact(filtersOf(group))] : []),
      ...changedOptionFacts(groupOptions, withoutAccess(options)),
      `size ${statOrUnknown(group, bytesText(bytes))}`,
      `owner ${owner}`,
    ],
    table: () => consumerLines(screen, group, width),
  };
}

const filtersFact = (filters: readonly string[]): string =>
  `${filters.length === 1 ? 'filter' : 'filters'} ${filtersText(filters, 2)}`;

function consumerLines(screen: Screen, group: ListedGroup, width: number): Line[] {
  if (group.consumers + group.counts.leased === 0) {
    return paragraph('No consumer is connected.', width, 'muted');
  }
  const noun = nounOf(group);
  const { value = [] } = screen.read(
    `consumers ${noun} ${group.name}`,
    (call) => screen.client[`${nounLabels[noun]}s`].consumers(group.name, call),
    { delayMs: 60 },
  );
  const columns: ListColumn<Consumer>[] = [
    nameColumn(({ consumer, user }) => (consumer === user ? user : `${consumer} (${user})`), {
      title: 'consumer',
    }),
    countColumn('holds', ({ leased }) => leased),
    {
      title: 'lease left',
      align: 'right',
      text: ({ leaseUntil }) =>
        leaseUntil ? timeLeftText(Date.parse(leaseUntil) - screen.connection.now()) : zeroSign,
    },
  ];
  const byName = value.toSorted((a, b) => a.consumer.localeCompare(b.consumer, 'en'));
  return plainTable(columns, byName, width);
}
