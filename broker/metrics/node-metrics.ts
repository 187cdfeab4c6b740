import { createRequire } from 'node:module';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import type * as Prometheus from '@prometheus-io/client';
import type { NodeStats } from '../runtime/node-runtime.ts';
import type { QueueMetricsQuery, QueueStats, TroubleStats } from '../runtime/stats/queue-stats.ts';
import type { CredentialExpiryMonitor } from '../runtime/time/credential-expiry-monitor.ts';
import { Histogram } from './histogram.ts';
import { type MetricDefinition, nodeMetricTable, queueMetricTable } from './metric-table.ts';
import { MqttCounts } from './mqtt-counts.ts';

/**
 * Loads one class of the Prometheus client. Its entry would load 3 MB of code that a node does not
 * use.
 */
const load = <Class>(name: string): Class =>
  createRequire(import.meta.url)(`@prometheus-io/client/lib/${name}.js`);
const MetricRegistry = load<typeof Prometheus.Registry>('registry');
const metricClasses = {
  counter: load<typeof Prometheus.Counter>('counter'),
  gauge: load<typeof Prometheus.Gauge>('gauge'),
};

type Counter = Prometheus.Counter<string>;
type Gauge = Prometheus.Gauge<string>;
type Table = Readonly<Record<string, MetricDefinition>>;
type MetricOfType = { counter: Counter; gauge: Gauge; histogram: Histogram };
type Metrics<T extends Table> = { readonly [Name in keyof T]: MetricOfType[T[Name]['type']] };

/**
 * Creates and registers the metrics that a table describes. `openRegistry` gets only those that
 * need no token.
 */
function createMetrics<T extends Table>(
  table: T,
  registry: Prometheus.Registry,
  openRegistry?: Prometheus.Registry,
): Metrics<T> {
  const entries = Object.entries(table).map(([name, metric]) => {
    const { type, help, labels: labelNames = [] } = metric;
    const created =
      type === 'histogram'
        ? new Histogram(name, metric)
        : new metricClasses[type]({ name, help, labelNames, registers: [] });
    // The library starts a gauge without labels at 0, which would show an unknown value as zero.
    if (type === 'gauge') {
      (created as Gauge).remove({});
    }
    registry.registerMetric(created as Counter);
    if (!metric.needsToken) {
      openRegistry?.registerMetric(created as Counter);
    }
    return [name, created];
  });
  return Object.fromEntries(entries);
}

interface WebhookStats {
  readonly states: object;
  readonly requests: object;
  readonly load: { readonly connections: number; readonly max: number; readonly waiting: number };
}

interface HealthStats {
  readonly logOutput: { readonly droppedLines: number };
  readonly expiries: Pick<CredentialExpiryMonitor, 'earliestEnds' | 'expiringTokens'>;
}

interface ExaminerStats {
  readonly failures: { readonly count: number };
  readonly surveyAgeMs: number;
  readonly brokerTrouble: readonly Readonly<Record<'cause' | 'node', string>>[];
  queueTrouble(listed: readonly QueueStats[], caller: QueueMetricsQuery['caller']): TroubleStats[];
}

/** The Prometheus metrics of one node, as `metric-table.ts` declares them. */
export class NodeMetrics {
  readonly mqtt = new MqttCounts();
  /** The node's webhooks. Undefined until the node serves. */
  webhooks: WebhookStats | undefined;
  /** The node's examiner. Undefined until the node serves. */
  examiner: ExaminerStats | undefined;
  /** The quotas of users. Undefined until the node serves. */
  quotas: { readonly fullCounts: object } | undefined;
  /**
   * The node's log output, and its watch over certificates and tokens. Undefined until the node is
   * assembled.
   */
  health: HealthStats | undefined;
  readonly #registry = new MetricRegistry();
  readonly #openRegistry = new MetricRegistry();
  readonly #metrics = createMetrics(nodeMetricTable, this.#registry, this.#openRegistry);
  readonly #writeSeconds = this.#metrics.chasqui_journal_write_seconds.of();
  readonly #writeBytes = this.#metrics.chasqui_journal_write_bytes.of();
  readonly #stats: () => NodeStats;
  readonly #queues: (query: QueueMetricsQuery) => Promise<readonly QueueStats[]>;
  /**
   * Measures the event loop's delay, from the first scrape on. It samples each iteration of the
   * loop, because a timer would keep waking an idle process.
   */
  #delay: ReturnType<typeof monitorEventLoopDelay> | undefined;

