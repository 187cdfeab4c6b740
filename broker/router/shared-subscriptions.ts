import { createHash } from 'node:crypto';
import { limits } from '../../proto/limits.ts';
import { matchesMqttFilter, parseShare, topicOfMqttFilter } from '../../proto/mqtt-names.ts';
import { groupOptions } from '../../proto/options.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { Actor } from '../core/catalog/may.ts';
import { anyLevels, coreFilters } from '../core/routing/filter.ts';
import type { Directory } from './directory.ts';
import type { SubscriptionCalls } from './group-types.ts';
import type { MqttTopics } from './mqtt-topics.ts';

/** The subscription behind a `$share/group/filter`, as one member uses it. */
export interface SharedSubscription {
  readonly name: string;
  /** The identity under which a member of an MQTT shared subscription receives and acks messages. */
  readonly consumer: Actor;
  /**
   * Decides whether a shared subscription's member gets a message of this MQTT topic. `unwanted`: the broker's stored
   * filter is wider than the client's, and only the stored one matches.
   */
  judge(topic: string): 'wanted' | 'unwanted' | 'forbidden';
}

/**
 * The internal user that owns the subscriptions created for MQTT `$share` filters, so that clients need rights only to
 * the topic. No real user can have this name.
 */
const broker: Actor = { user: '$share', admin: true };
/** MQTT clients create no subscription beyond this number, so they cannot use up the limit of the cluster. */
const subscriptionsMax = limits.subscriptionsMax / 2;
const waitingMessagesMax = 100_000;
/**
 * An MQTT shared subscription is deleted after this many checks in a row find no consumer. One check could fall between
 * a consumer's two polls.
 */
const unusedChecksMax = 3;

/** The name of the subscription for `$share/group/filter`. The hash keeps different filters of one group apart. */
function nameOf(share: string): string {
  const group = parseShare(share)!
    .group.replace(/[^\w.-]/g, '_')
    .slice(0, 64);
  return `${group}.share-${createHash('sha256').update(share).digest('hex').slice(0, 12)}`;
}

/** Maps MQTT's shared subscriptions to ordinary subscriptions, and removes them when their last member has gone. */
export class SharedSubscriptions {
  readonly #directory: Directory;
  readonly #subscriptions: SubscriptionCalls;
  readonly #topics: MqttTopics;
  /** The number of this node's MQTT clients in each shared subscription, by subscription name. */
  readonly #members = new Map<string, number>();
  readonly #removals = new Map<string, Promise<unknown>>();
  #unusedChecks = new Map<string, number>();
  #isChecking = false;

  constructor(directory: Directory, subscriptions: SubscriptionCalls, topics: MqttTopics) {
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
    const [stored, second] = coreFilters(filter) ?? [];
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
    // A subscription has one filter. A leading `#` also covers the names below the reserved topic.
    const name = await this.#ensure(share, second === undefined ? stored : `${anyLevels}/${stored}`);
    const judge = (topic: string) => {
      const byWildcard = topicOfMqttFilter(filter) === undefined;
      if (!matchesMqttFilter(filter, topic)) return 'unwanted';
      if (!this.#topics.coversFilter(actor, filter)) return 'forbidden';
      return !byWildcard || this.#topics.mayRead(actor, topic) ? 'wanted' : 'unwanted';
    };
    return { name, consumer: broker, judge };
  }

  /** Registers a client of this node as a member of an MQTT shared subscription. Returns the function to leave it. */
  join(share: string): () => Promise<void> {
    const name = nameOf(share);
    this.#members.set(name, (this.#members.get(name) ?? 0) + 1);
    return async () => {
      const left = this.#members.get(name)! - 1;
      if (left > 0) this.#members.set(name, left);
      else this.#members.delete(name);
      // A single node knows all members, so it need not wait for several checks.
      if (
        this.#directory.runtime.membership.isAlone &&
        (await this.#isUnused(name)) &&
        !this.#namesInSessions().has(name)
      )
        await this.#remove(name);
    };
  }

  /** Deletes MQTT shared subscriptions that no consumer or persistent session uses. Call it every few seconds. */
  async removeUnused(): Promise<void> {
    const own = [...this.#directory.catalog.subscriptions.values()].filter(
      ({ owner, name }) => owner === broker.user && !this.#members.has(name),
    );
    if (this.#isChecking) return;
    this.#isChecking = true;
    const kept = own.length === 0 ? undefined : this.#namesInSessions();
    const checks = new Map<string, number>();
    for (const { name } of own) {
      if (kept?.has(name) || !(await this.#isUnused(name))) continue;
      const count = (this.#unusedChecks.get(name) ?? 0) + 1;
      if (count < unusedChecksMax) checks.set(name, count);
      else await this.#remove(name);
    }
    this.#unusedChecks = checks;
    this.#isChecking = false;
  }

  async #ensure(share: string, filter: string): Promise<string> {
    const directory = this.#directory;
    const name = nameOf(share);
    await this.#removals.get(name);
    if (directory.catalog.subscriptions.get(name) === undefined) {
      if (directory.catalog.subscriptions.size >= subscriptionsMax) {
        throw new BrokerError('limit_reached', {
          detail: `The cluster has ${subscriptionsMax} subscriptions. Create one named like the group yourself.`,
        });
      }
      const description = share.slice(0, groupOptions.description.max).toWellFormed();
      const options = { description, maxAttempts: limits.maxAttemptsMax, maxLength: waitingMessagesMax };
      await this.#subscriptions.put(broker, name, { filter }, options).catch((error) => {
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

  #mayReceive(actor: Actor, name: string): boolean {
    try {
      return Boolean(this.#directory.find(actor, 'receive', 'subscription', name));
    } catch {
      return false;
    }
  }

  #namesInSessions(): Set<string> {
    const shares = new Set<string>();
    for (const { filters } of this.#directory.catalog.clients.values()) {
      for (const { filter } of filters) if (parseShare(filter)) shares.add(filter);
    }
    return new Set([...shares].map(nameOf));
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
