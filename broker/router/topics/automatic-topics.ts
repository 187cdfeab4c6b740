import { limits } from '../../../proto/limits.ts';
import type { IEntry, ITopicDefined } from '../../../proto/log/protobuf-types.ts';
import { type TopicOptions, topicOptions, withDefaults } from '../../../proto/options.ts';
import { reservedTopic } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, may, type Resource } from '../../core/catalog/access/authorize.ts';
import { existingOrAutoTopic } from '../../core/catalog/access/creation-rules.ts';
import type { TopicRecord } from '../../core/catalog/catalog-record.ts';
import { toStoredTopicOptions } from '../../core/topics/topic-dedup-window.ts';
import type { CatalogService } from '../catalog-service.ts';

const options = toStoredTopicOptions(
  withDefaults(topicOptions, { retentionMs: 3600_000, retentionBytes: 64 * 1024 * 1024 }),
);

/**
 * The use for which a topic is needed. An ordinary filter works without its topic, but a shared
 * subscription does not.
 */
export type TopicPurpose = 'send' | 'browse' | 'share';

/** Creates topics at their first use, because MQTT has no way to create one. */
export class AutomaticTopics {
  readonly #catalog: CatalogService;
  readonly #creating = new Map<string, Promise<void>>();
  isEnabled = true;

  constructor(catalog: CatalogService) {
    this.#catalog = catalog;
  }

  /**
   * The topic of this name, on which permissions are checked. A missing topic counts as `publisher`
   * would create it.
   */
  thingOf(name: string, publisher?: Actor): Resource {
    return existingOrAutoTopic(this.#catalog.state, name, publisher);
  }

  /**
   * Creates a missing topic if the rules allow that, and records a topic's first publisher. The
   * caller has checked the actor's permission for this use. Concurrent calls share one attempt.
   */
  async ensure(actor: Actor, name: string, use: TopicPurpose): Promise<void> {
    if (this.#catalog.state.topics.get(name) && !this.#isNeeded(actor, name, use)) {
      return;
    }
    const key = `${use} ${name}`;
    await this.#creating.getOrInsertComputed(key, () =>
      this.#create(actor, name, use).finally(() => this.#creating.delete(key)),
    );
  }

  /**
   * Creates the built-in topic that holds MQTT names such as `/a/b`, if the actor has any
   * permission to it.
   */
  async ensureReserved(actor: Actor): Promise<void> {
    if (may(actor, 'see', this.thingOf(reservedTopic))) {
      await this.ensure(actor, reservedTopic, 'browse');
    }
  }

  /**
   * Whether a publisher who does not use MQTT must call `ensure` first. It creates only the
   * built-in topic.
   */
  awaits(actor: Actor, { name, path }: { readonly name: string; readonly path: string }): boolean {
    const topic = this.#catalog.state.topics.get(name);
    return (
      Boolean(topic ? topic.awaitsPublisher : name === reservedTopic) &&
      may(actor, 'send', this.thingOf(name), `${name}${path && `/${path}`}`)
    );
  }

  /**
   * Whether this use creates or changes the topic. A subscriber creates only a public topic to
   * which it may publish.
   */
  #isNeeded(actor: Actor, name: string, use: TopicPurpose): boolean {
    const topic = this.#catalog.state.topics.get(name);
    if (topic !== undefined) {
      return use === 'send' && topic.awaitsPublisher === true;
    }
    const thing = this.thingOf(name);
    return (
      use !== 'browse' ||
      name === reservedTopic ||
      (!thing.options.private && may(actor, 'send', thing))
    );
  }

  async #create(actor: Actor, name: string, use: TopicPurpose): Promise<void> {
    const catalog = this.#catalog;
    const { topic: counts } = catalog.state.quotaIndex.numbers;
    const isFull = !counts.hasShare(actor.user, limits.automaticTopicsMax - this.#creating.size);
    const wasPrivate = this.thingOf(name).options.private;
    await catalog.catchUp();
    // The caller's check is outdated if the broker was closed, or a private topic deleted, through
    // another node.
    if (
      !wasPrivate &&
      !may(actor, 'see', this.thingOf(name, actor)) &&
      this.thingOf(name).options.private
    ) {
      return;
    }
    const isMissing =
      catalog.state.topics.get(name) === undefined && this.#isNeeded(actor, name, use);
    if (isMissing && (this.isEnabled || name === reservedTopic)) {
      if (isFull && name !== reservedTopic) {
        const detail = `The user's share of ${limits.automaticTopicsMax} topics (automaticTopicsMax) is used up. Create ${name} yourself.`;
        throw new BrokerError('limit_reached', { detail });
      }
      const id = await catalog.append({ topicDefined: this.#definition(actor, name, use) });
      if (catalog.state.topicById(id)) {
        catalog.runtime.events.record('topic_created', { name, user: actor.user });
      }
    }
    const topic = catalog.state.topics.get(name);
    if (topic === undefined) {
      return;
    }
    if (this.#isNeeded(actor, name, use)) {
      const claim = {
        firstUser: actor.user,
        awaitsPublisher: false,
        ifDefinedAt: topic.catalogOffset,
      };
      await catalog.append({ topicDefined: { ...topic, ...claim } });
    }
    // If this fails, the partition gets the definition by itself.
    await catalog.propagate(topic).catch(() => undefined);
  }

  /** Defines a new topic. The built-in topic has no first user. */
  #definition(actor: Actor, name: string, use: TopicPurpose): ITopicDefined {
    const { runtime } = this.#catalog;
    const { owner, options: privacy } = this.thingOf(name, use === 'send' ? actor : undefined);
    const hasUser = name !== reservedTopic;
    const user = hasUser && { firstUser: actor.user, awaitsPublisher: use !== 'send' };
    const fixed = { name, owner, createdAt: runtime.now, partitions: 1, automatic: true };
    return { ...fixed, options: { ...options, ...privacy }, ...user };
  }
}

/**
 * Builds the catalog entry that changes a topic's options. With an `adopter`, an automatic topic
 * becomes ordinary.
 */
export function topicUpdate(
  topic: TopicRecord,
  adopter: string | undefined,
  options: TopicOptions,
): IEntry {
  const { id, name, owner, createdAt, partitions, automatic, catalogOffset: ifDefinedAt } = topic;
  if (automatic && adopter === undefined) {
    return { topicDefined: { ...topic, options, ifDefinedAt } };
  }
  const adoption = automatic && { owner: adopter!, ifDefinedAt };
  return { topicDefined: { id, name, owner, createdAt, partitions, options, ...adoption } };
}
