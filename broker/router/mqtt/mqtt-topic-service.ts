import { limits } from '../../../proto/limits.ts';
import { hashText } from '../../../proto/log/partition-hash.ts';
import {
  addressOfName,
  firstLevel,
  topicOfMqttFilter,
  topicOfName,
} from '../../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../../core/broker-error.ts';
import {
  type Actor,
  may,
  publicTopics,
  type Resource,
} from '../../core/catalog/access/authorize.ts';
import {
  type ReadablePart,
  readableParts,
  readerRoutesOf,
  requireReadableParts,
} from '../../core/catalog/access/reader-permissions.ts';
import { storedActor } from '../../core/catalog/access/resource-access.ts';
import { payerOf, type TopicRecord } from '../../core/catalog/catalog-record.ts';
import { messageSize } from '../../core/groups/data-partition-state.ts';
import { payingPublisher } from '../../core/partition/publish/quota-check.ts';
import {
  canonicalFiltersOf,
  isAddress,
  withPrivatePrefix,
} from '../../core/routing/topic-filter.ts';
import { messageOverheadBytes } from '../../runtime/quotas/stored-bytes.ts';
import type { CatalogService } from '../catalog-service.ts';
import { contentProblem } from '../input-checks.ts';
import type { SendRefusal, SendResult } from '../messages/message-types.ts';
import { refusal } from '../messages/send-messages.ts';
import type { AutomaticTopics, TopicPurpose } from '../topics/automatic-topics.ts';
import { type LiveListener, LiveReader } from '../topics/live-reader.ts';
import { MqttPublishBatcher, type PublishOrigin } from '../topics/mqtt-publish-batcher.ts';
import {
  asBrokerError,
  isTemporary,
  retryWhileTemporary,
} from '../topics/retry-temporary-errors.ts';

export type { LiveMessage, LiveReader, Positions } from '../topics/live-reader.ts';

export interface MqttMessage {
  /** The MQTT topic name. */
  readonly name: string;
  /** The payload. It is not copied, so it must not change. */
  readonly payload: Buffer;
  readonly qos: 0 | 1 | 2;
  readonly retain: boolean;
  /** The publisher's client id. */
  readonly client?: string | undefined;
  readonly contentType?: string | undefined;
  readonly headers?: readonly { readonly name: string; readonly value: string }[] | undefined;
  readonly ttlMs?: number | undefined;
  readonly dedupId?: string | undefined;
  /**
   * Identifies a QoS 2 message of a persistent session, so that a repeat after a reconnect is not
   * stored.
   */
  readonly exactlyOnce?:
    | Readonly<Record<'session' | 'sessionEpoch' | 'packetId', number>>
    | undefined;
}

/**
 * The result of a publish. If the message waits for capacity in a quota, `later` resolves with its
 * final result.
 */
export type MqttResult = SendResult & { readonly later?: Promise<SendResult> };

/** A published message that has no result yet. */
interface PendingPublish {
  readonly actor: Actor;
  readonly message: MqttMessage;
  readonly signal: AbortSignal | undefined;
  readonly sender: PublishOrigin | undefined;
  readonly finish: (result: SendResult, isWaiting?: true) => void;
}

const defaultContentType = 'application/octet-stream';
/** The delay between attempts to publish to a topic that is being deleted. */
const deletionRetryMs = 200;
/** The delay between two tries to create a topic at a full quota. */
const quotaRetryMs = 2_000;

/** The router's calls for MQTT. They take topic names and filters as the client wrote them. */
export class MqttTopicService {
  readonly #catalog: CatalogService;
  readonly #automatic: AutomaticTopics;
  readonly #queues: readonly MqttPublishBatcher[];
  /**
   * Caches the publish buffers of each topic's partitions, so that the topic name is not hashed for
   * every message.
   */
  readonly #queuesOf = new WeakMap<TopicRecord, readonly MqttPublishBatcher[]>();
  /**
   * The messages that wait for their topic to be created or deleted, in order, by topic name or
   * `quotaLineOf`.
   */
  readonly #held = new Map<string, PendingPublish[]>();

