import type { ListEnd, Listing, Named } from './list-state.ts';
import { namePattern } from './text-pattern.ts';

/** What a list may be ordered by beside the name: every key puts the largest first. */
export type Weights<Item> = Readonly<Record<string, (item: Item) => number>>;

/** What can happen to the list of a view. `by` counts rows; ±Infinity reaches the ends. */
export type ListEvent<Item> =
  /** All that there is. */
  | { readonly type: 'arrived'; readonly items: readonly Item[]; readonly total: number | undefined }
  /** So many there are. */
  | { readonly type: 'counted'; readonly total: number }
  /** The answer to a wish. */
  | { readonly type: 'listed'; readonly listing: Listing<Item>; readonly wish: number }
  /** One of both ends, which are kept at hand. */
  | { readonly type: 'end-read'; readonly end: ListEnd; readonly listing: Listing<Item> }
  | { readonly type: 'created'; readonly item: Item }
  | { readonly type: 'changed'; readonly name: string; readonly change: Partial<Item> }
  | { readonly type: 'deleted'; readonly name: string }
  | { readonly type: 'moved'; readonly by: number }
  | { readonly type: 'sorted' }
  | { readonly type: 'filtered'; readonly filter: string }
  | { readonly type: 'sought'; readonly name: string };

const byName = (a: Named, b: Named): number => (a.name < b.name ? -1 : Number(a.name > b.name));

export function compareBy<Item extends Named>(sort: string, weights: Weights<Item>): (a: Item, b: Item) => number {
  const of = weights[sort];
  return of === undefined ? byName : (a, b) => of(b) - of(a) || byName(a, b);
}

export function matches({ name }: Named, filter: string): boolean {
  return namePattern(filter).matches(name);
}

export function nextSort(sort: string, weights: Readonly<Record<string, unknown>>): string {
  const keys = ['name', ...Object.keys(weights)];
  return keys[(keys.indexOf(sort) + 1) % keys.length]!;
}
