import type { Latency } from '../harness/measure.ts';
import { short } from '../harness/report.ts';

export const fallsBehind = 'falls behind';

/** Formats the median and the p99. */
export function latencyText(latency: Latency): string {
  const { p50Ms, p99Ms } = latency.percentiles();
  return `${short(p50Ms!)} / ${short(p99Ms!)}`;
}

/** The table of `steady`, with one column for each broker. */
export class ResultTable {
  readonly #rows = new Map<string, Map<string, string>>();
  readonly #only: RegExp | undefined;

  constructor(only: RegExp | undefined) {
    this.#only = only;
  }

  /** Whether `--only` asks for this cell. */
  wants(title: string, { name }: { readonly name: string }): boolean {
    return this.#only?.test(`${title}, ${name}`) !== false;
  }

  set(title: string, { name }: { readonly name: string }, text: string): void {
    this.#rows.set(title, (this.#rows.get(title) ?? new Map()).set(name, text));
  }

  table(names: readonly string[]): string[][] {
    const lines = [...this.#rows].map(([title, cells]) => [
      title,
      ...names.map((name) => cells.get(name) ?? ''),
    ]);
    return [['', ...names], ...lines];
  }
}
