// Draws the edges and bars of the map, and their labels.

import { errorPhrase } from '../../../../proto/shared/diagnosis/format-text.ts';
import { queueRowOf, type Reason } from '../../../../proto/shared/diagnosis/groups/verdict.ts';
import { unsettledCount } from '../../../operations/unsettled-count.ts';
import { commaCountText, shortNumberText, shortRateText } from '../../../text/number-text.ts';
import { timingText } from '../../../text/schedule-text.ts';
import { reasonStyle, severityStyles, statOrUnknown } from '../../diagnosis/verdict-style.ts';
import { clamp } from '../../terminal/areas-and-borders.ts';
import { type Line, span, type TextSpan } from '../../terminal/styled-line.ts';
import { textWidth, truncateName, truncateText } from '../../terminal/text-width.ts';
import type { StyleToken } from '../../terminal/theme.ts';
import type { ListedGroup } from '../queues/queues-and-subscriptions.ts';
import { type Lane, troublesOf } from './choose-shown-resources.ts';
import type { LaneClients, LaneWorkers } from './producers-and-consumers.ts';

/** The path of messages between two items on the map. */
export interface Edge {
  /** Messages per second. Undefined if the node does not report it. */
  readonly rate: number | undefined;
  /** The colour of the dots. */
  readonly token: StyleToken;
  readonly trouble?: Reason | undefined;
  /** The queue or subscription whose rate it is. */
  readonly group?: ListedGroup;
}

/** Whether a rate is shown as more than 0. */
export const hasTraffic = (rate = 0): boolean => rate >= 0.05;

/**
 * The distance between two dots. It halves as the rate grows, so a new rate adds dots and moves
 * none.
 */
const gapOf = (rate = 0): number => (rate < 1 ? 24 : rate < 5 ? 12 : rate < 25 ? 6 : 3);

export const wireToken = ({ trouble }: Edge): StyleToken =>
  trouble ? reasonStyle(trouble).token : 'border';

/**
 * Draws an edge that ends in an arrow. Its dots move one column to the right when `phase` grows by
 * one.
 */
export function edgeLine({ rate, token, trouble }: Edge, width: number, phase: number): Line {
  const troubleToken = trouble && reasonStyle(trouble).token;
  const isFailure = trouble && reasonStyle(trouble).sign === severityStyles.failure.sign;
  const stroke = isFailure ? '━' : hasTraffic(rate) || rate === undefined ? '─' : '╌';
  const gap = gapOf(rate);
  // The busiest edges have one colour throughout, because Ink is slow with many changes of colour.
  const wire = (length: number) =>
    span(stroke.repeat(length), troubleToken ?? (gap < 6 ? token : 'border'));
  const line: TextSpan[] = [];
  let drawn = 0;
  for (let at = phase % gap; hasTraffic(rate) && at < width - 1; at += gap) {
    line.push(wire(at - drawn), span('●', troubleToken ?? token));
    drawn = at + 1;
  }
  return [
    ...line,
    wire(width - 1 - drawn),
    span('▶', troubleToken ?? (hasTraffic(rate) ? token : 'border')),
  ];
}

export function rateLabel({ rate, token, group }: Edge): TextSpan {
  if (rate === undefined) {
    return span('');
  }
  return span(statOrUnknown(group, `${shortRateText(rate)}/s`), hasTraffic(rate) ? token : 'muted');
}

/**
 * The backlog at which the bar of a queue without a limit is full. Each tenfold backlog fills a
 * quarter more.
 */
const fullBacklog = 10_000;

/** Draws the backlog as a bar and a count. */
export function backlogLine(group: ListedGroup, width: number, token: StyleToken): Line {
  const waiting = unsettledCount(group);
  const limit = group.options.maxLength * ('filter' in group ? group.partitions.length : 1);
  const share = limit > 0 ? waiting / limit : Math.log(1 + waiting) / Math.log(fullBacklog);
  const word = width >= 19 ? ' backlog' : '';
  const cells = Math.max(0, width - word.length - 5);
  const filled = clamp(Math.round(share * cells), Math.min(waiting, cells, 1), cells);
  return [
    span('■'.repeat(filled), token),
    span('·'.repeat(cells - filled), 'muted'),
    span(
      statOrUnknown(group, shortNumberText(waiting)).padStart(5),
      waiting > 0 ? 'plain' : 'muted',
    ),
    span(word, 'muted'),
  ];
}

/**
 * The worst trouble of each edge of a lane. `worst` leaves out dead letters, because their branch
 * names them.
 */
