import { sharesFeatureLevel } from '../../proto/feature-level.ts';
import { limits } from '../../proto/limits.ts';
import { matchesMqttFilter, parseShare, topicOfMqttFilter } from '../../proto/mqtt-names.ts';
import { groupOptions } from '../../proto/options.ts';
import { BrokerError } from '../core/broker-error.ts';
import { definedAnew, type SubscriptionRecord } from '../core/catalog/catalog-record.ts';
import type { Actor } from '../core/catalog/may.ts';
import { storedActor } from '../core/catalog/resource-access.ts';
import { coversRoute, routesFor, storedFilterOf } from '../core/catalog/share-routes.ts';
import { coreFilters } from '../core/routing/filter.ts';
import { CoalescedTask } from '../runtime/coalesced-task.ts';
import type { Directory } from './directory.ts';
import type { MqttTopics } from './mqtt-topics.ts';
import type { RoutedSubscriptions, Shared } from './routed-subscriptions.ts';
import { broker, type Members, membersInSessions, nameOf } from './share-members.ts';
import { ignoreRefusal } from './topics/retry.ts';

/** The subscription behind a `$share/group/filter`, as one member uses it. */
export interface SharedSubscription {
  readonly name: string;
  /** The identity under which a member of an MQTT shared subscription receives and acks messages. */
  readonly consumer: Actor;
  /** Explains that the group leaves out private topics which this member may read. */
  readonly notice?: string | undefined;
  /**
   * Decides whether the member gets a message of this MQTT topic. `unwanted`: no member does, because the client's filter
   * does not match or the private topic was deleted. `forbidden`: the member has lost its right to the group.
   * `withheld`: it may read the group, but not this message from earlier routes.
   */
  judge(topic: string, privateTopic?: number): 'wanted' | 'unwanted' | 'forbidden' | 'withheld';
}

/** MQTT clients create no subscription beyond this number, so they cannot use up the limit of the cluster. */
const subscriptionsMax = limits.subscriptionsMax / 2;
const waitingMessagesMax = 100_000;
/**
 * An MQTT shared subscription is deleted after this many checks in a row find no consumer. One check could fall between
 * a consumer's two polls.
 */
const unusedChecksMax = 3;

const isEmpty = (change: Shared) => Object.keys(change).length === 0;

/** Maps MQTT's shared subscriptions to ordinary subscriptions, and removes them when their last member has gone. */
export class SharedSubscriptions {
  readonly #directory: Directory;
  readonly #subscriptions: RoutedSubscriptions;
  readonly #topics: MqttTopics;
  /** This node's MQTT clients in each shared subscription, by subscription name. */
  readonly #members = new Map<string, Members>();
  readonly #removals = new Map<string, Promise<unknown>>();
  #unusedChecks = new Map<string, number>();
  readonly #checking = new CoalescedTask(() => this.#check());

  constructor(directory: Directory, subscriptions: RoutedSubscriptions, topics: MqttTopics) {
    this.#directory = directory;
    this.#subscriptions = subscriptions;
    this.#topics = topics;
  }

