// The parts that the views of queues, subscriptions and topics share.

import { type ListSort, parseListSearch, trafficSecondsMax } from '../../../proto/list-search.ts';
import type { ListWindow } from '../../commands/overview.ts';
import { type Listed, listWindow } from '../../commands/overview.ts';
import { bytesText } from '../../commands/print/units.ts';
import { verbs } from '../../commands/verbs.ts';
import { type Column, nameColumn, nothing } from '../lists/columns.ts';
import type { List, WindowQuery } from '../lists/list.ts';
import { TextPane } from '../lists/text-pane.ts';
import type { MessageList } from '../messages/message-list.ts';
import type { Action, Page, Placed } from '../page.ts';
import type { CallOptions } from '../polls.ts';
import { verbAction } from '../run-verb.ts';
import type { Screen } from '../screen.ts';
import { type Area, type Box, type Size, splitColumns, splitRows } from '../terminal/box.ts';
import { chartLines, minuteSparkline, type Series, scaledRateLine } from '../terminal/charts.ts';
import { joinFacts, type Line, span, wrapFacts } from '../terminal/line.ts';
import { clamp } from '../terminal/numbers.ts';
import { truncateName } from '../terminal/text.ts';

export type Noun = keyof Listed;
type Resource = Listed[Noun];

export const words = { queue: 'queue', sub: 'subscription', topic: 'topic' } as const;

export const showResource = (screen: Screen, noun: Noun, name: string | undefined): void =>
  screen.show(`${words[noun]}s`, name);

/** Fetches a part of a list. Names sort upwards, and everything else downwards. */
export async function fetchWindow<N extends Noun>(
  screen: Screen,
  noun: N,
  query: WindowQuery,
  call: CallOptions,
): Promise<ListWindow<Listed[N]>> {
  const { problem } = parseListSearch(query.search);
  if (problem) throw new Error(problem);
  const sort = (query.sort ?? (noun === 'topic' ? 'name' : 'trouble')) as ListSort;
  const seconds = screen.size.width > 160 || screen.zoomed ? trafficSecondsMax : 60;
  return await listWindow(
    screen.client,
    noun,
    { ...query, sort, order: sort === 'name' ? 'asc' : 'desc', seconds },
    call,
  );
}

/** Lowers the bars of a sparkline, so that it does not melt into the one in the row above. */
const lowered = (bars: string): string => bars.replace(/[▃-█]/g, (bar) => '▂▃▄▄▅▅'[bar.charCodeAt(0) - 0x2583]!);

