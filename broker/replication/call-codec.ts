import { encodeEach, encodeReusing } from '../../proto/encode-entries.ts';
import { Entry, Message } from '../../proto/log-messages.ts';
import {
  CallRequest,
  type ICallRequest,
  type ILeaseClaim,
  type IPartitionRequest,
  type IPublish,
  type IReceive,
  type ISettle,
  type ISettleItem,
} from '../../proto/peer-messages.ts';
import type { PeerCall } from '../cluster/peer-network.ts';
import type { LeaseClaim } from '../core/dispatch/lease-token.ts';
import type { PublishMessage, SettleAction, SettleItem } from '../core/partition/partition-input.ts';
import type { EventPosition } from '../runtime/events/event-log.ts';
import type { PartitionQuery } from '../runtime/queries/partition-query.ts';
import { decoded, Malformed, numberOf, scalarsOf } from './malformed.ts';
import { decodePlain, encodePlain } from './plain-data.ts';
import { toNodeReport, toPlainInput } from './plain-request.ts';

type Input = Extract<PeerCall, { type: 'request' }>['input'];
type InputOf<T extends Input['type']> = Extract<Input, { type: T }>;

export function encodeCall(call: PeerCall): Uint8Array {
  const request = toCallRequest(call);
  return encodeReusing((writer) => CallRequest.encode(request, writer));
}

function toCallRequest(call: PeerCall): ICallRequest {
  switch (call.type) {
    case 'request':
      return { request: toPartitionRequest(call.partition, call.input) };
    case 'query':
      return { query: { partition: call.partition, query: encodePlain(call.query) } };
    case 'appendToCatalog':
      return { appendToCatalog: Entry.encode(call.entry).finish() };
    case 'catalogEnd':
      return { catalogEnd: {} };
    case 'obey':
      return { obey: call };
    case 'report':
      return { report: encodePlain(call.report) };
    case 'handOver':
      return { handOver: call };
    case 'describe':
      return { describe: call.events === undefined ? {} : { events: encodePlain(call.events) } };
    case 'feed':
      return { feed: encodePlain({ actor: call.actor, query: call.query }) };
  }
}

function toPartitionRequest(partition: number, input: Input): IPartitionRequest {
  switch (input.type) {
    case 'publish':
      return { partition, publish: toPublish(input) };
    case 'receive':
      return { partition, receive: withoutUndefined(input) };
    case 'settle':
      return { partition, settle: { group: input.group, items: input.items.map(toItem), by: input.by } };
    default:
      return { partition, other: encodePlain(input) };
  }
}

/** Leaves out undefined fields, because the encoder treats every own property as a value. */
function withoutUndefined({ leaseMs, token, ...rest }: InputOf<'receive'>): IReceive {
  return { ...rest, ...(leaseMs === undefined ? {} : { leaseMs }), ...(token === undefined ? {} : { token }) };
}

function toPublish({ messages, producer }: InputOf<'publish'>): IPublish {
  const encoded = encodeEach(messages, ({ message }, writer) => Message.encode(message, writer));
  return {
    messages: messages.map(({ sequence, ttlMs }, index) => ({
      message: encoded[index]!,
      sequence,
      ...(ttlMs !== undefined && { ttlMs }),
    })),
    ...(producer !== undefined && { producer }),
  };
}

function toItem({ claim, action }: SettleItem): ISettleItem {
  const { kind } = action;
  return { ...(claim !== undefined && { claim }), [kind]: action };
}

/** Throws `Malformed`. */
export function decodeCall(bytes: Uint8Array): PeerCall {
  return decoded(() => toCall(CallRequest.decode(bytes)));
}

function toCall(call: ICallRequest): PeerCall {
  const { request, query, appendToCatalog, catalogEnd, obey, report, handOver, describe, feed } = call;
  if (request) return { type: 'request', partition: numberOf(request.partition), input: toInput(request) };
  if (query) {
    const asked = recordOf<PartitionQuery>(decodePlain(query.query ?? new Uint8Array()));
    return { type: 'query', partition: numberOf(query.partition), query: asked };
  }
  if (report) return { type: 'report', report: toNodeReport(decodePlain(report)) };
  if (appendToCatalog) return { type: 'appendToCatalog', entry: Entry.decode(appendToCatalog) };
  if (catalogEnd) return { type: 'catalogEnd' };
  if (obey) return { type: 'obey', ...scalarsOf(obey) };
  if (handOver) return { type: 'handOver', partition: numberOf(handOver.partition) };
  if (describe) {
    const { events } = describe;
    return { type: 'describe', ...(events?.length && { events: recordOf<EventPosition>(decodePlain(events)) }) };
  }
  if (feed) return { type: 'feed', ...recordOf<Omit<Extract<PeerCall, { type: 'feed' }>, 'type'>>(decodePlain(feed)) };
  throw new Malformed('Unknown kind of call.');
}

function toInput({ publish, receive, settle, other }: IPartitionRequest): Input {
  if (publish) return fromPublish(publish);
  if (receive) return fromReceive(receive);
  if (settle) return fromSettle(settle);
  if (other) return toPlainInput(decodePlain(other));
  throw new Malformed('Unknown kind of request.');
}

/**
 * Checks only that the value is an object. That is enough for queries: an invalid one fails without changing anything.
 */
function recordOf<T extends object>(value: unknown): T {
  if (typeof value !== 'object' || value === null) throw new Malformed('An object is missing.');
  return value as T;
}

function fromPublish({ messages, producer }: IPublish): InputOf<'publish'> {
  return {
    type: 'publish',
    messages: (messages ?? []).map(
      ({ message, sequence, ttlMs }): PublishMessage => ({
        message: Message.decode(message ?? new Uint8Array()),
        sequence: numberOf(sequence),
        ...(ttlMs !== null && ttlMs !== undefined && { ttlMs: numberOf(ttlMs) }),
      }),
    ),
    producer: producer
      ? { id: producer.id ?? '', oneShot: producer.oneShot ?? false, fingerprint: numberOf(producer.fingerprint) }
      : undefined,
  };
}

function fromReceive(receive: IReceive): InputOf<'receive'> {
  const fields = scalarsOf(receive);
  return { type: 'receive', ...fields, leaseMs: receive.leaseMs ?? undefined, token: receive.token || undefined };
}

function fromSettle({ group, items, by }: ISettle): InputOf<'settle'> {
  return { type: 'settle', group: numberOf(group), items: (items ?? []).map(fromItem), by: by ?? '' };
}

function fromItem(item: ISettleItem): SettleItem {
  return { claim: item.claim ? fromClaim(item.claim) : undefined, action: toAction(item) };
}

function toAction({ ack, nack, reject, extend, release }: ISettleItem): SettleAction {
  if (ack) return { kind: 'ack' };
  if (nack) {
    const { delayMs, error, temporary } = nack;
    return { kind: 'nack', delayMs: numberOf(delayMs), error: error ?? '', ...(temporary && { temporary }) };
  }
  if (reject) return { kind: 'reject', reason: reject.reason ?? '' };
  if (extend) return { kind: 'extend', leaseMs: numberOf(extend.leaseMs) };
  if (release) return { kind: 'release' };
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
