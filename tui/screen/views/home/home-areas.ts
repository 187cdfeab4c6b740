// The places of home's panes. Home has up to three bands: the causes or the chart, the map, and the
// lists with the feed.
//
// The size of the terminal and the numbers of queues and topics decide the bands. No count of
// messages has a say, and trouble changes only the two upper bands, unless its details do not fit
// there. So the lists stay where they are.
import type { Stats } from '../../../client/client.ts';
import { type Area, clamp, splitColumns, splitRows } from '../../terminal/box.ts';
import { mapRowsFor } from '../flow/map-layout.ts';
import { subscriptionsMax } from './topic-tree.ts';

type Totals = Pick<Stats['node'], 'queues' | 'topics' | 'subscriptions'>;

interface Trouble {
  readonly causes: number;
  /** The rows that the selected cause's details need at a width, without the border. */
  detailRows(width: number): number;
}

interface Content {
  readonly totals: Totals | undefined;
  readonly trouble: Trouble | undefined;
  /**
   * Whether the place of the causes has something to say although there are none, such as the
   * welcome.
   */
  readonly hasNote: boolean;
}

/** The area of each pane that is shown. `spare` is the room below short lists. */
type Areas = Partial<
  Record<'causes' | 'details' | 'chart' | 'map' | 'queues' | 'topics' | 'feed' | 'spare', Area>
>;

/** The width from which the feed stands beside the lists. */
const wideMin = 110;
/** The height from which a wide home has the map. */
const tallMin = 32;
/**
 * The least rows of some panes, with their borders. The details are roomy with a chart below their
 * text.
 */
const rowsMin = {
  pane: 4,
  details: 8,
  roomyDetails: 18,
  chart: 8,
  map: 10,
  spare: 12,
  feed: 10,
  lowerBand: 16,
};

const isWide = ({ width }: Area): boolean => width >= wideMin;
const splitWide = (area: Area) => splitColumns(area, Math.min(Math.round(0.46 * area.width), 84));

export function homeAreas(area: Area, { totals, trouble, hasNote }: Content): Areas {
  const wanted = rowsWanted(totals ?? { queues: 0 });
  const topRows =
    area.height < 18 ? rowsMin.pane : clamp(Math.round(area.height / 4), rowsMin.details, 12);
  const mapRows =
    isWide(area) && area.height >= tallMin ? rowsOfMap(area.height - topRows, wanted) : 0;
  const upper = trouble
    ? withTrouble(area, trouble, topRows + mapRows)
    : whenCalm(area, hasNote, topRows, mapRows);
  const [, lower] = splitRows(area, upper.rows);
  return { ...upper.areas, ...lowerAreas(lower, wanted) };
}

type Wanted = ReturnType<typeof rowsWanted>;

/**
 * The rows in which each pane shows everything. A list has a border and headings, and an empty one
 * teaches a key.
 */
function rowsWanted({ queues, topics = 0, subscriptions = 0 }: Totals) {
  const listRows = (count: number) => Math.max(count, 3) + 3;
  return {
    hasQueues: queues > 0,
    queues: listRows(queues),
    topics: listRows(topics + (subscriptions <= subscriptionsMax ? subscriptions : 0)),
    map: mapRowsFor(Math.max(1, queues + Math.max(topics, subscriptions))),
  };
}

/** The map takes the rows that the lists leave. Long lists still leave it two fifths. */
function rowsOfMap(rows: number, wanted: Wanted): number {
  const left = rows - Math.max(rowsMin.lowerBand, wanted.queues + wanted.topics);
  return Math.min(wanted.map, Math.max(left, Math.round(0.4 * rows)));
}

/** The panes above the lists, and their height. */
interface Upper {
  readonly rows: number;
  readonly areas: Areas;
}

function whenCalm(area: Area, hasNote: boolean, topRows: number, mapRows: number): Upper {
  const rows = topRows + mapRows;
  const [top, map] = splitRows({ ...area, height: rows }, topRows);
  const areas: Areas = mapRows > 0 ? { map } : {};
  if (!hasNote) {
    areas.chart = top;
  } else if (isWide(area)) {
    [areas.causes, areas.chart] = splitWide(top);
  } else {
    areas.causes = top;
  }
  return { rows, areas };
}

/**
 * Places the causes, and the selected one's details beside them. Rows that the causes do not need
 * go to the broker's chart, and rows that the details do not need go to the map. Long details take
 * room from the lists, then from the causes, and last from the feed.
 */
function withTrouble(area: Area, { causes, detailRows }: Trouble, usualRows: number): Upper {
  if (usualRows < rowsMin.details) {
    return { rows: usualRows, areas: { causes: { ...area, height: usualRows } } };
  }
  const rowsBeside = (listWidth: number) => detailRows(area.width - listWidth - 2) + 2;
  const usualWidth = isWide(area) ? splitWide(area)[0].width : Math.floor(0.48 * area.width);
  const listWidth =
    rowsBeside(usualWidth) <= area.height - 2 * rowsMin.pane
      ? usualWidth
      : Math.floor(area.width / 3);
  const rows = clamp(rowsBeside(listWidth), usualRows, area.height - rowsMin.pane);
  const roomyRows = Math.max(rowsMin.roomyDetails, rowsBeside(listWidth));
  const [top, map] = splitRows(
    { ...area, height: rows },
    rows - roomyRows >= rowsMin.map ? roomyRows : rows,
  );
  const [left, details] = splitColumns(top, listWidth);
  const areas: Areas = map.height > 0 ? { causes: left, details, map } : { causes: left, details };
  const listRows = Math.max(rowsMin.pane, causes + 2);
  if (isWide(area) && left.height - listRows >= rowsMin.chart) {
    [areas.causes, areas.chart] = splitRows(left, listRows);
  }
  return { rows, areas };
}

function lowerAreas(area: Area, wanted: Wanted): Areas {
  const halfWidth = Math.floor(area.width / 2);
  if (area.height < 2 * rowsMin.pane) {
    const [queues, topics] = splitColumns(area, halfWidth);
    return { queues, topics };
  }
  if (isWide(area)) {
    const [lists, feed] = splitWide(area);
    return { ...stackedLists(lists, wanted), feed };
  }
  const rowsMax = Math.max(Math.floor(area.height / 2), area.height - rowsMin.feed);
  const [lists, feed] = splitRows(area, Math.min(Math.max(wanted.queues, wanted.topics), rowsMax));
  const [queues, topics] = splitColumns(lists, halfWidth);
  return { queues, topics, feed };
}

/**
 * Puts the queues above the topics. Each list may have half of the rows, and also those that the
 * other does not need.
 */
function stackedLists(area: Area, wanted: Wanted): Areas {
  const needed = wanted.queues + wanted.topics;
  const hasSpare = wanted.hasQueues && area.height - needed >= rowsMin.spare;
  const [lists, spare] = splitRows(area, hasSpare ? needed : area.height);
  const fairRows = Math.max(Math.floor(lists.height / 2), lists.height - wanted.topics);
  const surplus = Math.max(0, lists.height - needed);
  const [queues, topics] = splitRows(
    lists,
    Math.min(fairRows, wanted.queues + Math.floor(surplus / 2)),
  );
  return hasSpare ? { queues, topics, spare } : { queues, topics };
}
