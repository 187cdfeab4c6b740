import type { OptionTable } from '../../../../proto/option-spec.ts';
import type { Cluster } from '../../../client/client.ts';
import {
  partitionsOf,
  placementText,
  placementTexts,
} from '../../../operations/cluster/replica-placement-text.ts';
import type { ListedByNoun } from '../../../operations/fetch-resource-overview.ts';
import { optionDetails, type ValuesByName } from '../../../text/format-option-values.ts';
import { countToken } from '../../diagnosis/verdict-style.ts';
import type { Screen } from '../../screen.ts';
import { type Box, clamp, type Size } from '../../terminal/areas-and-borders.ts';
import { sparkLine } from '../../terminal/charts.ts';
import { hangingIndent } from '../../terminal/labelled-values.ts';
import { joinFacts, type Line, paragraph, span, wrapFacts } from '../../terminal/styled-line.ts';
import { truncateName } from '../../terminal/text-width.ts';
import { isStandalone } from '../cluster/classify-partition-health.ts';
import { errorLines, periodTabs, readChart, timedChartLines } from './chart-pane.ts';

/** The details of the selected queue, subscription or topic. */
export interface ResourceDetails {
  /** The verdict, which comes first at every size. */
  readonly verdict: readonly Line[];
  readonly counts: readonly (readonly [label: string, value: string])[];
  readonly facts: readonly string[];
  /** The table of consumers or subscriptions. It is fetched only if it is shown. */
  table(): readonly Line[];
}

/** Whether the broker is known to be a cluster. Partitions and leaders matter only there. */
export function isCluster({ connection }: Screen): boolean {
  const { value } = connection.cluster();
  return value !== undefined && !isStandalone(value);
}

/** The options that differ from their defaults. The form of `O` has all of them. */
export function changedOptionFacts(table: OptionTable, values: ValuesByName): string[] {
  const changed = Object.entries(table).filter(([name, spec]) => values[name] !== spec.default);
  return optionDetails(Object.fromEntries(changed), values).map((detail) => detail.join(' '));
}

/** Fits the details and the history into a box. The chart takes the rows that are left. */
export function resourceDetailsBox(
  screen: Screen,
  row: ListedByNoun[keyof ListedByNoun],
  details: ResourceDetails,
  { width, height }: Size,
): Box {
  const { verdict, counts, facts, table } = details;
  const kind = 'filter' in row ? 'subscription' : 'counts' in row ? 'queue' : 'topic';
  const chart = readChart(screen, row.traffic, { kind, name: row.name });
  const title = [span(truncateName(row.name, width - 2), 'accent')];
  const factLines = facts.map((fact) => [span(fact, 'muted')]);
  const status = screen.connection.cluster();
  const cluster = status.error === undefined ? status.value : undefined;
  if (height < 7) {
    const placement = span(` ── ${placementText(cluster, partitionsOf(row))}`, 'muted');
    const rest = height > verdict.length ? [[span(' '), ...joinFacts(factLines, width - 2)]] : [];
    return {
      title: isCluster(screen) ? [...title, placement] : title,
      lines: [...verdict, ...rest],
      foot: sparkLine(chart, width - 2),
    };
  }
  const columns = width < 78 ? 2 : 4;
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
  const errorToken = countToken('why' in row ? row.why : [], 'retrying', 'dead');
  const upper = [
    ...verdict,
    ...errorLines(screen, chart.errors.slice(0, height < 30 ? 3 : 5), width, errorToken),
  ];
  const placementRows = isCluster(screen)
    ? placementLines(cluster, partitionsOf(row), { width, height })
    : [];
  const lower = [...gap, ...numbers, ...placementRows, ...wrapFacts(factLines, width), ...gap];
  const others = table();
  const left =
    height -
    upper.length -
    lower.length -
    clamp(others.length, 2, Math.max(6, Math.floor(0.35 * height)));
  const lines = timedChartLines(chart, { width, height: Math.max(left, chart.series.length + 1) });
  return { title, lines: [...upper, ...lines, ...lower, ...others], foot: periodTabs(screen) };
}

/** Names the leader and replicas of each partition. Sums them up if that takes too many rows. */
function placementLines(
  cluster: Cluster | undefined,
  partitions: readonly number[],
  { width, height }: Size,
): Line[] {
  // The replicas of a long text get a row of their own.
  const wrap = (text: string): Line[] => {
    const whole = paragraph(text, width);
    const [leaders = '', replicas = ''] = text.split(/; (?=replicas)/);
    return whole.length === 1 || replicas === ''
      ? whole
      : [...paragraph(leaders, width), ...hangingIndent([span('   ')], replicas, width)];
  };

  const lines = placementTexts(cluster, partitions).flatMap(wrap);
  return lines.length <= height / 4 ? lines : wrap(placementText(cluster, partitions));
}
