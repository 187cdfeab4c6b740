// Replaces a waiting message or a dead letter of a queue with a corrected one, in one log entry.

import { Entry, type IMessage } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import { jobOwnerOf } from '../../core/dedup/unique-job-ids.ts';
import { formatMessageId, parseMessageId } from '../../core/routing/message-id.ts';
import { requireJournalCapacity } from '../../runtime/store/group-commit-journal.ts';
import type { CatalogService } from '../catalog-service.ts';
import { expectReply, type PartitionPort } from '../partition-ports.ts';
import { isSameAccount } from './message-ownership.ts';
import type { MessageToSend } from './message-types.ts';
import { producerOf, toEntry } from './send-messages.ts';

export interface Correction {
  /** The id of the original. */
  readonly id: string;
  readonly message: MessageToSend;
  readonly idempotencyKey?: string | undefined;
}

export interface CorrectionResult {
  readonly id: string;
  readonly partition: number;
  readonly offset: number;
  readonly copies: number;
  /** The original is a unique job whose id another job holds. */
  readonly withoutId?: true;
}

/**
 * Stores a correction and drops its original. Rejects with `message_gone` if that is leased or has
 * ended.
 */
export function correctMessage(
  catalog: CatalogService,
  actor: Actor,
  correction: Correction,
): Promise<CorrectionResult> {
  const { message: given, idempotencyKey } = correction;
  return catalog.use(actor, 'deleteMessage', 'queue', given.queue, async (target) => {
    const { runtime, ports } = catalog;
    const queue = catalog.find(actor, 'send', 'queue', given.queue);
    requireJournalCapacity(runtime);
    runtime.memory.mustHaveRoom(actor.user, 'send');
    const port = ports.ofQueue(queue);
    const { partition, offset } = parseMessageId(correction.id);
    if (partition !== port.partition) {
      await target.mustExist();
      throw new BrokerError('message_not_found');
    }
    const location = await port.query({ type: 'locate', group: queue.id, offset });
    const original = await readMessage(port, offset);
    const message: IMessage = {
      ...toEntry(given, { stream: queue.id, address: '', isPrivate: false }, actor.user),
      ...jobFieldsOf(catalog, queue, original),
      job: original.message.job ?? null,
      replaces: { offset, ...location, isCorrected: true },
      ttlFrom: original.publishedAt,
    };
    const producer = producerOf(actor, [given], { idempotencyKey });
    const reply = await port.request({
      type: 'publish',
      messages: [{ message, sequence: 0, ttlMs: given.ttlMs }],
      producer,
    });
    const { outcomes, copies } = expectReply('published', reply);
    const outcome = outcomes[0]!;
    if ('refused' in outcome) {
      throw new BrokerError(outcome.refused, outcome.detail ? { detail: outcome.detail } : {});
    }
    catalog.recordLoss('message_deleted', actor, queue);
    const corrected = {
      id: formatMessageId(partition, outcome.offset),
      partition,
      offset: outcome.offset,
      copies,
    };
    const hasLostId = message.dedupId && !(await readMessage(port, outcome.offset)).message.dedupId;
    return hasLostId ? { ...corrected, withoutId: true } : corrected;
  });
}

interface StoredMessage {
  readonly message: IMessage;
  readonly publishedAt: number;
}

async function readMessage(port: PartitionPort, offset: number): Promise<StoredMessage> {
  const { bytes } = await port.query({ type: 'status', offset, history: false });
  const { message, timestamp } = Entry.decode(bytes);
  return { message: message!, publishedAt: timestamp };
}

/** The fields with which a corrected unique job keeps its id, and stays the job of its sender. */
function jobFieldsOf(
  { state }: CatalogService,
  queue: GroupRecord,
  { message, publishedAt }: StoredMessage,
): IMessage {
  if (!queue.options.dedupUntil || !message.dedupId) {
    return { dedupId: null };
  }
  const jobOwner = jobOwnerOf(message);
  // A new user with the name of a deleted sender must not get the job.
  const sent = { stream: queue.id, sender: jobOwner, sentAt: publishedAt };
  return {
    dedupId: message.dedupId,
    ...(isSameAccount(state, sent) && { jobOwner, tokenHash: message.tokenHash || null }),
  };
}