  /**
   * Resolves an MQTT `$share/group/filter` to the existing subscription named `group`, if it has the same filter and the
   * actor may receive from it. Otherwise uses a broker-owned subscription, and creates it if needed.
   */
  async find(actor: Actor, share: string): Promise<SharedSubscription> {
    const directory = this.#directory;
    const { group, filter } = parseShare(share)!;
    const [stored] = coreFilters(filter) ?? [];
    if (stored === undefined || Buffer.byteLength(group) > limits.addressBytesMax)
      throw new BrokerError('invalid_filter');
    await directory.catchUp();
    if (directory.catalog.subscriptions.get(group)?.filter === stored && this.#mayReceive(actor, group)) {
      return { name: group, consumer: actor, judge: () => (this.#mayReceive(actor, group) ? 'wanted' : 'forbidden') };
    }
    this.#topics.mustRead(actor, filter);
    if (!this.#topics.coversFilter(actor, filter)) {
      throw new BrokerError('forbidden', {
        detail: 'A shared subscription needs a grant that covers its whole filter.',
      });
    }
    await this.#topics.prepare(actor, filter, 'share');
    const name = await this.#ensure(actor.user, share, storedFilterOf(filter));
    if (this.#refusalOf(actor, name, filter) !== undefined) {
      // The rights of the members may have changed since the last check.
      await this.#follow(share, membersInSessions(directory.catalog));
      const detail = this.#refusalOf(actor, name, filter);
      if (detail !== undefined) throw new BrokerError('forbidden', { detail });
    }
    // The member's own name shows who uses the group, and charges the leases to that user.
    const consumer = this.#hasMakers ? { ...broker, user: actor.user } : broker;
    return { name, consumer, notice: this.#noticeFor(actor, name, filter), judge: this.#judgeOf(actor, name, filter) };
  }

  /** Registers a client of this node as a member of an MQTT shared subscription. Returns the function to leave it. */
  join(share: string, user: string): () => Promise<void> {
    const name = nameOf(share);
    const users = this.#members.get(name)?.users ?? [];
    this.#members.set(name, { share, users });
    users.push(user);
    return async () => {
      users.splice(users.lastIndexOf(user), 1);
      if (users.length === 0) this.#members.delete(name);
      // A single node knows all members, so it need not wait for several checks.
      if (
        this.#directory.runtime.membership.isAlone &&
        (await this.#isUnused(name)) &&
        !membersInSessions(this.#directory.catalog).has(name)
      )
        await this.#remove(name);
    };
  }

  /**
   * Deletes MQTT shared subscriptions that no consumer or persistent session uses, and lets the others follow their
   * members. Call it every few seconds.
   */
  check(): Promise<void> {
    return this.#checking.run();
  }

  async #check(): Promise<void> {
    const { catalog } = this.#directory;
    const own = [...catalog.subscriptions.values()].filter(({ owner }) => owner === broker.user);
    if (own.length === 0) return;
    const inSessions = membersInSessions(catalog);
    const checks = new Map<string, number>();
    for (const { name } of own) {
      const members = this.#members.get(name) ?? inSessions.get(name);
      if (members !== undefined) await this.#follow(members.share, inSessions).catch(ignoreRefusal);
      if (members !== undefined || !(await this.#isUnused(name))) continue;
      const count = (this.#unusedChecks.get(name) ?? 0) + 1;
      if (count < unusedChecksMax) checks.set(name, count);
      else await this.#remove(name);
    }
    this.#unusedChecks = checks;
  }

  get #hasMakers(): boolean {
    return this.#directory.catalog.featureLevel >= sharesFeatureLevel;
  }

  async #ensure(user: string, share: string, filter: string): Promise<string> {
    const directory = this.#directory;
    const name = nameOf(share);
    await this.#removals.get(name);
    if (directory.catalog.subscriptions.get(name) === undefined) {
      if (!directory.catalog.quotaIndex.numbers.subscription.hasShare(user, subscriptionsMax)) {
        throw new BrokerError('limit_reached', {
          detail: `The user's share of ${subscriptionsMax} subscriptions is used up. Create one named like the group yourself.`,
        });
      }
      const description = share.slice(0, groupOptions.description.max).toWellFormed();
      const options = { description, maxAttempts: limits.maxAttemptsMax, maxLength: waitingMessagesMax };
      await this.#subscriptions.createShared(name, filter, options, this.#changeOf(share, [user])).catch((error) => {
        // Another member came at the same moment.
        if (error?.code !== 'subscription_exists') throw error;
      });
    }
    const record = directory.find(broker, 'receive', 'subscription', name);
    if (record.owner !== broker.user)
      throw new BrokerError('subscription_exists', {
        detail: `A user's subscription has the name ${name}. Choose another group.`,
      });
    await directory.propagate(record);
    return name;
  }

  /** Stores the maker and the routes that a group needs for its members. Without members, its maker counts as one. */
  async #follow(share: string, inSessions: ReadonlyMap<string, Members>): Promise<void> {
    const directory = this.#directory;
    const name = nameOf(share);
    const record = directory.catalog.subscriptions.get(name);
    if (record === undefined) return;
    const changeFor = (users: string[]) =>
      this.#changeOf(share, users.length > 0 ? users : [record.maker ?? ''], record);
    const known = [this.#members, inSessions].flatMap((members) => members.get(name)?.users ?? []);
    // Only a change is worth asking the partitions for the members on other nodes.
    if (known.length > 0 && isEmpty(changeFor(known))) return;
    const connected = (await this.#subscriptions.consumers(broker, name)).map(({ user }) => user);
    const change = changeFor([...known, ...connected]);
    if (isEmpty(change)) return;
    await directory.append({ groupDefined: { ...definedAnew(record).groupDefined, ...change } });
    await directory.propagate(directory.catalog.subscriptions.get(name) ?? record);
  }

  /** The maker and the routes that differ from `before`. A member takes the place of a missing or disabled maker. */
  #changeOf(share: string, users: readonly string[], before?: SubscriptionRecord): Shared {
    const { catalog } = this.#directory;
    const { filter } = parseShare(share)!;
    const isActive = (user = '') => catalog.user(user)?.disabled === false;
    const members = [...new Set(users)].filter(isActive).map((user) => storedActor(catalog, user)!);
    if (!this.#hasMakers || members.length === 0) return {};
    const maker = !isActive(before?.maker) && { maker: members[0]!.user };
    if (topicOfMqttFilter(filter) !== undefined) return { ...maker };
    const earlier = before?.routes ?? [storedFilterOf(filter)];
    const routes = routesFor(catalog, filter, members, earlier);
    return { ...maker, ...(routes.join('\n') !== earlier.join('\n') && { routes }) };
  }

  /** Whether the actor may read all private topics that a group takes. */
  #mayJoin(actor: Actor, name: string): boolean {
    const { catalog } = this.#directory;
    return (catalog.subscriptions.get(name)?.routes ?? []).every((route) => coversRoute(catalog, actor, route));
  }

  /** Explains why the actor cannot be a member: it would get too much, or nothing of what it may read. */
  #refusalOf(actor: Actor, name: string, filter: string): string | undefined {
    const { settings, subscriptions, topics } = this.#directory.catalog;
    if (!this.#mayJoin(actor, name))
      return `The group takes private topics that ${actor.user} may not read. Choose another group.`;
    const isPublicOnly = settings.closed && subscriptions.get(name)?.routes?.[1] === undefined;
    const notice = isPublicOnly ? this.#noticeFor(actor, name, filter) : undefined;
    return notice && [...topics.values()].every(({ options }) => options.private) ? notice : undefined;
  }

  #noticeFor(actor: Actor, name: string, filter: string): string | undefined {
    const { catalog } = this.#directory;
    if (topicOfMqttFilter(filter) !== undefined) return undefined;
    const taken = new Set(catalog.subscriptions.get(name)?.routes);
    const own = routesFor(catalog, filter, [actor], []).slice(1);
    if (own.every((route) => taken.has(route))) return undefined;
    if (!this.#hasMakers)
      return `The group takes no private topics below feature level ${sharesFeatureLevel}. Name a topic in the filter.`;
    return 'The group takes only the private topics that all its members may read. Another group can take more.';
  }

  #judgeOf(actor: Actor, name: string, filter: string): SharedSubscription['judge'] {
    const directory = this.#directory;
    /** The state of the rights in which the actor was last found to be a member. A change of routes replaces it too. */
    let checked: object | undefined;
    return (topic, privateTopic) => {
      const { catalog } = directory;
      if (!matchesMqttFilter(filter, topic)) return 'unwanted';
      if (privateTopic !== undefined && !catalog.topicById(privateTopic)?.options.private) return 'unwanted';
      if (!this.#topics.coversFilter(actor, filter)) return 'forbidden';
      if (checked !== catalog.rightsMark && !this.#mayJoin(actor, name)) return 'forbidden';
      checked = catalog.rightsMark;
      return this.#topics.mayRead(actor, topic) ? 'wanted' : 'withheld';
    };
  }

  #mayReceive(actor: Actor, name: string): boolean {
    try {
      return Boolean(this.#directory.find(actor, 'receive', 'subscription', name));
    } catch {
      return false;
    }
  }

  async #isUnused(name: string): Promise<boolean> {
    if (this.#members.has(name) || this.#directory.catalog.subscriptions.get(name)?.owner !== broker.user) return false;
    const consumers = await this.#subscriptions.consumers(broker, name).catch(() => undefined);
    return consumers?.length === 0 && !this.#members.has(name);
  }

  /** Deletes an unused MQTT shared subscription. If that fails, the periodic cleanup tries again. */
  async #remove(name: string): Promise<void> {
    this.#removals.set(
      name,
      this.#subscriptions.delete(broker, name).catch(() => undefined),
    );
    await this.#removals.get(name);
    this.#removals.delete(name);
  }
}
