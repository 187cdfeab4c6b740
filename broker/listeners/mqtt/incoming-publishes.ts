import { BrokerError } from '../../core/broker-error.ts';
import type { SendResult } from '../../router/messages/message-types.ts';
import type { MqttMessage, MqttResult } from '../../router/mqtt/mqtt-topic-service.ts';
import { type BridgeConnectionStates, bridgeStateName } from './bridge-connection-states.ts';
import type { ClientState } from './client-state-types.ts';
import { toStored } from './message-conversion.ts';
import { toMqttError } from './mqtt-context.ts';
import { heapBytes, messageOverheadBytes, mqttLimits } from './mqtt-limits.ts';
import { encodeAck, encodeRefusal } from './packets/encode.ts';
import { MqttError, type PublishPacket, protocolError } from './packets/packet.ts';
import { recordDrop } from './report-drops.ts';

interface Received {
  readonly packet: PublishPacket;
  /**
   * The message to store. Undefined for a repeated QoS 2 packet, a bridge's state, and a packet
   * that is refused at once.
   */
  readonly message?: MqttMessage;
  readonly refusal?: MqttError | undefined;
}

/**
 * The reasons for which a message is dropped. After any other failure the connection ends, and the
 * client sends it again.
 */
const finalReasons: ReadonlySet<MqttError['reason']> = new Set([
  'notAuthorized',
  'topicNameInvalid',
  'quotaExceeded',
  'payloadFormatInvalid',
  'implementationSpecificError',
]);

/**
 * Stores the messages that one client publishes, and acknowledges them in order after their commit.
 * A message that waits for capacity in a quota leaves that order, so that nothing waits behind it.
 */
export class IncomingPublishes {
  readonly #client: ClientState;
  readonly #bridges: BridgeConnectionStates;
  readonly #aliases: string[] = [];
  /**
   * The packet ids of QoS 2 messages that wait for PUBREL, each with its partition or its wait for
   * a quota.
   */
  readonly #unreleased = new Map<number, number | 'storing' | 'dropped' | Promise<void>>();
  readonly #retries = new AbortController();
  /** The number of entries of `#unreleased` for which the client has memory. */
  #unreleasedPeak = 16;
  #batch: Received[] = [];
  #batchBytes = 0;
  #uncommittedBytes = 0;
  /**
   * Resolves when every PUBLISH so far has got its response, or waits for a quota. It never
   * rejects.
   */
  allResponded: Promise<unknown> = Promise.resolve();
  /** The number of messages that wait for capacity in a quota. */
  waitingForQuota = 0;

  constructor(client: ClientState, bridges: BridgeConnectionStates) {
    this.#client = client;
    this.#bridges = bridges;
  }

