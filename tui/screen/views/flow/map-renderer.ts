import { commaCountText, shortNumberText } from '../../../text/number-text.ts';
import { reasonStyle } from '../../diagnosis/verdict-style.ts';
import {
  clickable,
  fitLine,
  type Line,
  lineWidth,
  overlayLine,
  span,
  type TextSpan,
} from '../../terminal/styled-line.ts';
import { textWidth, truncateName } from '../../terminal/text-width.ts';
import type { StyleToken } from '../../terminal/theme.ts';
import type { ListedGroup } from '../queues/queues-and-subscriptions.ts';
import { everyTopic, type Lane } from './choose-shown-resources.ts';
import {
  backlogLine,
  deadLetterLabel,
  type Edge,
  edgeLine,
  hasTraffic,
  namesText,
  rateLabel,
  receiverLabel,
  sendersOf,
  troubleLabel,
  troublesByEdge,
  wireToken,
} from './edges-and-labels.ts';
import { type ColumnRange, columnsOf } from './map-layout.ts';
import type { LaneClients } from './producers-and-consumers.ts';

/** A position on a lane at which the cursor can stand. */
export type CursorStop = 'senders' | 'topic' | 'group' | 'dead';
export type DrawnLane = Lane & LaneClients;

export interface MapScene {
  readonly lanes: readonly DrawnLane[];
  readonly width: number;
  /**
   * The rows of each lane. With two, the words stand above the edges. From three on, there are
   * boxes.
   */
  readonly laneRows: number;
  /** Whether a trouble has words. Otherwise it has only its sign and its colour. */
  readonly explains: boolean;
  /** The number of steps that the dots have made. */
  readonly phase: number;
  readonly hasAllSubscriptions: boolean;
  readonly cursor: { readonly lane: Lane; readonly stop: CursorStop } | undefined;
  onClick(lane: Lane, stop: CursorStop): void;
}

/** A queue, topic or subscription on the map. */
interface Station {
  readonly stop: CursorStop;
  readonly name: TextSpan;
  readonly border: StyleToken;
  stats(width: number): Line;
}

/** The columns for a rate, with a blank on each side. */
const rateWidth = 8;

/** The rows of one frame of the map. In all methods, `row` is the row of the lane's edges. */
export class MapRenderer {
  readonly lines: Line[];
  /** Whether any edge has dots. */
  isMoving = false;
  readonly #scene: MapScene;
  readonly #columns: ReturnType<typeof columnsOf>;
  readonly #isBoxed: boolean;
  readonly #isFlat: boolean;

  constructor(scene: MapScene) {
    const { lanes, laneRows, width } = scene;
    this.#scene = scene;
    this.#columns = columnsOf(lanes, width, laneRows);
    this.#isBoxed = laneRows > 2;
    this.#isFlat = laneRows === 1;
    this.lines = Array(lanes.length * laneRows).fill([span(' '.repeat(width))]);
    for (const [index, lane] of lanes.entries()) {
      const row = index * laneRows + (this.#isFlat ? 0 : 1);
      const sharesTopic = (by: number) => lanes[index + by]?.topicName === lane.topicName;
      if (lane.topicName !== undefined && !sharesTopic(-1)) {
        this.#topic(lane, row);
      }
      if (lane.group) {
        this.#group(lane, lane.group, row);
      }
      if (lane.noun === 'sub') {
        this.#fork(row, sharesTopic(-1), sharesTopic(1));
      }
    }
  }

  /** The names of the columns. */
  get headings(): Line {
    const { senders, first, second, receivers } = this.#columns;
    const long = 'queues and topics';
    const headings = [
      [senders, 'from'],
      [first, second[0] - first[0] > long.length ? long : 'queues, topics'],
      [second, 'subscriptions'],
      [receivers, 'to'],
    ] as const;
    return headings.reduce<Line>(
      (line, [[left, right], text]) =>
        left < right ? [...fitLine(line, left), span(` ${text}`, 'muted')] : line,
      [],
    );
  }

  /** Draws a line into the columns, and cuts it if they are too few. */
  #put(row: number, [left, right]: ColumnRange, line: Line): void {
    const width = Math.min(lineWidth(line), right - left);
    if (width > 0) {
      this.lines[row] = overlayLine(this.lines[row]!, left, fitLine(line, width));
    }
  }

