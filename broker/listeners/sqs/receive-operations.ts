// The operations of consumers: receive, delete, and change the visibility.
import { hash } from 'node:crypto';
import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import { sqsIdOf } from '../../../proto/log/message-uuid.ts';
import { deadHeaderPrefix } from '../../../proto/options.ts';
import { sqsGivenBack } from '../../../proto/shared/diagnosis/sqs-worker-text.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { QueueDefinition } from '../../router/groups/group-definition-lookup.ts';
import type { Delivery, SettleResult } from '../../router/messages/message-types.ts';
import { tickToBuild } from '../http/unsent-responses.ts';
import { integerIn, type RequestFields, throwMissing } from './decode-request.ts';
import { mapOf } from './encode-response.ts';
import { digestOf, fromStored, isBinary, type MessageAttribute } from './message-content.ts';
import { attributeOf } from './queue-attributes.ts';
import { sequenceNumberOf } from './send-operations.ts';
import {
  arnOf,
  batchOperation,
  type EntryOutcome,
  groupsOf,
  isAccepted,
  isFifo,
  orRefusal,
  queueOf,
  type SqsCall,
  type SqsOperation,
  singleOperation,
} from './sqs-call.ts';
import { invalid, SqsError } from './sqs-error.ts';

const visibilityMax = limits.leaseMsMax / 1000;
const noLeases = { ack: [], nack: [], reject: [], extend: [], release: [] };
const toNack = ({ lease }: { readonly lease: string }) => ({
  lease,
  delayMs: 0,
  error: sqsGivenBack,
});

const receiveMessage: SqsOperation = async (call) => {
  const { fields, identity, consumer } = call;
  const queue = await queueOf(call);
  const max = fields.integer('MaxNumberOfMessages', 1, 10) ?? 1;
  const wait =
    fields.integer('WaitTimeSeconds', 0, 20) ??
    Number(attributeOf(queue, 'ReceiveMessageWaitTimeSeconds'));
  const visibility = fields.integer('VisibilityTimeout', 0, visibilityMax);
  const system = [
    ...fields.texts('AttributeNames'),
    ...fields.texts('MessageSystemAttributeNames'),
  ];
  const own = fields.texts('MessageAttributeNames');
  using waiting = call.beginWait(wait * 1000);
  const leaseMs = visibility ? visibility * 1000 : undefined;
  await call.router.sqsDeliveries.returnLetters(identity, queue.name, call.kind);
  const { ignoresMaxAttempts } = queue;
  const request = {
    max,
    waitMs: waiting.leftMs,
    leaseMs,
    consumer,
    outlivesNode: true,
    ignoresMaxAttempts,
  };
  const deliveries = await call.router.lines.receives.run(identity.user, () =>
    groupsOf(call).receive(identity, queue.name, request, waiting.signal, call.reservation),
  );
  if (deliveries.length === 0) {
    return {};
  }
  if ((visibility ?? Number(attributeOf(queue, 'VisibilityTimeout'))) === 0) {
    await groupsOf(call).settle(identity, queue.name, {
      ...noLeases,
      ignoresMaxAttempts,
      nack: deliveries.map(toNack),
    });
  }
  await tickToBuild(call.reservation);
  return { Messages: deliveries.map((delivery) => toMessage(call, queue, delivery, system, own)) };
};

/**
 * Whether a name or pattern of a receive selects an attribute. The facts about a dead letter come
 * only by name.
 */
function selects(asked: string, { name }: MessageAttribute): boolean {
  if (asked === name || name.startsWith(deadHeaderPrefix)) {
    return asked === name;
  }
  return (
    ['All', '*'].includes(asked) || (asked.endsWith('.*') && name.startsWith(asked.slice(0, -2)))
  );
}

/**
 * Converts a delivery. `system` and `own` name the system attributes and the message attributes to
 * return.
 */
function toMessage(
  call: SqsCall,
  queue: QueueDefinition,
  delivery: Delivery,
  system: readonly string[],
  own: readonly string[],
) {
  const { id, attempt, publishedAt, headers } = delivery;
  const { body, attributes, dedupId, trace } = fromStored(delivery);
  const dead = (fact: string) =>
    headers.find(({ name }) => name === deadHeaderPrefix + fact)?.value ?? '';
  const facts = {
    SenderId: delivery.publishedBy,
    SentTimestamp: String(publishedAt),
    ApproximateReceiveCount: String(
      attempt + (integerIn(dead('attempts'), 0, limits.maxAttemptsMax) ?? 0),
    ),
    ApproximateFirstReceiveTimestamp: String(attempt === 1 ? Math.floor(call.now()) : publishedAt),
    SequenceNumber: isFifo(queue) && sequenceNumberOf(id),
    MessageGroupId: delivery.key,
    MessageDeduplicationId: dedupId,
    AWSTraceHeader: trace,
    DeadLetterQueueSourceArn: dead('queue') && arnOf(call, dead('queue')),
  };
  const isAsked = (name: string) => system.includes('All') || system.includes(name);
  const returned = attributes.filter((attribute) => own.some((asked) => selects(asked, attribute)));
  const toValue = (one: MessageAttribute) => ({
    [isBinary(one) ? 'BinaryValue' : 'StringValue']: one.value,
    DataType: one.type,
  });
  return {
    MessageId: sqsIdOf(delivery),
    ReceiptHandle: delivery.revivedAt ? `${delivery.lease}.${delivery.revivedAt}` : delivery.lease,
    MD5OfBody: hash('md5', body),
    Body: body,
    Attributes: mapOf(Object.entries(facts).filter(([name, value]) => value && isAsked(name))),
    MD5OfMessageAttributes: digestOf(returned),
    MessageAttributes: mapOf(returned.map((attribute) => [attribute.name, toValue(attribute)])),
  };
}

