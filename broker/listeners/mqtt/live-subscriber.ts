import {
  matchesMqttFilter,
  topicOfMqttFilter,
  topicOfName,
} from '../../../proto/shared/text/topics/mqtt-names.ts';
import type { LiveMessage, LiveReader } from '../../router/mqtt/mqtt-topic-service.ts';
import type { ClientState } from './client-state-types.ts';
import { type LogPosition, Publication, type ReceiverFields } from './message-conversion.ts';
import { revivedError } from './mqtt-context.ts';
import { mqttLimits } from './mqtt-limits.ts';
import type { AckStep, MessageSupplier } from './outbox.ts';
import { memoryOf, smallBytes } from './outgoing-memory.ts';
import { isTopicName } from './packets/decode.ts';
import { MqttError, type Qos } from './packets/packet.ts';

/**
 * The options of one filter, or the combined options of all of a client's filters that match a
 * message.
 */
export interface FilterOptions {
  readonly qos: Qos;
  readonly retainAsPublished: boolean;
  readonly subscriptionIds: readonly number[];
  /** Whether the message reaches the client through its persistent session, and not live. */
  readonly isDurable: boolean;
}

/** A client's filter that is not shared. */
export interface FilterSubscription extends FilterOptions {
  readonly subscriber: LiveSubscriber;
  readonly filter: string;
  readonly noLocal: boolean;
  /**
   * Partition → the offset at which the filter began. Only for partitions in which the client was
   * behind at that time.
   */
  readonly startsAt: ReadonlyMap<number, number> | undefined;
  /**
   * Partition → the offset at which the persistent session took over from live delivery. Only after
   * a rise from QoS 0.
   */
  readonly liveUntil: ReadonlyMap<number, number> | undefined;
  /** The number of the last run of live messages for which the user's permissions were checked. */
  checkedRun: number;
  /** Whether the user may read all messages of that run. It saves a check for each message. */
  acceptsRun: boolean;
}

/**
 * Merges the options of overlapping filters. The client gets one copy, with the highest QoS and all
 * subscription ids (§3.3.4).
 */
export function mergeFilterOptions(a: FilterOptions | undefined, b: FilterOptions): FilterOptions {
  if (a === undefined) {
    return b;
  }
  return {
    qos: Math.max(a.qos, b.qos) as Qos,
    retainAsPublished: a.retainAsPublished || b.retainAsPublished,
    subscriptionIds: [...a.subscriptionIds, ...b.subscriptionIds],
    isDurable: a.isDurable || b.isDurable,
  };
}

export function receiverFieldsOf(
  publication: Publication,
  { qos, retainAsPublished, subscriptionIds }: FilterOptions,
): ReceiverFields {
  return {
    qos: Math.min(qos, publication.qos) as Qos,
    retain: retainAsPublished && publication.retain,
    subscriptionIds,
  };
}

/**
 * Whether a filter's message at this position is sent by the persistent session, and not by live
 * delivery.
 */
function isDurableAt(
  { isDurable, liveUntil }: FilterSubscription,
  { partition, offset, dueAt }: LogPosition,
): boolean {
  return isDurable && (dueAt > 0 || offset >= (liveUntil?.get(partition) ?? 0));
}

export const isSystemTopic = (nameOrFilter: string): boolean => nameOrFilter.startsWith('$SYS/');

interface Queued {
  readonly publication: Publication;
  readonly how: ReceiverFields;
  next: Queued | undefined;
}

const sizeOf = ({ topic, message }: Publication): number => topic.length + memoryOf([message]);

/**
 * A client with more filters finds the ones of a message in the node's index, and does not try
 * each.
 */
const triedFiltersMax = 100;

/**
 * Holds one client's filters, and sends it live and retained messages. Messages for a slow client
 * wait in a queue. When the queue is full, the client falls behind and reads on from the log at its
 * own speed. So it never delays other clients.
 */
