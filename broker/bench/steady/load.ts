// The traffic of `steady`.
import { setTimeout as sleep } from 'node:timers/promises';
import { slowly, waitUntil } from '../../test/rig/wait-until.ts';
import type { Latency } from '../harness/measure.ts';
import { textPayload } from '../harness/traffic.ts';
import type { Calls, Send, WorkerPlan } from '../rivals/rival.ts';

/** Returns a text whose JSON has this many KiB. */
export const payloadOf = (kibibytes: number): string =>
  ''.padEnd(kibibytes * 1024 - 2, textPayload);

export const payload = payloadOf(1);

export const usualWorker = { concurrency: 50, prefetch: 250 };

/** A broker has fallen behind when the unconfirmed messages are those of this many seconds. */
const behindSeconds = 2;

/**
 * Sends at a fixed rate until `work` ends, without waiting for responses. A latency counts from the
 * moment when the message was due, so a stall counts for every message that it holds up. Returns
 * false if the broker fell behind.
 */
export async function sendAtRate(
  send: Send,
  perSecond: number,
  work: Promise<unknown>,
  latency: Latency,
) {
  let isWorking = true;
  const ended = work.finally(() => (isWorking = false));
  const open = new Set<Promise<unknown>>();
  const hasKeptUp = () => open.size <= perSecond * behindSeconds;
  for (let dueAt = performance.now(); isWorking && hasKeptUp();) {
    for (const now = performance.now(); dueAt <= now; dueAt += 1_000 / perSecond) {
      const since = dueAt;
      const sending: Promise<unknown> = send(payload).then(() => {
        latency.add(since);
        open.delete(sending);
      });
      open.add(sending);
    }
    await sleep(Math.max(1, dueAt - performance.now()));
  }
  const result = hasKeptUp();
  await Promise.all([ended, ...open]);
  return result;
}

/**
 * Runs `sendAll` beside a worker with an empty handler. Resolves when the worker has acked all
 * those messages.
 */
export async function withWorker<Result>(
  calls: Calls,
  sendAll: (send: Send) => Promise<Result>,
  plan: Omit<WorkerPlan, 'handle'> = usualWorker,
): Promise<Result> {
  let unhandled = 0;
  const stop = await calls.work!({ ...plan, handle: () => unhandled-- });
  const result = await sendAll((text) => {
    unhandled += 1;
    return calls.send(text);
  });
  await waitUntil('the worker has handled all messages', () => unhandled <= 0, {
    ...slowly,
    everyMs: 5,
  });
  await stop();
  return result;
}
