import { causes } from '../../../../proto/verdict.ts';
import { waitingIn } from '../../../commands/group/group-kind.ts';
import { bytesText } from '../../../commands/print/units.ts';
import { nameColumn } from '../../lists/columns.ts';
import { List, type WindowQuery } from '../../lists/list.ts';
import { openDeadLetters } from '../../messages/dead-letters.ts';
import { type Action, type Page, type Pane, place } from '../../page.ts';
import type { CallOptions } from '../../polls.ts';
import type { Screen, View } from '../../screen.ts';
import { splitRows } from '../../terminal/box.ts';
import { chartLines, sparkLine } from '../../terminal/charts.ts';
import { joinFacts, span } from '../../terminal/line.ts';
import { clamp, counted, formatRate } from '../../terminal/numbers.ts';
import type { Token } from '../../terminal/theme.ts';
import { clusterProblems } from '../cluster/problems.ts';
import { readHistory, spanTabs } from '../queues/history.ts';
import { type Group, groupActions, groupColumns, nounOf, searchHint } from '../queues/queues.ts';
import { lookOf, reasonText, troublesIn } from '../queues/verdict.ts';
import { fetchWindow, showResource } from '../resources.ts';

export const homeView: View = { name: 'home', open: homePage };

/** A row of "Needs attention". */
interface Problem {
  readonly id: string;
  readonly sign: string;
  readonly token: Token;
  readonly about: string;
  readonly text: string;
  actions(): readonly Action[];
}

/** The most queues and subscriptions in each of the two lists. */
const groupsMax = 50;
const idOf = (group: Group): string => `${nounOf(group)} ${group.name}`;

function homePage(screen: Screen): Page {
  const attention = attentionList(screen);
  const top = new List<Group>(screen, {
    title: 'Top queues and subscriptions',
    noun: 'queue or subscription',
    order: 'backlog',
    isRanking: true,
    id: idOf,
    window: async (query, call) => {
      const items = await fetchTop(screen, query, call);
      return { items, start: 0, total: items.length };
    },
    searchHint,
    columns: groupColumns(screen, false).toSpliced(2, 0, {
      title: 'kind',
      drop: 6,
      text: nounOf,
      token: () => 'muted',
    }),
    empty: () => ['No queues or subscriptions yet.', '1  queues: create the first one', 'T  start demo traffic'],
    copy: ({ name }) => [name, name],
    actions: (group) => (group === undefined ? [] : actionsOn(screen, group)),
  });
  const overview = overviewPane(screen);
  // Without problems the pane takes no focus, so the cursor starts in the other list.
  const allWell: Pane = { draw: (size) => attention.draw(size, false) };
  // The pane keeps the focus when its last problem goes, or the next key would hit a queue of the other list.
  let hadProblems = false;
  return {
    onShow: () => {
      hadProblems = false;
    },
    layout: (area) => {
      const { length } = attention.rows;
      // The chart takes the rows that the lists do not need.
      const spare = area.height - (length + 3) - Math.max(6, top.rows.length + 3);
      const chartRows = clamp(spare, Math.floor(area.height * 0.35), Math.floor(area.height * 0.8));
      const [upper, rest] = splitRows(area, area.height < 20 ? 3 : chartRows);
      hadProblems ||= length > 0 && !attention.isLoading();
      const isWell = !hadProblems && attention.search === '' && !attention.isLoading();
      const lists = splitRows(rest, clamp(length + 3, 3, Math.ceil(rest.height / 2)));
      return place([overview, isWell ? allWell : attention, top], [upper, ...lists]);
    },
  };
}

/** The totals and the chart of the whole broker. */
export function overviewPane(screen: Screen): Pane {
  const { connection } = screen;
  return {
    draw: ({ width, height }) => {
      const title = [span('Broker', 'title')];
      const totals = connection.totals().value;
      if (totals === undefined) return { title, lines: [] };
      const stored = connection.cluster().value?.storage.bytes;
      const facts = [
        ...(totals.missingPartitions
          ? [`Not counted: ${counted(totals.missingPartitions, 'partition')} without a leader`]
          : []),
        `${counted(totals.messages, 'message')} waiting`,
        counted(totals.dead, 'dead letter'),
        `redelivered ${formatRate(totals.redeliveredPerSecond)}/s`,
        ...(stored === undefined ? [] : [`store ${bytesText(stored)}`]),
        ...(totals.programs === undefined ? [] : [counted(totals.programs, 'program')]),
      ].map((fact) => [span(fact)]);
      const chart = readHistory(screen, totals.traffic);
      return {
        title: [...title, span('  '), ...joinFacts(facts, width - 10)],
        lines: height < 5 ? [[span(' '), ...sparkLine(chart, width - 2)]] : chartLines(chart, { width, height }),
        foot: spanTabs(screen),
      };
    },
  };
}

