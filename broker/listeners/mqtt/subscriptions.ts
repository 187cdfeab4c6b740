import { matchesMqttFilter, parseShare } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { filterBytes } from '../../core/routing/filter-trie.ts';
import { canonicalFiltersOf } from '../../core/routing/topic-filter.ts';
import type { Positions } from '../../router/mqtt/mqtt-topic-service.ts';
import type { ClientState } from './client-state-types.ts';
import type { LiveDelivery } from './live-delivery.ts';
import {
  type FilterOptions,
  type FilterSubscription,
  isSystemTopic,
  LiveSubscriber,
  receiverFieldsOf,
} from './live-subscriber.ts';
import { Publication } from './message-conversion.ts';
import { toMqttError } from './mqtt-context.ts';
import { heapBytes, mqttLimits } from './mqtt-limits.ts';
import { encodeSuback, encodeUnsuback } from './packets/encode.ts';
import {
  type FilterRequest,
  MqttError,
  type Qos,
  type ReasonName,
  reasonCodes,
  type SubscribePacket,
  type UnsubscribePacket,
} from './packets/packet.ts';
import { PersistentSessionSender } from './persistent-session-sender.ts';
import { SharedConsumer } from './shared-consumer.ts';
import { forEachTimeSliced } from './time-sliced-loop.ts';

/** A filter in force, and the object that delivers its messages. */
type Active = FilterSubscription | SharedConsumer;

/**
 * A subscription that waits for its retained messages. Messages from `subscribedAt` on reach it as
 * new ones.
 */
interface RetainedRequest {
  readonly subscription: FilterSubscription;
  readonly subscribedAt: Positions;
}

/** The bits in which a persistent session stores the options of a filter. */
const flagBits = { noLocal: 1, retainAsPublished: 2 };
/**
 * The number of filters that are stored or watched at once, and that begin together with the
 * SUBACK.
 */
const filtersAtOnce = 100;
const noIds: readonly number[] = [];

/**
 * The reasons for which one filter is refused. Any other failure ends the connection: clients retry
 * only after a reconnect.
 */
const filterRefusals: { readonly [Name in ReasonName]?: ReasonName } = {
  notAuthorized: 'notAuthorized',
  topicFilterInvalid: 'topicFilterInvalid',
  topicNameInvalid: 'topicFilterInvalid',
  quotaExceeded: 'quotaExceeded',
  implementationSpecificError: 'implementationSpecificError',
};

const tooManyFilters = () =>
  new MqttError('quotaExceeded', `A client may have ${mqttLimits.filtersMax} filters.`);
const groupsOf = <T>(items: readonly T[]) =>
  Map.groupBy(items, (_, index) => Math.floor(index / filtersAtOnce)).values();
const bytesOf = (filter: string) =>
  filterBytes(filter) + (parseShare(filter) ? heapBytes.sharedFilter : heapBytes.filter);

/**
 * Handles one client's SUBSCRIBE and UNSUBSCRIBE, and connects each filter to its source of
 * messages.
 */
export class ClientSubscriptions {
  readonly subscriber: LiveSubscriber;
  /** The filters in force, as the client wrote them. */
  readonly active = new Map<string, Active>();
  readonly #client: ClientState;
  readonly #live: LiveDelivery;
  readonly #pump: PersistentSessionSender | undefined;
  /** The filters for which the node's reader follows the log on behalf of this client. */
  readonly #watched = new Set<string>();
  /**
   * The filters that count towards the limits: the active ones, and the ones that are being added.
   */
  readonly #counted = new Set<string>();
  /** Subscriptions whose retained messages are still to be sent, by filter. */
  readonly #retainedDue = new Map<string, RetainedRequest>();
  #isSendingRetained = false;

  constructor(client: ClientState, live: LiveDelivery) {
    this.#client = client;
    this.#live = live;
    this.subscriber = new LiveSubscriber(client, live.reader, (topic) => live.matching(topic));
    const { session, outbox, connection, queued: memory, outgoing } = client;
    const close = (reason: ReasonName, text: string) =>
      connection.close(new MqttError(reason, text));
    const mayRead = (topic: string) =>
      client.context.router.mqttTopics.mayRead(client.actor, topic);
    this.#pump = session.isPersistent
      ? new PersistentSessionSender(session, {
          outbox,
          subscriptions: this.subscriber,
          mayRead,
          close,
          memory,
          outgoing,
        })
      : undefined;
  }