export const resourceColumns = {
  name: nameColumn<Resource>(({ name }) => name, { sort: 'name' }),
  bytes: {
    title: 'bytes',
    align: 'right',
    minWidth: 7,
    sort: 'bytes',
    text: ({ bytes }) => (bytes ? bytesText(bytes) : nothing),
  },
  lastMinute: {
    title: 'last 60 s',
    minWidth: 12,
    drop: 7,
    text: ({ traffic }) => lowered(minuteSparkline(traffic?.in ?? [])),
    token: ({ traffic }) => (traffic?.in.slice(-60).some(Boolean) ? 'chart-in' : undefined),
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
} satisfies Record<string, Column<Resource>>;

export const createAction = (screen: Screen, noun: Noun, values = {}): Action =>
  verbAction(screen, {
    verb: `${noun} create`,
    label: 'create',
    form: { values },
    onDone: (_, typed) => showResource(screen, noun, (typed[noun] ?? typed.name)?.trim()),
  });

/** The names that fit the text in `:`, after an optional noun. The exact name is among them if it exists. */
export function namesFor(screen: Screen, noun: Noun, typed: string): readonly string[] {
  const search = typed.replace(new RegExp(`^(${noun}|${words[noun]}) +`), '');
  if (!/^[\w. -]+$/.test(search)) return [];
  const find = async (call: CallOptions): Promise<string[]> => {
    const { items, total } = await listWindow(screen.client, noun, { search, sort: 'name', limit: 20 }, call);
    const exact =
      total > items.length
        ? await screen.client[`${words[noun]}s`].info(search, call).catch(() => undefined)
        : undefined;
    return [...items, ...(exact ? [exact] : [])].map(({ name }) => name);
  };
  return screen.read(`palette ${noun} ${search}`, find, { delayMs: 15, version: '' }).value ?? [];
}

/** The entries of `:` that create a resource or go to one. */
export const resourceCommands = (screen: Screen, noun: Noun, typed: string): Action[] => [
  createAction(screen, noun),
  ...namesFor(screen, noun, typed).map((name) => ({
    // A command of the same name would hide the entry.
    name: `${Object.hasOwn(verbs, `${noun} ${name}`) || /^(receive|read)$/.test(name) ? 'go to ' : ''}${noun} ${name}`,
    label: `Go to this ${words[noun]}`,
    run: () => showResource(screen, noun, name),
  })),
];

/** The details of the selected queue, subscription or topic. */
export interface Details {
  /** The verdict, which comes first at every size. */
  readonly verdict: readonly Line[];
  readonly series: readonly Series[];
  readonly counts: readonly (readonly [label: string, value: string])[];
  readonly facts: readonly string[];
  /** The table of consumers or subscriptions. It is fetched only if it is shown. */
  table(): readonly Line[];
}

/** A list above the details and the messages of its selected row. */
export function resourcePage<Row extends Resource>(
  screen: Screen,
  parts: {
    list: List<Row>;
    messages: MessageList;
    details(row: Row, width: number): Details;
    actions(): readonly Action[];
  },
): Page {
  const { list, messages } = parts;
  const details = new TextPane((size) =>
    detailsBox(list.selected!.name, parts.details(list.selected!, size.width), size),
  );
  const layout = (area: Area): Placed[] => {
    const row = list.selected;
    if (row === undefined) return [[list, area]];
    const [upper, lower] = splitRows(area, clamp(Math.max(7, list.rows.length + 3), 5, Math.floor(area.height * 0.4)));
    const [first, second] =
      area.width >= 110
        ? splitColumns(lower, Math.min(trafficSecondsMax, Math.floor(area.width * 0.42)))
        : splitRows(
            lower,
            clamp(
              parts.details(row, area.width - 2).verdict.length + 2,
              clamp(Math.floor(lower.height / 3), 3, 5),
              lower.height - 6,
            ),
          );
    return [[list, upper], ...messages.place(second), [details, first]];
  };
  const open: Action = { key: 'open', label: 'messages', run: () => screen.focus(messages) };
  return {
    layout,
    select: (name) => list.select(name),
    actions: () => [...(list.selected && screen.focused(screen.pages[0]) === list ? [open] : []), ...parts.actions()],
  };
}

/** Fits the details into a box. The numbers come before the chart, which takes the rows that are left. */
function detailsBox(name: string, { verdict, series, counts, facts, table }: Details, { width, height }: Size): Box {
  const title = [span(truncateName(name, width - 2), 'accent')];
  const factLines = facts.map((fact) => [span(fact, 'muted')]);
  if (height < 7) {
    const rest = height > verdict.length ? [[span(' '), ...joinFacts(factLines, width - 2)]] : [];
    return { title, lines: [...verdict, ...rest], foot: scaledRateLine(series, width < 70 ? 8 : 16) };
  }
  const cellWidth = Math.min(26, Math.floor((width - 4) / 2));
  const cells = counts.map(([label, value]) => [
    span(` ${label}`, 'muted'),
    span(`${value.padStart(cellWidth - label.length)} `),
  ]);
  const rows = Math.ceil(cells.length / 2);
  const numbers = cells.slice(0, rows).map((cell, row) => [...cell, ...(cells[rows + row] ?? [])]);
  const gap = height < 18 ? [] : [[]];
  const fixed = [...gap, ...numbers, ...wrapFacts(factLines, width), ...gap];
  const others = table();
  const chartHeight = clamp(height - verdict.length - fixed.length - Math.max(3, others.length), 3, 21);
  return { title, lines: [...verdict, ...chartLines(series, { width, height: chartHeight }), ...fixed, ...others] };
}
