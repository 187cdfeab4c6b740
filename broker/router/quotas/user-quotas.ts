import type { Filler, Quotas } from '../../../proto/quotas.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, requireAllowed } from '../../core/catalog/access/authorize.ts';
import { payerOf, type SubscriptionRecord } from '../../core/catalog/catalog-record.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import { quotaRefusal, type UserSummary, userView } from '../../core/catalog/quotas.ts';
import type { RefusedOutcome } from '../../core/partition/input-and-effect-types.ts';
import type { Payer } from '../../core/partition/publish/quota-check.ts';
import { CoalescedTask } from '../../runtime/coalesced-task.ts';
import type { StoredPart } from '../../runtime/queries/partition-query-types.ts';
import { withinTime } from '../../runtime/time/clock.ts';
import type { CatalogService } from '../catalog-service.ts';
import { LeaderSurvey } from '../lists/leader-survey.ts';
import type { MqttClientService } from '../mqtt/client-service.ts';
import type { ShareGroupLifecycle } from '../mqtt/share-group-lifecycle.ts';
import { membersInSessions, type ShareMembers } from '../mqtt/share-group-lookup.ts';
import type { PartitionPort } from '../partition-ports.ts';
import { ignoreRefusal } from '../topics/retry-temporary-errors.ts';
import { quotaFillerOf, type StoredBytesUse } from './full-quota-tracker.ts';

/** The interval between two counts of the stored bytes. */
const countIntervalMs = 500;
/** How long a count waits to learn the members of `$share` groups. */
const membersMs = 2_000;

type PartsByUser = ReadonlyMap<string, readonly StoredPart[]>;
type UserWithUse = UserSummary & { readonly used: Quotas; readonly filledBy?: readonly Filler[] };

export type QuotaCalls = Pick<UserQuotas, 'user' | 'withUse' | 'countBytes'>;

/**
 * Counts the stored bytes and the MQTT connections of users. While a user has a quota of bytes,
 * each node asks all partitions for their sums, and informs the partitions that it leads whose
 * quota is full.
 */
export class UserQuotas {
  readonly #catalog: CatalogService;
  readonly #clients: MqttClientService;
  readonly #shares: ShareGroupLifecycle;
  /** The last response of each partition. It stands in for a partition that does not respond. */
  readonly #sums = new Map<PartitionPort, readonly StoredPart[]>();
  readonly #counting = new CoalescedTask(() => this.#count());
  /** The number of each user's MQTT connections on this node. */
  readonly #connections = new Map<string, number>();
  /** The partition leaders that know the result of the last count. */
  #informed = new WeakSet<object>();
  #countAt = 0;

  constructor(catalog: CatalogService, clients: MqttClientService, shares: ShareGroupLifecycle) {
    this.#shares = shares;
    this.#catalog = catalog;
    this.#clients = clients;
    // A full quota must hold from the first request after a restart.
    this.tick();
  }

  /** The number of full quotas of bytes, by what fills them. */
  get fullCounts(): object {
    return this.#catalog.fullQuotaTracker.counts;
  }

  tick(): void {
    const { runtime, state, fullQuotaTracker } = this.#catalog;
    if (state.quotaIndex.byteLimits.size === 0 && fullQuotaTracker.isEmpty) {
      return;
    }
    this.#informLeaders();
    if (runtime.steadyNow < this.#countAt) {
      return;
    }
    this.#countAt = Number.POSITIVE_INFINITY;
    // A failed read of the store is tried again by the next count.
    void Promise.allSettled([this.countBytes()]).then(() => {
      this.#countAt = runtime.steadyNow + countIntervalMs;
    });
  }

  /** Counts the stored bytes of all users now, and applies their quotas on this node. */
  countBytes(): Promise<PartsByUser> {
    return this.#counting.run();
  }

  /**
   * Returns a user with quotas and use. The name `me` stands for the caller. Only admins may ask
   * about others.
   */
  async user(actor: Actor, name: string): Promise<UserSummary> {
    this.#catalog.mustServe();
    await this.#catalog.catchUp().catch(ignoreRefusal);
    const user = this.#catalog.state.users.find(name === 'me' ? actor.user : name);
    requireAllowed(actor, user?.name === actor.user ? 'seeOwnQuotas' : 'manageUsers');
    if (user === undefined) {
      throw new BrokerError('user_not_found', { detail: `There is no user named ${name}.` });
    }
    return (await this.withUse([userView(user)]))[0]!;
  }

  /** Adds the use of each quota to these users. The caller checks the permissions. */
  async withUse(users: readonly UserSummary[]): Promise<UserWithUse[]> {
    const { state, ports } = this.#catalog;
    const [partsByUser, namesByNode] = await Promise.all([
      this.countBytes(),
      this.#clients.connectedByNode(users.length === 1 ? users[0]!.username : undefined),
    ]);
    const byNode = namesByNode.map((names) => Map.groupBy(names, (name) => name.split('/', 1)[0]));
    return users.map((user) => {
      const parts = this.#sums.size === ports.all.length && (partsByUser.get(user.username) ?? []);
      const maxBytes = parts && { maxBytes: bytesIn(parts) };
      const filledBy = parts &&
        user.maxBytes && { filledBy: usesOf(state, parts).map((use) => quotaFillerOf(use)) };
      const maxConnections = Math.max(
        0,
        ...byNode.map((byUser) => byUser.get(user.username)?.length ?? 0),
      );
      return {
        ...user,
        ...filledBy,
        used: { ...maxBytes, ...state.quotaIndex.ownedBy(user.username), maxConnections },
      };
    });
  }

