// The details of an incident: its fact, culprit and action, then evidence, an example and a curve.

import { describeTrait } from '../../../broker/core/diagnosis/traits/trait-text.ts';
import { commandLines, withoutPermission } from '../../../proto/shared/diagnosis/advice.ts';
import type { Advice } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { queueRowOf } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { groupCount } from '../../../proto/shared/diagnosis/incidents/affected-groups.ts';
import { incidentGroupsOf } from '../../../proto/shared/diagnosis/incidents/current-incidents.ts';
import type { AffectedGroup, BrokerCause } from '../../client/client.ts';
import { groupNameOf } from '../../operations/diagnosis/add-findings-to-cause.ts';
import {
  causesInGroup,
  headlineOf,
  scopeText,
} from '../../operations/diagnosis/current-incidents.ts';
import type { Culprit } from '../../operations/diagnosis/incident-report.ts';
import { shortDurationText, thousandsText, timeOfDayText } from '../../text/number-text.ts';
import { findingAgeText } from '../../text/past-incident-text.ts';
import { advisedCommand } from '../../text/suggested-commands.ts';
import type { PollCall } from '../data-poller.ts';
import { keysOf } from '../key-bindings.ts';
import { groupClient, toMessage, withDecoding } from '../messages/message-model.ts';
import { summaryLine } from '../messages/payload-rendering.ts';
import type { ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import type { Box, Size } from '../terminal/areas-and-borders.ts';
import { type Chart, chartLines, sparkLine } from '../terminal/charts.ts';
import { keyLabel } from '../terminal/input-events.ts';
import { type Line, lineWidth, paragraph, paragraphWith, span } from '../terminal/styled-line.ts';
import { textWidth } from '../terminal/text-width.ts';
import type { StyleToken } from '../terminal/theme.ts';
import { dataSafetyOf } from '../views/cluster/data-safety-text.ts';
import { readChart } from '../views/queues/chart-pane.ts';
import { adviceText } from './advice-text.ts';
import { incidentRepairs, openIncidentAction, readIncidentReport } from './incident-actions.ts';
import { isClusterCause } from './poll-current-incidents.ts';
import type { IncidentRow } from './stable-incident-rows.ts';
import { incidentStyle } from './verdict-style.ts';

/** Rows that belong together. In a small pane, the parts with the lowest `need` get the rows. */
interface Part {
  readonly need: number;
  readonly lines: readonly Line[];
}

interface Surroundings {
  /** Whether the incidents have the focus. Only then do the details name their keys. */
  readonly hasFocus: boolean;
  /** The text of the incident's row in the list above the details. It may be cut. */
  readonly listed?: string;
  /** The list's actions that the border offers too. */
  readonly steps?: readonly ScreenAction[];
}

/** The space on the border for the cursor, the sign and the incident's age. */
const headingMargin = 15;
/** The spare rows from which the curve is a chart, and no longer one row. */
const chartRowsMin = 6;
/** The interval at which the example is read. That of an error needs a search. */
const exampleEveryMs = 10_000;

/** The needs of the parts. Home makes space for those of a single incident up to `facts`. */
const needs = { action: 0, culprit: 1, facts: 2, evidence: 3, curve: 4, example: 5, age: 6 };

/** The rows that an incident needs at a width: for its explanation, and for all with the curve. */
export function detailRows(screen: Screen, row: IncidentRow, width: number) {
  const parts = partsOf(screen, row, width, { hasFocus: true });
  const rowsOf = (some: readonly Part[]) => some.flatMap(({ lines }) => lines).length;
  return {
    least: rowsOf(parts.filter(({ need }) => need <= needs.facts)),
    all: rowsOf(parts) + (row.group ? 1 : 0),
  };
}

/** Draws the details of an incident. */
export function incidentDetailsBox(
  screen: Screen,
  row: IncidentRow,
  size: Size,
  around: Surroundings,
): Box {
  const { group } = row;
  const { sign, token } = incidentStyle(row);
  const { title, scope } = headingOf(screen, row, size.width, around);

  const chart = group && readChart(screen, undefined, group);
  const series = chart?.series.filter(({ name }) => name === measureOf(row.causes[0]!));
  // The sentence above the curve counts the messages already.
  const waitingText = group?.messages === undefined ? undefined : '';
  const curve = chart && { ...chart, series: series!, waitingText };

  const parts = partsOf(screen, row, size.width, around);
  const heading = [span(`${sign} `, token), span(title, 'title'), span(scope && `  ${scope}`)];
  return {
    title: [
      ...heading,
      span(sinceLabel(screen, row, size.width - lineWidth(heading) - 4), 'muted'),
    ],
    lines: arranged(parts, curve, groupCount(row) > 1 ? group!.name : '', size),
    foot: around.hasFocus
      ? keysLine(screen, row, around.steps ?? [], size.width - 2)
      : [span('0', 'key'), span(' goes to the incidents', 'muted')],
  };
}

/** The words on the pane's border. `below` has those that fit neither there nor in the list. */
function headingOf(screen: Screen, row: IncidentRow, width: number, { listed }: Surroundings) {
  const fits = (text: string) => textWidth(text) + headingMargin <= width;
  const words = headlineOf({ title: row.title, summary: readIncidentReport(screen, row).summary });
  const headline = listed?.includes(words) ? '' : words;
  const scope = scopeText(row);
  if (headline && fits(`${headline}  ${scope}`)) {
    return { title: headline, scope, below: '' };
  }

  const subject = groupCount(row) === 1 ? `${row.group!.kind} ${scope}` : scope;
  if (headline && fits(headline)) {
    return { title: headline, scope: '', below: subject };
  }
  return subject && fits(subject)
    ? { title: subject, scope: '', below: headline }
    : { title: 'Incident', scope: '', below: [subject, headline].filter(Boolean).join(': ') };
}

function partsOf(screen: Screen, row: IncidentRow, width: number, around: Surroundings): Part[] {
  const part = (need: number, text: string | undefined, token?: StyleToken): Part => ({
    need,
    lines: text ? paragraph(text, width, token) : [],
  });
  const { group } = row;
  const lead = causesInGroup(row, group)[0]!;
  const { fact, culprits, advice, otherFacts, evidence, examinedAt } = readIncidentReport(
    screen,
    row,
  );

  const [main = [], ...others] = advice.map((one) => wayOut(screen, row, one, around));
  const [action, ...more] = main;
  const otherActions = others.flatMap(([first]) => (first === action ? [] : first!));
  return [
    part(needs.culprit, headingOf(screen, row, width, around).below, 'title'),
    part(needs.culprit, fact),
    ...culprits.map((one) => ({ need: needs.culprit, lines: culpritLines(one, width) })),
    { need: needs.action, lines: action ? actionLines(action, width) : [] },
    { need: needs.culprit, lines: safetyLines(screen, lead, width) },
    part(needs.facts, otherFacts.join(' '), 'muted'),
    ...[...more, ...otherActions, ...evidence].map((text) => part(needs.evidence, text, 'muted')),
    part(needs.evidence, otherGroupsText(row), 'muted'),
    {
      need: needs.example,
      lines: group ? exampleLines(screen, lead, lead.affected[0]!, width) : [],
    },
    part(needs.age, findingAgeText(examinedAt, screen.connection.now()), 'muted'),
  ];
}

/**
 * The action of an advice, and then its further sentences. The action begins with its key if that
 * works here, or else with its command.
 */
function wayOut(screen: Screen, row: IncidentRow, advice: Advice, { hasFocus }: Surroundings) {
  const { key, repair, more } = advice;
  const needsPermission = repair !== undefined || typeof key?.[0] === 'string';
  if (needsPermission && row.group?.mayChange === false) {
    return commandLines(withoutPermission(advice), undefined);
  }

  const action = incidentRepairs(screen, row).find((one) => one.key === key?.[0]);
  if (hasFocus && action !== undefined && screen.refusalOf(action) === undefined) {
    return more ? [adviceText(advice), more] : [adviceText(advice)];
  }
  return commandLines(advice, repair && advisedCommand(screen.connection.target, repair.command));
}

/** Wraps an action, and gives the key at its start the colour of keys. */
function actionLines(action: string, width: number): Line[] {
  const key = /^\S(?= )/.exec(action)?.[0];
  return paragraphWith(action, width, key).map((line) =>
    line.map((part) => (part.token ? span(part.text, 'key') : part)),
  );
}

/** Wraps a culprit's sentence, and stresses the words that name it, such as `customer Megacorp`. */
const culpritLines = ({ sentence, search, name }: Culprit, width: number): Line[] =>
  paragraphWith(sentence, width, search === undefined ? name : describeTrait(search).object);

/** The start of an incident for the border, as precise as the width allows. */
function sinceLabel({ connection }: Screen, { since }: IncidentRow, width: number): string {
  if (since === undefined) {
    return '';
  }

  const start = `  since ${timeOfDayText(Date.parse(since))}`;
  const age = shortDurationText(connection.now() - Date.parse(since));
  const whole = `${start}, ${age} ago`;
  return whole.length <= width ? whole : `  for ${age}`;
}

/** Arranges the parts above the curve of the queue `name`, which gets the rows that they leave. */
function arranged(
  parts: readonly Part[],
  curve: Chart | undefined,
  name: string,
  { width, height }: Size,
): Line[] {
  const text = fitted(parts, height);
  const spareRows = height - text.length;
  if (curve === undefined) {
    return text;
  }
  if (spareRows < chartRowsMin) {
    return fitted([...parts, { need: needs.curve, lines: [sparkRow(curve, width)] }], height);
  }

  // The name of the queue takes the row of the markers.
  const chart = chartLines({ ...curve, markers: [] }, { width, height: spareRows });
  return [...text, [span(` ${name}`, 'muted')], ...chart.slice(1)];
}

const measureOf = ({ kind }: BrokerCause): string => (kind === 'error' ? 'failed' : 'backlog');

const sparkRow = (curve: Chart, width: number): Line => [span(' '), ...sparkLine(curve, width - 4)];

const withEllipsis = (lines: readonly Line[]): Line[] =>
  lines.map((line) => (line === lines.at(-1) ? [...line, span('…')] : line));

/** Gives the rows to the parts that need them most, and keeps the order of the parts. */
function fitted(parts: readonly Part[], height: number): Line[] {
  const rows = new Map<Part, readonly Line[]>();
  let left = height;
  for (const part of parts.toSorted((a, b) => a.need - b.need)) {
    // Half a sentence is worth its rows only in the first parts.
    const start = part.need <= needs.culprit ? part.lines.slice(0, left) : [];
    rows.set(part, part.lines.length <= left ? part.lines : withEllipsis(start));
    left -= rows.get(part)!.length;
  }
  return parts.flatMap((part) => rows.get(part)!);
}

/** Whether the data is safe, for a cause that lies in the cluster. */
function safetyLines({ connection }: Screen, cause: BrokerCause, width: number): Line[] {
  const { value, error } = connection.cluster();
  if (!isClusterCause(cause) || value === undefined || error !== undefined) {
    return [];
  }
  const { text, token } = dataSafetyOf(value);
  return paragraph(text, width, token);
}

/** The names of an incident's other queues and subscriptions, unless its scope has them. */
function otherGroupsText(row: IncidentRow): string | undefined {
  const names = incidentGroupsOf(row).flatMap((group) => (group === row.group ? [] : group.name));
  if (names.every((name) => scopeText(row).split(', ').includes(name))) {
    return undefined;
  }

  const more = groupCount(row) - names.length - 1;
  return `Also in ${names.sort().join(', ')}${more > 0 ? ` and ${thousandsText(more)} more` : ''}.`;
}

/** One message of the cause, if the user may read it. */
function exampleLines(
  screen: Screen,
  { id, kind }: BrokerCause,
  worst: AffectedGroup,
  width: number,
): Line[] {
  const query =
    kind === 'error'
      ? ({ state: worst.retrying ? 'retrying' : 'dead', search: `cause:${id}` } as const)
      : ({ state: queueRowOf(kind)?.example ?? 'ready' } as const);
  const fetch = async (call: PollCall) =>
    (
      await groupClient(screen, groupNameOf(worst)).browse({ ...query, limit: 1 }, call)
    ).messages.map((json) => withDecoding(screen, toMessage(json), worst.name));
  const options = { delayMs: 60, everyMs: exampleEveryMs };
  const [message] =
    screen.read(`example ${id} ${worst.kind} ${worst.name} ${query.state}`, fetch, options).value ??
    [];
  const start = [span(` ${message?.id}  `, 'muted')];
  return message ? [[...start, ...summaryLine(message, width - lineWidth(start) - 1)]] : [];
}

/** The keys that work on the incident now, as many as fit. */
function keysLine(
  screen: Screen,
  row: IncidentRow,
  steps: readonly ScreenAction[],
  width: number,
): Line {
  const actions = [...incidentRepairs(screen, row), ...steps, openIncidentAction(screen, row)];
  const items = actions
    .filter((action) => screen.refusalOf(action) === undefined)
    .map(({ key, label }, index) => [
      span(`${index > 0 ? '  ' : ''}${keyLabel(keysOf(key)[0]!)}`, 'key'),
      span(` ${label}`),
    ]);
  while (items.length > 1 && lineWidth(items.flat()) > width) {
    items.pop();
  }
  return items.flat();
}
