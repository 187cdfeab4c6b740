import { limits } from '../../../proto/limits.ts';
import { Entry, type IEntry } from '../../../proto/log/protobuf-types.ts';
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { assert } from '../assert.ts';
import { hashBytes, hashNumber } from '../log/hash-bytes.ts';
import type { StateMachine, StatePart } from '../log/state-machine.ts';
import { topicOfFilter } from '../routing/topic-filter.ts';
import { scheduleOf } from '../schedules/schedule-record.ts';
import { CatalogContents, type RemovableRecord } from './catalog-contents.ts';
import {
  type CatalogRecord,
  changedGroup,
  checkpointKeyOf,
  type DefinitionRecord,
  decodeRecord,
  encodeRecord,
  endsWithKey,
  type GroupRecord,
  grantEntry,
  grantRecordOf,
  groupRecordOf,
  sessionRecordOf,
  settingsRecordOf,
  signingKeyOf,
  topicRecordOf,
  userRecordOf,
} from './catalog-record.ts';
import { hasExpectedVersion, isClientEntry, mayRevokePermissions } from './entry-predicates.ts';
import { clientChangeOf, placementsFor } from './mqtt-session-changes.ts';
import { changedUser } from './quotas.ts';
import { type RecentChange, RecentChanges } from './recent-changes.ts';
import { accessRecordsOf, clientsOf, isLastAdmin, userTombstone } from './user-deletion-rules.ts';

/**
 * How many recent changes of queues, topics and subscriptions are cached, so that partitions catch
 * up cheaply.
 */
const recentChangesMax = 8_192;

/**
 * The feature level from which a grant is bound to an owner. The entry that raises a catalog to it
 * binds the older grants, also in a replay.
 */
const boundGrantsLevel = 5;

/**
 * The state of the catalog, computed from its committed entries. This class decides what each entry
 * changes, and writes the checkpoints. `CatalogContents` holds the records.
 *
 * Writers check before they append, so two writers can race. The order of the log decides, and the
 * state machine ignores the loser. It ignores a creation whose name is taken, a subscription to a
 * deleted topic, and the removal of a topic with subscriptions. It also ignores changes to a record
 * that was deleted, recreated or redefined (`if_defined_at`), and the refresh of a session that has
 * ended or was refreshed already.
 *
 * A record's id is the offset of its creation, which tells a writer whether it won. An update
 * carries all options. It never changes the name, the owner or the creation time.
 */
export class CatalogState extends CatalogContents implements StateMachine {
  /**
   * A cache of which MQTT sessions changed recently, so that partitions can catch up without
   * comparing all.
   */
  readonly clientChanges: RecentChanges;
  readonly #dirty = new Set<number>();
  readonly #recent: RecentChanges;
  /**
   * An object that is replaced whenever a permission may have been revoked. Compare it to detect
   * that. Not stored.
   */
  permissionsVersion: object = {};

  /**
   * `recentMax` is how many recent changes of queues, topics and subscriptions to cache. Tests
   * lower it.
   */
  constructor({ recentMax = recentChangesMax }: { readonly recentMax?: number } = {}) {
    super();
    this.#recent = new RecentChanges(recentMax);
    this.clientChanges = new RecentChanges(recentMax);
  }

  /**
   * Lists changes of queues, topics and subscriptions after `offset`, oldest first. Undefined if
   * some are no longer cached.
   */
  changesSince(offset: number): readonly RecentChange[] | undefined {
    return this.#recent.since(offset);
  }

  /** Finds a queue or subscription that was deleted recently. */
  deletedGroup(id: number): GroupRecord | undefined {
    return this.#recent.lastOf(id)?.removed;
  }

