import { monitorEventLoopDelay } from 'node:perf_hooks';
import { type Counter, type Gauge, type Histogram, Registry } from 'prom-client';
import type { NodeFigures } from '../runtime/figures/node-figures.ts';
import type { QueueFigures, QueueMetricsQuery } from '../runtime/figures/queue-figures.ts';
import { makeMetric } from './make-metric.ts';
import { type Metric, type NodeMetricName, nodeMetricTable } from './metric-table.ts';
import { queueMetricsText } from './queue-metrics.ts';

type Made = Readonly<Record<NodeMetricName, Counter | Gauge | Histogram>>;
type Labels = Readonly<Record<string, string | number>>;

const delayResolutionMs = 20;

/** The figures of one node in the words of `metric-table.ts`, as Prometheus reads them. */
export class NodeMetrics {
  readonly #registry = new Registry();
  readonly #metrics: Made;
  readonly #figures: () => NodeFigures;
  readonly #queues: (query: QueueMetricsQuery) => Promise<readonly QueueFigures[]>;
  /** From the first question on: to measure it wakes the process. */
  #delay: ReturnType<typeof monitorEventLoopDelay> | undefined;

  constructor(figures: () => NodeFigures, queues: (query: QueueMetricsQuery) => Promise<readonly QueueFigures[]>) {
    this.#figures = figures;
    this.#queues = queues;
    const made = Object.entries<Metric>(nodeMetricTable).map(([name, metric]) => [
      name,
      makeMetric(name, metric, this.#registry),
    ]);
    this.#metrics = Object.fromEntries(made) as Made;
  }

  readonly journalWrote = (seconds: number, bytes: number): void => {
    (this.#metrics.chasqui_journal_write_seconds as Histogram).observe(seconds);
    (this.#metrics.chasqui_journal_write_bytes as Histogram).observe(bytes);
  };

  answered(method: string, route: string, status: number, seconds: number): void {
    (this.#metrics.chasqui_http_request_seconds as Histogram).observe({ method, route, status }, seconds);
  }

  refused(code: string): void {
    (this.#metrics.chasqui_http_refusals_total as Counter).inc({ code });
  }

  /** Messages or leases, in a call of several. */
  refusedItems(code: string, count: number): void {
    (this.#metrics.chasqui_items_refused_total as Counter).inc({ code }, count);
  }

  /** In the text format of Prometheus. */
  async page(query: QueueMetricsQuery = {}): Promise<{ readonly contentType: string; readonly text: string }> {
    const queues = await queueMetricsText(await this.#queues(query));
    this.#showNode(this.#figures());
    this.#showProcess();
    return { contentType: this.#registry.contentType, text: `${await this.#registry.metrics()}${queues}` };
  }

  close(): void {
    this.#delay?.disable();
  }

  #showNode(figures: NodeFigures): void {
    const { messages, journal, storage } = figures;
    this.#show('chasqui_ready', Number(figures.isReady));
    this.#show('chasqui_coordinator_reachable', Number(figures.isCoordinatorReachable));
    this.#show('chasqui_partitions', figures.led, { role: 'leader' });
    this.#show('chasqui_partitions', figures.followed, { role: 'follower' });
    this.#show('chasqui_partitions_lacking_copies', figures.lackingCopies);
    for (const [lack, count] of Object.entries(figures.refusingSends)) {
      this.#show('chasqui_partitions_refusing_sends', count, { lack });
    }
    for (const [state, count] of Object.entries(messages)) this.#show('chasqui_messages', count, { state });
    this.#count('chasqui_messages_accepted_total', figures.accepted);
    this.#count('chasqui_messages_delivered_total', figures.delivered);
    this.#count('chasqui_messages_redelivered_total', figures.redelivered);
    this.#count('chasqui_messages_acked_total', figures.acked);
    (this.#metrics.chasqui_messages_failed_total as Counter).reset();
    for (const [outcome, count] of Object.entries(figures.failures)) {
      (this.#metrics.chasqui_messages_failed_total as Counter).inc({ outcome }, count);
    }
    const { packedBytes, ...entries } = figures.fold;
    for (const [kind, count] of Object.entries(entries)) this.#show('chasqui_fold_entries', count, { kind });
    this.#show('chasqui_fold_bytes', packedBytes);
    this.#count('chasqui_journal_bytes_total', journal.handedInBytes);
    this.#show('chasqui_journal_waiting_bytes', journal.inFlightBytes);
    this.#show('chasqui_storage_bytes', storage.bytes);
    if (storage.freeBytes !== undefined) this.#show('chasqui_storage_free_bytes', storage.freeBytes);
  }

  #showProcess(): void {
    const { user, system } = process.cpuUsage();
    this.#show('process_resident_memory_bytes', process.memoryUsage.rss());
    this.#count('process_cpu_seconds_total', (user + system) / 1e6);
    this.#show('process_start_time_seconds', performance.timeOrigin / 1000);
    if (this.#delay === undefined) {
      this.#delay = monitorEventLoopDelay({ resolution: delayResolutionMs });
      this.#delay.enable();
      return;
    }
    for (const quantile of [0.5, 0.99, 1]) {
      const late = this.#delay.percentile(quantile * 100) / 1e9 - delayResolutionMs / 1000;
      if (this.#delay.count > 0) this.#show('chasqui_event_loop_delay_seconds', Math.max(0, late), { quantile });
    }
    this.#delay.reset();
  }

  #show(name: NodeMetricName, value: number, labels: Labels = {}): void {
    (this.#metrics[name] as Gauge).set(labels, value);
  }

  /** What is counted elsewhere. */
  #count(name: NodeMetricName, total: number): void {
    const counter = this.#metrics[name] as Counter;
    counter.reset();
    counter.inc(total);
  }
}
