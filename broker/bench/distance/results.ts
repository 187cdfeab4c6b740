import type { Scale } from '../question.ts';
import { short, whole } from '../report.ts';
import { thisCheckout } from '../rivals/chasqui.ts';
import { Figures } from '../steady/figures.ts';
import type { Store } from './sides.ts';

/** A cell of the table. */
export interface Cell {
  readonly title: string;
  readonly program: string;
  readonly store: Store;
}

/** A measured value. Ratios use `value`, and the table shows `text` if there is one. */
export interface Figure {
  readonly unit: string;
  readonly value: number;
  readonly text?: string;
}

/** The figures of `distance`, with one column for each store. */
export class Results {
  readonly #only: Scale['only'];
  readonly #measured: (Cell & Figure)[] = [];

  constructor({ only }: Scale) {
    this.#only = only;
  }

  /** Whether `--only` asks for this cell. */
  wants({ title, program, store }: Cell): boolean {
    return this.#only?.test(`${title}, ${program}, ${store.name}`) !== false;
  }

  add(cell: Cell, figures: readonly Figure[]): void {
    this.#measured.push(...figures.map((figure) => ({ ...cell, ...figure })));
  }

  /** Returns the table. Below the programs of each title are the ratios of this checkout to them. */
  table(stores: readonly Store[]): string[][] {
    const figures = new Figures(undefined);
    const groups = Map.groupBy(this.#measured, ({ title, unit }) => `${title}: ${unit}`);

    for (const [heading, group] of groups) {
      for (const { program, store, value, text } of group) {
        const shown = text ?? (value < 100 ? short(value) : whole(value));
        figures.set(`${heading}, ${program}`, store, shown);
      }

      const ours = group.filter(({ program }) => program === thisCheckout.name);
      for (const theirs of group.filter((one) => !ours.includes(one))) {
        const own = ours.find(({ store }) => store === theirs.store);
        if (own !== undefined) {
          const ratio = `${short(own.value / theirs.value)} ×`;
          figures.set(`${heading}, ${own.program} : ${theirs.program}`, theirs.store, ratio);
        }
      }
    }
    return figures.table(stores.map(({ name }) => name));
  }
}

/** Returns the order of a round. Every other is reversed, since a side may still tidy up. */
export function inOrderOf<T>(round: number, sides: readonly T[]): readonly T[] {
  return round % 2 === 0 ? sides : sides.toReversed();
}

/** Returns the number of rounds for work whose turns take seconds. */
export const fewRounds = ({ peerRounds }: Scale): number => Math.ceil(peerRounds / 3);
