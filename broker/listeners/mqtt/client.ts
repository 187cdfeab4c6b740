import { randomBytes } from 'node:crypto';
import { permissionsText } from '../../../proto/access-table.ts';
import { addressOfName } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { isAddress } from '../../core/routing/topic-filter.ts';
import type { SessionEndReason } from '../../router/mqtt/client-session.ts';
import type { ConnectionFacts } from '../../router/mqtt/client-types.ts';
import { systemAfter, withinTime } from '../../runtime/time/clock.ts';
import { AckStallDetector } from './ack-stall-detector.ts';
import { bridgeStateName } from './bridge-connection-states.ts';
import type { ClientState } from './client-state-types.ts';
import { ClientStats } from './client-stats.ts';
import type { ConnectionHandler, MqttConnection } from './connection.ts';
import { IncomingPublishes } from './incoming-publishes.ts';
import type { LiveDelivery } from './live-delivery.ts';
import { toStored } from './message-conversion.ts';
import { type MqttContext, revivedError } from './mqtt-context.ts';
import { heapBytes, mqttLimits } from './mqtt-limits.ts';
import { Outbox } from './outbox.ts';
import { OutgoingMemory } from './outgoing-memory.ts';
import { decodePacket } from './packets/decode.ts';
import { pingResponse } from './packets/encode.ts';
import {
  type ApplicationMessage,
  type ClientPacket,
  type ConnectPacket,
  type DisconnectPacket,
  MqttError,
  protocolError,
  reasonCodes,
  type SubscribePacket,
  type UnsubscribePacket,
} from './packets/packet.ts';
import type { PacketReader } from './packets/packet-reader.ts';
import { ClientSubscriptions } from './subscriptions.ts';

/** The node-wide services that a client uses. */
export interface ClientHost {
  readonly context: MqttContext;
  readonly live: LiveDelivery;
  readonly stopping: AbortSignal;
  logProblem(connection: MqttConnection, problem: string): void;
  /**
   * Closes a client whose id was taken by a connection from the address `by`. Its packets get
   * `waitMs` to be handled.
   */
  takeOver(client: ConnectedClient, by: string, waitMs: number): void;
  onClientClosed(client: ConnectedClient, error: MqttError | undefined): void;
}

const protocolNames = { 3: '3.1', 4: '3.1.1', 5: '5.0' } as const;
/** The session expiry interval that means "never", in seconds. */
const never = 0xffff_ffff;
/** The time that a closed connection waits for its last publishes and acks to be stored. */
const lastWritesMs = 2_000;
/**
 * The time for a client's last packets when another node takes it over. That node waits a second in
 * all.
 */
const handOverMs = 500;
/** An unfinished packet up to this size counts for no budget. */
const freeInputBytes = 8 * 1024;
/** The reason codes that a client may send in DISCONNECT (§3.14.2.1). */
const disconnectCodes = [
  0x00, 0x04, 0x80, 0x81, 0x82, 0x83, 0x90, 0x93, 0x94, 0x95, 0x96, 0x97, 0x98, 0x99,
];

/** A logged-in MQTT client, from its CONNECT until its session is detached. */
export class ConnectedClient implements ClientState, ConnectionHandler {
  readonly id: string;
  readonly context: MqttContext;
  readonly connection: MqttConnection;
  readonly login: ClientState['login'];
  readonly actor: ClientState['actor'];
  readonly outbox: Outbox;
  readonly ackStallDetector = new AckStallDetector();
  readonly memory: ClientState['memory'];
  readonly queued: ClientState['queued'];
  readonly outgoing: OutgoingMemory;
  readonly counts: ClientStats;
  readonly stopping: AbortSignal;
  readonly wantsReasons: boolean;
  readonly connectedAt: number;
  /** The client's session. `open` sets it before any packet is handled. */
  session!: ClientState['session'];
  /**
   * The handler of the client's publishes. It is created at the first publish, because many clients
   * only subscribe.
   */
  incoming: IncomingPublishes | undefined;
  readonly #ending = Promise.withResolvers<void>();
  /** Resolves when the connection has closed and the session is detached. */
  readonly ended = this.#ending.promise;
  readonly #host: ClientHost;
  readonly #keepAliveSeconds: number;
  readonly #isBridge: boolean;
  /**
   * A bridge's will about its own state. This node shows it under `$SYS`, and does not store it.
   */
  readonly #stateWill: ApplicationMessage | undefined;
  /** The client's part of the budget `uploads`, for a large packet that is still arriving. */
  readonly #input: ClientState['memory'];
  #inputBytes = 0;
  #willTopic: string | undefined;
  #expirySeconds: number;
  #attaching: Promise<ClientState['session']> | undefined;
  #subscriptions: ClientSubscriptions | undefined;

