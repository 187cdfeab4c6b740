/**
 * Rounds a delay such as `due - Date.now()` up to whole milliseconds. A time that has passed means
 * now.
 */
export const roundUpDelay = (ms: number): number =>
  Number.isFinite(ms) ? Math.max(0, Math.ceil(ms)) : ms;
