// Home: the incidents on top, and below it the queues, the topics and a feed of both.
import { groupNameOf } from '../../../operations/diagnosis/add-findings-to-cause.ts';
import { unsettledCount } from '../../../operations/unsettled-count.ts';
import { actionsOnGroup, incidentRepairs } from '../../diagnosis/incident-actions.ts';
import { detailRows } from '../../diagnosis/incident-details.ts';
import { IncidentList } from '../../diagnosis/incident-list.ts';
import {
  advisedKeys,
  statOrUnknown,
  troublesIn,
  worstStyle,
} from '../../diagnosis/verdict-style.ts';
import type { KeyMeaning } from '../../key-bindings.ts';
import { countCell, countColumn, type ListColumn } from '../../lists/draw-table.ts';
import { List } from '../../lists/list.ts';
import { feedAction } from '../../messages/feed-page.ts';
import { heldLeasesOf } from '../../messages/held-leases.ts';
import { publishAction } from '../../messages/topic-browser.ts';
import type { Page, Pane, PlacedPane, ScreenAction } from '../../page.ts';
import type { Screen, ScreenView } from '../../screen.ts';
import type { Area } from '../../terminal/areas-and-borders.ts';
import { truncateName } from '../../terminal/text-width.ts';
import { flowPane } from '../flow/flow-map.ts';
import { chartPane } from '../queues/chart-pane.ts';
import {
  deleteActions,
  groupActions,
  groupColumns,
  type ListedGroup,
  nounOf,
  searchHint,
} from '../queues/queues-and-subscriptions.ts';
import { createAction, fetchWindow, showResource } from '../resource-page.ts';
import { topicActions } from '../topics/topics.ts';
import { announceIncidents, bellAction } from './bell-and-title-alerts.ts';
import { HomeFocus } from './home-focus.ts';
import { type Headline, homeAreas } from './home-layout.ts';
import { type FeedSubject, LatestFeed } from './latest-feed.ts';
import { noIncidentsLine, overviewPane, welcomePane } from './overview-pane.ts';
import { rowIdOf, type TreeRow, topicTree } from './topic-tree.ts';

export const homeView: ScreenView = {
  name: 'home',
  open: (screen) => new Home(screen),
  watch: announceIncidents,
  commands: (screen) => [bellAction(screen)],
};

/** The screen's width from which the list of queues has space to count postponed messages. */
const postponedWidthMin = 90;

/** The columns of the view of queues, with one count for all unsettled messages. */
function queueColumns(screen: Screen, visible: readonly ListedGroup[]): ListColumn<ListedGroup>[] {
  const all = groupColumns(screen, false);
  const named = (title: string) => all.find((column) => column.title === title)!;
  const text = (queue: ListedGroup) => statOrUnknown(queue, countCell(unsettledCount(queue)));
  const drops = { 'in/s': 1, 'out/s': 3, dead: 2, 'last 60 s': 4, oldest: 5 };
  const hasPostponed = visible.some((queue) => queue.postponed);
  const postponed = countColumn<ListedGroup>('postponed', (queue) => queue.postponed ?? 0, {
    sort: undefined,
    drop: 0,
  });
  return [
    ...['', 'name'].map(named),
    { ...named('ready'), title: 'backlog', minWidth: 7, sort: 'depth', text },
    ...(hasPostponed && screen.size.width >= postponedWidthMin ? [postponed] : []),
    ...Object.entries(drops).map(([title, drop]) => ({ ...named(title), drop })),
  ];
}

/** The screen's width from which the footer has space for a long name, also beside `a ack`. */
const wideFooterMin = 110;

