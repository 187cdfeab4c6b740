import {
  type AddressesQuery,
  type AddressPage,
  CreateTopic,
  type DeleteTopicQuery,
  type TopicDeletion,
  TopicOptionsPatch,
} from '../../../proto/http/topics.ts';
import type { TopicOptions } from '../../../proto/options.ts';
import { newTopicOptions, withDefaults } from '../../../proto/options.ts';
import { reservedTopic } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { withTopicName } from '../../../proto/shared/text/topics/topic-relative-filter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { mayAdopt } from '../../core/catalog/access/creation-rules.ts';
import type { TopicRecord } from '../../core/catalog/catalog-record.ts';
import { toStoredTopicOptions } from '../../core/topics/topic-dedup-window.ts';
import type { CatalogService } from '../catalog-service.ts';
import { checkFields, invalidField } from '../input-checks.ts';
import type { ListPage, ListRequest, Page, SearchedPage } from '../lists/list-types.ts';
import { listPage } from '../lists/resource-lister.ts';
import { topicView, topicViews } from '../lists/resource-views.ts';
import type { TopicView } from '../lists/view-types.ts';
import { checkSearch } from '../messages/check-search.ts';
import { readPermittedPart } from '../messages/read-messages.ts';
import { changeOptions } from '../option-changes.ts';
import { AddressTree } from './address-tree.ts';
import { topicUpdate } from './automatic-topics.ts';
import { readRetained } from './read-retained.ts';
import { deleteTopic, previewDeletion } from './topic-deletion.ts';
import type * as api from './topic-types.ts';

export class TopicService implements api.TopicCalls {
  readonly #catalog: CatalogService;
  readonly #tree: AddressTree;

  constructor(catalog: CatalogService) {
    this.#catalog = catalog;
    this.#tree = new AddressTree(catalog);
  }

  async create(actor: Actor, name: string, given: api.CreateTopic = {}): Promise<TopicView> {
    const catalog = this.#catalog;
    await catalog.mustBeCreatable(actor, 'topic', name);
    checkFields(CreateTopic, { ...given, name });
    const { partitions, ...options } = withDefaults(
      newTopicOptions,
      catalog.withDefaultPrivacy(given),
    );
    const { cluster } = catalog.runtime;
    if (partitions > cluster.partitions) {
      throw new BrokerError('invalid_request', {
        detail: `The cluster has ${cluster.partitions} partitions.`,
      });
    }
    if (partitions > 1 && name === reservedTopic) {
      throw invalidField('partitions', `must be 1 for ${name}`);
    }
    const record = await this.#createOrAdopt(
      actor,
      name,
      partitions,
      toStoredTopicOptions(options),
    );
    return (await catalog.viewCreated(record, topicViews)) ?? topicView(catalog.ports, record, []);
  }

  get(actor: Actor, name: string): Promise<TopicView> {
    return this.#catalog.view(actor, 'topic', name, (records) =>
      topicViews(this.#catalog.ports, records),
    );
  }

  list(actor: Actor, query: ListRequest): Promise<ListPage<TopicView>> {
    return listPage(this.#catalog, actor, 'topic', query);
  }

  async update(
    actor: Actor,
    name: string,
    patch: Partial<Omit<TopicOptions, 'private'>>,
  ): Promise<TopicView> {
    const change = { kind: 'topic', name, patch } as const;
    const record = await changeOptions(this.#catalog, actor, change, (before) => {
      const adopter = mayAdopt(actor, before) ? before.owner || actor.user : undefined;
      const options = { ...before.options, ...checkFields(TopicOptionsPatch, patch) };
      return topicUpdate(before, adopter, toStoredTopicOptions(options));
    });
    return (await topicViews(this.#catalog.ports, [record]))[0]!;
  }

  delete(actor: Actor, name: string, options: DeleteTopicQuery = {}): Promise<void> {
    return deleteTopic(this.#catalog, actor, name, options);
  }

  previewDeletion(actor: Actor, name: string): Promise<TopicDeletion> {
    return previewDeletion(this.#catalog, actor, name);
  }

  purge(actor: Actor, name: string): Promise<{ dropped: number }> {
    return this.#catalog.use(actor, 'purge', 'topic', name, async (target) => {
      const request = { type: 'purgeTopic', topic: target.record.id, by: actor.user } as const;
      const dropped = await target.sumCounts((port) => port.request(request));
      this.#catalog.recordLoss('purged', actor, target.record);
      return { dropped };
    });
  }

  read(
    actor: Actor,
    name: string,
    query: api.ReadTopic,
    signal?: AbortSignal,
  ): Promise<SearchedPage<api.TopicMessage>> {
    return this.#catalog.use(actor, 'see', 'topic', name, async (target) => {
      checkSearch(query.search);
      const filter = query.filter && withTopicName(name, query.filter);
      return readPermittedPart(actor, target, { ...query, filter }, signal);
    });
  }

  latest(actor: Actor, query: api.ReadRetained): Promise<Page<api.TopicMessage>> {
    return readRetained(this.#catalog, actor, query);
  }

  addresses(actor: Actor, query: AddressesQuery): Promise<AddressPage> {
    return this.#tree.list(actor, query);
  }

  /**
   * Creates a topic. If an MQTT client has already auto-created it, the actor adopts that topic.
   */
  async #createOrAdopt(
    actor: Actor,
    name: string,
    partitions: number,
    options: TopicOptions,
  ): Promise<TopicRecord> {
    const catalog = this.#catalog;
    const owner = actor.user;
    for (let attempt = 0; attempt < 3; attempt++) {
      const existing = catalog.state.topics.get(name);
      if (existing !== undefined && !existing.automatic) {
        break;
      }
      if (existing?.options.private) {
        options = { ...options, private: true };
      }
      if (existing !== undefined) {
        await this.#prepareAdoption(actor, existing, partitions);
      }
      const topicDefined = { name, owner, createdAt: catalog.runtime.now, partitions, options };
      const entry =
        existing && partitions === 1 ? topicUpdate(existing, owner, options) : { topicDefined };
      const offset = await catalog.append(entry);
      const record = catalog.state.topics.get(name);
      if (record?.id === offset || record?.catalogOffset === offset) {
        return record;
      }
    }
    throw new BrokerError('topic_exists');
  }

  /**
   * Throws unless the actor may adopt an auto-created topic. For more partitions, deletes the topic
   * so that it can be created again, and throws if it has messages or subscriptions.
   */
  async #prepareAdoption(actor: Actor, topic: TopicRecord, partitions: number): Promise<void> {
    const { runtime, ports } = this.#catalog;
    const refusal = `MQTT clients already use ${topic.name}. Only its first user or an admin may adopt it.`;
    if (!mayAdopt(actor, topic)) {
      throw new BrokerError('forbidden', { detail: refusal });
    }
    if (partitions === 1) {
      return;
    }
    await this.#catalog.propagate(topic);
    if (
      await runtime.unusedTopicCleaner.remove(topic, {
        request: (input) => ports.ofRecord(topic)[0]!.request(input),
      })
    ) {
      return;
    }
    const detail =
      'MQTT clients already use it with one partition, and that number cannot change. Create it with one partition, or let an admin delete it first.';
    throw new BrokerError('topic_exists', { detail });
  }
}
