import type { Consumer } from '../../proto/http/queues.ts';
import type { Topic } from '../../proto/http/topics.ts';
import { bytesText, durationText } from '../commands/print/units.ts';
import type { Framed } from '../components/frame-lines.ts';
import type { Panes } from '../layout/arrange-panes.ts';
import { columnChart } from '../layout/column-chart.ts';
import { fitText, textWidth, truncateText } from '../layout/fit-text.ts';
import { formatCount, formatLeft, formatRate, formatShort } from '../layout/format-quantity.ts';
import { samplesOf } from '../state/rates-history.ts';
import { nodeNow, readersOf, selectedGroup, selectedTopic } from '../state/selectors.ts';
import { type Group, isSame } from '../state/subject.ts';
import type { UiState } from '../state/ui-state.ts';
import { fitLine, type Line, span } from '../theme/line.ts';
import type { Token } from '../theme/theme.ts';

/** From here on there is room for what was counted, and for blanks between the parts. */
const tallHeight = 20;

/** Beside the messages, where there is room: what goes through the selected thing, how it is set, and who receives or reads. */
export function detailsView(state: UiState, { details: at }: Panes): Framed | undefined {
  if (at === undefined) return undefined;
  const width = at.width - 4;
  const group = selectedGroup(state);
  const topic = selectedTopic(state);
  const name = group?.name ?? topic?.name ?? '';
  const about = group === undefined ? topic && aboutTopic(state, topic, width) : aboutGroup(state, group, width);
  const description = (group ?? topic)?.options.description;
  const note: Line[] = description === undefined ? [] : [[span(truncateText(description, width))]];
  const rows = about === undefined ? [] : [...note, ...partLines(about, width, at.height - 2 - note.length)];
  return { at, title: titleOf(name, width), focused: false, lines: rows.map((line) => [span(' '), ...line]) };
}

interface About {
  readonly charts: readonly Chart[];
  readonly counts: readonly (readonly [label: string, text: string])[];
  readonly facts: readonly string[];
  /** Who receives or reads, in so many rows at most. */
  readonly others: (room: number) => Line[];
}

function aboutGroup(state: UiState, group: Group, width: number): About {
  const { counts, rates } = group;
  const samples = samplesOf(state.history, group);
  const states = ['ready', 'acked', 'leased', 'expired', 'scheduled', 'dropped', 'dead', 'accepted'] as const;
  return {
    charts: [
      { label: 'in', rate: rates.inPerSecond, samples: samples.in, token: 'chart-in' },
      { label: 'out', rate: rates.outPerSecond, samples: samples.out, token: 'chart-out' },
    ],
    counts: states.map((each) => [each, formatCount(counts[each])]),
    facts: factsOf(group),
    others: (room) => consumerLines(state, group, width, room),
  };
}

function aboutTopic(state: UiState, topic: Topic, width: number): About {
  const { accepted, bytes, inPerSecond, kept, name, options, owner, partitions } = topic;
  return {
    charts: [
      {
        label: 'in',
        rate: inPerSecond,
        samples: samplesOf(state.history, { kind: 'topic', name }).in,
        token: 'chart-in',
      },
    ],
    counts: [
      ['kept', formatCount(kept)],
      ['accepted', formatCount(accepted)],
      ['bytes', bytesText(bytes)],
    ],
    facts: [
      `${partitions.length} partition${partitions.length === 1 ? '' : 's'}`,
      `kept ${durationText(options.retentionMs)} or ${bytesText(options.retentionBytes)}`,
      `owner ${owner}`,
    ],
    others: (room) => readerLines(state, name, width, room),
  };
}

function partLines({ charts, counts, facts, others }: About, width: number, height: number): Line[] {
  const isTall = height >= tallHeight;
  const blank: Line[] = isTall ? [[]] : [];
  const above = [
    ...chartLines(charts, width, isTall ? Math.min(8, Math.floor(height / 4)) : 3),
    ...(isTall ? [[], ...countLines(counts, width), []] : []),
    ...factLines(facts, width),
    ...blank,
  ];
  return [...above, ...others(height - above.length)];
}

/** Two beside each other, the numbers below each other. */
function countLines(counts: About['counts'], width: number): Line[] {
  const each = Math.min(32, Math.floor((width - 3) / 2));
  const cell = ([label, text]: About['counts'][number]): Line => [
    span(`${label} `, 'muted'),
    span(fitText(text, each - label.length - 1, 'right')),
  ];
  return counts.flatMap((left, index) => {
    const right = counts[index + 1];
    return index % 2 === 1 ? [] : [[...cell(left), ...(right === undefined ? [] : [span('   '), ...cell(right)])]];
  });
}

