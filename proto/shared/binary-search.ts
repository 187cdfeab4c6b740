/**
 * Counts the items at the start of a sorted list that come before a position, by binary search.
 * `isBefore` must be true for these items, and false for all others. The count is also the index of
 * the first other item.
 */
export function countBefore(length: number, isBefore: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

/**
 * Finds the block of a sorted list that a position belongs to: the last one that begins at or
 * before the position, or else the first one. Returns its index.
 */
export function findBlock(length: number, beginsBefore: (index: number) => boolean): number {
  return Math.max(0, countBefore(length, beginsBefore) - 1);
}