  /** Puts the filters of a resumed session back in force. Nothing is sent before `start`. */
  async restore(): Promise<void> {
    for (const { filter } of this.#client.session.filters) {
      this.#count(filter);
    }
    await this.#pump?.restore();
    const requests = this.#client.session.filters.map(
      ({ filter, qos, flags, subscriptionId }): FilterRequest => {
        const options = {
          noLocal: (flags & flagBits.noLocal) !== 0,
          retainAsPublished: (flags & flagBits.retainAsPublished) !== 0,
        };
        return { filter, qos: qos as Qos, subscriptionId, sendRetained: 'never', ...options };
      },
    );
    await this.#watchAll(requests);
    await forEachTimeSliced(requests, (request) => this.#activate(request));
  }

  start(): void {
    this.#pump?.start();
    this.#client.outbox.pumpSoon();
  }

  async subscribe({ packetId, filters }: SubscribePacket): Promise<void> {
    const { connection, wantsReasons } = this.#client;
    const requests = filters.map(
      (request): FilterRequest =>
        request.qos === 2 && parseShare(request.filter) ? { ...request, qos: 1 } : request,
    );
    const refusals = await this.#check(requests);
    const granted = () => requests.filter(({ filter }) => !refusals.has(filter));
    const resume = this.#pump?.pause();
    await forEachTimeSliced(groupsOf(granted()), (group) => this.#store(group, refusals));
    for (const filter of refusals.keys()) {
      if (!this.active.has(filter)) {
        this.#uncount(filter);
      }
    }
    const newlyWatched = granted().filter(({ filter }) => !this.#watched.has(filter));
    await this.#watchAll(granted());
    // A filter must be in force when the client gets the SUBACK. Retained messages follow that
    // packet.
    const early = granted();
    const last = early.splice(-filtersAtOnce);
    await forEachTimeSliced(early, (request) => this.#activate(request));
    if (connection.isClosed) {
      return;
    }
    const codes = requests.map(({ filter, qos }) =>
      refusals.has(filter) ? reasonCodes[refusals.get(filter)!.reason] : qos,
    );
    const [refusal] = wantsReasons ? refusals.values() : [];
    const text = refusal?.message;
    connection.reply(
      connection.withReason(text, (reasonString) =>
        encodeSuback(connection.version!, packetId, codes, reasonString),
      ),
    );
    for (const request of last) {
      this.#activate(request);
    }
    if (!this.#isSendingRetained) {
      this.#sendAllRetained().catch((error) => connection.close(error));
    }
    for (const { filter } of newlyWatched) {
      const active = this.active.get(filter);
      if (!(active instanceof SharedConsumer) && active?.isDurable) {
        this.#unwatch(filter);
      }
    }
    resume?.();
  }

  async unsubscribe({ packetId, filters }: UnsubscribePacket): Promise<void> {
    const { connection, session } = this.#client;
    const codes = filters.map((filter) =>
      this.active.has(filter) ? reasonCodes.success : reasonCodes.noSubscriptionExisted,
    );
    await session.subscribe(
      [],
      [...new Set(filters)].filter((filter) => this.active.has(filter)),
    );
    await this.#deactivateAll(filters);
    connection.reply(encodeUnsuback(connection.version!, packetId, codes));
  }

  /**
   * Ends all delivery after the connection has closed. Resolves when the client's last acks are
   * stored.
   */
  async stop(): Promise<void> {
    this.subscriber.pump();
    await Promise.all([
      this.#pump?.stop(),
      this.#deactivateAll([...this.active.keys(), ...this.#watched]),
    ]);
  }

  /** Checks filters and creates their topics. Returns the refusals, by filter. */
  async #check(requests: readonly FilterRequest[]): Promise<Map<string, MqttError>> {
    const { context, actor, connection } = this.#client;
    const refusals = new Map<string, MqttError>();
    await forEachTimeSliced(requests, async ({ filter }) => {
      if (connection.isClosed) {
        return;
      }
      try {
        this.#count(filter);
        if (parseShare(filter)) {
          await context.router.sharedSubscriptions.find(actor, filter);
        } else if (!isSystemTopic(filter)) {
          await context.router.mqttTopics.prepare(actor, filter);
        } else if (!canonicalFiltersOf(filter)) {
          throw new BrokerError('invalid_filter');
        }
      } catch (error) {
        refusals.set(filter, this.#refusal(filter, error));
        if (!this.active.has(filter)) {
          this.#uncount(filter);
        }
      }
    });
    return refusals;
  }

  /** Takes a slot and memory for a filter. Throws if the client or its user has none left. */
  #count(filter: string): void {
    if (this.#counted.has(filter)) {
      return;
    }
    if (this.#counted.size >= mqttLimits.filtersMax) {
      throw tooManyFilters();
    }
    this.#client.memory.take(bytesOf(filter));
    this.#counted.add(filter);
  }

  #uncount(filter: string): void {
    if (this.#counted.delete(filter)) {
      this.#client.memory.add(-bytesOf(filter));
    }
  }

  /** Writes filters into a persistent session. A filter over a limit is added to `refusals`. */
  async #store(
    requests: readonly FilterRequest[],
    refusals: Map<string, MqttError>,
  ): Promise<void> {
    const { session, connection, context, actor } = this.#client;
    if (!session.isPersistent || connection.isClosed) {
      return;
    }
    const stored = requests.map((request) => {
      const { filter, qos, subscriptionId, noLocal, retainAsPublished } = request;
      const flags =
        (noLocal ? flagBits.noLocal : 0) | (retainAsPublished ? flagBits.retainAsPublished : 0);
      return {
        filter,
        qos,
        flags,
        subscriptionId,
        routes:
          this.#pathOf(request) === 'session'
            ? context.router.mqttTopics.routesOf(actor, filter)
            : [],
      };
    });
    const refuse = (filter: string, error: unknown) =>
      refusals.set(filter, this.#refusal(filter, error));
    await session.subscribe(stored, [], refuse).catch((error) => {
      for (const { filter } of requests) {
        refuse(filter, error);
      }
    });
  }

  #refusal(filter: string, cause: unknown): MqttError {
    const error = toMqttError(cause, this.#client.context.log);
    const reason = filterRefusals[error.reason];
    if (reason === undefined) {
      throw error;
    }

    const { context, actor, id, counts } = this.#client;
    counts.recordProblem(`The filter ${filter} was refused: ${error.message}`);
    if (error.reason === 'notAuthorized') {
      context.router.programs.recordFilterRefused(actor.user, id, filter);
    }
    return new MqttError(reason, error.message);
  }

  /** Chooses the source that delivers a filter's messages. */
  #pathOf({ filter, qos }: FilterRequest): 'shared' | 'system' | 'session' | 'live' {
    if (parseShare(filter)) {
      return 'shared';
    }
    if (isSystemTopic(filter)) {
      return 'system';
    }
    const { isPersistent, filters } = this.#client.session;
    if (qos > 0 && isPersistent) {
      return 'session';
    }
    // A filter that is lowered to QoS 0 stays in the session. Live messages would overtake the ones
    // that wait there.
    return filters.some((stored) => stored.filter === filter && stored.routes.length > 0)
      ? 'session'
      : 'live';
  }

