// The parts that the views of queues, subscriptions and topics share.

import {
  type ListSort,
  parseListSearch,
  trafficSecondsMax,
} from '../../../proto/shared/text/search/list-sort-and-filter.ts';
import {
  fetchListWindow,
  type ListedByNoun,
  type ListWindow,
} from '../../operations/fetch-resource-overview.ts';
import { bytesText } from '../../text/number-text.ts';
import type { PollCall } from '../data-poller.ts';
import { advisedKeys, worstFirst, worstStyle } from '../diagnosis/verdict-style.ts';
import { isCommandName } from '../dialogs/palette-commands.ts';
import type { KeyMeaning } from '../key-bindings.ts';
import { type ListColumn, nameColumn, zeroSign } from '../lists/draw-table.ts';
import type { List, RowsQuery } from '../lists/list.ts';
import { TextPane } from '../lists/text-pane.ts';
import type { MessageList } from '../messages/message-list.ts';
import type { Page, PlacedPane, ScreenAction } from '../page.ts';
import { type CommandFormOptions, commandAction } from '../run-command-form.ts';
import type { Screen } from '../screen.ts';
import { type Area, clamp, splitColumns, splitRows } from '../terminal/areas-and-borders.ts';
import { minuteSparkline } from '../terminal/charts.ts';
import { type ResourceDetails, resourceDetailsBox } from './queues/resource-details.ts';

export type { ResourceDetails };

export type ResourceNoun = keyof ListedByNoun;
type ListedResource = ListedByNoun[ResourceNoun];

export const nounLabels = { queue: 'queue', sub: 'subscription', topic: 'topic' } as const;

export const showResource = (screen: Screen, noun: ResourceNoun, name: string | undefined): void =>
  screen.show(`${nounLabels[noun]}s`, name);

/** Fetches a part of a list. Names sort upwards, and everything else downwards. */
export async function fetchWindow<N extends ResourceNoun>(
  screen: Screen,
  noun: N,
  query: RowsQuery,
  call: PollCall,
): Promise<ListWindow<ListedByNoun[N]>> {
  const { problem } = parseListSearch(query.search);
  if (problem) {
    throw new Error(problem);
  }
  const sort = (query.sort ?? (noun === 'topic' ? 'name' : 'severity')) as ListSort;
  const seconds = screen.size.width > 160 || screen.zoomed ? trafficSecondsMax : 60;
  const order = sort === 'name' ? 'asc' : 'desc';
  const window = await fetchListWindow(
    screen.client,
    noun,
    { ...query, sort, order, seconds },
    call,
  );
  return sort === 'severity' ? bySigns(window) : window;
}

/**
 * Sorts a window that has all troubled rows by their signs. The node's order differs for two
 * causes: expiring messages are a warning there, and the drops of `drop-oldest` a failure.
 */
function bySigns<Row extends ListedResource>(window: ListWindow<Row>): ListWindow<Row> {
  const { items, start, total } = window;
  const styleOfRow = (row: Row) => ('why' in row ? worstStyle(row.why) : undefined);
  const hasAllTroubles = start === 0 && (items.length >= total || !items.every(styleOfRow));
  return hasAllTroubles ? { ...window, items: worstFirst(items, styleOfRow) } : window;
}

/** Lowers the bars of a sparkline, so that it does not melt into the one in the row above. */
const lowered = (bars: string): string =>
  bars.replace(/[▃-█]/g, (bar) => '▂▃▄▄▅▅'[bar.charCodeAt(0) - 0x2583]!);

export const resourceColumns = {
  name: nameColumn<ListedResource>(({ name }) => name, { sort: 'name' }),
  bytes: {
    title: 'bytes',
    align: 'right',
    minWidth: 7,
    sort: 'bytes',
    text: ({ bytes }) => (bytes ? bytesText(bytes) : zeroSign),
  },
  lastMinute: {
    title: 'last 60 s',
    minWidth: 12,
    drop: 7,
    text: ({ traffic }) => lowered(minuteSparkline(traffic?.in ?? [])),
    token: () => 'muted',
  },
  owner: { title: 'owner', drop: 10, text: ({ owner }) => owner, token: () => 'muted' },
  description: {
    title: 'description',
    cut: 'end',
    minWidth: 11,
    drop: 8,
    text: ({ options }) => options.description ?? '',
    token: () => 'muted',
  },
} satisfies Record<string, ListColumn<ListedResource>>;

