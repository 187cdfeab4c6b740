// The places of home's panes. Home has up to three bands: the headline, the map, and the lists with
// the feed. The headline is a single line while all is well, and otherwise shows the causes.
//
// A large terminal reserves the two upper bands, and gives the rows that the headline leaves to the
// chart and the map. So its lists stay where they are when trouble comes and goes. A small terminal
// has no rows to reserve: its headline takes what it needs, and the lists get the rest.
import type { Stats } from '../../../client/client.ts';
import { type Area, clamp, splitColumns, splitRows } from '../../terminal/box.ts';
import { mapRowsFor } from '../flow/map-layout.ts';
import { subscriptionsMax } from './topic-tree.ts';

type Totals = Pick<Stats['node'], 'queues' | 'topics' | 'subscriptions'>;

/** The rows that a cause's details need at a width, without the border: at least, and for all. */
type RowsAt = (width: number) => { readonly least: number; readonly all: number };

/** The content of the top band. `unknown` is a list of causes that is loading or has failed. */
export type Headline =
  | { readonly kind: 'calm' | 'welcome' | 'unknown' }
  | { readonly kind: 'cause'; readonly rowsAt: RowsAt }
  | { readonly kind: 'causes'; readonly rowsAt: RowsAt; readonly count: number };

type UpperPane = 'calm' | 'welcome' | 'causes' | 'details' | 'chart' | 'map';

/** The area of each pane that is shown. `spare` is the room below short lists. */
type Areas = Partial<Record<UpperPane | 'queues' | 'topics' | 'feed' | 'spare', Area>>;

/** The width from which the feed stands beside the lists. */
const wideMin = 110;
/** The height from which home reserves rows for the chart, and if it is wide for the map. */
const tallMin = 32;
/** The height below which several causes have no room for their details. */
const detailsMin = 18;
/**
 * The least rows of some panes, with their borders. The details are roomy with a chart below their
 * text.
 */
const rowsMin = {
  pane: 4,
  list: 6,
  welcome: 6,
  details: 8,
  roomyDetails: 18,
  chart: 8,
  lowMap: 7,
  map: 10,
  spare: 12,
  feed: 10,
  lowerBand: 16,
};

const isWide = ({ width }: Area): boolean => width >= wideMin;
const splitWide = (area: Area) => splitColumns(area, Math.min(Math.round(0.46 * area.width), 84));

/** The rows that a large terminal reserves above the lists. Both are 0 in a small one. */
interface Reserved {
  readonly top: number;
  readonly map: number;
}

