/** The pause before a retry: `firstMs`, doubled `times` times, but at most `maxMs`. `firstMs` must be above 0. */
export function backoffMs(firstMs: number, times: number, maxMs: number): number {
  return Math.min(firstMs * 2 ** times, maxMs);
}
