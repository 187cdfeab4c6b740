import { limits } from '../../../proto/limits.ts';
import type { IEntry } from '../../../proto/log-messages.ts';
import { reservedTopic } from '../../../proto/mqtt-names.ts';
import { type TopicOptions, topicOptions, withDefaults } from '../../../proto/options.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { TopicRecord } from '../../core/catalog/catalog-record.ts';
import { type Action, type Actor, may, type Thing } from '../../core/catalog/may.ts';
import type { Directory } from '../directory.ts';

const options = withDefaults(topicOptions, { retentionMs: 3600_000, retentionBytes: 64 * 1024 * 1024 });

/** Creates topics at their first use, because MQTT has no way to create one. */
export class AutomaticTopics {
  readonly #directory: Directory;
  readonly #creating = new Map<string, Promise<void>>();
  isEnabled = true;

  constructor(directory: Directory) {
    this.#directory = directory;
  }

  /** The topic of this name, on which rights are checked. A missing topic counts as it would be created. */
  thingOf(name: string): Thing {
    return this.#directory.catalog.topics.get(name) ?? { kind: 'topic', name, owner: '', options };
  }

  /** Creates the topic if it is missing, unless creation is turned off. Concurrent calls share one attempt. */
  async ensure(_actor: Actor, name: string): Promise<void> {
    if (this.#directory.catalog.topics.get(name) !== undefined) return;
    if (!this.#creating.has(name))
      this.#creating.set(
        name,
        this.#create(name).finally(() => this.#creating.delete(name)),
      );
    await this.#creating.get(name);
  }

  /**
   * Creates the built-in topic that holds MQTT names such as `/a/b`, if the caller may do `action` on it. Other
   * protocols need this because users cannot create that topic.
   */
  async ensureReserved(actor: Actor, action: Action): Promise<void> {
    if (may(actor, action, this.thingOf(reservedTopic))) await this.ensure(actor, reservedTopic);
  }

  async #create(name: string): Promise<void> {
    const directory = this.#directory;
    const isFull = directory.catalog.topics.size + this.#creating.size >= limits.automaticTopicsMax;
    await directory.catchUp();
    if ((!this.isEnabled && name !== reservedTopic) || directory.catalog.topics.get(name) !== undefined) return;
    if (isFull && name !== reservedTopic) {
      const detail = `The cluster has ${limits.automaticTopicsMax} topics (automaticTopicsMax). Create ${name} yourself.`;
      throw new BrokerError('limit_reached', { detail });
    }
    const topicDefined = { name, createdAt: directory.runtime.now, partitions: 1, options, automatic: true };
    await directory.append({ topicDefined });
    const topic = directory.catalog.topics.get(name);
    // If this fails, the partition gets the definition by itself.
    if (topic !== undefined) await directory.propagate(topic).catch(() => undefined);
  }
}

/** Builds the catalog entry that changes a topic's options. An auto-created topic also gets `user` as owner. */
export function topicUpdate(topic: TopicRecord, user: string, options: TopicOptions): IEntry {
  const { id, name, owner, createdAt, partitions } = topic;
  const adoption = topic.automatic && { owner: user, ifDefinedAt: topic.catalogOffset };
  return { topicDefined: { id, name, owner, createdAt, partitions, options, ...adoption } };
}
