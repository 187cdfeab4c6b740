import { crc32 } from 'node:zlib';
import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { toMessageUuid } from '../../../proto/log/message-uuid.ts';
import { hashText, partitionOfTopicMessage } from '../../../proto/log/partition-hash.ts';
import type { IMessage, IRetry } from '../../../proto/log/protobuf-types.ts';
import { deliveryOptionsOf } from '../../../proto/options.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { explainRefusal, may } from '../../core/catalog/access/authorize.ts';
import type {
  ProducerIdentity,
  PublishMessage,
  PublishOutcome,
} from '../../core/partition/input-and-effect-types.ts';
import { escapedSlash } from '../../core/partition/publish/publish-handler.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import { isAddress, topicRefusal, withPrivatePrefix } from '../../core/routing/topic-filter.ts';
import { requireJournalCapacity } from '../../runtime/store/group-commit-journal.ts';
import { type CatalogService, isUnknownName } from '../catalog-service.ts';
import type { PartitionPort } from '../partition-ports.ts';
import { limitReplacing } from './message-ownership.ts';
import type { MessageToSend, SendIdentity, SendRefusal, SendResult } from './message-types.ts';

/**
 * The messages of a request that go to one partition. `indexes` are their positions in the request.
 */
interface PartitionBatch {
  readonly port: PartitionPort;
  readonly producer: ProducerIdentity | undefined;
  readonly messages: PublishMessage[];
  readonly indexes: number[];
  /** Whether a message may replace only a job of its own user. */
  replacesOwn: boolean;
}

export function refusal(
  code: SendRefusal['error']['code'],
  detail?: string,
  retryAfterMs?: number,
): SendRefusal {
  return { error: { code, detail, retryAfterMs } };
}

/** One call of `sendMessages`. `results` has a gap for each message that is not decided yet. */
interface Send {
  readonly catalog: CatalogService;
  readonly actor: Actor;
  readonly messages: readonly MessageToSend[];
  readonly identity: SendIdentity;
  readonly producer: ProducerIdentity | undefined;
  readonly results: SendResult[];
}

/**
 * Splits a request by partition and publishes the batches in parallel. Returns one result per
 * message, in order.
 */
export async function sendMessages(
  catalog: CatalogService,
  actor: Actor,
  messages: readonly MessageToSend[],
  identity: SendIdentity,
): Promise<readonly SendResult[]> {
  requireJournalCapacity(catalog.runtime);
  catalog.runtime.memory.mustHaveRoom(actor.user, 'send');

  const results = new Array<SendResult>(messages.length);
  const producer = producerOf(actor, messages, identity);
  const send: Send = { catalog, actor, messages, identity, producer, results };

  const routes = messages.map((message) => routeOf(catalog, actor, message));
  const areKnown = routes.every(({ stream }) => stream !== 0);
  const areDecided = areKnown && (await publishAll(send, routes));
  if (!areDecided) {
    await sendAfterCatchUp(send, areKnown);
  }

  messages.forEach((message, index) => {
    const why = 'error' in results[index]! && whyForbidden(catalog, actor, message);
    if (why) {
      results[index] = refusal('forbidden', why);
    }
  });
  return results;
}

/**
 * Updates this node's catalog, and publishes the undecided messages. A destination may have been
 * created, or deleted and created again, through another node. Rejects only if nothing was
 * published.
 */
async function sendAfterCatchUp(send: Send, hasPublished: boolean): Promise<void> {
  const { catalog, actor, messages, results } = send;
  let code: ErrorCode = 'partition_unavailable';
  try {
    await catalog.catchUp();
    const routes = messages.map((message, index) =>
      results[index] ? undefined : routeOf(catalog, actor, message),
    );
    await publishAll(send, routes);
  } catch (error) {
    if (!hasPublished || !(error instanceof BrokerError)) {
      throw error;
    }
    code = error.code;
  }

  for (const index of messages.keys()) {
    results[index] ??= refusal(code);
  }
}

/**
 * Publishes the messages that have a route. Resolves with whether each partition knew their
 * destinations.
 */
