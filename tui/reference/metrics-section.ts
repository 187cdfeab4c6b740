import { type Metric, nodeMetricTable, queueMetricTable } from '../../broker/metrics/metric-table.ts';
import { code, page, prose, table } from './markdown.ts';

const rowsOf = (metrics: Readonly<Record<string, Metric>>): string[][] =>
  Object.entries(metrics).map(([name, { type, labels = [], help }]) => [
    code(name),
    type,
    labels.join(', '),
    prose(help),
  ]);

const headings = ['name', 'kind', 'labels', 'what it is'];

export function metricsSection(): string {
  return page(
    '## Metrics',
    'Each node serves these Prometheus metrics at `/metrics`. A node counts the partitions that it leads, so add up all nodes for the cluster. [grafana.json](../deploy/grafana.json) is a dashboard, and [alerts.yaml](../deploy/alerts.yaml) has alert rules.',
    table(headings, rowsOf(nodeMetricTable)),
    '### Queues and subscriptions',
    'The label `kind` is `queue` or `subscription`. Private ones have their name only when the scrape sends a token that may see them; the others are added up as `private`. The busiest are shown (`--queue-metrics`), up to 500 more that have ready messages and no consumers, and up to 500 that `/metrics?match=` names, such as `?match=^billing`.',
    table(headings, rowsOf(queueMetricTable)),
  );
}
