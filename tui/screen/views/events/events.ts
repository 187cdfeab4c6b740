import { eventHelp } from '../../../../proto/event-table.ts';
import type { ClusterEvents } from '../../../client/client.ts';
import { shortDurationText, timeOfDayText, zoneSuffix } from '../../../text/number-text.ts';
import type { PollFetch } from '../../data-poller.ts';
import { List } from '../../lists/list.ts';
import { type Page, type Pane, placePanes } from '../../page.ts';
import type { Screen, ScreenView } from '../../screen.ts';
import { splitRows } from '../../terminal/areas-and-borders.ts';
import { paragraph, span } from '../../terminal/styled-line.ts';
import type { StyleToken } from '../../terminal/theme.ts';

type ClusterEvent = ClusterEvents['events'][number];

export const eventsView: ScreenView = { name: 'events', open: eventsPage };

const dayMs = 24 * 3_600_000;
const levels: Readonly<Record<string, { sign: string; token: StyleToken }>> = {
  warn: { sign: '!', token: 'warn' },
  error: { sign: '✖', token: 'danger' },
};

function eventsPage(screen: Screen): Page {
  const ageOf = ({ at }: ClusterEvent): number => screen.connection.now() - Date.parse(at);
  const fetchEvents: PollFetch<ClusterEvent[]> = async (call) => {
    const { events } = await screen.client.clusterEvents({}, call);
    return events.filter((event) => ageOf(event) < dayMs).reverse();
  };
  const list = new List<ClusterEvent>(screen, {
    title: 'Events of the last day',
    noun: 'event',
    order: 'time',
    isRanking: true,
    id: ({ id }) => id,
    rows: () => screen.read('events', fetchEvents, { everyMs: 2_000 }),
    searchText: ({ node, level, code, text }) => `${node} ${level} ${code} ${text}`,
    columns: [
      {
        title: '',
        minWidth: 1,
        text: ({ level }) => levels[level]?.sign ?? '',
        token: ({ level }) => levels[level]?.token,
        spoken: ({ level }) => level,
      },
      { title: `time${zoneSuffix()}`, text: ({ at }) => timeOfDayText(Date.parse(at)) },
      {
        title: 'age',
        align: 'right',
        minWidth: 4,
        drop: 1,
        text: (event) => shortDurationText(ageOf(event)),
      },
      { title: 'node', drop: 2, text: ({ node }) => node, sort: ({ node }) => node },
      {
        title: 'event',
        cut: 'end',
        minWidth: 44,
        text: ({ text }) => text,
        sort: ({ code }) => code,
      },
    ],
    empty: () => [
      'Nothing has happened in the last day.',
      'Elections, full disks, nodes that go down or come back, and bursts of dead letters appear here.',
    ],
    copy: ({ at, node, text }) => [`${at} ${node} ${text}`, 'the event'],
  });
  const details: Pane = {
    draw: ({ width }) => {
      const { code, text } = list.selected!;
      const help = eventHelp(code);
      return {
        title: [span(code, 'accent')],
        lines: paragraph(text, width),
        foot: help ? [span(`docs/${help}`, 'muted')] : [],
      };
    },
  };
  return {
    layout: (area) =>
      list.selected === undefined
        ? [[list, area]]
        : placePanes([list, details], splitRows(area, area.height - 5)),
  };
}
