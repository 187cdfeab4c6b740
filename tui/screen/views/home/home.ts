// Home: the causes of trouble on top, and below it the queues, the topics and a feed of both.
import { groupNameOf } from '../../../operations/examine-group.ts';
import { waitingIn } from '../../../operations/group-view.ts';
import { repairsOf } from '../../diagnosis/cause-actions.ts';
import { type CauseDetails, causeDetails } from '../../diagnosis/cause-details.ts';
import { CauseList } from '../../diagnosis/cause-list.ts';
import { readCauses } from '../../diagnosis/causes.ts';
import { knownText, troublesIn, waitingToken } from '../../diagnosis/verdict.ts';
import type { Meaning } from '../../keys.ts';
import { type Column, countText } from '../../lists/columns.ts';
import { List } from '../../lists/list.ts';
import { feedAction } from '../../messages/feed-page.ts';
import { publishAction } from '../../messages/topic-browser.ts';
import { type Action, type Page, type Pane, type Placed, reactionMs } from '../../page.ts';
import type { Screen, ScreenView } from '../../screen.ts';
import type { Area } from '../../terminal/box.ts';
import { span } from '../../terminal/line.ts';
import { flowPane } from '../flow/flow.ts';
import { chartPane } from '../queues/chart-pane.ts';
import {
  deleteActions,
  groupActions,
  groupColumns,
  type ListedGroup,
  nounOf,
  searchHint,
} from '../queues/queues.ts';
import { createAction, fetchWindow, showResource } from '../resource-page.ts';
import { topicActions } from '../topics/topics.ts';
import { announceCauses, bellAction } from './alerts.ts';
import { homeAreas } from './home-areas.ts';
import { type FeedSubject, LatestFeed } from './latest-feed.ts';
import { overviewPane, welcomePane } from './overview-pane.ts';
import { type TreeRow, topicTree } from './topic-tree.ts';

export const homeView: ScreenView = {
  name: 'home',
  open: (screen) => new Home(screen),
  watch: announceCauses,
  commands: (screen) => [bellAction(screen)],
};

/** The time after the last key or cause for which the empty list of causes keeps the focus. */
const emptyListMs = 10_000;

/** The columns of the view of queues, with one count for all messages that wait. */
function queueColumns(screen: Screen): Column<ListedGroup>[] {
  const all = groupColumns(screen, false);
  const named = (title: string) => all.find((column) => column.title === title)!;
  const text = (queue: ListedGroup) => knownText(queue, countText(waitingIn(queue)));
  const drops = { 'in/s': 0, 'out/s': 2, dead: 1, 'last 60 s': 3, oldest: 4 };
  return [
    ...['', 'name'].map(named),
    {
      ...named('ready'),
      title: 'waiting',
      minWidth: 7,
      sort: 'depth',
      text,
      token: ({ why }) => waitingToken(why),
    },
    ...Object.entries(drops).map(([title, drop]) => ({ ...named(title), drop })),
  ];
}

