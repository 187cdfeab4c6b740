// The catalog's record of an MQTT session, and the rules by which entries change it.
// docs/internals/replication.md#how-mqtt-sessions-are-replicated explains them.
import type { IEntry, ISessionFilter, IWill } from '../../../proto/log/protobuf-types.ts';

/** One subscription of a persistent MQTT session. */
export interface SessionFilter {
  /** The MQTT filter as the client wrote it. */
  readonly filter: string;
  readonly qos: number;
  /** Subscription options, such as No Local. Only the listener interprets them. */
  readonly flags: number;
  /** The MQTT 5 subscription identifier, or 0 for none. */
  readonly subscriptionId: number;
  /**
   * The MQTT filter translated to the broker's own filter syntax. Empty if no messages are queued,
   * as with QoS 0.
   */
  readonly routes: readonly string[];
}

/** The message that the broker publishes when a client's connection breaks. */
type Will = ReturnType<typeof willOf>;

/** An MQTT session that is persistent or has a will. */
export interface MqttSessionRecord {
  readonly kind: 'client';
  /** The MQTT session's id: the offset of its creation in the catalog. */
  readonly id: number;
  /** The MQTT session's unique name: `<user>/<client id>`. */
  readonly name: string;
  readonly user: string;
  readonly client: string;
  /**
   * The fencing token of the MQTT session's latest connection: the catalog offset at which it
   * began.
   */
  readonly epoch: number;
  readonly node: string;
  /** The id of the broker process that accepted the MQTT session's latest connection. */
  readonly process: string;
  /**
   * The number that the broker process gave the MQTT connection. It detects a connect that is
   * logged twice.
   */
  readonly serial: number;
  /** The client's network address. */
  readonly from: string;
  /** The id of the token that the latest connection logged in with, if it is known. */
  readonly token: string | null;
  readonly isConnected: boolean;
  /** When the client last connected or disconnected, in ms since 1970. */
  readonly changedAt: number;
  /** How long the MQTT session is kept after its client disconnects. */
  readonly expiryMs: number;
  readonly will: Will | undefined;
  /**
   * The will can no longer be cancelled. The session accepts no connection until the will is
   * published.
   */
  readonly isWillDue: boolean;
  readonly filters: readonly SessionFilter[];
  /** The catalog offset at which the MQTT session's subscriptions or partitions last changed. */
  readonly version: number;
  /** The partitions that queue messages for the MQTT session, or once did. */
  readonly partitions: readonly number[];
}

type Fields<K extends keyof IEntry> = NonNullable<IEntry[K]>;

/**
 * Builds an MQTT session's unique name, `user/client`. It is unambiguous because user names contain
 * no `/`.
 */
export function clientName(user: string, client: string): string {
  return `${user}/${client}`;
}

export function splitName(name: string): [user: string, client: string] {
  const slash = name.indexOf('/');
  return [name.slice(0, slash), name.slice(slash + 1)];
}

export function mqttSessionRecordOf(state: Fields<'clientState'>, id: number): MqttSessionRecord {
  return {
    kind: 'client',
    id,
    ...connectionOf(state.connection ?? {}),
    epoch: state.epoch ?? 0,
    isConnected: state.isConnected ?? false,
    changedAt: state.changedAt ?? 0,
    isWillDue: state.isWillDue ?? false,
    filters: (state.filters ?? []).map(filterOf),
    version: state.version ?? 0,
    partitions: state.partitions ?? [],
  };
}

export function clientState(record: MqttSessionRecord): Fields<'clientState'> {
  const connection = { ...record, will: record.will ?? null };
  return {
    ...record,
    connection,
    filters: record.filters.map(filterOf),
    partitions: [...record.partitions],
  };
}

function connectionOf({
  user,
  client,
  node,
  process,
  serial,
  from,
  token,
  expiryMs,
  will,
}: Fields<'clientAttached'>) {
  return {
    name: clientName(user ?? '', client ?? ''),
    user: user ?? '',
    client: client ?? '',
    node: node ?? '',
    process: process ?? '',
    serial: serial ?? 0,
    from: from ?? '',
    token: token || null,
    expiryMs: expiryMs ?? 0,
    will: will ? willOf(will) : undefined,
  };
}

