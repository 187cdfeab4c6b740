// The map of the flow: senders, queues and topics, subscriptions and receivers, from left to right.
import { unsettledCount } from '../../../operations/unsettled-count.ts';
import { commaCountText, shortRateText, thousandsText } from '../../../text/number-text.ts';
import { errorText } from '../../broker-connection.ts';
import type { PollResult } from '../../data-poller.ts';
import { reasonWithAdvice } from '../../diagnosis/advice-text.ts';
import { readComparedReasons } from '../../diagnosis/poll-message-comparison.ts';
import { linesWithSign, reasonStyle, statOrUnknown } from '../../diagnosis/verdict-style.ts';
import { openDeadLetters } from '../../messages/dead-letters.ts';
import { publishAction } from '../../messages/topic-browser.ts';
import {
  moveActions,
  type Pane,
  reactionMs,
  type ScreenAction,
  withSpareRows,
} from '../../page.ts';
import type { Screen } from '../../screen.ts';
import { type Box, clamp, type Size } from '../../terminal/areas-and-borders.ts';
import { type Line, paragraph, span } from '../../terminal/styled-line.ts';
import { chartPane } from '../queues/chart-pane.ts';
import { groupActions, nounOf } from '../queues/queues-and-subscriptions.ts';
import { nounLabels, type ResourceNoun, showResource } from '../resource-page.ts';
import {
  byUrgency,
  chooseLanes,
  everyTopic,
  fetchMapContent,
  type Lane,
  lanesMax,
  type MapContent,
  troublesOf,
  urgencyOf,
} from './choose-shown-resources.ts';
import { hasDeadBranch, namesText, receiverLabel, sendersOf } from './edges-and-labels.ts';
import { headingRowsFor, laneRowsFor, mapRowsFor, widthsAt } from './map-layout.ts';
import { type CursorStop, type DrawnLane, MapRenderer, type MapScene } from './map-renderer.ts';
import { readLaneClients } from './producers-and-consumers.ts';

/** The shortest time between two steps of the dots. The frames of keys come more often. */
const stepMs = 200;

/** The map as a pane of home, whose incident explains its signs. It fits any size from 56×5 on. */
export const flowPane = (screen: Screen): Pane => new FlowMap(screen, { explains: false });

const mapPages = new WeakSet<object>();

/** Opens the map as a page of its own. Spare rows chart the selected lane. */
export function openFlow(screen: Screen): void {
  if (mapPages.has(screen.page)) {
    return;
  }
  const map = new FlowMap(screen, { explains: true });
  const chartOf = ({ noun, name }: Lane) => chartPane(screen, { kind: nounLabels[noun], name });
  screen.open({
    layout: (area) =>
      withSpareRows([[map, area]], map.rowsWanted, map.selected && chartOf(map.selected), 12),
  });
  mapPages.add(screen.page);
}

class FlowMap implements Pane {
  readonly #screen: Screen;
  readonly #explains: boolean;
  /** The lanes of the last frame. */
  #lanes: readonly DrawnLane[] = [];
  #cursor: { id: string; stop: CursorStop } = { id: '', stop: 'group' };
  /**
   * Whether the user has moved the cursor or acted on its lane. Until then, it goes to the worst
   * trouble.
   */
  #isHeld = false;
  #jumpedAt = -Infinity;
  #width = 0;
  #phase = 0;
  #steppedAt = 0;
  /** The number of things in the broker, which decides how often the node is asked to rank them. */
  #size = 0;

  constructor(screen: Screen, { explains }: Pick<MapScene, 'explains'>) {
    this.#screen = screen;
    this.#explains = explains;
  }

  get selected(): DrawnLane | undefined {
    return this.#lanes.find(({ id }) => id === this.#cursor.id);
  }

