import { limits } from '../../../proto/limits.ts';
import {
  GroupFoldState,
  type IDedupRule,
  type IEntry,
  type IFilled,
  type IGroupDefined,
  type IGroupRemoved,
  type IGroupSealed,
  type IMessage,
  type IRedriven,
  type ITopicDefined,
  type ITrimmed,
  PartState,
  PurgeScope,
} from '../../../proto/log/protobuf-types.ts';
import { assert, fail } from '../assert.ts';
import { KeptIds } from '../dedup/acked-ids.ts';
import { DedupTable, type KnownId } from '../dedup/dedup-table.ts';
import { PackedDedupIds } from '../dedup/packed-dedup-ids.ts';
import { SenderTables } from '../dedup/sender-tables.ts';
import { UniqueIdTables } from '../dedup/unique-job-ids.ts';
import { hashBytes } from '../log/hash-bytes.ts';
import { type MessageEndObserver, PrunableEntries } from '../log/prunable-entries.ts';
import type { StateMachine, StatePart } from '../log/state-machine.ts';
import { Inboxes } from '../mqtt/inboxes.ts';
import { RetainedIndex } from '../mqtt/retained-index.ts';
import { decodePostponeRule } from '../postpone/stored-postpone-rule.ts';
import {
  applyKeepingAck,
  applyResultsDropped,
  forgetAckedId,
  freeKeptIds,
  keepsJobs,
  trimKeptIds,
} from '../results/apply-result-entries.ts';
import { KeptResults } from '../results/kept-results.ts';
import { scheduleOf } from '../schedules/schedule-record.ts';
import { ScheduleTable } from '../schedules/schedule-table.ts';
import { SubscriptionRoutes } from '../topics/subscription-routes.ts';
import { extensionOf, type WindowExtension } from '../topics/topic-dedup-window.ts';
import { decodeTopicDefinition, TopicStream } from '../topics/topic-stream.ts';
import { applyTopicTrim } from './apply-topic-trim.ts';
import { encodePart, hashParts, restoreTablePart } from './checkpoint/checkpoint-part-codec.ts';
import { decodeGroupState } from './checkpoint/group-state-codec.ts';
import { isStateTablePart, StateTableBlocks } from './checkpoint/state-table-blocks.ts';
import { DeliveryGroup } from './delivery-group.ts';
import { applyBackfill } from './group-backfill.ts';
import { decodeDefinition, type GroupDefinition } from './group-definition.ts';
import { advanceSeek, beginSeek } from './group-seek.ts';
import { IncidentTable } from './incident-table.ts';
import { type OffsetBlock, OffsetIndex } from './offset-index.ts';
import { isIndexed, OrderIndexes, orderFieldsOf } from './order/order-index.ts';
import { PartitionHandover } from './partition-handover.ts';
import { retainedBytesMaxOf, retainedBytesOf } from './retained-bytes.ts';

/**
 * The version of the rules that compute state from the log. Raise it when they change. A log entry
 * must switch the new version on, never a restart.
 */
const stateVersion = 1;

/**
 * A data partition's state, computed from its committed entries: queues, subscriptions, topics and
 * producers.
 */
