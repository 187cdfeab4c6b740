/** Adds up numbers, or the amount of each item. */
export function sumOf(numbers: readonly number[]): number;
export function sumOf<Item>(items: readonly Item[], amountOf: (item: Item) => number): number;
export function sumOf<Item>(
  items: readonly Item[],
  amountOf: (item: Item) => number = Number,
): number {
  return items.reduce((sum, item) => sum + amountOf(item), 0);
}

/** Adds two counts. The sum is unknown if either is. */
export const sumIfKnown = (one: number | undefined, other: number | undefined) =>
  one === undefined || other === undefined ? undefined : one + other;
