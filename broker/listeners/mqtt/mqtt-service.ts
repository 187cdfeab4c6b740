import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClientSymptom, takeoversMin } from '../../../proto/shared/diagnosis/client-causes.ts';
import { formatAge } from '../../../proto/shared/diagnosis/format-text.ts';
import { KeyedRateLimiter, networkOf } from '../../auth/keyed-rate-limiter.ts';
import type { ConnectionFacts, LocalConnections } from '../../router/mqtt/client-types.ts';
import { systemAfter, withinTime } from '../../runtime/time/clock.ts';
import { type ClientHost, ConnectedClient } from './client.ts';
import { MqttConnection, type RemoteEnd } from './connection.ts';
import { LiveDelivery } from './live-delivery.ts';
import { logIn } from './log-in.ts';
import type { MqttContext } from './mqtt-context.ts';
import { mqttLimits } from './mqtt-limits.ts';
import { decodeConnect } from './packets/decode.ts';
import { type ConnectPacket, MqttError } from './packets/packet.ts';
import { recordLogin, recordRefusal } from './report-logins.ts';

const timeoutCheckMs = 500;
const systemMessagesMs = 10_000;
const sharedCleanupMs = 5_000;
/**
 * The longest that a new connection waits for the last packets of the connection that it replaces.
 */
const lastPacketsMs = 2_000;
/**
 * The limit on log lines about the clients of one network. Without it a stranger could fill the
 * disk.
 */
const problemLines = { atOnce: 20, recoveryMs: 3_000, detail: '' };

/** Slows down devices that share a client id: each further takeover delays CONNACK by `stepMs`. */
const damping = { stepMs: 500, delayMsMax: 5_000 };

/** The map key of a client. User names contain no slash, so the key is unambiguous. */
const keyOf = (user: string, client: string): string => `${user}/${client}`;

/** Admits and tracks the MQTT clients of a node. All its MQTT listeners share one instance. */
export class MqttService implements ClientHost, LocalConnections {
  readonly context: MqttContext;
  readonly live: LiveDelivery;
  readonly #stopping = new AbortController();
  readonly stopping: AbortSignal = this.#stopping.signal;
  readonly #connections = new Set<MqttConnection>();
  /** The clients by user and id, until their sessions are detached. */
  readonly #clients = new Map<string, ConnectedClient>();
  /** The subscribers whose acks were overdue at the latest check. */
  #notAcking: ConnectedClient[] = [];
  /** The date at which `#notAcking` was filled. */
  #checkedAt = 0;
  readonly #problemLines: KeyedRateLimiter;
  readonly #timers: readonly NodeJS.Timeout[];
  #closing: Promise<void> | undefined;

