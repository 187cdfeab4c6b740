// Home: trouble on top, and below it the queues, the topics and a feed of both.
import { waitingIn } from '../../../operations/group-view.ts';
import { type Column, countText } from '../../lists/columns.ts';
import { List } from '../../lists/list.ts';
import { feedAction } from '../../messages/feed-page.ts';
import { isLeaderless } from '../../messages/message.ts';
import { publishAction } from '../../messages/topic-browser.ts';
import type { Action, Page, Pane, Placed } from '../../page.ts';
import type { Screen, ScreenView } from '../../screen.ts';
import { type Area, clamp, splitColumns, splitRows } from '../../terminal/box.ts';
import { span } from '../../terminal/line.ts';
import { flowPane } from '../flow/flow.ts';
import { deleteActions, groupActions, groupColumns, type ListedGroup, nounOf, searchHint } from '../queues/queues.ts';
import { troublesIn } from '../queues/verdict.ts';
import { createAction, fetchWindow, showResource } from '../resource-page.ts';
import { topicActions } from '../topics/topics.ts';
import { type FeedSubject, LatestFeed } from './latest-feed.ts';
import { overviewPane, welcomePane } from './overview-pane.ts';
import { type TreeRow, topicTree } from './topic-tree.ts';
import { TroubleList } from './trouble-list.ts';

export const homeView: ScreenView = { name: 'home', open: (screen) => new Home(screen) };

/** The width from which the feed stands beside the lists, and the chart beside the trouble. */
const wideMin = 110;
/** The height from which a wide home has the map. */
const mapHeightMin = 32;

const splitWide = (area: Area) => splitColumns(area, Math.min(Math.round(0.46 * area.width), 84));

/** The columns of the view of queues, with one count for all messages that wait. */
function queueColumns(screen: Screen): Column<ListedGroup>[] {
  const all = groupColumns(screen, false);
  const named = (title: string) => all.find((column) => column.title === title)!;
  const text = (queue: ListedGroup) => (isLeaderless(queue) ? '?' : countText(waitingIn(queue)));
  return [
    ...['', 'name'].map(named),
    { ...named('ready'), title: 'waiting', minWidth: 7, sort: 'depth', text },
    ...['in/s', 'out/s', 'dead', 'last 60 s', 'oldest'].map((title, index) => ({ ...named(title), drop: index })),
  ];
}

class Home implements Page {
  readonly footerKeys = [
    'ack',
    'retry',
    'resume',
    'create',
    'send',
    'subscribe',
    'nextPane',
    'flow',
    'receive',
  ] as const;
  readonly #screen: Screen;
  readonly #queues: List<ListedGroup>;
  readonly #topics: List<TreeRow>;
  readonly #trouble: TroubleList;
  readonly #feed: LatestFeed;
  readonly #map: Pane;
  readonly #chart: Pane;
  /** The pane that stands for the trouble while there is none. It takes no focus. */
  readonly #allWell: Pane;
  /** The last list with the focus. Its selection narrows the feed, and gets the keys that are pressed there. */
  #chosen: Pane;
  /** Whether the selection narrows the feed. It does once the user has moved a cursor. */
  #isNarrowed = false;
  /** Whether the trouble has the focus. It keeps it without problems, or the next key would hit a queue. */
  #holdsTrouble = false;