  constructor(catalog: CatalogService, automatic: AutomaticTopics) {
    this.#catalog = catalog;
    this.#automatic = automatic;
    this.#queues = catalog.ports.all.map((port) => new MqttPublishBatcher(catalog, port));
  }

  /** Whether a missing topic is created at its first use. */
  set createsTopics(isEnabled: boolean) {
    this.#automatic.isEnabled = isEnabled;
  }

  /**
   * Publishes MQTT messages, in order per topic name, and retries temporary failures without
   * duplicates. A refusal is therefore permanent, except `shutting_down`, and `outcome_unknown`
   * after `signal` aborts. Rejects with `too_many_requests` while the user has no memory left.
   * Without a `sender`, a full quota refuses the messages.
   */
  publish(
    actor: Actor,
    messages: readonly MqttMessage[],
    signal?: AbortSignal,
    sender?: PublishOrigin,
  ): Promise<MqttResult[]> {
    return new Promise((resolve) => {
      this.#catalog.runtime.memory.mustHaveRoom(actor.user, 'send');
      const results = new Array<MqttResult>(messages.length);
      let left = messages.length;
      if (left === 0) {
        resolve(results);
      }
      const respond = (
        index: number,
        result: SendResult,
        later: Promise<SendResult> | undefined,
      ) => {
        results[index] = later ? { ...result, later } : result;
        if (--left === 0) {
          resolve(results);
        }
      };
      for (const [index, message] of messages.entries()) {
        let later: PromiseWithResolvers<SendResult> | undefined;
        const finish: PendingPublish['finish'] = (result, isWaiting) => {
          if (later) {
            return isWaiting ? undefined : later.resolve(result);
          }
          later = isWaiting && Promise.withResolvers();
          respond(index, result, later?.promise);
        };
        this.#route({ actor, message, signal, sender, finish });
      }
    });
  }

  mayPublish(actor: Actor, name: string): boolean {
    return may(
      actor,
      'send',
      this.#automatic.thingOf(topicOfName(name), actor),
      addressOfName(name),
    );
  }