  constructor(context: MqttContext) {
    this.context = context;
    this.live = new LiveDelivery(context);
    this.#problemLines = new KeyedRateLimiter({ now: context.steady }, problemLines);
    context.router.clients.local = this;
    const unsubscribe = context.router.contact.onCutOff(() => this.#disconnectOnCutOff());
    this.stopping.addEventListener('abort', unsubscribe);
    this.#timers = [
      // After a pause of the process, timers run before input is read. The check waits for the
      // pings that have arrived.
      setInterval(
        () => setImmediate((now) => this.#checkTimeouts(now), context.steady()),
        timeoutCheckMs,
      ),
      setInterval(() => this.live.publishSystemMessages(), systemMessagesMs),
      setInterval(() => context.router.shareGroupLifecycle.check(), sharedCleanupMs),
    ].map((timer) => timer.unref());
  }

  /** Begins to serve a new socket. */
  accept(socket: Duplex, peer: RemoteEnd): MqttConnection {
    const connection: MqttConnection = new MqttConnection(socket, peer, this.context, {
      onPacket: (packet) => connection.holdUntil(this.#admit(connection, decodeConnect(packet))),
      onClose: (error) => this.#forget(connection, error),
    });
    this.#connections.add(connection);
    if (this.#closing !== undefined) {
      connection.close();
    }
    return connection;
  }

  *list(): Iterable<ConnectionFacts> {
    for (const client of this.#clients.values()) {
      if (!client.connection.isClosed) {
        yield client.facts;
      }
    }
  }

  get(user: string, id: string): ConnectionFacts | undefined {
    return this.#connected(user, id)?.facts;
  }

  notAcking(): ClientSymptom[] {
    return this.#notAcking.map(({ actor, id, outbox, ackStallDetector }) => ({
      cause: 'subscriber_not_acking',
      user: actor.user,
      client: id,
      count: outbox.inFlight,
      ageMs: ackStallDetector.overdueMs,
      since: this.#checkedAt - ackStallDetector.overdueMs,
      problem: `It is connected, but has sent no ack for ${formatAge(ackStallDetector.overdueMs)}.`,
    }));
  }

  disconnect(user: string, id: string): boolean {
    const client = this.#connected(user, id);
    client?.connection.close(
      new MqttError('administrativeAction', 'An operator disconnected the client.'),
    );
    return client !== undefined;
  }

  takeOver({ connection, actor, id }: ConnectedClient, by: string, waitMs: number): void {
    connection.finishInput(waitMs, () => {
      this.context.counts.takeovers += 1;
      connection.onceClientCloses(() => {
        const problem = `The devices at ${connection.from} and ${by} use the same client id, and replace each other.`;
        this.context.router.sessions.devices.takeovers.record(actor.user, id, problem);
      });
      connection.close(
        new MqttError('sessionTakenOver', `A connection from ${by} uses the same client id.`),
      );
    });
  }

  onClientClosed(client: ConnectedClient, error: MqttError | undefined): void {
    this.context.counts.connections -= 1;
    this.context.router.quotas.removeConnection(client.actor.user);
    this.#forget(client.connection, error);
    if (error?.reason === 'keepAliveTimeout') {
      const { keepAlives } = this.context.router.sessions.devices;
      keepAlives.record(client.actor.user, client.id, error.message);
    }
    void client.ended.then(() => this.#clients.delete(keyOf(client.actor.user, client.id)));
  }

  logProblem({ peer, from, label }: MqttConnection, problem: string): void {
    const network = networkOf(peer.ip);
    if (this.#problemLines.waitMs(network) > 0) {
      return;
    }
    this.#problemLines.count(network);
    this.context.log.info({ ...label, from, problem }, 'problem with an MQTT client');
  }

  /**
   * Stops reading, acknowledges the publishes that have arrived, and disconnects all clients.
   * Idempotent.
   */
  close(deadlineMs: number): Promise<void> {
    this.#stopping.abort();
    this.#closing ??= this.#close(deadlineMs);
    return this.#closing;
  }

  async #close(deadlineMs: number): Promise<void> {
    for (const timer of this.#timers) {
      clearInterval(timer);
    }
    const forever = new Promise(() => {});
    for (const connection of this.#connections) {
      connection.holdUntil(forever);
    }
    const responded = Array.from(this.#clients.values(), ({ incoming }) => incoming?.allResponded);
    await withinTime(systemAfter, deadlineMs / 4, Promise.all(responded));
    const stopping = new MqttError('serverShuttingDown', 'The node is stopping.');
    for (const connection of this.#connections) {
      connection.close(stopping);
    }
    await withinTime(
      systemAfter,
      deadlineMs / 2,
      Promise.all(Array.from(this.#clients.values(), ({ ended }) => ended)),
    );
    this.live.reader.close();
  }

  /**
   * Disconnects all clients of a cut-off node. They would get nothing here, and have no other
   * reason to try another node.
   */
  #disconnectOnCutOff(): void {
    const cutOff = new MqttError(
      'serverUnavailable',
      'The node is cut off from its cluster. Use another node.',
    );
    for (const connection of this.#connections) {
      connection.close(cutOff);
    }
  }

  async #admit(connection: MqttConnection, connect: ConnectPacket): Promise<void> {
    connection.version = connect.version;
    connection.packetBytesMax = connect.properties.maximumPacketSize ?? connection.packetBytesMax;
    // The user name is not logged before the log-in, because people sometimes type their password
    // there.
    connection.label = { client: connect.clientId.slice(0, mqttLimits.clientIdBytesMax) };
    this.#checkConnect(connect);
    this.context.router.contact.mustBeInContact();

    const attempt = { context: this.context, connection, connect };
    const login = await logIn(this.context, connection, connect).catch((error) => {
      recordRefusal(attempt, error);
      throw error;
    });

    try {
      await login.waitForTurn('connect', () => connection.isAbandoned);
      const client = new ConnectedClient(this, connection, login, connect);
      const key = keyOf(login.user, client.id);
      await this.#dampTakeovers(client);
      // A client that gave up waiting must not take over from its own next attempt.
      for (
        let old = this.#clients.get(key);
        old && !connection.isAbandoned;
        old = this.#clients.get(key)
      ) {
        this.context.router.sessions.mustYieldTo(client.actor, client.id);
        this.takeOver(old, connection.from, lastPacketsMs);
        await old.ended;
      }
      if (connection.isAbandoned) {
        return;
      }
      this.context.router.quotas.addConnection(login.user);
      this.#clients.set(key, client);
      this.context.counts.connections += 1;
      connection.handler = client;
      const audit = {
        audit: 'logIn',
        on: login.user,
        token: client.actor.token?.name,
        client: client.id,
        from: connection.from,
        status: 201,
      };
      // Anonymous strangers must not be able to fill the log.
      const mayBeStranger =
        this.context.admitsUnknownUsers && login.user === this.context.anonymousUser;
      const isNamed = connection.peer.certifiedUser || (connect.password?.length && !mayBeStranger);
      this.context.log[isNamed ? 'info' : 'debug'](audit, 'audit');
      await client.open(connect);
      recordLogin(attempt, login.user);
    } catch (error) {
      recordRefusal(attempt, error, login.user);
      connection.close(error);
    } finally {
      if (!connection.isAccepted) {
        connection.close();
      }
      if (connection.isClosed) {
        login.close();
      }
    }
  }

  #checkConnect({ version, clientId, cleanStart, properties }: ConnectPacket): void {
    const { clientIdBytesMax, nodeConnectionsMax } = mqttLimits;
    if (properties.authenticationMethod !== undefined) {
      throw new MqttError(
        'badAuthenticationMethod',
        'Extended authentication is not supported. Use a password or a token.',
      );
    }
    if (clientId === '' && (version === 3 || (version === 4 && !cleanStart))) {
      throw new MqttError('clientIdentifierNotValid', 'This connection needs a client id.');
    }
    if (Buffer.byteLength(clientId) > clientIdBytesMax) {
      throw new MqttError(
        'clientIdentifierNotValid',
        `A client id may have ${clientIdBytesMax} bytes.`,
      );
    }
    if (this.#connections.size > nodeConnectionsMax) {
      throw new MqttError(
        'quotaExceeded',
        `A node takes ${nodeConnectionsMax} MQTT connections. Use another node.`,
      );
    }
  }

  async #dampTakeovers({ actor, id, counts }: ConnectedClient): Promise<void> {
    const takeovers = this.context.router.sessions.devices.takeovers.get(actor.user, id);
    if (takeovers === undefined || takeovers.count < takeoversMin) {
      return;
    }

    counts.recordProblem(takeovers.problem);
    const delayMs = (takeovers.count - takeoversMin + 1) * damping.stepMs;
    await sleep(Math.min(delayMs, damping.delayMsMax), undefined, { ref: false });
  }

  #connected(user: string, id: string): ConnectedClient | undefined {
    const client = this.#clients.get(keyOf(user, id));
    return client?.connection.isClosed ? undefined : client;
  }

  #forget(connection: MqttConnection, error: MqttError | undefined): void {
    this.#connections.delete(connection);
    if (error === undefined || this.#closing !== undefined) {
      return;
    }
    const { closed } = this.context.counts;
    closed[error.reason] = (closed[error.reason] ?? 0) + 1;
    this.logProblem(connection, `Disconnected: ${error.message}`);
  }

  #checkTimeouts(now: number): void {
    for (const connection of this.#connections) {
      connection.checkTimeouts(now);
    }
    const date = this.context.now();
    // The check ends a log-in whose token has expired.
    for (const { actor, login } of this.#clients.values()) {
      if (actor.expiresAt <= date) {
        login.isValid();
      }
    }
    this.#checkSymptoms(now);
  }

  #checkSymptoms(now: number): void {
    this.#notAcking = [];
    this.#checkedAt = this.context.now();
    for (const client of this.#clients.values()) {
      const { ackStallDetector, outbox, connection } = client;
      ackStallDetector.check(now, outbox, connection);
      if (ackStallDetector.overdueMs > 0) {
        this.#notAcking.push(client);
      }
    }

    for (const symptoms of this.context.router.sessions.devices.all) {
      symptoms.sweep();
    }
  }
}