function publishAll(
  send: Send,
  routes: readonly (MessageDestination | undefined)[],
): Promise<boolean> {
  const { actor } = send;
  const batches = splitByPartition(send, routes);
  if (actor.token) {
    recordToken(batches, actor.token);
  }

  if (batches.length === 1) {
    return publish(batches[0]!, send);
  }
  const publishes = batches.map((batch) => publish(batch, send));
  return Promise.all(publishes).then((known) => !known.includes(false));
}

/**
 * Records in each message to a queue which service token sent it. That token may read the message's
 * result.
 */
function recordToken(batches: readonly PartitionBatch[], { id }: { readonly id: string }): void {
  const tokenHash = hashText(id);
  for (const { messages } of batches) {
    for (const { message } of messages) {
      if (!message.address) {
        message.tokenHash = tokenHash;
      }
    }
  }
}

/**
 * The reason why the caller may not send to a message's queue or topic. Undefined if the caller has
 * that permission, or if the destination does not exist.
 */
function whyForbidden(
  { state }: CatalogService,
  actor: Actor,
  { queue, topic }: MessageToSend,
): string | undefined {
  // Such a message is routed as if its destination did not exist, so it uses up its sequence
  // number. Only the response differs.
  const record = topic === undefined ? state.queues.get(queue) : state.topics.get(topic.name);
  const address = topic && addressOf(topic);
  return record === undefined || may(actor, 'send', record, address)
    ? undefined
    : explainRefusal(actor, 'send', record, address);
}

export const addressOf = ({ name, path }: { name: string; path: string }) =>
  path === '' ? name : `${name}/${path}`;

/**
 * Publishes a batch to one partition, and writes each message's outcome to `results` at its
 * position in `indexes`. Returns false if the partition took nothing because it does not know a
 * queue or topic.
 */
async function publish(batch: PartitionBatch, send: Send): Promise<boolean> {
  const { identity, results } = send;
  const { port, messages, indexes } = batch;
  const decidedBelow = identity.decidedBelow?.[port.partition];
  const producer =
    batch.producer && decidedBelow !== undefined
      ? { ...batch.producer, decidedBelow }
      : batch.producer;

  const reply = await (batch.replacesOwn
    ? publishReplacing(send, batch, producer)
    : port.request({ type: 'publish', messages, producer }));
  if (reply.type === 'refused' && isUnknownName(reply.refused)) {
    return false;
  }

  for (const [at, index] of indexes.entries()) {
    if (reply.type === 'published') {
      results[index] = resultOf(port.partition, reply.outcomes[at]!, reply.copies);
    } else if (reply.type === 'refused') {
      results[index] = refusal(reply.refused, reply.detail);
    } else {
      results[index] = refusal('internal');
    }
  }
  if (identity.withUuids && reply.type === 'published') {
    addUuids(batch, reply.outcomes, results);
  }
  return true;
}

function addUuids(
  { indexes }: PartitionBatch,
  outcomes: readonly PublishOutcome[],
  results: SendResult[],
): void {
  for (const [at, index] of indexes.entries()) {
    const result = results[index]!;
    const outcome = outcomes[at]!;
    if ('id' in result && 'offset' in outcome) {
      results[index] = { ...result, uuid: toMessageUuid(result.id, outcome.mark) };
    }
  }
}

/** The destination of one message. */
interface MessageDestination {
  readonly port: PartitionPort;
  /** The id of the message's destination queue or topic, or 0 if the message is to be refused. */
  readonly stream: number;
  /** The `topic/path` to which the message is published. Empty for a message to a queue. */
  readonly address: string;
  readonly isPrivate: boolean;
  readonly replace?: PublishMessage['replace'];
  readonly readsQueue?: boolean;
}

function routeOf(
  catalog: CatalogService,
  actor: Actor,
  message: MessageToSend,
): MessageDestination {
  return message.topic
    ? routeToTopic(catalog, actor, message)
    : routeToQueue(catalog, actor, message);
}

