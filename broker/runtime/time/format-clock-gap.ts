/** Formats the size of a difference between two clocks, such as `45 s` or `60 min`. */
export function formatClockSpan(ms: number): string {
  const seconds = Math.round(Math.abs(ms) / 1_000);
  if (seconds < 120) {
    return `${seconds} s`;
  }
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}

/** Formats how far a clock is ahead of the right time, such as `60 min ahead` or `45 s behind`. */
export function formatClockGap(aheadMs: number): string {
  return `${formatClockSpan(aheadMs)} ${aheadMs < 0 ? 'behind' : 'ahead'}`;
}
