import { encodeEach, encodeWithSharedWriter } from '../../proto/log/encode-entries.ts';
import { Entry, Message } from '../../proto/log/protobuf-types.ts';
import { holdScopes } from '../../proto/nack-hold-types.ts';
import type { NodeReport } from '../core/cluster/controller/controller-view.ts';
import type { LeaseClaim } from '../core/dispatch/leases/lease-token.ts';
import type {
  PublishMessage,
  SettleAction,
  SettleItem,
} from '../core/partition/input-and-effect-types.ts';
import type { EventPosition } from '../runtime/events/event-log.ts';
import type { PeerCall } from '../runtime/membership/peer-network-types.ts';
import type { PartitionQuery } from '../runtime/queries/partition-query-types.ts';
import { decodeOrThrow, Malformed, numberOf, scalarsOf } from './decode-checks.ts';
import {
  CallRequest,
  type ICallRequest,
  type ILeaseClaim,
  type IPartitionRequest,
  type IPublish,
  type IReceive,
  type ISettle,
  type ISettleItem,
} from './peer-messages.ts';
import { decodePlain, encodePlain } from './plain-data-codec.ts';

type Input = Extract<PeerCall, { type: 'request' }>['input'];
type InputOf<T extends Input['type']> = Extract<Input, { type: T }>;

export function encodeCall(call: PeerCall): Uint8Array {
  const request = toCallRequest(call);
  return encodeWithSharedWriter((writer) => CallRequest.encode(request, writer));
}

function toCallRequest(call: PeerCall): ICallRequest {
  switch (call.type) {
    case 'request':
      return { request: toPartitionRequest(call.partition, call.input) };
    case 'query':
      return { query: { partition: call.partition, query: encodePlain(call.query) } };
    case 'appendToCatalog':
      return { appendToCatalog: Entry.encode(call.entry).finish() };
    case 'appendClientEntries':
      return { appendClientEntries: encodePlain(call.entries) };
    case 'clients':
      return { clients: encodePlain(call.question) };
    case 'takeOver':
      return { takeOver: encodePlain(call.connections) };
    case 'catalogEnd':
      return { catalogEnd: {} };
    case 'releaseReplica':
      return { releaseReplica: { ...call, starts: [...call.starts] } };
    case 'watch':
      return { watch: encodePlain(call.request) };
    case 'emptyPartitions':
      return { emptyPartitions: encodePlain(call.group) };
    case 'ping':
      return { ping: {} };
    case 'obey':
      return { obey: call };
    case 'report':
      return { report: encodePlain(call.report) };
    case 'handOver':
      return { handOver: call };
    case 'cancelHandOver':
      return { describe: { cancelHandOver: call } };
    case 'describe':
      return { describe: call.events === undefined ? {} : { events: encodePlain(call.events) } };
    case 'stopping':
      return { describe: { callerStops: true } };
    case 'feed':
      return { feed: encodePlain({ actor: call.actor, query: call.query }) };
  }
}

function toPartitionRequest(partition: number, input: Input): IPartitionRequest {
  switch (input.type) {
    case 'publish':
      return { partition, publish: toPublish(input) };
    case 'receive':
      return {
        partition,
        receive: {
          ...input,
          leaseMs: input.leaseMs ?? null,
          token: input.token ?? null,
          hiddenRoutes: input.hiddenRoutes ?? null,
          process: input.process ?? null,
          retries: input.retries ?? null,
          readyOnly: input.readyOnly ?? null,
          hasReserved: input.hasReserved ?? null,
          ...limitOf(input),
        },
      };
    case 'settle':
      return { partition, settle: { ...input, items: input.items.map(toItem), ...limitOf(input) } };
    default:
      return { partition, other: encodePlain(input) };
  }
}

const limitOf = (input: InputOf<'receive' | 'settle'>) => ({
  ignoresMaxAttempts: input.ignoresMaxAttempts || null,
});

