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
    'Each node serves these Prometheus metrics at `/metrics`. A node counts only the messages of the partitions that it leads. To get a figure for the whole cluster, add up all nodes. [grafana.json](../deploy/grafana.json) is a dashboard, and [alerts.yaml](../deploy/alerts.yaml) has alert rules.',
    table(headings, rowsOf(nodeMetricTable)),
    '### Metrics of queues and subscriptions',
    'The label `kind` is `queue` or `subscription`. A private queue appears under its own name only if the scrape sends a token that may see it. All other private queues are added up under the name `private`.',
    'A node shows the busiest queues and subscriptions, as many as `--queue-metrics` allows. It adds up to 500 more that have ready messages and no consumers. It also adds up to 500 whose name matches the parameter `match`, as in `/metrics?match=^billing`.',
    table(headings, rowsOf(queueMetricTable)),
  );
}