  /**
   * Counts a new MQTT connection of this node. Throws `quota_exceeded` if the user may have no
   * more.
   */
  addConnection(user: string): void {
    const open = this.#connections.get(user) ?? 0;
    const limit = this.#catalog.state.user(user)?.quotas?.maxConnections;
    if (limit && open >= limit) {
      throw new BrokerError('quota_exceeded', quotaRefusal(user, 'maxConnections', limit));
    }
    this.#connections.set(user, open + 1);
  }

  removeConnection(user: string): void {
    this.#connections.set(user, this.#connections.get(user)! - 1);
  }

  async #count(): Promise<PartsByUser> {
    const catalog = this.#catalog;
    const survey = new LeaderSurvey(catalog);
    const ask = async (port: PartitionPort) => {
      // A leader of 0.9.0 responds in another form without `inParts`.
      const sums = await survey.ask(port, { type: 'storedBytes', inParts: true });
      if (sums !== undefined) {
        this.#sums.set(port, sums);
      }
    };
    await Promise.all(catalog.ports.all.map(ask));
    const { state } = catalog;
    const partsByUser = Map.groupBy([...this.#sums.values()].flat(), ({ payer }) =>
      userOf(state, payer),
    );
    await this.#moveShares(partsByUser);
    const largestUses = new Map<string, StoredBytesUse | undefined>();
    for (const [user, limit] of state.quotaIndex.byteLimits) {
      const parts = partsByUser.get(user) ?? [];
      if (bytesIn(parts) >= limit) {
        largestUses.set(user, usesOf(state, parts)[0]);
      }
    }
    catalog.fullQuotaTracker.update(largestUses);
    const full = new Map<Payer, RefusedOutcome>();
    for (const user of largestUses.keys()) {
      full.set(user, catalog.fullQuotaTracker.refusal(user));
      for (const { payer } of partsByUser.get(user)!) {
        full.set(payer, full.get(user)!);
      }
    }
    catalog.overQuota = full;
    this.#informed = new WeakSet();
    this.#informLeaders();
    return partsByUser;
  }

  /**
   * Charges the `$share` groups of users with a full quota to members who have capacity for them,
   * before any is refused.
   */
  async #moveShares(partsByUser: Map<string, StoredPart[]>): Promise<void> {
    const { state, runtime } = this.#catalog;
    const limitOf = (user: string) =>
      state.quotaIndex.byteLimits.get(user) ?? Number.POSITIVE_INFINITY;
    const partsOf = (user: string) => partsByUser.get(user) ?? [];
    const deadline = runtime.steadyNow + membersMs;
    let inSessions: ShareMembers | undefined;
    for (const user of state.quotaIndex.byteLimits.keys()) {
      if (bytesIn(partsOf(user)) < limitOf(user)) {
        continue;
      }
      for (const [id, parts] of Map.groupBy(partsOf(user), ({ payer }) => payer)) {
        const record = typeof id === 'number' ? state.groupById(id) : undefined;
        if (!record?.maker || runtime.steadyNow >= deadline) {
          continue;
        }
        const othersOf = (member: string) => partsOf(member).filter(({ payer }) => payer !== id);
        const hasCapacity = (member: string) =>
          bytesIn(othersOf(member)) + bytesIn(parts) < limitOf(member);
        inSessions ??= membersInSessions(state);
        const repaid = this.#shares
          .repay(record as SubscriptionRecord, inSessions, hasCapacity)
          .catch(ignoreRefusal);
        const next =
          (await withinTime(runtime.after, deadline - runtime.steadyNow, repaid)) ?? user;
        partsByUser.set(user, othersOf(user));
        partsByUser.set(next, [...othersOf(next), ...parts]);
      }
    }
  }

  #informLeaders(): void {
    const { runtime, overQuota } = this.#catalog;
    for (const runner of runtime.queueRunners) {
      if (runner.machine === undefined || this.#informed.has(runner.machine)) {
        continue;
      }
      this.#informed.add(runner.machine);
      runner.notify({ type: 'overQuota', overQuota });
    }
  }
}

const bytesIn = (parts: readonly { readonly bytes: number }[]) =>
  sumOf(parts, ({ bytes }) => bytes);

/** The user whom a partition's payer stands for. */
function userOf(state: CatalogState, payer: Payer): string {
  if (typeof payer === 'string') {
    return payer;
  }
  return state.clientById(payer)?.user ?? payerOf(state.definitionById(payer));
}

/** Sums a user's parts for each kind of bytes. The largest sum comes first. */
function usesOf(state: CatalogState, parts: readonly StoredPart[]): StoredBytesUse[] {
  const known = parts.filter(({ largest }) => largest.bytes > 0);
  const uses = [...Map.groupBy(known, ({ stored }) => stored)].flatMap(([stored, ofKind]) => {
    const byId = Map.groupBy(
      ofKind.map(({ largest }) => largest),
      ({ id }) => id,
    );
    const [id] = [...byId].reduce((most, one) => (bytesIn(one[1]) > bytesIn(most[1]) ? one : most));
    const largest = state.groupById(id) ?? state.topicById(id) ?? state.clientById(id);
    return largest ? [{ stored, bytes: bytesIn(ofKind), largest }] : [];
  });
  return uses.sort((a, b) => b.bytes - a.bytes);
}
