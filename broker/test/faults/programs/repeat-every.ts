/** The time after which a step that hangs no longer holds up the next one. */
const hangsAfterMs = 1_000;

/**
 * Calls `step` every `everyMs`, and returns the timer. A slow cluster gets fewer calls, so that
 * they do not pile up. But a call that hangs must not hide that new calls work again.
 */
export function repeatEvery(everyMs: number, step: () => Promise<unknown>): NodeJS.Timeout {
  let openSince: number | undefined;
  return setInterval(async () => {
    const begunAt = performance.now();
    if (openSince !== undefined && begunAt - openSince < hangsAfterMs) {
      return;
    }
    openSince = begunAt;
    await step();
    if (openSince === begunAt) {
      openSince = undefined;
    }
  }, everyMs);
}
