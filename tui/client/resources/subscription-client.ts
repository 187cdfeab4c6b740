import type {
  PutSubscription,
  SeekResult,
  Subscription,
  SubscriptionOptionsPatch,
  SubscriptionStart,
} from '../../../proto/http/subscriptions.ts';
import type { FeedMessage, FeedOptions, OpenFeed } from '../receive/follow-feed.ts';
import type { PayloadValidator } from '../receive/payload-schema.ts';
import type { CallOptions } from '../transport/transport.ts';
import { refuseUnknownOptions } from '../unknown-option-checks.ts';
import { GroupClient, type GroupDependencies } from './group-client.ts';
import type { Subscriptions } from './subscriptions.ts';

/** Dependencies shared by all subscription handles of one client. */
export interface SubscriptionDependencies extends GroupDependencies<Subscription> {
  readonly groups: Subscriptions;
  readonly feed: OpenFeed;
}

/**
 * A handle for one subscription. Consume with `subscription.work()` or `subscription.receive()`, as
 * from a queue. A handle owns no resources.
 */
export class SubscriptionClient<Input = unknown, Output = Input> extends GroupClient<
  Subscription,
  Output
> {
  readonly #subscriptions: Subscriptions;
  readonly #feed: OpenFeed;

  constructor(name: string, parts: SubscriptionDependencies, check?: PayloadValidator) {
    super(name, parts, check);
    this.#subscriptions = parts.groups;
    this.#feed = parts.feed;
  }

  /**
   * Creates the subscription, or updates its options if it exists with the same filters.
   * @throws ChasquiError `invalid_filter`, `topic_not_found`, `subscription_exists`, …
   */
  put(request: PutSubscription, options?: CallOptions): Promise<Subscription> {
    return this.#subscriptions.put(this.name, request, options);
  }

  /**
   * Changes only the given options. `filters` replaces all filters, within their topic. That
   * applies to later messages, and the backlog stays.
   * @throws ChasquiError `invalid_filter`, `forbidden`.
   */
  override update(patch: SubscriptionOptionsPatch, options?: CallOptions): Promise<Subscription> {
    return super.update(patch, options);
  }

  /**
   * Watches new messages without consuming them. Leave the loop to stop.
   * @throws ChasquiError on a permanent error: `subscription_not_found`, `invalid_token`, …
   */
  feed(options: FeedOptions = {}): AsyncGenerator<FeedMessage<Input>, void, undefined> {
    return this.#feed({ subscription: this.name }, options);
  }

  /**
   * Moves the subscription's read position forwards or back. Returns how many messages that
   * affected.
   * @throws ChasquiError `invalid_start`, `seek_in_progress`, `forbidden`.
   */
  seek(to: SubscriptionStart, options?: CallOptions): Promise<SeekResult> {
    return this.#subscriptions.seek(this.name, to, options);
  }

  /** Deletes the subscription with its messages. @throws ChasquiError `forbidden`. */
  async remove(options?: CallOptions): Promise<void> {
    refuseUnknownOptions(options, 'subscription.remove(…)');

    return this.#subscriptions.remove(this.name, options);
  }
}
