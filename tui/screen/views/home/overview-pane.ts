// The panes about the broker as a whole: its totals and chart, the line of a calm broker, and the
// welcome of an empty one.
import type { GroupDescription } from '../../../operations/unsettled-count.ts';
import {
  bytesText,
  commaCountText,
  shortNumberText,
  shortRateText,
  thousandsText,
} from '../../../text/number-text.ts';
import type { Pane } from '../../page.ts';
import type { Screen } from '../../screen.ts';
import { chartLines, sparkLine } from '../../terminal/charts.ts';
import { joinFacts, type Line, lineWidth, span } from '../../terminal/styled-line.ts';
import { truncateName } from '../../terminal/text-width.ts';
import { periodTabs, readChart } from '../queues/chart-pane.ts';

/** The totals of the broker, the most important first. */
function totalFacts({ connection }: Screen): Line[] {
  const totals = connection.totals().value;
  if (totals === undefined) {
    return [];
  }

  const { missingPartitions, messages, dead, redeliveredPerSecond } = totals;
  const stored = connection.cluster().value?.storage.bytes;
  const facts = [
    missingPartitions &&
      `Not counted: ${commaCountText(missingPartitions, 'partition')} without a leader`,
    `backlog ${thousandsText(messages)}`,
    commaCountText(dead, 'dead letter'),
    `redelivered ${shortRateText(redeliveredPerSecond)}/s`,
    stored !== undefined && `store ${bytesText(stored)}`,
  ];
  return facts.flatMap((fact) => (fact ? [[span(fact)]] : []));
}

/** The totals and the chart of the whole broker. */
export function overviewPane(screen: Screen): Pane {
  const title = [span('Broker', 'title')];
  return {
    draw: ({ width, height }) => {
      const totals = screen.connection.totals().value;
      if (totals === undefined) {
        return { title, lines: [] };
      }

      const facts = joinFacts(totalFacts(screen), width - 4 - lineWidth(title));
      const waitingText = totals.missingPartitions ? undefined : shortNumberText(totals.messages);
      const chart = { ...readChart(screen, totals.traffic), waitingText };
      return {
        title: [...title, span('  '), ...facts],
        lines:
          height < 4
            ? [[span(' '), ...sparkLine(chart, width - 2)]]
            : chartLines(chart, { width, height }),
        foot: periodTabs(screen),
      };
    },
  };
}

/**
 * The line that stands in place of the causes while there are none. It names the `groups` that
 * have postponed messages, because a backlog without a cause would be a riddle.
 */
export function noIncidentsLine(
  screen: Screen,
  groups: () => readonly GroupDescription[],
  hasTotals: boolean,
): Pane {
  return {
    draw: ({ width }) => {
      const postponing = groups()
        .filter(({ postponed }) => postponed)
        .toSorted((a, b) => b.postponed! - a.postponed!)
        .map(({ name, postponed }) => [
          span(`${thousandsText(postponed!)} postponed in ${truncateName(name, 24)}`),
        ]);

      const calm = [span(' ✔ Nothing needs attention', 'ok')];
      const facts = [calm, ...postponing, ...(hasTotals ? totalFacts(screen) : [])];
      return { title: [], lines: [joinFacts(facts, width - 1)] };
    },
  };
}

/** A chasqui was a runner who carried messages for the Inca. */
export const runnerLogo = ['  -    _o   ', ' --   / /\\/ ', '  -  __/\\   ', '        /   '];

const firstSteps = [
  ['', 'Your messages, safe on disk.'],
  ['T', 'watch a demo shop run'],
  ['c', 'create a queue of your own'],
  ['?', 'see all keys'],
] as const;

/** The first steps on an empty broker. */
export const welcomePane: Pane = {
  draw: ({ height }) => {
    const lines = firstSteps.map(([key, text], row): Line => {
      return [span(`${runnerLogo[row]}  `, 'accent'), span(key && `${key}  `, 'key'), span(text)];
    });
    const margin = Array.from(
      { length: Math.max(0, Math.floor((height - lines.length) / 2)) },
      () => [],
    );
    return { title: [span('Welcome to Chasqui', 'title')], lines: [...margin, ...lines] };
  },
};
