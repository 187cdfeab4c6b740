import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { inTimeZone } from '../test/in-time-zone.ts';
import { dotsOf } from './braille-dot-bits.ts';
import {
  type Chart,
  chartLines,
  inAndOutSeries,
  minuteSparkline,
  rateLine,
  sparkLine,
} from './charts.ts';
import { lineText, lineWidth } from './styled-line.ts';

const series = inAndOutSeries(
  { inPerSecond: 25, outPerSecond: 5 },
  { in: [0, 100, 0, null, 0], out: [0, 50, 1, null, 0] },
);

const chart: Chart = {
  from: new Date(2030, 0, 1, 12).getTime(),
  stepSeconds: 1,
  series: [
    { name: 'backlog', samples: [0, 50, 49, null, 49] },
    { name: 'in', samples: [0, 100, 0, null, 0] },
    { name: 'done', samples: [0, 50, 1, null, 0] },
    { name: 'failed', samples: [0, 0, 0, null, 0] },
  ],
  markers: [],
};
const draw = (of: Chart, width: number, height: number) =>
  chartLines(of, { width, height }).map((line) => lineText(line).trimEnd());

const flat = (steps: number, stepSeconds: number, from: number): Chart => ({
  from,
  stepSeconds,
  series: [{ name: 'in', samples: Array(steps).fill(1) }],
  markers: [],
});

test('in and done share a round top, zero is a thin line, and unknown steps are dots', () => {
  const doubled = chart.series.map((one) => ({
    ...one,
    samples: one.samples.flatMap((sample) => [sample, sample]),
  }));
  assert.equal(draw({ ...chart, series: doubled }, 28, 5).slice(0, 4), [
    ' backlog    49 ⣀⣶⣶·⣶┌ 50',
    ' in        0/s ⣀⣶⣀·⣀┌ 100/s',
    ' done    0.3/s ⣀⣤⣤·⣀┌ 100/s',
    ' failed    0/s ⣀⣀⣀·⣀┌ 1/s',
  ]);
  assert.is(lineText(rateLine(series, 6)), '  in ·▁▇▁·▁ 25/s  out ·▁▄▂·▁ 5.0/s');
});

test('in and done share their scale in a single row too', () => {
  const series = [
    { name: 'in', samples: [10] },
    { name: 'done', samples: [80] },
  ] as const;
  assert.is(lineText(sparkLine({ ...chart, series }, 28)), 'in ▂ 10/s  done ▇ 80/s');
});

/** The rows of each curve, from the top, in the column that ends before `end`. */
function curveHeights(lines: readonly string[], end: number): number[] {
  const scale = lines.map((line) => line[end - 8] ?? ' ').join('');
  return scale.match(/┌│*└?/g)!.map(({ length }) => length);
}

test('in and done are equally tall, and grow with the chart', () => {
  let before = 0;
  for (let height = 5; height <= 40; height++) {
    const [, inRows, doneRows] = curveHeights(draw(chart, 60, height), 60);
    assert.is(inRows, doneRows, `height ${height}`);
    assert.ok(inRows! >= before, `height ${height}`);
    before = inRows!;
  }
  assert.is(before, 10);
});

test('a wide chart has two columns of taller curves, with in above done', () => {
  const lines = draw(chart, 138, 7);
  assert.equal([...curveHeights(lines, 69), ...curveHeights(lines, 138)], [3, 3, 3, 3]);
  assert.match(lines[0]!, /^ backlog .* in /);
  assert.match(lines[3]!, /^ failed .* done /);
  assert.match(draw(chart, 138, 8)[1]!, /^ backlog .* in /);
});

test('a curve at the top of its scale does not touch the one above', () => {
  const full = { ...chart, series: chart.series.map(({ name }) => ({ name, samples: [100] })) };
  for (let height = 5; height <= 20; height++) {
    const tops = draw(full, 60, height).filter((line) => line.includes('┌'));
    const dots = [...tops.join('')].flatMap((cell) => dotsOf(cell) ?? []);
    assert.is(Math.min(...dots.map(({ row }) => row)), height < 10 ? 1 : 2, `height ${height}`);
  }
});

