import { createHmac } from 'node:crypto';
import {
  RedriveRequest,
  type RedriveResult,
  type RetryRequest,
} from '../../../proto/http/messages.ts';
import { PurgeRequest } from '../../../proto/http/queues.ts';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type AccessAction, type Actor, isShared } from '../../core/catalog/access/authorize.ts';
import { isAllowed } from '../../core/catalog/access/resource-access.ts';
import {
  type GroupKind,
  type GroupRecord,
  versionBumpEntry,
} from '../../core/catalog/catalog-record.ts';
import { formatLease, parseLease } from '../../core/dispatch/leases/lease-token.ts';
import { retryBackoffMs } from '../../core/dispatch/retry-backoff.ts';
import type { GroupOptions as LoggedOptions } from '../../core/groups/group-options.ts';
import type { SipKey } from '../../core/packed/sip-hash.ts';
import type {
  RefusedOutcome,
  SettleAction,
  SettleItem,
  SettleOutcome,
  TakeBackOutcome,
} from '../../core/partition/input-and-effect-types.ts';
import { parseMessageId } from '../../core/routing/message-id.ts';
import type { Reservation } from '../../runtime/blocking-memory-budget.ts';
import { sleepOn } from '../../runtime/time/clock.ts';
import { type CatalogService, RoutingTarget } from '../catalog-service.ts';
import { mayCompare } from '../diagnosis/explain-failures.ts';
import { gatherWorkers, withAttempts, workerViews } from '../diagnosis/list-workers.ts';
import { checkFields, checkReceive, checkSettle } from '../input-checks.ts';
import type { SearchedPage } from '../lists/list-types.ts';
import { consumerViews } from '../lists/resource-views.ts';
import type { ConsumerView, WorkerView } from '../lists/view-types.ts';
import { checkSearch } from '../messages/check-search.ts';
import type {
  BrowsedMessage,
  BrowseMessages,
  Delivery,
  ReceiveRequest,
  SettleRequest,
  SettleResult,
} from '../messages/message-types.ts';
import { type FinishedPage, type FinishedQuery, readFinished } from '../messages/read-finished.ts';
import { browseMessages, storedMessage } from '../messages/read-messages.ts';
import { type LeasedMessage, receiveMessages } from '../messages/receive-messages.ts';
import { resultAcks } from '../messages/result-acks.ts';
import { refusal } from '../messages/send-messages.ts';
import { expectReply, type PartitionPort } from '../partition-ports.ts';
import { type GroupPatch, toGroupOptions, withCheckedTargets } from './group-options.ts';
import type { GroupCalls, PurgeScope } from './group-types.ts';
import { SearchMatchService } from './search-match-service.ts';

type Revival = { readonly type: 'redrive' } | { readonly type: 'retry'; readonly delayed: boolean };
type Writable<T> = { -readonly [K in keyof T]: T[K] };

const releaseRetryMs = 50;
const releaseTimeoutMs = 3_000;

/** The calls that queues and subscriptions have in common. */
export class GroupMessageService implements GroupCalls {
  readonly matches: SearchMatchService;
  readonly #catalog: CatalogService;
  readonly #kind: GroupKind;
  readonly #leaseKey: SipKey;
  /** Counts receive calls, so that each starts at another partition of a subscription. */
  #roundRobin = 0;
  readonly #steady = () => this.#catalog.runtime.steadyNow;

  constructor(catalog: CatalogService, kind: GroupKind) {
    this.#catalog = catalog;
    this.#kind = kind;
    this.matches = new SearchMatchService(catalog, kind);
    this.#leaseKey = leaseKeyOf(catalog.runtime.cluster.leaseSecret);
  }