  constructor(
    node: string,
    stats: () => NodeStats,
    queues: (query: QueueMetricsQuery) => Promise<readonly QueueStats[]>,
  ) {
    this.#stats = stats;
    this.#queues = queues;
    this.#metrics.chasqui_node_info.set({ node }, 1);
    this.#metrics.chasqui_scrape_has_token.set(1);

    // Scrapes overlap, so those without a token have their own gauge of this name.
    const { chasqui_scrape_has_token } = nodeMetricTable;
    this.#openRegistry.removeSingleMetric('chasqui_scrape_has_token');
    createMetrics({ chasqui_scrape_has_token }, this.#openRegistry).chasqui_scrape_has_token.set(0);
  }

  readonly journalWrote = (seconds: number, bytes: number): void => {
    this.#writeSeconds.observe(seconds);
    this.#writeBytes.observe(bytes);
  };

  answered(method: string, route: string, status: number, seconds: number): void {
    this.#metrics.chasqui_http_request_seconds.of(`${method} ${route} ${status}`).observe(seconds);
  }

  refused(code: string): void {
    this.#metrics.chasqui_http_refusals_total.inc({ code });
  }

  /** Counts messages or leases that were refused individually within a batch. */
  refusedItems(code: string, count: number): void {
    this.#metrics.chasqui_items_refused_total.inc({ code }, count);
  }

  /** Renders the metrics that the caller may see, in the Prometheus text format. */
  async page(
    query: QueueMetricsQuery = {},
  ): Promise<{ readonly contentType: string; readonly text: string }> {
    const listed = await this.#queues(query);
    const trouble = listed.length > 0 ? this.examiner?.queueTrouble(listed, query.caller) : [];
    const queues = await queueMetricsText(listed, trouble);

    const stats = this.#stats();
    this.#updateNode(stats);
    this.#updateMqtt(stats);
    if (this.health !== undefined) {
      this.#updateHealth(this.health);
    }
    if (this.examiner !== undefined) {
      this.#updateExaminer(this.examiner);
    }
    this.#updateProcess();

    const registry = query.caller === undefined ? this.#openRegistry : this.#registry;
    return { contentType: registry.contentType, text: `${await registry.metrics()}${queues}` };
  }

  close(): void {
    this.#delay?.disable();
  }

  #updateNode(stats: NodeStats): void {
    const metrics = this.#metrics;
    const { messages, journal, storage } = stats;
    metrics.chasqui_ready.set(Number(stats.isReady));
    metrics.chasqui_coordinator_reachable.set(Number(stats.isCoordinatorReachable));
    const up = stats.coordinatorServers.filter(({ isUp }) => isUp).length;
    setByLabel(metrics.chasqui_coordinator_servers, 'state', {
      up,
      down: stats.coordinatorServers.length - up,
    });
    metrics.chasqui_broken_links.set(stats.brokenLinks);
    metrics.chasqui_sick_nodes.reset();
    for (const { node, kind, peer = '', peers = peer } of stats.healthProblems) {
      metrics.chasqui_sick_nodes.set({ node, problem: kind, peer: peers }, 1);
    }
    setByLabel(metrics.chasqui_partitions, 'role', {
      leader: stats.led,
      follower: stats.followed,
    });
    metrics.chasqui_partitions_lacking_copies.set(stats.underReplicated);
    setByLabel(metrics.chasqui_partitions_refusing_sends, 'lack', stats.refusingSends);
    setByLabel(metrics.chasqui_quotas_full, 'stored', this.quotas?.fullCounts ?? {});
    setByLabel(metrics.chasqui_messages, 'state', messages);
    setTotal(metrics.chasqui_messages_accepted_total, stats.accepted);
    setTotal(metrics.chasqui_duplicates_ignored_total, stats.duplicates);
    setTotal(metrics.chasqui_messages_delivered_total, stats.delivered);
    setTotal(metrics.chasqui_messages_redelivered_total, stats.redelivered);
    setTotal(metrics.chasqui_messages_acked_total, stats.acked);
    setByLabel(metrics.chasqui_messages_failed_total, 'outcome', stats.failures);
    setTotal(metrics.chasqui_dedup_ids_forgotten_total, stats.forgottenIds);
    setTotal(metrics.chasqui_history_early_trims_total, stats.earlyTrims);
    setTotal(metrics.chasqui_schedule_runs_sent_total, stats.scheduleRuns.sent);
    setByLabel(metrics.chasqui_schedule_runs_skipped_total, 'reason', stats.scheduleRuns.skipped);
    setByLabel(metrics.chasqui_webhooks, 'state', this.webhooks?.states ?? {});
    setByLabel(metrics.chasqui_webhook_requests_total, 'outcome', this.webhooks?.requests ?? {});
    setIfKnown(metrics.chasqui_webhook_connections, this.webhooks?.load.connections);
    setIfKnown(metrics.chasqui_webhook_connections_max, this.webhooks?.load.max);
    setIfKnown(metrics.chasqui_webhooks_waiting, this.webhooks?.load.waiting);
    const { packedBytes, ...entries } = stats.stateSize;
    setByLabel(metrics.chasqui_fold_entries, 'kind', entries);
    metrics.chasqui_fold_bytes.set(packedBytes);
    setTotal(metrics.chasqui_journal_bytes_total, journal.handedInBytes);
    metrics.chasqui_journal_waiting_bytes.set(journal.inFlightBytes);
    // The size is 0 until the store has been measured.
    setIfKnown(metrics.chasqui_storage_bytes, storage.bytes || undefined);
    setIfKnown(metrics.chasqui_storage_free_bytes, storage.freeBytes);
  }