export const createAction = (
  screen: Screen,
  noun: ResourceNoun,
  form: CommandFormOptions = {},
): ScreenAction =>
  commandAction(screen, {
    command: `${noun} create`,
    label: 'create',
    form,
    onDone: (_, typed) => {
      const name = (typed[noun] ?? typed.name)?.trim();
      if (screen.view?.name === 'home') {
        screen.pages[0]!.select!(`${noun} ${name}`);
      } else {
        showResource(screen, noun, name);
      }
    },
  });

/**
 * The names that fit the text in `:`, after an optional noun. The exact name is among them if it
 * exists.
 */
export function matchingNames(
  screen: Screen,
  noun: ResourceNoun,
  typed: string,
): readonly string[] {
  const search = typed.replace(new RegExp(`^(${noun}|${nounLabels[noun]}) +`), '');
  if (!/^[\w. -]+$/.test(search)) {
    return [];
  }
  const find = async (call: PollCall): Promise<string[]> => {
    const { items, total } = await fetchListWindow(
      screen.client,
      noun,
      { search, sort: 'name', limit: 20 },
      call,
    );
    const exact =
      total > items.length
        ? await screen.client[`${nounLabels[noun]}s`].info(search, call).catch(() => undefined)
        : undefined;
    return [...items, ...(exact ? [exact] : [])].map(({ name }) => name);
  };
  return screen.read(`palette ${noun} ${search}`, find, { version: '' }).value ?? [];
}

/** The entries of `:` that create a resource or go to one. */
export const resourceCommands = (
  screen: Screen,
  noun: ResourceNoun,
  typed: string,
): ScreenAction[] => [
  createAction(screen, noun),
  ...matchingNames(screen, noun, typed).map((name) => ({
    // A command of the same name would hide the entry.
    name: `${isCommandName(`${noun} ${name}`) ? 'go to ' : ''}${noun} ${name}`,
    label: `Go to this ${nounLabels[noun]}`,
    run: () => showResource(screen, noun, name),
  })),
];

/**
 * The rows of the details above the messages. From 32 rows for both, they have space for a chart.
 */
const stackedDetailRows = (rows: number): number =>
  rows >= 32 ? Math.round(0.6 * rows) : clamp(Math.floor(rows / 3), 3, 5);

/** A list above the details and the messages of its selected row. */
export function resourcePage<Row extends ListedResource>(
  screen: Screen,
  parts: {
    list: List<Row>;
    messages: MessageList;
    details(row: Row, width: number): ResourceDetails;
    actions(): readonly ScreenAction[];
  },
): Page {
  const { list, messages } = parts;
  const details = new TextPane((size) =>
    resourceDetailsBox(screen, list.selected!, parts.details(list.selected!, size.width), size),
  );
  const layout = (area: Area): PlacedPane[] => {
    const row = list.selected;
    if (row === undefined) {
      return [[list, area]];
    }
    const [upper, lower] = splitRows(
      area,
      clamp(Math.max(7, list.rows.length + 3), 5, Math.floor(area.height * 0.4)),
    );
    const [first, second] =
      area.width >= 110
        ? splitColumns(lower, Math.min(trafficSecondsMax, Math.floor(area.width * 0.42)))
        : splitRows(
            lower,
            clamp(
              parts.details(row, area.width - 2).verdict.length + 2,
              stackedDetailRows(lower.height),
              lower.height - 6,
            ),
          );
    return [[list, upper], ...messages.placePanes(second), [details, first]];
  };
  const open: ScreenAction = { key: 'open', label: 'messages', run: () => screen.focus(messages) };
  return {
    layout,
    get footerKeys(): KeyMeaning[] {
      const row = screen.focused(screen.pages[0]) === list ? list.selected : undefined;
      const why = row && 'why' in row ? row.why : [];
      return worstStyle(why) ? [...advisedKeys(why), 'open'] : [];
    },
    select: (name) => list.select(name),
    actions: () => [
      ...(list.selected && screen.focused(screen.pages[0]) === list ? [open] : []),
      ...parts.actions(),
    ],
  };
}
