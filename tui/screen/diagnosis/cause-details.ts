// The details of a cause: its counts, findings and advice, an example, and its curve.

import { traitWords } from '../../../broker/core/diagnosis/trait-words.ts';
import { causeIdOf } from '../../../proto/diagnosis/error-pattern.ts';
import { rowOf } from '../../../proto/diagnosis/verdict.ts';
import { deadLetterWords, errorWords } from '../../../proto/diagnosis/words.ts';
import type { AffectedGroup, BrokerCause } from '../../client/client.ts';
import { groupsText } from '../../operations/broker-causes.ts';
import { type Examined, groupNameOf } from '../../operations/examine-group.ts';
import { findingAgeText } from '../../text/incident-text.ts';
import { counted, shortDurationText, thousandsText, timeOfDayText } from '../../text/numbers.ts';
import { keysOf } from '../keys.ts';
import { groupClient, toMessage, withDecoding } from '../messages/message.ts';
import { summaryLine } from '../messages/payload.ts';
import type { PollCall } from '../polls.ts';
import type { Screen } from '../screen.ts';
import type { Box, Size } from '../terminal/box.ts';
import { type Chart, chartLines, sparkLine } from '../terminal/charts.ts';
import { keyLabel } from '../terminal/input.ts';
import { type Line, lineWidth, paragraph, paragraphWith, span } from '../terminal/line.ts';
import { textWidth, truncateText } from '../terminal/text-width.ts';
import { safetyOf } from '../views/cluster/safety.ts';
import { readChart } from '../views/queues/chart-pane.ts';
import { openAction, readExamined, repairsOf } from './cause-actions.ts';
import { isOfCluster, scopeText } from './causes.ts';
import { allowLines, severityLooks } from './verdict.ts';
import { withCapital, withoutTitle } from './without-title.ts';

/** Rows that belong together. In a small pane, the parts with the lowest `need` get the rows. */
interface Part {
  readonly need: number;
  readonly lines: readonly Line[];
}

interface Surroundings {
  /** Whether the causes have the focus. Only then do the details name their keys. */
  readonly hasFocus: boolean;
  /** Whether the list beside the details shows the whole title. */
  readonly isTitleListed?: boolean;
}

/** The height from which the parts stand apart, and the curve is a chart. */
const roomyHeight = 14;
const groupsShown = 3;
const chartRowsMin = 6;
/** The interval of the search for an error's example. Other examples need no search. */
const exampleEveryMs = 10_000;

/** The parts up to this need say what the cause is, and what to do. Home makes room for them. */
const essential = 2;

/** The rows that a cause needs at a width: for its essential parts, and for all with the curve. */
export function detailRows(screen: Screen, cause: BrokerCause, width: number) {
  const parts = partsOf(screen, cause, width, { hasFocus: true });
  const rowsOf = (some: readonly Part[]) => some.flatMap(({ lines }) => lines).length;
  return {
    least: rowsOf(parts.filter(({ need }) => need <= essential)),
    all: rowsOf(parts) + (cause.affected.length > 0 ? 1 : 0),
  };
}

/** Draws the details of a cause. */
export function detailsBox(
  screen: Screen,
  cause: BrokerCause,
  size: Size,
  { hasFocus, isTitleListed = false }: Surroundings,
): Box {
  const { sign, token } = severityLooks[cause.severity];
  const [worst] = cause.affected;
  const chart = worst && readChart(screen, undefined, worst);
  const series = chart?.series.filter(({ name }) =>
    isCharted(name, cause, size.height >= roomyHeight),
  );
  // The sentence above the curve counts the messages already.
  const waitingText = worst?.messages === undefined ? undefined : '';
  const curve = chart && { ...chart, series: series!, waitingText };
  const { title, scope } = headingOf(cause, size.width, isTitleListed);
  const parts = partsOf(screen, cause, size.width, { hasFocus, isTitleListed });

  return {
    title: [span(`${sign} `, token), span(title, 'title'), span(scope && `  ${scope}`)],
    lines: arranged(parts, curve, cause.affected.length > 1 ? worst!.name : '', size),
    foot: hasFocus
      ? keysLine(screen, cause, size.width - 2)
      : [span('0', 'key'), span(' goes to the causes', 'muted')],
  };
}