const footerKeys = [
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

class Home implements Page {
  readonly #screen: Screen;
  readonly #queues: List<ListedGroup>;
  readonly #topics: List<TreeRow>;
  readonly #causes: CauseList;
  readonly #details: CauseDetails;
  readonly #feed: LatestFeed;
  readonly #map: Pane;
  readonly #chart: Pane;
  readonly #calmChart: Pane;
  /**
   * The last list with the focus. Its selection narrows the feed, and gets the keys that are
   * pressed there.
   */
  #chosen: Pane;
  /** Whether the selection narrows the feed. It does once the user has moved a cursor. */
  #isNarrowed = false;
  /**
   * Whether the user has chosen a pane, or acted in one. Until then, the causes have the focus if
   * there are any.
   */
  #isHeld = false;
  /** The time of the last key, or of the last frame with causes. */
  #busyAt = 0;
  /** The time at which the focus went to another pane by itself. */
  #jumpedAt = -Infinity;
  /**
   * Whether the causes have the focus. Their pane outlasts the last one, or the next key would hit
   * a queue.
   */
  #isOnCauses = true;
  /** Whether the last frame had causes. Undefined while they were loading. */
  #hadCauses: boolean | undefined;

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
      columns: queueColumns(screen),
      empty: () => ['No queues yet. Each message goes to one consumer.', 'c  create a queue'],
      onMove: narrow,
      actions: (queue) => (queue ? this.#rowActions(queue) : []),
    });
    this.#topics = topicTree(screen, (row) => this.#treeActions(row), narrow);
    this.#causes = new CauseList(screen, narrow);
    this.#details = causeDetails(screen, this.#causes);
    this.#feed = new LatestFeed(screen, () => (this.#isNarrowed ? this.#subject : undefined));
    this.#map = flowPane(screen);
    this.#chart = overviewPane(screen);
    this.#calmChart = overviewPane(screen, [span('✔ Nothing needs attention', 'ok')]);
    this.#chosen = this.#queues;
  }

  get footerKeys(): readonly Meaning[] {
    const cause = this.#screen.focused(this) === this.#causes ? this.#causes.selected : undefined;
    const repairs = cause && repairsOf(this.#screen, cause).map(({ key }) => key!);
    return repairs ? [...repairs, 'ack', 'open', 'nextPane', 'flow'] : footerKeys;
  }

  layout(area: Area): Placed[] {
    const totals = this.#screen.connection.totals().value;
    const cause = this.#causes.selected;
    const trouble = cause && {
      causes: this.#causes.rows.length,
      detailRows: this.#details.rowsNeeded,
    };
    const isEmpty =
      totals !== undefined && !totals.queues && !totals.topics && !totals.subscriptions;
    // The empty list of causes stays while it has the focus, is loading or has failed.
    const note =
      cause || this.#isOnCauses || this.#hasCauses ? this.#causes : isEmpty && welcomePane;
    const areas = homeAreas(area, { totals, trouble, hasNote: note !== false });
    const queue = areas.spare && this.#queues.selected;
    const panes: [Pane | false | undefined, Area | undefined][] = [
      [note, areas.causes],
      [this.#details, areas.details],
      [note ? this.#chart : this.#calmChart, areas.chart],
      [this.#queues, areas.queues],
      [this.#topics, areas.topics],
      [this.#feed.pane, areas.feed],
      [this.#map, areas.map],
      [queue && chartPane(this.#screen, { kind: 'queue', name: queue.name }), areas.spare],
    ];
    return panes.flatMap(([pane, place]): Placed[] => (pane && place ? [[pane, place]] : []));
  }

  actions(): Action[] {
    const screen = this.#screen;
    const focused = screen.focused(this);
    this.#isOnCauses = focused === this.#causes;
    if (focused === this.#queues || focused === this.#topics || focused === this.#causes) {
      this.#chosen = focused;
    }
    const showAll = (): void => {
      this.#isNarrowed = false;
    };
    const isOnTopics = this.#chosen === this.#topics;
    const actions: (Action | false)[] = [
      { ...createAction(screen, isOnTopics ? 'topic' : 'queue'), key: 'create' },
      this.#isNarrowed && {
        key: 'back',
        label: 'show all',
        inFooter: true,
        isInstant: true,
        run: showAll,
      },
    ];
    // The keys of the selected queue or topic also work in its feed, except the keys that delete
    // it.
    const inFeed = focused === this.#feed.pane ? this.#chosen.actions!() : [];
    const isForFeed = ({ key }: Action) =>
      key === 'send' || key === 'receive' || key === 'subscribe' || key === 'retry';
    return [...actions.filter((action) => action !== false), ...inFeed.filter(isForFeed)];
  }

  /** Selects something that the user has just created, such as `queue orders`. */
  select(nounAndName: string): void {
    const [noun, name = ''] = nounAndName.split(' ');
    if (noun === 'sub') {
      return;
    }
    const list = noun === 'queue' ? this.#queues : this.#topics;
    list.select(name);
    this.#isHeld = true;
    this.#isOnCauses = false;
    this.#screen.focus(list);
  }

  onShow(): void {
    this.#causes.move(-Infinity);
    this.#isHeld = false;
    this.#isNarrowed = false;
    this.#hadCauses = undefined;
  }

  preferredPane(): Pane | undefined {
    if (this.#screen.page !== this) {
      return undefined;
    }
    const hasCauses = this.#hasCauses;
    if (hasCauses) {
      this.#busyAt = this.#screen.steadyNow();
    }
    if (this.#isOnCauses && this.#screen.steadyNow() - this.#busyAt > emptyListMs) {
      this.#isHeld = false;
      this.#hadCauses = true;
    }
    if (this.#isHeld) {
      return undefined;
    }
    if (this.#hadCauses !== undefined && hasCauses !== this.#hadCauses) {
      this.#jumpedAt = this.#screen.steadyNow();
    }
    this.#hadCauses = readCauses(this.#screen).value && hasCauses;
    this.#isOnCauses = hasCauses;
    return hasCauses ? this.#causes : this.#queues;
  }

  holdFocus(): boolean {
    const wasSeen = this.#screen.steadyNow() - this.#jumpedAt > reactionMs;
    this.#isHeld = true;
    this.#busyAt = this.#screen.steadyNow();
    this.#jumpedAt = -Infinity;
    return wasSeen;
  }

  /** Whether there are causes, or nobody knows that there are none. */
  get #hasCauses(): boolean {
    const { value, error } = readCauses(this.#screen);
    return value === undefined || error !== undefined || value.causes.length > 0;
  }

  /** The selected queue, subscription or topic of the chosen list. */
  get #subject(): FeedSubject | undefined {
    const row = this.#chosen === this.#topics ? this.#topics.selected : undefined;
    if (row !== undefined && row.sub === undefined) {
      return { noun: 'topic', name: row.topic.name };
    }
    const worst = this.#chosen === this.#causes ? this.#causes.selected?.affected[0] : undefined;
    if (worst !== undefined) {
      return groupNameOf(worst);
    }
    const group = this.#chosen === this.#queues ? this.#queues.selected : row?.sub;
    return group && { noun: nounOf(group), name: group.name };
  }

  #goThere(group: ListedGroup): Action {
    return {
      key: 'open',
      label: 'go there',
      run: () => showResource(this.#screen, nounOf(group), group.name),
    };
  }

  #rowActions(group: ListedGroup): Action[] {
    const screen = this.#screen;
    const noun = nounOf(group);
    return [
      this.#goThere(group),
      ...groupActions(screen, noun, group),
      ...deleteActions(screen, noun, group, true),
    ];
  }

  #treeActions(row: TreeRow | undefined): Action[] {
    const screen = this.#screen;
    if (row === undefined) {
      return topicActions(screen, undefined, true);
    }
    const { name } = row.topic;
    const ofTopic = topicActions(screen, name, row.sub === undefined);
    const own: Action[] = [
      { key: 'open', label: 'go there', run: () => showResource(screen, 'topic', name) },
      feedAction(screen, { filter: `${name}/#` }),
    ];
    return [
      publishAction(screen, name),
      ...(row.sub ? this.#rowActions(row.sub) : own),
      ...ofTopic,
    ];
  }
}
