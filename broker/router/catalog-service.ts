import type { ErrorCode } from '../../proto/error-catalogue.ts';
import { limits } from '../../proto/limits.ts';
import { restrictedGroupsLevel } from '../../proto/log/feature-level.ts';
import type { IEntry } from '../../proto/log/protobuf-types.ts';
import { sumOf } from '../../proto/shared/sum.ts';
import { reservedTopic } from '../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../core/broker-error.ts';
import { type AccessAction, type Actor, may } from '../core/catalog/access/authorize.ts';
import { requireMayUseName } from '../core/catalog/access/creation-rules.ts';
import { authorized } from '../core/catalog/access/require-access.ts';
import {
  isVisibleTo,
  requireMayCreate,
  withTopicPrivacy,
} from '../core/catalog/access/resource-access.ts';
import type {
  QueueRecord,
  SubscriptionRecord,
  TopicRecord,
} from '../core/catalog/catalog-record.ts';
import type { CatalogState } from '../core/catalog/catalog-state.ts';
import type { NamedRecords } from '../core/catalog/record-collections.ts';
import { memoryGrowthOf } from '../core/memory/catalog-heap-estimate.ts';
import type { OverQuota, ReplyValue } from '../core/partition/input-and-effect-types.ts';
import type { NodeRuntime } from '../runtime/node-runtime.ts';
import { AddressGuard } from '../webhook-security/address-guard.ts';
import { definitionSeenBy } from './groups/definition-seen-by.ts';
import { checkName } from './input-checks.ts';
import type { ListNames } from './lists/list-types.ts';
import { expectReply, type PartitionPort, PartitionPorts } from './partition-ports.ts';
import { FullQuotaTracker } from './quotas/full-quota-tracker.ts';

interface Records {
  readonly queue: QueueRecord;
  readonly subscription: SubscriptionRecord;
  readonly topic: TopicRecord;
}
type AccessChoice = Readonly<Partial<Record<'private' | 'shared', boolean | undefined>>>;
type Named = Readonly<Record<'kind' | 'name', string>>;
export type ResourceKind = keyof Records;
export type RecordOf<K extends ResourceKind> = Records[K];

/** Whether the broker itself is this user, as for the subscriptions behind MQTT's `$share`. */
export const isInternalUser = (user: string): boolean => user.startsWith('$');

const plurals = { queue: 'queues', subscription: 'subscriptions', topic: 'topics' } as const;
const unknownNameCodes: readonly ErrorCode[] = [
  'queue_not_found',
  'topic_not_found',
  'subscription_not_found',
];
/**
 * Errors that a stale catalog can cause: another node may have created or deleted the name, or
 * granted a permission.
 */
const outdatedCodes: readonly ErrorCode[] = [
  ...unknownNameCodes,
  'forbidden',
  'queue_exists',
  'topic_exists',
];

const mayBeOutdated = (error: unknown): boolean =>
  error instanceof BrokerError && outdatedCodes.includes(error.code);
export const isUnknownName = (code: ErrorCode): boolean => unknownNameCodes.includes(code);
export const isNotFound = (error: unknown): error is BrokerError =>
  error instanceof BrokerError && isUnknownName(error.code);

/**
 * Finds queues, topics and subscriptions by name, and changes their definitions. It reads this
 * node's replica of the catalog, and catches up with the leader when needed. Lists and statistics
 * may be stale.
 */
export class CatalogService {
  readonly runtime: NodeRuntime;
  readonly ports: PartitionPorts;
  /** Decides which addresses the URL of a new webhook may have. */
  webhookGuard = new AddressGuard();
  /** The result of this node's last count of the stored bytes. */
  overQuota: OverQuota = new Map();
  readonly fullQuotaTracker: FullQuotaTracker;
  /** Whether a user is a member of a `$share` group. */
  isShareMember = (_record: SubscriptionRecord, _user: string) => false;