  #isAt(lane: Lane, stop: CursorStop): boolean {
    const { cursor } = this.#scene;
    const isShared = (stop === 'topic' || stop === 'senders') && lane.topicName !== undefined;
    return (
      cursor?.stop === stop &&
      (isShared ? cursor.lane.topicName === lane.topicName : cursor.lane === lane)
    );
  }

  /** Makes a label a stop for the cursor, which takes the column before it. */
  #stop(lane: Lane, stop: CursorStop, label: TextSpan): Line {
    const isSelected = this.#isAt(lane, stop);
    const line = [span(isSelected ? '▸' : ' ', 'key'), label].map((each) => ({
      ...each,
      isSelected,
    }));
    return clickable(line, () => this.#scene.onClick(lane, stop));
  }

  /** Draws an edge, and its rate from the column `rateAt` on. */
  #edge(row: number, [left, right]: ColumnRange, rateAt: number, edge: Edge): void {
    const label = rateLabel(edge);
    this.isMoving ||= hasTraffic(edge.rate);
    // Each row has another phase, so that the dots do not march in columns.
    this.#put(
      row,
      [left, right],
      edgeLine(edge, right - left, this.#scene.phase + 5 * row + this.#scene.width - left),
    );
    if (!this.#isFlat) {
      this.#put(row - 1, [rateAt + 1, right], [label]);
    } else if (label.text === '') {
      return;
    } else {
      this.#put(
        row,
        [rateAt, right - 1],
        right - rateAt > rateWidth ? [span(' '), label, span(' ')] : [label],
      );
    }
  }

  /** Draws a sign on an edge where a branch meets it. Returns the row of the branch. */
  #junction(row: number, column: number, token: StyleToken): number {
    this.#put(row, [column, column + 1], [span(this.#isBoxed ? '┬' : '┴', token)]);
    return this.#isBoxed ? row + 1 : row - 1;
  }

  #senders(lane: DrawnLane, row: number, edge: Edge): void {
    const { first, senders } = this.#columns;
    const [, end] = senders;
    const { known, kind, details } = sendersOf(lane);
    if (end === 0) {
      this.#edge(row, [1, first[0]], 0, edge);
      return;
    }
    const name = textWidth(known) < end - 1 ? known : kind;
    const others = namesText(lane.users, 'sender', end - 2);
    const hasBranch = known !== '' && lane.hasOthers && !this.#isFlat;
    const label = span(
      known === '' || hasBranch || (lane.hasOthers && kind === 'schedule') ? others : name,
    );
    const line = hasBranch ? [span(' '), label] : this.#stop(lane, 'senders', label);
    this.#put(row, senders, line);
    this.#edge(row, [lineWidth(line) + 1, first[0]], end, edge);
    if (hasBranch) {
      const corner =
        ` ${'─'.repeat(end)}`.slice(0, end - 1 - textWidth(name)) + (this.#isBoxed ? '╯' : '╮');
      const branch = [...this.#stop(lane, 'senders', span(name)), span(corner, 'border')];
      this.#put(this.#junction(row, end, 'border'), [0, end + 1], branch);
    }
    const below = hasBranch ? 2 : 1;
    if (below + 2 <= this.#scene.laneRows) {
      this.#put(row + below, [1, first[0] - 1], [span(details, 'muted')]);
    }
  }

  /** Draws a queue, topic or subscription. Returns the column at which its edge out begins. */
  #station(
    lane: Lane,
    row: number,
    range: ColumnRange,
    { stop, name, border, stats }: Station,
  ): number {
    const { bar, margin } = this.#columns;
    const [left, right] = range;
    const width = right - left;
    const title = [
      ...this.#stop(lane, stop, { ...name, text: truncateName(name.text, width - margin) }),
      span(' '),
    ];
    if (this.#isBoxed) {
      const rule = (length: number) => '─'.repeat(length);
      this.#put(row - 1, range, [
        span('╭', border),
        ...title,
        span(`${rule(width - 2 - lineWidth(title))}╮`, border),
      ]);
      this.#put(row, range, [
        span('│ ', border),
        ...fitLine(stats(width - 4), width - 3),
        span('├', border),
      ]);
      this.#put(row + 1, range, [span(`╰${rule(width - 2)}╯`, border)]);
      return right;
    }
    if (!this.#isFlat) {
      this.#put(row - 1, range, title);
    }
    const beside =
      bar > 0 && stop === 'group'
        ? [...fitLine(title, width - bar), ...stats(bar - 1), span(' ')]
        : title;
    const line = this.#isFlat ? beside : [span(' '), ...stats(width - 2), span(' ')];
    this.#put(row, range, line);
    return Math.min(right, left + lineWidth(line));
  }

  #topic(lane: DrawnLane, row: number): void {
    const { first, receivers } = this.#columns;
    const { topic, topicName = '', listeners, noun } = lane;
    const { count = 0, rate } = listeners ?? {};
    const clients = commaCountText(count, 'MQTT client');
    const kept = topic ? `${shortNumberText(topic.kept)} kept` : '';
    this.#senders(lane, row, { rate: topic?.inPerSecond, token: 'chart-in' });
    const end = this.#station(lane, row, first, {
      stop: 'topic',
      name: span(topicName === everyTopic ? 'all topics' : topicName, 'key'),
      border: 'accent',
      stats: (width) => [
        span(
          count > 0 && noun === 'sub' && clients.length + 3 <= width ? `to ${clients}` : kept,
          'muted',
        ),
      ],
    });
    const label = topicEndLabel(lane, this.#scene.hasAllSubscriptions);
    if (noun === 'sub') {
      this.#put(row, [end, first[1]], [span('─'.repeat(first[1] - end), 'border')]);
    } else if (label) {
      const left = Math.min(receivers[0], receivers[1] - label.text.length);
      this.#edge(row, [end, left], first[1], { rate, token: 'chart-out' });
      this.#put(row, [left, receivers[1]], [label]);
    }
  }

  /**
   * Draws the branch from a topic to one of its subscriptions, and the trunk down to the next one.
   */
  #fork(row: number, hasPrevious: boolean, hasNext: boolean): void {
    const [, left] = this.#columns.first;
    const sign = hasPrevious ? (hasNext ? '├' : '╰') : hasNext ? '┬' : '─';
    const column = this.#isBoxed ? left + 1 : left;
    if (!hasPrevious) {
      this.#put(row, [left, column], [span('─', 'border')]);
    }
    for (let below = 0; below < (hasNext ? this.#scene.laneRows : 1); below += 1) {
      this.#put(row + below, [column, column + 1], [span(below === 0 ? sign : '│', 'border')]);
    }
  }

  #group(lane: DrawnLane, group: ListedGroup, row: number): void {
    const { first, second, queue } = this.#columns;
    const troubles = troublesByEdge(lane);
    const token = troubles.worst && reasonStyle(troubles.worst).token;
    const edge: Edge = {
      rate: group.rates.inPerSecond,
      token: 'chart-in',
      trouble: troubles.in,
      group,
    };
    const fork = first[1] + (this.#isBoxed ? 2 : 1);
    if (lane.noun === 'sub') {
      this.#edge(row, [fork, second[0]], fork, edge);
    } else {
      this.#senders(lane, row, edge);
    }
    const range = lane.noun === 'sub' ? second : queue;
    const end = this.#station(lane, row, range, {
      stop: 'group',
      name: span(group.name, 'title'),
      border: 'border',
      stats: (width) => backlogLine(group, width, token ?? 'accent'),
    });
    const out: Edge = {
      rate: group.rates.outPerSecond,
      token: 'chart-out',
      trouble: troubles.out,
      group,
    };
    if (this.#isFlat) {
      this.#flatExit(lane, group, row, [end, range[1]], out);
    } else {
      this.#exit(lane, group, row, [end, range[1]], out);
    }
  }

  /**
   * Draws the edge to the receivers from the column `start`, with its trouble and its dead letters
   * from `left` on.
   */
  #exit(
    lane: DrawnLane,
    group: ListedGroup,
    row: number,
    [start, left]: ColumnRange,
    edge: Edge,
  ): void {
    const { receivers } = this.#columns;
    const { width, explains } = this.#scene;
    const { worst, dead } = troublesByEdge(lane);
    this.#edge(row, [start, receivers[0]], left, edge);
    this.#put(row, receivers, [
      span(' '),
      receiverLabel(group, lane.workers, width - receivers[0] - 1),
    ]);
    // Only boxes have space for both the trouble and the dead letters. Otherwise the cursor brings
    // up the dead letters.
    const hasNote = worst !== undefined && (this.#isBoxed || !this.#isAt(lane, 'dead'));
    const noteAt =
      left + Math.max(2 + rateLabel(edge).text.length, width - left < 24 ? 0 : rateWidth);
    if (hasNote) {
      this.#put(row - 1, [noteAt, width], [troubleLabel(worst, width - noteAt, explains)]);
    }
    const branchAt = left + (this.#isBoxed ? 1 : rateWidth - 1);
    const label = deadLetterLabel(group, dead, width - branchAt - 4, explains);
    if (label === undefined || (hasNote && !this.#isBoxed)) {
      return;
    }
    const branch = [
      span(this.#isBoxed ? '╰─▶' : '╭─▶', label.token),
      ...this.#stop(lane, 'dead', label),
    ];
    this.#put(this.#junction(row, branchAt, wireToken(edge)), [branchAt, width], branch);
  }

  /**
   * Draws the edge out of a lane of one row. Its trouble stands on the edge if it fits, and
   * otherwise at its end.
   */
  #flatExit(
    lane: DrawnLane,
    group: ListedGroup,
    row: number,
    [start, left]: ColumnRange,
    edge: Edge,
  ): void {
    const { receivers } = this.#columns;
    const { width } = this.#scene;
    const noteAt = Math.min(left + rateWidth + 2, receivers[0]);
    const note = this.#flatLabel(lane, group, width - noteAt - 2);
    const isOnEdge = note.length === 0 || noteAt + lineWidth(note) + 3 <= receivers[0];
    const end = isOnEdge ? receivers[0] : Math.min(receivers[0], width - 1 - lineWidth(note));
    this.#edge(row, [start, end], left, edge);
    this.#put(
      row,
      [end, width],
      isOnEdge ? [span(' '), receiverLabel(group, lane.workers, width - end - 1)] : note,
    );
    if (isOnEdge && note.length > 0) {
      this.#put(row, [noteAt, end], [...note, span(' ')]);
    }
  }

  /** The worst trouble, or the dead letters if they are the only trouble or have the cursor. */
  #flatLabel(lane: Lane, group: ListedGroup, width: number): Line {
    const { worst, dead } = troublesByEdge(lane);
    const { explains } = this.#scene;
    const isAtDead = this.#isAt(lane, 'dead');
    if (worst && !isAtDead) {
      return [span(' '), troubleLabel(worst, width, explains)];
    }
    const label = (dead || isAtDead) && deadLetterLabel(group, dead, width - 2, explains);
    return label
      ? this.#stop(
          lane,
          'dead',
          span(`${dead ? reasonStyle(dead).sign : '·'} ${label.text}`, label.token),
        )
      : [];
  }
}

/** The receivers of a topic that has no lane of a subscription. Undefined if they are unknown. */
function topicEndLabel(
  { topic, listeners }: DrawnLane,
  hasAllSubscriptions: boolean,
): TextSpan | undefined {
  const hidden = topic?.hiddenSubscriptions;
  if (listeners?.count) {
    return span(` ${commaCountText(listeners.count, 'MQTT client')}`);
  }
  if (hidden) {
    return span(` ${commaCountText(hidden, 'hidden sub')}`);
  }
  const isKnown = listeners !== undefined && hidden === 0 && hasAllSubscriptions;
  return isKnown ? span(' no subscriptions', 'muted') : undefined;
}
