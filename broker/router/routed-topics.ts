import { CreateTopic, TopicOptionsPatch } from '../../proto/http/topics.ts';
import { limits } from '../../proto/limits.ts';
import { newTopicOptions, withDefaults } from '../../proto/options.ts';
import { BrokerError } from '../core/broker-error.ts';
import { allowed, isShownTo, mayCreate } from '../core/catalog/allowed.ts';
import type { TopicRecord } from '../core/catalog/catalog-record.ts';
import type { TopicPart } from '../runtime/queries/partition-query.ts';
import type { BrokerParts } from './broker-parts.ts';
import { rounded } from './group-view.ts';
import { checkFields, checkName } from './input-checks.ts';
import { knownNow, shownNow } from './known-here.ts';
import { obeyRemoval, shownCreated } from './obey-decision.ts';
import { pageOfNames } from './page-of-names.ts';
import type { PartitionPorts } from './partition-ports.ts';
import { isPending, partsById } from './parts-by-id.ts';
import { readTopic } from './read-topic.ts';
import type * as contract from './router.ts';
import { onTarget, sumOver } from './target.ts';

export class RoutedTopics implements contract.TopicCalls {
  readonly #parts: BrokerParts;
  readonly #mustServe: () => void;

  constructor(parts: BrokerParts, mustServe: () => void) {
    this.#parts = parts;
    this.#mustServe = mustServe;
  }

  async create(actor: contract.Actor, name: string, wish: contract.CreateTopic = {}): Promise<contract.TopicView> {
    this.#mustServe();
    checkName(name);
    checkFields(CreateTopic, { ...wish, name });
    mayCreate(actor, name);
    if (this.#topics.get(name)) await this.#parts.catchUp();
    if (this.#topics.get(name)) throw new BrokerError('topic_exists');
    if (this.#topics.size >= limits.topicsMax) {
      throw new BrokerError('limit_reached', { detail: `The cluster has ${limits.topicsMax} topics (topicsMax).` });
    }
    const { partitions, ...options } = withDefaults(newTopicOptions, wish);
    if (partitions > this.#parts.cluster.partitions) {
      const detail = `The cluster has ${this.#parts.cluster.partitions} partitions.`;
      throw new BrokerError('invalid_request', { detail });
    }
    const createdAt = this.#parts.now;
    const id = await this.#parts.appendToCatalog({
      topicDefined: { name, owner: actor.user, createdAt, partitions, options },
    });
    const record = this.#topics.get(name);
    if (record?.id !== id) throw new BrokerError('topic_exists');
    return shownCreated(this.#parts, record, (_, created) => this.#view(created), viewOf);
  }

  get(actor: contract.Actor, name: string): Promise<contract.TopicView> {
    return shownNow(this.#parts, this.#look(actor, name, 'see'), (record) => this.#view(record));
  }

  async list(actor: contract.Actor, query: contract.ListNames): Promise<contract.ListPage<contract.TopicView>> {
    this.#mustServe();
    const { items, ...page } = pageOfNames(this.#topics, query, isShownTo(this.#parts.catalog, actor));
    return { ...page, items: await this.#views(items) };
  }

  async update(
    actor: contract.Actor,
    name: string,
    options: Partial<Omit<contract.TopicOptions, 'private'>>,
  ): Promise<contract.TopicView> {
    const before = await knownNow(this.#parts, this.#look(actor, name, 'alter'));
    const { id, owner, createdAt, partitions } = before;
    const topicDefined = {
      id,
      name,
      owner,
      createdAt,
      partitions,
      options: { ...before.options, ...checkFields(TopicOptionsPatch, options) },
    };
    await this.#parts.appendToCatalog({ topicDefined });
    const record = this.#topics.get(name);
    if (record?.id !== id) throw new BrokerError('topic_not_found');
    await this.#parts.definitions.define(record);
    return this.#view(record);
  }

  async delete(actor: contract.Actor, name: string): Promise<void> {
    const record = await knownNow(this.#parts, this.#look(actor, name, 'delete'));
    this.#mustNotBeRead(name);
    const partitions = this.#parts.ports.ofRecord(record).map(({ partition }) => partition);
    const topicRemoved = { id: record.id, by: actor.user };
    const catalogOffset = await this.#parts.appendToCatalog({ topicRemoved });
    // A subscription came first in the log.
    if (this.#topics.get(name)?.id === record.id) this.#mustNotBeRead(name);
    await obeyRemoval(this.#parts, partitions, catalogOffset);
  }

  /** Subscriptions keep what they were given. */
  async purge(actor: contract.Actor, name: string): Promise<{ dropped: number }> {
    return onTarget(this.#parts, this.#look(actor, name, 'purge'), async (target) => {
      const what = { type: 'purgeTopic', topic: target.record.id, by: actor.user } as const;
      return { dropped: await sumOver(target, (port) => port.request(what)) };
    });
  }

  read(
    actor: contract.Actor,
    name: string,
    query: contract.ReadTopic,
  ): Promise<contract.SearchedPage<contract.TopicMessage>> {
    return onTarget(this.#parts, this.#look(actor, name, 'browse'), (target) => readTopic(target, query));
  }

  get #topics() {
    return this.#parts.catalog.topics;
  }

  #mustNotBeRead(name: string): void {
    const reader = this.#parts.catalog.subscriptionOf(name);
    if (reader !== undefined)
      throw new BrokerError('topic_in_use', { detail: `The subscription ${reader.name} reads it.` });
  }

  #look(
    actor: contract.Actor,
    name: string,
    action: 'see' | 'browse' | 'alter' | 'purge' | 'delete',
  ): () => TopicRecord {
    return () => allowed(this.#parts.catalog, actor, action, this.#record(name));
  }

  #record(name: string): TopicRecord {
    this.#mustServe();
    const record = this.#topics.get(name);
    if (record === undefined) throw new BrokerError('topic_not_found');
    return record;
  }

  async #view(record: TopicRecord): Promise<contract.TopicView> {
    return (await this.#views([record]))[0]!;
  }

  /** In the order of the records. */
  async #views(records: readonly TopicRecord[]): Promise<contract.TopicView[]> {
    const { ports } = this.#parts;
    const parts = await partsById(ports, records, (port, ids) => port.query({ type: 'topics', ids }));
    return records.map((record) => viewOf(ports, record, parts.get(record.id)));
  }
}

/** `parts`: what its partitions say of it; without that it is nowhere yet. */
function viewOf(ports: PartitionPorts, record: TopicRecord, parts: readonly TopicPart[] = []): contract.TopicView {
  const partitions = ports.ofRecord(record).map(({ partition }) => partition);
  const { id, name, owner, createdAt, options } = record;
  let accepted = 0;
  let kept = 0;
  let bytes = 0;
  let inPerSecond = 0;
  for (const part of parts) {
    accepted += part.accepted;
    kept += part.kept;
    bytes += part.bytes;
    inPerSecond += part.inPerSecond;
  }
  return {
    ...{ name, id, owner, createdAt, options, accepted, kept, bytes, partitions },
    pending: isPending(record, parts, partitions),
    inPerSecond: rounded({ inPerSecond, outPerSecond: 0 }).inPerSecond,
  };
}
