import {
  firstFeatureLevel,
  levelTooNewText,
  supportedFeatureLevel,
} from '../../../proto/log/feature-level.ts';
import {
  isAddressPattern,
  nameOfPattern,
} from '../../../proto/shared/text/topics/grant-address-pattern.ts';
import { assert } from '../assert.ts';
import { memoryChargeOf } from '../memory/catalog-heap-estimate.ts';
import { ByteTally } from '../memory/memory-budget.ts';
import type { MqttSessionRecord } from '../mqtt/mqtt-session-record.ts';
import { MqttSessionRecords } from '../mqtt/mqtt-session-records.ts';
import { topicOfFilter } from '../routing/topic-filter.ts';
import type { ScheduleRecord } from '../schedules/schedule-record.ts';
import {
  type CatalogRecord,
  checkpointKeyOf,
  type DefinitionRecord,
  type DeletedTopicRecord,
  type FeatureLevelRecord,
  type GroupRecord,
  type QueueRecord,
  type SettingsRecord,
  type SigningKeyRecord,
  type SubscriptionRecord,
  settingsRecordOf,
  type TopicRecord,
  type UserRecord,
} from './catalog-record.ts';
import { QuotaIndex } from './quotas.ts';
import {
  GrantRecords,
  IndexedRecords,
  NamedRecords,
  SessionRecords,
  UserRecords,
} from './record-collections.ts';

export interface ClusterIdentity {
  readonly id: string;
  /** Number of data partitions. */
  readonly partitions: number;
  /** The 16-byte key that authenticates lease tokens. */
  readonly leaseSecret: Uint8Array;
}

export type RemovableRecord = Exclude<CatalogRecord, FeatureLevelRecord | SettingsRecord>;

/**
 * The records of the catalog, and the ways to find them: queues, topics, subscriptions, schedules,
 * MQTT clients, users, sessions, grants and signing keys. Only `CatalogState` changes them.
 */
export abstract class CatalogContents {
  readonly queues = new NamedRecords<QueueRecord>();
  readonly topics = new NamedRecords<TopicRecord>();
  /** The names of deleted private topics, oldest first. */
  readonly deletedTopics = new NamedRecords<DeletedTopicRecord>();
  /** Subscriptions by name, and by the topic that their filter names. */
  readonly subscriptions = new IndexedRecords<SubscriptionRecord>(
    ({ filter }) => topicOfFilter(filter.split('/')) ?? '#',
  );
  readonly schedules = new NamedRecords<ScheduleRecord>();
  readonly users = new UserRecords();
  readonly sessions = new SessionRecords();
  readonly grants = new GrantRecords();
  readonly clients = new MqttSessionRecords();
  readonly quotaIndex = new QuotaIndex();
  readonly #byKind = {
    client: this.clients,
    queue: this.queues,
    topic: this.topics,
    'deleted-topic': this.deletedTopics,
    subscription: this.subscriptions,
    schedule: this.schedules,
    user: this.users,
    session: this.sessions,
    grant: this.grants,
  };
  /**
   * All catalog records (queues, users and so on) by the offset of their creation, oldest first.
   */
  protected readonly records = new Map<number, CatalogRecord>();
  readonly #signingKeys = new Map<string, SigningKeyRecord>();
  /** The estimated memory of the records, by user. Not stored. */
  bytes = new ByteTally();
  /** The cluster's identity, or undefined before the cluster is created. */
  cluster: ClusterIdentity | undefined;
  protected featureLevelRecord: FeatureLevelRecord | undefined;
  /** The settings of the whole cluster. Their id is 0 until one is changed. */
  settings = settingsRecordOf({}, 0);

  get featureLevel(): number {
    return this.featureLevelRecord?.level ?? firstFeatureLevel;
  }

  /** Finds a queue or subscription. */
  groupById(id: number): GroupRecord | undefined {
    const record = this.records.get(id);
    return record?.kind === 'queue' || record?.kind === 'subscription' ? record : undefined;
  }

  queueById(id: number): QueueRecord | undefined {
    const record = this.records.get(id);
    return record?.kind === 'queue' ? (record as QueueRecord) : undefined;
  }

  clientById(id: number): MqttSessionRecord | undefined {
    const record = this.records.get(id);
    return record?.kind === 'client' ? record : undefined;
  }

  topicById(id: number): TopicRecord | undefined {
    const record = this.records.get(id);
    return record?.kind === 'topic' ? record : undefined;
  }

  scheduleById(id: number): ScheduleRecord | undefined {
    const record = this.records.get(id);
    return record?.kind === 'schedule' ? record : undefined;
  }

  definitionById(id: number): DefinitionRecord | undefined {
    return this.groupById(id) ?? this.topicById(id) ?? this.scheduleById(id);
  }

  /** Lists the queue, the topic and the subscription of this name, if they exist. */
  named(name: string): (GroupRecord | TopicRecord)[] {
    const all = [this.queues.get(name), this.topics.get(name), this.subscriptions.get(name)];
    return all.filter((record) => record !== undefined);
  }

  /**
   * Lists the queue, topic and subscription that an exact name means, or the topic of an address
   * pattern.
   */
  namedBy(pattern: string): (GroupRecord | TopicRecord)[] {
    return this.named(nameOfPattern(pattern)).filter(
      ({ kind }) => kind === 'topic' || !isAddressPattern(pattern),
    );
  }

  /** Iterates over all topics, queues, subscriptions and schedules. */
  *definitions(): Generator<DefinitionRecord> {
    yield* this.topics.values();
    yield* this.queues.values();
    yield* this.subscriptions.values();
    yield* this.schedules.values();
  }

  user(name: string): UserRecord | undefined {
    return this.users.get(name);
  }

  /** Lists the signing keys, oldest first. */
  signingKeys(): readonly SigningKeyRecord[] {
    return [...this.#signingKeys.values()];
  }

  hasSigningKey(id: string): boolean {
    return this.#signingKeys.has(id);
  }

  /** Finds a subscription whose filter names this topic. */
  subscriptionOf(topic: string): SubscriptionRecord | undefined {
    return this.subscriptions.withKey(topic)[0];
  }

  /** Adds a record to every index, in place of its earlier version. */
  protected index(record: CatalogRecord): void {
    this.bytes.set(checkpointKeyOf(record), ...memoryChargeOf(this, record));
    this.quotaIndex.replace(this.records.get(checkpointKeyOf(record)), record);
    this.records.set(checkpointKeyOf(record), record);
    if (record.kind === 'feature-level') {
      assert(record.level <= supportedFeatureLevel, levelTooNewText(record.level));
      this.featureLevelRecord = record;
    } else if (record.kind === 'settings') {
      this.settings = record;
    } else if (record.kind === 'signing-key') {
      this.#signingKeys.set(record.id, record);
    } else {
      this.#byKind[record.kind].set(record as never);
    }
  }

  protected unindex(record: RemovableRecord): void {
    this.bytes.set(checkpointKeyOf(record), '', 0);
    this.quotaIndex.replace(record, undefined);
    this.records.delete(checkpointKeyOf(record));
    if (record.kind === 'signing-key') {
      this.#signingKeys.delete(record.id);
    } else {
      this.#byKind[record.kind].delete(record as never);
    }
  }

  protected clearIndex(): void {
    for (const index of [...Object.values(this.#byKind), this.records, this.#signingKeys]) {
      index.clear();
    }
    this.quotaIndex.clear();
    this.bytes = new ByteTally();
    this.cluster = undefined;
    this.featureLevelRecord = undefined;
    this.settings = settingsRecordOf({}, 0);
  }
}
