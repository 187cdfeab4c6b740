import type { Listed } from '../../../operations/lists-and-totals.ts';
import type { Screen } from '../../screen.ts';
import { type Box, clamp, type Size } from '../../terminal/box.ts';
import { sparkLine } from '../../terminal/charts.ts';
import { joinFacts, type Line, span, wrapFacts } from '../../terminal/line.ts';
import { truncateName } from '../../terminal/text-width.ts';
import { errorLines, readChart, spanTabs, timedChartLines } from './chart-pane.ts';

/** The details of the selected queue, subscription or topic. */
export interface Details {
  /** The verdict, which comes first at every size. */
  readonly verdict: readonly Line[];
  readonly counts: readonly (readonly [label: string, value: string])[];
  readonly facts: readonly string[];
  /** The table of consumers or subscriptions. It is fetched only if it is shown. */
  table(): readonly Line[];
}

/** Fits the details and the history into a box. The chart takes the rows that are left. */
export function detailsBox(
  screen: Screen,
  row: Listed[keyof Listed],
  details: Details,
  { width, height }: Size,
): Box {
  const { verdict, counts, facts, table } = details;
  const kind = 'filter' in row ? 'subscription' : 'counts' in row ? 'queue' : 'topic';
  const chart = readChart(screen, row.traffic, { kind, name: row.name });
  const title = [span(truncateName(row.name, width - 2), 'accent')];
  const factLines = facts.map((fact) => [span(fact, 'muted')]);
  if (height < 7) {
    const rest = height > verdict.length ? [[span(' '), ...joinFacts(factLines, width - 2)]] : [];
    return { title, lines: [...verdict, ...rest], foot: sparkLine(chart, width - 2) };
  }
  const columns = width < 80 ? 2 : 4;
  const cellWidth = Math.floor(width / columns) - 2;
  const cells = counts.map(([label, value]) => [
    span(` ${label}`, 'muted'),
    span(`${value.padStart(cellWidth - label.length)} `),
  ]);
  const rows = Math.ceil(cells.length / columns);
  const numbers = Array.from({ length: rows }, (_, line) =>
    cells.filter((_, cell) => cell % rows === line).flat(),
  );
  const gap = height < 18 ? [] : [[]];
  const upper = [
    ...verdict,
    ...errorLines(screen, chart.errors.slice(0, height < 30 ? 3 : 5), width),
  ];
  const lower = [...gap, ...numbers, ...wrapFacts(factLines, width), ...gap];
  const others = table();
  const left =
    height -
    upper.length -
    lower.length -
    clamp(others.length, 2, Math.max(6, Math.floor(0.35 * height)));
  const lines = timedChartLines(chart, { width, height: Math.max(left, chart.series.length + 1) });
  return { title, lines: [...upper, ...lines, ...lower, ...others], foot: spanTabs(screen) };
}
