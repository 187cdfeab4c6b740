import { randomBytes } from 'node:crypto';
import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import type { IMessage } from '../../../proto/log/protobuf-types.ts';
import { payerOf } from '../../core/catalog/catalog-record.ts';
import { messageSize } from '../../core/groups/data-partition-state.ts';
import type {
  ProducerIdentity,
  PublishOutcome,
  RefusedOutcome,
} from '../../core/partition/input-and-effect-types.ts';
import { payerKey, payingPublisher } from '../../core/partition/publish/quota-check.ts';
import { BatchedTask } from '../../runtime/batched-task.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { SendResult } from '../messages/message-types.ts';
import { refusal, resultOf } from '../messages/send-messages.ts';
import type { PartitionPort } from '../partition-ports.ts';
import { asBrokerError, backOff, isTemporary } from './retry-temporary-errors.ts';

/** The origin of an MQTT message. It decides what the message does at a full quota. */
export type PublishOrigin = 'mqtt3' | 'mqtt5' | 'will';

/** A message on its way to a partition. */
export interface QueuedMessage {
  message: IMessage;
  readonly ttlMs: number | undefined;
  readonly sender: PublishOrigin | undefined;
  readonly passesQuota: boolean;
  /**
   * Aborts when the publisher has gone. The message then does not wait for an unavailable
   * partition.
   */
  readonly signal: AbortSignal | undefined;
  /**
   * Reports the result of publishing this message. `partition_unavailable` means that its topic is
   * being deleted. With `isWaiting`, the message waits for capacity in a quota, and another call
   * follows. Undefined after the last call.
   */
  finish: ((result: SendResult, isWaiting?: true) => void) | undefined;
}

const batchRules = {
  itemsMax: 2_000,
  bytesMax: 1024 * 1024,
  defer: (run: () => void) => setImmediate(run),
};
/**
 * Stands in for a cancelled message in a retried batch. It is not stored, but keeps sequence
 * numbers gapless.
 */
const placeholder: IMessage = { stream: 0, address: '-' };
/**
 * The error codes after which a message was not stored and must be sent again with a new sequence
 * number.
 */
const numberingCodes: readonly ErrorCode[] = ['sequence_stale', 'unknown_producer'];

/** How often waiting messages check whether their owner's quota has capacity again. */
const quotaCheckMs = 200;
/** A stored message has its QoS plus one. */
const storedQos0 = 1;

/** The key of the messages that wait in one line: those of one client to one topic. */
const lineOf = ({ message }: QueuedMessage) =>
  `${message.stream} ${message.publishedBy}/${message.client}`;

const newProducer = (): ProducerIdentity => ({
  id: randomBytes(12).toString('base64url'),
  oneShot: false,
  fingerprint: 0,
});

/**
 * Publishes the messages of all MQTT clients of this node to one partition, in order and one batch
 * at a time. It numbers them as one producer, so a retry never creates a duplicate. A producer for
 * each client would overflow the partition's table of producers, and would need a request for each
 * client.
 */
