import type { History, HistoryQuery } from '../../../proto/http/history.ts';
import type { GroupPaths } from '../../../proto/http/paths.ts';
import type {
  Consumer,
  ConsumerList,
  PurgeRequest,
  PurgeResult,
  QueueOptionsPatch,
} from '../../../proto/http/queues.ts';
import type { Reason } from '../../../proto/verdict.ts';
import { encodeJson } from '../send/encode-json.ts';
import { type AuthorizedCalls, RestCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/transport.ts';
import { GroupMessages } from './group-messages.ts';

/** REST calls that queues and subscriptions share. */
export class Groups<View> extends RestCalls {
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
  info(name: string, options: CallOptions = {}): Promise<View> {
    return this.calls.ask({ ...options, method: 'GET', path: this.paths.one(name), repeatable: true });
  }

  /** Says why a queue or subscription is stuck: at least one finding, worst first. */
  why(name: string, options: CallOptions = {}): Promise<Reason[]> {
    return this.calls.ask({ ...options, method: 'GET', path: this.paths.why(name), repeatable: true });
  }

  /** Fetches the backlog and the counts of a queue or subscription over time, with events and errors. */
  history(name: string, query: HistoryQuery = {}, options: CallOptions = {}): Promise<History> {
    return this.calls.ask({ ...options, method: 'GET', path: this.paths.history(name), query, repeatable: true });
  }

  /** Pauses delivery. Sending still works. @throws ChasquiError `forbidden`. */
  async pause(name: string, options: CallOptions = {}): Promise<void> {
    await this.calls.call({ ...options, method: 'POST', path: this.paths.pause(name), repeatable: true });
  }

  /** Resumes delivery from a paused queue or subscription. @throws ChasquiError `forbidden`. */
  async resume(name: string, options: CallOptions = {}): Promise<void> {
    await this.calls.call({ ...options, method: 'POST', path: this.paths.resume(name), repeatable: true });
  }

  /** Changes the given options of a queue or subscription and keeps the others. @throws ChasquiError `forbidden`. */
  update(name: string, patch: QueueOptionsPatch, options: CallOptions = {}): Promise<View> {
    const body = encodeJson(patch);
    return this.calls.ask({ ...options, method: 'PATCH', path: this.paths.one(name), body, repeatable: true });
  }

  /** Deletes the waiting messages (default), the dead letters, or both. @throws ChasquiError `forbidden`. */
  purge(name: string, request: PurgeRequest = {}, options: CallOptions = {}): Promise<PurgeResult> {
    const body = encodeJson(request);
    return this.calls.ask({ ...options, method: 'POST', path: this.paths.purge(name), body, repeatable: false });
  }

  /** Lists the current consumers. */
  async consumers(name: string, options: CallOptions = {}): Promise<Consumer[]> {
    const path = this.paths.consumers(name);
    return (await this.calls.ask<ConsumerList>({ ...options, method: 'GET', path, repeatable: true })).consumers;
  }

  /** Deletes the queue or subscription with its messages. @throws ChasquiError `forbidden`. */
  async remove(name: string, options: CallOptions = {}): Promise<void> {
    await this.calls.call({ ...options, method: 'DELETE', path: this.paths.one(name), repeatable: false });
  }
}