  /**
   * Starts live reading for a filter that needs it. For a filter that moves into the session, it
   * waits until live delivery has sent the messages from before the move. Before retained messages
   * are sent, it finds the end of the log.
   */
  async #watch(request: FilterRequest): Promise<void> {
    const { filter } = request;
    const { connection, login } = this.#client;
    const path = this.#pathOf(request);
    if (path === 'shared' || path === 'system') {
      return;
    }
    const mustWait =
      request.sendRetained !== 'never' || path === (this.#watched.has(filter) ? 'session' : 'live');
    if (!mustWait || connection.isClosed) {
      return;
    }
    await this.#live.reader.watch(filter, login.signal);
    if (connection.isClosed || this.#watched.has(filter)) {
      this.#live.reader.unwatch(filter);
    } else {
      this.#watched.add(filter);
    }
  }

  #watchAll(requests: readonly FilterRequest[]): Promise<void> {
    return forEachTimeSliced(groupsOf(requests), (group) =>
      Promise.all(group.map((request) => this.#watch(request))),
    );
  }

  #unwatch(filter: string): void {
    if (this.#watched.delete(filter)) {
      this.#live.reader.unwatch(filter);
    }
  }

  #activate(request: FilterRequest): void {
    if (this.#client.connection.isClosed) {
      return;
    }
    const { filter, qos, noLocal, retainAsPublished, subscriptionId, sendRetained } = request;
    const path = this.#pathOf(request);
    const match: FilterOptions = {
      qos,
      retainAsPublished,
      subscriptionIds: subscriptionId === 0 ? noIds : [subscriptionId],
      isDurable: path === 'session',
    };
    const earlier = this.active.get(filter);
    if (earlier instanceof SharedConsumer) {
      earlier.options = match;
    } else if (path === 'shared') {
      this.active.set(filter, new SharedConsumer(this.#client, filter, match));
    } else {
      const subscription = this.subscriber.add({ ...match, filter, noLocal });
      if (earlier !== undefined) {
        this.#live.remove(earlier);
      }
      this.#live.add(subscription);
      this.active.set(filter, subscription);
      if (sendRetained === 'always' || (sendRetained === 'ifNew' && earlier === undefined)) {
        this.#retainedDue.set(filter, { subscription, subscribedAt: this.#live.reader.positions });
      }
    }
  }

  async #deactivateAll(filters: readonly string[]): Promise<void> {
    const stopping: Promise<void>[] = [];
    await forEachTimeSliced(filters, (filter) => stopping.push(this.#deactivate(filter)));
    await Promise.all(stopping);
  }

  async #deactivate(filter: string): Promise<void> {
    const active = this.active.get(filter);
    this.active.delete(filter);
    this.#uncount(filter);
    this.#retainedDue.delete(filter);
    this.#unwatch(filter);
    if (active instanceof SharedConsumer) {
      await active.stop();
    } else if (active !== undefined) {
      this.#live.remove(active);
      this.subscriber.remove(active);
    }
  }

  /**
   * Sends retained messages, one filter and one page at a time. The session waits, so an address's
   * newest message comes last.
   */
  async #sendAllRetained(): Promise<void> {
    const resume = this.#pump?.pause();
    this.#isSendingRetained = true;
    while (this.#retainedDue.size > 0) {
      await forEachTimeSliced(
        this.#retainedDue,
        ([filter, request]) => this.#retainedDue.delete(filter) && this.#sendRetained(request),
      );
    }
    this.#isSendingRetained = false;
    resume?.();
  }