/** The words on the pane's border. The text below has the title or the scope that does not fit. */
function headingOf(cause: BrokerCause, width: number, isTitleListed: boolean) {
  const fits = (text: string) => textWidth(text) + 6 <= width;
  const isTitleCut = !isTitleListed && !fits(cause.title);
  const title = isTitleListed || isTitleCut ? 'Cause' : cause.title;
  const scope = scopeText(cause);
  return { title, isTitleCut, scope: fits(`${title}  ${scope}`) ? scope : '' };
}

function partsOf(
  screen: Screen,
  listed: BrokerCause,
  width: number,
  { hasFocus, isTitleListed = false }: Surroundings,
): Part[] {
  const { isTitleCut, scope } = headingOf(listed, width, isTitleListed);
  const { cause, worst: examined } = readExamined(screen, listed);
  const [worst] = cause.affected;
  const isError = cause.kind === 'error';
  const isOwn = ({ error }: { error: string }) =>
    causeIdOf(error) === cause.id || errorWords(error) === cause.title;
  const firstError = isError && readChart(screen, undefined, worst!)?.errors.find(isOwn)?.firstAt;
  const since = firstError || examined?.since;
  const where = cause.queues + cause.subscriptions > 1 ? `In ${worst!.name}: ` : '';
  const findings = examined?.findings.flatMap((sentence) =>
    paragraphWith(where + sentence, width, culpritIn(sentence, examined)),
  );
  const age = findingAgeText(examined?.examinedAt, screen.connection.now());
  const measured = cause.details ? paragraph(cause.details.join(' '), width) : [];
  const start =
    since && `Since ${timeOfDayText(Date.parse(since))}, ${agoText(screen, since)} ago.`;
  const totals = summaryText(cause, scope === '');
  const summary = paragraph([totals, start].filter(Boolean).join(' '), width);
  return [
    { need: 2, lines: isTitleCut ? paragraph(cause.title, width) : [] },
    { need: 0, lines: measured },
    { need: 0, lines: summary },
    { need: 2, lines: safetyLines(screen, cause, width) },
    { need: 0, lines: findings ?? [] },
    { need: 2, lines: age ? paragraph(age, width, 'muted') : [] },
    { need: isError ? 6 : 3, lines: groupLines(cause, width) },
    { need: 1, lines: worst ? adviceLines(cause, examined, width) : [] },
    { need: 2, lines: worst?.mayChange ? allowLines(examined?.advice ?? [], width, hasFocus) : [] },
    { need: 5, lines: worst ? exampleLines(screen, cause, worst, width) : [] },
  ];
}

/** The words that name the culprit in a finding, such as `customer Megacorp`. */
function culpritIn(sentence: string, { compared }: Examined): string | undefined {
  const { search, name } = compared.find((finding) => finding.sentence === sentence) ?? {};
  return search === undefined ? name : traitWords(search).object;
}

const agoText = ({ connection }: Screen, since: string): string =>
  shortDurationText(connection.now() - Date.parse(since));

/**
 * Arranges the parts above the curve of the queue `name`. A small pane has one row for the curve.
 */
function arranged(
  parts: readonly Part[],
  curve: Chart | undefined,
  name: string,
  { width, height }: Size,
): Line[] {
  const spaced = parts.map(({ need, lines }) => ({
    need,
    lines: lines.length > 0 ? [...lines, []] : [],
  }));
  const textRows = curve ? height - chartRowsMin : height;
  const essentialLines = spaced
    .filter(({ need }) => need <= essential)
    .flatMap(({ lines }) => lines);
  if (height < roomyHeight || essentialLines.length > textRows) {
    return fitted([...parts, { need: 4, lines: curve ? [sparkRow(curve, width)] : [] }], height);
  }
  const text = fitted(spaced, textRows);
  if (curve === undefined) {
    return text;
  }
  const chart = chartLines({ ...curve, marks: [] }, { width, height: height - text.length });
  // The name of the queue takes the row of the marks.
  return [...text, [span(` ${name}`, 'muted')], ...chart.slice(1)];
}

const isCharted = (measure: string, { kind }: BrokerCause, isRoomy: boolean): boolean =>
  kind === 'error'
    ? measure === 'failed' || (isRoomy && measure === 'done')
    : measure === 'backlog';

const sparkRow = (curve: Chart, width: number): Line => [span(' '), ...sparkLine(curve, width - 4)];

