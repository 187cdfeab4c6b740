// The chart data of a queue, subscription, topic or the whole broker, as its pane shows it.
import {
  type ChartSpan,
  measures,
  spanNames,
  timeMeasures,
} from '../../../../proto/shared/diagnosis/chart-spans.ts';
import type { History, Traffic } from '../../../client/client.ts';
import { hasErrorCode } from '../../../operations/has-error-code.ts';
import { shortNumberText, timeOfDayText } from '../../../text/number-text.ts';
import type { PollCall } from '../../data-poller.ts';
import type { Pane, ScreenAction } from '../../page.ts';
import type { Screen } from '../../screen.ts';
import type { Size } from '../../terminal/areas-and-borders.ts';
import { type Chart, chartLines, lowestCurveRows } from '../../terminal/charts.ts';
import {
  justify,
  type Line,
  lineWidth,
  overlayLine,
  paragraph,
  span,
} from '../../terminal/styled-line.ts';
import type { StyleToken } from '../../terminal/theme.ts';

const chosen = () => ({ span: '2m' as ChartSpan });
const spanWords = { '2m': '2 minutes', '1h': 'hour', '1d': 'day' };

/** Switches all charts to the next longer period. */
export function periodAction(screen: Screen): ScreenAction {
  const state = screen.keep(chosen);
  const next = spanNames[(spanNames.indexOf(state.span) + 1) % spanNames.length]!;
  return {
    key: 'history',
    label: `chart the last ${spanWords[next]}`,
    isInstant: true,
    run: () => void Object.assign(state, { span: next }),
  };
}

/** The periods that H switches between, with the chosen one in brackets. */
export function periodTabs(screen: Screen): Line {
  const tabs = spanNames.map((name) =>
    name === screen.keep(chosen).span ? span(`[${name}]`, 'accent') : span(` ${name} `, 'muted'),
  );
  return [span('H ', 'key'), ...tabs];
}

interface ChartSubject {
  readonly kind: 'queue' | 'subscription' | 'topic';
  readonly name: string;
}

/**
 * Reads the chart and the errors. The seconds of `traffic` stand in if the node has no chart data
 * or refuses it.
 */
export function readChart(
  screen: Screen,
  traffic: Traffic | undefined,
  of?: ChartSubject,
): Chart & Pick<History, 'errors'> & { readonly times: Chart['series'] } {
  const query = { ...screen.keep(chosen) };
  const key = `history ${query.span} ${of?.kind} ${of?.name}`;
  const fetch = async (call: PollCall): Promise<History | null> => {
    const asked = of
      ? screen.client[`${of.kind}s`].history(of.name, query, call)
      : screen.client.history(query, call);
    return asked.then(
      (next) => withEarlier(next, value),
      (error: unknown) => (hasErrorCode(error, 'forbidden') ? null : Promise.reject(error)),
    );
  };
  const { value } = screen.read(key, fetch, {
    delayMs: of ? 60 : 0,
    everyMs: query.span === '2m' ? 1_000 : 5_000,
  });
  const isUnknown = !value?.in.some((count) => count !== null);
  const chartData =
    value && !(isUnknown && query.span === '2m')
      ? value
      : fromTraffic(screen, query.span === '2m' ? traffic : undefined);
  const { stepSeconds, marks, errors } = chartData;
  const from = Date.parse(chartData.from);
  const until = Date.parse(chartData.until);
  const secondsOf = (step: number) =>
    Math.min(stepSeconds, (until - from) / 1000 - step * stepSeconds);
  const series = (of?.kind === 'topic' ? (['in'] as const) : measures).map((name) => ({
    name,
    samples: chartData[name].map((count, step) =>
      count === null || name === 'backlog' ? count : count / secondsOf(step),
    ),
  }));
  const text = ({ name, kind, what }: History['marks'][number]) =>
    of && kind !== 'node' ? what : `${name} ${what}`;
  return {
    from,
    stepSeconds,
    series,
    times: timeMeasures.flatMap((name) =>
      chartData[name] ? [{ name, samples: chartData[name] }] : [],
    ),
    errors,
    markers: marks.map((marker) => ({ at: Date.parse(marker.at), text: text(marker) })),
  };
}

/** Draws a chart, with its waiting time and run time if each curve then has two rows. */
export function timedChartLines(chart: ReturnType<typeof readChart>, size: Size): Line[] {
  const timed = { ...chart, series: [...chart.series, ...chart.times] };
  return chartLines(lowestCurveRows(timed, size) >= 2 ? timed : chart, size);
}

/** A pane with the chart of a queue or topic, for a view that is about something else. */
export const chartPane = (screen: Screen, of: ChartSubject): Pane => ({
  draw: (size) => ({
    title: [
      span(`${of.kind[0]!.toUpperCase()}${of.kind.slice(1)} `, 'title'),
      span(of.name, 'accent'),
    ],
    lines: timedChartLines(readChart(screen, undefined, of), size),
    foot: periodTabs(screen),
  }),
});

function fromTraffic({ connection }: Screen, traffic: Traffic | undefined): History {
  const until = traffic?.until ?? new Date(connection.now()).toISOString();
  const from = new Date(Date.parse(until) - 120_000).toISOString();
  const padded = (counts: Traffic['in'] = []) =>
    Array.from({ length: 120 }, (_, step) => counts.at(step - 120) ?? null);
  const counts = {
    backlog: padded(),
    in: padded(traffic?.in),
    done: padded(traffic?.out),
    failed: padded(),
  };
  return { from, until, stepSeconds: 1, ...counts, marks: [], errors: [], missingPartitions: 0 };
}

/** Keeps the steps that the screen has drawn, if the broker no longer knows them. */
function withEarlier(next: History, earlier: History | null | undefined): History {
  if (!earlier) {
    return next;
  }
  const shift = (Date.parse(next.from) - Date.parse(earlier.from)) / 1000 / next.stepSeconds;
  for (const name of measures) {
    next[name] = next[name].map((count, step) => count ?? earlier[name][step + shift] ?? null);
  }
  return next;
}

/**
 * The failed attempts by cause, each with its first time. A cause that has ended also has its last
 * time. The counts of the others have the colour `token`.
 */
export function errorLines(
  { connection }: Screen,
  errors: History['errors'],
  width: number,
  token: StyleToken = 'plain',
): Line[] {
  return errors.flatMap(({ error, count, firstAt, lastAt }) => {
    const first = Date.parse(firstAt);
    const last = Date.parse(lastAt);
    const isOver = connection.now() - last > 60_000;
    const when = [
      span(
        isOver
          ? `${timeOfDayText(first)} to ${timeOfDayText(last)}`
          : `since ${timeOfDayText(first)}`,
        'muted',
      ),
    ];
    const times = `${shortNumberText(count)}×`;
    const [line = [], ...more] = paragraph(`${times} ${error}`, width).slice(0, 2);
    const rows = [overlayLine(line, 1, [span(times, isOver ? 'plain' : token)]), ...more];
    const end = lineWidth(rows.at(-1)!) + lineWidth(when) + 3 <= width ? rows.pop()! : [];
    return [...rows, justify(end, when, width - 1)];
  });
}