  async receive(
    actor: Actor,
    name: string,
    request: ReceiveRequest,
    signal: AbortSignal,
    given?: Reservation,
  ) {
    const consumer = {
      ...checkReceive(request, actor.user),
      user: actor.user,
      token: actor.token?.id,
    };

    this.#roundRobin += 1;
    const roundRobin = this.#roundRobin;
    const { after, memory, backlogs } = this.#catalog.runtime;
    memory.mustHaveRoom(actor.user, 'receive');
    using own = given ? undefined : memory.answers.open(actor.user);
    const reservation = given ?? own!;
    const steady = this.#steady;

    return await this.#use(actor, 'receive', name, async (target): Promise<readonly Delivery[]> => {
      const giveBack = (granted: readonly LeasedMessage[]) => this.#release(actor, target, granted);
      const granted = await receiveMessages(target, consumer, {
        signal,
        roundRobin,
        after,
        steady,
        reservation,
        backlogs,
        giveBack,
      });

      const lostPermission = granted.length === 0 ? undefined : this.#lostPermission(actor, name);
      const keptMax = signal.aborted || lostPermission ? 0 : consumer.max;
      const surplus = granted.splice(keptMax);
      const released = surplus.length > 0 ? giveBack(surplus) : undefined;
      // A stopping node waits for its open calls, and so stays connected until the messages are
      // released.
      if (signal.aborted) {
        await released;
      }
      if (lostPermission) {
        throw lostPermission;
      }

      // The options may have changed during the wait.
      const record = this.#catalog.records(this.#kind).get(name) ?? (target.record as GroupRecord);
      return granted.map((one) => this.#delivery(one, record));
    });
  }

  async settle(
    actor: Actor,
    name: string,
    request: SettleRequest,
  ): Promise<readonly SettleResult[]> {
    const checked = checkSettle(request);
    const { ackWithResult = [], late } = checked;
    const rules = {
      late: late === true,
      ...(request?.mayWait === true && { mayWait: true }),
      ...(request?.ignoresMaxAttempts === true && { ignoresMaxAttempts: true }),
    };

    if (checked.extend.some(({ progress }) => progress !== undefined)) {
      this.#catalog.runtime.memory.mustHaveRoom(actor.user, 'receive');
    }

    const withResults =
      ackWithResult.length === 0 ? [] : resultAcks(this.#catalog, this.#kind, ackWithResult);
    return await this.#use(actor, 'settle', name, (target) =>
      this.#settle(actor, target, actionsOf(checked, withResults), rules),
    );
  }

  browse(
    actor: Actor,
    name: string,
    query: BrowseMessages,
    signal?: AbortSignal,
  ): Promise<SearchedPage<BrowsedMessage>> {
    return this.#use(actor, 'browse', name, (target) => {
      checkSearch(query.search);
      return browseMessages(target, query, signal);
    });
  }

  finished(
    actor: Actor,
    name: string,
    query: FinishedQuery,
    signal?: AbortSignal,
  ): Promise<FinishedPage> {
    return this.#use(actor, 'browse', name, (target) => {
      checkSearch(query.search);
      return readFinished(target, query, signal);
    });
  }

  takeBack(
    actor: Actor,
    name: string,
    id: string,
    attempt: number | undefined,
  ): Promise<TakeBackOutcome> {
    return this.#use(actor, 'redrive', name, async (target) => {
      const { port, offset } = await this.#positionOf(target, id);
      const reply = await port.request({
        type: 'takeBack',
        group: target.record.id,
        offset,
        attempt,
        by: actor.user,
      });
      const { type: _type, ...taken } = expectReply('takenBack', reply);
      return taken;
    });
  }

  /**
   * The partition and offset of a message. Throws `message_not_found` if the group does not use
   * that partition.
   */
  async #positionOf(target: RoutingTarget, id: string) {
    const position = this.#catalog.ports.ofMessage(id);
    if (target.port(position.port.partition) !== undefined) {
      return position;
    }
    await target.mustExist();
    throw new BrokerError('message_not_found');
  }

  deleteMessage(actor: Actor, name: string, id: string): Promise<void> {
    return this.#use(actor, 'deleteMessage', name, async (target) => {
      const group = target.record.id;
      const { port, offset } = await this.#positionOf(target, id);
      const location = await port.query({ type: 'locate', group, offset });
      const reply = await port.request({
        type: 'deleteMessage',
        group,
        offset,
        ...location,
        by: actor.user,
      });
      if (reply.type === 'refused' && reply.refused === 'message_not_found') {
        const detail = `Message ${id} has ended already. An acked or expired message stays readable until it leaves the history.`;
        throw new BrokerError(reply.refused, { detail });
      }
      expectReply('done', reply);
      this.#catalog.recordLoss('message_deleted', actor, target.record);
    });
  }

  redrive(actor: Actor, name: string, ids: readonly string[] | undefined): Promise<RedriveResult> {
    return this.#makeReady(actor, name, ids, { type: 'redrive' }, (redriven, withoutId) => ({
      redriven,
      ...(withoutId > 0 && { withoutId }),
    }));
  }

  retry(actor: Actor, name: string, { ids, delayed }: RetryRequest): Promise<{ retried: number }> {
    return this.#makeReady(
      actor,
      name,
      ids,
      { type: 'retry', delayed: delayed === true },
      (retried) => ({ retried }),
    );
  }

  /** Sends a redrive or retry to the partitions of the messages `ids`, or to all. */
  #makeReady<T>(
    actor: Actor,
    name: string,
    ids: RetryRequest['ids'],
    how: Revival,
    resultOf: (count: number, withoutId: number) => T,
  ) {
    return this.#use(actor, 'redrive', name, async (target) => {
      if (ids?.length !== 0) {
        checkFields(RedriveRequest, { ids });
      }
      const chosen = ids && Map.groupBy(ids.map(parseMessageId), ({ partition }) => partition);
      for (const partition of chosen?.keys() ?? []) {
        if (target.port(partition) !== undefined) {
          continue;
        }
        await target.mustExist();
        const detail = `A message of partition ${partition} is not in this ${this.#kind}.`;
        throw new BrokerError(how.type === 'retry' ? 'message_not_found' : 'not_dead', { detail });
      }
      const ports = target.ports.filter(({ partition }) => chosen?.has(partition) ?? true);
      const offsetsIn = ({ partition }: PartitionPort) =>
        chosen?.get(partition)?.map(({ offset }) => offset);
      const input = { ...how, group: target.record.id, by: actor.user };
      const ask = async (port: PartitionPort) =>
        expectReply('done', await port.request({ ...input, offsets: offsetsIn(port) }));
      const replies = await target.askAll(ask, ports);
      const sum = (field: 'count' | 'withoutId') => sumOf(replies, (reply) => reply[field] ?? 0);
      return resultOf(sum('count'), sum('withoutId'));
    });
  }

  purge(actor: Actor, name: string, scope: PurgeScope = 'waiting'): Promise<{ dropped: number }> {
    return this.#use(actor, 'purge', name, async (target) => {
      checkFields(PurgeRequest, { scope });
      const request = { type: 'purge', group: target.record.id, scope, by: actor.user } as const;
      const dropped = await target.sumCounts((port) => port.request(request));
      this.#catalog.recordLoss('purged', actor, target.record);
      return { dropped };
    });
  }

  consumers(
    actor: Actor,
    name: string,
    { skipLeaderless } = { skipLeaderless: false },
  ): Promise<readonly ConsumerView[]> {
    return this.#use(actor, 'see', name, async (target) => {
      const { state } = this.#catalog;
      const record = target.record as GroupRecord;
      const ports = target.ports.filter((port) => !(skipLeaderless && port.lacksLeader));
      const asked = new RoutingTarget(record, ports, target.isDefined);

      const [parts, workers] = await Promise.all([
        asked.askAll((port) => port.query({ type: 'consumers', group: record.id })),
        mayCompare(state, actor, record) ? gatherWorkers(asked) : [],
      ]);
      return withAttempts(consumerViews(parts), workers);
    });
  }

  workers(actor: Actor, name: string): Promise<readonly WorkerView[]> {
    return this.#use(actor, 'browse', name, async (target) => {
      return workerViews(await gatherWorkers(target), this.#catalog.runtime.now);
    });
  }

  async pause(actor: Actor, name: string, paused: boolean): Promise<void> {
    const { options } = await this.#catalog.alter(actor, 'pause', this.#kind, name, (before) =>
      redefinition(before, { ...before.options, paused: Boolean(paused) }),
    );

    // A group with this option has a single partition.
    if (!paused && options.maxHoldMs) {
      await this.#use(actor, 'pause', name, async ({ ports, record }) => {
        expectReply('done', await ports[0]!.request({ type: 'endHolds', group: record.id }));
      });
    }
  }

  #use<T>(
    actor: Actor,
    action: AccessAction,
    name: string,
    work: (target: RoutingTarget) => Promise<T>,
  ): Promise<T> {
    return this.#catalog.use(actor, action, this.#kind, name, work);
  }

  /**
   * Returns a `forbidden` error if the actor lost the permission to receive while the call waited.
   */
  #lostPermission(actor: Actor, name: string): BrokerError | undefined {
    try {
      this.#catalog.find(actor, 'receive', this.#kind, name);
    } catch (error) {
      if (error instanceof BrokerError && error.code === 'forbidden') {
        return error;
      }
    }
    return undefined;
  }

  /**
   * Releases messages that no consumer got, also during a change of leader. If that fails, their
   * leases expire.
   */
  async #release(
    actor: Actor,
    target: RoutingTarget,
    granted: readonly LeasedMessage[],
  ): Promise<void> {
    const { runtime } = this.#catalog;
    const until = runtime.steadyNow + releaseTimeoutMs;
    let leases = granted.map(({ partition, grant }) =>
      formatLease(this.#leaseKey, partition, grant.lease),
    );
    while (leases.length > 0 && runtime.steadyNow < until) {
      const actions = leases.map((lease): LeaseAction => [lease, { kind: 'release' }]);
      // Permissions are not checked, because the actor may have lost them.
      const results = await this.#settle(actor, target, actions).catch((error) =>
        leases.map(() => ({ error })),
      );
      leases = leases.filter(
        (_, at) => 'error' in results[at]! && results[at].error.code === 'partition_unavailable',
      );
      if (leases.length > 0) {
        await sleepOn(runtime.after, releaseRetryMs);
      }
    }
  }

  async #settle(
    { user }: Actor,
    target: RoutingTarget,
    actions: readonly LeaseAction[],
    rules = { late: false },
  ): Promise<SettleResult[]> {
    const batches = new Map<PartitionPort, SettleBatch>();
    let count = 0;
    for (const [lease, action] of actions) {
      const token = parseLease(this.#leaseKey, lease);
      const known = token && target.port(token.partition);
      // A lease that belongs to no partition of the group goes to the first one, which refuses it
      // as stale.
      const port = known ?? target.ports[0]!;
      const { items, indexes } = batches.getOrInsertComputed(port, newBatch);
      items.push({ claim: known && token.claim, action });
      indexes.push(count);
      count += 1;
    }

    const results = new Array<SettleResult>(count);
    const settling = Array.from(batches, async ([port, { items, indexes }]) => {
      const reply = await port.request({
        type: 'settle',
        group: target.record.id,
        items,
        by: user,
        ...rules,
      });
      const { outcomes } = expectReply('settled', reply);
      for (const [at, outcome] of outcomes.entries()) {
        results[indexes[at]!] = 'refused' in outcome ? refusalOf(outcome) : outcome;
      }
    });

    await (settling.length === 1 ? settling[0] : Promise.all(settling));
    return results;
  }

  #delivery(
    {
      partition,
      grant: { lease, message, publishedAt, isAlone, revivedAt, takenBack },
    }: LeasedMessage,
    { options, maker }: GroupRecord,
  ): Delivery {
    // The fields are set one by one, because `Object.assign` took as long as the MAC of the lease.
    const delivery = storedMessage(partition, lease.offset, {
      timestamp: publishedAt,
      message,
    }) as Writable<Delivery>;
    delivery.lease = formatLease(this.#leaseKey, partition, lease);
    delivery.attempt = lease.attempt;
    delivery.leaseUntil = lease.deadline;
    delivery.isAlone = isAlone;
    delivery.isLastAttempt = lease.attempt >= (message.retry?.maxAttempts || options.maxAttempts!);
    delivery.retryPauseMs = retryBackoffMs(options, message.retry, lease) || undefined;

    if (takenBack) {
      delivery.takenBack = takenBack;
    }
    if (revivedAt) {
      delivery.revivedAt = revivedAt;
    }
    if (maker && message.address !== delivery.address) {
      delivery.privateTopic = message.stream!;
    }
    return delivery;
  }
}