const titleOf = (name: string, width: number): Line => [span(` ${truncateText(name, width - 2)} `, 'accent')];

interface Chart {
  readonly label: string;
  readonly rate: number;
  readonly samples: readonly number[];
  readonly token: Token;
}

/** Beside each other, each below its name and its rate now. */
function chartLines(charts: readonly Chart[], width: number, height: number): Line[] {
  const each = Math.floor((width - charts.length + 1) / charts.length);
  const drawn = charts.map(({ samples }) => columnChart(samples, { width: each, height }));
  const beside = (of: (chart: Chart, index: number) => Line): Line =>
    charts.flatMap((chart, index) => [...(index === 0 ? [] : [span(' ')]), ...fitLine(of(chart, index), each)]);
  return [
    beside(({ label, rate }) => [span(`${label} `, 'muted'), span(`${formatRate(rate)}/s`)]),
    ...Array.from({ length: height }, (_, row) => beside(({ token }, index) => [span(drawn[index]![row]!, token)])),
  ];
}

function factsOf(group: Group): readonly string[] {
  const { bytes, options, owner, paused } = group;
  return [
    ...(paused ? ['paused: Z resumes'] : []),
    ...(options.private ? ['private'] : []),
    `lease ${durationText(options.leaseMs)}`,
    `${options.maxAttempts} attempt${options.maxAttempts === 1 ? '' : 's'}`,
    bytesText(bytes),
    ...(options.ttlMs === 0 ? [] : [`kept ${durationText(options.ttlMs)}`]),
    ...(options.maxLength === 0 ? [] : [`at most ${formatShort(options.maxLength)}`]),
    ...(options.maxBytes === 0 ? [] : [`at most ${bytesText(options.maxBytes)}`]),
    ...('filter' in group ? [`filter ${group.filter}`] : []),
    `owner ${owner}`,
  ];
}

/** In two rows, as many as fit. */
function factLines(all: readonly string[], width: number): Line[] {
  const rows = ['', ''];
  let row = 0;
  for (const fact of all) {
    const joined = rows[row] === '' ? fact : `${rows[row]} · ${fact}`;
    if (textWidth(joined) <= width) rows[row] = joined;
    else if (row === 0) rows[++row] = truncateText(fact, width);
    else break;
  }
  return rows.map((text) => [span(text, 'muted')]);
}

function consumerLines(state: UiState, group: Group, width: number, room: number): Line[] {
  const { consumers: known } = state;
  if (!isSame(known?.of, group)) return [];
  const all = known?.all ?? [];
  if (all.length === 0) return [[span('Nobody receives.', group.counts.ready > 0 ? 'warn' : 'muted')]];
  const nameWidth = width - 8 - 6;
  const heading = `${fitText('receives', nameWidth)}${fitText('leased', 8, 'right')}${fitText('ends', 6, 'right')}`;
  const row = ({ consumer, leased, leaseUntil, user }: Consumer): Line => [
    span(fitText(consumer === user ? consumer : `${consumer} (${user})`, nameWidth)),
    span(fitText(formatCount(leased), 8, 'right')),
    span(fitText(leaseUntil === undefined ? '' : formatLeft(Date.parse(leaseUntil) - nodeNow(state)), 6, 'right')),
  ];
  return [[span(heading, 'heading')], ...withRest(all, room - 1, row)];
}

function readerLines(state: UiState, topic: string, width: number, room: number): Line[] {
  const readers = readersOf(state, topic);
  if (!state.subscriptions.known) return [];
  if (readers.length === 0) return [[span('No subscription reads it.', 'muted')]];
  const nameWidth = Math.floor((width - 8) / 2);
  const heading = `${fitText('read by', nameWidth)} ${fitText('filter', width - nameWidth - 9)}${fitText('waits', 8, 'right')}`;
  const row = ({ counts, filter, name }: (typeof readers)[number]): Line => [
    span(fitText(name, nameWidth)),
    span(` ${fitText(filter, width - nameWidth - 9)}`, 'muted'),
    span(fitText(formatShort(counts.ready + counts.leased + counts.scheduled), 8, 'right')),
  ];
  return [[span(heading, 'heading')], ...withRest(readers, room - 1, row)];
}

/** As many as fit; the last row says how many more there are. */
function withRest<Item>(all: readonly Item[], room: number, row: (item: Item) => Line): Line[] {
  if (all.length <= room) return all.map(row);
  const shown = all.slice(0, room - 1);
  return [...shown.map(row), [span(`and ${formatCount(all.length - shown.length)} more`, 'muted')]];
}