  /** Finds the deletion of a subscription by its name, if that was recent. */
  deletionOf(subscription: string): RecentChange | undefined {
    return this.#recent.lastRemovalOf(subscription);
  }

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one flat list of all kinds
  apply(offset: number, entry: IEntry): void {
    this.#recent.recordOffset(offset);
    this.clientChanges.recordOffset(offset);
    if (mayRevokePermissions(entry)) {
      this.permissionsVersion = {};
    }
    if (entry.groupDefined) {
      this.#applyGroup(offset, entry.groupDefined);
    } else if (entry.groupRemoved) {
      this.#removeGroup(offset, entry.groupRemoved);
    } else if (entry.topicDefined) {
      this.#applyTopic(offset, entry.topicDefined);
    } else if (entry.topicRemoved) {
      this.#removeTopic(offset, entry.topicRemoved);
    } else if (entry.ownerChanged) {
      this.#changeOwner(offset, entry.ownerChanged);
    } else if (entry.userDefined) {
      this.#applyUser(offset, entry.userDefined);
    } else if (entry.sessionDefined) {
      this.#applySession(offset, entry.sessionDefined);
    } else if (entry.sessionRemoved) {
      this.#remove(this.sessions.get(entry.sessionRemoved.id!));
    } else if (entry.grantDefined) {
      this.#applyGrant(offset, entry.grantDefined);
    } else if (entry.signingKeyDefined) {
      this.#applySigningKey(offset, entry.signingKeyDefined);
    } else if (entry.clusterDefined) {
      this.#applyCluster(entry.clusterDefined);
    } else if (entry.featureLevelRaised) {
      this.#raiseFeatureLevel(offset, entry.featureLevelRaised);
    } else if (isClientEntry(entry)) {
      this.#replaceClient(offset, clientChangeOf(this, offset, entry));
    } else if (entry.userRemoved) {
      this.#removeUser(offset, entry.userRemoved);
    } else if (entry.scheduleDefined) {
      this.#applySchedule(offset, entry.scheduleDefined);
    } else if (entry.scheduleRemoved) {
      this.#removeSchedule(offset, entry.scheduleRemoved.id ?? 0);
    } else if (entry.settingsDefined) {
      this.#put(settingsRecordOf(entry.settingsDefined, this.settings.id || offset, this.settings));
    } else if (entry.epochStart?.isPadding) {
      this.#forgetChanges();
    } else {
      assert(
        entry.epochStart != null || entry.trimmed != null,
        `entry ${offset} has no place in the catalog`,
      );
    }
  }

