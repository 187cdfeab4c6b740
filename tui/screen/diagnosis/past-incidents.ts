// Past incidents: the line about the last one below a verdict, and the page that lists them.

import type { BrokerIncident, BrokerIncidents } from '../../client/client.ts';
import { groupNameOf } from '../../operations/diagnosis/add-findings-to-cause.ts';
import {
  clockText,
  commaCountText,
  shortDurationText,
  zoneSuffix,
} from '../../text/number-text.ts';
import {
  incidentLines,
  incidentText,
  lastIncidentText,
  noIncidentText,
} from '../../text/past-incident-text.ts';
import type { PollCall, PollResult } from '../data-poller.ts';
import { keysOf } from '../key-bindings.ts';
import { type ListColumn, nameColumn } from '../lists/draw-table.ts';
import { List } from '../lists/list.ts';
import { TextPane } from '../lists/text-pane.ts';
import { type GroupName, groupClient } from '../messages/message-model.ts';
import { type Page, type PlacedPane, placePanes, type ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { type Area, splitRows } from '../terminal/areas-and-borders.ts';
import { type Line, paragraph, span } from '../terminal/styled-line.ts';
import { nounLabels, showResource } from '../views/resource-page.ts';
import { harmlessStyle, linesWithSign } from './verdict-style.ts';

const everyMs = 5_000;
const listedMax = 200;

/** The lines about the last incident that has ended. Empty if there is none. */
export function lastIncidentLines(
  screen: Screen,
  group: GroupName,
  isFine: boolean,
  width: number,
): Line[] {
  const fetch = (call: PollCall) => groupClient(screen, group).incidents(call);
  const key = `last incident ${group.noun} ${group.name}`;
  const last = screen.read(key, fetch, { delayMs: 60, everyMs }).value?.find(({ until }) => until);
  if (last === undefined) {
    return [];
  }

  const hint = `${keysOf('incidents')[0]} lists incidents`;
  return linesWithSign(harmlessStyle, `${lastIncidentText(last, isFine)} ${hint}`, width);
}

/** The action that lists the incidents of a queue or subscription, or without one all. */
export const incidentsAction = (screen: Screen, group?: GroupName): ScreenAction => ({
  key: 'incidents',
  label: 'past incidents',
  name: 'incidents',
  run() {
    if (screen.page instanceof IncidentsPage) {
      screen.close();
    }
    screen.open(new IncidentsPage(screen, group));
  },
});

async function fetchIncidents(
  screen: Screen,
  named: GroupName | undefined,
  call: PollCall,
): Promise<BrokerIncidents> {
  if (named === undefined) {
    return screen.client.incidents({ limit: listedMax }, call);
  }

  const group = { kind: nounLabels[named.noun], name: named.name };
  const own = await groupClient(screen, named).incidents(call);
  const incidents = own.map((incident) => ({ ...incident, group }));
  return { incidents, total: own.length, missingPartitions: 0 };
}

const columns = (): ListColumn<BrokerIncident>[] => [
  { title: `began${zoneSuffix()}`, text: ({ since }) => clockText(since) },
  {
    title: 'lasted',
    align: 'right',
    text: ({ since, until }) =>
      until ? shortDurationText(Date.parse(until) - Date.parse(since)) : 'goes on',
    token: ({ until }) => (until ? undefined : 'warn'),
  },
  nameColumn(({ group }) => group.name),
  { title: 'was', text: ({ kind }) => kind },
  { title: 'cause', cut: 'end', text: ({ summary = 'not known' }) => summary },
];

/** A list of incidents, above the findings of the selected one. */
class IncidentsPage implements Page {
  readonly #screen: Screen;
  readonly #group: GroupName | undefined;
  readonly #list: List<BrokerIncident>;
  readonly #findings = new TextPane(({ width }) => {
    const incident = this.#list.selected!;
    const texts = [incidentText(incident), ...incidentLines(incident)];
    return {
      title: [span(incident.group.name, 'accent')],
      lines: texts.flatMap((text) => paragraph(text.trimStart(), width)),
    };
  });

  constructor(screen: Screen, group: GroupName | undefined) {
    this.#screen = screen;
    this.#group = group;
    this.#list = new List<BrokerIncident>(screen, {
      title: () => this.#title(),
      noun: 'incident',
      id: ({ group, kind, since }) => `${group.kind} ${group.name} ${kind} ${since}`,
      rows: () => {
        const polled = this.#read();
        return { ...polled, value: polled.value?.incidents };
      },
      total: () => (this.#list.search === '' ? this.#read().value?.total : undefined),
      searchText: ({ group, kind, summary = '' }) => `${group.name} ${kind} ${summary}`,
      columns: columns(),
      empty: () => [noIncidentText, ...(group ? ['I  incidents of all queues'] : [])],
      copy: (incident) => [`${incident.group.name}: ${incidentText(incident)}`, 'the incident'],
      actions: (incident) => (incident ? [this.#goThere(incident)] : []),
    });
  }

  layout(area: Area): PlacedPane[] {
    if (this.#list.selected === undefined) {
      return [[this.#list, area]];
    }
    const listRows = Math.min(this.#list.rows.length + 3, Math.floor(area.height / 2));
    return placePanes([this.#list, this.#findings], splitRows(area, listRows));
  }

  #read(): PollResult<BrokerIncidents> {
    const group = this.#group;
    const fetch = (call: PollCall) => fetchIncidents(this.#screen, group, call);
    return this.#screen.read(`incidents ${group?.noun} ${group?.name}`, fetch, { everyMs });
  }

  #title(): Line {
    const missing = this.#read().value?.missingPartitions;
    const title = span(this.#group ? `Incidents of ${this.#group.name}` : 'Incidents', 'title');
    const gap =
      missing && span(`  ${commaCountText(missing, 'partition')} did not respond`, 'warn');
    return gap ? [title, gap] : [title];
  }

  #goThere({ group }: BrokerIncident): ScreenAction {
    const { noun, name } = groupNameOf(group);
    const run = () => showResource(this.#screen, noun, name);
    return { key: 'open', label: 'go there', inFooter: true, run };
  }
}