type LeaseAction = readonly [lease: string, action: SettleAction];

/** The actions for one partition, and their positions in the request. */
interface SettleBatch {
  readonly items: SettleItem[];
  readonly indexes: number[];
}

const newBatch = (): SettleBatch => ({ items: [], indexes: [] });

const plainAck: SettleAction = { kind: 'ack' };

function actionsOf(request: SettleRequest, withResults: readonly LeaseAction[]): LeaseAction[] {
  const actions = request.ack.map((lease): LeaseAction => [lease, plainAck]);
  for (const { lease, ...nack } of request.nack) {
    actions.push([lease, { ...nack, kind: 'nack' }]);
  }
  for (const { lease, reason } of request.reject) {
    actions.push([lease, { kind: 'reject', reason }]);
  }
  for (const { lease, leaseMs = 0, progress } of request.extend) {
    const reported = progress !== undefined && { progress: JSON.stringify(progress) };
    actions.push([lease, { kind: 'extend', leaseMs, ...reported }]);
  }
  for (const lease of request.release) {
    actions.push([lease, { kind: 'release' }]);
  }
  actions.push(...withResults);
  return actions;
}

function refusalOf({
  refused,
  detail,
  ...reason
}: Extract<SettleOutcome, RefusedOutcome>): SettleResult {
  return { ...refusal(refused, detail), ...reason };
}

