import type {
  CorrectionJson,
  CorrectResult,
  MessageStatus,
  MessageStatusQuery,
  OutgoingJson,
  Receipt,
  Refused,
} from '../../../proto/http/messages.ts';
import { messagePaths, queuePaths } from '../../../proto/http/paths.ts';
import type { MessageEnd } from '../../../proto/http/wait-for-result-schemas.ts';
import { randomId } from '../../../proto/shared/bytes.ts';
import { encodeJson, isErrorOrRegExp } from '../send/encode-json.ts';
import { type DigestWaitOptions, ResultWaiter, type WaitOptions } from '../send/result-waiter.ts';
import { type SendResponse, sendResponseOf, withoutOwnRetry } from '../send/send-body.ts';
import type { Sender } from '../send/sender.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import { hasResults } from '../transport/message-call-types.ts';
import type { RetryBudgetOptions } from '../transport/retry-budget.ts';
import type { CallOptions, RestCall } from '../transport/transport.ts';
import {
  callOptions,
  knownOptions,
  type MethodUsage,
  refuseUnknownOptions,
} from '../unknown-option-checks.ts';
import { decodeEndedMessage, type EndedMessage } from './job-result-encoding.ts';
import { GroupMessages } from './receive-settle-browse-calls.ts';

export interface SendOptions extends CallOptions {
  /**
   * Sending the same batch again with the same key creates no duplicates. With a key, the client
   * retries by itself.
   */
  readonly idempotencyKey?: string | undefined;
}

const sendUsage: MethodUsage<SendOptions> = {
  call: 'messages.send(messages, …)',
  takes: { idempotencyKey: true, ...callOptions },
};
// A shared poll cannot carry the `requestId`, but programs pass the same options to all calls.
const waitUsage: MethodUsage<WaitOptions & CallOptions> = {
  call: 'ended(id, …)',
  takes: { onProgress: true, ...callOptions },
};
const statusUsage: MethodUsage<CallOptions & MessageStatusQuery> = {
  call: 'status(id, …)',
  takes: { history: true, payloadText: true, ...callOptions },
};

/**
 * Low-level REST calls that send messages, look them up and consume them from queues. Most programs
 * use `chasqui.queue(name)` or `chasqui.topic(name)`.
 */
export class Messages extends GroupMessages {
  readonly #calls: AuthorizedCalls;
  readonly #sender: Sender;
  readonly #waiter: ResultWaiter;

  /** Creates the calls of one client. `waiting.signal` aborts when the client closes. */
  constructor(calls: AuthorizedCalls, sender: Sender, waiting: RetryBudgetOptions) {
    super(calls, queuePaths);
    this.#calls = calls;
    this.#sender = sender;
    this.#waiter = new ResultWaiter(calls, waiting);
  }

  /**
   * Sends a batch. Returns one result per message, in order. The whole batch waits for this
   * client's earlier cancels of its dedup ids.
   * @throws ChasquiError when the batch as a whole was refused.
   */
  async send(
    messages: readonly OutgoingJson[],
    options: SendOptions = {},
  ): Promise<(Receipt | Refused)[]> {
    const { idempotencyKey, ...rest } = knownOptions(options, sendUsage);
    const repeatable = idempotencyKey !== undefined;
    const body = encodeJson({ messages });
    // Payloads are checked singly too: inside an object, a function is left out.
    for (const [index, { payload }] of messages.entries()) {
      if (typeof payload === 'function' || isErrorOrRegExp(payload)) {
        encodeJson(payload, `/messages/${index}/payload`);
      }
    }

    const response = await this.#sender.idOrder.sendBatch(messages, rest, (call) =>
      this.#calls.carry({ ...call, kind: 'sendJson', body, idempotencyKey, repeatable }),
    );
    const { results, repeated } = sendResponseOf(response);
    return repeated ? results.map(withoutOwnRetry) : results;
  }

  /**
   * Replaces a waiting message or a dead letter of a queue with a corrected one, in one step.
   * @throws ChasquiError `message_gone` if the original is leased or has ended, `queue_full`.
   */
  async correct(
    queue: string,
    id: string,
    message: CorrectionJson,
    options: CallOptions = {},
  ): Promise<CorrectResult> {
    refuseUnknownOptions(options, 'messages.correct(queue, id, message, …)');

    const body = encodeJson({ messages: [message] });
    const call = {
      ...options,
      method: 'POST',
      path: queuePaths.correct(queue, id),
      body,
      repeatable: true,
    } as const;
    return this.#calls.ask({ ...call, headers: { 'idempotency-key': randomId() } });
  }

  /**
   * Sends a batch of messages (`POST /v1/messages`) whose request body is already encoded.
   * @internal
   */
  async sendText(
    body: string | Uint8Array,
    options: CallOptions & Pick<RestCall, 'repeatable' | 'headers' | 'place' | 'onSent'>,
  ): Promise<SendResponse> {
    const call = {
      ...options,
      method: 'POST',
      path: messagePaths.all,
      body,
      isResponse: hasResults,
    } as const;
    return sendResponseOf(await this.#calls.call(call));
  }

  /**
   * Returns a message's state and, with `history`, its past events. It also takes the `MessageId`
   * of SQS.
   * @throws ChasquiError `message_not_found`, `message_gone`, `invalid_message_id`.
   */
  async status(id: string, options: CallOptions & MessageStatusQuery = {}): Promise<MessageStatus> {
    const { history, payloadText, ...rest } = knownOptions(options, statusUsage);
    return this.#calls.ask({
      ...rest,
      method: 'GET',
      path: messagePaths.one(id),
      query: { history, payloadText },
      repeatable: true,
    });
  }

  /**
   * Waits until a message of a queue is acked, dead, expired or dropped, and returns its result if
   * it has one. The wait survives a failover or an outage.
   * @throws ChasquiError `result_gone`, `message_not_found`, `timed_out`.
   */
  async ended<Result = unknown>(id: string, options?: WaitOptions): Promise<EndedMessage<Result>> {
    return decodeEndedMessage(await this.endedRaw(id, options));
  }

  /** Waits like `ended`, but leaves the result's exact bytes in `resultBase64`. */
  async endedRaw(id: string, options?: WaitOptions): Promise<MessageEnd> {
    return this.#waiter.wait(id, knownOptions(options, waitUsage));
  }

  /** Waits like `endedRaw`, for a message that this client has just sent. @internal */
  async endOfSent(id: string, options: DigestWaitOptions): Promise<MessageEnd> {
    return this.#waiter.wait(id, options);
  }
}