export class DataPartitionState implements StateMachine {
  /**
   * Queues and subscriptions by id. Invariant: the sets of groups below hold only members of this
   * map.
   */
  readonly groups = new Map<number, DeliveryGroup>();
  /**
   * Topics by id. Invariant: no topic has the id of a group, so a message's `stream` names one of
   * the two.
   */
  readonly topics = new Map<number, TopicStream>();
  /** Subscriptions that start in the past and are still getting their earlier messages. */
  readonly filling = new Set<DeliveryGroup>();
  /** Subscriptions with a running seek. */
  readonly seeking = new Set<DeliveryGroup>();
  /** Empty queues that accept no messages because their removal is under way. */
  readonly sealed = new Set<DeliveryGroup>();
  /** Groups with the option `deadTo`. */
  readonly moving = new Set<DeliveryGroup>();
  /** The queue or subscriptions that received the most recently applied message. */
  reached: readonly DeliveryGroup[] = [];
  /**
   * The offset of the newest entry that says that dead letters moved, or were sent again. 0 if
   * there is none.
   */
  lastMove = 0;
  /**
   * The names of the groups that an entry has contradicted since this state was loaded
   * (miscounted-group-rules.ts).
   */
  readonly miscounted = new Set<string>();
  readonly senders = new SenderTables();
  readonly dedupExtension: WindowExtension = (id) => extensionOf(this.topics.get(id)?.definition);
  readonly dedup = new DedupTable(limits.dedupIdsMax, this.dedupExtension);
  packedIds: PackedDedupIds | undefined; // replaces `dedup` once a log entry has switched it on
  readonly garbage = new PrunableEntries();
  readonly retained = new RetainedIndex({
    changed: (part) => this.#dirty.add(part),
    released: (offset) => this.garbage.sharedRangeEnded(offset, offset + 1),
  });
  /** The index of which log offsets belong to each queue, subscription and topic. */
  readonly offsetIndex = new OffsetIndex();
  /** The partition has applied all its catalog changes up to and including this catalog offset. */
  catalogApplied = 0;
  /**
   * Ids of queues, topics and subscriptions deleted by an unfinished batch of catalog changes. They
   * stop a new leader with an older catalog from creating them again.
   */
  readonly #removedEarly = new Set<number>();
  trimmed = 0;
  readonly #subscriptions = new SubscriptionRoutes();
  /** Invariant: this set has the key of every part that differs from the last checkpoint. */
  readonly #dirty = new Set<number>();
  readonly orderIndexes = new OrderIndexes(this.#dirty);
  readonly uniqueIds = new UniqueIdTables(this.#dirty);
  readonly keptIds = new KeptIds(this.#dirty);
  readonly results = new KeptResults(this.garbage, this.#dirty);
  readonly stateTableBlocks = new StateTableBlocks(this.#dirty);
  readonly inboxes = new Inboxes(this.garbage, this.#dirty);
  readonly handover = new PartitionHandover(this.#dirty);
  readonly schedules = new ScheduleTable(this.#dirty);
  readonly incidents = new IncidentTable(this.garbage, this.#dirty);

  get retainedBytes(): number {
    return retainedBytesOf(this.groups.values(), this.topics.values()) + this.results.bytes;
  }

  get retainedBytesMax(): number {
    return retainedBytesMaxOf(this.groups.values(), this.topics.values()) + this.results.bytes;
  }

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one flat list of all kinds, the frequent ones first
  apply(offset: number, entry: IEntry): void {
    if (entry.message) {
      this.#accept(offset, entry.message, entry.timestamp ?? 0);
    } else if (entry.settled || entry.returned) {
      this.#settle(offset, entry);
    } else if (entry.due) {
      this.#group(entry.due.group).due(entry.due, offset);
    } else if (entry.postponed) {
      this.#group(entry.postponed.group).postpone(entry.postponed, offset);
    } else if (entry.postponeRule) {
      this.#setPostponeRule(offset, entry);
    } else if (entry.redriven) {
      this.#redrive(offset, entry.redriven, entry.timestamp ?? 0);
    } else if (entry.purged) {
      this.#purge(entry.purged.group, entry.purged.scope ?? PurgeScope.PURGE_WAITING);
    } else if (entry.groupDefined) {
      this.#define(offset, entry.groupDefined);
    } else if (entry.groupRemoved) {
      this.#remove(entry.groupRemoved);
    } else if (entry.groupSealed) {
      this.#seal(entry.groupSealed, entry.timestamp ?? 0);
    } else if (entry.inboxesChanged) {
      this.inboxes.change(entry.inboxesChanged);
    } else if (entry.filled) {
      this.#fill(offset, entry.filled);
    } else if (entry.seekBegun || entry.sought) {
      this.#seek(offset, entry);
    } else if (entry.topicDefined) {
      this.#defineTopic(entry.topicDefined);
    } else if (entry.topicRemoved) {
      this.#remove(entry.topicRemoved);
    } else if (entry.topicTrimmed) {
      applyTopicTrim(this, entry.topicTrimmed, entry.timestamp ?? 0);
    } else if (entry.trimmed) {
      this.#trim(entry.trimmed, entry.timestamp ?? 0);
    } else if (entry.resultsDropped) {
      applyResultsDropped(this, entry.resultsDropped, entry.timestamp ?? 0);
    } else if (entry.dedupRule) {
      this.#applyDedupRule(entry.dedupRule, entry.timestamp ?? 0);
    } else if (entry.senderRule) {
      this.senders.applyRule(entry.senderRule);
    } else if (entry.leases) {
      const { group } = entry.leases;
      this.handover.record(entry.leases, group ? this.#group(group) : undefined);
    } else if (entry.epochStart) {
      this.handover.takeOver();
    } else if (entry.inboxDefined) {
      this.#defineInbox(entry.inboxDefined);
    } else if (entry.incidentsChanged) {
      this.incidents.change(entry.incidentsChanged.changes ?? [], (id) => this.#group(id));
    } else if (entry.movedAgain) {
      this.lastMove = offset;
    } else if (entry.runSkipped) {
      this.schedules.ran(entry.runSkipped, offset, entry.timestamp ?? 0);
    } else if (entry.scheduleRemoved) {
      this.#remove(entry.scheduleRemoved);
    } else if (entry.scheduleDefined) {
      this.#defineSchedule(entry.scheduleDefined);
    } else {
      assert(
        Boolean(entry.leaderConfirmed),
        `entry ${offset} is of a kind this program does not know`,
      );
    }
  }

  #settle(offset: number, { settled, returned, timestamp }: IEntry): void {
    const group = this.#group((settled ?? returned)!.group);
    if (settled && keepsJobs(group, settled)) {
      applyKeepingAck(this, group, settled, { ackOffset: offset, ackedAt: timestamp ?? 0 });
    } else if (settled) {
      group.settle(settled, offset);
    } else {
      group.giveBack(returned!, offset);
    }

    if (settled?.moved?.length) {
      this.lastMove = offset;
    }
    if (group.miscountedAt === offset) {
      this.miscounted.add(group.definition.name);
    }
  }

  #setPostponeRule(offset: number, { postponeRule: rule, timestamp }: IEntry): void {
    const decoded = decodePostponeRule({ ...rule, offset, since: timestamp ?? 0 });
    this.#group(rule!.group).setPostponeRule(decoded.search ? decoded : undefined, offset);
  }

  #redrive(entryOffset: number, redriven: IRedriven, timestamp: number): void {
    const group = this.#group(redriven.group);
    group.redrive(redriven, entryOffset, timestamp);
    for (const job of redriven.jobs ?? []) {
      const { offset, size } = group.returned.get(job.offset ?? 0)!;
      this.uniqueIds.of(group).revive(offset, size, job);
      forgetAckedId(this, group.id, job.dedupId ?? '');
    }
  }

  #applyDedupRule(rule: IDedupRule, at: number): void {
    this.packedIds ??= new PackedDedupIds(rule, this.#dirty, this.dedupExtension);
    for (const known of this.dedup.encode()) {
      this.packedIds.record(known, at);
    }
    this.dedup.restore([]);
    this.packedIds.expire(at);
  }

  #defineInbox(definition: NonNullable<IEntry['inboxDefined']>): void {
    this.#applied(definition.catalogApplied);
    this.inboxes.define(definition);
  }

  #defineSchedule(definition: NonNullable<IEntry['scheduleDefined']>): void {
    this.#applied(definition.catalogApplied);
    this.schedules.define(scheduleOf(definition));
  }

  /**
   * Whether an unknown queue, topic or subscription was deleted. If not, its definition may still
   * arrive.
   */
  hasRemoved(id: number): boolean {
    return id <= this.catalogApplied || this.#removedEarly.has(id);
  }

  /** The number of ready, leased and scheduled messages in all groups of the partition. */
  get liveTotal(): number {
    let total = 0;
    for (const group of this.groups.values()) {
      total += group.live;
    }
    return total;
  }

  /** The subscriptions whose filter matches the address. */
  subscriptionsOf(address: string): DeliveryGroup[] {
    return this.#subscriptions.matches(address);
  }

  /** The subscriptions that may hold a message with this address, also by a removed filter. */
  possibleHoldersOf(address: string): DeliveryGroup[] {
    return this.#subscriptions.everMatching(address);
  }

  /**
   * Whether a log entry older than the retained history is still needed. `stream` is the message's
   * queue or topic id, or 0 for other entries. `address` is empty for a queue. Undefined if the
   * response needs an omitted `address`.
   */
  isRetained(offset: number, stream: number, address?: string): boolean | undefined {
    if (stream === 0) {
      return this.garbage.isReason(offset) || this.results.holdsAck(offset);
    }

    const queue = this.groups.get(stream);
    if (queue !== undefined) {
      return queue.isRetained(offset);
    }

    const topic = this.topics.get(stream);
    if (topic !== undefined && offset >= topic.trimmed) {
      return true;
    }
    if (this.inboxes.holds(offset)) {
      return true;
    }

    if (address === '' || (this.#subscriptions.isEmpty && this.retained.count(stream) === 0)) {
      return false;
    }
    if (address === undefined) {
      return undefined;
    }
    if (this.retained.get(stream, address)?.offset === offset) {
      return true;
    }
    return this.#subscriptions.retains(offset, address);
  }

  /**
   * Whether the partition has a topic, a subscription or an MQTT inbox. These share their stored
   * messages.
   */
  get sharesMessages(): boolean {
    return this.topics.size + this.inboxes.bySession.size > 0 || !this.#subscriptions.isEmpty;
  }

  /**
   * The lowest log offset that this queue, subscription or topic still needs in its message index.
   */
  firstNeeded(id: number): number | undefined {
    return this.groups.get(id)?.cursor ?? this.topics.get(id)?.trimmed;
  }

  /**
   * Returns the new blocks of the message index for a checkpoint, without offsets known to be
   * consumed. They stay readable until `endFlush`.
   */
  beginFlush(): OffsetBlock[] {
    return this.offsetIndex.beginFlush((id) =>
      this.groups.get(id)?.live === 0 ? undefined : this.firstNeeded(id),
    );
  }

  /**
   * Frees the in-memory copy of message index blocks. Call it once a checkpoint has stored them.
   */
  endFlush(blocks: readonly OffsetBlock[]): void {
    this.offsetIndex.endFlush(blocks.filter(({ group }) => this.firstNeeded(group) !== undefined));
  }

  markDirty(parts: Iterable<number>): void {
    for (const part of parts) {
      this.#dirty.add(part);
    }
  }

  takeDirtyParts(storedUntil: ReadonlyMap<number, number> = new Map()): StatePart[] {
    this.stateTableBlocks.prepare(this.groups);
    const parts = [...this.#dirty].map((id) => {
      const block = this.stateTableBlocks.partOf(id);
      if (block) {
        return block;
      }
      const until = storedUntil.get(id) ?? this.offsetIndex.storedUntil(id);
      return { group: id, state: encodePart(this, id, until) };
    });
    this.#dirty.clear();
    return parts;
  }

  header(): Uint8Array {
    return GroupFoldState.encode({
      foldVersion: stateVersion,
      catalogApplied: this.catalogApplied,
      removedEarly: [...this.#removedEarly].sort((a, b) => a - b),
      trimmed: this.trimmed,
      ...this.senders.encode(),
      lastMove: this.lastMove || null,
      dedup: this.dedup.encode(),
      dedupRule: this.packedIds?.rule ?? null,
      orderBlocks: this.orderIndexes.created || null,
      uniqueBlocks: this.uniqueIds.created || null,
      keptBlocks: this.keptIds.created || null,
      resultBlocks: this.results.created || null,
      qos0Rule: this.inboxes.qos0Rule || null,
      isHandoverComplete: this.handover.isComplete || null,
    }).finish();
  }

  restore(
    header: Uint8Array,
    parts: Iterable<{ readonly group: number; readonly state: Uint8Array }>,
  ): void {
    const state = GroupFoldState.decode(header);
    assert(
      state.foldVersion === stateVersion,
      `a checkpoint of state version ${state.foldVersion}, not ${stateVersion}`,
    );

    this.catalogApplied = state.catalogApplied;
    for (const id of state.removedEarly) {
      this.#removedEarly.add(id);
    }
    this.trimmed = state.trimmed;
    this.senders.restore(state);
    this.lastMove = state.lastMove;
    this.dedup.restore(state.dedup as KnownId[]);
    if (state.dedupRule) {
      this.#applyDedupRule(state.dedupRule, 0);
    }
    this.orderIndexes.created = state.orderBlocks;
    this.uniqueIds.created = state.uniqueBlocks;
    this.keptIds.created = state.keptBlocks;
    this.results.created = state.resultBlocks;
    this.inboxes.qos0Rule = state.qos0Rule;
    this.handover.isComplete = state.isHandoverComplete;

    const { blocks = [], others = [] } = Object.groupBy(parts, (one) =>
      isStateTablePart(one.group) ? 'blocks' : 'others',
    );
    for (const part of [...blocks, ...others]) {
      this.#restorePart(part.group, part.state);
    }

    this.stateTableBlocks.endRestore();
    this.orderIndexes.attach(this.groups);
    this.uniqueIds.attach(this.groups);
    this.keptIds.attach();
    this.results.attach();
    this.packedIds?.attach();
  }

  #restorePart(id: number, state: Uint8Array): void {
    const part = PartState.decode(state);
    if (restoreTablePart(this, id, part)) {
      return;
    }

    const { topic, group } = part;
    const decoded = topic
      ? TopicStream.decode(topic)
      : decodeGroupState(group ?? new Uint8Array(), this.#observerOf, this.stateTableBlocks);
    if ('topic' in decoded) {
      this.topics.set(decoded.topic.id, decoded.topic);
    } else {
      this.#add(decoded.group);
    }
    if (decoded.storedUntil > 0) {
      this.offsetIndex.setStored(id, decoded.storedUntil);
    }
  }

  hash(): number {
    return hashParts(this, hashBytes(this.header()));
  }

  readonly #observerOf = ({ filter }: GroupDefinition): MessageEndObserver =>
    filter ? this.garbage.shared : this.garbage;

  #add(group: DeliveryGroup): void {
    this.groups.set(group.id, group);
    this.incidents.classify(group);
    this.#classify(group);
    if (group.leaseHandover.isPending) {
      this.handover.groups.add(group);
    }
    this.#subscriptions.add(group);
  }

  #accept(offset: number, message: IMessage, timestamp: number): void {
    this.senders.record(offset, message);
    if (message.replaces) {
      this.groups.get(message.stream ?? 0)?.replace(message.replaces, offset);
    }
    if (message.dedupId) {
      this.#acceptId(offset, message, timestamp);
    }
    if (message.retain && message.address) {
      this.retained.retain(offset, message);
    }

    const size = messageSize(message);
    if (message.address) {
      this.inboxes.accept(offset, message, size);
    }
    this.reached = message.address
      ? this.#acceptInTopic(offset, message, size, timestamp)
      : [this.#acceptInQueue(offset, message, timestamp)];

    const dueAt = message.dueAt ?? 0;
    for (const group of this.reached) {
      this.#dirty.add(group.id);
      this.offsetIndex.add(group.id, group.nextMatchFrom, offset);
      if (isIndexed(group.definition, message)) {
        const fields = orderFieldsOf(group.definition, message);
        this.orderIndexes.add(group, { offset, size, dueAt, ...fields }, group.nextMatchFrom);
      }
      group.accept(offset, size, dueAt, message, timestamp);
    }
  }

  /** Records a message's dedup id. Its queue has not accepted it yet. */
  #acceptId(offset: number, message: IMessage, timestamp: number): void {
    forgetAckedId(this, message.stream ?? 0, message.dedupId!);
    const queue = this.groups.get(message.stream ?? 0);
    if (queue?.definition.dedupUntil) {
      const location = { offset, from: queue.nextMatchFrom, size: messageSize(message) };
      this.uniqueIds.of(queue).add(location, message);
    } else {
      this.recordDedupId(this.packedIds ?? this.dedup, offset, message, timestamp);
    }
  }

  /** Records a message's dedup id in `table`, for its queue's window or a topic's default. */
  recordDedupId(
    table: Pick<DedupTable, 'record'>,
    offset: number,
    { stream, dedupId }: IMessage,
    at: number,
  ): void {
    const windowMs =
      this.groups.get(stream ?? 0)?.definition.dedupWindowMs ?? limits.dedupWindowMsDefault;
    table.record({ stream: stream ?? 0, id: dedupId!, offset, until: at + windowMs }, at);
  }

  #acceptInQueue(offset: number, { stream, run }: IMessage, timestamp: number): DeliveryGroup {
    if (run) {
      this.schedules.ran(run, offset, timestamp);
    }
    const group = this.groups.get(stream ?? 0);
    if (group === undefined) {
      fail(`message ${offset} is for queue ${stream}, which this partition does not have`);
    }
    return group;
  }

  #acceptInTopic(
    offset: number,
    { stream, address }: IMessage,
    size: number,
    timestamp: number,
  ): DeliveryGroup[] {
    const topic = this.topics.get(stream ?? 0);
    if (topic === undefined) {
      fail(`message ${offset} is for topic ${stream}, which this partition does not have`);
    }

    this.#dirty.add(topic.id);
    this.offsetIndex.add(topic.id, topic.nextMatchFrom, offset);
    topic.accept(offset, size, timestamp);

    const reached = this.subscriptionsOf(address ?? '');
    return this.filling.size === 0 ? reached : reached.filter((group) => !this.filling.has(group));
  }

  #group(id: number | null | undefined): DeliveryGroup {
    const group = this.groups.get(id ?? 0);
    assert(group !== undefined, `an entry about queue ${id}, which this partition does not have`);
    this.#dirty.add(group.id);
    return group;
  }

  #purge(id: number | null | undefined, scope: number): void {
    const group = this.#group(id);
    if (scope !== PurgeScope.PURGE_DEAD) {
      group.purgeWaiting();
    }
    this.incidents.erase(group);
    this.#classify(group);
    if (scope !== PurgeScope.PURGE_WAITING) {
      group.purgeDead();
    }
  }

  #applied(upTo: number | null | undefined): void {
    this.catalogApplied = Math.max(this.catalogApplied, upTo ?? 0);
    for (const id of this.#removedEarly) {
      if (id <= this.catalogApplied) {
        this.#removedEarly.delete(id);
      }
    }
  }

