import type { CallOptions, Schedule } from '../../../client/client.ts';
import { windowOf } from '../../../operations/fetch-resource-overview.ts';
import { relativeText, zoneSuffix } from '../../../text/number-text.ts';
import {
  lastRunText,
  nextRunText,
  scheduleFacts,
  timingText,
} from '../../../text/schedule-text.ts';
import { countCell, nameColumn } from '../../lists/draw-table.ts';
import type { ListSpec } from '../../lists/list.ts';
import { detailsPage } from '../../lists/list-with-details-page.ts';
import type { ScreenAction } from '../../page.ts';
import { commandAction } from '../../run-command-form.ts';
import type { Screen, ScreenView } from '../../screen.ts';
import { span } from '../../terminal/styled-line.ts';
import { chartPane } from '../queues/chart-pane.ts';

export const schedulesView: ScreenView = {
  name: 'schedules',
  open(screen) {
    const timeText = (instant: string) => relativeText(instant, screen.connection.now());
    return detailsPage(screen, {
      list: scheduleList(screen, timeText),
      details: (_, schedule) => ({
        title: [span(schedule.name, 'title')],
        facts: factsOf(screen, schedule, timeText),
      }),
      spare: (_, { queue }) => chartPane(screen, { kind: 'queue', name: queue }),
      actions: scheduleActions,
    });
  },
};

/** A next run may have become due since the node's last response. */
const notPast = (text: string): string => (text.endsWith(' ago') ? 'now' : text);

function factsOf(screen: Screen, row: Schedule, timeText: (instant: string) => string) {
  const fetch = (call: CallOptions) => screen.client.schedules.get(row.name, call);
  const { nextTimes = [] } =
    screen.read(`schedule ${row.name}`, fetch, { delayMs: 60 }).value ?? {};
  const localTime = (at: Date) => at.toLocaleString('sv') + zoneSuffix(at);
  const runs = nextTimes.map((at) => `${localTime(new Date(at))}, ${notPast(timeText(at))}`);
  return {
    ...scheduleFacts(row, timeText),
    next: row.nextAt && runs[0] ? runs : notPast(nextRunText(row, timeText)),
  };
}

const scheduleList = (
  screen: Screen,
  timeText: (instant: string) => string,
): ListSpec<Schedule> => ({
  title: 'Schedules',
  noun: 'schedule',
  id: ({ name }) => name,
  columns: [
    nameColumn(({ name }) => name),
    { title: 'queue', cut: 'middle', minWidth: 8, text: ({ queue }) => queue },
    { title: 'when', cut: 'end', minWidth: 10, drop: 1, text: timingText },
    {
      title: 'next',
      text: (row) => notPast(nextRunText(row, timeText)),
      token: (row) => (row.paused ? 'warn' : 'plain'),
    },
    {
      title: 'last run',
      cut: 'end',
      minWidth: 15,
      text: (row) => lastRunText(row, timeText),
      token: ({ lastRun }) => (lastRun?.skipped ? 'danger' : undefined),
    },
    { title: 'sent', align: 'right', drop: 2, text: ({ sent }) => countCell(sent) },
    { title: 'owner', drop: 3, text: ({ owner }) => owner, token: () => 'muted' },
  ],
  window: async ({ search, at, limit }, call) => {
    const query = { search, limit, ...(typeof at === 'string' ? { part: at } : at) };
    const page = await screen.client.schedules.list(query, call);
    return windowOf(page.schedules, page);
  },
  empty: () => [
    'No schedules.',
    'A schedule sends a recurring message to a queue.',
    '',
    'c  create a schedule',
  ],
});

function scheduleActions(screen: Screen, selected: Schedule | undefined): ScreenAction[] {
  const create = commandAction(screen, {
    command: 'schedule create',
    key: 'create',
    label: 'create',
    inFooter: true,
    form: {},
    onDone: (_, { name }) => screen.show('schedules', name?.trim()),
  });
  if (selected === undefined) {
    return [create];
  }
  const { name, paused } = selected;
  const common = { values: { name }, inFooter: true };
  const toggle = paused ? 'resume' : 'pause';
  return [
    create,
    commandAction(screen, { ...common, command: 'schedule run', key: 'send', label: 'run now' }),
    commandAction(screen, { ...common, command: `schedule ${toggle}`, key: toggle, label: toggle }),
    commandAction(screen, {
      ...common,
      command: 'schedule update',
      key: 'options',
      label: 'edit',
      form: { title: `Schedule ${name}` },
    }),
    commandAction(screen, { ...common, command: 'schedule rm', key: 'delete', label: 'delete' }),
  ];
}
