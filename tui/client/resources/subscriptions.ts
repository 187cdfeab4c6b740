import { subscriptionPaths } from '../../../proto/http/paths.ts';
import type {
  ListSubscriptionsQuery,
  PutSubscription,
  SeekResult,
  Subscription,
  SubscriptionPage,
  SubscriptionStart,
} from '../../../proto/http/subscriptions.ts';
import { encodeJson } from '../send/encode-json.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/transport.ts';
import { Groups } from './groups.ts';

/** REST calls that manage subscriptions. */
export class Subscriptions extends Groups<Subscription> {
  constructor(calls: AuthorizedCalls) {
    super(calls, subscriptionPaths);
  }

  /**
   * Creates a subscription. It gets the matching messages from now on, or from `start`. An existing subscription keeps
   * its position and takes the given options.
   * @throws ChasquiError `invalid_filter`, `invalid_start`, `topic_not_found`, `subscription_exists` when it has
   * another filter or start, `forbidden` when it is someone else's.
   */
  put(name: string, request: PutSubscription, options: CallOptions = {}): Promise<Subscription> {
    const body = encodeJson(request);
    return this.calls.ask({ ...options, method: 'PUT', path: this.paths.one(name), body, repeatable: true });
  }

  /**
   * Moves a subscription's read position. Waiting messages before `to` are dropped. Settled messages after it are
   * delivered again if the topics still have them.
   * @throws ChasquiError `invalid_start`, `seek_in_progress`, `forbidden`.
   */
  seek(name: string, to: SubscriptionStart, options: CallOptions = {}): Promise<SeekResult> {
    const body = encodeJson({ to });
    return this.calls.ask({ ...options, method: 'POST', path: subscriptionPaths.seek(name), body, repeatable: false });
  }

  /** Returns one page of subscriptions, by name. Pass its `cursor` to get the next page. The last page has none. */
  list(query: ListSubscriptionsQuery = {}, options: CallOptions = {}): Promise<SubscriptionPage> {
    return this.calls.ask({ ...options, method: 'GET', path: this.paths.all, query, repeatable: true });
  }
}