  #updateMqtt({ sessionDrops }: NodeStats): void {
    const metrics = this.#metrics;
    const counts = this.mqtt;
    metrics.chasqui_mqtt_connections.set(counts.connections);
    setByLabel(metrics.chasqui_mqtt_packets_total, 'direction', counts.packets);
    setByLabel(metrics.chasqui_mqtt_messages_total, 'direction', counts.messages);
    setByLabel(metrics.chasqui_mqtt_bytes_total, 'direction', counts.bytes);
    setByLabel(metrics.chasqui_mqtt_waiting_bytes, 'direction', counts.waitingBytes);
    setByLabel(metrics.chasqui_mqtt_messages_dropped_total, 'cause', {
      ...counts.dropped,
      session_full: sessionDrops,
    });
    setTotal(metrics.chasqui_mqtt_takeovers_total, counts.takeovers);
    setByLabel(metrics.chasqui_mqtt_connections_closed_total, 'reason', counts.closed);
  }

  #updateHealth({ logOutput, expiries }: HealthStats): void {
    const { certificates, tokens } = expiries.earliestEnds;
    setByLabel(this.#metrics.chasqui_certificate_expiry_time_seconds, 'use', certificates);
    setByLabel(this.#metrics.chasqui_token_expiry_time_seconds, 'use', tokens);
    setByLabel(this.#metrics.chasqui_tokens_expiring, 'use', expiries.expiringTokens);
    setTotal(this.#metrics.chasqui_log_lines_dropped_total, logOutput.droppedLines);
  }

  #updateExaminer({ failures, surveyAgeMs, brokerTrouble }: ExaminerStats): void {
    const metrics = this.#metrics;
    setTotal(metrics.chasqui_examiner_failures_total, failures.count);
    metrics.chasqui_examiner_survey_age_seconds.set(surveyAgeMs / 1000);
    metrics.chasqui_broker_trouble.reset();
    for (const labels of brokerTrouble) {
      metrics.chasqui_broker_trouble.set(labels, 1);
    }
  }

  #updateProcess(): void {
    const metrics = this.#metrics;
    const { user, system } = process.cpuUsage();
    metrics.process_resident_memory_bytes.set(process.memoryUsage.rss());
    setTotal(metrics.process_cpu_seconds_total, (user + system) / 1e6);
    metrics.process_start_time_seconds.set(performance.timeOrigin / 1000);
    if (this.#delay === undefined) {
      this.#delay = monitorEventLoopDelay({ samplePerIteration: true });
      this.#delay.enable();
      return;
    }
    for (const quantile of [0.5, 0.99, 1]) {
      const seconds = this.#delay.percentile(quantile * 100) / 1e9;
      if (this.#delay.count > 0) {
        metrics.chasqui_event_loop_delay_seconds.set({ quantile }, seconds);
      }
    }
    this.#delay.reset();
  }
}

