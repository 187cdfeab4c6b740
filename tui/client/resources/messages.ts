import type {
  MessageStatus,
  MessageStatusQuery,
  OutgoingJson,
  Receipt,
  Refused,
  SendResults,
} from '../../../proto/http/messages.ts';
import { messagePaths, queuePaths } from '../../../proto/http/paths.ts';
import type { MessageEnd } from '../../../proto/http/results.ts';
import type { Problem } from '../../../proto/http/shared.ts';
import { fromMessageUuid } from '../../../proto/message-uuid.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { callOptions, knownOptions, type Usage } from '../known-options.ts';
import { encodeJson, isErrorOrPattern } from '../send/encode-json.ts';
import { EndWaiter, type WaitOptions } from '../send/end-waiter.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import type { RetryBudgetOptions } from '../transport/retry-budget.ts';
import type { Call, CallOptions } from '../transport/transport.ts';
import { GroupMessages } from './group-messages.ts';
import { decodeEnd, type EndedMessage } from './results.ts';

export interface SendOptions extends CallOptions {
  /** Sending the same batch again with the same key creates no duplicates. With a key, the client retries by itself. */
  readonly idempotencyKey?: string | undefined;
}

const sendUsage: Usage<SendOptions> = {
  call: 'messages.send(messages, …)',
  takes: { idempotencyKey: true, ...callOptions },
};
const statusUsage: Usage<CallOptions & MessageStatusQuery> = {
  call: 'status(id, …)',
  takes: { history: true, payloadText: true, ...callOptions },
};

/** Results of a send. `repeated` is true after a lost response: the results may then describe an earlier try. */
export type SendAnswer = SendResults & { readonly repeated: boolean; readonly requestId: string | undefined };

/**
 * Low-level REST calls that send messages, look them up and consume them from queues. Most programs use
 * `chasqui.queue(name)` or `chasqui.topic(name)`.
 */
export class Messages extends GroupMessages {
  readonly #calls: AuthorizedCalls;
  readonly #waiter: EndWaiter;

  /** Creates the calls of one client. `waiting.signal` aborts when the client closes. */
  constructor(calls: AuthorizedCalls, waiting: RetryBudgetOptions) {
    super(calls, queuePaths);
    this.#calls = calls;
    this.#waiter = new EndWaiter(calls, waiting);
  }

  /**
   * Sends a batch. Returns one result per message, in order.
   * @throws ChasquiError when the batch as a whole was refused.
   */
  async send(messages: readonly OutgoingJson[], options: SendOptions = {}): Promise<(Receipt | Refused)[]> {
    const { idempotencyKey, ...rest } = knownOptions(options, sendUsage);
    const headers = idempotencyKey === undefined ? {} : { 'idempotency-key': idempotencyKey };
    const repeatable = idempotencyKey !== undefined;
    const body = encodeJson({ messages });
    // Payloads are checked singly too: inside an object, NaN silently becomes null and a function is left out.
    for (const [place, { payload }] of messages.entries())
      if (typeof payload === 'number' || typeof payload === 'function' || isErrorOrPattern(payload))
        encodeJson(payload, `/messages/${place}/payload`);
    return (await this.sendText(body, { ...rest, headers, repeatable })).results;
  }

  /** Sends a batch of messages (`POST /v1/messages`) whose request body is already encoded. */
  async sendText(
    body: string | Uint8Array,
    options: CallOptions & Pick<Call, 'repeatable' | 'headers' | 'place' | 'onSent'>,
  ): Promise<SendAnswer> {
    const call = { ...options, method: 'POST', path: messagePaths.all, body, isAnswer: hasResults } as const;
    const answer = await this.#calls.call(call);
    if (!hasResults(answer.body))
      throw new ChasquiError('outcome_unknown', { detail: 'The answer did not come from a Chasqui node.' });
    const { results, requestId = answer.requestId } = answer.body as SendResults & Partial<Pick<Problem, 'requestId'>>;
    return { results, repeated: answer.repeated, requestId };
  }

  /**
   * Returns a message's state and, with `history`, its past events. It also takes the `MessageId` of SQS.
   * @throws ChasquiError `message_not_found`, `message_gone`, `invalid_message_id`.
   */
  status(id: string, options: CallOptions & MessageStatusQuery = {}): Promise<MessageStatus> {
    const { history, payloadText, ...rest } = knownOptions(options, statusUsage);
    const query = { history, payloadText };
    const ask = (name: string): Promise<MessageStatus> =>
      this.#calls.ask({ ...rest, method: 'GET', path: messagePaths.one(name), query, repeatable: true });
    return ask(id).catch((error) => {
      // A node before 0.3.0 takes only the plain id.
      const plain = fromMessageUuid(id);
      if (plain !== id && error instanceof ChasquiError && error.code === 'invalid_message_id') return ask(plain);
      throw error;
    });
  }

  /**
   * Waits until a message of a queue is acked, dead, expired or dropped, and returns its result if it has one. The wait
   * goes on through a change of leader or an outage.
   * @throws ChasquiError `result_gone`, `message_not_found`, `timed_out`.
   */
  async ended<Result = unknown>(id: string, options?: WaitOptions): Promise<EndedMessage<Result>> {
    return decodeEnd(await this.endedRaw(id, options));
  }

  /** Waits like `ended`, but leaves the result's exact bytes in `resultBase64`. */
  endedRaw(id: string, options?: WaitOptions): Promise<MessageEnd> {
    return this.#waiter.wait(id, options);
  }
}

/** Whether the body has per-message results. An error response has them too if every message was refused. */
function hasResults(body: unknown): body is SendResults {
  return typeof body === 'object' && body !== null && Array.isArray((body as Problem).results);
}