  onPublish(packet: PublishPacket): void {
    const { counts, context, connection } = this.#client;
    const received = this.#receive(
      packet.properties.topicAlias === undefined ? packet : this.#resolveAlias(packet),
    );
    counts.received += 1;
    if (received.packet.topic.startsWith('$delayed/')) {
      counts.recordProblem('$delayed is an ordinary name here. Use: chasqui topic publish --delay');
    }
    context.counts.messages.in += 1;
    if (this.#batch.push(received) === 1) {
      this.allResponded = this.#storeBatch(this.allResponded).catch((error) =>
        connection.close(error),
      );
    }
    this.#batchBytes += packet.size + messageOverheadBytes;
    this.#waitFor(this.allResponded, packet.size + messageOverheadBytes);
  }

  onRelease(packetId: number): void {
    const { connection, session } = this.#client;
    const complete = () => connection.reply(encodeAck('pubcomp', packetId));
    const partition = this.#unreleased.get(packetId);
    if (partition === 'storing' || partition instanceof Promise) {
      const stored = partition === 'storing' ? this.allResponded : partition;
      connection.holdUntil(stored.then(() => connection.isClosed || this.onRelease(packetId)));
      return;
    }
    this.#unreleased.delete(packetId);
    if (session.isPersistent) {
      const completed = session
        .release(packetId, partition === 'dropped' ? undefined : partition)
        .then(complete, (error) => connection.close(error));
      this.#waitFor(
        completed.then(() => this.#count(-messageOverheadBytes)),
        messageOverheadBytes,
      );
    } else {
      complete();
    }
  }

  /** Stops retrying the messages that could not be stored yet. */
  giveUp(): void {
    if (this.#uncommittedBytes > 0) {
      this.#retries.abort();
    }
  }

  #resolveAlias(packet: PublishPacket): PublishPacket {
    const alias = packet.properties.topicAlias!;
    if (alias === 0 || alias > mqttLimits.topicAliasMax) {
      throw new MqttError(
        'topicAliasInvalid',
        `A topic alias must be 1 to ${mqttLimits.topicAliasMax}, not ${alias}.`,
      );
    }
    const topic = packet.topic || this.#aliases[alias];
    if (topic === undefined) {
      throw protocolError(`The topic alias ${alias} has no topic yet.`);
    }
    this.#client.memory.take(2 * (topic.length - (this.#aliases[alias]?.length ?? 0)));
    this.#aliases[alias] = topic;
    return { ...packet, topic };
  }

  #receive(packet: PublishPacket): Received {
    const { id, actor, session, context } = this.#client;
    const { qos, packetId } = packet;
    if (qos === 2 && this.#unreleased.has(packetId)) {
      return { packet };
    }
    if (qos === 2) {
      this.#awaitRelease(packetId);
    }
    try {
      if (packet.isCut) {
        throw new BrokerError('payload_too_large');
      }
      if (packet.topic[0] === '$' && packet.topic === bridgeStateName(id)) {
        if (qos === 2) {
          this.#unreleased.set(packetId, 'dropped');
        }
        return { packet, refusal: this.#bridges.report(actor, id, packet) };
      }
      const message = toStored(packet, id);
      if (qos < 2 || !session.isPersistent) {
        return { packet, message };
      }
      return {
        packet,
        message: {
          ...message,
          exactlyOnce: { packetId, session: session.id, sessionEpoch: session.epoch },
        },
      };
    } catch (error) {
      return { packet, refusal: toMqttError(error, context.log) };
    }
  }

  /** Remembers the packet id of a new QoS 2 message until its PUBREL. */
  #awaitRelease(packetId: number): void {
    if (
      this.#client.connection.version === 5 &&
      this.#unreleased.size >= mqttLimits.receiveMaximum
    ) {
      throw new MqttError(
        'receiveMaximumExceeded',
        `More than ${mqttLimits.receiveMaximum} QoS 2 messages wait for PUBREL.`,
      );
    }
    if (this.#unreleased.size === this.#unreleasedPeak) {
      this.#client.memory.take(heapBytes.inFlight);
      this.#unreleasedPeak += 1;
    }
    this.#unreleased.set(packetId, 'storing');
  }

  /**
   * Counts bytes that wait for `commit`. Stops reading from the client if too many bytes are
   * waiting.
   */
  #waitFor(commit: Promise<unknown>, bytes: number): void {
    const { context, connection, actor } = this.#client;
    this.#count(bytes);
    const isUserFull = !context.router.memory.uncommitted.hasRoom(actor.user);
    if (isUserFull || this.#uncommittedBytes > mqttLimits.uncommittedBytesMax) {
      connection.holdUntil(commit);
    }
  }

  #count(bytes: number): void {
    this.#uncommittedBytes += bytes;
    this.#client.context.counts.waitingBytes.in += bytes;
    this.#client.context.router.memory.uncommitted.add(this.#client.actor.user, bytes);
  }

  /**
   * Stores the packets of one read from the socket. Responds to them once the `earlier` batches
   * have their responses.
   */
  async #storeBatch(earlier: Promise<unknown>): Promise<void> {
    const { context, actor, login, connection } = this.#client;
    // Awaiting also lets the other packets of this read join the batch. The wait ends with the
    // connection, so the last batch is stored before the will and before the messages of the
    // client's next connection.
    await login.waitForTurn('publish');
    const batch = this.#batch;
    const bytes = this.#batchBytes;
    this.#batch = [];
    this.#batchBytes = 0;
    const messages = batch.map(({ message }) => message).filter((message) => message !== undefined);
    const sender = connection.version === 5 ? 'mqtt5' : 'mqtt3';
    let results: MqttResult[];
    try {
      results = await context.router.mqttTopics.publish(
        actor,
        messages,
        this.#retries.signal,
        sender,
      );
      await earlier;
    } finally {
      this.#count(-bytes);
    }
    let next = 0;
    for (const { packet, message, refusal } of batch) {
      const result = message && results[next++]!;
      if (result?.later) {
        this.#respondLater(packet, result, result.later);
      } else if (result) {
        this.#respond(packet, this.#takeResult(packet, result));
      } else if (!this.#repeatsWaiting(packet)) {
        this.#respond(packet, refusal);
      }
    }
  }

  /**
   * Whether the packet repeats a QoS 2 message that waits for a quota. A PUBREC would confirm that
   * message.
   */
  #repeatsWaiting({ qos, packetId }: PublishPacket): boolean {
    return qos === 2 && this.#unreleased.get(packetId) instanceof Promise;
  }

  /** Responds to a message that waits for capacity in a quota, when it has its final result. */
  #respondLater(packet: PublishPacket, first: SendResult, later: Promise<SendResult>): void {
    const { connection, counts } = this.#client;
    const bytes = packet.size + messageOverheadBytes;
    if ('error' in first) {
      counts.recordProblem(`A message to ${packet.topic} waits: ${first.error.detail}`);
    }
    this.waitingForQuota += 1;
    const respond = (result: SendResult) => {
      this.waitingForQuota -= 1;
      this.#count(-bytes);
      this.#respond(packet, this.#takeResult(packet, result));
    };
    const responded = later.then(respond).catch((error) => connection.close(error));
    if (packet.qos === 2) {
      this.#unreleased.set(packet.packetId, responded);
    }
    this.#waitFor(responded, bytes);
  }

  /**
   * Records where a QoS 2 message was stored. Returns the refusal if the message was not stored.
   */
  #takeResult({ qos, packetId }: PublishPacket, result: SendResult): MqttError | undefined {
    if (!('error' in result)) {
      if (qos === 2) {
        this.#unreleased.set(packetId, result.partition);
      }
      return undefined;
    }
    const { code, detail } = result.error;
    return toMqttError(new BrokerError(code, { detail }), this.#client.context.log);
  }

  #respond({ topic, qos, packetId }: PublishPacket, refusal: MqttError | undefined): void {
    const { connection, wantsReasons } = this.#client;
    if (refusal !== undefined) {
      if (!finalReasons.has(refusal.reason)) {
        throw refusal;
      }
      recordDrop(this.#client, topic, refusal);
    }
    if (qos === 0) {
      return;
    }
    const type = qos === 1 ? 'puback' : 'pubrec';
    // MQTT 3 has no negative ack. Without an ack, its clients would repeat a refused message for
    // ever.
    if (refusal === undefined || connection.version !== 5) {
      if (qos === 2 && refusal) {
        this.#unreleased.set(packetId, 'dropped');
      }
      connection.reply(encodeAck(type, packetId));
    } else {
      if (qos === 2) {
        this.#unreleased.delete(packetId);
      }
      const text = wantsReasons ? refusal.message : undefined;
      connection.reply(
        connection.withReason(text, (reasonString) =>
          encodeRefusal(type, packetId, refusal.reason, reasonString),
        ),
      );
    }
  }
}
