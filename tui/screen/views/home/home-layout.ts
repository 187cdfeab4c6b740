// The positions of home's panes. Home has up to three bands: the headline, the map, and the lists
// with the feed. While all is well, the headline is a single line above the chart. One incident
// takes the place of both. Several incidents also take that of the map, which would only repeat
// them.
//
// A large terminal reserves the two upper bands, so its lists stay where they are while a few
// incidents come and go. A small terminal has no rows to reserve: its headline takes what it needs,
// and the lists get the rest.
import type { Stats } from '../../../client/client.ts';
import { type Area, clamp, splitColumns, splitRows } from '../../terminal/areas-and-borders.ts';
import { mapRowsFor } from '../flow/map-layout.ts';
import { subscriptionsMax } from './topic-tree.ts';

type Totals = Pick<Stats['node'], 'queues' | 'topics' | 'subscriptions'>;

/**
 * The rows that an incident's details need at a width, without the border: at least, and for all.
 */
type RowsAt = (width: number) => { readonly least: number; readonly all: number };

/** The content of the top band. `unknown` is a list of incidents that is loading or has failed. */
export type Headline =
  | { readonly kind: 'calm' | 'welcome' | 'unknown' }
  | { readonly kind: 'single'; readonly rowsAt: RowsAt }
  | ListHeadline;

interface ListHeadline {
  readonly kind: 'list';
  readonly count: number;
  /** Whether the queues and topics must stay, because the user works there. */
  readonly keepsLists: boolean;
}

type UpperPane = 'calm' | 'welcome' | 'incidents' | 'details' | 'chart' | 'map';

/** The area of each pane that is shown. `spare` is the space below short lists. */
type Areas = Partial<Record<UpperPane | 'queues' | 'topics' | 'feed' | 'spare', Area>>;

/** The width from which the feed stands beside the lists. */
const wideMin = 110;
/** The height from which home reserves rows for the chart, and if it is wide for the map. */
const tallMin = 32;
/** The height below which several incidents have no space for their details. */
const detailsMin = 18;
/** The share of the rows for the chart. In a narrow terminal, all its curves are in one column. */
const chartShare = { wide: 0.28, narrow: 0.36 };
/** The least rows of some panes, with their borders. */
const rowsMin = {
  pane: 4,
  list: 6,
  welcome: 6,
  single: 8,
  details: 7,
  tallDetails: 10,
  lowMap: 7,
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
  const share = isWide(area) ? chartShare.wide : chartShare.narrow;
  const top = area.height >= tallMin ? Math.round(share * area.height) : 0;
  const map = top > 0 && isWide(area) ? rowsOfMap(area.height - top, wanted) : 0;

  const upper = upperAreas(area, headline, { top, map });
  const [, lower] = splitRows(area, upper.rows);
  return { ...upper.areas, ...(lower.height > 0 && lowerAreas(lower, wanted)) };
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
  if (headline.kind === 'single') {
    return withOneIncident(area, headline.rowsAt, reserved);
  }
  if (headline.kind === 'list') {
    return withList(area, headline, reserved);
  }
  return withoutIncidents(area, headline.kind, reserved);
}

function withoutIncidents(
  area: Area,
  kind: 'calm' | 'welcome' | 'unknown',
  reserved: Reserved,
): Upper {
  const pane = kind === 'unknown' ? 'incidents' : kind;
  if (reserved.top === 0) {
    const rows = { calm: 1, welcome: rowsMin.welcome, incidents: rowsMin.pane }[pane];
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
 * Places a single incident above the map. In a small terminal it has only the rows that it needs.
 */
function withOneIncident(area: Area, rowsAt: RowsAt, reserved: Reserved): Upper {
  const { least, all } = rowsAt(area.width - 2);
  const spareRows = area.height < detailsMin ? 0 : Math.min(all + 2, rowsMin.single);
  const wantedRows = Math.max(least + 2, spareRows, reserved.top, rowsMin.pane);
  const incidentRows = Math.min(wantedRows, area.height - rowsMin.pane);

  const rows = Math.max(incidentRows, reserved.top + reserved.map);
  const upper = { ...area, height: rows };
  const [incidents, map] = splitRows(upper, incidentRows);
  const keepsMap = reserved.map > 0 && map.height >= Math.min(reserved.map, rowsMin.lowMap);
  return { rows, areas: keepsMap ? { incidents, map } : { incidents: upper } };
}

/**
 * Places the list of incidents above the selected one's details. The number of incidents decides
 * the sizes, and the selected one has no say. In a small terminal, a long list takes the rows of
 * the feed, and then those of the queues and topics.
 */
function withList(area: Area, { count, keepsLists }: ListHeadline, reserved: Reserved): Upper {
  const hasDetails = area.height >= detailsMin;
  const usualDetails = reserved.top > 0 ? rowsMin.tallDetails : rowsMin.details;
  const detailRows = hasDetails ? usualDetails : 0;
  const wantedRows = Math.max(count + 2 + detailRows, reserved.top + reserved.map);

  const lowerRows = reserved.top > 0 ? rowsMin.list + rowsMin.pane : rowsMin.pane;
  const takesAll = wantedRows > area.height - lowerRows && reserved.top === 0 && !keepsLists;
  const rows = takesAll ? area.height : Math.min(wantedRows, area.height - lowerRows);

  const listRows = hasDetails ? Math.min(count + 2, rows - detailRows) : rows;
  const [incidents, details] = splitRows({ ...area, height: rows }, listRows);
  return { rows, areas: hasDetails ? { incidents, details } : { incidents } };
}

/** Places the lists and the feed. When rows are short, the lists come first. */
function lowerAreas(area: Area, wanted: Wanted): Areas {
  const isLow = area.height < rowsMin.list + rowsMin.pane;
  if (isWide(area) && isLow) {
    const [lists, feed] = splitColumns(area, Math.round(0.6 * area.width));
    return { ...listsSideBySide(lists), feed };
  }
  if (isWide(area)) {
    const [lists, feed] = splitWide(area);
    return { ...stackedLists(lists, wanted), feed };
  }
  if (isLow) {
    return listsSideBySide(area);
  }

  const feedRowsMin = clamp(Math.floor(area.height / 3), rowsMin.pane, rowsMin.feed);
  const listRows = Math.min(Math.max(wanted.queues, wanted.topics), area.height - feedRowsMin);
  const [lists, feed] = splitRows(area, listRows);
  return { ...listsSideBySide(lists), feed };
}

function listsSideBySide(area: Area): Areas {
  const [queues, topics] = splitColumns(area, Math.floor(area.width / 2));
  return { queues, topics };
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