  constructor(runtime: NodeRuntime) {
    this.runtime = runtime;
    this.ports = new PartitionPorts(runtime);
    this.fullQuotaTracker = new FullQuotaTracker(runtime);
  }

  get state(): CatalogState {
    return this.runtime.catalog.log.state;
  }

  /**
   * Runs `attempt`. If a stale catalog can explain its failure, updates this node's catalog and
   * runs it once more. So a queue created on one node works on all nodes at once. Rejects with
   * `catalog_unavailable` if the update fails.
   */
  async retryIfOutdated<T>(attempt: (isCaughtUp: boolean) => T | Promise<T>): Promise<T> {
    try {
      return await attempt(false);
    } catch (error) {
      if (!mayBeOutdated(error)) {
        throw error;
      }
    }
    await this.catchUp();
    return attempt(true);
  }

  /**
   * Waits until this node's catalog is current. Call it first where stale data would do harm
   * without an error.
   */
  catchUp(): Promise<void> {
    return this.runtime.catalogClient.catchUp();
  }

  /** Throws if the node is starting, stopping or cut off, or has failed. */
  mustServe(): void {
    this.runtime.connectivity.mustBeInContact();
    const reason = this.runtime.notServing;
    if (reason === undefined) {
      return;
    }
    if (this.runtime.hasFailed) {
      throw new BrokerError('storage_failed');
    }
    throw new BrokerError('shutting_down', {
      detail: `${reason[0]!.toUpperCase()}${reason.slice(1)}.`,
    });
  }

  records<K extends ResourceKind>(kind: K): NamedRecords<RecordOf<K>> {
    return this.state[plurals[kind]] as NamedRecords<RecordOf<K>>;
  }

  /**
   * Returns a list query with its `owner` filter spelled as that user registered, because user
   * names ignore case.
   */
  resolveOwner<Q extends ListNames>(query: Q): Q {
    const user = this.state.users.find(query.owner ?? '');
    return user === undefined ? query : { ...query, owner: user.name };
  }

  /**
   * Looks up a queue, topic or subscription locally. Throws if it is unknown or the actor may not
   * do `action`.
   */
  find<K extends ResourceKind>(
    actor: Actor,
    action: AccessAction,
    kind: K,
    name: string,
  ): RecordOf<K> {
    this.mustServe();
    const record = this.records(kind).get(name);
    if (record === undefined) {
      throw this.#notFound(actor, kind, name);
    }
    if (action === 'see' && this.#isShownAsMember(actor, record)) {
      return withTopicPrivacy(this.state, record);
    }
    return authorized(this.state, actor, action, record);
  }

  /**
   * The error for an unknown name. If a subscription was just deleted with its topic, the error
   * says so to the users who could see the subscription.
   */
  #notFound(actor: Actor, kind: ResourceKind, name: string): BrokerError {
    const deletion = kind === 'subscription' ? this.state.deletionOf(name) : undefined;
    const { removed, removedBy, withTopic } = deletion ?? {};
    if (removed === undefined || withTopic === undefined) {
      return new BrokerError(`${kind}_not_found`);
    }

