import type { BrowseState } from '../../proto/http/messages.ts';
import { bytesText } from '../commands/print/units.ts';
import { textWidth, truncateText } from '../layout/fit-text.ts';
import { formatAge, formatCount, formatLeft, formatRate, formatShort } from '../layout/format-quantity.ts';
import { sparkline } from '../layout/sparkline.ts';
import { whyOf } from '../state/dead-letters.ts';
import { type RateSamples, samplesKept, samplesOf } from '../state/rates-history.ts';
import { nodeNow } from '../state/selectors.ts';
import type { Group } from '../state/subject.ts';
import { type MessagesState, messageTabs, type UiState } from '../state/ui-state.ts';
import { fitLine, type Line, lineWidth, span } from '../theme/line.ts';
import type { AboutMessages } from './about-messages.ts';
import {
  idColumn,
  type MessageColumn,
  markColumn,
  rightColumn,
  sharedColumn,
  textColumn,
  withContent,
} from './message-columns.ts';

/** Around the messages of a queue or subscription in one state. */
export function aboutDelivered(state: UiState, group: Group, width: number, height: 0 | 1 | 2): AboutMessages {
  const { messages } = state;
  return {
    title: titleOf(group, messages.tab, width),
    facts: factsOf(group, state, width, height),
    columns: columnsFor(messages, nodeNow(state), width - 1),
    empty: [...emptySentences(group, messages.tab), ...elsewhere(group, messages.tab)],
  };
}

const nameWidthMin = 8;

function titleOf(group: Group, shown: BrowseState, width: number): Line {
  const tabsNamed = (names: Partial<Record<BrowseState, string>>): Line =>
    messageTabs.map((tab) => {
      const count = group.counts[tab];
      const text = `${names[tab] ?? tab} ${formatShort(count)}`;
      // Brackets as well as weight: the tab that is open is told without colours too.
      return tab === shown
        ? span(`[${text}]`, 'title')
        : span(` ${text} `, tab === 'dead' && count > 0 ? 'danger' : 'muted');
    });
  const long = tabsNamed({});
  const all = lineWidth(long) + nameWidthMin + 3 <= width ? long : tabsNamed({ scheduled: 'sched' });
  const name = truncateText(group.name, Math.max(nameWidthMin, width - lineWidth(all) - 3));
  return [span(` ${name} `, 'accent'), ...all, span(shown === messageTabs.at(-1) ? ' ' : '')];
}

/** What it is and what goes through it, in no row, one, or two. */
function factsOf(group: Group, { history }: UiState, width: number, height: 0 | 1 | 2): Line[] {
  if (height === 0) return [];
  const samples = samplesOf(history, group);
  const flow = flowSpans(group, samples, height === 1 ? 8 : Math.min(samplesKept, Math.floor(width / 2) - 16));
  if (height === 2) return [factsLine(group, width), [span('  '), ...flow]];
  return [[...fitLine(factsLine(group, width - lineWidth(flow) - 1), width - lineWidth(flow)), ...flow]];
}

function factsLine(group: Group, width: number): Line {
  const { options, consumers, bytes, owner, paused } = group;
  const facts = [
    ...(paused ? ['paused: Z resumes'] : []),
    ...('filter' in group ? [`filter ${truncateText(group.filter, 40)}`] : []),
    `lease ${formatAge(options.leaseMs)}`,
    `${options.maxAttempts} attempt${options.maxAttempts === 1 ? '' : 's'}`,
    bytesText(bytes),
    `${formatCount(consumers)} consumer${consumers === 1 ? '' : 's'}`,
    `owner ${truncateText(owner, 24)}`,
  ];
  while (facts.length > 1 && textWidth(facts.join(' · ')) > width - 2) facts.pop();
  return [span(`  ${facts.join(' · ')}`, paused ? 'warn' : 'muted')];
}

function flowSpans({ rates }: Group, samples: RateSamples, chartWidth: number): Line {
  return [
    span('in ', 'muted'),
    span(`${sparkline(samples.in, chartWidth)} `, 'chart-in'),
    span(`${formatRate(rates.inPerSecond)}/s`.padEnd(7)),
    span('out ', 'muted'),
    span(`${sparkline(samples.out, chartWidth)} `, 'chart-out'),
    span(`${formatRate(rates.outPerSecond)}/s`.padEnd(7)),
  ];
}

/** Columns by state: what matters about a lease is its end and its holder, about a dead letter its reason. */
function columnsFor({ marked, tab, visible: rows }: MessagesState, now: number, width: number): MessageColumn[] {
  const columns: MessageColumn[] = [
    ...(marked.size === 0 ? [] : [markColumn(marked)]),
    idColumn(rows),
    ...timeColumns(tab, now),
    rightColumn('tries', 5, ({ attempts }) => String(attempts)),
  ];
  if (tab === 'dead') {
    const why = textColumn('why', 12, whyOf, 'warn');
    columns.push(sharedColumn(why, rows, { beside: columns, share: 0.45, width }));
  }
  return withContent(columns, rows, width);
}

/** A lease of this screen that ends so soon wants to be settled or extended. */
const soonMs = 10_000;

function timeColumns(tab: BrowseState, now: number): MessageColumn[] {
  if (tab === 'leased')
    return [
      {
        ...rightColumn('left', 5, ({ leaseUntil }) => (leaseUntil === undefined ? '' : formatLeft(leaseUntil - now))),
        token: ({ lease, leaseUntil = now }) =>
          lease !== undefined && leaseUntil - now < soonMs ? 'danger' : undefined,
      },
      textColumn('by', 10, ({ consumer, lease }) => (lease === undefined ? (consumer ?? '') : 'you here')),
    ];
  if (tab === 'scheduled')
    return [rightColumn('due in', 6, ({ dueAt }) => (dueAt === undefined ? '' : formatLeft(dueAt - now)))];
  return [rightColumn('age', 5, ({ publishedAt }) => formatAge(now - publishedAt))];
}

/** Of dead letters where nothing is ready more is said. */
function elsewhere({ counts }: Group, shown: BrowseState): string[] {
  const others = messageTabs.filter((tab) => tab !== shown && counts[tab] > 0 && (shown !== 'ready' || tab !== 'dead'));
  const texts = others.map((tab) => `${formatCount(counts[tab])} ${tab}`);
  return texts.length === 0 ? [] : [`In other states: ${texts.join(', ')}. Press l to go there.`];
}

function emptySentences({ counts: { dead }, kind, options }: Group, tab: BrowseState): string[] {
  switch (tab) {
    case 'ready': {
      const died = dead === 0 ? [] : [`Dead letters: ${formatCount(dead)}. Press D to work on them.`];
      const more =
        kind === 'queue'
          ? 'Press p to send one.'
          : 'What is published to a topic under an address that matches the filter comes here.';
      return ['No message is ready.', ...died, more];
    }
    case 'leased':
      return ['No message is leased.', 'Press r to receive one: it is yours until you settle it or its lease ends.'];
    case 'scheduled':
      return ['No message is scheduled.', 'One that is sent or given back with a delay waits here until it is due.'];
    case 'dead':
      return [
        'No dead letters.',
        `A message that is rejected, or fails ${options.maxAttempts} times, is kept here with its reason.`,
      ];
  }
}