export class LiveSubscriber implements MessageSupplier {
  /** The number of queued messages. */
  waiting = 0;
  /**
   * The filters that match the message being routed. Only live delivery uses it, to avoid a map for
   * each message.
   */
  matched: FilterOptions | undefined;
  readonly #client: ClientState;
  readonly #reader: LiveReader;
  readonly #matching: (topic: string) => readonly FilterSubscription[];
  readonly #byFilter = new Map<string, FilterSubscription>();
  #withWildcards: readonly FilterSubscription[] | undefined;
  #first: Queued | undefined;
  #last: Queued | undefined;
  #queuedBytes = 0;
  #emptied: PromiseWithResolvers<void> | undefined;
  /** Partition → the next offset to read from the log. Undefined unless the client is behind. */
  #behind: Map<number, number> | undefined;

  /** `matching` finds the filters of all clients that fit a topic. */
  constructor(
    client: ClientState,
    reader: LiveReader,
    matching: (topic: string) => readonly FilterSubscription[],
  ) {
    this.#client = client;
    this.#reader = reader;
    this.#matching = matching;
    client.outbox.addSource(this);
  }

  add(
    options: Omit<
      FilterSubscription,
      'subscriber' | 'startsAt' | 'liveUntil' | 'checkedRun' | 'acceptsRun'
    >,
  ): FilterSubscription {
    const { filter, qos, noLocal, retainAsPublished, subscriptionIds, isDurable } = options;
    const positionsOf = (partitions: number[]) =>
      new Map(partitions.map((one) => [one, this.#reader.position(one)]));
    const earlier = this.#byFilter.get(filter);
    const startsAt = earlier
      ? earlier.startsAt
      : this.#behind && positionsOf([...this.#behind.keys()]);
    const liveUntil =
      isDurable && earlier?.isDurable === false
        ? positionsOf(this.#client.session.inboxes.map(({ partition }) => partition))
        : earlier?.liveUntil;
    const subscription = {
      qos,
      retainAsPublished,
      subscriptionIds,
      isDurable,
      subscriber: this,
      filter,
      noLocal,
      startsAt,
      liveUntil,
      checkedRun: 0,
      acceptsRun: false,
    };
    this.#byFilter.set(filter, subscription);
    this.#withWildcards = undefined;
    return subscription;
  }

  remove(subscription: FilterSubscription): void {
    if (this.#byFilter.get(subscription.filter) === subscription) {
      this.#byFilter.delete(subscription.filter);
    }
    this.#withWildcards = undefined;
  }

  /**
   * Applies the client's filters and permissions to a message of its persistent session. Undefined
   * means: do not send it.
   */
  match(publication: Publication, position: LogPosition): ReceiverFields | undefined {
    const subscriptions = this.#subscriptionsOf(publication);
    const match = subscriptions.reduce<FilterOptions | undefined>(mergeFilterOptions, undefined);
    if (match?.isDurable && !subscriptions.some((one) => isDurableAt(one, position))) {
      return undefined;
    }
    return match && receiverFieldsOf(publication, match);
  }

  /**
   * Whether a message whose topic fits the filter may be sent. Checks No Local, `$` topics and the
   * user's permissions.
   */
  accepts({ filter, noLocal }: FilterSubscription, { topic, message }: Publication): boolean {
    const { id, actor, context, counts } = this.#client;
    const byWildcard = filter[0] === '+' || filter[0] === '#';
    if (noLocal && message.client === id && message.publishedBy === actor.user) {
      return false;
    }
    if (topic[0] === '$' && (byWildcard || isSystemTopic(topic))) {
      return !byWildcard;
    }
    if (context.router.mqttTopics.mayRead(actor, topic)) {
      return true;
    }
    // A filter may be wider than the permissions. Reporting the messages outside them would reveal
    // those messages.
    if (!byWildcard && context.router.mqttTopics.partsOf(actor, filter).length === 0) {
      counts.recordDrop(
        'forbidden',
        `Messages for ${filter} are withheld: ${actor.user} may no longer read that topic.`,
      );
    }
    return false;
  }

  /**
   * Whether a filter that accepts this message also accepts all others of its topic that fit it.
   */
  acceptsAll({ noLocal }: FilterSubscription, { topic }: Publication): boolean {
    const { actor, context } = this.#client;
    return !noLocal && context.router.mqttTopics.readsWholeTopic(actor, topic);
  }

  /**
   * Takes a new message from live delivery. `position` is undefined for a message that is not in
   * the log.
   */
  offer(publication: Publication, match: FilterOptions, position: LiveMessage | undefined): void {
    const { queued, outgoing } = this.#client;
    const isFull =
      this.#first !== undefined &&
      (this.#queuedBytes > mqttLimits.queuedBytesMax || !queued.hasRoom());
    const mustWait =
      publication.message.payload.length > smallBytes && position?.dueAt === 0 && outgoing.isShort;
    const readsFrom = position && this.#behind?.get(position.partition);
    if (readsFrom !== undefined && readsFrom <= position!.offset) {
      return;
    }
    if (!isFull && !mustWait) {
      this.send(publication, receiverFieldsOf(publication, match));
    }
    // A delayed message comes long after its offset, so reading from there would repeat others.
    else if (position?.dueAt === 0) {
      this.#fallBehind(position);
    } else if (position !== undefined) {
      this.missed([topicOfName(publication.topic)], 1);
    }
  }

  /**
   * Sends a message, or queues it. The caller limits the queue, for example by waiting for
   * `emptied`.
   */
  send(publication: Publication, how: ReceiverFields): void {
    const { outbox, connection } = this.#client;
    if (this.#first === undefined && outbox.hasCapacityFor(how)) {
      this.#write(publication, how);
    } else if (!connection.isClosed) {
      const queued = { publication: publication.compact, how, next: undefined };
      if (this.#last === undefined) {
        this.#first = queued;
      } else {
        this.#last.next = queued;
      }
      this.#last = queued;
      this.#count(1, sizeOf(publication));
    }
  }

  /** Resolves when the queue is empty. */
  async emptied(): Promise<void> {
    if (this.#first === undefined) {
      return;
    }
    this.#emptied ??= Promise.withResolvers();
    await this.#emptied.promise;
  }

  /**
   * Reports that these topics dropped messages before they were sent. A QoS 1 or 2 client learns of
   * it by a disconnect.
   */
  missed(topics: readonly string[], atMost: number): void {
    const affected = [...this.#byFilter.values()].filter(({ filter, isDurable }) => {
      const topic = topicOfMqttFilter(filter);
      return (
        !isDurable && !isSystemTopic(filter) && (topic === undefined || topics.includes(topic))
      );
    });
    if (affected.length === 0) {
      return;
    }
    const { counts, connection } = this.#client;
    counts.recordDrop(
      'too_slow',
      'The topic dropped messages before the client had read them.',
      atMost,
    );
    if (affected.some(({ qos }) => qos > 0)) {
      connection.close(
        new MqttError(
          'quotaExceeded',
          `The client reads too slowly, and has missed up to ${atMost} messages.`,
        ),
      );
    }
  }

  /**
   * Closes the connection if it keeps an offset of a partition that was revived. Only a slow client
   * keeps one.
   */
  revived(partition: number): void {
    const hasStart = [...this.#byFilter.values()].some(({ startsAt }) => startsAt?.has(partition));
    if (hasStart || this.#behind?.has(partition)) {
      this.#client.connection.close(revivedError());
    }
  }

  pump(): void {
    const { outbox, connection } = this.#client;
    while (
      this.#first !== undefined &&
      (connection.isClosed || outbox.hasCapacityFor(this.#first.how))
    ) {
      const { publication, how, next } = this.#first;
      this.#first = next;
      this.#count(-1, -sizeOf(publication));
      // The filter or the permission may have ended while the message waited.
      if (!connection.isClosed && this.#subscriptionsOf(publication).length > 0) {
        this.#write(publication, how);
      }
    }
    if (this.#first !== undefined) {
      return;
    }
    this.#last = undefined;
    this.#emptied?.resolve();
    this.#emptied = undefined;
  }

  acknowledged(packetId: number, step: AckStep): void {
    if (step === 'pubrec') {
      this.#client.outbox.release(packetId);
    } else {
      this.#client.outbox.free(packetId);
    }
  }

  #write(publication: Publication, how: ReceiverFields): void {
    const { outbox } = this.#client;
    const packetId = how.qos === 0 ? 0 : outbox.reserve(this);
    if (!outbox.publish(publication, how, packetId) && packetId !== 0) {
      outbox.free(packetId);
    }
  }

  #count(messages: number, bytes: number): void {
    this.waiting += messages;
    this.#queuedBytes += bytes;
    this.#client.context.counts.waitingBytes.out += bytes;
    this.#client.queued.add(bytes);
    this.#client.outgoing.add(bytes);
  }

  #subscriptionsOf(publication: Publication): FilterSubscription[] {
    if (this.#byFilter.size > triedFiltersMax) {
      return this.#matching(publication.topic).filter(
        (one) => one.subscriber === this && this.accepts(one, publication),
      );
    }
    this.#withWildcards ??= [...this.#byFilter.values()].filter(
      ({ filter }) => !isTopicName(filter),
    );
    const fitting = this.#withWildcards.filter(({ filter }) =>
      matchesMqttFilter(filter, publication.topic),
    );
    const exact = this.#byFilter.get(publication.topic);
    if (exact !== undefined) {
      fitting.push(exact);
    }
    return fitting.filter((subscription) => this.accepts(subscription, publication));
  }

  #fallBehind({ partition, offset }: LiveMessage): void {
    if (this.#behind === undefined) {
      this.#behind = new Map([[partition, offset]]);
      this.#client.counts.recordProblem('The client reads more slowly than its messages arrive.');
      this.#catchUp(this.#behind).catch((error) => this.#client.connection.close(error));
    } else {
      this.#behind.set(partition, offset);
    }
  }

