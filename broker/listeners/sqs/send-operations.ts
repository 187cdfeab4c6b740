import { hash } from 'node:crypto';
import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { QueueDefinition } from '../../router/groups/group-definition-lookup.ts';
import type { MessageToSend, SendResult } from '../../router/messages/message-types.ts';
import { sendWhenAdmitted } from '../http/send-admission.ts';
import type { RequestFields } from './decode-request.ts';
import { digestOf, readContent, type SqsContent, sizeOf, toStored } from './message-content.ts';
import { attributeOf } from './queue-attributes.ts';
import {
  batchOperation,
  type EntryOutcome,
  isAccepted,
  isFifo,
  orRefusal,
  type SqsCall,
  singleOperation,
} from './sqs-call.ts';
import { invalid, SqsError, toSqsError } from './sqs-error.ts';

/** The `SequenceNumber` of a message in a FIFO queue: its offset in 20 digits. */
export const sequenceNumberOf = (id: string): string =>
  id.slice(id.indexOf('-') + 1).padStart(20, '0');

async function send(
  call: SqsCall,
  queue: QueueDefinition,
  entries: readonly RequestFields[],
): Promise<EntryOutcome[]> {
  // Clients know a FIFO queue by its name, so they give no ids to an ordered queue of another name.
  if (isFifo(queue) && queue.name.endsWith('.fifo')) {
    for (const entry of entries) {
      mustHaveIds(queue, entry);
    }
  }
  const contents = entries.map((entry) => orRefusal(() => readContent(entry)));
  const bytes = sumOf(contents.filter(isAccepted), sizeOf);
  if (bytes > limits.sqsMessageBytesMax && entries[0] !== call.fields) {
    throw new SqsError(
      'BatchRequestTooLong',
      `A batch has at most ${limits.sqsMessageBytesMax} bytes, not ${bytes}.`,
    );
  }
  const messages = contents.map((content, index) =>
    isAccepted(content)
      ? orRefusal(() => toOutgoing(queue, entries[index]!, content, call))
      : content,
  );
  const results = (await publish(call, messages.filter(isAccepted))).values();
  return messages.map((message, index) =>
    isAccepted(message)
      ? outcomeOf(queue, contents[index] as SqsContent, results.next().value!)
      : message,
  );
}

/**
 * Refuses a FIFO message without a group or a deduplication id. As at AWS, that fails its whole
 * batch.
 */
function mustHaveIds(queue: QueueDefinition, entry: RequestFields): void {
  entry.required('MessageGroupId');
  if (
    entry.text('MessageDeduplicationId') ||
    attributeOf(queue, 'ContentBasedDeduplication') === 'true'
  ) {
    return;
  }
  throw invalid(
    'The message needs a MessageDeduplicationId, or its queue needs ContentBasedDeduplication.',
  );
}

function readId(entry: RequestFields, name: string): string | undefined {
  const id = entry.text(name);
  if (id === undefined || /^[!-~]{1,128}$/.test(id)) {
    return id;
  }
  throw invalid(`${name} has 1 to 128 ASCII letters, digits and punctuation marks.`);
}

function toOutgoing(
  queue: QueueDefinition,
  entry: RequestFields,
  content: SqsContent,
  call: SqsCall,
): MessageToSend {
  const fifo = isFifo(queue);
  const now = call.now();
  const sizeMax = Number(attributeOf(queue, 'MaximumMessageSize'));
  if (sizeOf(content) > sizeMax) {
    throw invalid(`A message of this queue has at most ${sizeMax} bytes.`);
  }
  const key = readId(entry, 'MessageGroupId') ?? '';
  const isByContent = fifo && attributeOf(queue, 'ContentBasedDeduplication') === 'true';
  const id =
    readId(entry, 'MessageDeduplicationId') ??
    (isByContent ? hash('sha256', content.body) : undefined);
  if (id !== undefined && !fifo) {
    throw invalid('Only a FIFO queue takes a MessageDeduplicationId.');
  }
  const ownDelay = entry.integer('DelaySeconds', 0, limits.delayMsMax / 1000);
  if (ownDelay && fifo) {
    throw invalid('A message of a FIFO queue has no DelaySeconds. Set them on the queue.');
  }
  const delay = (fifo ? undefined : ownDelay) ?? Number(attributeOf(queue, 'DelaySeconds'));
  const isPerGroup =
    id !== undefined && attributeOf(queue, 'DeduplicationScope') === 'messageGroup';
  return {
    ...toStored({ ...content, dedupId: id, trace: content.trace ?? call.trace }),
    queue: queue.name,
    key,
    dueAt: delay && Math.floor(now) + delay * 1000,
    keepsKeyOrder: fifo,
    dedupId: isPerGroup ? hash('sha256', `${key} ${id}`) : id,
    sequence: undefined,
  };
}

/**
 * Sends messages in one call. Throws a refusal that is not about single messages, so that the call
 * is retried.
 */
async function publish(
  { router, identity, invocationId }: SqsCall,
  messages: readonly MessageToSend[],
) {
  if (messages.length === 0) {
    return [];
  }
  const sender = { withUuids: true, ...(invocationId && { idempotencyKey: invocationId }) };
  const results = await sendWhenAdmitted(router, identity, messages, sender);
  const errors = results.flatMap((result) => ('error' in result ? result.error : []));
  const common = errors.find(({ code }) => ![400, 413].includes(errorCatalogue[code].status));
  // The invocation id keeps a retry from doubling the accepted messages.
  const isRetried = invocationId && common && errorCatalogue[common.code].status === 503;
  if (common && (isRetried || errors.length === results.length)) {
    throw new BrokerError(common.code, common);
  }
  return results;
}

function outcomeOf(
  queue: QueueDefinition,
  { body, attributes, trace }: SqsContent,
  result: SendResult,
): EntryOutcome {
  if ('error' in result) {
    return toSqsError(new BrokerError(result.error.code, result.error));
  }
  return {
    MessageId: result.uuid,
    MD5OfMessageBody: hash('md5', body),
    MD5OfMessageAttributes: digestOf(attributes),
    MD5OfMessageSystemAttributes:
      trace && digestOf([{ name: 'AWSTraceHeader', type: 'String', value: trace }]),
    SequenceNumber: isFifo(queue) ? sequenceNumberOf(result.id) : undefined,
  };
}

export const sendOperations = {
  SendMessage: singleOperation(send),
  SendMessageBatch: batchOperation(send),
};