    const isPrivate = removed.options.private || withTopic.options.private;
    const thing = { name, owner: removed.owner, options: { private: isPrivate } };
    const detail = `${removedBy} deleted it together with its topic ${withTopic.name}.`;
    return new BrokerError('subscription_not_found', may(actor, 'see', thing) ? { detail } : {});
  }

  /**
   * Whether the actor sees a private `$share` group as its maker does, because it is a member too.
   */
  #isShownAsMember(actor: Actor, record: RecordOf<ResourceKind>): boolean {
    if (record.kind !== 'subscription' || !record.maker) {
      return false;
    }
    const isShown = isVisibleTo(this.state, actor);
    return (
      !isShown(record) &&
      isShown({ ...record, maker: actor.user }) &&
      this.isShareMember(record, actor.user)
    );
  }

  /**
   * Finds a queue, topic or subscription by name, checks the caller's permissions and runs a
   * callback on its partitions. The callback runs a second time only if the name was deleted and
   * created again.
   */
  async use<K extends ResourceKind, T>(
    actor: Actor,
    action: AccessAction,
    kind: K,
    name: string,
    work: (target: RoutingTarget<RecordOf<K>>) => Promise<T>,
  ): Promise<T> {
    let tried: RoutingTarget<RecordOf<K>> | undefined;
    let failure: unknown;
    try {
      tried = this.#target(actor, action, kind, name);
      return await work(tried);
    } catch (error) {
      if (!mayBeOutdated(error)) {
        throw error;
      }
      failure = error;
    }
    await this.catchUp();
    const target = this.#target(actor, action, kind, name);
    try {
      if (target.record.id === tried?.record.id) {
        throw failure;
      }
      return await work(target);
    } catch (error) {
      if (!isNotFound(error)) {
        throw error;
      }
      // A partition cannot tell the kind of an unknown id, nor whether it is new or deleted.
      throw target.isDefined() ? beingCreated(kind) : new BrokerError(`${kind}_not_found`);
    }
  }

  #target<K extends ResourceKind>(
    actor: Actor,
    action: AccessAction,
    kind: K,
    name: string,
  ): RoutingTarget<RecordOf<K>> {
    const record = this.find(actor, action, kind, name);
    const ports = this.ports.ofRecord(record);
    if (ports.length === 0) {
      throw beingCreated(kind);
    }
    return new RoutingTarget(record, ports, () => this.records(kind).get(name)?.id === record.id);
  }

  /** Finds a queue, topic or subscription by name, and returns its settings and statistics. */
  view<K extends ResourceKind, V extends { readonly pending: boolean }>(
    actor: Actor,
    kind: K,
    name: string,
    viewsOf: (records: RecordOf<K>[]) => Promise<V[]>,
  ): Promise<V> {
    return this.retryIfOutdated(async (isCaughtUp) => {
      const [view] = await viewsOf([
        definitionSeenBy(this.runtime, actor, this.find(actor, 'see', kind, name)),
      ]);
      // A definition that was deleted through another node also looks pending.
      if (view!.pending && !isCaughtUp) {
        throw new BrokerError(`${kind}_not_found`);
      }
      return view!;
    });
  }

  /** Rejects unless the actor may create a queue, topic or subscription of this name now. */
  async mustBeCreatable(actor: Actor, kind: ResourceKind, name: string): Promise<void> {
    this.mustServe();
    if (kind !== 'topic' || name !== reservedTopic) {
      checkName(name);
    }
    // The broker may just have been closed through another node.
    await this.catchUp();
    requireMayCreate(actor, name);
    const existing = this.records(kind).get(name);
    const isTaken = existing !== undefined && !('automatic' in existing);
    // "Create if it does not exist" needs no grant for a resource that the actor can use.
    if (!isTaken || !isVisibleTo(this.state, actor)(existing)) {
      requireMayUseName(this.state, actor, name);
    }
    if (isTaken) {
      throw new BrokerError(`${kind}_exists`);
    }
    if (existing !== undefined) {
      return;
    }
    const limit = `${kind}sMax` as const;
    if (this.records(kind).size < limits[limit]) {
      return;
    }
    throw new BrokerError('limit_reached', {
      detail: `The cluster has ${limits[limit]} ${kind}s (${limit}).`,
    });
  }

  /**
   * Returns the options of a new resource. On a closed broker it is private, unless its creator
   * says otherwise.
   */
  withDefaultPrivacy<O extends AccessChoice>(given: O): O {
    return this.state.settings.closed && given?.private === undefined && !given?.shared
      ? { ...given, private: true }
      : given;
  }

  /**
   * Returns the options of a new queue or subscription. Below `restrictedGroupsLevel`, it is shared
   * by default, because older nodes know no other access. The caller must have caught up with the
   * catalog: a stale feature level would share it by mistake.
   */
  async withDefaultAccess<O extends AccessChoice>(given: O): Promise<O> {
    const options = this.withDefaultPrivacy(given);
    const isChosen = options?.private || options?.shared !== undefined;
    return isChosen || (await this.runtime.featureLevel.reaches(restrictedGroupsLevel))
      ? options
      : { ...options, shared: true };
  }

  /** Reports who deleted, purged or postponed something, as an event of the cluster. */
  recordLoss(code: UserDeed, actor: Actor, thing: Named): void {
    this.runtime.events.record(code, this.factsOfDeed(actor, thing));
  }

  /** The facts of an event that say who acted, and on what. */
  factsOfDeed({ user, token }: Actor, { kind, name }: Named) {
    const by = token === undefined ? user : `${user} (token ${token.name})`;
    return { by, kind, name, user, ...(token && { token: token.name }) };
  }

  /**
   * Appends an entry to the catalog. Resolves with its offset when it is committed and this node
   * has it.
   */
  async append(entry: IEntry): Promise<number> {
    using _growth = this.runtime.memory.definitions.hold(...memoryGrowthOf(this.state, entry));
    return await this.runtime.catalogClient.append(entry);
  }

  /**
   * Waits until the partitions of a queue, topic or subscription have applied a change to its
   * definition. If this rejects, they still apply the change later.
   */
  async propagate(
    record: RecordOf<ResourceKind>,
    offset = record.catalogOffset,
    ports = this.ports.ofRecord(record),
  ): Promise<void> {
    await Promise.all(ports.map((port) => port.applyCatalog(offset)));
  }

  /**
   * Creates a queue, topic or subscription by appending `entry` to the catalog, and returns its
   * definition.
   */
  async create<K extends ResourceKind>(kind: K, name: string, entry: IEntry): Promise<RecordOf<K>> {
    const id = await this.append(entry);
    const record = this.records(kind).get(name);
    // Another creation of the same name came first in the log.
    if (record?.id !== id) {
      throw new BrokerError(`${kind}_exists`);
    }
    return record;
  }

  /**
   * Announces a new queue, topic or subscription to its partitions, and returns its settings and
   * statistics. Returns undefined if they are unavailable: after an error the client would retry
   * the creation and learn that it exists.
   */
  async viewCreated<R extends RecordOf<ResourceKind>, V>(
    record: R,
    viewsOf: (ports: PartitionPorts, records: R[]) => Promise<V[]>,
  ): Promise<V | undefined> {
    try {
      await this.propagate(record);
      return (await viewsOf(this.ports, [record]))[0];
    } catch (error) {
      if (error instanceof BrokerError) {
        return undefined;
      }
      throw error;
    }
  }

  /**
   * Changes the settings of a queue, topic or subscription, and waits until its partitions have the
   * change. `onCommitted` is called before that wait, which may fail.
   */
  async alter<K extends ResourceKind>(
    actor: Actor,
    action: AccessAction,
    kind: K,
    name: string,
    entryFor: (before: RecordOf<K>) => IEntry,
    onCommitted?: () => void,
  ): Promise<RecordOf<K>> {
    // `entryFor` must get the newest definition, or it would undo another change.
    await this.catchUp();
    const before = this.find(actor, action, kind, name);
    const entry = entryFor(before);
    const offset = await this.append(entry);
    const record = this.records(kind).get(name);
    if (record?.id !== before.id) {
      throw new BrokerError(`${kind}_not_found`);
    }
    // A conditional entry is ignored if another change came first. Each round, one of the writers
    // succeeds.
    const isOvertaken =
      record.catalogOffset !== offset && record.catalogOffset !== before.catalogOffset;
    if (entry.groupDefined?.ifDefinedAt && isOvertaken) {
      return this.alter(actor, action, kind, name, entryFor, onCommitted);
    }
    onCommitted?.();
    await this.propagate(record);
    return definitionSeenBy(this.runtime, actor, record);
  }

  /**
   * Deletes a queue, topic or subscription. A callback logs the deletion and returns its offset.
   * Rejects with `outcome_unknown` if a partition is unavailable: consumers that already wait there
   * may still get messages.
   */
  async remove<K extends ResourceKind>(
    actor: Actor,
    kind: K,
    name: string,
    appendRemoval: (record: RecordOf<K>) => Promise<number>,
  ): Promise<void> {
    await this.catchUp();
    const record = this.find(actor, 'delete', kind, name);
    const ports = this.ports.ofRecord(record);
    const offset = await appendRemoval(record);
    if (!isInternalUser(actor.user)) {
      this.recordLoss('deleted', actor, record);
    }
    await this.propagate(record, offset, ports).catch((error: unknown) => {
      if (!(error instanceof BrokerError)) {
        throw error;
      }
      const detail = `The name is free, but its partitions have not applied the deletion yet: ${error.detail ?? error.code}`;
      throw new BrokerError('outcome_unknown', { detail });
    });
  }
}

