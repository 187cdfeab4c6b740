import { Histogram as LibraryHistogram, Registry } from '@prometheus-io/client';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Histogram } from './histogram.ts';

test('a histogram is rendered exactly as the Prometheus client renders its own', async () => {
  const ours = new Registry();
  const theirs = new Registry();
  const metric = {
    type: 'histogram',
    help: 'Help.',
    labels: ['route', 'status'],
    buckets: [0.5, 1, 5],
  } as const;
  const histogram = new Histogram('h', metric);
  ours.registerMetric(histogram as never);
  const options = {
    name: 'h',
    help: metric.help,
    labelNames: metric.labels,
    buckets: [...metric.buckets],
  };
  const library = new LibraryHistogram({ ...options, registers: [theirs] });
  assert.is(await ours.metrics(), await theirs.metrics());
  for (const [at, value] of [0, 0.5, 0.75, 1, 1, 5, 5.5, 900].entries()) {
    const route = at % 3 === 0 ? '' : '/v1/:name';
    histogram.of(`${route} 200`).observe(value);
    library.observe({ route, status: 200 }, value);
  }
  assert.is(await ours.metrics(), await theirs.metrics());
});

test.run();
