import type { IWill } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { InboxCounts } from '../../core/mqtt/inbox.ts';
import {
  clientName,
  type MqttSessionRecord,
  splitName,
} from '../../core/mqtt/mqtt-session-record.ts';
import { BatchedTask } from '../../runtime/batched-task.ts';
import type { NewMqttConnection } from '../../runtime/membership/peer-network-types.ts';
import { withinTime } from '../../runtime/time/clock.ts';
import type { CatalogService } from '../catalog-service.ts';
import { ignoreRefusal, retryWhileTemporary } from '../topics/retry-temporary-errors.ts';
import { ClientSession, type OnEnded, type SessionHost } from './client-session.ts';
import { DeviceProblemTracker } from './device-problem-tracker.ts';
import type { MqttMessage, MqttTopicService } from './mqtt-topic-service.ts';
import { PartitionInboxClient } from './partition-inbox-client.ts';
import { SessionCatalogWriter } from './session-catalog-writer.ts';
import { SessionRouteUpdater } from './session-route-updater.ts';
import { nodeGoneMs, SessionSweeper } from './session-sweeper.ts';
import {
  claimantOf,
  mayTakeOver,
  type SessionHoldings,
  type TopicPermissions,
} from './takeover-permissions.ts';

/** The session settings of a CONNECT packet. */
export interface SessionSettings {
  readonly client: string;
  /** The client's network address. */
  readonly from: string;
  readonly cleanStart: boolean;
  /** How long the session outlives the connection. */
  readonly expiryMs: number;
  /** The broker chose the client id, so no other connection has it. */
  readonly isGeneratedId?: boolean | undefined;
  readonly will?: { readonly message: MqttMessage; readonly delayMs: number } | undefined;
  /**
   * Reads the filters and the will of the open connection. Those of a clean session are stored
   * nowhere else.
   */
  readonly holdings?: () => SessionHoldings;
  readonly onEnded: OnEnded;
}

/**
 * How long a new MQTT connection waits for the previous connection with the same client id to
 * close.
 */
const takeOverMs = 1_000;
/**
 * How long an MQTT CONNECT waits to be recorded. It outlasts a leader election: many clients give
 * up when refused.
 */
const attachMs = 15_000;
const notCovered = {
  detail: 'This token does not cover the filters or the will of that client id. Use another id.',
};

/**
 * The MQTT sessions of this node's connections.
 * docs/internals/replication.md#how-mqtt-sessions-are-replicated explains how they work in a
 * cluster.
 */