  constructor(
    host: ClientHost,
    connection: MqttConnection,
    login: ClientState['login'],
    connect: ConnectPacket,
  ) {
    const { version, cleanStart, properties } = connect;
    this.id = connect.clientId || `auto-${randomBytes(9).toString('hex')}`;
    this.#host = host;
    this.stopping = host.stopping;
    this.context = host.context;
    this.connection = connection;
    this.login = login;
    connection.label = { client: this.id, user: login.user };
    this.actor = Object.assign(login.identity(), { client: this.id });
    if (this.actor.scope?.rights.every((permission) => permission === 'watch')) {
      throw new MqttError(
        'notAuthorized',
        `This token may only ${permissionsText(this.actor.scope.rights)}. MQTT needs the publish or consume permission.`,
      );
    }
    this.counts = new ClientStats(this.context, this.actor.user, (problem) =>
      host.logProblem(connection, problem),
    );
    this.memory = this.context.router.memory.connections.hold(this.actor.user, 0);
    this.queued = this.context.router.memory.queued.hold(this.actor.user, 0);
    this.#input = this.context.router.memory.uploads.hold(this.actor.user, 0);
    this.outgoing = new OutgoingMemory(
      this.context.router.memory.outgoing,
      this.actor.user,
      this.counts,
    );
    connection.outgoing = this.outgoing;
    this.outbox = new Outbox(
      connection,
      this.context,
      this.counts,
      this.queued,
      properties.receiveMaximum,
    );
    this.wantsReasons = properties.requestProblemInformation !== 0;
    this.connectedAt = this.context.now();
    this.#keepAliveSeconds = connect.keepAliveSeconds;
    this.#isBridge = connect.isBridge;
    this.#willTopic = connect.will?.topic;
    this.#expirySeconds = properties.sessionExpiry ?? (version === 5 || cleanStart ? 0 : never);
    this.#expirySeconds = Math.min(
      this.#expirySeconds,
      Math.ceil(this.context.router.sessions.log.expiryMsMax / 1000),
    );
    if (this.#willTopic === bridgeStateName(this.id)) {
      this.#stateWill = connect.will;
    } else if (connect.will) {
      this.#checkWill(connect.will);
    }
    login.signal.addEventListener('abort', () => {
      const { code, message }: BrokerError = login.signal.reason;
      // Clients connect again after `serverUnavailable`.
      const reason = code === 'catalog_unavailable' ? 'serverUnavailable' : 'notAuthorized';
      if (!connection.isClosed) {
        connection.close(new MqttError(reason, message));
      }
    });
  }

  /** Attaches the session and sends CONNACK. */
  async open({ clientId, cleanStart, will, properties }: ConnectPacket): Promise<void> {
    const { id, connection } = this;
    const stored = will &&
      !this.#stateWill && {
        message: toStored(will, id),
        delayMs: (will.properties.willDelay ?? 0) * 1000,
      };
    this.memory.take(heapBytes.connection + (this.#stateWill?.payload.length ?? 0));
    this.#attaching = this.context.router.sessions.attach(this.actor, {
      client: id,
      from: connection.from,
      cleanStart,
      expiryMs: this.#expirySeconds * 1000,
      isGeneratedId: clientId === '',
      ...(stored && { will: stored }),
      holdings: () => ({
        token: this.actor.token?.id,
        filters: this.facts.filters,
        will: this.#willTopic,
      }),
      onEnded: (why, by) => this.#onSessionEnded(why, by),
    });
    this.session = await this.#attaching;
    if (connection.isClosed) {
      return;
    }
    if (!cleanStart) {
      this.outbox.avoidEarlierIds();
    }
    if (this.session.isPersistent) {
      await this.#restore();
    }
    connection.accept(this.#keepAliveSeconds, this.session.isPresent, {
      sessionExpiry:
        (properties.sessionExpiry ?? 0) > this.#expirySeconds ? this.#expirySeconds : undefined,
      topicAliasMaximum: mqttLimits.topicAliasMax,
      receiveMaximum: mqttLimits.receiveMaximum,
      maximumPacketSize: mqttLimits.packetBytesMax,
      assignedClientId: clientId === '' ? id : undefined,
    });
    if (!connection.isClosed) {
      this.#subscriptions?.start();
    }
  }

  get facts(): ConnectionFacts {
    const { connection, counts, connectedAt } = this;
    const { received, sent, dropped, problems } = counts;
    return {
      client: this.id,
      user: this.actor.user,
      from: connection.from,
      protocol: protocolNames[connection.version!],
      transport: connection.peer.transport,
      connectedAt,
      keepAliveSeconds: this.#keepAliveSeconds,
      persistent: this.#expirySeconds > 0,
      will: this.#willTopic,
      filters: [...(this.#subscriptions?.active ?? [])].map(([filter, { qos }]) => ({
        filter,
        qos,
      })),
      inFlight: this.outbox.inFlight,
      waiting: this.#subscriptions?.subscriber.waiting ?? 0,
      ...(this.incoming?.waitingForQuota && { waitingForQuota: this.incoming.waitingForQuota }),
      received,
      sent,
      dropped,
      problems,
    };
  }

  onPacket(reader: PacketReader): void {
    this.#handle(decodePacket(reader, this.connection.version!));
  }

  onBuffered(bytes: number): void {
    const counted = bytes > freeInputBytes ? bytes : 0;
    if (counted === this.#inputBytes) {
      return;
    }
    this.#input.take(counted - this.#inputBytes);
    this.#inputBytes = counted;
  }

  onDrain(): void {
    this.outbox.pumpSoon();
  }

  onClose(error: MqttError | undefined): void {
    this.#limitRetries(error);
    const logFailure = (err: unknown) =>
      this.context.log.error({ err }, 'an MQTT session was not detached');
    this.#ending.resolve(this.#end().catch(logFailure));
    this.#host.onClientClosed(this, error);
  }

  get #filters(): ClientSubscriptions {
    this.#subscriptions ??= new ClientSubscriptions(this, this.#host.live);
    return this.#subscriptions;
  }

  /**
   * Resumes the filters of a persistent session. Refuses the client if their partitions do not
   * respond in time.
   */
  async #restore(): Promise<void> {
    const refuse = () => this.connection.close(new BrokerError('partition_unavailable'));
    const timer = setTimeout(refuse, mqttLimits.restoreMs);
    await this.#filters.restore().finally(() => clearTimeout(timer));
  }

  #checkWill(will: ApplicationMessage): void {
    toStored(will, this.id);
    const detail = `The will cannot be published to ${will.topic.slice(0, 300)}.`;
    if (!isAddress(addressOfName(will.topic))) {
      throw new BrokerError('invalid_address', { detail });
    }
    if (this.context.router.mqttTopics.mayPublish(this.actor, will.topic)) {
      return;
    }
    throw new BrokerError('forbidden', {
      detail: `${this.actor.user} may not publish the will to ${will.topic}.`,
    });
  }

  #handle(packet: ClientPacket): void {
    const { connection } = this;
    switch (packet.type) {
      case 'publish':
      case 'pubrel':
        this.incoming ??= new IncomingPublishes(this, this.#host.live.bridges);
        if (packet.type === 'publish') {
          this.incoming.onPublish(packet);
        } else {
          this.incoming.onRelease(packet.packetId);
        }
        break;
      case 'subscribe':
        this.#changeFilters(() =>
          this.#filters.subscribe(this.#isBridge ? withBridgeOptions(packet) : packet),
        );
        break;
      case 'unsubscribe':
        this.#changeFilters(() => this.#unsubscribe(packet));
        break;
      case 'pingreq':
        connection.reply(pingResponse);
        break;
      case 'disconnect':
        this.#onDisconnect(packet);
        break;
      default:
        this.outbox.onAck(packet);
    }
  }

  /**
   * Runs `change` once the client's earlier publishes are stored, so that a new filter finds them
   * retained.
   */
  #changeFilters(change: () => Promise<void>): void {
    const run = async () => {
      await this.incoming?.allResponded;
      if (!this.connection.isClosed) {
        await change();
      }
    };
    // Later publishes wait, so that the new filters apply to them.
    this.connection.deferUntil(run());
  }

  /**
   * Ends filters after the client has got the messages that it has published to them, as with
   * Mosquitto.
   */
  async #unsubscribe(packet: UnsubscribePacket): Promise<void> {
    const live = this.incoming
      ? packet.filters.filter((filter) => this.#filters.active.has(filter))
      : [];
    if (live.length > 0) {
      await withinTime(systemAfter, mqttLimits.ownMessagesMs, this.#host.live.reader.catchUp(live));
    }
    if (!this.connection.isClosed) {
      await this.#filters.unsubscribe(packet);
    }
  }

  #onDisconnect({ reasonCode, properties: { sessionExpiry } }: DisconnectPacket): void {
    if (!disconnectCodes.includes(reasonCode)) {
      // The packet counts as a broken connection. It gets no response, because its sender has
      // stopped reading (§3.14.4).
      this.counts.recordProblem(`DISCONNECT has the invalid reason code ${reasonCode}.`);
      this.connection.close();
      return;
    }
    if (sessionExpiry && this.#expirySeconds === 0) {
      throw protocolError('DISCONNECT cannot keep a session that CONNECT did not ask to keep.');
    }
    this.#expirySeconds = sessionExpiry ?? this.#expirySeconds;
    if (reasonCode === reasonCodes.success) {
      this.#willTopic = undefined;
    }
    this.connection.close();
  }

  #onSessionEnded(why: SessionEndReason, by: string): void {
    if (why === 'takenOver') {
      this.#host.takeOver(this, by, handOverMs);
    } else if (why === 'removed') {
      this.connection.close(new MqttError('administrativeAction', 'The session was removed.'));
    } else if (why === 'revived') {
      this.connection.close(revivedError());
    } else {
      this.connection.close(
        new MqttError(
          'serverUnavailable',
          'This node lost contact with its cluster. Connect again.',
        ),
      );
    }
  }

  /**
   * Ends the retries of a closed connection's publishes. A late retry could overtake the client's
   * next connection.
   */
  #limitRetries(error: MqttError | undefined): void {
    const { incoming } = this;
    if (incoming === undefined) {
      return;
    }
    // A client with a persistent session sends its unacknowledged messages again.
    const retryMs = this.session.isPersistent ? lastWritesMs : mqttLimits.afterCloseMs;
    if (error?.reason === 'sessionTakenOver') {
      incoming.giveUp();
    } else {
      void withinTime(systemAfter, retryMs, incoming.allResponded).then(() => incoming.giveUp());
    }
  }

  async #end(): Promise<void> {
    const { incoming } = this;
    const sendWill = this.#willTopic !== undefined && this.connection.isAccepted;
    this.login.close();
    if (sendWill && this.#stateWill) {
      this.#host.live.bridges.report(this.actor, this.id, this.#stateWill);
    }
    const session = await this.#attaching?.catch(() => undefined);
    // The will must not overtake the client's last messages.
    const lastWrites = Promise.all([
      this.#subscriptions?.stop(),
      sendWill && incoming?.allResponded,
    ]);
    await withinTime(systemAfter, lastWritesMs, lastWrites);
    if (sendWill) {
      incoming?.giveUp();
    }
    for (const holding of [this.memory, this.queued, this.#input]) {
      holding[Symbol.dispose]();
    }
    await session?.detach({ sendWill, expiryMs: this.#expirySeconds * 1000 });
  }
}

/**
 * Gives the filters of an MQTT 3 bridge the options that an MQTT 5 bridge would ask for. They
 * prevent loops.
 */
function withBridgeOptions(packet: SubscribePacket): SubscribePacket {
  return {
    ...packet,
    filters: packet.filters.map((request) => ({
      ...request,
      noLocal: true,
      retainAsPublished: true,
    })),
  };
}