type UserDeed =
  'deleted' | 'purged' | 'message_deleted' | 'matches_deleted' | 'postponed' | 'postponed_retried';

function beingCreated(kind: ResourceKind): BrokerError {
  return new BrokerError('partition_unavailable', {
    detail: `The ${kind} is being created.`,
    retryAfterMs: 100,
  });
}

/**
 * The queue, subscription or topic that a call is for: its definition and the handles for calling
 * its partitions.
 */
export class RoutingTarget<R extends RecordOf<ResourceKind> = RecordOf<ResourceKind>> {
  readonly record: R;
  readonly ports: readonly PartitionPort[];
  readonly isDefined: () => boolean;

  /**
   * Pairs a queue, topic or subscription with handles on its partitions. `isDefined` returns
   * whether it still exists.
   */
  constructor(record: R, ports: readonly PartitionPort[], isDefined: () => boolean) {
    this.record = record;
    this.ports = ports;
    this.isDefined = isDefined;
  }

  port(partition: number): PartitionPort | undefined {
    return this.ports.find((port) => port.partition === partition);
  }

  /**
   * Awaits a partition's response. Turns "not found" into undefined if the queue, topic or
   * subscription does exist, because the partition may not have its definition yet.
   */
  async skipUnknown<T>(response: Promise<T>): Promise<T | undefined> {
    try {
      return await response;
    } catch (error) {
      if (isNotFound(error) && this.isDefined()) {
        return undefined;
      }
      throw error;
    }
  }