export function troublesByEdge(lane: Lane) {
  const troubles = troublesOf(lane);
  const onEdge = (edge: string | undefined) =>
    troubles.find(({ cause }) => queueRowOf(cause)?.edge === edge);
  return {
    worst: troubles.find(({ cause }) => cause !== 'dead_letters'),
    in: onEdge('in'),
    out: onEdge(undefined),
    dead: onEdge('dead'),
  };
}

/** The first text that fits. If none does, the last one is cut. */
const fitting = (texts: readonly string[], width: number): string =>
  truncateText(texts.find((text) => textWidth(text) <= width) ?? texts.at(-1)!, width);

/** The error of a trouble. Without one, the node's sentence, or its first words. */
export function troubleLabel(reason: Reason, width: number, explains: boolean): TextSpan {
  const { sign, token } = reasonStyle(reason);
  if (!explains) {
    return span(sign, token);
  }

  const { facts, sentence } = reason;
  const starts = [/\.$/, /, .*/s, /[:,] .*/s].map((end) => sentence.replace(end, ''));
  const texts = facts.error && !facts.errorPercent ? [errorPhrase(String(facts.error))] : starts;
  return span(`${sign} ${fitting(texts, width - 2)}`, token);
}

/**
 * The words for the known senders of a lane. `known` is empty if there are none. `kind` is a
 * shorter word for it.
 */
export function sendersOf({ schedules, devices }: LaneClients): {
  known: string;
  kind: string;
  details: string;
} {
  const [schedule] = schedules;
  if (!schedule) {
    return {
      known: devices.length > 0 ? 'devices' : '',
      kind: 'devices',
      details: devices.join(', '),
    };
  }
  if (schedules.length > 1) {
    return { known: commaCountText(schedules.length, 'schedule'), kind: 'schedule', details: '' };
  }
  const state = schedule.paused ? 'paused' : schedule.stopped && 'stopped';
  return { known: schedule.name, kind: 'schedule', details: state || timingText(schedule) };
}

export const webhookText = (url: string): string => `webhook ${URL.parse(url)?.hostname ?? ''}`;

/**
 * The names of senders or workers: all, or the first with the number of the others, or only their
 * number.
 */
export function namesText(names: readonly string[], noun: string, width: number): string {
  const [first] = names;
  if (first === undefined) {
    return `${noun}s`;
  }
  if (names.length === 1) {
    return truncateName(first, width);
  }
  return fitting(
    [
      names.join(', '),
      `${first} +${names.length - 1}`,
      commaCountText(names.length, noun),
      `${noun}s`,
    ],
    width,
  );
}

/**
 * The receivers of a queue or subscription. Without their names, a worker that polls is not counted
 * between its calls.
 */
export function receiverLabel(
  group: ListedGroup,
  { names, unhealthy }: LaneWorkers,
  width: number,
): TextSpan {
  const { options, consumers, rates } = group;
  if (options.webhook) {
    return span(fitting([webhookText(options.webhook), 'webhook'], width));
  }
  if (unhealthy) {
    const { sign, token } = reasonStyle(unhealthy.reason);
    return span(`${sign} ${truncateName(unhealthy.name, width - 2)}`, token);
  }
  if (names.length > 0) {
    return span(namesText(names, 'consumer', width));
  }
  if (consumers > 0) {
    return span(fitting([commaCountText(consumers, 'consumer'), 'consumers'], width));
  }
  return hasTraffic(rates.outPerSecond)
    ? span('consumers')
    : span(statOrUnknown(group, 'none'), 'muted');
}

export const hasDeadBranch = ({ counts, options }: ListedGroup): boolean =>
  counts.dead > 0 || !!options.deadTo;

/**
 * The dead letters with their latest error, or the queue that they move to. Undefined if there is
 * neither.
 */
export function deadLetterLabel(
  group: ListedGroup,
  trouble: Reason | undefined,
  width: number,
  explains: boolean,
): TextSpan | undefined {
  if (!hasDeadBranch(group)) {
    return undefined;
  }
  const { dead } = group.counts;
  const { deadTo } = group.options;
  const { error, errorPercent, moved = 0 } = trouble?.facts ?? {};
  const all = dead + Number(moved);
  const short = `${shortNumberText(all)} dead`;
  const counts = explains ? [commaCountText(all, 'dead letter'), short] : [short];
  const share = errorPercent ? `, ${errorPercent}%` : '';
  const withError =
    error && explains
      ? counts.map((count) => `${count}${share}: ${errorPhrase(String(error))}`)
      : [];
  const texts =
    all > 0 ? [...withError, ...counts] : [`dead letters to ${deadTo}`, `dead to ${deadTo}`];
  return span(fitting(texts, width), trouble ? reasonStyle(trouble).token : 'muted');
}
