import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { chartLines, inAndOut, minuteSparkline, rateLine } from './charts.ts';
import { lineText } from './line.ts';

const series = inAndOut({ inPerSecond: 25, outPerSecond: 5 }, { in: [0, 100, 0, null, 0], out: [0, 50, 1, null, 0] });

test('a burst is one bar, in and out share a written scale, and unknown seconds are dots', () => {
  const [heading, ...charts] = chartLines(series, { width: 46, height: 3 }).map(lineText);
  assert.match(heading!, /in 25\/s +out 5\.0\/s +40 s, top 100\/s/);
  assert.equal(
    charts.map((row) => row.slice(-7)),
    ['··▁▇▁·▁', '··▁▄▂·▁'],
  );
  assert.is(lineText(rateLine(series, 6)), '  in ·▁▇▁·▁ 25/s  out ·▁▄▂·▁ 5.0/s');
});

test('the chart in a list keeps a burst of one second, and is empty without traffic', () => {
  assert.is(minuteSparkline([0, 0, 9, 0, 0, 0, 0, 0, 0, 0]), '··········▇▁');
  assert.is(minuteSparkline([0, null, 0]), '');
});

test.run();