test('the top is the next round number, for rare and for huge traffic', () => {
  const topOf = (sample: number) =>
    /┌ (.*)/.exec(draw({ ...chart, series: [{ name: 'in', samples: [sample] }] }, 60, 5)[1]!)![1];
  assert.is(
    [0.001, 0.25, 1.2, 7, 11, 18, 223, 1_001, 2e6].map(topOf).join(' '),
    '0.01/s 0.3/s 2/s 8/s 15/s 20/s 300/s 1.5k/s 2M/s',
  );
});

test('a burst of one second reaches its real height at every width', () => {
  const samples = Array.from({ length: 120 }, (_, second) => (second === 77 ? 100 : 0));
  for (let width = 40; width <= 200; width++) {
    const [, top] = draw({ ...chart, series: [{ name: 'in', samples }] }, width, 5);
    assert.match(top!, /[⡄⢠⣄⣠⣤].*┌ 100\/s/, `width ${width}`);
  }
});

test('a chart fills its area, and its values do not choose its layout', () => {
  const idle = {
    ...chart,
    series: chart.series.map(({ name }) => ({ name, samples: [0, 0, 0, 0, 0] })),
  };
  for (const height of [5, 8, 9, 20]) {
    for (const width of [40, 118]) {
      const [lines, idleLines] = [chart, idle].map((each) => chartLines(each, { width, height }));
      assert.is(lines!.length, height);
      assert.ok(lines!.every((line) => lineWidth(line) <= width));
      const scaleOf = (line: Parameters<typeof lineText>[0]) => lineText(line)[width - 8];
      assert.equal(lines!.map(scaleOf), idleLines!.map(scaleOf));
    }
  }
});

test('the ticks are round local times that move to the left, and the zone has a name', () => {
  using _ = inTimeZone('Asia/Kolkata');
  const noon = Date.parse('2030-01-01T12:00:00+05:30');
  const axis = (of: Chart) => draw(of, 83, 5).at(-1)!;
  const [first, later] = [7_000, 11_000].map((ms) => axis(flat(120, 1, noon + ms)));
  assert.match(first!, /^ time UTC\+5:30 +└12:00:30 +└12:01:00 +└12:01:30 +now$/);
  assert.is(later!.indexOf('└12:01:00'), first!.indexOf('└12:01:00') - 2);
  assert.equal(axis(flat(120, 30, noon + 90_000)).match(/(?<=└)\S+/g), [
    '12:10',
    '12:20',
    '12:30',
    '12:40',
    '12:50',
  ]);
  assert.equal(axis(flat(144, 600, noon + 600_000)).match(/(?<=└)\S+/g), [
    '18:00',
    '00:00',
    '06:00',
  ]);
});

test('each arrow has words, and markers that are close share an arrow', () => {
  const markersAt = (width: number, ...markers: [number, string][]) =>
    draw(
      {
        ...flat(5, 1, chart.from),
        markers: markers.map(([ms, text]) => ({ at: chart.from + ms, text })),
      },
      width,
      12,
    )[0]!;
  assert.is(
    markersAt(123, [0, 'paused'], [3_800, 'purged'], [3_900, 'resumed'], [4_950, 'n1 down']),
    `${' '.repeat(15)}▼ paused${' '.repeat(54)}purged, resumed ▼${' '.repeat(12)}n1 down ▼`,
  );
  const many = Array.from({ length: 9 }, (_, index): [number, string] => [
    4_000 + index,
    `queue-${index} paused`,
  ]);
  assert.match(markersAt(60, ...many), /^ +queue-8 paused \+8 more ▼$/);
});

test('the chart in a list keeps a burst of one second, and is empty without traffic', () => {
  assert.is(minuteSparkline([0, 0, 9, 0, 0, 0, 0, 0, 0, 0]), '··········▇▁');
  assert.is(minuteSparkline([0, null, 0]), '');
});

test.run();