class Home implements Page {
  readonly #screen: Screen;
  readonly #queues: List<ListedGroup>;
  readonly #topics: List<TreeRow>;
  readonly #incidents: IncidentList;
  readonly #details: Pane;
  readonly #feed: LatestFeed;
  readonly #map: Pane;
  readonly #chart: Pane;
  readonly #focus: HomeFocus;
  /**
   * The last list with the focus. Its selection narrows the feed, and gets the keys that are
   * pressed there.
   */
  #chosen: Pane;
  /** Whether the selection narrows the feed. It does once the user has moved a cursor. */
  #isNarrowed = false;
  /** The panes of the last layout. */
  #placed: PlacedPane[] = [];

  constructor(screen: Screen) {
    const narrow = (): void => {
      this.#isNarrowed = true;
    };
    this.#screen = screen;
    this.#queues = new List<ListedGroup>(screen, {
      title: 'Queues',
      noun: 'queue',
      isRanking: true,
      isUrgent: ({ why }) => troublesIn(why).length > 0,
      id: ({ name }) => name,
      window: (query, call) => fetchWindow(screen, 'queue', query, call),
      searchHint,
      columns: (visible) => queueColumns(screen, visible),
      rowToken: ({ why }) => worstStyle(why)?.token,
      empty: () => [
        'No queues yet. Each message goes to one consumer.',
        this.#chosen === this.#topics ? '' : 'c  create a queue',
      ],
      onMove: narrow,
      actions: (queue) => (queue ? this.#rowActions(queue) : []),
    });
    this.#topics = topicTree(screen, {
      actions: (row) => this.#treeActions(row),
      onMove: narrow,
      emptyHint: () => this.#hintForTopics,
    });
    this.#incidents = new IncidentList(screen, narrow);
    this.#details = {
      draw: (size) => this.#incidents.drawDetails(size, screen.focused(this) === this.#incidents),
    };
    this.#feed = new LatestFeed(screen, () => (this.#isNarrowed ? this.#subject : undefined));
    this.#map = flowPane(screen);
    this.#chart = overviewPane(screen);
    this.#focus = new HomeFocus(screen, {
      incidents: this.#incidents,
      queues: this.#queues,
      select: (group) => this.#selectGroup(group),
      isPlaced: (pane) => this.#isPlaced(pane),
      selectedIn: (pane) => this.#groupIn(pane),
    });
    this.#chosen = this.#queues;
  }

  get footerKeys(): readonly KeyMeaning[] {
    const focused = this.#screen.focused(this);
    const { selected, all } = this.#incidents;
    if (all.length === 0) {
      return ['create', 'send', 'receive', 'retry', 'resume', 'subscribe', 'nextPane', 'flow'];
    }

    const repairs =
      focused === this.#incidents && selected
        ? incidentRepairs(this.#screen, selected).map(({ key }) => key!)
        : advisedKeys(this.#groupIn(focused)?.why ?? []);
    return [...repairs, 'open', 'nextPane', 'receive', 'flow', 'palette'];
  }

  layout(area: Area): PlacedPane[] {
    const screen = this.#screen;
    const totals = screen.connection.totals().value;
    const areas = homeAreas(area, totals, this.#headline());
    const queue = areas.spare && this.#queues.selected;
    const groups = () => [
      ...this.#queues.rows,
      ...this.#topics.rows.flatMap(({ sub }) => sub ?? []),
    ];

    const panes: [Pane | undefined, Area | undefined][] = [
      [this.#incidents, areas.incidents],
      [this.#details, areas.details],
      [welcomePane, areas.welcome],
      [noIncidentsLine(screen, groups, areas.chart === undefined), areas.calm],
      [this.#chart, areas.chart],
      [this.#queues, areas.queues],
      [this.#topics, areas.topics],
      [this.#feed.pane, areas.feed],
      [this.#map, areas.map],
      [queue && chartPane(screen, { kind: 'queue', name: queue.name }), areas.spare],
    ];
    this.#placed = panes.flatMap(([pane, paneArea]): PlacedPane[] =>
      pane && paneArea ? [[pane, paneArea]] : [],
    );
    return this.#placed;
  }

  actions(): ScreenAction[] {
    const screen = this.#screen;
    const focused = screen.focused(this);
    if (focused === this.#queues || focused === this.#topics || focused === this.#incidents) {
      this.#chosen = focused;
    } else if (this.#chosen === this.#incidents && !this.#incidents.isShown) {
      this.#chosen = this.#queues;
    }
    const showAll = (): void => {
      this.#isNarrowed = false;
    };
    const isOnTopics = this.#chosen === this.#topics;
    const actions: (ScreenAction | false)[] = [
      { ...createAction(screen, isOnTopics ? 'topic' : 'queue'), key: 'create' },
      this.#isNarrowed && {
        key: 'back',
        label: 'show all',
        // The feed names this key too.
        inFooter: screen.size.width >= wideFooterMin,
        isInstant: true,
        run: showAll,
      },
    ];
    // The keys of the selected queue or topic also work in its feed, except the keys that delete
    // it. In the feed of all, they would seem to act on the queue of the selected message.
    const { pane: feed } = this.#feed;
    const isOwnFeed = focused === feed && (this.#isNarrowed || feed.selected === undefined);
    const inFeed = isOwnFeed ? this.#chosen.actions!() : [];
    const isForFeed = ({ key }: ScreenAction) =>
      key === 'send' || key === 'receive' || key === 'subscribe' || key === 'retry';
    const own = [...actions.filter((action) => action !== false), ...inFeed.filter(isForFeed)];
    return [...own, ...this.#borrowedActions([...(focused?.actions?.() ?? []), ...own])];
  }

  /**
   * Sending and receiving for a pane whose `present` actions lack them. They act on the nearest
   * selection. The footer names the source of a receive, and the form names the target of a send.
   */
  #borrowedActions(present: readonly ScreenAction[]): ScreenAction[] {
    const screen = this.#screen;
    const incident = this.#chosen === this.#incidents ? this.#incidents.selected : undefined;
    const hasLists = this.#isPlaced(this.#queues);
    const queue = hasLists ? this.#queues.selected : undefined;
    const row = hasLists ? this.#topics.selected : undefined;
    const sub =
      row &&
      (row.sub ?? this.#topics.rows.find((each) => each.sub && each.topic === row.topic)?.sub);
    const lists = [
      queue && { name: queue.name, actions: this.#rowActions(queue) },
      row && { name: sub?.name, actions: this.#treeActions(sub ? { ...row, sub } : row) },
    ];
    const selections = [
      incident && { name: incident.group?.name, actions: actionsOnGroup(screen, incident) },
      ...(this.#chosen === this.#topics ? lists.toReversed() : lists),
    ];

    const offered = selections
      .filter((selection) => selection !== undefined)
      .flatMap(({ name = '', actions }) => actions.map((action) => this.#withSource(action, name)));
    return ['send', 'receive']
      .filter((wanted) => !present.some(({ key }) => key === wanted))
      .flatMap((wanted) => offered.find(({ key }) => key === wanted) ?? []);
  }

  /** Adds the name of the source to the label of a receive, if the footer has space for it. */
  #withSource(action: ScreenAction, name: string): ScreenAction {
    const isWide = this.#screen.size.width >= wideFooterMin;
    const isSettling = () => this.#screen.keep(heldLeasesOf).actionsOnNewest().length > 0;
    if (action.key !== 'receive' || (!isWide && isSettling())) {
      return action;
    }
    return { ...action, label: `receive from ${truncateName(name, isWide ? 24 : 9)}` };
  }

  /** Selects something that the user has just created, such as `queue orders`. */
  select(nounAndName: string): void {
    const [noun, name = ''] = nounAndName.split(' ');
    if (noun === 'sub') {
      return;
    }
    const list = noun === 'queue' ? this.#queues : this.#topics;
    list.select(name);
    this.#focus.hold();
    this.#focus.pane = list;
    this.#screen.focus(list);
  }

  onShow(): void {
    this.#incidents.reset();
    this.#isNarrowed = false;
    this.#focus.hold();
  }

  chooseFocus(current: Pane | undefined): Pane | undefined {
    if (this.#screen.page !== this) {
      return undefined;
    }

    this.layout(this.#screen.body);
    return this.#focus.choose(current);
  }

  holdFocus(action: ScreenAction | undefined): boolean {
    return this.#focus.holdFor(action, this.#screen.focused(this));
  }

  /** The keys that create the first topic from the pane with the focus. */
  get #hintForTopics(): string {
    if (this.#chosen === this.#topics) {
      return 'c  create a topic';
    }
    const isNext = this.#screen.focused(this) === this.#queues;
    return `${isNext ? 'Tab' : '2'}  then c creates one`;
  }

  #headline(): Headline {
    const screen = this.#screen;
    const { isShown, isSingle, selected, reservedRows } = this.#incidents;
    if (isSingle) {
      return { kind: 'single', rowsAt: (width) => detailRows(screen, selected!, width) };
    }
    if (reservedRows > 0) {
      const keepsLists = this.#focus.pane !== this.#incidents && this.#focus.pane !== this.#map;
      return { kind: 'list', count: reservedRows, keepsLists };
    }
    if (isShown) {
      return { kind: 'unknown' };
    }

    const totals = screen.connection.totals().value;
    const isEmpty = totals && !totals.queues && !totals.topics && !totals.subscriptions;
    return { kind: isEmpty ? 'welcome' : 'calm' };
  }

  #isPlaced(pane: Pane): boolean {
    return this.#placed.some(([placed]) => placed === pane);
  }

  #selectGroup(group: ListedGroup): Pane {
    if ('filter' in group) {
      this.#topics.select(rowIdOf(group));
      return this.#topics;
    }
    this.#queues.select(group.name);
    return this.#queues;
  }

  #groupIn(pane: Pane | undefined): ListedGroup | undefined {
    if (pane === this.#topics) {
      return this.#topics.selected?.sub;
    }
    return pane === this.#queues ? this.#queues.selected : undefined;
  }

  /** The selected queue, subscription or topic of the chosen list. */
  get #subject(): FeedSubject | undefined {
    const row = this.#chosen === this.#topics ? this.#topics.selected : undefined;
    if (row !== undefined && row.sub === undefined) {
      return { noun: 'topic', name: row.topic.name };
    }
    const worst = this.#chosen === this.#incidents ? this.#incidents.selected?.group : undefined;
    if (worst !== undefined) {
      return groupNameOf(worst);
    }
    const group = this.#groupIn(this.#chosen);
    return group && { noun: nounOf(group), name: group.name };
  }

  #goThere(group: ListedGroup): ScreenAction {
    return {
      key: 'open',
      label: 'go there',
      run: () => showResource(this.#screen, nounOf(group), group.name),
    };
  }

  #rowActions(group: ListedGroup): ScreenAction[] {
    const screen = this.#screen;
    const noun = nounOf(group);
    return [
      this.#goThere(group),
      ...groupActions(screen, noun, group),
      ...deleteActions(screen, noun, group, true),
    ];
  }

  #treeActions(row: TreeRow | undefined): ScreenAction[] {
    const screen = this.#screen;
    if (row === undefined) {
      return topicActions(screen, undefined, true);
    }
    const { name } = row.topic;
    const ofTopic = topicActions(screen, name, row.sub === undefined);
    const own: ScreenAction[] = [
      { key: 'open', label: 'go there', run: () => showResource(screen, 'topic', name) },
      publishAction(screen, name),
      feedAction(screen, { filter: `${name}/#` }),
    ];
    // In the tree, S adds a subscription to the row's topic.
    const ofSub = row.sub && this.#rowActions(row.sub).filter(({ key }) => key !== 'subscribe');
    return [...(ofSub ?? own), ...ofTopic];
  }
}