function routeToQueue(
  { state, ports }: CatalogService,
  actor: Actor,
  { queue: name, replace }: MessageToSend,
): MessageDestination {
  const queue = state.queues.get(name);
  const port = queue ? ports.ofQueue(queue) : ports.ofName(name);
  const stream = queue !== undefined && may(actor, 'send', queue) ? queue.id : 0;
  const route = { port, stream, address: '', isPrivate: false };
  if (replace && queue) {
    return { ...route, replace: may(actor, 'deleteMessage', queue) ? 'any' : 'own' };
  }
  if (queue?.options.keepAckedIds) {
    return { ...route, readsQueue: may(actor, 'browse', queue) };
  }
  return route;
}

/**
 * Chooses the partition for a topic message by its key or path, and marks it for refusal if it may
 * not be sent.
 */
function routeToTopic(
  { state, ports }: CatalogService,
  actor: Actor,
  message: MessageToSend,
): MessageDestination {
  const { name, path } = message.topic!;
  const { key, partition: numberedFor } = message;
  const address = addressOf(message.topic!);
  const topic = state.topics.get(name);
  const isOpen = isAddress(address) && topic !== undefined && may(actor, 'send', topic, address);
  const isPrivate = topic?.options.private ?? false;

  const spread = topic?.partitions ?? 1;
  const routingKey = key === '' ? path : key;
  const partition = partitionOfTopicMessage(name, spread, routingKey, ports.all.length);
  const port = ports.of(partition)!;

  // A message that its sender numbered for another partition goes there and is refused: in the
  // right one its sequence number could belong to another message. This happens when a topic was
  // deleted and created again.
  if (numberedFor !== undefined && numberedFor !== partition) {
    return { port: ports.of(numberedFor) ?? port, stream: 0, address, isPrivate };
  }
  return { port, stream: isOpen ? topic.id : 0, address, isPrivate };
}

/**
 * Groups the messages of a publish request into batches by partition. A message without a valid
 * destination is refused here, unless a partition must see its sequence number.
 */
function splitByPartition(
  send: Send,
  routes: readonly (MessageDestination | undefined)[],
): PartitionBatch[] {
  const { actor, messages, producer, results } = send;
  const batches = new Map<string | number, PartitionBatch>();
  for (const [index, route] of routes.entries()) {
    if (route === undefined) {
      continue;
    }

    const message = messages[index]!;
    if (route.stream === 0 && !usesUpSequence(message, producer)) {
      const code = message.topic === undefined ? 'queue_not_found' : topicRefusal(route.address);
      results[index] = refusal(code);
      continue;
    }

    const batch = batchFor(batches, route.port, message, producer);
    const sequence = producer?.oneShot ? batch.messages.length : (message.sequence ?? 0);
    const { ttlMs, keepsKeyOrder, maxDelayMs } = message;
    const item = { message: toEntry(message, route, actor.user), sequence, ttlMs, keepsKeyOrder };

    batch.messages.push(withPermissions(item, route, maxDelayMs));
    batch.replacesOwn ||= route.replace === 'own';
    batch.indexes.push(index);
  }
  return [...batches.values()];
}

/** Informs the leader what the sender may do with an earlier job that has the same dedup id. */
function withPermissions(
  item: PublishMessage,
  { replace, readsQueue }: MessageDestination,
  maxDelayMs: number | undefined,
): PublishMessage {
  if (replace) {
    return { ...item, replace, ...(maxDelayMs && { maxDelayMs }) };
  }
  return readsQueue ? { ...item, readsQueue } : item;
}

/**
 * Whether a message without a valid destination must still go to a partition, so that the
 * producer's sequence numbers there have no gap.
 */
function usesUpSequence({ topic }: MessageToSend, producer: ProducerIdentity | undefined): boolean {
  // A topic message with an Idempotency-Key does not: its partition is unknown until the topic
  // exists.
  return producer !== undefined && !(producer.oneShot && topic !== undefined);
}

/**
 * Publishes a batch whose messages must not replace the jobs of an earlier user with the sender's
 * name.
 */
