import type {
  MessageStatus,
  MessageStatusQuery,
  OutgoingJson,
  Receipt,
  Refused,
  SendResults,
} from '../../proto/http/messages.ts';
import { messagePaths, queuePaths } from '../../proto/http/paths.ts';
import type { Problem } from '../../proto/http/shared.ts';
import type { AuthorizedCalls } from './authorized-calls.ts';
import { ChasquiError } from './chasqui-error.ts';
import { encodeJson } from './encode-json.ts';
import { GroupMessages } from './group-messages.ts';
import type { Call, CallOptions } from './transport.ts';

export interface SendOptions extends CallOptions {
  /** Sending the same batch again under the same key does not double it; the call is then retried by itself. */
  readonly idempotencyKey?: string | undefined;
}

/** `repeated`: an answer was lost before, so the results may report what an earlier try did. */
export type SendAnswer = SendResults & { readonly repeated: boolean };

/**
 * Messages as the REST contract has them, one method a call; where one names a group it is a queue. Programs rather use
 * `chasqui.queue(name)` and `chasqui.topic(name)`.
 */
export class Messages extends GroupMessages {
  readonly #calls: AuthorizedCalls;

  constructor(calls: AuthorizedCalls) {
    super(calls, queuePaths);
    this.#calls = calls;
  }

  /** One result per message, in order. @throws ChasquiError when the batch as a whole was refused. */
  async send(messages: readonly OutgoingJson[], options: SendOptions = {}): Promise<(Receipt | Refused)[]> {
    const { idempotencyKey, ...rest } = options;
    const headers = idempotencyKey === undefined ? {} : { 'idempotency-key': idempotencyKey };
    const repeatable = idempotencyKey !== undefined;
    const body = encodeJson({ messages });
    // Within an object NaN is null, and a function is left out.
    for (const [place, { payload }] of messages.entries())
      if (
        typeof payload === 'number' ||
        typeof payload === 'function' ||
        payload instanceof Error ||
        payload instanceof RegExp
      )
        encodeJson(payload, `/messages/${place}/payload`);
    return (await this.sendText(body, { ...rest, headers, repeatable })).results;
  }

  /** `POST /v1/messages` with a body that is JSON text already. */
  async sendText(
    body: string,
    options: CallOptions & Pick<Call, 'repeatable' | 'headers' | 'place' | 'onSent'>,
  ): Promise<SendAnswer> {
    const call = { ...options, method: 'POST', path: messagePaths.all, body, isAnswer: hasResults } as const;
    const answer = await this.#calls.call(call);
    if (!hasResults(answer.body))
      throw new ChasquiError('outcome_unknown', { detail: 'The answer is not one of a Chasqui node.' });
    return { results: answer.body.results, repeated: answer.repeated };
  }

  /**
   * Where a message is; with `history` also what happened to it. @throws ChasquiError `message_not_found`, `message_gone`,
   * `invalid_message_id`.
   */
  status(id: string, options: CallOptions & MessageStatusQuery = {}): Promise<MessageStatus> {
    const { history, ...rest } = options;
    return this.#calls.ask({
      ...rest,
      method: 'GET',
      path: messagePaths.one(id),
      query: { history },
      repeatable: true,
    });
  }
}

/** When no message was accepted the answer is a problem, which says why one by one. */
function hasResults(body: unknown): body is SendResults {
  return typeof body === 'object' && body !== null && Array.isArray((body as Problem).results);
}