  /**
   * Asks the partitions of a queue, topic or subscription in parallel, and skips any that does not
   * know it. Rejects with "not found" if none does.
   */
  async askAll<T>(ask: (port: PartitionPort) => Promise<T>, ports = this.ports): Promise<T[]> {
    const responses = await Promise.all(ports.map((port) => this.skipUnknown(ask(port))));
    const known = responses.filter((response) => response !== undefined);
    if (known.length === 0 && responses.length > 0) {
      throw new BrokerError(`${this.record.kind}_not_found`);
    }
    return known;
  }

  /**
   * Sends a request, such as a purge, to each partition in `ports`. Returns the total number of
   * affected messages.
   */
  async sumCounts(
    request: (port: PartitionPort) => Promise<ReplyValue>,
    ports = this.ports,
  ): Promise<number> {
    const replies = await this.askAll(
      async (port) => expectReply('done', await request(port)),
      ports,
    );
    return sumOf(replies, ({ count }) => count);
  }

  /**
   * Rejects with "not found" if no partition knows this queue, topic or subscription. Call it
   * before responding from the local catalog alone, which may be stale.
   */
  async mustExist(): Promise<void> {
    const { kind, id } = this.record;
    const type = kind === 'topic' ? 'topics' : 'groups';
    const parts = await Promise.all(this.ports.map((port) => port.query({ type, ids: [id] })));
    if (parts.flat().length === 0) {
      throw new BrokerError(`${kind}_not_found`);
    }
  }
}
