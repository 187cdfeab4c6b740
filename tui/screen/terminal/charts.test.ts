import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Chart, chartLines, inAndOut, minuteSparkline, rateLine } from './charts.ts';
import { lineText } from './line.ts';

const series = inAndOut({ inPerSecond: 25, outPerSecond: 5 }, { in: [0, 100, 0, null, 0], out: [0, 50, 1, null, 0] });

const chart: Chart = {
  from: new Date(2030, 0, 1, 12).getTime(),
  stepSeconds: 1,
  series: [
    { name: 'backlog', samples: [0, 50, 49, null, 49] },
    { name: 'in', samples: [0, 100, 0, null, 0] },
    { name: 'done', samples: [0, 50, 1, null, 0] },
    { name: 'failed', samples: [0, 0, 0, null, 0] },
  ],
  marks: [],
};
const draw = (of: Chart, width: number, height: number) =>
  chartLines(of, { width, height }).map((line) => lineText(line).trimEnd());

test('a burst is one bar, the rates share a scale, and unknown steps are dots', () => {
  assert.equal(draw(chart, 22, 5).slice(0, 4), [
    ' waiting     49 ▁▆▆·▆',
    ' in        25/s ▁▆▁·▁',
    ' done      13/s ▁▃▂·▁',
    ' failed     0/s ▁▁▁·▁',
  ]);
  assert.is(lineText(rateLine(series, 6)), '  in ·▁▇▁·▁ 25/s  out ·▁▄▂·▁ 5.0/s');
});

test('a chart fills its area, names the real peaks, and gives none for a series of zeros', () => {
  for (const height of [5, 8, 9, 20]) assert.is(draw(chart, 60, height).length, height);
  const rows = draw(chart, 60, 12);
  assert.equal(rows.join('\n').match(/peak +\S+/g), ['peak 50', 'peak 100/s', 'peak 50/s']);
  assert.match(rows.at(-1)!, /^ {16}└12:00:00 .* now$/);
  assert.is(rows.at(-2)!.length, 59);
});

test('each mark has an arrow at its time, and a text if there is room on either side', () => {
  const at = (ms: number, text: string) => ({ at: chart.from + ms, text });
  const marks = [at(0, 'paused'), at(4_000, 'purged'), at(4_200, 'resumed'), at(4_900, 'n1 down')];
  const [row] = draw({ ...chart, marks }, 117, 12);
  assert.is(row, `${' '.repeat(16)}▼ paused${' '.repeat(65)}purged ▼   ▼     n1 down ▼`);
});

test('the chart in a list keeps a burst of one second, and is empty without traffic', () => {
  assert.is(minuteSparkline([0, 0, 9, 0, 0, 0, 0, 0, 0, 0]), '··········▇▁');
  assert.is(minuteSparkline([0, null, 0]), '');
});

test.run();