export class MqttPublishBatcher {
  readonly #catalog: CatalogService;
  readonly #port: PartitionPort;
  readonly #batches = new BatchedTask<QueuedMessage, never>(
    (batch) => this.#publish(batch),
    batchRules,
  );
  /**
   * The messages that wait for capacity in a quota, in order, by `lineOf`. Other messages do not
   * wait for them.
   */
  readonly #waiting = new Map<
    string,
    { readonly detail: string | undefined; readonly messages: QueuedMessage[] }
  >();
  #producer = newProducer();
  #sequence = 0;

  constructor(catalog: CatalogService, port: PartitionPort) {
    this.#catalog = catalog;
    this.#port = port;
  }

  add(queued: QueuedMessage): void {
    if (this.#isBehindWaiting(queued)) {
      this.#wait(queued);
    } else {
      this.#batches.push(queued, messageSize(queued.message));
    }
  }

  /**
   * Publishes a batch. Messages whose sequence numbers are refused are sent again by a new
   * producer.
   */
  async #publish(batch: readonly QueuedMessage[]): Promise<[]> {
    for (let failures = 1; !(await this.#attempt(batch)); failures++) {
      await this.#recover(batch, failures);
    }
    this.#sequence += batch.length;
    const unnumbered = batch.filter(({ finish }) => finish !== undefined);
    if (unnumbered.length === 0) {
      return [];
    }
    this.#producer = newProducer();
    this.#sequence = 0;
    return this.#publish(unnumbered);
  }

  /**
   * Sends a batch and passes on the final results. Returns false if it must be sent again with the
   * same numbers.
   */
  async #attempt(batch: readonly QueuedMessage[]): Promise<boolean> {
    if (this.#catalog.runtime.notServing !== undefined) {
      return refuseAll(batch, { refused: 'shutting_down' });
    }
    const messages = batch.map(({ message, ttlMs, passesQuota }, index) => ({
      message,
      ttlMs,
      passesQuota,
      sequence: this.#sequence + index,
    }));
    const reply = await this.#port
      .request({ type: 'publish', messages, producer: this.#producer })
      .catch((error) => ({ type: 'refused', refused: asBrokerError(error).code }) as const);
    if (reply.type === 'published') {
      return this.#finishAll(batch, reply.outcomes, reply.copies);
    }
    if (reply.type !== 'refused') {
      return refuseAll(batch, { refused: 'internal' });
    }
    if ('sealedTopic' in reply) {
      this.#refuseSome(batch, ({ message }) => message.stream === reply.sealedTopic, reply);
    } else if (reply.refused === 'topic_not_found') {
      await this.#catalog.catchUp().catch(() => undefined);
    } else if (!isTemporary(reply.refused)) {
      return refuseAll(batch, reply);
    }
    return false;
  }

  #finishAll(
    batch: readonly QueuedMessage[],
    outcomes: readonly PublishOutcome[],
    replicas: number,
  ): boolean {
    let isDecided = true;
    let waits = false;
    for (const [index, outcome] of outcomes.entries()) {
      if ('refused' in outcome && isTemporary(outcome.refused)) {
        isDecided = false;
      } else if (
        'refused' in outcome &&
        outcome.refused === 'quota_exceeded' &&
        this.#mayWait(batch[index]!)
      ) {
        waits = true;
        this.#wait({ ...batch[index]! }, outcome.detail);
        forget(batch[index]!);
      } else if (!('refused' in outcome && numberingCodes.includes(outcome.refused))) {
        finish(batch[index]!, resultOf(this.#port.partition, outcome, replicas));
      }
    }
    if (waits) {
      for (const later of this.#batches.remove((one) => this.#isBehindWaiting(one))) {
        this.#wait(later);
      }
    }
    return isDecided;
  }

  /** Whether a message that meets a full quota waits for capacity. */
  #mayWait({ message, sender }: QueuedMessage): boolean {
    if (message.qos === storedQos0) {
      return false;
    }
    const { state } = this.#catalog;
    if (sender !== 'mqtt5') {
      return sender === 'mqtt3';
    }
    const topic = state.topicById(message.stream!);
    const payer = (topic && payingPublisher(topic, message)) ?? payerOf(topic);
    return state.user(payer)?.quotas?.mqtt5WhenFull !== 'refuse';
  }

  #isBehindWaiting(queued: QueuedMessage): boolean {
    return (
      this.#waiting.size > 0 &&
      this.#waiting.has(lineOf(queued)) &&
      !queued.passesQuota &&
      this.#mayWait(queued)
    );
  }

  /** Sets a message aside until its quota has capacity, and notifies its publisher. */
  #wait(queued: QueuedMessage, detail?: string): void {
    if (this.#waiting.size === 0) {
      this.#resumeLater();
    }
    const line = this.#waiting.getOrInsert(lineOf(queued), { detail, messages: [] });
    line.messages.push(queued);
    queued.finish?.(refusal('quota_exceeded', line.detail), true);
  }

  /**
   * Queues waiting messages again when their wait is over. Drops them if their publisher has gone.
   */
  #resumeLater(): void {
    const { runtime } = this.#catalog;
    runtime.after(quotaCheckMs, () => {
      const ended = [...this.#waiting].filter(
        ([, { messages }]) => !this.#stillWaits(messages[0]!),
      );
      for (const [key] of ended) {
        this.#waiting.delete(key);
      }
      if (this.#waiting.size > 0) {
        this.#resumeLater();
      }
      for (const queued of ended.flatMap(([, { messages }]) => messages)) {
        if (queued.signal?.aborted) {
          finish(queued, refusal('outcome_unknown'));
        } else {
          this.add(queued);
        }
      }
    });
  }

  #stillWaits(queued: QueuedMessage): boolean {
    const { state, overQuota, runtime } = this.#catalog;
    const topic = state.topicById(queued.message.stream!);
    const isFull =
      topic !== undefined &&
      overQuota.has(payingPublisher(topic, queued.message) ?? payerKey(topic));
    return isFull && !queued.signal?.aborted && !runtime.notServing && this.#mayWait(queued);
  }

  /**
   * Prepares the retry of a failed publish: backs off, and drops messages whose topic or publisher
   * has gone.
   */
  async #recover(batch: readonly QueuedMessage[], failures: number): Promise<void> {
    const { runtime } = this.#catalog;
    await backOff(runtime, failures);
    // The partition may lack a topic that another node has just created.
    await this.#port.applyCatalog(runtime.catalog.log.highWatermark - 1).catch(() => undefined);
    for (const queued of batch) {
      // One message for a deleted topic makes the partition refuse the whole batch.
      if (this.#catalog.state.topicById(queued.message.stream!) === undefined) {
        queued.message = placeholder;
      }
    }
    this.#refuseSome(batch, ({ signal }) => signal?.aborted === true, {
      refused: 'outcome_unknown',
    });
  }

  /** Refuses the matching messages, both in the batch and behind it. */
  #refuseSome(
    batch: readonly QueuedMessage[],
    matches: (queued: QueuedMessage) => boolean,
    refused: RefusedOutcome,
  ): void {
    refuseAll([...batch.filter(matches), ...this.#batches.remove(matches)], refused);
  }
}

function finish(queued: QueuedMessage, result: SendResult): void {
  queued.finish?.(result);
  forget(queued);
}

/** Takes a message out of its batch. A retry of the batch sends a placeholder instead. */
function forget(queued: QueuedMessage): void {
  queued.finish = undefined;
  queued.message = placeholder;
}

function refuseAll(messages: readonly QueuedMessage[], { refused, detail }: RefusedOutcome): true {
  for (const queued of messages) {
    finish(queued, refusal(refused, detail));
  }
  return true;
}