  /** Whether the actor's user could publish without the limits of its token. */
  mayUserPublish({ user, client }: Actor, name: string): boolean {
    const account = storedActor(this.#catalog.state, user);
    return account !== undefined && this.mayPublish({ ...account, client }, name);
  }

  /** Whether the actor gets a message of this MQTT topic. */
  mayRead(actor: Actor, name: string): boolean {
    return may(actor, 'browse', this.#automatic.thingOf(topicOfName(name)), addressOfName(name));
  }

  /** Whether the actor gets every message of the topic that stores this MQTT topic name. */
  readsWholeTopic(actor: Actor, name: string): boolean {
    const topic = this.#automatic.thingOf(topicOfName(name));
    return may(actor, 'browse', topic, `${topic.name}/#`);
  }

  /** The parts of a filter that the actor may read. */
  partsOf(actor: Actor, filter: string): ReadablePart[] {
    return readableParts(actor, 'browse', this.#topicOf(filter), filter);
  }

  /** Throws `forbidden` unless the actor may read at least a part of the filter. */
  mustRead(actor: Actor, filter: string): void {
    requireReadableParts(actor, 'browse', this.#topicOf(filter), filter);
  }

  /**
   * Whether the actor may read everything that the filter matches. A leading wildcard stands for
   * all public topics.
   */
  coversFilter(actor: Actor, filter: string): boolean {
    return may(actor, 'browse', this.#topicOf(filter) ?? publicTopics, addressOfName(filter));
  }

  /**
   * Checks a new filter and creates its topic. Rejects with `invalid_filter`, `forbidden` or
   * `limit_reached`.
   */
  async prepare(actor: Actor, filter: string, use: TopicPurpose = 'browse'): Promise<void> {
    if (canonicalFiltersOf(filter) === undefined) {
      throw new BrokerError('invalid_filter');
    }
    const topic = topicOfMqttFilter(filter);
    try {
      await this.#catalog.retryIfOutdated(() => this.mustRead(actor, filter));
      if (topic !== undefined) {
        await this.#automatic.ensure(actor, topic, use);
      }
    } catch (error) {
      // A filter also works if its topic is created later.
      if (!isTemporary(asBrokerError(error).code)) {
        throw error;
      }
    }
    this.mustRead(actor, filter);
  }

  /**
   * The canonical filters whose messages a persistent session collects for the actor's valid MQTT
   * filter.
   */
  routesOf(actor: Actor, filter: string): string[] {
    return readerRoutesOf(
      this.#catalog.state,
      actor,
      this.#topicOf(filter),
      filter,
      limits.routesPerFilterMax,
    );
  }

  /** Opens a reader of new messages. One reader serves all clients of the node. */
  openReader(listener: LiveListener): LiveReader {
    return new LiveReader(this.#catalog, this, listener);
  }

  /** The topic that a filter reads. Undefined if the filter begins with a wildcard. */
  #topicOf(filter: string): Resource | undefined {
    const name = topicOfMqttFilter(filter);
    return name === undefined ? undefined : this.#automatic.thingOf(name);
  }

  /** Refuses a message, queues it for its partition, or holds it until its topic exists. */
  #route(pending: PendingPublish, isCaughtUp = false): void {
    const { actor, message, finish } = pending;
    const address = addressOfName(message.name);
    const name = firstLevel(address);
    const topic = this.#catalog.state.topics.get(name);
    const refused = refusalOf(pending, address);
    if (refused !== undefined) {
      finish(refused);
    } else if (!may(actor, 'send', topic ?? this.#automatic.thingOf(name, actor), address)) {
      finish(
        refusal(
          'forbidden',
          `The permission to publish to ${message.name} in the topic ${name} is missing.`,
        ),
      );
    } else if (
      this.#held.size > 0 &&
      waitsForQuota(pending) &&
      this.#held.has(quotaLineOf(name, actor))
    ) {
      this.#holdForQuota(name, pending);
    } else if (this.#held.has(name)) {
      this.#held.get(name)!.push(pending);
    } else if (topic !== undefined && (isCaughtUp || !topic.awaitsPublisher)) {
      this.#enqueue(pending, topic, address);
    } else if (isCaughtUp) {
      finish(refusal('topic_not_found', `Create the topic ${name} first.`));
    } else {
      this.#holdForCreation(name, pending);
    }
  }

  #enqueue(pending: PendingPublish, topic: TopicRecord, address: string): void {
    const { actor, message: given, signal, sender } = pending;
    const message = {
      stream: topic.id,
      address: topic.options.private ? withPrivatePrefix(address) : address,
      payload: given.payload,
      contentType: given.contentType ?? defaultContentType,
      headers: (given.headers ?? []) as { name: string; value: string }[],
      dedupId: given.dedupId ?? null,
      publishedBy: actor.user,
      client: given.client ?? null,
      retain: given.retain,
      qos: given.qos + 1,
      ...given.exactlyOnce,
    };
    const finish: PendingPublish['finish'] = (result, isWaiting) => {
      const code = 'error' in result ? result.error.code : undefined;
      // The topic was deleted while the message waited.
      if (code === 'topic_not_found') {
        this.#route(pending);
      }
      // The topic is being deleted. The partition's other topics must not wait for that.
      else if (code === 'partition_unavailable') {
        this.#hold(topic.name, pending, deletionRetryMs);
      } else {
        pending.finish(result, isWaiting);
      }
    };
    const passesQuota =
      sender === 'will' &&
      this.#catalog.fullQuotaTracker.admitWill(
        payingPublisher(topic, message) ?? payerOf(topic),
        messageSize(message) + messageOverheadBytes,
      );
    this.#queueFor(topic, address).add({
      message,
      ttlMs: given.ttlMs,
      sender,
      passesQuota,
      signal,
      finish,
    });
  }

  /**
   * Returns the publish buffer of a message's partition, chosen by a hash of the address after the
   * topic name.
   */
  #queueFor(topic: TopicRecord, address: string): MqttPublishBatcher {
    let queues = this.#queuesOf.get(topic);
    if (queues === undefined) {
      queues = this.#catalog.ports
        .ofRecord(topic)
        .map(({ partition }) => this.#queues[partition - 1]!);
      this.#queuesOf.set(topic, queues);
    }
    return queues[
      queues.length === 1 ? 0 : hashText(address.slice(topic.name.length + 1)) % queues.length
    ]!;
  }

  /** Sets a message aside until its user's quota allows another topic. */
  #holdForQuota(name: string, pending: PendingPublish, detail?: string): void {
    pending.finish(refusal('quota_exceeded', detail), true);
    this.#hold(quotaLineOf(name, pending.actor), pending, quotaRetryMs);
  }

