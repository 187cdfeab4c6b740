import { teamsFeatureLevel } from '../../../proto/feature-level.ts';
import type { Quotas } from '../../../proto/quotas.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { payerOf } from '../../core/catalog/catalog-record.ts';
import { type Actor, mustBeAllowed } from '../../core/catalog/may.ts';
import { quotaRefusal, type UserView, userView } from '../../core/catalog/quotas.ts';
import type { Payer } from '../../core/partition/over-quota.ts';
import type { Refused } from '../../core/partition/partition-input.ts';
import { Coalesced } from '../../runtime/coalesced.ts';
import type { RoutedClients } from '../clients/routed-clients.ts';
import type { Directory } from '../directory.ts';
import { Survey } from '../lists/survey.ts';
import type { PartitionPort } from '../partition-ports.ts';
import { ignoreRefusal } from '../topics/retry.ts';

/** The pause between two counts of the stored bytes. */
const countPauseMs = 500;

export type QuotaCalls = Pick<UserQuotas, 'user' | 'withUse' | 'countBytes'>;

/**
 * Counts the stored bytes and the MQTT connections of users. While a user has a quota of bytes, each node asks all
 * partitions for their sums, and tells the partitions that it leads whose quota is full.
 */
export class UserQuotas {
  readonly #directory: Directory;
  readonly #clients: RoutedClients;
  /** The last answer of each partition. It stands in for a partition that does not answer. */
  readonly #sums = new Map<PartitionPort, ReadonlyMap<Payer, number>>();
  readonly #counting = new Coalesced(() => this.#count());
  /** The number of each user's MQTT connections on this node. */
  readonly #connections = new Map<string, number>();
  /** The partition leaders that know the result of the last count. */
  #informed = new WeakSet<object>();
  #countAt = 0;

  constructor(directory: Directory, clients: RoutedClients) {
    this.#directory = directory;
    this.#clients = clients;
    // A full quota must hold from the first request after a restart.
    this.tick();
  }

  tick(): void {
    const { runtime, catalog, overQuota } = this.#directory;
    if (catalog.quotaIndex.byteLimits.size === 0 && overQuota.size === 0) return;
    this.#informLeaders();
    if (runtime.steadyNow < this.#countAt) return;
    this.#countAt = Number.POSITIVE_INFINITY;
    // A failed read of the store is tried again by the next count.
    void Promise.allSettled([this.countBytes()]).then(() => {
      this.#countAt = runtime.steadyNow + countPauseMs;
    });
  }

  /** Counts the stored bytes of all users now, and applies their quotas on this node. */
  countBytes(): Promise<ReadonlyMap<string, number>> {
    return this.#counting.run();
  }

  /** Returns a user with quotas and use. The name `me` stands for the caller. Only admins may ask about others. */
  async user(actor: Actor, name: string): Promise<UserView> {
    this.#directory.mustServe();
    await this.#directory.catchUp().catch(ignoreRefusal);
    const user = this.#directory.catalog.users.find(name === 'me' ? actor.user : name);
    mustBeAllowed(actor, user?.name === actor.user ? 'seeOwnQuotas' : 'manageUsers');
    if (user === undefined) throw new BrokerError('user_not_found', { detail: `There is no user named ${name}.` });
    return (await this.withUse([userView(user)]))[0]!;
  }

  /** Adds the use of each quota to these users. The caller checks the rights. */
  async withUse(users: readonly UserView[]): Promise<(UserView & { readonly used: Quotas })[]> {
    const { catalog, runtime, ports } = this.#directory;
    // Nodes of an older release cannot count bytes.
    const canCount = runtime.featureLevel.current >= teamsFeatureLevel;
    const [bytes, namesByNode] = await Promise.all([
      canCount && this.countBytes(),
      this.#clients.connectedByNode(users.length === 1 ? users[0]!.username : undefined),
    ]);
    const byNode = namesByNode.map((names) => Map.groupBy(names, (name) => name.split('/', 1)[0]));
    return users.map((user) => {
      const maxBytes = bytes && this.#sums.size === ports.all.length && { maxBytes: bytes.get(user.username) ?? 0 };
      const maxConnections = Math.max(0, ...byNode.map((byUser) => byUser.get(user.username)?.length ?? 0));
      return { ...user, used: { ...maxBytes, ...catalog.quotaIndex.ownedBy(user.username), maxConnections } };
    });
  }

  /** Counts a new MQTT connection of this node. Throws `quota_exceeded` if the user may have no more. */
  addConnection(user: string): void {
    const open = this.#connections.get(user) ?? 0;
    const limit = this.#directory.catalog.user(user)?.quotas?.maxConnections;
    if (limit && open >= limit) throw new BrokerError('quota_exceeded', quotaRefusal(user, 'maxConnections', limit));
    this.#connections.set(user, open + 1);
  }

  removeConnection(user: string): void {
    this.#connections.set(user, this.#connections.get(user)! - 1);
  }

  async #count(): Promise<ReadonlyMap<string, number>> {
    const directory = this.#directory;
    const survey = new Survey(directory);
    const ask = async (port: PartitionPort) => {
      const sums = await survey.ask(port, { type: 'storedBytes' });
      if (sums !== undefined) this.#sums.set(port, sums);
    };
    await Promise.all(directory.ports.all.map(ask));
    const { catalog } = directory;
    const userOf = (payer: Payer) => (typeof payer === 'string' ? payer : payerOf(catalog.topicById(payer)));
    const parts = [...this.#sums.values()].flatMap((sums) => [...sums]);
    const bytes = new Map<string, number>();
    for (const [payer, sum] of parts) bytes.set(userOf(payer), (bytes.get(userOf(payer)) ?? 0) + sum);
    const full = new Map<Payer, Refused>();
    for (const [user, limit] of catalog.quotaIndex.byteLimits)
      if ((bytes.get(user) ?? 0) >= limit) full.set(user, quotaRefusal(user, 'maxBytes', limit));
    for (const [payer] of parts) if (full.has(userOf(payer))) full.set(payer, full.get(userOf(payer))!);
    directory.overQuota = full;
    this.#informed = new WeakSet();
    this.#informLeaders();
    return bytes;
  }

  #informLeaders(): void {
    const { runtime, overQuota } = this.#directory;
    for (const runner of runtime.queueRunners) {
      if (runner.machine === undefined || this.#informed.has(runner.machine)) continue;
      this.#informed.add(runner.machine);
      runner.tell({ type: 'overQuota', overQuota });
    }
  }
}
