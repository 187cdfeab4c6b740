import type { Receipt } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import { ChasquiError } from '../chasqui-error.ts';
import type { Messages } from '../resources/messages.ts';
import { type EndedMessage, endText } from '../resources/results.ts';
import { onAbort } from '../transport/timers.ts';
import type { CallOptions } from '../transport/transport.ts';
import type { DigestWait, WaitOptions } from './end-waiter.ts';
import type { OutgoingMessage } from './outgoing-message.ts';
import { digests } from './unsent.ts';

export interface SendAndWaitOptions extends CallOptions, Pick<WaitOptions, 'onProgress'> {
  /** Waits until the message is acked, dead, expired or dropped. */
  readonly wait: true;
  /** How long sending and waiting may take together, in ms. By default the wait has no limit. */
  readonly timeoutMs?: number | undefined;
}

/** A sent message that is finished: acked, dead, expired or dropped. */
export type EndedReceipt<Result = unknown> = Receipt & EndedMessage<Result>;

/**
 * Sends messages, and waits for the end of each. A wait starts with its receipt, because the later payloads of a long
 * list may push the first results out of the history. `sendAll` must pass each receipt to its argument.
 */
export async function withEnds(
  messages: Messages,
  sendAll: (onReceipt: (receipt: Receipt) => Receipt) => Promise<Receipt | Receipt[]>,
  { signal, timeoutMs = Number.POSITIVE_INFINITY, onProgress }: WaitOptions,
): Promise<EndedReceipt | EndedReceipt[]> {
  const until = performance.now() + timeoutMs;
  const over = new AbortController();
  const stopListening = signal && onAbort(signal, () => over.abort(signal.reason));
  const ends = new Map<Receipt, Promise<EndedReceipt>>();
  const startWaiting = (receipt: Receipt) => {
    const digest = digests.get(receipt);
    const wait: DigestWait = { signal: over.signal, onProgress, timeoutMs: until - performance.now(), digest };
    const end = messages.ended(receipt.id, wait).then((ended) => ({ ...receipt, ...ended }));
    // It is awaited below. Until then a rejection must not count as unhandled.
    end.catch(() => {});
    ends.set(receipt, end);
    return receipt;
  };
  try {
    const sent = await sendAll(startWaiting);
    return await (Array.isArray(sent) ? Promise.all(sent.map((receipt) => ends.get(receipt)!)) : ends.get(sent)!);
  } catch (error) {
    over.abort(error);
    throw error;
  } finally {
    stopListening?.();
  }
}

/** Gives a request a time to live, so that no worker starts on it after its caller has given up or died. */
export function expiringAfter<T>(timeoutMs: number, message: OutgoingMessage<T>): OutgoingMessage<T> {
  if (message?.ttlMs !== undefined || timeoutMs > limits.ttlMsMax) return message;
  return { ...message, ttlMs: Math.max(1, Math.ceil(timeoutMs)) };
}

/** The result of a request. @throws ChasquiError `not_acked` */
export function replyOf<Result>(end: EndedMessage<Result>): Result {
  if (end.state === 'acked') return end.result as Result;
  throw new ChasquiError('not_acked', {
    detail: `The request ${endText(end)}`,
    about: `message ${end.id}`,
    results: [end],
  });
}
