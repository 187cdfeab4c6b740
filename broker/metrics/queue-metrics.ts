import { type Counter, type Gauge, Registry } from 'prom-client';
import type { QueueFigures } from '../runtime/figures/queue-figures.ts';
import { makeMetric } from './make-metric.ts';
import { type Metric, type QueueMetricName, queueMetricTable } from './metric-table.ts';

type Made = Readonly<Record<QueueMetricName, Counter | Gauge>>;

/** The metrics of single queues, as Prometheus reads them. The registry is new each time: callers do not see the same queues. */
export async function queueMetricsText(queues: readonly QueueFigures[]): Promise<string> {
  if (queues.length === 0) return '';
  const registry = new Registry();
  const made = Object.entries<Metric>(queueMetricTable).map(([name, metric]) => [
    name,
    makeMetric(name, metric, registry),
  ]);
  const metrics = Object.fromEntries(made) as Made;
  for (const queue of queues) show(metrics, queue);
  return registry.metrics();
}

function show(metrics: Made, { kind, name, messages, consumers, oldestAgeSeconds, totals }: QueueFigures): void {
  const labels = { kind, name };
  for (const [state, count] of Object.entries(messages)) {
    metrics.chasqui_queue_messages.inc({ ...labels, state }, count);
  }
  metrics.chasqui_queue_consumers.inc(labels, consumers);
  if (oldestAgeSeconds !== undefined) {
    metrics.chasqui_queue_oldest_message_age_seconds.inc(labels, oldestAgeSeconds);
  }
  if (totals === undefined) return;
  metrics.chasqui_queue_messages_accepted_total.inc(labels, totals.accepted);
  metrics.chasqui_queue_messages_acked_total.inc(labels, totals.acked);
}