export function homeAreas(area: Area, totals: Totals | undefined, headline: Headline): Areas {
  const wanted = rowsWanted(totals ?? { queues: 0 });
  const top = area.height >= tallMin ? clamp(Math.round(area.height / 4), rowsMin.details, 12) : 0;
  const map = top > 0 && isWide(area) ? rowsOfMap(area.height - top, wanted) : 0;

  const upper = upperAreas(area, headline, { top, map });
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

function upperAreas(area: Area, headline: Headline, reserved: Reserved): Upper {
  if (headline.kind === 'cause') {
    return withOneCause(area, headline.rowsAt, reserved);
  }
  if (headline.kind === 'causes') {
    return withCauses(area, headline.rowsAt, headline.count, reserved);
  }
  return withoutCauses(area, headline.kind, reserved);
}

function withoutCauses(
  area: Area,
  kind: 'calm' | 'welcome' | 'unknown',
  reserved: Reserved,
): Upper {
  const pane = kind === 'unknown' ? 'causes' : kind;
  if (reserved.top === 0) {
    const rows = { calm: 1, welcome: rowsMin.welcome, causes: rowsMin.pane }[pane];
    return { rows, areas: { [pane]: { ...area, height: rows } } };
  }

  const rows = reserved.top + reserved.map;
  const [top, map] = splitRows({ ...area, height: rows }, reserved.top);
  const areas: Areas = reserved.map > 0 ? { map } : {};
  if (pane === 'calm') {
    [areas.calm, areas.chart] = splitRows(top, 1);
  } else if (isWide(area)) {
    [areas[pane], areas.chart] = splitWide(top);
  } else {
    areas[pane] = top;
  }
  return { rows, areas };
}

/**
 * Places a single cause. In a small terminal it has the whole width, and only the rows that it
 * needs. In a large one, the chart and the map stay beside and below it.
 */
function withOneCause(area: Area, rowsAt: RowsAt, reserved: Reserved): Upper {
  const hasMap = reserved.map > 0;
  const width = hasMap ? Math.round(0.58 * area.width) : area.width;
  const { least, all } = rowsAt(width - 2);
  const spareRows = area.height < detailsMin ? 0 : Math.min(all + 2, rowsMin.details);
  const wantedRows = Math.max(least + 2, spareRows, reserved.top, rowsMin.pane);
  const causeRows = Math.min(wantedRows, area.height - rowsMin.pane);
  if (!hasMap) {
    return { rows: causeRows, areas: { causes: { ...area, height: causeRows } } };
  }

  const rows = Math.max(causeRows, reserved.top + reserved.map);
  const keepsMap = rows - causeRows >= Math.min(reserved.map, rowsMin.lowMap);
  const [top, map] = splitRows({ ...area, height: rows }, keepsMap ? causeRows : rows);
  const [causes, chart] = splitColumns(top, width);
  return { rows, areas: keepsMap ? { causes, chart, map } : { causes, chart } };
}

/**
 * Places the causes, and the selected one's details beside them. Rows that the causes do not need
 * go to the broker's chart, and rows that the details do not need go to the map. Long details take
 * room from the lists, then from the causes, and last from the feed.
 */
function withCauses(area: Area, rowsAt: RowsAt, count: number, reserved: Reserved): Upper {
  if (area.height < detailsMin) {
    return { rows: rowsMin.pane, areas: { causes: { ...area, height: rowsMin.pane } } };
  }

  const usualRows = Math.max(reserved.top + reserved.map, rowsMin.details);
  const rowsBeside = (listWidth: number) => rowsAt(area.width - listWidth - 2).least + 2;
  const usualWidth = isWide(area) ? splitWide(area)[0].width : Math.floor(0.48 * area.width);
  const hasRoom = rowsBeside(usualWidth) <= area.height - rowsMin.list - rowsMin.pane;
  const listWidth = hasRoom ? usualWidth : Math.floor(area.width / 3);

  const rows = clamp(rowsBeside(listWidth), usualRows, area.height - rowsMin.pane);
  const roomyRows = Math.max(rowsMin.roomyDetails, rowsBeside(listWidth));
  const [top, map] = splitRows(
    { ...area, height: rows },
    rows - roomyRows >= rowsMin.map ? roomyRows : rows,
  );
  const [left, details] = splitColumns(top, listWidth);
  const areas: Areas = map.height > 0 ? { causes: left, details, map } : { causes: left, details };

  const listRows = Math.max(rowsMin.pane, count + 2);
  if (isWide(area) && left.height - listRows >= rowsMin.chart) {
    [areas.causes, areas.chart] = splitRows(left, listRows);
  }
  return { rows, areas };
}

/** Places the lists and the feed. When rows are short, the lists come first. */
function lowerAreas(area: Area, wanted: Wanted): Areas {
  const halfWidth = Math.floor(area.width / 2);
  if (area.height < rowsMin.list + rowsMin.pane) {
    const [queues, topics] = splitColumns(area, halfWidth);
    return { queues, topics };
  }
  if (isWide(area)) {
    const [lists, feed] = splitWide(area);
    return { ...stackedLists(lists, wanted), feed };
  }

  const feedRowsMin = clamp(Math.floor(area.height / 3), rowsMin.pane, rowsMin.feed);
  const listRows = Math.min(Math.max(wanted.queues, wanted.topics), area.height - feedRowsMin);
  const [lists, feed] = splitRows(area, listRows);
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
