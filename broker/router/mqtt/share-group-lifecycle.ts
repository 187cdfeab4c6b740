import { limits } from '../../../proto/limits.ts';
import { groupOptions } from '../../../proto/options.ts';
import { parseShare, topicOfMqttFilter } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { storedActor } from '../../core/catalog/access/resource-access.ts';
import {
  readableRoutes,
  storedFilterOf,
  widenedRoutes,
} from '../../core/catalog/access/shared-subscription-permissions.ts';
import { type SubscriptionRecord, versionBumpEntry } from '../../core/catalog/catalog-record.ts';
import { CoalescedTask } from '../../runtime/coalesced-task.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { ShareFields, SubscriptionService } from '../groups/subscription-service.ts';
import { ignoreRefusal } from '../topics/retry-temporary-errors.ts';
import {
  brokerActor,
  brokerSubscriptionFor,
  membersInSessions,
  membersOf,
  type ShareMember,
  type ShareMembers,
  shareKeyOf,
} from './share-group-lookup.ts';

/**
 * MQTT clients create no subscription beyond this number, so they cannot use up the limit of the
 * cluster.
 */
const subscriptionsMax = limits.subscriptionsMax / 2;
const waitingMessagesMax = 100_000;
/**
 * A user has left when this many checks in a row do not find them. One check could fall between a
 * member's two polls.
 */
const checksMax = 3;

/**
 * Creates the subscriptions behind `$share` filters, lets their payers and routes follow the
 * members, and deletes them.
 */
export class ShareGroupLifecycle {
  readonly #catalog: CatalogService;
  readonly #subscriptions: SubscriptionService;
  /** This node's MQTT clients in each group, by its key. */
  readonly #local = new Map<string, ShareMember[]>();
  readonly #removals = new Map<string, Promise<unknown>>();
  /**
   * The users that each of the last checks found. A changed subscription has a new record, so its
   * count starts again.
   */
  readonly #found = new WeakMap<SubscriptionRecord, string[][]>();
  readonly #checking = new CoalescedTask(() => this.#check());

  constructor(catalog: CatalogService, subscriptions: SubscriptionService) {
    this.#catalog = catalog;
    this.#subscriptions = subscriptions;
  }

  /**
   * Returns the subscription for a member. Creates it if needed, and adds the member's routes. A
   * new member waits until all partitions collect for the group. A member that has subscribed
   * before does not wait for a partition without a leader.
   */
  async ensure(user: string, share: string, hasSubscribed: boolean): Promise<SubscriptionRecord> {
    const catalog = this.#catalog;
    await this.#removals.get(brokerSubscriptionFor(catalog.state, share)?.name ?? '');
    // A round is repeated only if another member's change came first.
    for (;;) {
      const record = brokerSubscriptionFor(catalog.state, share);
      const change = record ? this.#routesFor(share, [user], record, false) : {};
      if (record === undefined) {
        await this.#create(user, share);
      } else if (change.routes) {
        await this.#change(record, change);
      } else {
        this.#found.get(record)?.at(-1)?.push(user);
        const ports = catalog.ports
          .ofRecord(record)
          .filter((port) => !hasSubscribed || !port.lacksLeader);
        await catalog.propagate(record, record.catalogOffset, ports);
        return record;
      }
    }
  }

