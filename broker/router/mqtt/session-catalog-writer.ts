import { limits } from '../../../proto/limits.ts';
import { Entry, type IEntry } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { storedActor } from '../../core/catalog/access/resource-access.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import { sessionBytes } from '../../core/memory/catalog-heap-estimate.ts';
import {
  clientName,
  type MqttSessionRecord,
  mqttSessionRecordOf,
} from '../../core/mqtt/mqtt-session-record.ts';
import { BatchedTask } from '../../runtime/batched-task.ts';
import type { NodeRuntime } from '../../runtime/node-runtime.ts';
import type { MqttTopicService } from './mqtt-topic-service.ts';

/**
 * Options for an MQTT disconnect: whether to discard the last will, and a new expiry for the
 * session.
 */
export type DisconnectOptions = Pick<
  NonNullable<IEntry['clientDetached']>,
  'dropsWill' | 'setsExpiry' | 'expiryMs'
>;

type Connect = NonNullable<IEntry['clientAttached']>;

/**
 * Timeout of one attempt to publish an MQTT will. It is far below the deduplication window, so
 * retries are safe.
 */
const willAttemptMs = 5_000;

/**
 * Records MQTT connects and disconnects in the catalog, and publishes last wills. Each call is safe
 * to retry.
 */
export class SessionCatalogWriter {
  readonly runtime: NodeRuntime;
  /**
   * The longest time for which the session of an absent client is kept. It is a setting of the
   * node.
   */
  expiryMsMax = Number.POSITIVE_INFINITY;
  readonly #topics: Pick<MqttTopicService, 'publish'>;
  readonly #entries = new BatchedTask<Uint8Array, undefined>(async (entries) => {
    await this.runtime.catalogClient.appendClientEntries(entries);
    return [];
  });

  constructor(runtime: NodeRuntime, topics: Pick<MqttTopicService, 'publish'>) {
    this.runtime = runtime;
    this.#topics = topics;
  }

  get catalog(): CatalogState {
    return this.runtime.catalog.log.state;
  }

  /**
   * Appends an MQTT session change to the catalog. Resolves when it is committed and applied on
   * this node.
   */
  append(entry: IEntry): Promise<void> {
    const bytes = Entry.encode(entry).finish();
    return this.#entries.add(bytes, bytes.length);
  }

  /**
   * Records an MQTT connect in the catalog. First publishes the will of the previous connection, if
   * it is due. `wasRecorded` says whether the catalog has had this connect, even if it has ended
   * since.
   */
  async attach(connection: Connect, wasRecorded: () => boolean): Promise<MqttSessionRecord> {
    const name = clientName(connection.user!, connection.client!);
    const known = this.catalog.clients.get(name);
    if (known === undefined && !this.catalog.clients.hasCapacityFor(connection.user!)) {
      throw sessionLimitError(
        `The user's share of ${limits.clientSessionsMax} MQTT sessions (clientSessionsMax) is used up.`,
      );
    }
    const before = known
      ? sessionBytes(this.catalog, { ...known, filters: [], partitions: [] })
      : 0;
    const growth = sessionBytes(this.catalog, mqttSessionRecordOf({ connection }, 0)) - before;
    using _growth = this.runtime.memory.definitions.hold(connection.user!, Math.max(0, growth));
    await this.append({ clientAttached: connection });
    const previous = this.catalog.clients.get(name);
    if (previous?.isWillDue && !wasRecorded()) {
      await this.#publishWill(previous);
      await this.append({ clientAttached: { ...connection, willSent: previous.epoch } });
    }
    return this.sessionOf(connection, wasRecorded);
  }

  /**
   * The session that a connect holds. Throws `stale_lease` if it has lost it, and a temporary error
   * if it may try again.
   */
  sessionOf(
    { user, client, process, serial }: Connect,
    wasRecorded: () => boolean,
  ): MqttSessionRecord {
    const record = this.catalog.clients.get(clientName(user!, client!));
    if (record?.isConnected && record.process === process && record.serial === serial) {
      return record;
    }
    const hasLost =
      record?.isConnected ||
      (record?.process === process && record!.serial >= serial!) ||
      wasRecorded();
    const detail = 'Another connection is using this client id.';
    throw new BrokerError(hasLost ? 'stale_lease' : 'too_many_requests', { detail });
  }

  /**
   * Records an MQTT disconnect, and publishes the will if it is due. Has no effect if the client
   * has reconnected.
   */
  async detach(
    { id: session, epoch }: Pick<MqttSessionRecord, 'id' | 'epoch'>,
    ending: DisconnectOptions = {},
  ): Promise<void> {
    await this.append({ clientDetached: { session, epoch, ...ending } });
    const record = this.catalog.clientById(session);
    if (record?.epoch !== epoch || !record.isWillDue) {
      return;
    }
    await this.#publishWill(record);
    await this.append({ clientDetached: { session, epoch, dropsWill: true } });
  }

  /**
   * Publishes a will with the permissions that its client has now. A will that is refused for good
   * counts as published.
   */
  async #publishWill({ will, user, client, process, epoch }: MqttSessionRecord): Promise<void> {
    const { token, delayMs: _delayMs, ttlMs, contentType, payload, ...fields } = will!;
    const actor = storedActor(this.catalog, user, token || undefined, client);
    if (actor === undefined) {
      return;
    }
    const options = { ...(ttlMs > 0 && { ttlMs }), ...(contentType !== '' && { contentType }) };
    const message = {
      ...fields,
      ...options,
      payload: Buffer.from(payload),
      client,
      dedupId: `will-${epoch}-${process}`,
    };
    const attempt = new AbortController();
    const stopTimer = this.runtime.after(willAttemptMs, () => attempt.abort());
    const publishing = this.#topics.publish(actor, [message], attempt.signal, 'will');
    const result = await publishing.then(([first]) => first!.later ?? first!).finally(stopTimer);
    const code = 'error' in result ? result.error.code : undefined;
    if (code === 'outcome_unknown' || code === 'shutting_down') {
      throw new BrokerError(code);
    }
  }
}

/** The error for a limit on MQTT sessions. `fact` is a sentence that names the limit. */
export function sessionLimitError(fact: string): BrokerError {
  return new BrokerError('limit_reached', {
    detail: `${fact} Remove unused sessions with: chasqui client prune`,
  });
}