function publishReplacing(
  { catalog, actor }: Send,
  batch: PartitionBatch,
  producer: ProducerIdentity | undefined,
) {
  return limitReplacing(catalog, actor, batch.port, batch.messages).then(
    (messages) => batch.port.request({ type: 'publish', messages, producer }),
    (error) => {
      if (!(error instanceof BrokerError)) {
        throw error;
      }
      return { type: 'refused', refused: error.code, detail: error.detail } as const;
    },
  );
}

/**
 * Returns the batch in which a message will be sent to its partition, and creates that batch if
 * necessary.
 */
function batchFor(
  batches: Map<string | number, PartitionBatch>,
  port: PartitionPort,
  { topic }: MessageToSend,
  producer: ProducerIdentity | undefined,
): PartitionBatch {
  // With an Idempotency-Key each topic is numbered separately, under its name. So a topic that is
  // created or deleted between two tries does not shift other numbers, and a recreated topic gets
  // no message twice.
  const isSeparate = producer?.oneShot === true && topic !== undefined;
  const key = isSeparate ? `${port.partition}/${topic.name}` : port.partition;

  let batch = batches.get(key);
  if (batch === undefined) {
    const numbering = isSeparate
      ? { ...producer, id: `${producer.id.replaceAll(escapedSlash, '/')}/${topic.name}` }
      : producer;
    batch = { port, producer: numbering, messages: [], indexes: [], replacesOwn: false };
    batches.set(key, batch);
  }
  return batch;
}

export function toEntry(
  message: MessageToSend,
  { stream, address: plain, isPrivate }: Omit<MessageDestination, 'port'>,
  user: string,
): IMessage {
  const address = isPrivate ? withPrivatePrefix(plain) : plain;
  const { payload, contentType, key, dueAt, dedupId = null, retain = null } = message;
  const headers = message.headers as { name: string; value: string }[];
  const keyHash = key === '' ? 0 : hashText(key);

  // The partition sets the null fields. Listing them here gives all messages one shape, which V8
  // handles much faster.
  const entry: IMessage = {
    stream,
    payload,
    contentType,
    headers,
    key,
    keyHash,
    dueAt,
    dedupId,
    publishedBy: user,
    address,
    retain,
    lane: null,
    retry: null,
    expiresAt: null,
    producer: null,
    sequence: null,
    oneShot: null,
    fingerprint: null,
    decidedBelow: null,
    mark: null,
  };

  const options = deliveryOptionsOf(message);
  if (options === undefined) {
    return entry;
  }
  const { priority, ...retry } = options;
  return {
    ...entry,
    lane: priority || null,
    retry: Object.values(retry).some(Boolean) ? (retry as IRetry) : null,
  };
}

/**
 * Returns the producer identity by which a send is deduplicated. An Idempotency-Key acts as a
 * one-shot producer of its user, whose messages are numbered by their position in the batch.
 */
export function producerOf(
  { user }: Actor,
  messages: readonly MessageToSend[],
  { producerId, idempotencyKey }: SendIdentity,
): ProducerIdentity | undefined {
  if (producerId !== undefined) {
    return { id: producerId, oneShot: false, fingerprint: 0 };
  }
  if (idempotencyKey === undefined) {
    return undefined;
  }

  const key = idempotencyKey.replaceAll('/', escapedSlash);
  return { id: `${user}/${key}`, oneShot: true, fingerprint: fingerprintOf(messages) };
}

function fingerprintOf(messages: readonly MessageToSend[]): number {
  let crc = 0;
  for (const { queue, topic, key, payload } of messages) {
    const target = topic === undefined ? queue : `${topic.name}/${topic.path}`;
    crc = crc32(payload, crc32(`${target}/${key}/`, crc));
  }
  return crc;
}

export function resultOf(partition: number, outcome: PublishOutcome, copies: number): SendResult {
  if ('refused' in outcome) {
    const isTemporary =
      outcome.refused === 'storage_full' || outcome.refused === 'not_enough_replicas';
    return refusal(outcome.refused, outcome.detail, isTemporary ? 1_000 : undefined);
  }

  const { offset, duplicate, repeated } = outcome;
  const receipt = { id: formatMessageId(partition, offset), partition, offset, copies, duplicate };
  return repeated ? { ...receipt, repeated } : receipt;
}