/** The request of one entry. `seconds` is the new visibility, or undefined for a delete. */
interface Settlement {
  readonly lease: string;
  readonly revivedAt: number;
  readonly messageId: string;
  readonly seconds?: number;
}

/**
 * A handle is a lease, which begins with its partition, queue id and offset. The delivery's
 * `revivedAt` may follow.
 */
const handleForm =
  /^((\d{1,4})\.(\d{1,16})\.(\d{1,15})(?:\.\d{1,16}){5}\.[\da-f]{16})(?:\.(\d{1,15}))?$/;

const foreignHandle = () =>
  new SqsError('ReceiptHandleIsInvalid', 'The receipt handle is not from a receive of this queue.');

function readHandle(queue: QueueDefinition, entry: RequestFields): Settlement {
  const [, lease, partition, queueId, offset, revivedAt = 0] =
    handleForm.exec(entry.required('ReceiptHandle')) ?? [];
  if (lease === undefined || Number(queueId) !== queue.id) {
    throw foreignHandle();
  }
  return {
    lease,
    revivedAt: Number(revivedAt),
    messageId: `${Number(partition)}-${Number(offset)}`,
  };
}

function readChange(queue: QueueDefinition, entry: RequestFields): Settlement {
  const seconds =
    entry.integer('VisibilityTimeout', 0, visibilityMax) ?? throwMissing('VisibilityTimeout');
  return { ...readHandle(queue, entry), seconds };
}

/** Builds the handler of the entries that `read` converts to settlements. */
function settling(read: (queue: QueueDefinition, entry: RequestFields) => Settlement) {
  return async (
    call: SqsCall,
    queue: QueueDefinition,
    entries: readonly RequestFields[],
  ): Promise<EntryOutcome[]> => {
    const items = entries.map((entry) => orRefusal(() => read(queue, entry)));
    const {
      ack = [],
      nack = [],
      extend = [],
    } = Object.groupBy(items.filter(isAccepted), ({ seconds }) => {
      if (seconds === undefined) {
        return 'ack';
      }
      return seconds === 0 ? 'nack' : 'extend';
    });
    const results = await groupsOf(call).settle(call.identity, queue.name, {
      ...noLeases,
      late: !isFifo(queue),
      ignoresMaxAttempts: queue.ignoresMaxAttempts,
      ack: ack.map(({ lease }) => lease),
      nack: nack.map(toNack),
      extend: extend.map(({ lease, seconds }) => ({ lease, leaseMs: seconds! * 1000 })),
    });
    const sent = [...ack, ...nack, ...extend];
    return Promise.all(
      items.map((item) =>
        isAccepted(item) ? outcomeOf(call, queue, item, results[sent.indexOf(item)]!) : item,
      ),
    );
  };
}

async function outcomeOf(
  call: SqsCall,
  queue: QueueDefinition,
  item: Settlement,
  result: SettleResult,
) {
  if (!('error' in result)) {
    return undefined;
  }
  // Every settlement can be repeated, so the whole call fails and is retried.
  if (result.error.code !== 'stale_lease') {
    throw new BrokerError(result.error.code, result.error);
  }
  if (item.seconds === undefined) {
    return deleteLate(call, queue, item);
  }
  const isHarmless = item.seconds === 0 && !isFifo(queue) && (await isWaiting(call, queue, item));
  return isHarmless
    ? undefined
    : invalid('The receipt handle has expired, or its message is gone.');
}

/** Deletes a message whose lease has ended. A repeated delete succeeds. */
async function deleteLate(
  { router, identity, kind }: SqsCall,
  { name }: QueueDefinition,
  item: Settlement,
) {
  const found = await router.sqsDeliveries.ackEnded(
    identity,
    kind,
    name,
    item.lease,
    item.revivedAt,
  );
  if (found === 'gone') {
    return undefined;
  }
  if (found === 'unknown') {
    return foreignHandle();
  }
  const way =
    found === 'moved'
      ? 'Look for it in the dead-letter queue.'
      : 'Delete it with the handle of its newest receive, which may be in the dead-letter queue.';
  return invalid(`The receipt handle has expired, and the message is not deleted. ${way}`);
}

/**
 * Whether a message waits for its next delivery, so that a visibility of 0 has its effect already.
 */
async function isWaiting(
  { router, identity }: SqsCall,
  queue: QueueDefinition,
  { messageId }: Settlement,
): Promise<boolean> {
  try {
    const { groups } = await router.messageStatus(identity, messageId);
    return groups.some(
      ({ name, state }) => name === queue.name && ['ready', 'scheduled'].includes(state),
    );
  } catch (error) {
    if (error instanceof BrokerError && errorCatalogue[error.code].status < 429) {
      return false;
    }
    throw error;
  }
}

export const receiveOperations = {
  ReceiveMessage: receiveMessage,
  DeleteMessage: singleOperation(settling(readHandle)),
  DeleteMessageBatch: batchOperation(settling(readHandle)),
  ChangeMessageVisibility: singleOperation(settling(readChange)),
  ChangeMessageVisibilityBatch: batchOperation(settling(readChange)),
};