  get rowsWanted(): number {
    return mapRowsFor(this.#read().value?.lanes.length ?? 0);
  }

  isLoading(): boolean {
    const { isLoading = false, error, value } = this.#read();
    // Keys act on the lanes that were drawn, so they also wait for the first frame.
    return (
      error === undefined && (isLoading || (this.#lanes.length === 0 && value!.lanes.length > 0))
    );
  }

  holdCursor(): boolean {
    const wasSeen = this.#screen.steadyNow() - this.#jumpedAt > reactionMs;
    this.#isHeld = true;
    this.#jumpedAt = -Infinity;
    return wasSeen;
  }

  draw({ width, height }: Size, isFocused: boolean): Box {
    const { value, error } = this.#read();
    const title = [span('Flow', 'title')];
    this.#width = width;
    if (value === undefined || value.lanes.length === 0) {
      this.#lanes = [];
      const foot = value?.hidden ? [span(restText(value, []), 'muted')] : [];
      return { title, foot, lines: emptyLines({ value, error }, width) };
    }
    const rows = height - headingRowsFor(value.lanes.length, height);
    const laneRows = laneRowsFor(value.lanes.length, { width, height: rows });
    this.#choose(value, Math.min(lanesMax, Math.floor(rows / laneRows)), isFocused);
    const renderer = new MapRenderer({
      lanes: this.#lanes,
      width,
      laneRows,
      explains: this.#explains,
      phase: this.#phase,
      hasAllSubscriptions: value.hasAllSubscriptions,
      cursor: isFocused ? { lane: this.selected!, stop: this.#stop } : undefined,
      onClick: ({ id }, stop) => {
        this.#cursor = { id, stop };
        this.#isHeld = true;
      },
    });
    if (renderer.isMoving && error === undefined) {
      this.#move();
    }
    const headings = [renderer.headings, []].slice(
      0,
      rows === height ? 0 : Math.max(1, rows - renderer.lines.length),
    );
    const map = [...headings, ...renderer.lines];
    const verdict =
      isFocused && this.#explains
        ? verdictLines(this.#screen, this.selected!, width).slice(0, height - map.length)
        : [];
    return {
      title,
      foot:
        error === undefined
          ? [span(restText(value, this.#lanes), 'muted')]
          : [span('not current', 'warn')],
      lines: [...map, ...Array(height - map.length - verdict.length).fill([]), ...verdict],
      spoken: `${spokenLane(this.selected!)} ${restText(value, this.#lanes)}`,
    };
  }

  actions(): ScreenAction[] {
    const lane = this.selected;
    if (lane === undefined) {
      return [];
    }
    const stops = stopsOf(lane, this.#width);
    const step = (by: number) => () => {
      this.#cursor.stop = stops[clamp(stops.indexOf(this.#stop) + by, 0, stops.length - 1)]!;
    };
    return [
      {
        key: 'open',
        label: 'go there',
        inFooter: true,
        run: () => goTo(this.#screen, lane, this.#stop),
      },
      ...laneActions(this.#screen, lane),
      { key: 'left', label: 'left', isInstant: true, run: step(-1) },
      { key: 'right', label: 'right', isInstant: true, run: step(1) },
      ...moveActions(this.#lanes.length, (by) => {
        this.#cursor.id =
          this.#lanes[clamp(this.#lanes.indexOf(lane) + by, 0, this.#lanes.length - 1)]!.id;
      }),
    ];
  }

  /** The cursor's stop. If its lane lacks that one, the lane's own queue, subscription or topic. */
  get #stop(): CursorStop {
    const lane = this.selected!;
    return stopsOf(lane, this.#width).includes(this.#cursor.stop)
      ? this.#cursor.stop
      : lane.group
        ? 'group'
        : 'topic';
  }

  #read(): PollResult<MapContent> {
    const { client } = this.#screen;
    const everyMs = this.#size > 5_000 ? 3_000 : 1_000;
    return this.#screen.read('flow', (call) => fetchMapContent(client, this.#lanes, call), {
      everyMs,
    });
  }

  /** Chooses the lanes of a frame. A cursor whose lane has gone moves to the worst one. */
  #choose({ lanes, totals }: MapContent, count: number, isFocused: boolean): void {
    const chosen = chooseLanes(
      lanes,
      this.#lanes,
      count,
      isFocused && this.#isHeld ? this.#cursor.id : undefined,
    );
    this.#lanes = chosen.map((lane) => ({ ...lane, ...readLaneClients(this.#screen, lane) }));
    this.#size = totals.queue + totals.topic + totals.sub;
    const worst = chosen.toSorted(byUrgency)[0]!;
    const { selected } = this;
    if (
      selected &&
      (this.#isHeld || this.#screen.page.isDialog || urgencyOf(selected) >= urgencyOf(worst))
    ) {
      return;
    }
    if (this.#cursor.id !== '') {
      this.#jumpedAt = this.#screen.steadyNow();
    }
    this.#cursor = { id: worst.id, stop: 'group' };
  }

  /**
   * Moves the dots, and asks for the next frame. So they stop with the first frame that does not
   * draw them.
   */
  #move(): void {
    if (!this.#screen.hasMotion) {
      return;
    }
    this.#screen.redraw();
    if (performance.now() - this.#steppedAt < stepMs) {
      return;
    }
    this.#steppedAt = performance.now();
    this.#phase += 1;
  }
}

function emptyLines({ value, error }: PollResult<MapContent>, width: number): Line[] {
  if (error !== undefined) {
    return paragraph(errorText(error), width, 'danger');
  }
  if (value === undefined) {
    return paragraph('Loading …', width, 'muted');
  }
  return [
    [span(' senders ╌╌▶ queues and topics ╌╌▶ consumers', 'muted')],
    ...paragraph('The map shows how messages flow, and where they are stuck.', width),
    [span(' T', 'key'), span('  start demo traffic')],
  ];
}

function stopsOf(
  { schedules, devices, topicName = everyTopic, group }: DrawnLane,
  width: number,
): CursorStop[] {
  const stops: (CursorStop | false)[] = [
    schedules.length + devices.length > 0 && widthsAt(width).senders > 0 && 'senders',
    topicName !== everyTopic && 'topic',
    group !== undefined && 'group',
    group !== undefined && hasDeadBranch(group) && 'dead',
  ];
  return stops.filter((stop) => stop !== false);
}

function goTo(
  screen: Screen,
  { noun, name, topicName, group, schedules }: DrawnLane,
  stop: CursorStop,
): void {
  if (stop === 'senders') {
    screen.show(schedules.length > 0 ? 'schedules' : 'clients', schedules[0]?.name);
  } else if (stop === 'topic') {
    showResource(screen, 'topic', topicName);
  } else if (stop === 'group') {
    showResource(screen, noun, name);
  } else if (group!.counts.dead > 0) {
    openDeadLetters(screen, nounOf(group!), name);
  } else {
    showResource(screen, 'queue', group!.options.deadTo);
  }
}

function laneActions(screen: Screen, { group, name }: Lane): ScreenAction[] {
  const copy: ScreenAction = { key: 'copy', label: 'copy', run: () => screen.copy(name, name) };
  return [
    ...(group ? groupActions(screen, nounOf(group), group) : [publishAction(screen, name)]),
    copy,
  ];
}

/** The troubles of a lane in whole sentences, for the rows that the map does not need. */
function verdictLines(screen: Screen, lane: DrawnLane, width: number): Line[] {
  const { unhealthy } = lane.workers;
  const lines = troublesOf(lane).flatMap((reason) => {
    const compared = readComparedReasons(
      screen,
      { noun: nounOf(lane.group!), name: lane.name },
      lane.group!.why,
    );
    const text = reasonWithAdvice(reason, compared);
    return linesWithSign(reasonStyle(reason), `${lane.name}: ${text}`, width);
  });
  return unhealthy?.sentence === undefined
    ? lines
    : [
        ...lines,
        ...linesWithSign(
          reasonStyle(unhealthy.reason),
          `${lane.name}: ${unhealthy.sentence}`,
          width,
        ),
      ];
}

/** Counts the things that are not on the map. */
function restText({ totals, hidden }: MapContent, lanes: readonly Lane[]): string {
  const count = (kind: ResourceNoun) => lanes.filter(({ noun }) => noun === kind).length;
  const topics = new Set(lanes.flatMap(({ topic }) => topic?.name ?? [])).size;
  const rest = [
    [totals.queue - count('queue'), 'queue'],
    [totals.topic - topics, 'topic'],
    [totals.sub - count('sub'), 'subscription'],
  ] as const;
  const texts = rest
    .filter(([number]) => number > 0)
    .map(([number, noun]) => commaCountText(number, noun));
  if (hidden > 0) {
    texts.push(`${thousandsText(hidden)} hidden from you`);
  }
  return texts.length === 0 ? '' : `not shown: ${texts.join(', ')}`;
}

function spokenLane(lane: DrawnLane): string {
  const { noun, name, group, topic, topicName } = lane;
  const senders = [sendersOf(lane).known, lane.hasOthers && namesText(lane.users, 'sender', 100)];
  const source = noun === 'sub' ? `topic ${topicName}` : senders.filter(Boolean).join(' and ');
  const rate = shortRateText(group?.rates.inPerSecond ?? topic!.inPerSecond);
  const arrival = `The ${nounLabels[noun]} ${name} gets ${rate} per second from ${source}.`;
  if (group === undefined) {
    return arrival;
  }
  const exit = `${shortRateText(group.rates.outPerSecond)} per second go to ${receiverLabel(group, lane.workers, 100).text}.`;
  return [
    arrival,
    `${statOrUnknown(group, thousandsText(unsettledCount(group)))} waiting.`,
    exit,
    ...troublesOf(lane).map((reason) => reasonWithAdvice(reason)),
  ].join(' ');
}