function willOf(will: IWill) {
  return {
    name: will.name ?? '',
    // Copied, because decoded bytes keep their whole buffer in memory.
    payload: new Uint8Array(will.payload ?? []),
    qos: (will.qos ?? 0) as 0 | 1 | 2,
    retain: will.retain ?? false,
    contentType: will.contentType ?? '',
    headers: (will.headers ?? []).map(({ name, value }) => ({
      name: name ?? '',
      value: value ?? '',
    })),
    ttlMs: will.ttlMs ?? 0,
    delayMs: will.delayMs ?? 0,
    token: will.token ?? '',
  };
}

/**
 * Copies an MQTT subscription with defaults for missing fields, for use in memory or in a log
 * entry.
 */
export function filterOf({
  filter,
  qos,
  flags,
  subscriptionId,
  routes,
}: ISessionFilter | SessionFilter) {
  const options = { qos: qos ?? 0, flags: flags ?? 0, subscriptionId: subscriptionId ?? 0 };
  return { filter: filter ?? '', ...options, routes: [...(routes ?? [])] };
}

export function hasExpired(
  { isConnected, changedAt, expiryMs }: MqttSessionRecord,
  now: number,
): boolean {
  return !isConnected && (expiryMs === 0 || now >= changedAt + expiryMs);
}

/**
 * Whether a disconnected client's will must be published: its delay has passed, or its session has
 * ended.
 */
export function owesWill(record: MqttSessionRecord, now: number): boolean {
  const { will, isConnected, isWillDue, changedAt } = record;
  if (will === undefined || isConnected) {
    return false;
  }
  return isWillDue || now >= changedAt + will.delayMs || hasExpired(record, now);
}

/**
 * Computes an MQTT session's state after its client connects. If the previous connection's will
 * must be published first, it only ends that connection. The node then publishes the will and logs
 * the connect again.
 */
export function afterConnect(
  known: MqttSessionRecord | undefined,
  entry: Fields<'clientAttached'>,
  offset: number,
  now: number,
): MqttSessionRecord {
  const fresh = mqttSessionRecordOf(
    { connection: entry, epoch: offset, isConnected: true, changedAt: now },
    offset,
  );
  if (known === undefined) {
    return fresh;
  }
  if (known.process === fresh.process && known.serial >= fresh.serial) {
    return known;
  }
  const previous = known.isConnected ? { ...known, isConnected: false, changedAt: now } : known;
  const isWillOpen = previous.will !== undefined && entry.willSent !== previous.epoch;
  if (isWillOpen && (entry.cleanStart || owesWill(previous, now))) {
    return { ...previous, isWillDue: true };
  }
  if (entry.cleanStart || hasExpired(previous, now)) {
    return fresh;
  }
  const { id, filters, version, partitions } = previous;
  return { ...fresh, id, filters, version, partitions };
}

/**
 * Computes an MQTT session's state after a disconnect, or undefined if the session ends too. The
 * disconnect may be logged again later, to make a delayed will due or to end an expired session.
 */
export function afterDisconnect(
  known: MqttSessionRecord,
  entry: Fields<'clientDetached'>,
  now: number,
): MqttSessionRecord | undefined {
  const wanted = entry.setsExpiry ? (entry.expiryMs ?? 0) : known.expiryMs;
  const record = {
    ...known,
    isConnected: false,
    changedAt: known.isConnected ? now : known.changedAt,
    // A late entry must not revive a session that was removed.
    expiryMs: known.isConnected ? wanted : Math.min(wanted, known.expiryMs),
    will: entry.dropsWill ? undefined : known.will,
  };
  if (record.will === undefined && hasExpired(record, now)) {
    return undefined;
  }
  return { ...record, isWillDue: owesWill(record, now) };
}

/** The subscriptions after a SUBSCRIBE or UNSUBSCRIBE. An added filter replaces an equal one. */
export function changedFilters(
  filters: readonly SessionFilter[],
  added: readonly SessionFilter[],
  removed: readonly string[],
): SessionFilter[] {
  const byText = new Map(filters.map((one) => [one.filter, one]));
  for (const one of added) {
    byText.set(one.filter, one);
  }
  for (const filter of removed) {
    byText.delete(filter);
  }
  return [...byText.values()];
}
