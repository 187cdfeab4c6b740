import { sleep } from '../../client/internal.ts';

/** Sleeps, and returns early when the signal aborts. */
export async function abortableSleep(ms: number, signal: AbortSignal): Promise<void> {
  await sleep(ms, signal).catch(() => {});
}
