// The panes about the broker as a whole: its totals and chart, and the welcome of an empty one.
import { bytesText, counted, shortRateText, shortText } from '../../../text/numbers.ts';
import type { Pane } from '../../page.ts';
import type { Screen } from '../../screen.ts';
import { chartLines, sparkLine } from '../../terminal/charts.ts';
import { joinFacts, type Line, lineWidth, span } from '../../terminal/line.ts';
import { readChart, spanTabs } from '../queues/chart-pane.ts';

/** The totals and the chart of the whole broker. */
export function overviewPane(screen: Screen, title: Line = [span('Broker', 'title')]): Pane {
  const { connection } = screen;
  return {
    draw: ({ width, height }) => {
      const totals = connection.totals().value;
      if (totals === undefined) {
        return { title, lines: [] };
      }
      const stored = connection.cluster().value?.storage.bytes;
      const facts = [
        ...(totals.missingPartitions
          ? [`Not counted: ${counted(totals.missingPartitions, 'partition')} without a leader`]
          : []),
        `${counted(totals.messages, 'message')} waiting`,
        counted(totals.dead, 'dead letter'),
        `redelivered ${shortRateText(totals.redeliveredPerSecond)}/s`,
        ...(stored === undefined ? [] : [`store ${bytesText(stored)}`]),
      ].map((fact) => [span(fact)]);
      const waitingText = totals.missingPartitions ? undefined : shortText(totals.messages);
      const chart = { ...readChart(screen, totals.traffic), waitingText };
      return {
        title: [...title, span('  '), ...joinFacts(facts, width - 4 - lineWidth(title))],
        lines:
          height < 4
            ? [[span(' '), ...sparkLine(chart, width - 2)]]
            : chartLines(chart, { width, height }),
        foot: spanTabs(screen),
      };
    },
  };
}

/** A chasqui was a runner who carried messages for the Inca. */
const runner = ['  -    _o   ', ' --   / /\\/ ', '  -  __/\\   ', '        /   '];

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
      return [span(`${runner[row]}  `, 'accent'), span(key && `${key}  `, 'key'), span(text)];
    });
    const margin = Array.from(
      { length: Math.max(0, Math.floor((height - lines.length) / 2)) },
      () => [],
    );
    return { title: [span('Welcome to Chasqui', 'title')], lines: [...margin, ...lines] };
  },
};
