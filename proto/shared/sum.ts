/** Adds up numbers, or the amount of each item. */
export function sumOf(numbers: readonly number[]): number;
export function sumOf<Item>(items: readonly Item[], amountOf: (item: Item) => number): number;
export function sumOf<Item>(
  items: readonly Item[],
  amountOf: (item: Item) => number = Number,
): number {
  return items.reduce((sum, item) => sum + amountOf(item), 0);
}
