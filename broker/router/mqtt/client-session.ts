import { isDeepStrictEqual } from 'node:util';
import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { sessionFilterBytes } from '../../core/memory/catalog-heap-estimate.ts';
import type { BudgetReservation } from '../../core/memory/memory-budget.ts';
import {
  changedFilters,
  filterOf,
  type MqttSessionRecord,
  type SessionFilter,
} from '../../core/mqtt/mqtt-session-record.ts';
import { type After, withinTime } from '../../runtime/time/clock.ts';
import { ignoreRefusal, retryWhileTemporary } from '../topics/retry-temporary-errors.ts';
import type { PartitionInboxClient } from './partition-inbox-client.ts';
import { type SessionCatalogWriter, sessionLimitError } from './session-catalog-writer.ts';
import { SessionInbox } from './session-inbox.ts';

export type { SessionFilter };

/**
 * Why the broker ends a connection: a newer one has its id, its session was removed, its node
 * counted as dead, or a partition of its session was revived.
 */
export type SessionEndReason = 'takenOver' | 'removed' | 'detached' | 'revived';

/**
 * Closes a client's connection. `by` is the address of the connection that took over, if it is
 * known.
 */
export type OnEnded = (why: SessionEndReason, by: string) => void;

/** Takes a filter that a limit keeps out of a session. */
type OnRefused = (filter: string, error: unknown) => void;

/** The parts of a node that all its sessions share. */
export interface SessionHost {
  readonly log: SessionCatalogWriter;
  /** The handles for reading and acking the stored messages of MQTT sessions, by partition. */
  readonly ports: ReadonlyMap<number, PartitionInboxClient>;
  /** Stops tracking an MQTT connection on this node, after its disconnect has been recorded. */
  forget(session: ClientSession): void;
}

/** The longest that a closing MQTT connection waits for its disconnect to be recorded. */
const detachMs = 2_000;
/**
 * How long a resumed session's first PUBREL waits for the partitions that its message did not go
 * to.
 */
const leftOpenMs = 1_000;

/** An MQTT session, as one connection to this node uses it. */
export class ClientSession {
  /** The session's key: `user/client`. */
  readonly name: string;
  /**
   * The MQTT session's id in the catalog. 0 for a clean session without a will, which is not
   * stored.
   */
  readonly id: number;
  readonly epoch: number;
  readonly attachedAt: number;
  /** MQTT's Session Present flag: the connection resumes an earlier session. */
  readonly isPresent: boolean;
  /** The session keeps its subscriptions, messages and packet ids in the replicated log. */
  readonly isPersistent: boolean;
  /** Called when one more partition starts to store messages for this MQTT session. */
  onNewInbox: (() => void) | undefined;
  readonly #host: SessionHost;
  #record: MqttSessionRecord | undefined;
  #onEnded: OnEnded | undefined;
  #inboxes: Map<number, SessionInbox> | undefined;
  #subscribing: Promise<unknown> | undefined;
  #leftOpen: Promise<ReadonlyMap<number, Set<number>>> | undefined;
  #isDetached = false;

  constructor(
    host: SessionHost,
    name: string,
    record: MqttSessionRecord | undefined,
    onEnded: OnEnded,
  ) {
    this.name = name;
    this.id = record?.id ?? 0;
    this.epoch = record?.epoch ?? 0;
    this.attachedAt = host.log.runtime.now;
    this.isPresent = this.id !== this.epoch;
    this.isPersistent = this.isPresent || (record?.expiryMs ?? 0) > 0;
    this.#host = host;
    this.#record = record;
    this.#onEnded = onEnded;
  }

  get filters(): readonly SessionFilter[] {
    return this.#record?.filters ?? [];
  }

