import type { Receipt } from '../../../proto/http/messages.ts';
import type { Queue } from '../../../proto/http/queues.ts';
import type { CancelPrefixResult, CancelResult } from '../../../proto/http/unique-jobs.ts';
import type { FeedMessage, FeedOptions, OpenFeed } from '../receive/follow-feed.ts';
import type { PayloadValidator } from '../receive/payload-schema.ts';
import { type SendOne, sendToQueue, withBackpressure } from '../send/add-to-send-buffer.ts';
import { isMessageField, type OutgoingMessage } from '../send/outgoing-message.ts';
import {
  type EndedReceipt,
  replyOf,
  type SendAndWaitOptions,
  sendAndWait,
  withTimeToLive,
} from '../send/send-and-wait.ts';
import type { Sender } from '../send/sender.ts';
import type { CallOptions } from '../transport/transport.ts';
import {
  callOptions,
  knownOptions,
  type MethodUsage,
  refuseAnyOptions,
  refuseUnknownOptions,
  unknownOptionError,
} from '../unknown-option-checks.ts';
import { recordCancelPrefix } from '../worker/self-settled-jobs.ts';
import { GroupClient, type GroupDependencies } from './group-client.ts';
import type { Messages } from './low-level-message-calls.ts';
import type { NamedQueue } from './named-job-types.ts';
import type { CancelPrefixOptions, Job, Queues } from './queues.ts';

const sendUsage: MethodUsage<Partial<SendAndWaitOptions>> = {
  call: 'send(message, …)',
  takes: { wait: true, onProgress: true, onEnd: true, ...callOptions },
  instead: (name) => (isMessageField(name) ? `send({ payload, ${name} })` : undefined),
};
const requestUsage: MethodUsage<Partial<SendAndWaitOptions>> = {
  ...sendUsage,
  call: 'request(message, …)',
  instead: (name) => (isMessageField(name) ? `request({ payload, ${name} })` : undefined),
};

/** Dependencies shared by all queue handles of one client. */
export interface QueueDependencies extends GroupDependencies<Queue> {
  readonly groups: Queues;
  readonly sender: Sender;
  readonly messages: Messages;
  readonly feed: OpenFeed;
}

/**
 * A handle for one queue. Send with `queue.send()`, and consume with `queue.work()` or
 * `queue.receive()`. A handle owns no resources. `Input` is the type of the payloads that it
 * sends, and `Output` of those that it receives. They differ only if a schema converts values.
 */
export class QueueClient<Input = unknown, Output = Input> extends GroupClient<Queue, Output> {
  readonly #parts: QueueDependencies;
  readonly #check: PayloadValidator | undefined;

  constructor(name: string, parts: QueueDependencies, check?: PayloadValidator) {
    super(name, parts, check);
    this.#check = check;
    this.#parts = parts;
  }

