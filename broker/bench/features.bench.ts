import type { Feature, FeatureResult } from './features/feature.ts';
import { severalFilters } from './features/filters.ts';
import { ratePerKey } from './features/rate-per-key.ts';
import { keptResults } from './features/results.ts';
import { topicDedup } from './features/topic-dedup.ts';
import type { Benchmark, BenchResult, Scale } from './harness/benchmark.ts';
import { short, whole } from './harness/report.ts';

const measuredFeatures: readonly Feature[] = [severalFilters, ratePerKey, keptResults, topicDedup];

const headings = ['', 'size', 'without', 'with', 'with : without', 'whole : tenth'];

const ratio = (value: number, base: number) => (base > 0 ? `${short(value / base)} ×` : '');

/** Measures a feature at both sizes. Returns two lines of the table for each comparison. */
async function measureFeature(feature: Feature, scale: Scale) {
  const wholeSize = feature.sizeAt(scale);
  const sizes = [Math.ceil(wholeSize / 10), wholeSize];
  const results: FeatureResult[] = [];
  for (const size of sizes) {
    scale.logProgress(`${feature.name}: ${whole(size)} ${feature.unit}`);
    results.push(await feature.measure(size, scale));
  }

  const { comparisons, durability } = results[0]!;
  const lines = comparisons.flatMap((tenth, row) =>
    sizes.map((size, at) => {
      const measured = results[at]!.comparisons[row]!;
      return [
        `${feature.name}: ${measured.what}`,
        `${whole(size)} ${feature.unit}`,
        short(measured.without),
        short(measured.with),
        ratio(measured.with, measured.without),
        measured === tenth ? '' : ratio(measured.with, tenth.with),
      ];
    }),
  );
  return { lines, durability };
}

async function run(scale: Scale): Promise<BenchResult> {
  const chosen = measuredFeatures.filter(({ name }) => scale.only?.test(name) ?? true);
  if (chosen.length === 0) {
    const names = measuredFeatures.map(({ name }) => name).join(', ');
    throw new Error(`--only matches no feature. The features are: ${names}`);
  }

  const results = await Array.fromAsync(chosen.values().map((one) => measureFeature(one, scale)));
  return {
    rows: [],
    findings: [],
    table: [headings, ...results.flatMap(({ lines }) => lines)],
    durability: results[0]!.durability,
  };
}

export const features: Benchmark = {
  name: 'features',
  asks: 'What does each feature cost beside the same work without it, at a tenth of its size and at the whole?',
  run,
};