  /**
   * The MQTT session's queues of unacknowledged messages, one in each partition that may hold some.
   */
  get inboxes(): SessionInbox[] {
    return (this.#record?.partitions ?? []).map((partition) => this.#inboxIn(partition));
  }

  /** The node's timers, its monotonic time, and the latest date that has certainly passed. */
  get clock(): { readonly earliest: number; readonly steadyNow: number; readonly after: After } {
    return this.#host.log.runtime;
  }

  /**
   * Changes the subscriptions of a persistent session, and waits until they apply. A filter over a
   * limit is left out and passed to `onRefused`. Without that function, the call rejects with
   * `limit_reached`.
   */
  async subscribe(
    added: readonly SessionFilter[],
    removed: readonly string[],
    onRefused?: OnRefused,
  ): Promise<void> {
    if (!this.isPersistent) {
      return;
    }
    const change = () =>
      this.retrying(() => this.#changeFilters(added.map(filterOf), [...removed], onRefused));
    this.#subscribing = this.#subscribing?.then(change, change) ?? change();
    await this.#subscribing;
    await this.applyFilters();
  }

  /** Waits until all partitions of the session use its current subscriptions. */
  async applyFilters(): Promise<void> {
    const { partitions = [], version = 0 } = this.#record ?? {};
    await this.retrying(() => {
      const { ports } = this.#host;
      return Promise.all(
        partitions.map((partition) => ports.get(partition)!.applyCatalog(version)),
      );
    });
  }

  /**
   * Forgets an incoming QoS 2 packet id, at PUBREL. Without the partition of its message, all
   * partitions are notified.
   */
  async release(packetId: number, partition?: number): Promise<void> {
    if (!this.isPersistent) {
      return;
    }
    this.#leftOpen ??= this.#findLeftOpen();
    const leftOpen = await this.#leftOpen;
    const isThere = (one: number) =>
      leftOpen.get(one)?.delete(packetId) || partition === undefined || one === partition;
    const partitions = [...this.#host.ports.keys()].filter(isThere);
    await Promise.all(partitions.map((one) => this.#inboxIn(one).record({ released: [packetId] })));
  }

  /**
   * Records an MQTT disconnect, with or without sending the will. If that is slow, it continues in
   * the background.
   */
  async detach({
    sendWill,
    expiryMs,
  }: {
    sendWill: boolean;
    expiryMs?: number | undefined;
  }): Promise<void> {
    if (this.#isDetached) {
      return;
    }
    this.#isDetached = true;
    this.#onEnded = undefined;
    if (this.id === 0) {
      return this.#host.forget(this);
    }
    const { log } = this.#host;
    const ending = {
      dropsWill: !sendWill,
      setsExpiry: expiryMs !== undefined,
      expiryMs: expiryMs ?? 0,
    };
    const record = () => log.detach(this, ending);
    const recorded = retryWhileTemporary(log.runtime, () => true, record).finally(() =>
      this.#host.forget(this),
    );
    await withinTime(log.runtime.after, detachMs, (resolve) =>
      recorded.catch(ignoreRefusal).then(resolve),
    );
  }

  /**
   * Asks the MQTT listener, once, to close this connection. `by` is the address of a client that
   * took over.
   */
  end(why: SessionEndReason, by = ''): void {
    const onEnded = this.#onEnded;
    this.#onEnded = undefined;
    onEnded?.(why, by);
  }

  /**
   * Reloads the MQTT session from the catalog. If this connection no longer owns it, closes it and
   * returns false.
   */
  refresh(): boolean {
    const { state, highWatermark } = this.#host.log.runtime.catalog.log;
    // The catalog is empty while a snapshot replaces it.
    if (this.#record === undefined || highWatermark <= Math.max(this.epoch, this.#record.version)) {
      return true;
    }
    const record = state.clients.get(this.name);
    if (record?.epoch === this.epoch && record.isConnected) {
      const hasGrown = record.partitions.length > this.#record.partitions.length;
      this.#record = record;
      if (hasGrown) {
        this.onNewInbox?.();
      }
      return true;
    }
    if (record !== undefined && record.epoch > this.epoch) {
      this.end('takenOver', record.from);
    } else {
      this.end(record?.expiryMs ? 'detached' : 'removed');
    }
    return false;
  }

  /** Repeats `work` after temporary errors until the connection has ended. */
  retrying<T>(work: () => Promise<T>): Promise<T> {
    return retryWhileTemporary(this.#host.log.runtime, () => !this.#isDetached, work);
  }

  /**
   * Finds the incoming packet ids that earlier connections left open, by partition. A restarted
   * device may use one for a message to another partition, and its PUBREL must end both. Slow
   * partitions are added to the result later.
   */
  async #findLeftOpen(): Promise<ReadonlyMap<number, Set<number>>> {
    const found = new Map<number, Set<number>>();
    if (!this.isPresent) {
      return found;
    }
    const read = { session: this.id, epoch: this.epoch, from: 0, max: 0 };
    const asked = Array.from(this.#host.ports.values(), async ({ partition, reads }) => {
      const { incoming } = await this.retrying(() => reads.add(read));
      if (incoming.length > 0) {
        found.set(partition, new Set(incoming));
      }
    });
    await withinTime(this.clock.after, leftOpenMs, Promise.allSettled(asked));
    return found;
  }

  async #changeFilters(
    wanted: ReturnType<typeof filterOf>[],
    removed: string[],
    onRefused?: OnRefused,
  ): Promise<void> {
    let added = wanted;
    // The state machine ignores the entry if the version has changed or a limit was reached
    // meanwhile. The next round sees that.
    for (let round = 0; this.refresh(); round++) {
      using growth = this.#host.log.runtime.memory.definitions.hold(this.#record!.user, 0);
      added = added.filter(this.#admission(removed, growth, onRefused));
      if (isDeepStrictEqual(changedFilters(this.filters, added, removed), this.filters)) {
        return;
      }
      if (round > 1) {
        throw new BrokerError('catalog_unavailable');
      }
      const { id: session, epoch, version: ifVersion } = this.#record!;
      await this.#host.log.append({
        clientSubscribed: { session, epoch, ifVersion, added, removed },
      });
    }
    throw new BrokerError('stale_lease', { detail: 'The connection no longer has its session.' });
  }

  /**
   * Returns a test that checks one added filter after another against the limits, and takes its
   * memory.
   */
  #admission(
    removed: readonly string[],
    growth: BudgetReservation,
    onRefused?: OnRefused,
  ): (added: SessionFilter) => boolean {
    const { catalog } = this.#host.log;
    const { sessionFiltersMax, wildcardSessionsMax } = limits;
    const kept = new Map(changedFilters(this.filters, [], removed).map((one) => [one.filter, one]));
    return (added) => {
      const earlier = kept.get(added.filter);
      try {
        if (earlier === undefined && kept.size >= sessionFiltersMax) {
          const detail = `A persistent session has at most ${sessionFiltersMax} filters (sessionFiltersMax). Use wildcards.`;
          throw new BrokerError('limit_reached', { detail });
        }
        if (catalog.clients.exceedsWildcards(this.filters, [added], this.#record!.user)) {
          throw sessionLimitError(
            `The user's share of ${wildcardSessionsMax} sessions with a leading wildcard (wildcardSessionsMax) is used up.`,
          );
        }
        growth.take(
          Math.max(
            0,
            sessionFilterBytes(catalog, added) -
              (earlier ? sessionFilterBytes(catalog, earlier) : 0),
          ),
        );
      } catch (error) {
        if (onRefused === undefined) {
          throw error;
        }
        onRefused(added.filter, error);
        return false;
      }
      kept.set(added.filter, added);
      return true;
    };
  }

  #inboxIn(partition: number): SessionInbox {
    this.#inboxes ??= new Map();
    return this.#inboxes.getOrInsertComputed(
      partition,
      () => new SessionInbox(this.#host.ports.get(partition)!, this),
    );
  }
}
