/** The delay before a retry: `firstMs`, doubled `times` times, but at most `maxMs`. */
export function backoffMs(firstMs: number, times: number, maxMs: number): number {
  // Without a limit the factor would overflow, and 0 times infinity is not a number.
  return Math.min(firstMs * 2 ** Math.min(times, 64), maxMs);
}