  #sendRetained({ subscription, subscribedAt }: RetainedRequest): Promise<unknown> {
    const { filter, subscriber } = subscription;
    // The function must not await, because it would keep its page in memory meanwhile.
    const send = (publications: readonly Publication[]) => {
      const recorded: Promise<void>[] = [];
      for (const publication of this.active.has(filter) ? publications : []) {
        if (!subscriber.accepts(subscription, publication)) {
          continue;
        }
        const how = { ...receiverFieldsOf(publication, subscription), retain: true };
        if (how.qos === 2 && subscription.isDurable) {
          recorded.push(this.#pump!.sendRetained(publication.compact, how));
        } else {
          subscriber.send(publication, how);
        }
      }
      return Promise.all([...recorded, subscriber.emptied()]);
    };
    if (isSystemTopic(filter)) {
      const values = [...this.#live.systemMessages(), ...this.#live.bridges.candidatesFor(filter)];
      return send(values.filter(({ topic }) => matchesMqttFilter(filter, topic)));
    }
    const { actor, login, outgoing } = this.#client;
    return this.#live.reader.retained(
      actor,
      filter,
      login.signal,
      (page) => send(page.map((message) => new Publication(message))),
      subscribedAt,
      (page) => outgoing.waitFor(page),
    );
  }
}