  /**
   * Sets a message aside under a key of `#held`, and routes all messages of that key again after
   * `ms`.
   */
  #hold(name: string, pending: PendingPublish, ms: number): void {
    if (this.#held.has(name)) {
      this.#held.get(name)!.push(pending);
      return;
    }
    this.#held.set(name, [pending]);
    this.#catalog.runtime.after(ms, () => {
      this.#dropAbandoned(name);
      const held = this.#held.get(name)!;
      this.#held.delete(name);
      for (const one of held) {
        this.#route(one);
      }
    });
  }

  async #holdForCreation(name: string, first: PendingPublish): Promise<void> {
    this.#held.set(name, [first]);
    const create = () => this.#automatic.ensure(first.actor, name, 'send');
    const error = await retryWhileTemporary(
      this.#catalog.runtime,
      () => this.#dropAbandoned(name),
      create,
    ).catch(asBrokerError);
    const held = this.#held.get(name)!;
    this.#held.delete(name);
    const isFull = error instanceof BrokerError && error.code === 'quota_exceeded';
    for (const pending of held) {
      if (isFull && pending.actor.user !== first.actor.user) {
        this.#route(pending);
      } else if (isFull && waitsForQuota(pending)) {
        this.#holdForQuota(name, pending, error.detail);
      } else if (error instanceof BrokerError && !isTemporary(error.code)) {
        pending.finish(refusal(error.code, error.detail));
      } else if (this.#catalog.runtime.notServing !== undefined) {
        pending.finish(refusal('shutting_down'));
      } else {
        this.#route(pending, error === undefined);
      }
    }
  }

  /**
   * Fails the messages that wait for topic `name` if their publishers left. Returns whether any
   * remain.
   */
  #dropAbandoned(name: string): boolean {
    const byState = ({ signal }: PendingPublish) => (signal?.aborted ? 'abandoned' : 'wanted');
    const { abandoned = [], wanted = [] } = Object.groupBy(this.#held.get(name)!, byState);
    for (const { finish } of abandoned) {
      finish(refusal('outcome_unknown'));
    }
    this.#held.set(name, wanted);
    return wanted.length > 0;
  }
}

/**
 * Whether a message must wait at a full quota. MQTT 3 cannot refuse it, and an ack would confirm
 * it.
 */
const waitsForQuota = ({ sender, message }: PendingPublish): boolean =>
  sender === 'mqtt3' && message.qos > 0;

/** The key of a user's messages that wait for the creation of a topic. No topic has such a name. */
const quotaLineOf = (name: string, { user }: Actor): string => `${name}/${user}`;

/** Returns the refusal of an invalid message, or undefined if it is valid. */
function refusalOf({ message, sender }: PendingPublish, address: string): SendRefusal | undefined {
  const { payload, contentType = defaultContentType, headers = [], dedupId } = message;
  if (!isAddress(address)) {
    return refusal('invalid_address');
  }
  if (payload.length > limits.payloadBytesMax) {
    return refusal('payload_too_large');
  }
  // The listener has checked the content of a client's message. Parsing megabytes of JSON again
  // would hold up the node.
  if (sender === 'mqtt3' || sender === 'mqtt5') {
    return undefined;
  }
  const problem = contentProblem({ payload, contentType, headers, dedupId });
  return problem === undefined ? undefined : refusal('invalid_request', problem);
}