  constructor(screen: Screen) {
    const narrow = (): void => {
      this.#isNarrowed = true;
    };
    this.#screen = screen;
    this.#queues = new List<ListedGroup>(screen, {
      title: 'Queues',
      noun: 'queue',
      isRanking: true,
      // The keys that the worst trouble names must act on its queue.
      isUrgent: ({ why }) => troublesIn(why).length > 0,
      id: ({ name }) => name,
      window: (query, call) => fetchWindow(screen, 'queue', query, call),
      searchHint,
      columns: queueColumns(screen),
      empty: () => ['No queues yet. Each message goes to one consumer.', 'c  create a queue'],
      onMove: narrow,
      actions: (queue) => (queue ? this.#rowActions(queue) : []),
    });
    this.#topics = topicTree(screen, (row) => this.#treeActions(row), narrow);
    this.#trouble = new TroubleList(
      screen,
      (group) => [this.#goThere(group), ...groupActions(screen, nounOf(group), group)],
      narrow,
    );
    this.#feed = new LatestFeed(screen, () => (this.#isNarrowed ? this.#subject : undefined));
    this.#map = flowPane(screen);
    this.#chart = overviewPane(screen);
    this.#allWell = { draw: (size) => this.#trouble.draw(size, false) };
    this.#chosen = this.#queues;
  }

  layout(area: Area): Placed[] {
    const isWide = area.width >= wideMin;
    const topRows = area.height < 18 ? 4 : clamp(Math.round(area.height / 4), 6, 12);
    const [top, rest] = splitRows(area, topRows);
    const mapRows = isWide && area.height >= mapHeightMin ? Math.round(0.4 * rest.height) : 0;
    const [map, lower] = splitRows(rest, mapRows);
    const middle: Placed[] = mapRows > 0 ? [[this.#map, map]] : [];
    // The trouble comes last, so that Shift-Tab reaches it at every size.
    return [...this.#placeLists(lower, isWide), ...middle, ...this.#placeTop(top, isWide)];
  }

  actions(): Action[] {
    const screen = this.#screen;
    const focused = screen.focused(this);
    this.#holdsTrouble = focused === this.#trouble;
    if (focused === this.#queues || focused === this.#topics || focused === this.#trouble) this.#chosen = focused;
    const showAll = (): void => {
      this.#isNarrowed = false;
    };
    const isOnTopics = this.#chosen === this.#topics;
    const actions: (Action | false)[] = [
      { ...createAction(screen, isOnTopics ? 'topic' : 'queue'), key: 'create' },
      this.#isNarrowed && { key: 'back', label: 'show all', inFooter: true, isInstant: true, run: showAll },
    ];
    // The keys of the selected queue or topic also work in its feed, except the keys that delete it.
    const inFeed = focused === this.#feed.pane ? this.#chosen.actions!() : [];
    const isForFeed = ({ key }: Action) =>
      key === 'send' || key === 'receive' || key === 'subscribe' || key === 'retry';
    return [...actions.filter((action) => action !== false), ...inFeed.filter(isForFeed)];
  }

  /** Selects something that the user has just created, such as `queue orders`. */
  select(nounAndName: string): void {
    const [noun, name = ''] = nounAndName.split(' ');
    if (noun === 'sub') return;
    const list = noun === 'queue' ? this.#queues : this.#topics;
    list.select(name);
    this.#screen.focus(list);
  }

  onShow(): void {
    this.#holdsTrouble = false;
    this.#isNarrowed = false;
  }

  #placeLists(area: Area, isWide: boolean): Placed[] {
    const [lists, feed] = isWide ? splitWide(area) : splitRows(area, Math.min(Math.floor(area.height / 2), 14));
    const [queues, topics] = isWide
      ? splitRows(lists, Math.floor(lists.height / 2))
      : splitColumns(lists, Math.floor(area.width / 2));
    return [
      [this.#queues, queues],
      [this.#topics, topics],
      [this.#feed.pane, feed],
    ];
  }

  /** Places the trouble and the chart. A narrow home shows the chart only while nothing needs attention. */
  #placeTop(area: Area, isWide: boolean): Placed[] {
    const trouble = this.#trouble;
    const totals = this.#screen.connection.totals().value;
    const isCalm = trouble.rows.length === 0 && trouble.search === '' && !this.#holdsTrouble;
    const isEmpty = totals !== undefined && !totals.queues && !totals.topics && !totals.subscriptions;
    const calm = isEmpty ? welcomePane : this.#allWell;
    if (isWide) {
      const [left, right] = splitWide(area);
      return [
        [isCalm ? calm : trouble, left],
        [this.#chart, right],
      ];
    }
    const isKnown = !isEmpty && trouble.isCurrent;
    const chart = isKnown ? overviewPane(this.#screen, [span('✔ Nothing needs attention', 'ok')]) : calm;
    return [[isCalm ? chart : trouble, area]];
  }

  /** The selected queue, subscription or topic of the chosen list. */
  get #subject(): FeedSubject | undefined {
    const row = this.#chosen === this.#topics ? this.#topics.selected : undefined;
    if (row !== undefined && row.sub === undefined) return { noun: 'topic', name: row.topic.name };
    const group = this.#chosen === this.#queues ? this.#queues.selected : (row?.sub ?? this.#troubled);
    return group && { noun: nounOf(group), name: group.name };
  }

  get #troubled(): ListedGroup | undefined {
    const of = this.#chosen === this.#trouble ? this.#trouble.selected?.of : undefined;
    return typeof of === 'function' ? undefined : of;
  }

  #goThere(group: ListedGroup): Action {
    return { key: 'open', label: 'go there', run: () => showResource(this.#screen, nounOf(group), group.name) };
  }

  #rowActions(group: ListedGroup): Action[] {
    const screen = this.#screen;
    const noun = nounOf(group);
    return [this.#goThere(group), ...groupActions(screen, noun, group), ...deleteActions(screen, noun, group, true)];
  }

  #treeActions(row: TreeRow | undefined): Action[] {
    const screen = this.#screen;
    if (row === undefined) return topicActions(screen, undefined, true);
    const { name } = row.topic;
    const ofTopic = topicActions(screen, name, row.sub === undefined);
    const own: Action[] = [
      { key: 'open', label: 'go there', run: () => showResource(screen, 'topic', name) },
      feedAction(screen, { filter: `${name}/#` }),
    ];
    return [publishAction(screen, name), ...(row.sub ? this.#rowActions(row.sub) : own), ...ofTopic];
  }
}
