import { subscriptionPaths } from '../../../proto/http/paths.ts';
import type {
  ListSubscriptionsQuery,
  PutSubscription,
  SeekResult,
  Subscription,
  SubscriptionOptionsPatch,
  SubscriptionPage,
  SubscriptionStart,
} from '../../../proto/http/subscriptions.ts';
import {
  areSameFilters,
  filtersOf,
  otherFiltersText,
} from '../../../proto/shared/text/topics/subscription-filters.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { storedFilter } from '../definitions/definition-schema.ts';
import { encodeJson } from '../send/encode-json.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/transport.ts';
import {
  refuseMisplacedOptions,
  refuseOptionsInRequest,
  refuseUnknownOptions,
} from '../unknown-option-checks.ts';
import {
  type CreateOptions,
  createIfNotExists,
  ignoreErrorCode,
  knownCreateOptions,
} from './create-if-not-exists.ts';
import { Groups } from './groups.ts';

/** Manages subscriptions. */
export class Subscriptions extends Groups<Subscription, SubscriptionOptionsPatch> {
  constructor(calls: AuthorizedCalls) {
    super(calls, subscriptionPaths);
  }

  /**
   * Creates a subscription. It gets the matching messages from now on, or from `start`. An existing
   * subscription keeps its position and takes the given options. With `ifNotExists`, they are only
   * compared. Give one `filter`, or up to 100 `filters` of one topic. Only `update` changes them.
   * @throws ChasquiError `invalid_filter`, `invalid_start`, `topic_not_found`,
   * `subscription_exists` when it has other filters or another start, `forbidden` when it is someone
   * else's.
   */
  async put(
    name: string,
    request: PutSubscription,
    given: CreateOptions = {},
  ): Promise<Subscription> {
    refuseOptionsInRequest(request, 'subscriptions.put(name, { filter }, …)');
    const { ifNotExists, ...options } = knownCreateOptions(
      given,
      'subscription',
      'subscriptions.put(name, { filter, … })',
    );
    const call = {
      ...options,
      path: this.paths.one(name),
      body: encodeJson(request),
      repeatable: true,
    };
    if (!ifNotExists) {
      return this.calls.ask({ ...call, method: 'PUT' });
    }
    const find = () => this.info(name, options);
    const update = (patch: object) => this.update(name, patch, options);
    const create = async () => {
      if (await find().catch(ignoreErrorCode('subscription_not_found'))) {
        throw new ChasquiError('subscription_exists');
      }
      return this.put(name, request, options);
    };
    const differenceTo = (found: Subscription) =>
      areSameFilters(filtersOf(found), filtersOf(request).map(storedFilter))
        ? undefined
        : otherFiltersText(filtersOf(found));
    const { filter: _filter, filters: _filters, ...wanted } = request;
    const optionsOf = (found: Subscription) => found.options;
    const kind = 'subscription';
    return createIfNotExists({ kind, create, find, update, wanted, optionsOf, differenceTo });
  }

  /**
   * Moves a subscription's read position. Waiting messages before `to` are dropped. Settled
   * messages after it are delivered again if the topics still have them.
   * @throws ChasquiError `invalid_start`, `seek_in_progress`, `forbidden`.
   */
  async seek(name: string, to: SubscriptionStart, options: CallOptions = {}): Promise<SeekResult> {
    refuseUnknownOptions(options, 'seek(to, …)');

    const body = encodeJson({ to });
    return this.calls.ask({
      ...options,
      method: 'POST',
      path: subscriptionPaths.seek(name),
      body,
      repeatable: false,
    });
  }

  /** Returns one page of subscriptions, by name. Pass its `cursor`, if any, for the next page. */
  async list(
    query: ListSubscriptionsQuery = {},
    options: CallOptions = {},
  ): Promise<SubscriptionPage> {
    refuseMisplacedOptions(query, options, 'subscriptions.list(query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: this.paths.all,
      query,
      repeatable: true,
    });
  }
}
