// The positions of the map's rows and columns. The size and the names decide them, and no live
// value does.
import { clamp, type Size } from '../../terminal/areas-and-borders.ts';
import type { Lane } from './choose-shown-resources.ts';
import { webhookText } from './edges-and-labels.ts';

/** The columns from `left` up to, but without, `right`. */
export type ColumnRange = readonly [left: number, right: number];

/**
 * The widths of the fixed parts, for a map of at least `from` columns. `edge` is the shortest edge.
 */
const widths = [
  { from: 160, senders: 22, receivers: 36, edge: 12, bar: 16 },
  { from: 100, senders: 14, receivers: 16, edge: 11, bar: 10 },
  { from: 72, senders: 9, receivers: 11, edge: 8, bar: 0 },
  { from: 0, senders: 0, receivers: 11, edge: 7, bar: 0 },
] as const;

export const widthsAt = (width: number) => widths.find(({ from }) => width >= from)!;

/** The height, with the border, at which each of `count` lanes has all its rows. */
export const mapRowsFor = (count: number): number => 4 * count + 5;

/**
 * The rows for the headings. They go if the map is low, or if their row would make all `count`
 * lanes lower.
 */
export const headingRowsFor = (count: number, height: number): number =>
  height < 12 || height === 2 * count || height === 3 * count ? 0 : 1;

/**
 * The rows of each lane, if there are `count` lanes. A tall map that cannot show all keeps a row
 * for the errors.
 */
export function laneRowsFor(count: number, { width, height }: Size): number {
  if (count * 3 <= height && width >= 96) {
    return count * 4 <= height ? 4 : 3;
  }
  return count * 2 <= height || (count > height && height >= 16) ? 2 : 1;
}

/** The longest name for which a queue reaches into the column of the subscriptions. */
const spanningNameMax = 16;

/** Places the columns. Names get the space that they need, and the edges share the rest. */
export function columnsOf(lanes: readonly Lane[], width: number, laneRows: number) {
  const fixed = widthsAt(width);
  const isBoxed = laneRows > 2;
  /** The width of the backlog beside a name. With more rows, it stands below the name. */
  const bar = laneRows === 1 ? fixed.bar : 0;
  const margin = isBoxed ? 4 : 2 + bar;
  const subNames = lanes.flatMap(({ noun, name }) => (noun === 'sub' ? name : []));
  const edges = subNames.length > 0 ? 3 : 2;
  const webhooks = lanes.map(({ group }) =>
    group?.options.webhook ? webhookText(group.options.webhook).length + 2 : 0,
  );
  const receivers = Math.max(
    fixed.receivers,
    ...webhooks.filter((length) => width >= 100 && length <= width / 4),
  );
  const freeWidth = width - fixed.senders - receivers;
  const namesWidth = freeWidth - edges * fixed.edge;
  const wanted = (names: readonly string[]) =>
    Math.max(
      12,
      Math.floor(width / (isBoxed ? 6 : 7)),
      ...names.map(({ length }) => length + margin),
    );
  // In a narrow map, subscriptions get the space that topics leave, and a queue spans both columns.
  const topicsWidth = Math.max(8, ...lanes.map(({ topicName = '' }) => topicName.length)) + margin;
  const secondMax = Math.max(Math.floor(namesWidth / 2), namesWidth - topicsWidth);
  const second = subNames.length > 0 ? Math.min(wanted(subNames), secondMax) : 0;
  const first = Math.min(
    wanted(lanes.map(({ topicName, name }) => topicName ?? name)),
    namesWidth - second,
  );
  const edge = Math.min(22, Math.floor((freeWidth - first - second) / edges));
  const left = fixed.senders + edge;
  const queueNames = lanes.flatMap(({ noun, name }) => (noun === 'queue' ? name : []));
  const queue = clamp(
    wanted(queueNames),
    first,
    Math.min(first + second, spanningNameMax + margin),
  );

  return {
    bar,
    margin,
    senders: [0, fixed.senders] as ColumnRange,
    first: [left, left + first] as ColumnRange,
    queue: [left, left + queue] as ColumnRange,
    second: [left + first + edge, left + first + edge + second] as ColumnRange,
    receivers: [width - receivers, width] as ColumnRange,
  };
}
