// The delivery of messages in a `$share` group whose members have different permissions.
//
// The problem. The clients of `$share/g/#` share one backlog, which is an ordinary subscription.
// But Ana may read the private topic `a`, and Bob the private topic `b`. The permissions of the
// first member cannot serve for the group: Bob would get Ana's messages, and never his own.
// Collecting only what all members may read fails too: whoever joins with few permissions would
// silently take messages away from the others.
//
// So the group collects the messages that *any* member may read, and hands each only to a member
// who may read it. The broker owns the subscription, and a member needs permissions only to the
// topics. The permissions are applied at three points:
//
//     publish ──routes──▶ backlog ──hiddenRoutes──▶ lease ──judge──▶ client
//              #, a/#, b/#         Bob: not a/#            this topic, now
//
// 1. **Collecting.** The subscription has *routes*: its filter for the public topics, and further
//    filters for the private topics of its members (`shared-subscription-permissions.ts`). A member
//    adds its routes when it subscribes. A route goes when no member that three checks in a row
//    have found may read it. One check could miss a member of another node between two polls
//    (`share-group-lifecycle.ts`).
// 2. **Leasing.** Each receive names the routes that its member may not read. The leader skips the
//    messages that only those routes match, and reads ahead for this member
//    (`shared-subscription-audiences.ts`). So Ana's backlog does not block Bob.
// 3. **Sending.** A permission can end while a receive waits. So `judge` checks each message again
//    just before it is sent. A message that is withheld goes back, and loses no attempt.
//
// A withheld message that no route matches any more would wait for ever, and so would one of a
// deleted private topic. The member that meets it drops it (`dropIfAbandoned`).
//
// A user may also create a subscription with the group's name and filter. Members who may receive
// from it use that one, and only its permissions count (`joinedSubscription`). Other clients that
// see it are refused. If it is deleted, they all join an ordinary group, which can create the topic
// again as an automatic topic.
import { limits } from '../../../proto/limits.ts';
import {
  addressOfName,
  matchesMqttFilter,
  parseShare,
  topicOfMqttFilter,
} from '../../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { isAllowed } from '../../core/catalog/access/resource-access.ts';
import {
  coversRoute,
  privateRoutesOf,
} from '../../core/catalog/access/shared-subscription-permissions.ts';
import type { SubscriptionRecord } from '../../core/catalog/catalog-record.ts';
import { parseLease } from '../../core/dispatch/leases/lease-token.ts';
import { routesMatching } from '../../core/routing/filter-trie.ts';
import { canonicalFiltersOf, withPrivatePrefix } from '../../core/routing/topic-filter.ts';
import type { CatalogService } from '../catalog-service.ts';
import { leaseKeyOf } from '../groups/group-message-service.ts';
import { expectReply } from '../partition-ports.ts';
import type { MqttTopicService } from './mqtt-topic-service.ts';
import type { ShareGroupLifecycle } from './share-group-lifecycle.ts';
import {
  brokerActor,
  joinableNamesakeOf,
  joinedSubscription,
  mustNotBypassNamesake,
} from './share-group-lookup.ts';

/** The subscription behind a `$share/group/filter`, as one member uses it. */
export interface SharedSubscription {
  readonly name: string;
  /** The identity under which the member receives and acks messages. */
  readonly consumer: Actor;
  /** Explains that the group leaves out messages which this member may expect. */
  readonly notice?: string | undefined;
  /**
   * Decides whether the member gets a message of this MQTT topic. `unwanted`: the client's filter
   * does not match. `forbidden`: the member has lost the subscription. `withheld`: it may not read
   * this message.
   */
  judge(topic: string, privateTopic?: number): 'wanted' | 'unwanted' | 'forbidden' | 'withheld';
  /**
   * The routes of the group that the member may not read, one on each line. Undefined if there are
   * none.
   */
  hiddenRoutes?(): string | undefined;
  /** Drops a withheld message if no member may read it. Returns whether it did. */
  dropIfAbandoned?(lease: string, topic: string, privateTopic?: number): Promise<boolean>;
}

/**
 * Maps MQTT's shared subscriptions to ordinary subscriptions, and checks the permissions of their
 * members.
 */
export class SharedSubscriptions {
  readonly #catalog: CatalogService;
  readonly #groups: ShareGroupLifecycle;
  readonly #topics: MqttTopicService;

  constructor(catalog: CatalogService, groups: ShareGroupLifecycle, topics: MqttTopicService) {
    this.#catalog = catalog;
    this.#groups = groups;
    this.#topics = topics;
  }

