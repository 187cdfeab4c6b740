import type { History, HistoryQuery } from '../../../proto/http/chart-history.ts';
import type { DefinedTopic } from '../../../proto/http/definitions.ts';
import type { ExplainQuery, RouteExplanation } from '../../../proto/http/explain-route.ts';
import { topicPaths } from '../../../proto/http/paths.ts';
import type { PurgeResult } from '../../../proto/http/queues.ts';
import type {
  AddressesQuery,
  AddressPage,
  CreateTopic,
  DeleteTopicQuery,
  ListNamesQuery,
  ReadTopicQuery,
  RetainedQuery,
  Topic,
  TopicDeletion,
  TopicMessages,
  TopicOptionsPatch,
  TopicPage,
} from '../../../proto/http/topics.ts';
import type { UpdatePreview } from '../../../proto/http/update-preview.ts';
import { deletingOptionsIn } from '../../../proto/options.ts';
import { missingNameError } from '../chasqui-error.ts';
import { encodeJson } from '../send/encode-json.ts';
import { RestCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/transport.ts';
import {
  refuseMisplacedOptions,
  refuseOptionsInRequest,
  refuseUnknownOptions,
} from '../unknown-option-checks.ts';
import {
  type CreateOptions,
  createIfNotExists,
  knownCreateOptions,
  lacksName,
} from './create-if-not-exists.ts';
import { fetchDefinition } from './fetch-definition.ts';
import { previewUpdate } from './preview-update.ts';

export const removeTopicOptions = { withSubscriptions: true, asOf: true } as const;

/** Manages and reads topics. */
export class Topics extends RestCalls {
  /**
   * Creates a topic and returns it.
   * @throws ChasquiError `topic_exists` (see `ifNotExists`), `invalid_name`, `limit_reached`.
   */
  async create(topic: CreateTopic, given: CreateOptions = {}): Promise<Topic> {
    const { ifNotExists = false, ...options } = knownCreateOptions(
      given,
      'topic',
      'topics.create({ name, … })',
    );
    refuseOptionsInRequest(topic, 'topics.create({ name }, …)');
    if (lacksName(topic)) {
      throw missingNameError();
    }

    const body = encodeJson(topic);
    const create = () =>
      this.calls.ask<Topic>({
        ...options,
        method: 'POST',
        path: topicPaths.all,
        body,
        repeatable: ifNotExists,
      });
    if (!ifNotExists) {
      return create();
    }
    const { name, ...wanted } = topic;
    const find = () => this.info(name, options);
    const optionsOf = (found: Topic) => ({ ...found.options, partitions: found.partitions.length });
    return createIfNotExists({ create, find, kind: 'topic', wanted, optionsOf });
  }

  /** Returns one page of topics, by name. Pass its `cursor`, if any, for the next page. */
  async list(query: ListNamesQuery = {}, options: CallOptions = {}): Promise<TopicPage> {
    refuseMisplacedOptions(query, options, 'topics.list(query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: topicPaths.all,
      query,
      repeatable: true,
    });
  }

  /** Fetches the number of messages published over time. */
  async history(
    name: string,
    query: HistoryQuery = {},
    options: CallOptions = {},
  ): Promise<History> {
    refuseMisplacedOptions(query, options, 'topics.history(name, query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: topicPaths.history(name),
      query,
      repeatable: true,
    });
  }

  /** Fetches a topic's options and current state. @throws ChasquiError `topic_not_found`. */
  async info(name: string, options: CallOptions = {}): Promise<Topic> {
    refuseUnknownOptions(options, 'topics.info(name, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: topicPaths.one(name),
      repeatable: true,
    });
  }

  /**
   * Fetches the options and the partitions. Unlike `info`, it works while partitions are down.
   * @internal
   */
  definition(name: string, options: CallOptions = {}): Promise<DefinedTopic> {
    const routes = { paths: topicPaths, resultField: 'partitions' };
    return fetchDefinition(this.calls, routes, name, options);
  }

  /** Changes only the given options. @throws ChasquiError `topic_not_found`, `forbidden`. */
  async update(name: string, patch: TopicOptionsPatch, options: CallOptions = {}): Promise<Topic> {
    refuseMisplacedOptions(patch, options, 'topics.update(name, patch, …)');

    const body = encodeJson(patch);
    return this.calls.ask({
      ...options,
      method: 'PATCH',
      path: topicPaths.one(name),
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
    patch: TopicOptionsPatch,
    options: CallOptions = {},
  ): Promise<UpdatePreview> {
    refuseMisplacedOptions(patch, options, 'topics.previewUpdate(name, patch, …)');

    const query = deletingOptionsIn('topic', patch);
    return previewUpdate(this.calls, topicPaths.updatePreview(name), query, options);
  }

  /** Deletes a topic with its messages. See `TopicClient.remove`. */
  async remove(name: string, options: CallOptions & DeleteTopicQuery = {}): Promise<void> {
    refuseUnknownOptions(options, 'topics.remove(name, …)', removeTopicOptions);

    const { withSubscriptions, asOf, ...rest } = options;
    await this.calls.call({
      ...rest,
      method: 'DELETE',
      path: topicPaths.one(name),
      query: { withSubscriptions, asOf },
      repeatable: false,
    });
  }

  /**
   * Counts the subscriptions that `remove` would delete with the topic. Give it the result's
   * `asOf`, so that it deletes no newer subscription.
   * @throws ChasquiError `topic_not_found`, `forbidden`.
   */
  async previewRemove(name: string, options: CallOptions = {}): Promise<TopicDeletion> {
    refuseUnknownOptions(options, 'topics.previewRemove(name, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: topicPaths.deletion(name),
      repeatable: true,
    });
  }

  /**
   * Deletes all messages of a topic. Subscriptions keep their backlog. Waits while a subscription
   * is being backfilled with older messages.
   * @throws ChasquiError `topic_not_found`, `forbidden`.
   */
  async purge(name: string, options: CallOptions = {}): Promise<PurgeResult> {
    refuseUnknownOptions(options, 'topics.purge(name, …)');

    return this.calls.ask({
      ...options,
      method: 'POST',
      path: topicPaths.purge(name),
      repeatable: false,
    });
  }

  /**
   * Reads one page of a topic's messages without consuming them. Continue while there is a cursor,
   * even after an empty page.
   * @throws ChasquiError `topic_not_found`, `invalid_filter`, `invalid_cursor`.
   */
  async read(
    name: string,
    query: ReadTopicQuery = {},
    options: CallOptions = {},
  ): Promise<TopicMessages> {
    refuseMisplacedOptions(query, options, 'topics.read(name, query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: topicPaths.messages(name),
      query,
      repeatable: true,
      isSlowRead: query.search !== undefined,
    });
  }

  /**
   * Reads one page of the retained messages whose addresses match a filter, such as `home/#`.
   * Continue while there is a cursor, even after an empty page.
   * @throws ChasquiError `topic_not_found`, `invalid_filter`, `invalid_cursor`.
   */
  async latest(query: RetainedQuery, options: CallOptions = {}): Promise<TopicMessages> {
    refuseMisplacedOptions(query, options, 'topics.latest(query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: topicPaths.retained,
      query,
      repeatable: true,
    });
  }

  /**
   * Lists one page of the address tree: each address that you may read, with its latest message,
   * retained or not.
   */
  async addresses(query: AddressesQuery = {}, options: CallOptions = {}): Promise<AddressPage> {
    refuseMisplacedOptions(query, options, 'topics.addresses(query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: topicPaths.addresses,
      query,
      repeatable: true,
    });
  }

  /**
   * Says who would get a message to an address, and who would not and why. Publishes nothing.
   * @throws ChasquiError `invalid_address`, `forbidden` if you may not see the topic.
   */
  async explain(query: ExplainQuery, options: CallOptions = {}): Promise<RouteExplanation> {
    refuseMisplacedOptions(query, options, 'topics.explain(query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: topicPaths.explain,
      query,
      repeatable: true,
    });
  }
}