function toPublish({ messages, producer }: InputOf<'publish'>): IPublish {
  const encoded = encodeEach(messages, ({ message }, writer) => Message.encode(message, writer));
  return {
    messages: messages.map(
      (
        { sequence, ttlMs, replace, ownFrom, maxDelayMs, passesQuota, keepsKeyOrder, readsQueue },
        index,
      ) => ({
        message: encoded[index]!,
        sequence,
        ...(ttlMs !== undefined && { ttlMs }),
        ...(replace && { replace }),
        ...(ownFrom && { ownFrom }),
        ...(maxDelayMs && { maxDelayMs }),
        ...(passesQuota && { passesQuota }),
        ...(keepsKeyOrder && { keepsKeyOrder }),
        ...(readsQueue && { readsQueue }),
      }),
    ),
    ...(producer !== undefined && { producer }),
  };
}

function toItem({ claim, action }: SettleItem): ISettleItem {
  if (action.kind === 'ack' && action.result) {
    return {
      claim: claim ?? null,
      ack: { contentType: action.result.contentType, result: action.result.payload },
    };
  }
  return { claim: claim ?? null, [action.kind]: action };
}

/** Decodes a call from another node. Throws `Malformed` if the bytes are invalid. */
export function decodeCall(bytes: Uint8Array): PeerCall {
  return decodeOrThrow(() => toCall(CallRequest.decode(bytes)));
}

function toRelease(release: NonNullable<ICallRequest['releaseReplica']>): PeerCall {
  const starts = (release.starts ?? []).map(scalarsOf);
  return { type: 'releaseReplica', ...scalarsOf(release), starts };
}

function toCall(call: ICallRequest): PeerCall {
  const { request, query, appendToCatalog, catalogEnd, obey, report, handOver, describe, feed } =
    call;
  if (request) {
    return { type: 'request', partition: numberOf(request.partition), input: toInput(request) };
  }
  if (query) {
    const asked = recordOf<PartitionQuery>(decodePlain(query.query ?? new Uint8Array()));
    return { type: 'query', partition: numberOf(query.partition), query: asked };
  }
  if (report) {
    return { type: 'report', report: checked<NodeReport>(decodePlain(report), reportFields) };
  }
  if (appendToCatalog) {
    return { type: 'appendToCatalog', entry: Entry.decode(appendToCatalog) };
  }
  if (catalogEnd) {
    return { type: 'catalogEnd' };
  }
  if (call.releaseReplica) {
    return toRelease(call.releaseReplica);
  }
  if (call.ping) {
    return { type: 'ping' };
  }
  if (obey) {
    return { type: 'obey', ...scalarsOf(obey) };
  }
  if (handOver) {
    return { type: 'handOver', ...toChange(handOver) };
  }
  if (describe?.cancelHandOver) {
    return { type: 'cancelHandOver', ...toChange(describe.cancelHandOver) };
  }
  if (describe?.callerStops) {
    return { type: 'stopping' };
  }
  if (describe) {
    const { events } = describe;
    return {
      type: 'describe',
      ...(events?.length && { events: recordOf<EventPosition>(decodePlain(events)) }),
    };
  }
  if (feed) {
    return {
      type: 'feed',
      ...recordOf<Omit<Extract<PeerCall, { type: 'feed' }>, 'type'>>(decodePlain(feed)),
    };
  }
  return toBacklogCall(call);
}

function toBacklogCall(call: ICallRequest): PeerCall {
  const { watch, emptyPartitions } = call;
  if (watch) {
    return checked({ type: 'watch', request: decodePlain(watch) }, { request: isWatchRequest });
  }
  if (emptyPartitions) {
    const group = decodePlain(emptyPartitions);
    return checked({ type: 'emptyPartitions', group }, { group: isNatural });
  }
  return toSessionCall(call);
}

function toChange({ partition, change }: NonNullable<ICallRequest['handOver']>) {
  return { partition: numberOf(partition), change: change ?? '' };
}

