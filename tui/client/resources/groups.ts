import type { History, HistoryQuery } from '../../../proto/http/chart-history.ts';
import type { DefinedGroup } from '../../../proto/http/definitions.ts';
import type { GroupPaths } from '../../../proto/http/paths.ts';
import type {
  Consumer,
  ConsumerList,
  PurgeRequest,
  PurgeResult,
  QueueOptionsPatch,
  WorkerInfo,
  WorkerList,
} from '../../../proto/http/queues.ts';
import type { UpdatePreview } from '../../../proto/http/update-preview.ts';
import { deletingOptionsIn } from '../../../proto/options.ts';
import type { Reason } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import type { Incident } from '../../../proto/shared/diagnosis/incidents/incident-types.ts';
import { encodeJson } from '../send/encode-json.ts';
import { type AuthorizedCalls, RestCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/transport.ts';
import {
  callOptions,
  knownOptions,
  type MethodUsage,
  refuseMisplacedOptions,
  refuseUnknownOptions,
} from '../unknown-option-checks.ts';
import { fetchDefinition } from './fetch-definition.ts';
import { previewUpdate } from './preview-update.ts';
import { GroupMessages } from './receive-settle-browse-calls.ts';

export interface WhyOptions extends CallOptions {
  /**
   * Adds `causes`: the failures by cause, and what sets each apart from the successes. The node
   * reads a sample.
   */
  readonly compare?: boolean | undefined;
  /**
   * With `compare`: takes the comparison from the record of the present incident, if there is one.
   * Use it to poll.
   */
  readonly recorded?: boolean | undefined;
}

const whyUsage: MethodUsage<WhyOptions> = {
  call: 'why(…)',
  takes: { compare: true, recorded: true, ...callOptions },
};
const purgeUsage: MethodUsage<PurgeRequest> = {
  call: 'purge(…, options)',
  takes: { scope: true },
};

/** REST calls that queues and subscriptions share. */
export class Groups<View, Patch extends object = QueueOptionsPatch> extends RestCalls {
  /** Calls that receive, settle and browse messages. */
  readonly messages: GroupMessages;
  protected readonly paths: GroupPaths;

  constructor(calls: AuthorizedCalls, paths: GroupPaths) {
    super(calls);
    this.paths = paths;
    this.messages = new GroupMessages(calls, paths);
  }

  /**
   * Fetches the options and message counts of a queue or subscription.
   * @throws ChasquiError `queue_not_found`, `subscription_not_found`.
   */
  async info(name: string, options: CallOptions = {}): Promise<View> {
    refuseUnknownOptions(options, 'info(name, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: this.paths.one(name),
      repeatable: true,
    });
  }

  /**
   * Fetches the owner and the options. Unlike `info`, it works while partitions are down.
   * @internal
   */
  definition(name: string, options: CallOptions = {}): Promise<DefinedGroup> {
    const routes = { paths: this.paths, resultField: 'options' };
    return fetchDefinition(this.calls, routes, name, options);
  }

  /** Says why a queue or subscription is stuck: at least one finding, worst first. */
  async why(name: string, given: WhyOptions = {}): Promise<Reason[]> {
    const { compare, recorded, ...options } = knownOptions(given, whyUsage);
    const call = {
      ...options,
      method: 'GET',
      path: this.paths.why(name),
      repeatable: true,
    } as const;
    if (!compare) {
      return await this.calls.ask(call);
    }

    const query = { compare, ...(recorded && { recorded }) };
    return await this.calls.ask({ ...call, query, isSlowRead: true });
  }

  /** Lists the times when a queue or subscription was late or failed, newest first. */
  async incidents(name: string, options: CallOptions = {}): Promise<Incident[]> {
    refuseUnknownOptions(options, 'incidents(name, …)');

    const { incidents } = await this.calls.ask<{ incidents: Incident[] }>({
      ...options,
      method: 'GET',
      path: this.paths.incidents(name),
      repeatable: true,
    });
    return incidents;
  }

  /**
   * Fetches the backlog and the counts of a queue or subscription over time, with events and
   * errors.
   */
  async history(
    name: string,
    query: HistoryQuery = {},
    options: CallOptions = {},
  ): Promise<History> {
    refuseMisplacedOptions(query, options, 'history(name, query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: this.paths.history(name),
      query,
      repeatable: true,
    });
  }

  /** Pauses delivery. Sending still works. @throws ChasquiError `forbidden`. */
  async pause(name: string, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'pause(name, …)');

    await this.calls.call({
      ...options,
      method: 'POST',
      path: this.paths.pause(name),
      repeatable: true,
    });
  }

  /** Resumes delivery, and ends workers' holds. @throws ChasquiError `forbidden`. */
  async resume(name: string, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'resume(name, …)');

    await this.calls.call({
      ...options,
      method: 'POST',
      path: this.paths.resume(name),
      repeatable: true,
    });
  }

  /** Changes only the given options. @throws ChasquiError `forbidden`. */
  async update(name: string, patch: Patch, options: CallOptions = {}): Promise<View> {
    refuseMisplacedOptions(patch, options, 'update(name, patch, …)');

    const body = encodeJson(patch);
    return this.calls.ask({
      ...options,
      method: 'PATCH',
      path: this.paths.one(name),
      body,
      repeatable: true,
    });
  }

  /**
   * Counts the messages that `update` would delete with these options. Changes nothing.
   * @throws ChasquiError `forbidden`.
   */
  async previewUpdate(
    name: string,
    patch: QueueOptionsPatch,
    options: CallOptions = {},
  ): Promise<UpdatePreview> {
    refuseMisplacedOptions(patch, options, 'previewUpdate(name, patch, …)');

    const query = deletingOptionsIn('queue', patch);
    return previewUpdate(this.calls, this.paths.updatePreview(name), query, options);
  }

  /**
   * Deletes the waiting messages (default), the dead letters, or both. @throws ChasquiError
   * `forbidden`.
   */
  async purge(
    name: string,
    request: PurgeRequest = {},
    options: CallOptions = {},
  ): Promise<PurgeResult> {
    knownOptions(request, purgeUsage);
    refuseUnknownOptions(options, 'purge({ scope }, …)');

    const body = encodeJson(request);
    return this.calls.ask({
      ...options,
      method: 'POST',
      path: this.paths.purge(name),
      body,
      repeatable: false,
    });
  }

  /** Lists the current consumers. */
  async consumers(name: string, options: CallOptions = {}): Promise<Consumer[]> {
    refuseUnknownOptions(options, 'consumers(name, …)');

    const path = this.paths.consumers(name);
    return (
      await this.calls.ask<ConsumerList>({ ...options, method: 'GET', path, repeatable: true })
    ).consumers;
  }

  /**
   * Lists the attempts of each worker, also of those that have left. @throws ChasquiError
   * `forbidden`.
   */
  async workers(name: string, options: CallOptions = {}): Promise<WorkerInfo[]> {
    refuseUnknownOptions(options, 'workers(name, …)');

    const path = this.paths.workers(name);
    return (await this.calls.ask<WorkerList>({ ...options, method: 'GET', path, repeatable: true }))
      .workers;
  }

  /** Deletes the queue or subscription with its messages. @throws ChasquiError `forbidden`. */
  async remove(name: string, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'remove(name, …)');

    await this.calls.call({
      ...options,
      method: 'DELETE',
      path: this.paths.one(name),
      repeatable: false,
    });
  }
}
