import { CreateTopic, TopicOptionsPatch } from '../../proto/http/topics.ts';
import type { TopicOptions } from '../../proto/options.ts';
import { newTopicOptions, withDefaults } from '../../proto/options.ts';
import { BrokerError } from '../core/broker-error.ts';
import { isShownTo } from '../core/catalog/allowed.ts';
import type { TopicRecord } from '../core/catalog/catalog-record.ts';
import type { Actor } from '../core/catalog/may.ts';
import type { Directory } from './directory.ts';
import { checkFields } from './input-checks.ts';
import type { ListPage, ListRequest, Page, SearchedPage } from './lists/list-types.ts';
import { listPage } from './lists/listing.ts';
import type { TopicView } from './lists/view-types.ts';
import { topicView, topicViews } from './lists/views.ts';
import { readOwnPart } from './messages/read-messages.ts';
import { removeSharesOf } from './shared-subscriptions.ts';
import { topicUpdate } from './topics/automatic-topics.ts';
import { readRetained } from './topics/read-retained.ts';
import type * as api from './topics/topic-types.ts';

export class RoutedTopics implements api.TopicCalls {
  readonly #directory: Directory;

  constructor(directory: Directory) {
    this.#directory = directory;
  }

  async create(actor: Actor, name: string, given: api.CreateTopic = {}): Promise<TopicView> {
    const directory = this.#directory;
    await directory.retryIfOutdated(() => directory.mustBeCreatable(actor, 'topic', name));
    checkFields(CreateTopic, { ...given, name });
    const { partitions, ...options } = withDefaults(newTopicOptions, given);
    const { cluster } = directory.runtime;
    if (partitions > cluster.partitions) {
      throw new BrokerError('invalid_request', { detail: `The cluster has ${cluster.partitions} partitions.` });
    }
    const record = await this.#createOrAdopt(actor.user, name, partitions, options);
    return (await directory.viewCreated(record, topicViews)) ?? topicView(directory.ports, record, []);
  }

  get(actor: Actor, name: string): Promise<TopicView> {
    return this.#directory.view(actor, 'topic', name, (records) => topicViews(this.#directory.ports, records));
  }

  list(actor: Actor, query: ListRequest): Promise<ListPage<TopicView>> {
    return listPage(this.#directory, actor, 'topic', query);
  }

  async update(actor: Actor, name: string, patch: Partial<Omit<TopicOptions, 'private'>>): Promise<TopicView> {
    const record = await this.#directory.alter(actor, 'alter', 'topic', name, (before) =>
      topicUpdate(before, actor.user, { ...before.options, ...checkFields(TopicOptionsPatch, patch) }),
    );
    return (await topicViews(this.#directory.ports, [record]))[0]!;
  }

  delete(actor: Actor, name: string): Promise<void> {
    return this.#directory.remove(actor, 'topic', name, async ({ id }) => {
      await removeSharesOf(this.#directory, name, actor.user);
      this.#mustBeUnused(actor, name);
      const offset = await this.#directory.append({ topicRemoved: { id, by: actor.user } });
      // The catalog ignores the removal if a new subscription came first in the log.
      if (this.#directory.catalog.topicById(id) !== undefined) this.#mustBeUnused(actor, name);
      return offset;
    });
  }

  purge(actor: Actor, name: string): Promise<{ dropped: number }> {
    return this.#directory.use(actor, 'purge', 'topic', name, async (target) => {
      const request = { type: 'purgeTopic', topic: target.record.id, by: actor.user } as const;
      return { dropped: await target.sumCounts((port) => port.request(request)) };
    });
  }

  read(actor: Actor, name: string, query: api.ReadTopic): Promise<SearchedPage<api.TopicMessage>> {
    return this.#directory.use(actor, 'see', 'topic', name, (target) => readOwnPart(actor, target, query));
  }

  latest(actor: Actor, query: api.ReadRetained): Promise<Page<api.TopicMessage>> {
    return readRetained(this.#directory, actor, query);
  }

  /** Creates a topic. If an MQTT client has already auto-created it, `owner` takes that topic over. */
  async #createOrAdopt(owner: string, name: string, partitions: number, options: TopicOptions): Promise<TopicRecord> {
    const directory = this.#directory;
    for (let attempt = 0; attempt < 3; attempt++) {
      const existing = directory.catalog.topics.get(name);
      if (existing !== undefined && !existing.automatic) break;
      if (existing !== undefined && partitions > 1) await this.#removeUnused(existing);
      const topicDefined = { name, owner, createdAt: directory.runtime.now, partitions, options };
      const entry = existing && partitions === 1 ? topicUpdate(existing, owner, options) : { topicDefined };
      const offset = await directory.append(entry);
      const record = directory.catalog.topics.get(name);
      if (record?.id === offset || record?.catalogOffset === offset) return record;
    }
    throw new BrokerError('topic_exists');
  }

  /** Deletes an auto-created topic, to recreate it with more partitions. Throws if it has messages or subscriptions. */
  async #removeUnused(topic: TopicRecord): Promise<void> {
    const { runtime, ports } = this.#directory;
    await this.#directory.propagate(topic);
    if (await runtime.unusedTopics.remove(topic, { request: (input) => ports.ofRecord(topic)[0]!.request(input) }))
      return;
    const detail =
      'MQTT clients already use it with one partition, and that number cannot change. Create it with one partition, or let an admin delete it first.';
    throw new BrokerError('topic_exists', { detail });
  }

  /** Throws if a subscription names the topic. Deleting the topic would destroy that subscriber's messages. */
  #mustBeUnused(actor: Actor, name: string): void {
    const reader = this.#directory.catalog.subscriptionOf(name);
    if (reader === undefined) return;
    const detail = isShownTo(this.#directory.catalog, actor)(reader)
      ? `The subscription ${reader.name} reads it.`
      : "Another user's private subscription reads it. An admin can delete that.";
    throw new BrokerError('topic_in_use', { detail });
  }
}