export function leaseKeyOf(secret: Uint8Array): SipKey {
  const bytes = createHmac('sha256', secret).update('chasqui lease tokens').digest();
  const word = (index: number) => bytes.readInt32LE(index * 4);
  return { k0: [word(0), word(1)], k1: [word(2), word(3)] };
}

/** Builds the catalog entry that gives a queue or subscription new options. */
function redefinition(
  { id, name, owner, createdAt, filter }: GroupRecord,
  options: LoggedOptions,
): IEntry {
  return { groupDefined: { id, name, owner, createdAt, filter, options } };
}

/**
 * Builds the catalog entry that applies `patch` to the options of a queue or subscription. Changing
 * `private` or `shared` needs a permission of its own.
 */
export function optionsUpdate(
  catalog: CatalogService,
  actor: Actor,
  group: GroupRecord,
  patch: GroupPatch,
  isSqs?: boolean,
): IEntry {
  const { state, ports } = catalog;
  const options = toGroupOptions(group.kind, patch, ports.ofRecord(group).length, group.options);
  const before = group.options;
  const changesAccess =
    options.private !== before.private || isShared(options) !== isShared(before);
  if (changesAccess && !isAllowed(state, actor, 'changePrivate', group)) {
    const kept = `private: ${before.private}, shared: ${isShared(before)}`;
    const detail = `Only the owner of ${group.name} or an admin may change the options private and shared, and not with a token. To keep them, give ${kept}.`;
    throw new BrokerError('forbidden', { detail });
  }
  const checked = withCheckedTargets(catalog, actor, { ...group, options }, patch, {
    before,
    isSqs,
  });
  // Labels change name by name, so two changes at once must not overwrite each other.
  return patch?.labels
    ? versionBumpEntry({ ...group, options: checked.options })
    : redefinition(group, checked.options);
}
