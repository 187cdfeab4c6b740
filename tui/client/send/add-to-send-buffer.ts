// Takes the messages of one call of `send` or `publish` to the send buffer.

import type { Receipt } from '../../../proto/http/messages.ts';
import { ChasquiError } from '../chasqui-error.ts';
import type { PayloadValidator, SchemaRefusals } from '../receive/payload-schema.ts';
import type { SendTurn } from './dedup-id-cancel-order.ts';
import type { OutgoingMessage } from './outgoing-message.ts';
import type { PendingSendCall, SendCallOptions } from './pending-send-calls.ts';
import { waitedTooLongError } from './send-retry-rules.ts';
import type { Sender } from './sender.ts';

/** Adds one message to the send buffer. `turn` is its position among the cancels of its client. */
export type SendOne = (
  message: OutgoingMessage,
  turn?: SendTurn,
  open?: PendingSendCall,
) => Promise<Receipt>;

export interface SendCall {
  readonly sender: Sender;
  readonly options: SendCallOptions | undefined;
  readonly check: PayloadValidator | undefined;
  readonly send: SendOne;
}

type OneOrList = OutgoingMessage | readonly OutgoingMessage[];

/** The messages of a call, each with its turn, and with the refusal of its schema check. */
interface CheckedMessages {
  readonly messages: readonly OutgoingMessage[];
  readonly turns: readonly (SendTurn | undefined)[];
  readonly refusals: SchemaRefusals;
  readonly open: PendingSendCall | undefined;
}

/** Makes `send` wait while the send buffer is full, instead of failing. */
export function withBackpressure(sender: Sender, send: SendOne): SendOne {
  return async (message, turn, open) => {
    while (sender.mustWaitForCapacity(turn, open)) {
      await sender.capacityFreed(open);
    }
    return send(message, turn, open);
  };
}

/** Sends like `sendAll`, in order with the client's cancels in a queue. */
export function sendToQueue(
  call: SendCall,
  queue: string,
  one: OneOrList,
): Promise<Receipt | Receipt[]> {
  const { idOrder, prefixOrder } = call.sender;
  const turns = isList(one) ? idOrder.takeTurns(queue, one) : [idOrder.takeTurn(queue, one)];

  const sent = sendAll(call, one, turns);
  if (!isList(one) && turns[0] === undefined) {
    return sent;
  }

  prefixOrder.track(queue, sent);
  return sent.finally(() => {
    prefixOrder.forget(sent);
    for (const turn of turns) {
      idOrder.endTurn(turn);
    }
  });
}

/**
 * Sends one message or a list. Tries every message of a list, then rejects with the first refusal,
 * if any. `turns` has the turn of each message, and the caller must end them all afterwards.
 */
export function sendAll(
  call: SendCall,
  one: OneOrList,
  turns: readonly (SendTurn | undefined)[] = [],
): Promise<Receipt | Receipt[]> {
  const { sender, options, check } = call;
  // The program may reuse its array as soon as the call returns.
  const messages = isList(one) ? [...one] : [one];
  const checked = check?.refusalsOf(messages) ?? [];

  const mayEnterLate = isList(one) || hasBlob(one) || checked instanceof Promise;
  if (!mayEnterLate && !options?.wait) {
    return sendSingle(call, { messages, turns, refusals: checked, open: undefined });
  }

  return sender.runCall<Receipt | Receipt[]>(options, (open) => {
    const sendChecked = (refusals: SchemaRefusals) =>
      (isList(one) ? sendList : sendSingle)(call, { messages, turns, refusals, open });
    return checked instanceof Promise
      ? afterCheck(checked, messages, open, sendChecked)
      : sendChecked(checked);
  });
}

/** Calls `send` with the results of a schema check. An overdue call does not wait for them. */
function afterCheck(
  checked: Promise<SchemaRefusals>,
  messages: readonly OutgoingMessage[],
  open: PendingSendCall | undefined,
  send: (refusals: SchemaRefusals) => Promise<Receipt | Receipt[]>,
): Promise<Receipt | Receipt[]> {
  return new Promise((resolve) => {
    const refuseAll = () => resolve(send(messages.map(() => ({ error: waitedTooLongError() }))));
    const stopListening = open?.onOverdue(refuseAll);

    void checked.then((refusals) => {
      stopListening?.();
      if (!open?.isOverdue) {
        resolve(send(refusals));
      }
    });
  });
}

function sendSingle(
  { send }: SendCall,
  { messages, turns, refusals, open }: CheckedMessages,
): Promise<Receipt> {
  const message = messages[0]!;
  if (refusals[0] !== undefined) {
    return Promise.reject(refusals[0].error);
  }
  if (hasBlob(message)) {
    return readBlob(message).then((readable) => send(readable, turns[0], open));
  }
  return send(message, turns[0], open);
}

async function sendList(
  { sender, send }: SendCall,
  { messages, turns, refusals, open }: CheckedMessages,
): Promise<Receipt[]> {
  const { idOrder } = sender;
  const sent: Promise<Receipt>[] = [];
  for (const message of messages) {
    const turn = turns[sent.length];
    const refusal = refusals[sent.length];
    const readable = hasBlob(message) && !refusal ? await readBlob(message) : message;

    // Another list may take the space first.
    while (sender.mustWaitForCapacity(turn, open)) {
      await sender.capacityFreed(open);
    }
    const receipt = refusal ? Promise.reject(refusal.error) : send(readable, turn, open);

    // A cancel waits only for its own message. The result is awaited below, and until then a
    // rejection must not count as unhandled.
    const endTurn = () => idOrder.endTurn(turn);
    receipt.then(endTurn, endTurn);
    sent.push(receipt);
  }
  return receiptsOf(await Promise.allSettled(sent));
}

/** Returns the receipts of a list. Throws its first refusal, with the outcome of each message. */
function receiptsOf(outcomes: readonly PromiseSettledResult<Receipt>[]): Receipt[] {
  const results = outcomes.map(receiptOrError);
  const refused = outcomes.filter((outcome) => outcome.status === 'rejected');
  if (refused.length === 0) {
    return results as Receipt[];
  }

  const first: unknown = refused[0]!.reason;
  if (!(first instanceof ChasquiError)) {
    throw first;
  }
  throw new ChasquiError(first.code, {
    detail: `${refused.length} of ${outcomes.length} messages were not accepted; the first: ${first.message}`,
    retryAfterMs: first.retryAfterMs,
    requestId: first.requestId,
    issues: first.issues,
    results,
    cause: first,
  });
}

/**
 * The entry of one message in `results`. An abort's reason can be any value, and must not look like
 * a receipt.
 */
function receiptOrError(outcome: PromiseSettledResult<Receipt>): Receipt | Error {
  if (outcome.status === 'fulfilled') {
    return outcome.value;
  }
  if (outcome.reason instanceof Error) {
    return outcome.reason;
  }
  const detail = 'The send was aborted before it was confirmed.';
  return new ChasquiError('outcome_unknown', { detail, cause: outcome.reason });
}

const hasBlob = (message: OutgoingMessage | undefined): boolean => message?.payload instanceof Blob;

async function readBlob(message: OutgoingMessage): Promise<OutgoingMessage> {
  return { ...message, payload: await (message.payload as Blob).arrayBuffer() };
}

function isList(one: OneOrList): one is readonly OutgoingMessage[] {
  return Array.isArray(one);
}