  /**
   * Resolves an MQTT `$share/group/filter` to the user's subscription named `group`, or else to one
   * of the broker.
   */
  async find(
    actor: Actor,
    share: string,
    { hasSubscribed = false } = {},
  ): Promise<SharedSubscription> {
    const catalog = this.#catalog;
    const { group, filter } = parseShare(share)!;
    if (
      canonicalFiltersOf(filter) === undefined ||
      Buffer.byteLength(group) > limits.addressBytesMax
    ) {
      throw new BrokerError('invalid_filter');
    }

    await catalog.catchUp();
    const joined = joinedSubscription(catalog.state, actor, share);
    if (joined) {
      return { name: group, consumer: actor, judge: () => this.#judgeJoined(actor, share, joined) };
    }

    mustNotBypassNamesake(catalog.state, actor, share);
    this.#topics.mustRead(actor, filter);
    if (!this.#topics.coversFilter(actor, filter)) {
      throw new BrokerError('forbidden', {
        detail: 'A shared subscription needs a grant that covers its whole filter.',
      });
    }

    await this.#topics.prepare(actor, filter, 'share');
    const record = await this.#groups.ensure(actor.user, share, hasSubscribed);

    return {
      name: record.name,
      // The member's own name shows who uses the group, and charges the leases to that user.
      consumer: { ...brokerActor, user: actor.user },
      notice: this.#noticeFor(actor, share, record),
      judge: (topic, privateTopic) => this.#judge(actor, filter, record, topic, privateTopic),
      hiddenRoutes: this.#hiddenRoutesOf(actor, record),
      dropIfAbandoned: async (lease, topic, privateTopic) => {
        const isAbandoned = await this.#isAbandoned(record, topic, privateTopic);
        if (isAbandoned) {
          await this.#drop(record, lease);
        }
        return isAbandoned;
      },
    };
  }

  #noticeFor(
    actor: Actor,
    share: string,
    { name, routes }: SubscriptionRecord,
  ): string | undefined {
    const { state } = this.#catalog;
    const namesake = joinableNamesakeOf(state, share);
    if (namesake && isAllowed(state, actor, 'receive', namesake)) {
      return `The group stays with its subscription ${name}. It moves to ${namesake.name} if you delete ${name}.`;
    }

    const { filter } = parseShare(share)!;
    if (topicOfMqttFilter(filter) !== undefined) {
      return undefined;
    }

    const collected = new Set(routes);
    const member = { user: actor.user, admin: actor.admin, grants: actor.grants };
    const ownRoutes = privateRoutesOf(state, member, filter);
    if (ownRoutes.every((route) => collected.has(route))) {
      return undefined;
    }

    return `The group has ${limits.shareRoutesMax} private topics, and takes no more. Use another group.`;
  }

  #judgeJoined(actor: Actor, share: string, { id }: SubscriptionRecord): 'wanted' | 'forbidden' {
    const { state } = this.#catalog;
    // Its filters may have changed.
    const record = joinableNamesakeOf(state, share);
    return record?.id === id && isAllowed(state, actor, 'receive', record) ? 'wanted' : 'forbidden';
  }

  #judge(
    actor: Actor,
    filter: string,
    { id }: SubscriptionRecord,
    topic: string,
    privateTopic?: number,
  ) {
    if (this.#catalog.state.groupById(id) === undefined) {
      return 'forbidden';
    }
    if (!matchesMqttFilter(filter, topic)) {
      return 'unwanted';
    }
    if (!this.#topics.coversFilter(actor, filter)) {
      return 'forbidden';
    }

    const mayRead = !this.#isGone(privateTopic) && this.#topics.mayRead(actor, topic);
    return mayRead ? 'wanted' : 'withheld';
  }

  /** Whether a private topic is deleted. Its messages must not reach the next owner of its name. */
  #isGone(privateTopic: number | undefined): boolean {
    return privateTopic !== undefined && this.#catalog.state.topicById(privateTopic) === undefined;
  }

  #hiddenRoutesOf(actor: Actor, { id }: SubscriptionRecord): () => string | undefined {
    /**
     * The state of the permissions for which `hidden` was computed. A change of routes replaces it
     * too.
     */
    let checkedVersion: object | undefined;
    let hidden: string | undefined;

    return () => {
      const { state } = this.#catalog;
      if (checkedVersion === state.permissionsVersion) {
        return hidden;
      }

      checkedVersion = state.permissionsVersion;
      const routes = state.groupById(id)?.routes ?? [];
      const unreadable = routes.filter((route) => !coversRoute(state, actor, route));
      hidden = unreadable.join('\n') || undefined;
      return hidden;
    };
  }

  async #drop({ id: group, owner }: SubscriptionRecord, lease: string): Promise<void> {
    const { ports, runtime } = this.#catalog;
    const { partition, claim } = parseLease(leaseKeyOf(runtime.cluster.leaseSecret), lease)!;
    const { offset, from, size } = claim;

    const port = ports.of(partition)!;
    const reply = await port.request({
      type: 'deleteMessage',
      group,
      offset,
      from,
      size,
      by: owner,
    });
    expectReply('done', reply);
  }

  async #isAbandoned(
    { id }: SubscriptionRecord,
    topic: string,
    privateTopic?: number,
  ): Promise<boolean> {
    // The topic or its route may have been added through another node.
    await this.#catalog.catchUp();
    if (this.#isGone(privateTopic)) {
      return true;
    }

    const routes = this.#catalog.state.groupById(id)?.routes;
    if (routes === undefined) {
      return false;
    }
    const address = withPrivatePrefix(addressOfName(topic));
    return routesMatching(routes, address).length === 0;
  }
}
