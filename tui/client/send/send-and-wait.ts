import type { Receipt } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import { ChasquiError } from '../chasqui-error.ts';
import {
  decodeEndedMessage,
  type EndedMessage,
  messageEndText,
} from '../resources/job-result-encoding.ts';
import type { Messages } from '../resources/low-level-message-calls.ts';
import { callSafely } from '../safe-callbacks.ts';
import { onAbort } from '../transport/timers.ts';
import type { CallOptions } from '../transport/transport.ts';
import type { SendOne } from './add-to-send-buffer.ts';
import type { OutgoingMessage } from './outgoing-message.ts';
import { digests } from './pending-message.ts';
import type { DigestWaitOptions, WaitOptions } from './result-waiter.ts';

export interface SendAndWaitOptions extends CallOptions, Pick<WaitOptions, 'onProgress'> {
  /** Waits until the message is acked, dead, expired or dropped. */
  readonly wait: true;
  /** How long sending and waiting may take together, in ms. By default the wait has no limit. */
  readonly timeoutMs?: number | undefined;
  /** Called when each message is finished, for example to show the progress of a list. */
  readonly onEnd?: ((end: EndedReceipt) => void) | undefined;
}

/** A sent message that is finished: acked, dead, expired or dropped. */
export type EndedReceipt<Result = unknown> = Receipt & EndedMessage<Result>;

interface WaitCalls {
  readonly messages: Messages;
  readonly send: SendOne;
  /** Sends a message again, as a new call. */
  readonly resend: (message: OutgoingMessage) => Promise<Receipt>;
  /** Asks whether the queue has the option `keepAckedIds`. */
  readonly keepsIds: () => Promise<boolean>;
}

/**
 * Sends messages, and waits for the end of each. A wait starts with its receipt, because the later
 * payloads of a long list may push the first ends out of the history. `sendAll` must send each
 * message with its argument.
 */
export async function sendAndWait(
  { messages, send, resend, keepsIds }: WaitCalls,
  sendAll: (send: SendOne) => Promise<Receipt | Receipt[]>,
  {
    signal,
    timeoutMs = Number.POSITIVE_INFINITY,
    onProgress,
    onEnd,
  }: Omit<SendAndWaitOptions, 'wait'>,
): Promise<EndedReceipt | EndedReceipt[]> {
  const until = performance.now() + timeoutMs;
  const over = new AbortController();
  const stopListening = signal && onAbort(signal, () => over.abort(signal.reason));
  const ends = new Map<Receipt, Promise<EndedReceipt>>();
  const endOf = async (receipt: Receipt): Promise<EndedReceipt> => {
    const own = { digest: digests.get(receipt), isDuplicate: receipt.duplicate };
    const wait: DigestWaitOptions = {
      ...own,
      signal: over.signal,
      onProgress,
      timeoutMs: until - performance.now(),
    };
    return { ...receipt, ...decodeEndedMessage(await messages.endOfSent(receipt.id, wait)) };
  };
  const sendAndStartWaiting: SendOne = async (message, turn, open) => {
    const sentAt = performance.now();
    const receipt = await send(message, turn, open);
    const end = receipt.duplicate
      ? endOfJoined(receipt, { message, sentAt, resend, keepsIds, endOf })
      : endOf(receipt);
    // It is awaited below. Until then a rejection must not count as unhandled.
    end.then((ended) => onEnd && callSafely('onEnd', () => onEnd(ended))).catch(() => {});
    ends.set(receipt, end);
    return receipt;
  };
  try {
    const sent = await sendAll(sendAndStartWaiting);
    return await (Array.isArray(sent)
      ? Promise.all(sent.map((receipt) => ends.get(receipt)!))
      : ends.get(sent)!);
  } catch (error) {
    over.abort(error);
    throw error;
  } finally {
    stopListening?.();
  }
}

/** A send that was a duplicate, and so waits for an earlier job. */
interface JoinedSend extends Pick<WaitCalls, 'resend' | 'keepsIds'> {
  readonly message: OutgoingMessage;
  /** In `performance.now()` ms. */
  readonly sentAt: number;
  readonly endOf: (receipt: Receipt) => Promise<EndedReceipt>;
}

/**
 * Waits for the earlier job with the dedup id. If that one expires first, sends the message for the
 * rest of its time. So it does if a kept id has ended with its result, between the send and the
 * wait.
 */
async function endOfJoined(receipt: Receipt, joined: JoinedSend): Promise<EndedReceipt> {
  const end = joined.endOf(receipt);
  const isIdFree = await end.then(
    ({ state, reason }) => state === 'expired' || reason === 'expired',
    (error) => error?.code === 'result_gone' && joined.keepsIds().catch(() => false),
  );
  const rest = isIdFree ? olderBy(performance.now() - joined.sentAt, joined.message) : undefined;
  if (rest === undefined) {
    return end;
  }
  const again = await joined.resend(rest);
  // A dedup window outlasts its job.
  if (again.id === receipt.id) {
    return end;
  }
  return again.duplicate ? endOfJoined(again, joined) : joined.endOf(again);
}

/** The message with the rest of its delay and of its time to live. Undefined if it has expired. */
function olderBy(ms: number, message: OutgoingMessage): OutgoingMessage | undefined {
  const { ttlMs, delayMs } = message;
  const passedMs = Math.ceil(ms);
  if (ttlMs !== undefined && ttlMs <= passedMs) {
    return undefined;
  }
  const delay = delayMs && { delayMs: Math.max(0, delayMs - passedMs) };
  return { ...message, ...delay, ...(ttlMs && { ttlMs: ttlMs - passedMs }) };
}

/**
 * Gives a request a time to live, so that no worker starts on it after its caller has given up or
 * died.
 */
export function withTimeToLive<T>(
  timeoutMs: number,
  message: OutgoingMessage<T>,
): OutgoingMessage<T> {
  if (message?.ttlMs !== undefined || timeoutMs > limits.ttlMsMax) {
    return message;
  }
  return { ...message, ttlMs: Math.max(1, Math.ceil(timeoutMs)) };
}

/** The result of a request. @throws ChasquiError `not_acked` */
export function replyOf<Result>(end: EndedMessage<Result>): Result {
  if (end.state === 'acked') {
    return end.result as Result;
  }
  throw new ChasquiError('not_acked', {
    detail: `The request ${messageEndText(end)}`,
    about: `message ${end.id}`,
    results: [end],
  });
}