  /** Makes each partition compare its definitions with the whole catalog. */
  #forgetChanges(): void {
    this.#recent.forget();
    this.clientChanges.forget();
  }

  markDirty(parts: Iterable<number>): void {
    for (const part of parts) {
      this.#dirty.add(part);
    }
  }

  takeDirtyParts(): StatePart[] {
    const parts = [...this.#dirty].sort((a, b) => a - b);
    this.#dirty.clear();
    return parts.map((group) => {
      const record = this.records.get(group);
      return { group, state: record && encodeRecord(record) };
    });
  }

  header(): Uint8Array {
    return Entry.encode(this.cluster ? { clusterDefined: this.cluster } : {}).finish();
  }

  restore(
    header: Uint8Array,
    parts: Iterable<{ readonly group: number; readonly state: Uint8Array }>,
  ): void {
    this.#clear();
    const { clusterDefined } = Entry.decode(header);
    if (clusterDefined) {
      this.#applyCluster(clusterDefined);
    }
    for (const { group, state } of [...parts].sort((a, b) => a.group - b.group)) {
      this.index(decodeRecord(group, state));
    }
  }

  hash(): number {
    let hash = hashBytes(this.header());
    for (const [part, record] of this.records) {
      const state = encodeRecord(record);
      // The key and length are included, so that moving bytes from one part to another changes the
      // hash.
      hash = hashBytes(state, hashNumber(state.length, hashNumber(part, hash)));
    }
    return hash;
  }

  #applyGroup(offset: number, definition: NonNullable<IEntry['groupDefined']>): void {
    const group = groupRecordOf(definition, definition.id || offset, offset);
    const existing = (group.kind === 'queue' ? this.queues : this.subscriptions).get(group.name);
    if (existing === undefined && group.id === offset) {
      if (this.#hasItsTopic(group)) {
        this.#define(group);
      }
    } else if (existing?.id === group.id && hasExpectedVersion(existing, definition)) {
      this.#define(changedGroup(existing, definition, offset));
    }
  }

  #hasItsTopic({ filter }: GroupRecord): boolean {
    const topic = topicOfFilter(filter.split('/'));
    return filter === '' || topic === undefined || this.topics.get(topic) !== undefined;
  }

  #removeGroup(offset: number, removed: NonNullable<IEntry['groupRemoved']>): void {
    const { id, by } = removed;
    const group = this.groupById(id ?? 0);
    if (group === undefined || !hasExpectedVersion(group, removed)) {
      return;
    }
    this.#remove(group);
    const withTopic = removed.withTopic ? this.topics.get(firstLevel(group.filter)) : undefined;
    this.#recent.add({ offset, id: group.id, removedBy: by ?? '', removed: group, withTopic });
  }

  #removeTopic(offset: number, removed: NonNullable<IEntry['topicRemoved']>): void {
    const { id, by } = removed;
    const topic = this.topicById(id ?? 0);
    if (
      topic === undefined ||
      !hasExpectedVersion(topic, removed) ||
      this.subscriptionOf(topic.name) !== undefined
    ) {
      return;
    }
    this.#remove(topic);
    this.#recent.add({ offset, id: topic.id, removedBy: by ?? '' });
    if (removed.keepsPrivate && topic.options.private) {
      this.#put({ kind: 'deleted-topic', id: offset, name: topic.name });
    }
    if (this.deletedTopics.size > limits.deletedTopicsMax) {
      this.#remove(this.deletedTopics.values().next().value);
    }
  }

  #applyTopic(offset: number, definition: NonNullable<IEntry['topicDefined']>): void {
    const topic = topicRecordOf(definition, definition.id || offset, offset);
    const existing = this.topics.get(topic.name);
    if (existing === undefined && topic.id === offset) {
      const deleted = this.deletedTopics.get(topic.name);
      if (deleted !== undefined && topic.automatic && !topic.options.private) {
        return;
      }
      this.#remove(deleted);
      this.#define(topic);
    } else if (existing?.id === topic.id && hasExpectedVersion(existing, definition)) {
      const { createdAt, partitions, automatic } = existing;
      const { owner } = automatic ? topic : existing;
      this.#define({ ...topic, owner, createdAt, partitions });
    }
  }

  #applySchedule(offset: number, definition: NonNullable<IEntry['scheduleDefined']>): void {
    const schedule = scheduleOf(definition, definition.id || offset, offset);
    const existing = this.schedules.get(schedule.name);
    if (existing === undefined && schedule.id === offset) {
      this.#define(schedule);
    } else if (existing?.id === schedule.id && hasExpectedVersion(existing, definition)) {
      const { owner, createdAt, queue } = existing;
      this.#define({ ...schedule, owner, createdAt, queue });
    }
  }

  #removeSchedule(offset: number, id: number): void {
    const schedule = this.scheduleById(id);
    if (schedule === undefined) {
      return;
    }
    this.#remove(schedule);
    this.#recent.add({ offset, id, removedBy: '' });
  }

  #changeOwner(offset: number, { id, owner }: NonNullable<IEntry['ownerChanged']>): void {
    const record = this.definitionById(id ?? 0);
    if (record === undefined || !owner) {
      return;
    }
    const asFirstUser = 'firstUser' in record && { firstUser: owner, owner: record.owner && owner };
    this.#define({ ...record, owner, ...asFirstUser, catalogOffset: offset });
  }

  #replaceClient(
    offset: number,
    [before, after]: ReturnType<typeof clientChangeOf> = [undefined, undefined],
  ): void {
    if (before !== undefined && before.id !== after?.id) {
      this.#remove(before);
      this.clientChanges.add({ offset, id: before.id, removedBy: '' });
    }
    if (after === undefined) {
      return;
    }
    this.#put(after);
    this.clientChanges.add({
      offset,
      id: after.id,
      removedBy: undefined,
      process: after.process,
      serial: after.serial,
    });
  }

  #applyUser(offset: number, definition: NonNullable<IEntry['userDefined']>): void {
    const existing = this.users.get(definition.name ?? '');
    const id = definition.id || offset;
    if (id === offset) {
      if (existing === undefined) {
        this.#put(userRecordOf(definition, id));
      }
    } else if (existing?.id === id && !existing.deleted) {
      this.#put(changedUser(existing, definition));
    }
  }

  #removeUser(offset: number, { id, name, freesName }: NonNullable<IEntry['userRemoved']>): void {
    const user = this.users.get(name ?? '');
    if (user === undefined || user.id !== id || isLastAdmin(this, user)) {
      return;
    }
    // Freeing the name does this again, for what a racing writer added after the deletion.
    for (const record of accessRecordsOf(this, user.name)) {
      this.#remove(record);
    }
    for (const client of clientsOf(this, user.name)) {
      this.#replaceClient(offset, [client, undefined]);
    }
    if (freesName && user.deleted) {
      this.#remove(user);
    } else {
      this.#put(userTombstone(user));
    }
  }

  #applySession(offset: number, definition: NonNullable<IEntry['sessionDefined']>): void {
    const existing = this.sessions.get(definition.id ?? '');
    const session = sessionRecordOf(definition, existing?.offset ?? offset);
    const opens = session.previousHash.length === 0;
    const isValid = opens
      ? existing === undefined && this.users.get(session.user) !== undefined
      : existing?.user === session.user && equalBytes(existing.refreshHash, session.previousHash);
    if (isValid) {
      this.#put(session);
    }
  }

  #applyGrant(offset: number, definition: NonNullable<IEntry['grantDefined']>): void {
    const { name } = grantRecordOf(definition, offset);
    const existing = this.grants.get(name);
    const grant = grantRecordOf(definition, existing?.id ?? offset);
    if (grant.rights.length > 0) {
      this.#put(grant);
    } else {
      this.#remove(existing);
    }
  }

  #applySigningKey(offset: number, definition: NonNullable<IEntry['signingKeyDefined']>): void {
    const { id, replaces } = definition;
    if (this.hasSigningKey(id ?? '') || (replaces && !this.hasSigningKey(replaces))) {
      return;
    }
    if (replaces) {
      for (const old of [
        ...this.signingKeys(),
        ...[...this.sessions.values()].filter(endsWithKey),
      ]) {
        this.#remove(old);
      }
      this.permissionsVersion = {};
    }
    this.#put(signingKeyOf(definition, offset));
  }

  #applyCluster(definition: NonNullable<IEntry['clusterDefined']>): void {
    this.cluster ??= {
      id: definition.id ?? '',
      partitions: definition.partitions ?? 0,
      leaseSecret: new Uint8Array(definition.leaseSecret ?? []),
    };
  }

  #raiseFeatureLevel(offset: number, { level }: NonNullable<IEntry['featureLevelRaised']>): void {
    if (!level || level <= this.featureLevel) {
      return;
    }
    if (level >= boundGrantsLevel && this.featureLevel < boundGrantsLevel) {
      this.#bindGrants();
    }
    this.#put({ kind: 'feature-level', id: this.featureLevelRecord?.id ?? offset, level });
  }

  /**
   * Limits each older grant to the owner who had its name when it was given, unless that owner is
   * an admin.
   */
  #bindGrants(): void {
    for (const grant of [...this.grants.values()]) {
      const older = this.named(grant.pattern).filter(
        ({ id, owner }) => id < grant.id && owner !== '',
      );
      const [owner, second] = new Set(older.map((record) => record.owner));
      if (owner === undefined || second !== undefined || this.user(owner)?.admin) {
        continue;
      }
      this.grants.delete(grant);
      this.#put(grantRecordOf(grantEntry({ ...grant, owner }).grantDefined, grant.id));
    }
    this.permissionsVersion = {};
  }

  #define(record: DefinitionRecord): void {
    this.#put(record);
    this.#recent.add({ offset: record.catalogOffset, id: record.id, removedBy: undefined });
    if (record.kind !== 'topic') {
      return;
    }
    for (const change of placementsFor(this, record)) {
      this.#replaceClient(record.catalogOffset, change);
    }
  }

  #put(record: CatalogRecord): void {
    this.#dirty.add(checkpointKeyOf(record));
    this.index(record);
  }

  #remove(record: RemovableRecord | undefined): void {
    if (record === undefined) {
      return;
    }
    this.#dirty.add(checkpointKeyOf(record));
    this.unindex(record);
  }

  #clear(): void {
    this.clearIndex();
    this.#dirty.clear();
    this.#forgetChanges();
    this.permissionsVersion = {};
  }
}

const equalBytes = (a: Uint8Array, b: Uint8Array) =>
  a.length === b.length && a.every((byte, at) => byte === b[at]);
