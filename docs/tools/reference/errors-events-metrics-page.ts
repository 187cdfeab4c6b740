import {
  type MetricDefinition,
  nodeMetricTable,
  queueMetricTable,
} from '../../../broker/metrics/metric-table.ts';
import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import { eventHelp, eventTable } from '../../../proto/event-table.ts';
import { code, page, prose, table } from './markdown.ts';

const opening = page(
  '# Look up an error, an event or a metric',
  'This page lists the [errors](#errors) that a client can get, the [events](#events) that a node reports, and the [metrics](#metrics) that it serves. It is generated from the code. [Troubleshooting](troubleshooting.md) says what to do about a problem.',
);

export const errorCodesPage = (): string =>
  [opening, errorsSection(), eventsSection(), metricsSection()].join('\n');

function errorsSection(): string {
  const rows = Object.entries(errorCatalogue).map(
    ([name, { status, exit, retryable, sentence }]) => [
      code(name),
      String(status),
      String(exit),
      retryable ? 'yes' : '',
      prose(sentence),
    ],
  );
  return page(
    '## Errors',
    'Every error has a stable `code`. You find it in the body of a REST response (`application/problem+json`), in a `ChasquiError` of the SDK, and on stderr of a command with `--json`. The field `detail` describes the specific case. A *yes* in the column *retry* means that the same request may succeed later.',
    table(['code', 'status', 'exit code', 'retry', 'what it means'], rows),
  );
}

function eventsSection(): string {
  const rows = Object.entries(eventTable).map(([name, { level, text }]) => [
    `[${code(name)}](${eventHelp(name)})`,
    level,
    prose(text),
  ]);
  return page(
    '## Events',
    'A node writes one line to its log for each event. The field `event` of that line has the code, and each name in braces below is a further field. `chasqui cluster events` shows the newest thousand events of each node, and `--follow` waits for more. Programs can use `GET /v1/cluster/events`.',
    'Codes and field names are stable; the texts may change. Each code links to the section that says what you can do.',
    table(['code', 'level', 'what it says'], rows),
  );
}

const rowsOf = (metrics: Readonly<Record<string, MetricDefinition>>): string[][] =>
  Object.entries(metrics).map(([name, { type, labels = [], help, needsToken }]) => [
    code(name),
    type,
    labels.join(', '),
    prose(needsToken ? `${help} Needs a token.` : help),
  ]);

const headings = ['name', 'kind', 'labels', 'what it is'];

function metricsSection(): string {
  return page(
    '## Metrics',
    'Each node serves these Prometheus metrics at `/metrics`. A node counts only the messages of the partitions that it leads. For the cluster total, add up all nodes. [grafana.json](../deploy/grafana.json) is a dashboard, and [alerts.yaml](../deploy/alerts.yaml) has alert rules.',
    table(headings, rowsOf(nodeMetricTable)),
    '### Metrics of queues and subscriptions',
    'The label `kind` is `queue` or `subscription`. A queue appears under its own name only if the scrape sends a token that may see it. All other queues are added up under the name `private`.',
    'A node shows the busiest queues and subscriptions, as many as `--queue-metrics` allows. It adds up to 500 more that have ready messages and no consumers, and up to 500 whose backlog may be late. It also adds up to 500 whose name matches the parameter `match`, as in `/metrics?match=^billing`.',
    table(headings, rowsOf(queueMetricTable)),
  );
}