  /** Reads the partitions round robin, a page at a time, until each has reached live delivery. */
  async #catchUp(behind: Map<number, number>): Promise<void> {
    // A partition that is set again goes to the end of the map, and the loop meets it again.
    for (const [partition, from] of behind) {
      await this.emptied();
      if (this.#client.connection.isClosed) {
        return;
      }
      await this.#sendPage(behind, partition, from);
    }
    this.#behind = undefined;
  }

  /**
   * Sends the next page of a partition, or waits for memory. The page is not kept during that wait.
   */
  async #sendPage(behind: Map<number, number>, partition: number, from: number): Promise<void> {
    const { actor, outgoing } = this.#client;
    const { messages, next, missed } = await this.#reader.readAgain(partition, from, actor.user);
    const wanted = messages.flatMap((message) => this.#fromLog(message) ?? []);
    const wait = outgoing.waitFor(wanted.map(({ publication }) => publication.message));
    behind.delete(partition);
    if (wait !== undefined) {
      behind.set(partition, from);
      return wait;
    }
    if (missed !== undefined) {
      this.missed(missed.topics, missed.atMost);
    }
    for (const { publication, how } of wanted) {
      this.send(publication, how);
    }
    if (next < this.#reader.position(partition)) {
      behind.set(partition, next);
    }
  }

  #fromLog(message: LiveMessage): Omit<Queued, 'next'> | undefined {
    const publication = new Publication(message);
    const subscriptions = this.#subscriptionsOf(publication).filter(
      ({ startsAt }) => message.offset >= (startsAt?.get(message.partition) ?? 0),
    );
    const match = subscriptions.reduce<FilterOptions | undefined>(mergeFilterOptions, undefined);
    if (match === undefined || subscriptions.some((one) => isDurableAt(one, message))) {
      return undefined;
    }
    // A filter that is durable now still had QoS 0 at this position.
    return {
      publication,
      how: receiverFieldsOf(publication, match.isDurable ? { ...match, qos: 0 } : match),
    };
  }
}