  /** Registers a client of this node as a member. Returns the function to leave the group. */
  join(share: string, { user, token }: Actor): () => Promise<void> {
    const key = shareKeyOf(share);
    const member = { share, user, token: token?.id };
    const members = this.#local.getOrInsert(key, []);
    members.push(member);
    return async () => {
      members.splice(members.lastIndexOf(member), 1);
      if (members.length === 0) {
        this.#local.delete(key);
      }
      const record = brokerSubscriptionFor(this.#catalog.state, share);
      const mayChange =
        members.length === 0 ||
        (record?.maker === user && !members.some((one) => one.user === user));
      // A single node knows all members, so it need not wait for several checks.
      if (record && mayChange && this.#catalog.runtime.membership.isAlone) {
        await this.#left(record).catch(ignoreRefusal);
      }
    };
  }

  /** Whether this node knows a client of the user to be a member. */
  hasMember(record: SubscriptionRecord, user: string): boolean {
    const known = this.#known(record, membersInSessions(this.#catalog.state));
    return (
      known.some((member) => member.user === user) ||
      Boolean(this.#found.get(record)?.flat().includes(user))
    );
  }

  /**
   * Follows the members of all groups, and deletes the groups that have none. Call it every few
   * seconds.
   */
  check(): Promise<void> {
    return this.#checking.run();
  }

  /**
   * Moves a group to a member with capacity in their quota, if there is one. Returns the payer, or
   * '' without members.
   */
  async repay(
    record: SubscriptionRecord,
    inSessions: ShareMembers,
    hasCapacity: (user: string) => boolean,
  ): Promise<string> {
    const users = await this.#usersOf(record, inSessions);
    const change = this.#makerFor(users, record, hasCapacity);
    // The caller need not wait. If the change is lost, its next count repeats it.
    this.#change(record, change).catch(ignoreRefusal);
    return users.length === 0 ? '' : (change.maker ?? record.maker!);
  }

  async #check(): Promise<void> {
    const { state } = this.#catalog;
    const created = [...state.subscriptions.values()].filter(
      ({ owner }) => owner === brokerActor.user,
    );
    if (created.length === 0) {
      return;
    }
    const inSessions = membersInSessions(state);
    for (const record of created) {
      await this.#follow(record, inSessions).catch(ignoreRefusal);
    }
  }

  async #follow(record: SubscriptionRecord, inSessions: ShareMembers): Promise<void> {
    const users = await this.#usersOf(record, inSessions);
    const checks = [...(this.#found.get(record) ?? []), users].slice(-checksMax);
    this.#found.set(record, checks);
    const isCertain = checks.length === checksMax;
    if (isCertain && checks.flat().length === 0) {
      return this.#remove(record);
    }
    // Only a node that has a member knows the filter as the clients wrote it.
    const [member] = this.#known(record, inSessions);
    const routes = member && this.#routesFor(member.share, checks.flat(), record, isCertain);
    await this.#change(record, { ...this.#makerFor(users, record), ...routes });
  }

  async #left(record: SubscriptionRecord): Promise<void> {
    const users = await this.#usersOf(record, membersInSessions(this.#catalog.state));
    await (users.length === 0
      ? this.#remove(record)
      : this.#change(record, this.#makerFor(users, record)));
  }

  #known(record: SubscriptionRecord, inSessions: ShareMembers): ShareMember[] {
    return membersOf(this.#catalog.state, record, this.#local, inSessions);
  }

  /**
   * The users of a group's members. A member with a clean session on another node shows only as a
   * consumer.
   */
  async #usersOf(record: SubscriptionRecord, inSessions: ShareMembers): Promise<string[]> {
    const knowsAll =
      this.#catalog.runtime.membership.isAlone && this.#known(record, inSessions).length > 0;
    const consumers = knowsAll ? [] : await this.#subscriptions.consumers(brokerActor, record.name);
    return [...new Set([...this.#known(record, inSessions), ...consumers].map(({ user }) => user))];
  }

  /** The users who can pay and read. */
  #active(users: readonly string[]): string[] {
    const { state } = this.#catalog;
    return [...new Set(users)].filter((user) => state.user(user)?.disabled === false);
  }

  /**
   * The change that makes a member pay, and one with capacity if possible. The present payer is
   * preferred.
   */
  #makerFor(
    users: readonly string[],
    before?: ShareFields,
    hasCapacity = (_: string) => true,
  ): ShareFields {
    const members = this.#active(users).sort(
      (a, b) => Number(b === before?.maker) - Number(a === before?.maker),
    );
    const maker = members.find(hasCapacity) ?? members[0];
    return maker === undefined || maker === before?.maker ? {} : { maker };
  }

  /**
   * The change that adds the routes of these users. If they are `all` members, it also removes the
   * other routes.
   */
  #routesFor(
    share: string,
    users: readonly string[],
    before: ShareFields,
    all: boolean,
  ): ShareFields {
    const { state } = this.#catalog;
    const { filter } = parseShare(share)!;
    const members = this.#active(users).map((user) => storedActor(state, user)!);
    if (members.length === 0 || topicOfMqttFilter(filter) !== undefined) {
      return {};
    }
    const earlier = before.routes ?? [storedFilterOf(filter)];
    const routes = widenedRoutes(
      state,
      filter,
      members,
      all ? readableRoutes(state, members, earlier) : earlier,
    );
    return routes.join('\n') === earlier.join('\n') ? {} : { routes };
  }

  async #create(user: string, share: string): Promise<void> {
    const { state } = this.#catalog;
    if (!state.quotaIndex.numbers.subscription.hasShare(user, subscriptionsMax)) {
      throw new BrokerError('limit_reached', {
        detail: `The user's share of ${subscriptionsMax} subscriptions is used up. Create one named like the group yourself.`,
      });
    }
    let name = shareKeyOf(share);
    for (let number = 2; state.subscriptions.get(name); number++) {
      name = `${shareKeyOf(share)}-${number}`;
    }
    const description = share.slice(0, groupOptions.description.max).toWellFormed();
    const options = {
      description,
      maxAttempts: limits.maxAttemptsMax,
      maxLength: waitingMessagesMax,
    };
    const shared = { ...this.#makerFor([user]), ...this.#routesFor(share, [user], {}, false) };
    const filter = storedFilterOf(parseShare(share)!.filter);
    await this.#subscriptions.createShared(name, filter, options, shared).catch((error) => {
      // Another member came at the same moment.
      if (error?.code !== 'subscription_exists' || !this.#catalog.state.subscriptions.get(name)) {
        throw error;
      }
    });
  }

  /** Stores a change, unless the subscription has changed meanwhile. */
  async #change(record: SubscriptionRecord, change: ShareFields): Promise<void> {
    if (Object.keys(change).length === 0) {
      return;
    }
    const catalog = this.#catalog;
    await catalog.append({ groupDefined: { ...versionBumpEntry(record).groupDefined, ...change } });
    await catalog.propagate(catalog.state.subscriptions.get(record.name) ?? record);
  }

  /** Deletes an unused subscription. If that fails, the next check tries again. */
  async #remove({ name }: SubscriptionRecord): Promise<void> {
    const removal = this.#subscriptions.delete(brokerActor, name).catch(() => undefined);
    this.#removals.set(name, removal);
    await removal;
    this.#removals.delete(name);
  }
}
