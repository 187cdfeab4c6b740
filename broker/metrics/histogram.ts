import { sumOf } from '../../proto/shared/sum.ts';
import type { MetricDefinition } from './metric-table.ts';

/** The observations of one set of labels. */
export class HistogramSeries {
  readonly #bounds: readonly number[];
  /** The number of observations in each bucket alone. The last bucket has no upper bound. */
  readonly counts: number[];
  sum = 0;

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.counts = new Array<number>(bounds.length + 1).fill(0);
  }

  observe(value: number): void {
    let bucket = 0;
    while (bucket < this.#bounds.length && value > this.#bounds[bucket]!) {
      bucket += 1;
    }
    this.counts[bucket]! += 1;
    this.sum += value;
  }
}

/**
 * A histogram for the Prometheus client's registry. The library's own takes a twentieth of the time
 * of a send.
 */
export class Histogram {
  readonly name: string;
  readonly #metric: MetricDefinition;
  readonly #series = new Map<string, HistogramSeries>();

  constructor(name: string, metric: MetricDefinition) {
    this.name = name;
    this.#metric = metric;
  }

  /** Returns the series with these values of the labels, which have spaces between them. */
  of(values = ''): HistogramSeries {
    return this.#series.getOrInsertComputed(
      values,
      () => new HistogramSeries(this.#metric.buckets!),
    );
  }

  /** Called by the registry at a scrape. */
  get() {
    const { help, labels: names = [], buckets = [] } = this.#metric;
    const values = [...this.#series].flatMap(([key, { counts, sum }]) => {
      const labels = Object.fromEntries(names.map((name, at) => [name, key.split(' ')[at]]));
      const line = (suffix: string, value: number, le?: object) => {
        return { metricName: `${this.name}_${suffix}`, labels: { ...le, ...labels }, value };
      };
      const upTo = (last: number) => sumOf(counts.slice(0, last + 1));
      const lines = counts.map((_, at) => line('bucket', upTo(at), { le: buckets[at] ?? '+Inf' }));
      return [...lines, line('sum', sum), line('count', upTo(buckets.length))];
    });
    return { name: this.name, help, type: 'histogram', values };
  }
}
