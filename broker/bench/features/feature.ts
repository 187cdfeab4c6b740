import type { BenchResult, Scale } from '../harness/benchmark.ts';

/** One measurement of a feature, beside the same work without the feature. */
export interface Comparison {
  /** The measured value and its unit, such as `receive, p99 ms`. */
  readonly what: string;
  readonly without: number;
  readonly with: number;
}

export interface FeatureResult extends Pick<BenchResult, 'durability'> {
  readonly comparisons: readonly Comparison[];
}

/** A feature whose cost the suite `features` measures, at a tenth of its size and at the whole. */
export interface Feature {
  /** The name that `--only` matches. */
  readonly name: string;
  /** The plural noun that the size counts, such as `exhausted keys`. */
  readonly unit: string;
  /** The whole size. It follows `scale.backlog`, which is 1,000,000 outside of tests. */
  sizeAt(scale: Scale): number;
  /** Measures one size. Each size returns the same comparisons in the same order. */
  measure(size: number, scale: Scale): Promise<FeatureResult>;
}
