import { sumOf } from '../../../proto/shared/sum.ts';

/** The number of buckets between a time and its double. A reported time is off by at most 9 %. */
const bucketsPerDoubling = 4;
const halfLifeMs = 30_000;

/**
 * A histogram of the times from send to ack. Recent acks count most: the weight of an ack halves
 * every 30 s.
 */
export class AckLatencyHistogram {
  readonly weights: number[] = [];
  #halvedAt = 0;

  add(ms: number, weight: number, now: number): void {
    const { weights } = this;
    const halvings = Math.abs(now - this.#halvedAt) / halfLifeMs;
    if (halvings >= 1) {
      for (let i = 0; i < weights.length; i++) {
        weights[i]! /= 2 ** halvings;
      }
      this.#halvedAt = now;
    }
    const bucket = Math.round(Math.log2(Math.max(1, ms)) * bucketsPerDoubling);
    while (weights.length <= bucket) {
      weights.push(0);
    }
    weights[bucket]! += weight;
  }
}

/**
 * The median and the 99th percentile of the histograms of some partitions. Undefined without acks.
 */
export function ackPercentiles(histograms: readonly (readonly number[])[]) {
  const buckets = histograms.flatMap((weights) => [...weights.entries()]).sort(([a], [b]) => a - b);
  const total = sumOf(buckets, ([, weight]) => weight);
  const percentile = (share: number): number => {
    let sum = 0;
    const [bucket] = buckets.find(([, weight]) => {
      sum += weight;
      return sum >= share * total;
    })!;
    return Number(Math.round(2 ** (bucket / bucketsPerDoubling)).toPrecision(2));
  };
  return total > 0 ? { medianMs: percentile(0.5), p99Ms: percentile(0.99) } : undefined;
}