/** Gives the rows to the parts that need them most, and keeps the order of the parts. */
function fitted(parts: readonly Part[], height: number): Line[] {
  const rows = new Map<Part, readonly Line[]>();
  let left = height;
  for (const part of parts.toSorted((a, b) => a.need - b.need)) {
    // Half a sentence is worth its rows only in the first parts.
    rows.set(
      part,
      part.lines.length <= left || part.need <= essential ? part.lines.slice(0, left) : [],
    );
    left -= rows.get(part)!.length;
  }
  return parts.flatMap((part) => rows.get(part)!);
}

/** The totals of a cause. One without queues has its advice in their place. */
function summaryText(cause: BrokerCause, needsScope: boolean): string {
  const { queues, subscriptions, messages, affected } = cause;
  const [worst] = affected;
  if (worst === undefined) {
    return cause.advice;
  }

  const isMany = queues + subscriptions > 1;
  const amounts =
    cause.kind === 'error'
      ? errorAmounts(cause, isMany)
      : [
          isMany
            ? messages && counted(messages, 'message')
            : withoutTitle(worst.sentence, cause.title).replace(/\.$/, ''),
        ];
  const counts =
    amounts.filter(Boolean).join(', ') ||
    (cause.kind === 'error' && 'recent attempts failed, but no message is waiting for a retry');
  const scope = isMany ? groupsText(queues, subscriptions) : worst.name;
  const text = [needsScope && scope, counts].filter(Boolean).join(': ');
  return text && `${withCapital(text)}.`;
}

/** The messages of an error in each state. A state without messages has no text. */
function errorAmounts(cause: BrokerCause, isMany: boolean) {
  const { retrying = 0, lastAttempt, dead = 0, messages = 0, affected } = cause;
  const about = cause.estimated ? 'about ' : '';
  const moved = messages - retrying - dead;
  return [
    retrying && `${about}${thousandsText(retrying)} waiting for a retry`,
    lastAttempt && `${about}${thousandsText(lastAttempt)} on the last attempt`,
    dead && `${about}${deadLetterWords(dead)}`,
    moved > 0 &&
      `${about}${deadLetterWords(moved, isMany ? 'other queues' : affected[0]?.movedTo)}`,
  ];
}

/** Whether the data is safe, for a cause that lies in the cluster. */
function safetyLines({ connection }: Screen, cause: BrokerCause, width: number): Line[] {
  const { value, error } = connection.cluster();
  if (!isOfCluster(cause) || value === undefined || error !== undefined) {
    return [];
  }
  const { text, token } = safetyOf(value);
  return paragraph(text, width, token);
}

/** The worst queues and subscriptions of a cause that has several. */
function groupLines(
  { title, queues, subscriptions, affected: listed }: BrokerCause,
  width: number,
): Line[] {
  const affected = listed.slice(0, groupsShown);
  const more = queues + subscriptions - affected.length;
  if (affected.length < 2) {
    return [];
  }
  const lines = affected.map(({ name, sentence }) => [
    span(` ${name}  `, 'accent'),
    span(truncateText(withoutTitle(sentence, title), Math.max(1, width - name.length - 4))),
  ]);
  return more > 0 ? [...lines, [span(` and ${thousandsText(more)} more`, 'muted')]] : lines;
}

/** The way out: that of the worst queue, once its verdict is known. */
function adviceLines(cause: BrokerCause, examined: Examined | undefined, width: number): Line[] {
  const text = examined?.advice[0]?.text ?? cause.advice;
  return text === '' ? [] : paragraph(text, width);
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
      : ({ state: rowOf(kind)?.example ?? 'ready' } as const);
  const fetch = async (call: PollCall) =>
    (
      await groupClient(screen, groupNameOf(worst)).browse({ ...query, limit: 1 }, call)
    ).messages.map((json) => withDecoding(screen, toMessage(json), worst.name));
  const options = { delayMs: 60, ...(kind === 'error' && { everyMs: exampleEveryMs }) };
  const [message] =
    screen.read(`example ${id} ${worst.kind} ${worst.name} ${query.state}`, fetch, options).value ??
    [];
  const start = [span(` ${message?.id}  `, 'muted')];
  return message ? [[...start, ...summaryLine(message, width - lineWidth(start) - 1)]] : [];
}

/** The keys that work on the cause now, as many as fit. */
function keysLine(screen: Screen, cause: BrokerCause, width: number): Line {
  const actions = [...repairsOf(screen, cause), openAction(screen, cause)];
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
