// The four fixed rows of the screen: the top line, the tabs, the status line and the footer.
import { describeError } from '../commands/print/describe-error.ts';
import {
  commaCountText,
  shortDurationText,
  shortNumberText,
  thousandsText,
} from '../text/number-text.ts';
import { type BrokerConnection, errorText, isLoggedOut } from './broker-connection.ts';
import { demoOf } from './demo.ts';
import { type KeyMeaning, keysOf } from './key-bindings.ts';
import { pageActions } from './page-actions.ts';
import type { Screen, ScreenView } from './screen.ts';
import { type BackgroundJob, type StatusMessage, toneSigns } from './status-log-and-jobs.ts';
import { clamp } from './terminal/areas-and-borders.ts';
import { inAndOutSeries, rateLine } from './terminal/charts.ts';
import { keyLabel } from './terminal/input-events.ts';
import { clickable, fitLine, justify, type Line, lineWidth, span } from './terminal/styled-line.ts';
import { truncateName, truncateText, wrapWords } from './terminal/text-width.ts';

/**
 * The user, the context, its health and the rates. When space is short, the address goes first,
 * then the charts.
 */
export function topLine(screen: Screen): Line {
  const { client, connection, options } = screen;
  // The welcome names its own broker, which may be another one.
  if (screen.hidesViews || connection.isLoggedOut) {
    const state = connection.isLoggedOut ? ' ○ not logged in' : '';
    return [span(' chasqui ', 'accent'), span(state, 'muted')];
  }

  const { width } = screen.size;
  const { color, protected: isProtected } = connection.mark;
  const name = whoAndWhere(screen);
  const context = [
    span(' chasqui ', 'accent'),
    color === undefined ? span(name, 'title') : span(` ${name} `, `context-${color}`),
    span(options.isReadOnly ? ' read-only' : isProtected ? ' protected' : '', 'warn'),
  ];
  const { value: totals, error } = connection.totals();
  const series =
    totals === undefined || error !== undefined ? [] : inAndOutSeries(totals, totals.traffic);
  const health = healthLine(connection);
  const short = [...context, ...health];
  const address = client.answeringNode.replace(/^http:\/\//, '');
  // A context that was made from a URL has the address as its name.
  const isInName = name.endsWith(address.replace(/^https:\/\//, ''));
  const long = isInName ? short : [...context, span(` ${address}`, 'muted'), ...health];
  const charts = rateLine(series, width < 100 ? 5 : 8);
  const left = [long, short].find((line) => lineWidth(line) + lineWidth(charts) < width);
  const right = left === undefined ? rateLine(series, 0) : charts;
  return [...fitLine(left ?? short, width - lineWidth(right) - 1), ...right];
}

/**
 * The user and the context, such as `bob@local`. A context that is named after its user stands
 * alone.
 */
function whoAndWhere({ connection }: Screen): string {
  const { contextName } = connection.broker;
  const user = connection.username();
  if (user === undefined || `${contextName}@`.toLowerCase().startsWith(`${user.toLowerCase()}@`)) {
    return truncateName(contextName, 32);
  }
  return `${truncateName(user, 16)}@${truncateName(contextName, 24)}`;
}

function healthLine(connection: BrokerConnection): Line {
  const { value, error } = connection.totals();
  const cluster = connection.cluster();
  const findings = (cluster.error === undefined && cluster.value?.findings) || [];
  const problems = [...new Set(findings.map(({ short }) => short))].join(', ');
  const trouble = findings.some(({ isSevere }) => isSevere)
    ? span(`  ✖ ${problems}`, 'danger')
    : span(problems && `  ! ${problems}`, 'warn');
  if (error === undefined) {
    return [
      value === undefined ? span('  ○ connecting …', 'warn') : span('  ● live', 'ok'),
      trouble,
    ];
  }
  const state = describeError(error).code === 'unreachable' ? 'disconnected' : 'unavailable';
  const age =
    connection.respondedAt === undefined
      ? ''
      : `, data ${shortDurationText(Date.now() - connection.respondedAt)} old`;
  return [span(`  ✖ ${state}`, 'danger'), span(`, retrying${age}`, 'warn'), trouble];
}

function tab(
  screen: Screen,
  view: ScreenView,
  index: number,
  format?: (count: number) => string,
): Line {
  const totals = screen.connection.totals().value;
  const count = totals && view.count?.(totals);
  const name = view.tab ?? view.name;
  const suffix = count && format ? ` (${format(count)})` : '';
  const line =
    view === screen.view
      ? [span(`[${index} ${name}${suffix}]`, 'tab')]
      : [span(` ${index}`, 'key'), span(` ${name}`), span(`${suffix} `, 'muted')];
  return clickable(line, () => screen.show(view.name));
}

/**
 * The tabs. A narrow screen leaves out their counts, and then the tabs that are far from the open
 * one.
 */
export function tabsLine(screen: Screen): Line {
  const { views, size } = screen;
  if (screen.hidesViews) {
    return [];
  }

  const fits = (line: Line) => lineWidth(line) <= size.width;
  const tabs = (format?: (count: number) => string) =>
    views.map((view, index) => tab(screen, view, index, format));
  const whole = [thousandsText, shortNumberText, undefined]
    .map((format) => tabs(format).flat())
    .find(fits);
  if (whole !== undefined) {
    return whole;
  }
  const more = (from: number, to: number): Line => {
    if (from > to) {
      return [];
    }
    const keys = span(from === to ? ` ${from}` : ` ${from}-${to}`, 'key');
    return clickable([keys, span(' more ', 'muted')], () =>
      screen.show(views[from === 0 ? to : from]!.name),
    );
  };
  const plain = tabs();
  const part = (from: number, end: number): Line => [
    ...more(0, from - 1),
    ...plain.slice(from, end).flat(),
    ...more(end, views.length - 1),
  ];
  const open = Math.max(0, views.indexOf(screen.view!));
  // Shows the first tabs, the last tabs, or the tabs up to the open one: the first choice that
  // includes it.
  const candidates = [
    ...views.map((_, cut) => part(0, Math.max(open + 1, views.length - cut))),
    ...views.map((_, cut) => part(Math.min(open, cut), views.length)),
  ];
  return candidates.find(fits) ?? part(open - 1, open + 2);
}

/** The time at which each report about a missing leader was first drawn. */
const leaderlessSince = new WeakMap<StatusMessage, number>();

/**
 * Hides a report about a missing leader when all partitions have one again, and the user had time
 * to read it.
 */
function unlessHealed(
  report: StatusMessage | undefined,
  connection: BrokerConnection,
): StatusMessage | undefined {
  if (!report?.text.includes('has no leader')) {
    return report;
  }
  const since = leaderlessSince.getOrInsert(report, connection.now());
  const isHealed = connection.cluster().value?.partitions.every(({ leader }) => leader !== '');
  return isHealed && connection.now() - since > 3_000 ? undefined : report;
}

/**
 * The most urgent message. A long one takes up to three rows, and an error up to five, because its
 * end often names the way out.
 */
export function statusLines(screen: Screen, waiting: number | undefined): Line[] {
  const { activity, connection } = screen;
  const { width } = screen.size;
  const { error } = connection.totals();
  const isOutageShown = error !== undefined && !isLoggedOut(error) && !screen.hidesViews;
  const job = activity.undoable ?? activity.running;
  const typed = waiting ? ` ${commaCountText(waiting, 'key')} typed ahead.` : '';
  const reports: (StatusMessage | undefined | false)[] = [
    waiting !== undefined && { tone: 'busy', text: `Waiting for the node.${typed} Esc cancels.` },
    activity.undoable === undefined || activity.feedback?.tone !== 'ok'
      ? unlessHealed(activity.feedback, connection)
      : undefined,
    job && { tone: job.dueAt ? 'note' : 'busy', text: truncateText(jobText(job), width - 4) },
    unlessHealed(activity.notice, connection),
    isOutageShown && { tone: 'error', text: errorText(error) },
  ];
  const report = reports.find((each) => !!each);
  const isFree = reports.every(
    (each) => !each || (each === activity.feedback && activity.isSuccessRead),
  );
  const story = isFree && screen.keep(demoOf).lines(width);
  if (story) {
    return story;
  }
  if (report === undefined) {
    return [[span(` ${screen.startNotice ?? ''}`, 'muted')]];
  }
  screen.startNotice = undefined;
  const [sign, token] = toneSigns[report.tone];
  const rowsMax = report.tone === 'error' ? 5 : 3;
  const lines = wrapWords(report.text.slice(0, rowsMax * width), width - 4)
    .slice(0, rowsMax)
    .map((text, row) => [span(` ${row === 0 ? sign : ' '} ${text}`, token)]);
  return [
    ...lines.slice(0, -1),
    justify(lines.at(-1)!, [span(report.command?.slice(0, width) ?? '', 'muted')], width - 1),
  ];
}

function jobText({ command, dueAt, progress }: BackgroundJob): string {
  if (dueAt !== undefined) {
    return `In ${Math.max(1, Math.ceil((dueAt - Date.now()) / 1000))} s, unless you press u: ${command}`;
  }
  if (!progress?.total) {
    return `Running: ${command}`;
  }
  const bar = '█'
    .repeat(clamp(Math.round((10 * progress.done) / progress.total), 0, 10))
    .padEnd(10, '░');
  return `${bar} ${thousandsText(progress.done)} of ${thousandsText(progress.total)}. Esc stops: ${command}`;
}

/** The keys that end the footer and always fit. */
const lastKeys: readonly KeyMeaning[] = ['undo', 'back', 'help', 'quit'];
/** The keys that most lists have. They come after the page's keys. */
const commonKeys: readonly KeyMeaning[] = ['feed', 'search', 'palette', 'copy', ...lastKeys];
const footerKeysMax = 8;
/** The columns that a label leaves to its own key and to the last keys. */
const besideLabel = 36;

/** The most useful keys that work now: at most eight, and as many as fit. */
export function footerLine(screen: Screen, press: (key: string) => void): Line {
  const { width } = screen.size;
  const working = pageActions(screen).filter(
    (action) => action.key !== undefined && screen.refusalOf(action) === undefined,
  );
  // A received message comes first, because its lease runs out.
  const footerKeys: readonly KeyMeaning[] = ['ack', ...(screen.page.footerKeys ?? [])];
  const rank = (key: KeyMeaning) =>
    footerKeys.includes(key)
      ? footerKeys.indexOf(key)
      : footerKeys.length + 1 + commonKeys.indexOf(key);
  const items = working
    .filter((action) => action.inFooter || footerKeys.includes(action.key!))
    .filter((action) => working.find(({ key }) => key === action.key) === action)
    .sort((a, b) => rank(a.key!) - rank(b.key!))
    .map(({ key, label }) => {
      const name = keysOf(key)[0]!;
      const text = truncateText(label, width - besideLabel);
      return {
        isKept: lastKeys.includes(key!),
        line: clickable([span(` ${keyLabel(name)}`, 'key'), span(` ${text} `)], () => press(name)),
      };
    });

  while (items.length > footerKeysMax || lineWidth(items.flatMap(({ line }) => line)) > width) {
    items.splice(
      items.findLastIndex(({ isKept }) => !isKept),
      1,
    );
  }
  return items.flatMap(({ line }) => line);
}