function toSessionCall({ appendClientEntries, takeOver, clients }: ICallRequest): PeerCall {
  if (clients) {
    return checked(
      { type: 'clients', question: decodePlain(clients) },
      { question: having({ what: isText }) },
    );
  }
  if (appendClientEntries) {
    const entries = decodePlain(appendClientEntries);
    return checked(
      { type: 'appendClientEntries', entries },
      { entries: listOf((bytes) => bytes instanceof Uint8Array && !!Entry.decode(bytes)) },
    );
  }
  if (takeOver) {
    const connections = decodePlain(takeOver);
    return checked(
      { type: 'takeOver', connections },
      { connections: listOf(having({ name: isText, from: isText, at: isNumber })) },
    );
  }
  throw new Malformed('Unknown kind of call.');
}

function toInput({ publish, receive, settle, other }: IPartitionRequest): Input {
  if (publish) {
    return fromPublish(publish);
  }
  if (receive) {
    return fromReceive(receive);
  }
  if (settle) {
    return fromSettle(settle);
  }
  if (other) {
    return toPlainInput(decodePlain(other));
  }
  throw new Malformed('Unknown kind of request.');
}

/**
 * Casts a value from another node after checking only that it is an object. Use it only for
 * read-only calls, where invalid input can change nothing.
 */
function recordOf<T extends object>(value: unknown): T {
  if (typeof value !== 'object' || value === null) {
    throw new Malformed('An object is missing.');
  }
  return value as T;
}

function fromPublish({ messages, producer }: IPublish): InputOf<'publish'> {
  return {
    type: 'publish',
    messages: (messages ?? []).map(
      ({
        message,
        sequence,
        ttlMs,
        replace,
        ownFrom,
        maxDelayMs,
        passesQuota,
        keepsKeyOrder,
        readsQueue,
      }): PublishMessage => ({
        message: Message.decode(message ?? new Uint8Array()),
        sequence: numberOf(sequence),
        ...(ttlMs !== null && ttlMs !== undefined && { ttlMs: numberOf(ttlMs) }),
        ...((replace === 'own' || replace === 'any') && { replace }),
        ...(numberOf(ownFrom) > 0 && { ownFrom: numberOf(ownFrom) }),
        ...(numberOf(maxDelayMs) > 0 && { maxDelayMs: numberOf(maxDelayMs) }),
        ...(passesQuota && { passesQuota }),
        ...(keepsKeyOrder && { keepsKeyOrder }),
        ...(readsQueue && { readsQueue }),
      }),
    ),
    producer: producer
      ? {
          id: producer.id ?? '',
          oneShot: producer.oneShot ?? false,
          fingerprint: numberOf(producer.fingerprint),
          ...(producer.decidedBelow != null && { decidedBelow: numberOf(producer.decidedBelow) }),
        }
      : undefined,
  };
}

function fromReceive(receive: IReceive): InputOf<'receive'> {
  const { retries, ...scalars } = scalarsOf(receive);
  const fields = {
    ...scalars,
    ...(receive.ignoresMaxAttempts && { ignoresMaxAttempts: true }),
    ...(receive.readyOnly && { readyOnly: true }),
    ...(receive.hasReserved && { hasReserved: true }),
    ...(retries && { retries: retries as InputOf<'receive'>['retries'] }),
  };
  return {
    type: 'receive',
    ...fields,
    leaseMs: receive.leaseMs ?? undefined,
    token: receive.token || undefined,
  };
}

function fromSettle({
  group,
  items,
  by,
  late,
  ignoresMaxAttempts,
  mayWait,
}: ISettle): InputOf<'settle'> {
  return {
    type: 'settle',
    group: numberOf(group),
    items: (items ?? []).map(fromItem),
    by: by ?? '',
    ...(late && { late }),
    ...(mayWait && { mayWait }),
    ...(ignoresMaxAttempts && { ignoresMaxAttempts }),
  };
}

function fromItem(item: ISettleItem): SettleItem {
  return { claim: item.claim ? fromClaim(item.claim) : undefined, action: toAction(item) };
}