  #define(offset: number, defined: IGroupDefined): void {
    const definition = decodeDefinition(defined);
    this.#applied(defined.catalogApplied);
    const known = this.groups.get(definition.id);
    if (known !== undefined) {
      this.#subscriptions.redefine(known, definition, offset);
      this.#classify(known);
      if (!definition.keepAckedIds) {
        freeKeptIds(this, known, offset);
      }
    } else {
      const group = new DeliveryGroup(definition, this.#observerOf(definition));
      // A fill lowers `start` to the first message that it finds.
      group.start = definition.fill ? Number.MAX_SAFE_INTEGER : offset + 1;
      group.fillFrom = definition.fill?.from;
      this.#add(group);
    }
    this.#dirty.add(definition.id);
  }

  #seal(sealed: IGroupSealed, timestamp: number): void {
    const topic = this.topics.get(sealed.group ?? 0);
    if (topic !== undefined) {
      topic.isSealed ||= topic.definition.catalogOffset === sealed.definedAt;
      this.#dirty.add(topic.id);
      return;
    }

    const group = this.#group(sealed.group);
    group.sealWith({ definedAt: sealed.definedAt ?? 0, at: timestamp });
    this.#classify(group);
  }

  /**
   * Updates the sets of groups that are backfilling, seeking, closed for deletion or moving dead
   * letters.
   */
  #classify(group: DeliveryGroup): void {
    const include = (set: Set<DeliveryGroup>, isMember: boolean) =>
      isMember ? set.add(group) : set.delete(group);
    include(this.filling, group.fillFrom !== undefined);
    include(this.seeking, group.seek !== undefined);
    include(this.sealed, group.seal !== undefined);
    include(this.moving, group.definition.deadTo !== undefined);
  }

  #fill(offset: number, filled: IFilled): void {
    const group = this.#group(filled.group);
    applyBackfill(this, group, filled, offset);
    this.#classify(group);
  }

  #seek(offset: number, { seekBegun, sought }: IEntry): void {
    const group = this.#group(seekBegun?.group ?? sought?.group);
    if (seekBegun) {
      beginSeek(group, seekBegun, offset);
    } else {
      advanceSeek(group, sought!, offset);
    }
    for (const message of sought?.again ?? []) {
      this.orderIndexes.add(group, message, message.offset ?? 0, true);
    }
    this.#classify(group);
  }

  #defineTopic(defined: ITopicDefined): void {
    const definition = decodeTopicDefinition(defined);
    this.#applied(defined.catalogApplied);
    const known = this.topics.get(definition.id);
    if (known !== undefined) {
      known.define(definition);
    } else {
      this.topics.set(definition.id, new TopicStream(definition));
    }
    this.#dirty.add(definition.id);
  }

  /**
   * Removes a queue, subscription, topic or schedule from the partition's state. They share one id
   * space.
   */
  #remove({ id: removed, catalogApplied }: IGroupRemoved): void {
    const id = removed ?? 0;
    this.#applied(catalogApplied);
    if (id > this.catalogApplied) {
      this.#removedEarly.add(id);
    }
    this.schedules.remove(id);

    const group = this.groups.get(id);
    const topic = this.topics.get(id);
    if (group !== undefined) {
      group.end();
      this.keptIds.clear(id);
      this.incidents.remove(group);
      this.#subscriptions.remove(group);
      for (const set of [
        this.filling,
        this.seeking,
        this.sealed,
        this.handover.groups,
        this.moving,
      ]) {
        set.delete(group);
      }
    } else if (topic !== undefined) {
      this.garbage.sharedRangeEnded(topic.trimmed, topic.nextMatchFrom);
    } else {
      return;
    }

    this.garbage.removed({ group: id, hasRows: group?.isSubscription === false });
    const owners = group ? this.groups : this.topics;
    owners.delete(id);
    this.offsetIndex.remove(id);
    this.retained.clear(id);
    this.#dirty.add(id);
  }

  #trim(trimmed: ITrimmed, at: number): void {
    const below = trimmed.below ?? 0;
    assert(below >= this.trimmed, `history trimmed below ${below} after ${this.trimmed}`);
    this.trimmed = below;

    trimKeptIds(this, trimmed, at);
    for (const { id } of this.#subscriptions.trim(below)) {
      this.#dirty.add(id);
    }
    for (const group of this.groups.values()) {
      if (group.ended.isEmpty) {
        continue;
      }
      group.trim(below);
      this.#dirty.add(group.id);
    }
  }
}

/** The size of a message for limits and statistics: payload, key and headers. */
export function messageSize(message: IMessage): number {
  let size = (message.payload?.length ?? 0) + (message.key?.length ?? 0);
  for (const header of message.headers ?? []) {
    size += (header.name?.length ?? 0) + (header.value?.length ?? 0);
  }
  return size;
}
