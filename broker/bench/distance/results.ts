import type { Scale } from '../harness/benchmark.ts';
import { short, whole } from '../harness/report.ts';
import { thisCheckout } from '../rivals/chasqui.ts';
import { ResultTable } from '../steady/result-table.ts';
import type { Store } from './compared-programs.ts';

/** A cell of the table. */
export interface Cell {
  readonly title: string;
  readonly program: string;
  readonly store: Store;
}

/** A measured value. Ratios use `value`, and the table shows `text` if there is one. */
export interface Measurement {
  readonly unit: string;
  readonly value: number;
  readonly text?: string;
}

/** The results of `distance`, with one column for each store. */
export class Results {
  readonly #only: Scale['only'];
  readonly #measured: (Cell & Measurement)[] = [];

  constructor({ only }: Scale) {
    this.#only = only;
  }

  /** Whether `--only` asks for this cell. */
  wants({ title, program, store }: Cell): boolean {
    return this.#only?.test(`${title}, ${program}, ${store.name}`) !== false;
  }

  add(cell: Cell, measurements: readonly Measurement[]): void {
    this.#measured.push(...measurements.map((measurement) => ({ ...cell, ...measurement })));
  }

  /**
   * Returns the table. Below the programs of each title are the ratios of this checkout to them.
   */
  table(stores: readonly Store[]): string[][] {
    const table = new ResultTable(undefined);
    const groups = Map.groupBy(this.#measured, ({ title, unit }) => `${title}: ${unit}`);

    for (const [heading, group] of groups) {
      for (const { program, store, value, text } of group) {
        const shown = text ?? (value < 100 ? short(value) : whole(value));
        table.set(`${heading}, ${program}`, store, shown);
      }

      const ours = group.filter(({ program }) => program === thisCheckout.name);
      for (const theirs of group.filter((one) => !ours.includes(one))) {
        const own = ours.find(({ store }) => store === theirs.store);
        if (own !== undefined) {
          const ratio = `${short(own.value / theirs.value)} ×`;
          table.set(`${heading}, ${own.program} : ${theirs.program}`, theirs.store, ratio);
        }
      }
    }
    return table.table(stores.map(({ name }) => name));
  }
}

/** Returns the order of a round. Every other is reversed, since a side may still tidy up. */
export function inOrderOf<T>(round: number, sides: readonly T[]): readonly T[] {
  return round % 2 === 0 ? sides : sides.toReversed();
}

/** Returns the number of rounds for work whose runs take seconds. */
export const fewRounds = ({ peerRounds }: Scale): number => Math.ceil(peerRounds / 3);
