import {
  hasExpired,
  type MqttSessionRecord,
  owesWill,
} from '../../core/mqtt/mqtt-session-record.ts';
import { ignoreRefusal } from '../topics/retry-temporary-errors.ts';
import type { DisconnectOptions, SessionCatalogWriter } from './session-catalog-writer.ts';

const sweepMs = 500;
/** A node's clients count as disconnected when the node has not been registered for this long. */
export const nodeGoneMs = 10_000;
/** The most sessions that are being cleaned up at a time. */
const busyMax = 5_000;

/** Ends the connections of dead processes, publishes delayed wills and removes expired sessions. */
export class SessionSweeper {
  readonly #log: SessionCatalogWriter;
  readonly #isInUse: (record: MqttSessionRecord) => boolean;
  readonly #busy = new Set<number>();
  /**
   * Node name → when that node was first seen missing from the cluster while it had MQTT clients,
   * in monotonic ms.
   */
  readonly #missingSince = new Map<string, number>();
  #sweepAt = 0;

  /**
   * Creates the periodic cleanup of MQTT sessions. `isInUse` returns whether a connection of this
   * process holds a session, or is just connecting or disconnecting.
   */
  constructor(log: SessionCatalogWriter, isInUse: (record: MqttSessionRecord) => boolean) {
    this.#log = log;
    this.#isInUse = isInUse;
  }

  tick(): void {
    const { steadyNow, earliest, membership, catalog } = this.#log.runtime;
    // Without the coordinator the list of nodes is stale. After its return, each node gets time to
    // register again.
    const canJudge = catalog.isServing && membership.isReachable;
    for (const node of this.#missingSince.keys()) {
      if (!canJudge || membership.nodes.has(node)) {
        this.#missingSince.delete(node);
      }
    }
    if (steadyNow < this.#sweepAt) {
      return;
    }
    this.#sweepAt = steadyNow + sweepMs;
    for (const record of this.#log.catalog.clients.values()) {
      if (record.isConnected) {
        this.#checkConnection(record);
      } else if (catalog.isServing) {
        this.#checkAbsent(record, earliest);
      }
    }
  }

  #checkAbsent(record: MqttSessionRecord, earliest: number): void {
    // A will without a delay is due at once, whatever the clocks say.
    const now = Math.max(earliest, record.changedAt);
    const expiryMs = this.#log.expiryMsMax;
    // A device may have reconnected while its user was being deleted.
    if (this.#log.catalog.user(record.user)?.deleted) {
      this.#detach(record, { setsExpiry: true, expiryMs: 0, dropsWill: true });
    } else if (owesWill(record, now) || hasExpired(record, now)) {
      this.#detach(record, {});
    } else if (record.expiryMs > expiryMs) {
      this.#detach(record, { setsExpiry: true, expiryMs });
    }
  }

  #checkConnection(record: MqttSessionRecord): void {
    const { name, membership } = this.#log.runtime;
    if (record.process !== membership.process) {
      if (record.node === name || membership.isAlone || this.#isGone(record.node)) {
        this.#detach(record, {});
      }
    } else if (!this.#isInUse(record)) {
      // The entry was committed after its CONNECT had been refused.
      this.#detach(record, { dropsWill: true });
    }
  }

  #isGone(node: string): boolean {
    const { runtime } = this.#log;
    if (runtime.membership.nodes.has(node)) {
      return false;
    }
    const since = this.#missingSince.getOrInsert(node, runtime.steadyNow);
    return runtime.steadyNow - since >= nodeGoneMs;
  }

  #detach(record: MqttSessionRecord, ending: DisconnectOptions): void {
    if (this.#busy.size >= busyMax || this.#busy.has(record.id) || this.#isInUse(record)) {
      return;
    }
    this.#busy.add(record.id);
    const detached = this.#log.detach(record, ending).catch(ignoreRefusal);
    detached.finally(() => this.#busy.delete(record.id));
  }
}