function toAction({ ack, nack, reject, extend, release }: ISettleItem): SettleAction {
  if (ack?.contentType) {
    return {
      kind: 'ack',
      result: { contentType: ack.contentType, payload: ack.result ?? new Uint8Array() },
    };
  }
  if (ack) {
    return { kind: 'ack' };
  }
  if (nack) {
    const { delayMs, error, temporary } = nack;
    const hold = holdScopes.find((scope) => scope === nack.hold);
    return {
      kind: 'nack',
      delayMs: numberOf(delayMs),
      error: error ?? '',
      ...(temporary && { temporary }),
      ...(hold && { hold }),
    };
  }
  if (reject) {
    return { kind: 'reject', reason: reject.reason ?? '' };
  }
  if (extend) {
    const { leaseMs, progress } = extend;
    return { kind: 'extend', leaseMs: numberOf(leaseMs), ...(progress && { progress }) };
  }
  if (release) {
    return { kind: 'release' };
  }
  throw new Malformed('Unknown kind of settlement.');
}

export function fromClaim(claim: ILeaseClaim): LeaseClaim {
  const { group, offset, from, size, attempt, leaderEpoch, nonce } = claim;
  return {
    group: numberOf(group),
    offset: numberOf(offset),
    from: numberOf(from),
    size: numberOf(size),
    attempt: numberOf(attempt),
    leaderEpoch: numberOf(leaderEpoch),
    nonce: numberOf(nonce),
  };
}

/**
 * The requests forwarded to a partition's leader that have no protobuf schema and travel in a
 * schemaless encoding.
 */
type PlainInput = Exclude<
  Input,
  | {
      type: 'publish' | 'receive' | 'cancelReceive' | 'settle' | 'applyDefinitions' | 'runSchedule';
    }
  | { type: 'dropMoved' | 'movedAgain' | 'recordIncidents' }
>;

type Check = (value: unknown) => boolean;
const isNatural: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
const isNumber: Check = (value) => typeof value === 'number' && !Number.isNaN(value);
const isText: Check = (value) => typeof value === 'string';
const isMaybeTrue: Check = (value) => value === undefined || typeof value === 'boolean';
const areOffsets: Check = (value) =>
  value === undefined || (Array.isArray(value) && value.every(isNatural));
const isPacketId: Check = (value) => isNatural(value) && (value as number) <= 0xffff;

function listOf(fits: Check): Check {
  return (value) => Array.isArray(value) && value.every(fits);
}

function having(fields: Readonly<Record<string, Check>>): Check {
  const checks = Object.entries(fields);
  return (value) => checks.every(([name, fits]) => fits(fieldOf(value, name)));
}

const isInboxChange = having({
  session: isNatural,
  epoch: isNatural,
  sequence: isNatural,
  sent: listOf(
    having({ offset: isNatural, packetId: isPacketId, qos: (qos) => qos === 1 || qos === 2 }),
  ),
  acked: listOf(isNatural),
  completed: listOf(isPacketId),
  released: listOf(isPacketId),
  leaves: (value) => typeof value === 'boolean',
});

const isWorker = having({
  user: isText,
  consumer: isText,
  process: (value) => value === undefined || isText(value),
});

const isWatchRequest = having({
  serial: isNatural,
  follows: isNatural,
  declined: listOf(isNatural),
  groups: listOf(
    having({ group: isNatural, partitions: listOf(isNatural), workers: listOf(isWorker) }),
  ),
});

type Fields<T> = { readonly [K in Exclude<keyof T, 'type'>]-?: Check };

const isAbsent: Check = (value) => value === undefined;

/**
 * Field validators for each kind of forwarded request. A leader writes these fields to its log
 * unchanged, and an entry that cannot be encoded or decoded would stop every replica. So even a
 * peer's requests are checked.
 */