/** Sets a gauge, or leaves it out of the page while its value is unknown. */
function setIfKnown(gauge: Gauge, value: number | undefined): void {
  if (value === undefined) {
    gauge.remove({});
  } else {
    gauge.set(value);
  }
}

/** Sets a counter to a total that is counted elsewhere. */
function setTotal(counter: Counter, total: number): void {
  counter.reset();
  counter.inc(total);
}

/** Sets one series per entry of `values`, with the entry's key as the value of `label`. */
function setByLabel(metric: Counter | Gauge, label: string, values: object): void {
  metric.reset();
  for (const [key, value] of Object.entries(values)) {
    metric.inc({ [label]: key }, value);
  }
}

/**
 * Renders the metrics of single queues. Each scrape gets a new registry, because callers may see
 * different queues.
 */
export async function queueMetricsText(
  queues: readonly QueueStats[],
  trouble: readonly TroubleStats[] = [],
): Promise<string> {
  if (queues.length === 0) {
    return '';
  }
  const registry = new MetricRegistry();
  const metrics = createMetrics(queueMetricTable, registry);
  for (const {
    kind,
    name,
    messages,
    retrying,
    postponed,
    runnable,
    consumers,
    oldestAgeSeconds,
    waitSeconds,
    runSeconds,
    totals,
  } of queues) {
    const labels = { kind, name };
    const setIfKnown = (gauge: Gauge, value: number | undefined) =>
      value !== undefined && gauge.set(labels, value);
    for (const [state, count] of Object.entries(messages)) {
      metrics.chasqui_queue_messages.set({ ...labels, state }, count);
    }
    setIfKnown(metrics.chasqui_queue_messages_retrying, retrying);
    setIfKnown(metrics.chasqui_queue_messages_postponed, postponed);
    setIfKnown(metrics.chasqui_queue_messages_runnable, runnable);
    setIfKnown(metrics.chasqui_queue_consumers, consumers);
    setIfKnown(metrics.chasqui_queue_oldest_message_age_seconds, oldestAgeSeconds);
    setIfKnown(metrics.chasqui_queue_wait_seconds, waitSeconds);
    setIfKnown(metrics.chasqui_queue_run_seconds, runSeconds);
    if (totals === undefined) {
      continue;
    }
    metrics.chasqui_queue_messages_accepted_total.inc(labels, totals.accepted);
    metrics.chasqui_queue_messages_acked_total.inc(labels, totals.acked);
    if (totals.duplicates !== undefined) {
      metrics.chasqui_queue_duplicates_ignored_total.inc(labels, totals.duplicates);
    }
  }

  for (const { kind, name, causes, isLate } of trouble) {
    if (isLate !== undefined) {
      metrics.chasqui_queue_late.set({ kind, name }, Number(isLate));
    }
    for (const cause of causes) {
      metrics.chasqui_queue_trouble.set({ kind, name, cause }, 1);
    }
  }
  return registry.metrics();
}