export class ClientSessionRegistry implements SessionHost {
  readonly log: SessionCatalogWriter;
  readonly devices: DeviceProblemTracker;
  readonly #ports = new Map<number, PartitionInboxClient>();
  readonly #catalog: CatalogService;
  readonly #topics: TopicPermissions;
  readonly #sweeper: SessionSweeper;
  readonly #routes: SessionRouteUpdater;
  readonly #holdings = new WeakMap<ClientSession, SessionSettings['holdings']>();
  /**
   * This node's newest MQTT connection for each `user/client`, until its disconnect is recorded.
   */
  readonly #byName = new Map<string, ClientSession>();
  /**
   * This node's MQTT connections with a stored session, by epoch: the unique number of each
   * recorded connect.
   */
  readonly #byEpoch = new Map<number, ClientSession>();
  /**
   * The serial numbers of this node's MQTT connections whose CONNECT is being written to the
   * catalog.
   */
  readonly #attaching = new Set<number>();
  /**
   * MQTT connections that a newer one has replaced. Each promise resolves when the disconnect is
   * recorded.
   */
  readonly #leaving = new Map<ClientSession, PromiseWithResolvers<void>>();
  /** The epochs of the sessions that a clean start could not end at once. */
  readonly #discarding = new Set<number>();
  readonly #announcements = new BatchedTask<NewMqttConnection, boolean>((connections) =>
    this.#announce(connections),
  );
  #serial = 0;
  /**
   * The catalog offset at which this node last checked whether its MQTT connections still own their
   * sessions.
   */
  #compared = -1;

  constructor(
    catalog: CatalogService,
    topics: Pick<MqttTopicService, 'publish' | 'routesOf'> & TopicPermissions,
  ) {
    const { runtime } = catalog;
    this.#catalog = catalog;
    this.#topics = topics;
    this.log = new SessionCatalogWriter(runtime, topics);
    this.devices = new DeviceProblemTracker(catalog);
    this.#routes = new SessionRouteUpdater(this.log, topics);
    this.#sweeper = new SessionSweeper(this.log, ({ epoch, process, serial }) => {
      return (
        this.#byEpoch.has(epoch) ||
        (process === runtime.membership.process && this.#attaching.has(serial))
      );
    });
  }

  /** The port of each partition. A revived partition gets a new one. */
  get ports(): ReadonlyMap<number, PartitionInboxClient> {
    const { runtime, ports } = this.#catalog;
    for (const port of ports.all) {
      const known = this.#ports.get(port.partition);
      if (known === undefined || known.isOutdated) {
        this.#ports.set(port.partition, new PartitionInboxClient(port, runtime));
      }
    }
    return this.#ports;
  }

  /**
   * Begins or resumes a session. An earlier connection with this id is closed first, on any node,
   * and its will is published if due. The caller must `detach` the result. Rejects with
   * `BrokerError`.
   */
  async attach(actor: Actor, attachment: SessionSettings): Promise<ClientSession> {
    this.#catalog.mustServe();
    const { now: at, membership } = this.log.runtime;
    const { client, from, isGeneratedId, onEnded } = attachment;
    const name = clientName(actor.user, client);
    this.mustYieldTo(actor, client);
    const previous = this.#byName.get(name);
    if (previous !== undefined) {
      await this.#close(previous, from);
    }
    if (!membership.isAlone && !isGeneratedId) {
      const announcement = { name, from, at, claimant: claimantOf(actor, client) };
      if (!(await this.#announcements.add(announcement, name.length))) {
        throw new BrokerError('forbidden', notCovered);
      }
      // The announcement has also brought this node's catalog up to date.
      this.mustYieldTo(actor, client);
    }
    const serial = ++this.#serial;
    this.#attaching.add(serial);
    try {
      const session = new ClientSession(
        this,
        name,
        await this.#record(actor, attachment, serial),
        onEnded,
      );
      this.#holdings.set(session, attachment.holdings);
      return this.#add(session, from);
    } finally {
      this.#attaching.delete(serial);
    }
  }

  /**
   * Throws `forbidden` if the actor is a token that may not take over this client's session, stored
   * or on this node.
   */
  mustYieldTo(actor: Actor, client: string): void {
    if (!this.#yields(clientName(actor.user, client), claimantOf(actor, client))) {
      throw new BrokerError('forbidden', notCovered);
    }
  }

  /**
   * Ends a session with its subscriptions and messages. Its connection is closed, and its will is
   * published.
   */
  async remove({ id }: MqttSessionRecord): Promise<void> {
    // The entry names one connection, and the client may reconnect meanwhile.
    for (
      let record = this.log.catalog.clientById(id);
      record;
      record = this.log.catalog.clientById(id)
    ) {
      await this.log.detach(record, { setsExpiry: true, expiryMs: 0 });
    }
    this.#refresh();
  }

  /**
   * The message counts of each session, summed over its partitions. Rejects if one of them is
   * unavailable.
   */
  async counts(records: readonly MqttSessionRecord[]): Promise<InboxCounts[]> {
    const sums = new Map(
      records.map(({ id }) => [id, { accepted: 0, waiting: 0, inFlight: 0, acked: 0, dropped: 0 }]),
    );
    const asked = this.#catalog.ports.all.map((port) => {
      const ids = records
        .filter(({ partitions }) => partitions.includes(port.partition))
        .map(({ id }) => id);
      return ids.length === 0 ? [] : port.query({ type: 'inboxCounts', ids });
    });
    for (const { id, counts } of (await Promise.all(asked)).flat()) {
      const sum = sums.get(id)!;
      for (const key of Object.keys(sum) as (keyof InboxCounts)[]) {
        sum[key] += counts[key];
      }
    }
    return records.map(({ id }) => sums.get(id)!);
  }

  /**
   * Closes this node's connections whose client ids have connected to another node. Returns the
   * positions of refused ones.
   */
  async takenOver(connections: readonly NewMqttConnection[]): Promise<number[]> {
    const refused: number[] = [];
    const closed = connections.map(({ name, from, at, claimant }, index) => {
      if (this.#byName.has(name) && !this.#yields(name, claimant)) {
        return refused.push(index);
      }

      const [user, client] = splitName(name);
      this.devices.recordLogin({ user, client, from, credential: claimant?.token?.id });

      const session = this.#byName.get(name);
      // A late announcement must not close a later connection. The margin allows for clocks that
      // differ.
      return session && session.attachedAt < at + takeOverMs / 2
        ? this.#close(session, from)
        : undefined;
    });
    // A refusal must arrive before the other node stops waiting.
    await withinTime(
      this.log.runtime.after,
      refused.length > 0 ? takeOverMs / 2 : takeOverMs,
      Promise.all(closed),
    );
    return refused;
  }

  forget(session: ClientSession): void {
    if (this.#byName.get(session.name) === session) {
      this.#byName.delete(session.name);
    }
    this.#byEpoch.delete(session.epoch);
    this.#leaving.get(session)?.resolve();
    this.#leaving.delete(session);
  }

  tick(): void {
    this.#refresh();
    this.#sweeper.tick();
    this.#routes.tick();
  }

  #yields(name: string, claimant: Actor | undefined): boolean {
    if (claimant === undefined) {
      return true;
    }
    const { catalog } = this.log;
    const session = this.#byName.get(name);
    const record = catalog.clients.get(name);
    const stored = record && { ...record, will: record.will?.name };
    const live = session && this.#holdings.get(session)?.();
    return [stored, live].every(
      (held) => held === undefined || mayTakeOver(catalog, this.#topics, claimant, held),
    );
  }

  /**
   * After a change of the stored MQTT sessions, closes this node's connections that no longer own
   * theirs.
   */
  #refresh(): void {
    const { state, highWatermark } = this.log.runtime.catalog.log;
    if (this.#compared === highWatermark - 1) {
      return;
    }
    const isUnchanged = state.clientChanges.since(this.#compared)?.length === 0;
    this.#compared = highWatermark - 1;
    if (!isUnchanged) {
      for (const session of this.#byEpoch.values()) {
        session.refresh();
      }
    }
  }

  #add(session: ClientSession, from: string): ClientSession {
    this.#byName.get(session.name)?.end('takenOver', from);
    this.#byName.set(session.name, session);
    if (session.epoch > 0) {
      this.#byEpoch.set(session.epoch, session);
    }
    return session;
  }

  /**
   * Closes an MQTT connection that the client at address `by` replaces. Waits briefly for its last
   * acks to be stored.
   */
  async #close(session: ClientSession, by: string): Promise<void> {
    const left = this.#leaving.getOrInsertComputed(session, () => Promise.withResolvers());
    session.end('takenOver', by);
    await withinTime(this.log.runtime.after, takeOverMs, left.promise);
  }

  /**
   * Asks the other nodes to close older MQTT connections with these client ids, and updates this
   * node's catalog. A node that is down causes a short delay, not an error. Returns for each
   * connection whether no node has refused it.
   */
  async #announce(connections: NewMqttConnection[]): Promise<boolean[]> {
    const { name, membership, catalogClient, after } = this.log.runtime;
    const others = [...membership.nodes.keys()].filter((node) => node !== name);
    const accepted = connections.map(() => true);
    const calls = others.map(async (node) => {
      // A node that is still starting responds with nothing.
      const refused = await membership.calls.ask(node, { type: 'takeOver', connections });
      for (const index of (refused ?? []) as number[]) {
        accepted[index] = false;
      }
    });
    await withinTime(after, takeOverMs, Promise.allSettled([...calls, catalogClient.catchUp()]));
    return accepted;
  }

  /**
   * Records an MQTT connect in the catalog, unless there is no session or will to store and none to
   * replace.
   */
  async #record(
    { user, token }: Actor,
    attachment: SessionSettings,
    serial: number,
  ): Promise<MqttSessionRecord | undefined> {
    const { runtime, catalog } = this.log;
    const { client, from, cleanStart, expiryMs, will } = attachment;
    const isStateless = expiryMs === 0 && will === undefined;
    const earlier = catalog.clients.get(clientName(user, client));
    if (isStateless && earlier === undefined) {
      return undefined;
    }
    const origin = { node: runtime.name, process: runtime.membership.process, serial, from };
    const stored = will && toWill(will, token?.id);
    const connection = {
      user,
      client,
      ...origin,
      token: token?.id ?? null,
      cleanStart,
      expiryMs,
      will: stored ?? null,
    };
    const wasRecorded = this.#watchRecording(clientName(user, client), origin);
    let attempts = 0;
    const attach = async () => {
      // A failed attempt may have been committed. A second record would have a new epoch, and so a
      // second will.
      if (attempts++ > 0) {
        await runtime.catalogClient.catchUp();
        if (wasRecorded()) {
          return this.log.sessionOf(connection, wasRecorded);
        }
      }
      return this.log.attach(connection, wasRecorded);
    };
    // A clean client is let in even while the catalog is unavailable.
    const isOptional = isStateless && cleanStart;
    const deadline = runtime.steadyNow + (isOptional ? takeOverMs : attachMs);
    const recorded = retryWhileTemporary(runtime, () => runtime.steadyNow < deadline, attach);
    return isOptional ? recorded.catch(() => this.#discardLater(earlier!)) : recorded;
  }

  /** Returns a test of whether a connect that begins now has entered the catalog. */
  #watchRecording(
    name: string,
    { process, serial }: Pick<MqttSessionRecord, 'process' | 'serial'>,
  ): () => boolean {
    const { runtime } = this.log;
    const offset = runtime.catalog.log.highWatermark - 1;
    const begunAt = runtime.steadyNow;
    return () => {
      const { clients, clientChanges } = this.log.catalog;
      const changes = clientChanges.since(offset);
      if (changes !== undefined) {
        return changes.some((one) => one.serial === serial && one.process === process);
      }
      // The changes are forgotten. A later record, or enough time for the sweeper, must then count
      // as a yes.
      return (clients.get(name)?.epoch ?? 0) > offset || runtime.steadyNow - begunAt >= nodeGoneMs;
    };
  }

  /**
   * Ends a session once the catalog is available again, unless a connection has resumed it by then.
   */
  #discardLater(record: MqttSessionRecord): undefined {
    if (this.#discarding.has(record.epoch)) {
      return;
    }
    this.#discarding.add(record.epoch);
    const discard = () => this.log.detach(record, { setsExpiry: true, expiryMs: 0 });
    const discarded = retryWhileTemporary(this.log.runtime, () => true, discard).catch(
      ignoreRefusal,
    );
    discarded.finally(() => this.#discarding.delete(record.epoch));
  }
}

function toWill({ message, delayMs }: NonNullable<SessionSettings['will']>, token = ''): IWill {
  const { contentType = '', headers = [], ttlMs = 0 } = message;
  return { ...message, contentType, headers: [...headers], ttlMs, delayMs, token };
}