const requests: { readonly [T in PlainInput['type']]: Fields<Extract<PlainInput, { type: T }>> } = {
  purgeTopic: { topic: isNatural, by: isText },
  seal: { group: isNatural, definedAt: isNatural },
  handOver: { stop: isAbsent, max: isAbsent, change: isAbsent },
  changeInboxes: {
    changes: listOf(isInboxChange),
    waitMs: (value) => isAbsent(value) || isNatural(value),
  },
  pollInboxes: { from: isNatural },
  purge: {
    group: isNatural,
    scope: (value) => ['waiting', 'dead', 'all'].includes(value as string),
    by: isText,
  },
  redrive: { group: isNatural, offsets: areOffsets, by: isText, keepsAttempts: isMaybeTrue },
  retry: {
    group: isNatural,
    offsets: areOffsets,
    delayed: (value) => typeof value === 'boolean',
    by: isText,
  },
  postpone: {
    group: isNatural,
    search: isText,
    or: (value) => isAbsent(value) || listOf(isText)(value),
    whenIdle: isMaybeTrue,
    maxLeased: (value) => isAbsent(value) || isNatural(value),
    rate: isText,
    partitions: isNatural,
    forMs: isNatural,
    by: isText,
  },
  endHolds: { group: isNatural },
  retryPostponed: { group: isNatural, by: isText },
  deleteMessages: {
    group: isNatural,
    state: (value) =>
      ['ready', 'scheduled', 'retrying', 'postponed', 'dead'].includes(value as string),
    messages: listOf(having({ offset: isNatural, from: isNatural, size: isNatural })),
    by: isText,
  },
  seek: { group: isNatural, from: isNatural, time: isNumber, by: isText },
  cancel: {
    group: isNatural,
    dedupId: isText,
    by: isText,
    ownFrom: (value) => value === undefined || isNatural(value),
  },
  cancelMany: {
    group: isNatural,
    dedupIds: listOf(isText),
    below: isNatural,
    by: isText,
    ownFrom: (value) => value === undefined || isNatural(value),
  },
  takeBack: {
    group: isNatural,
    offset: isNatural,
    attempt: (value) => value === undefined || isNatural(value),
    by: isText,
  },
  deleteMessage: {
    group: isNatural,
    offset: isNatural,
    from: isNatural,
    size: isNatural,
    by: isText,
    ackedAttempt: (value) => value === undefined || isNatural(value),
    revivedAt: (value) => value === undefined || isNatural(value),
  },
};

const reportFields: { readonly [K in keyof NodeReport]-?: Check } = {
  at: isNumber,
  origin: (value) => value === undefined || isText(value),
  isFull: isMaybeTrue,
  unreachable: (value) => value instanceof Set,
  logs: (value) => value instanceof Map,
  cannotCommit: (value) => value instanceof Set,
  mustNotLead: (value) => value === undefined || value instanceof Set,
  freeBytes: (value) => value === undefined || isNumber(value),
  replicaBytes: (value) => value === undefined || value instanceof Map,
  paused: (value) => value === undefined || value instanceof Map,
};

/**
 * Validates a request that another node forwarded, such as a purge or seek. Throws `Malformed` if
 * it is invalid.
 */
function toPlainInput(value: unknown): Input {
  const type = fieldOf(value, 'type');
  if (typeof type !== 'string' || !Object.hasOwn(requests, type)) {
    throw new Malformed('Unknown kind of request.');
  }
  return checked<Input>(value, requests[type as PlainInput['type']]);
}

const fieldOf = (value: unknown, name: string): unknown =>
  (value as Readonly<Record<string, unknown>> | null)?.[name];

/**
 * Returns a value from another node after validating each of its `fields`. Throws `Malformed` if
 * one is invalid.
 */
function checked<T>(value: unknown, fields: Readonly<Record<string, Check>>): T {
  const wrong = Object.entries(fields).find(([name, fits]) => !fits(fieldOf(value, name)));
  if (wrong !== undefined) {
    throw new Malformed(`The field ${wrong[0]} is invalid.`);
  }
  return value as T;
}
