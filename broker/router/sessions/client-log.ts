import { limits } from '../../../proto/limits.ts';
import { Entry, type IEntry } from '../../../proto/log-messages.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { storedActor } from '../../core/catalog/allowed.ts';
import type { CatalogFold } from '../../core/catalog/catalog-fold.ts';
import { type ClientRecord, clientName } from '../../core/session/client-record.ts';
import { Batched } from '../../runtime/batched.ts';
import type { NodeRuntime } from '../../runtime/node-runtime.ts';
import type { MqttTopics } from '../mqtt-topics.ts';

/** How a connection ended: whether its will is discarded, and a new lifetime for its session. */
export type Ending = Pick<NonNullable<IEntry['clientDetached']>, 'dropsWill' | 'setsExpiry' | 'expiryMs'>;

/** How long one attempt to publish a will may take. Far below the deduplication window, which makes attempts harmless. */
const willAttemptMs = 5_000;

/** Writes the connections of MQTT clients to the catalog, and publishes their wills. Each method may be repeated. */
export class ClientLog {
  readonly runtime: NodeRuntime;
  readonly #topics: Pick<MqttTopics, 'publish'>;
  readonly #entries = new Batched<Uint8Array, undefined>(async (entries) => {
    await this.runtime.sharedCatalog.appendClientEntries(entries);
    return [];
  });

  constructor(runtime: NodeRuntime, topics: Pick<MqttTopics, 'publish'>) {
    this.runtime = runtime;
    this.#topics = topics;
  }

  get catalog(): CatalogFold {
    return this.runtime.catalog.log.fold;
  }

  /** Resolves when the entry is committed and this node has applied it. */
  append(entry: IEntry): Promise<void> {
    const bytes = Entry.encode(entry).finish();
    return this.#entries.add(bytes, bytes.length);
  }

  /** Records a new connection. If the previous one owes a will, publishes that first. */
  async attach(connection: NonNullable<IEntry['clientAttached']>): Promise<ClientRecord> {
    const name = clientName(connection.user!, connection.client!);
    if (this.catalog.clients.get(name) === undefined) this.#mustHaveRoom();
    if (connection.will && this.catalog.clients.get(name)?.will === undefined) this.mustHaveMemory();
    await this.append({ clientAttached: connection });
    const previous = this.catalog.clients.get(name);
    if (previous?.isWillDue) {
      await this.#publishWill(previous);
      await this.append({ clientAttached: { ...connection, willSent: previous.epoch } });
    }
    const record = this.catalog.clients.get(name);
    if (record?.isConnected && record.process === connection.process && record.serial === connection.serial)
      return record;
    const hasLost =
      record?.isConnected || (record?.process === connection.process && record!.serial >= connection.serial!);
    const detail = 'Another connection is using this client id.';
    throw new BrokerError(hasLost ? 'stale_lease' : 'too_many_requests', { detail });
  }

  /** Records the end of a connection, and publishes its will if that is due. Does nothing after a newer connection. */
  async detach({ id: session, epoch }: Pick<ClientRecord, 'id' | 'epoch'>, ending: Ending = {}): Promise<void> {
    await this.append({ clientDetached: { session, epoch, ...ending } });
    const record = this.catalog.clientById(session);
    if (record?.epoch !== epoch || !record.isWillDue) return;
    await this.#publishWill(record);
    await this.append({ clientDetached: { session, epoch, dropsWill: true } });
  }

  /** Throws `limit_reached` if the sessions' filters and wills use all the memory that is meant for them. */
  mustHaveMemory(): void {
    if (this.catalog.clients.bytes < limits.clientSessionBytesMax) return;
    throw tooMany(
      `MQTT sessions hold ${limits.clientSessionBytesMax} bytes of filters and wills (clientSessionBytesMax).`,
    );
  }

  #mustHaveRoom(): void {
    this.mustHaveMemory();
    if (this.catalog.clients.size < limits.clientSessionsMax) return;
    throw tooMany(`The cluster has ${limits.clientSessionsMax} MQTT sessions (clientSessionsMax).`);
  }

  /** Publishes a will with the rights that its client has now. A will that is refused for good counts as published. */
  async #publishWill({ will, user, client, process, epoch }: ClientRecord): Promise<void> {
    const { token, delayMs: _delayMs, ttlMs, contentType, payload, ...fields } = will!;
    const actor = storedActor(this.catalog, user, token || undefined);
    if (actor === undefined) return;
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
    const [result] = await this.#topics.publish(actor, [message], attempt.signal).finally(stopTimer);
    const code = 'error' in result! ? result.error.code : undefined;
    if (code === 'outcome_unknown' || code === 'shutting_down') throw new BrokerError(code);
  }
}

/** The error for a limit on MQTT sessions. `fact` is a sentence that names the limit. */
export function tooMany(fact: string): BrokerError {
  return new BrokerError('limit_reached', { detail: `${fact} Remove unused sessions with: chasqui client rm` });
}