function attentionList(screen: Screen): List<Problem> {
  const list: List<Problem> = new List<Problem>(screen, {
    title: () => [
      span('Needs attention', 'title'),
      span(list.rows.length < groupsMax ? '' : '  only the worst; 1 and 3 list all', 'muted'),
    ],
    noun: 'problem',
    isRanking: true,
    id: ({ id }) => id,
    rows: () => {
      const groups = screen.read('attention', (call) => fetchTop(screen, { search: '', sort: 'trouble' }, call));
      const problems = [
        ...problemsOfCluster(screen),
        ...(groups.value ?? []).flatMap((group) => problemsOfGroup(screen, group)),
      ];
      return { ...groups, value: groups.value === undefined && groups.isLoading ? undefined : problems };
    },
    searchText: ({ about, text }) => `${about} ${text}`,
    columns: [
      { title: '', text: ({ sign }) => sign, token: ({ token }) => token },
      nameColumn(({ about }) => about, { minWidth: 16 }),
      { title: 'problem', cut: 'end', minWidth: 34, text: ({ text }) => text },
    ],
    empty: () => ['✔ Nothing needs attention.'],
    copy: ({ about }) => [about, about],
    actions: (problem) => problem?.actions() ?? [],
  });
  return list;
}

function problemsOfCluster(screen: Screen): Problem[] {
  const cluster = screen.connection.cluster().value;
  return (cluster === undefined ? [] : clusterProblems(cluster)).map(({ about, text, isSevere, select }) => ({
    id: `${about} ${text}`,
    sign: isSevere ? '✖' : '!',
    token: isSevere ? 'danger' : 'warn',
    about,
    text,
    actions: () => [{ key: 'open', label: 'go there', inFooter: true, run: () => screen.show('cluster', select) }],
  }));
}

/** The worst cause. Dead letters get their own row, because fixing another cause does not repair them. */
const problemsOfGroup = (screen: Screen, group: Group): Problem[] =>
  troublesIn(group.why)
    .filter(({ cause }, index) => index === 0 || cause === 'dead_letters')
    .map((reason, index) => ({
      ...lookOf(reason),
      id: `${idOf(group)} ${index}`,
      about: group.name,
      text: reasonText(reason),
      actions: () => actionsOn(screen, group),
    }));

function actionsOn(screen: Screen, group: Group): Action[] {
  const { name, counts } = group;
  const noun = nounOf(group);
  return [
    { key: 'open', label: 'go there', inFooter: true, run: () => showResource(screen, noun, name) },
    {
      key: 'deadLetters',
      label: 'dead letters',
      inFooter: counts.dead > 0,
      run: () => openDeadLetters(screen, noun, name),
    },
    ...groupActions(screen, noun, group),
  ];
}

/** Fetches the first queues and the first subscriptions of an order, and merges them. */
async function fetchTop(
  screen: Screen,
  { search, sort = 'depth' }: Pick<WindowQuery, 'search' | 'sort'>,
  call: CallOptions,
): Promise<Group[]> {
  const query = { search, sort, at: 'first', limit: groupsMax } as const;
  const [queues, subs] = await Promise.all([
    fetchWindow(screen, 'queue', query, call),
    fetchWindow(screen, 'sub', query, call),
  ]);
  const byName = [...queues.items, ...subs.items].sort((a, b) => (a.name < b.name ? -1 : 1));
  const compare = (a: Group, b: Group) => sortValue(b, sort) - sortValue(a, sort) || waitingIn(b) - waitingIn(a);
  return (sort === 'name' ? byName : byName.sort(compare)).slice(0, groupsMax);
}

function sortValue({ counts, rates, consumers, bytes, why, oldestAt }: Group, sort: string): number {
  const trouble = -causes.indexOf(why[0]!.cause);
  const oldest = oldestAt === undefined ? Number.MIN_SAFE_INTEGER : -Date.parse(oldestAt);
  const values: Record<string, number> = {
    ...counts,
    consumers,
    bytes,
    trouble,
    oldest,
    in: rates.inPerSecond,
    out: rates.outPerSecond,
  };
  return values[sort] ?? 0;
}