  /**
   * Sends one message or a list. Resolves when they are durable. Retries never create duplicates.
   * Concurrent sends share a request and keep their order. While a send waits for a `cancel` of its
   * id, the rest of its list and the later sends with its id or its key stay behind it. A list
   * waits for space in the send buffer. A refused message does not stop the rest of a list: the
   * error's `results` has the outcome of each. With `wait: true` it resolves when the messages are
   * finished, with their states and results.
   * @throws (rejects with) ChasquiError: `queue_not_found`, `payload_too_large`, `invalid_request`,
   * …; `outcome_unknown` when it may have been accepted, `limit_reached` when the send buffer is
   * full (backpressure).
   */
  send<Result = unknown>(
    message: OutgoingMessage<Input>,
    options: SendAndWaitOptions,
  ): Promise<EndedReceipt<Result>>;
  send<Result = unknown>(
    messages: readonly OutgoingMessage<Input>[],
    options: SendAndWaitOptions,
  ): Promise<EndedReceipt<Result>[]>;
  send(message: OutgoingMessage<Input>, options?: CallOptions): Promise<Receipt>;
  send(messages: readonly OutgoingMessage<Input>[], options?: CallOptions): Promise<Receipt[]>;
  send(
    one: OutgoingMessage | readonly OutgoingMessage[],
    options?: CallOptions,
  ): Promise<Receipt | Receipt[]> {
    const refusal = unknownOptionError(options, sendUsage);
    if (refusal !== undefined) {
      return Promise.reject(refusal);
    }

    const { sender, messages } = this.#parts;
    const prefixCancel = sender.prefixOrder.openCancel(this.name);
    const send: SendOne = (message, turn, open) =>
      sender.send(this.name, message, options, { open, turn, prefixCancel });
    const call = { sender, options, check: this.#check, send };
    if (!(options as SendAndWaitOptions | undefined)?.wait) {
      return sendToQueue(call, this.name, one);
    }

    const sendWith = (sendOne: SendOne) => sendToQueue({ ...call, send: sendOne }, this.name, one);
    // The rest of the list may have filled the send buffer.
    const callAgain = { ...call, send: withBackpressure(sender, send) };
    const resend = (message: OutgoingMessage) =>
      sendToQueue(callAgain, this.name, message) as Promise<Receipt>;
    const keepsIds = async () => (await this.info()).options.keepAckedIds === true;
    return sendAndWait({ messages, send, resend, keepsIds }, sendWith, options!);
  }

  /**
   * Sends a request and returns the reply: the result of a worker that runs with `results: true`.
   * Unless it has its own `ttlMs`, the request expires at the timeout, which is 30 s by default.
   * @throws (rejects with) ChasquiError `not_acked`, `timed_out`, or an error of `send`.
   */
  async request<Result = unknown>(
    message: OutgoingMessage<Input>,
    options: Omit<SendAndWaitOptions, 'wait'> = {},
  ): Promise<Result> {
    const { timeoutMs = this.#parts.receiving.timeoutMs } = knownOptions(options, requestUsage);
    return replyOf(
      await this.send<Result>(withTimeToLive(timeoutMs, message), {
        ...options,
        timeoutMs,
        wait: true,
      }),
    );
  }

  /**
   * Finds the newest job with a dedup id, with its state, progress and result. It finds an
   * unfinished unique job and a job with a kept result or id at once, and any other job as far as
   * the history reaches. Resolves to undefined if there is none that you may read.
   */
  async find<Result = unknown>(
    dedupId: string,
    options?: CallOptions,
  ): Promise<Job<Result> | undefined> {
    refuseAnyOptions([dedupId], 'find()', 'find(dedupId)');
    refuseUnknownOptions(options, 'find(dedupId, …)');

    return this.#parts.groups.findJob(this.name, dedupId, options);
  }

  /**
   * Drops every unfinished job with a dedup id, and frees the id. A worker that has such a job may
   * still finish it. The cancel waits until this client's earlier sends of the id are stored, and
   * the later ones wait for it. A handler that cancels its own job is not aborted.
   * @throws ChasquiError `invalid_options` unless the queue has `dedupUntil: 'end'`, `forbidden`,
   * `outcome_unknown`.
   */
  cancel(dedupId: string, options?: CallOptions): Promise<CancelResult> {
    return this.#parts.groups.cancelJob(this.name, dedupId, options);
  }

  /**
   * Drops every unfinished job whose dedup id starts with `prefix`, and counts them. It waits for
   * this client's earlier sends to the queue, and the later ones wait for it.
   * @throws ChasquiError `invalid_request` for an empty prefix, or an error of
   * `cancel`.
   */
  async cancelPrefix(
    prefix: string,
    options: CancelPrefixOptions = {},
  ): Promise<CancelPrefixResult> {
    refuseUnknownOptions(options, 'cancelPrefix(prefix, …)', { below: true });

    const { sender, groups } = this.#parts;
    const result = sender.prefixOrder.run(this.name, options, (call) =>
      groups.cancelPrefix(this.name, prefix, call),
    );
    // After the wait for earlier sends, a browser can no longer identify the caller.
    recordCancelPrefix(this.name, prefix, result);
    return result;
  }

  /**
   * Returns this handle with a payload type per job name:
   * `named<{ resize: Picture; mail: Mail }>()`.
   */
  named<Jobs>(): NamedQueue<Jobs>;
  named<Jobs>(...given: unknown[]): NamedQueue<Jobs> {
    refuseAnyOptions(given, 'named()', 'work({ resize, mail }) with one handler per name');

    return this as unknown as NamedQueue<Jobs>;
  }

  /**
   * Watches new messages without consuming them. Leave the loop to stop.
   * @throws ChasquiError on a permanent error: `queue_not_found` also when the queue is deleted,
   * `invalid_token`, …
   */
  feed(options: FeedOptions = {}): AsyncGenerator<FeedMessage<Input>, void, undefined> {
    return this.#parts.feed({ queue: this.name }, options);
  }

  /**
   * Deletes the queue with its messages. @throws ChasquiError `queue_not_empty` with `ifEmpty`,
   * `forbidden`.
   */
  async remove(options?: CallOptions & { readonly ifEmpty?: boolean }): Promise<void> {
    refuseUnknownOptions(options, 'queue.remove(…)', { ifEmpty: true });

    return this.#parts.groups.remove(this.name, options);
  }
}
