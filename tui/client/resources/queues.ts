import type { CopyRequest, CopyResults } from '../../../proto/http/messages.ts';
import { queuePaths } from '../../../proto/http/paths.ts';
import type { CreateQueue, ListQueuesQuery, Queue, QueuePage } from '../../../proto/http/queues.ts';
import type {
  CancelPrefixResult,
  CancelResult,
  Job as JobJson,
  PrefixCount,
} from '../../../proto/http/unique-jobs.ts';
import type { MessageEnd } from '../../../proto/http/wait-for-result-schemas.ts';
import { ChasquiError, missingNameError } from '../chasqui-error.ts';
import { encodeJson } from '../send/encode-json.ts';
import type { Sender } from '../send/sender.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/transport.ts';
import {
  refuseMisplacedOptions,
  refuseOptionsInRequest,
  refuseUnknownOptions,
} from '../unknown-option-checks.ts';
import { recordCancel, recordCancelPrefix } from '../worker/self-settled-jobs.ts';
import {
  type CreateOptions,
  createIfNotExists,
  knownCreateOptions,
  lacksName,
} from './create-if-not-exists.ts';
import { Groups } from './groups.ts';
import { decodeEndedMessage } from './job-result-encoding.ts';

/** The state of a job that was found by its dedup id. */
export interface Job<Result = unknown> extends Omit<JobJson, 'result' | 'resultBase64'> {
  /**
   * The worker's result: a JSON value, a string for `text/…`, or else bytes. Absent if the ack had
   * none.
   */
  readonly result?: Result;
}

export interface CancelPrefixOptions extends CallOptions {
  /** The field `below` of `countPrefix`. Jobs that were sent after that count stay. */
  readonly below?: number | undefined;
}

function mustBePrefix(prefix: unknown): void {
  if (typeof prefix !== 'string' || prefix === '') {
    const detail = 'The prefix must be text, and not empty. To drop all jobs, use purge.';
    throw new ChasquiError('invalid_request', { detail });
  }
}

/** Manages queues. */
export class Queues extends Groups<Queue> {
  readonly #sender: Sender;

  constructor(calls: AuthorizedCalls, sender: Sender) {
    super(calls, queuePaths);
    this.#sender = sender;
  }

  /** Finds the newest job with a dedup id. See `QueueClient.find`. */
  async findJob<Result = unknown>(
    queue: string,
    dedupId: string,
    options: CallOptions = {},
  ): Promise<Job<Result> | undefined> {
    refuseUnknownOptions(options, 'queues.findJob(queue, dedupId, …)');

    const path = `${queuePaths.job(queue)}?${new URLSearchParams({ dedupId, base64: 'true' })}`;
    const { job } = await this.calls.ask<{ job?: JobJson }>({
      ...options,
      method: 'GET',
      path,
      repeatable: true,
    });
    return job && decodeEndedMessage<Result>(job as MessageEnd);
  }

  /** Drops the unfinished jobs with a dedup id. See `QueueClient.cancel`. */
  async cancelJob(
    queue: string,
    dedupId: string,
    options: CallOptions = {},
  ): Promise<CancelResult> {
    refuseUnknownOptions(options, 'cancel(dedupId, …)');

    const path = queuePaths.cancel(queue);
    const body = encodeJson({ dedupId });
    // A repeated call could cancel a newer job, and would not report what the first one did.
    const call = this.#sender.idOrder.cancel<CancelResult>(queue, dedupId, options, (rest) =>
      this.calls.ask({ ...rest, method: 'POST', path, body, repeatable: false }),
    );
    recordCancel(queue, dedupId, call);
    return call;
  }

  /** Counts the jobs that `cancelPrefix` would drop. */
  async countPrefix(
    queue: string,
    prefix: string,
    options: CallOptions = {},
  ): Promise<PrefixCount> {
    refuseUnknownOptions(options, 'queues.countPrefix(queue, prefix, …)');

    mustBePrefix(prefix);

    const path = `${queuePaths.countPrefix(queue)}?${new URLSearchParams({ prefix })}`;
    return this.calls.ask<PrefixCount>({
      ...options,
      method: 'GET',
      path,
      repeatable: true,
      isSlowRead: true,
    });
  }

  /** Drops jobs as `QueueClient.cancelPrefix` does, but keeps no order with the client's sends. */
  async cancelPrefix(
    queue: string,
    prefix: string,
    given: CancelPrefixOptions = {},
  ): Promise<CancelPrefixResult> {
    refuseUnknownOptions(given, 'cancelPrefix(prefix, …)', { below: true });
    mustBePrefix(prefix);

    const { below, ...options } = given;
    const path = queuePaths.cancelPrefix(queue);
    const body = encodeJson({ prefix, below });
    const call = this.calls.ask<CancelPrefixResult>({
      ...options,
      method: 'POST',
      path,
      body,
      repeatable: false,
    });
    recordCancelPrefix(queue, prefix, call);
    return call;
  }

  /**
   * Copies unfinished messages to another queue, as `chasqui queue move` does between their receive
   * and their ack. Returns a receipt or an error for each id. Repeating it stores nothing twice.
   * @throws ChasquiError `queue_not_found`, `forbidden`.
   */
  async copyMessages(
    queue: string,
    request: CopyRequest,
    options: CallOptions = {},
  ): Promise<CopyResults['results']> {
    refuseMisplacedOptions(request, options, 'queues.copyMessages(queue, request, …)');

    const path = queuePaths.copy(queue);
    const body = encodeJson(request);
    const { results } = await this.calls.ask<CopyResults>({
      ...options,
      method: 'POST',
      path,
      body,
      repeatable: true,
    });
    return results;
  }

  /**
   * Creates a queue and returns it.
   * @throws ChasquiError `queue_exists` (see `ifNotExists`), `invalid_name`, `limit_reached`.
   */
  async create(queue: CreateQueue, given: CreateOptions = {}): Promise<Queue> {
    const { ifNotExists = false, ...options } = knownCreateOptions(
      given,
      'queue',
      'queues.create({ name, … })',
    );
    refuseOptionsInRequest(queue, 'queues.create({ name }, …)');
    if (lacksName(queue)) {
      throw missingNameError();
    }

    const body = encodeJson(queue);
    const create = () =>
      this.calls.ask<Queue>({
        ...options,
        method: 'POST',
        path: this.paths.all,
        body,
        repeatable: ifNotExists,
      });
    if (!ifNotExists) {
      return create();
    }
    const { name, ...wanted } = queue;
    const find = () => this.info(name, options);
    const update = (patch: object) => this.update(name, patch, options);
    return createIfNotExists({
      kind: 'queue',
      create,
      find,
      update,
      wanted,
      optionsOf: (found) => found.options,
    });
  }

  /** Returns one page of queues. Pass its `cursor`, if any, for the next page. */
  async list(query: ListQueuesQuery = {}, options: CallOptions = {}): Promise<QueuePage> {
    refuseMisplacedOptions(query, options, 'queues.list(query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: this.paths.all,
      query,
      repeatable: true,
    });
  }

  /**
   * Deletes the queue and its messages. @throws ChasquiError `queue_not_found`, `forbidden`,
   * `queue_not_empty`.
   */
  override async remove(
    name: string,
    options: CallOptions & { readonly ifEmpty?: boolean } = {},
  ): Promise<void> {
    refuseUnknownOptions(options, 'queues.remove(name, …)', { ifEmpty: true });

    const { ifEmpty, ...rest } = options;
    const path = this.paths.one(name);
    await this.calls.call({
      ...rest,
      method: 'DELETE',
      path,
      query: { ifEmpty },
      repeatable: false,
    });
  }
}
