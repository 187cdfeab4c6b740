import type { Queue } from '../../proto/http/queues.ts';
import type { Subscription } from '../../proto/http/subscriptions.ts';
import { groupOptions } from '../../proto/options.ts';
import { bytesText } from '../commands/print/units.ts';
import type { Framed } from '../components/frame-lines.ts';
import type { Panes } from '../layout/arrange-panes.ts';
import { formatRate, formatShort } from '../layout/format-quantity.ts';
import type { GroupName } from '../state/subject.ts';
import type { UiState } from '../state/ui-state.ts';
import { ageText } from './age-text.ts';
import { type FittingColumn, listedOptions, widthsFor } from './fit-columns.ts';
import { listPane } from './list-pane.ts';
import { rateChart } from './rate-chart.ts';

type Item = Queue | Subscription;

/** The list of queues. */
export function queuesView(state: UiState, panes: Panes): Framed {
  return listPane(state, panes, {
    view: 'queues',
    columns: [
      nameColumn(state.queues.visible, 20),
      ...numbersOf(state, 'queue'),
      ...listedOptions(groupOptions, state.queues.visible, 8),
    ],
    empty: ['No queues yet.', 'Each message of a queue goes to one of those who receive from it.'],
    beginWith: [
      ['c', 'create a queue; then p sends to it, and r receives'],
      ['T', 'begin some traffic to look at; T ends it again'],
      ['2', 'topics: what is published there goes to all who subscribe'],
      [':', 'any command by its name'],
      ['@', 'what you did here, as commands for a shell'],
      ['?', 'all keys'],
    ],
  });
}

/** The list of subscriptions. */
export function subscriptionsView(state: UiState, panes: Panes): Framed {
  const all = state.subscriptions.visible;
  return listPane(state, panes, {
    view: 'subscriptions',
    columns: [
      nameColumn(all, 16),
      filterColumn(all),
      ...numbersOf(state, 'subscription'),
      ...listedOptions(groupOptions, all, 8),
    ],
    empty: [
      'No subscriptions yet.',
      'One gets what is published under the addresses that match its filter, and is received from as a queue is.',
    ],
    beginWith: [
      ['c', 'subscribe'],
      ['2', 'topics, to publish to'],
      ['T', 'begin some traffic to look at; T ends it again'],
    ],
  });
}

const nameColumn = (items: readonly Item[], widthWanted: number): FittingColumn<Item> => ({
  title: 'name',
  ...widthsFor(items.map(nameText), 12, widthWanted),
  cell: nameText,
  token: ({ paused }) => (paused ? 'warn' : undefined),
});
const filterColumn = (items: readonly Subscription[]): FittingColumn<Subscription> => ({
  title: 'filter',
  ...widthsFor(
    items.map(({ filter }) => filter),
    12,
    20,
  ),
  cell: ({ filter }) => filter,
  token: () => 'muted',
});

/** What waits matters most, and what flows; then who works on it. */
function numbersOf({ ages, history, now, clockSkewMs }: UiState, kind: GroupName['kind']): FittingColumn<Item>[] {
  const nodeNow = now + clockSkewMs;
  return [
    count('ready', 1, ({ counts }) => counts.ready),
    count('leased', 5, ({ counts }) => counts.leased),
    { ...count('sched', 6, ({ counts }) => counts.scheduled), order: 'scheduled' },
    {
      ...count('dead', 2, ({ counts }) => counts.dead),
      token: ({ counts }) => (counts.dead > 0 ? 'danger' : undefined),
    },
    rate('in/s', 3, ({ rates }) => rates.inPerSecond),
    rate('out/s', 4, ({ rates }) => rates.outPerSecond),
    { ...right('oldest', 7, (item) => ageText(ages, { kind, ...item }, nodeNow)), order: 'age' },
    count('consumers', 8, ({ consumers }) => consumers),
    { ...right('bytes', 11, ({ bytes }) => bytesText(bytes)), width: 8 },
    { ...rateChart('in', history, ({ name }) => ({ kind, name })), rank: 9 },
    { ...rateChart('out', history, ({ name }) => ({ kind, name })), rank: 10 },
  ];
}

const right = (title: string, rank: number, cell: (item: Item) => string): FittingColumn<Item> => ({
  title,
  rank,
  width: Math.max(5, title.length),
  align: 'right',
  cell,
});
const count = (title: string, rank: number, of: (item: Item) => number): FittingColumn<Item> =>
  right(title, rank, (item) => formatShort(of(item)));
const rate = (title: string, rank: number, of: (item: Item) => number): FittingColumn<Item> => ({
  ...right(title, rank, (item) => formatRate(of(item))),
  token: (item) => (of(item) === 0 ? 'muted' : undefined),
});

/** What is out of the ordinary stands where it is not cut off. */
function nameText(item: Item): string {
  if (item.pending) return `${item.name} (being made)`;
  if ('filling' in item && item.filling) return `${item.name} (filling)`;
  return item.paused ? `‖ ${item.name}` : item.name;
}
