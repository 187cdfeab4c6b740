import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import type { Chasqui, ReceivedMessage } from '../../../tui/client/client.ts';
import { createQueues } from '../harness/create-queues.ts';
import { keepSending } from '../harness/traffic.ts';

/** Each payload begins with this text, so that a search of the files finds it. */
export const payloadPrefix = 'growth-payload';
export const queueCount = 64;
export const topicPartitions = 8;
/** The missing messages count as lost when none has arrived for this long. It exceeds a lease. */
const lostAfterMs = 90_000;

/** One send of the steady traffic. */
export interface TimedSend {
  /** The time at which the send was due, in ms since 1970. */
  readonly dueAt: number;
  readonly waitedMs: number;
}

/** Sends random payloads to many queues and a topic, and checks that each arrives unchanged. */
export class CheckedTraffic {
  /** The error of each send that failed. */
  readonly failures: string[] = [];
  /** The number of acks that failed, or whose outcome is unknown. */
  failedAcks = 0;
  readonly #client: Chasqui;
  readonly #name: string;
  readonly #payloadBytes: number;
  readonly #queues: readonly string[];
  /** The checksums of the messages that have not arrived, by their numbers. */
  readonly #missing = new Map<number, number>();
  #sent = 0;
  #arrivedAt = 0;

  /** `name` is the name of the topic and its subscription, and begins the names of the queues. */
  constructor(client: Chasqui, name: string, payloadBytes: number) {
    this.#client = client;
    this.#name = name;
    this.#payloadBytes = payloadBytes;
    this.#queues = Array.from({ length: queueCount }, (_, index) => `${name}-${index}`);
  }

  async create(): Promise<void> {
    const name = this.#name;
    await createQueues(this.#client, this.#queues);
    await this.#client.topics.create({ name, partitions: topicPartitions });
    await this.#client.subscription(name).put({ filter: `${name}/#` });
  }

  /** Sends payloads of this total size as fast as possible. */
  async fill(bytes: number): Promise<void> {
    const messages = Math.ceil(bytes / this.#payloadBytes);
    await keepSending(() => this.#send(), { inFlight: 200, messages });
  }

  /** Sends at a fixed rate until `signal` aborts, however long the responses take. */
  async sendSteadily(perSecond: number, signal: AbortSignal): Promise<TimedSend[]> {
    const sends: Promise<TimedSend>[] = [];
    const began = Date.now();
    while (!signal.aborted) {
      const dueAt = began + (sends.length * 1_000) / perSecond;
      if (dueAt > Date.now()) {
        await sleep(Math.max(1, dueAt - Date.now()));
      }
      sends.push(this.#send().then(() => ({ dueAt, waitedMs: Date.now() - dueAt })));
    }
    return Promise.all(sends);
  }

  /** Consumes until `sending` has ended and no message is left. Returns the number of lost ones. */
  async consume(sending?: Promise<unknown>): Promise<number> {
    const stop = new AbortController();
    const onError = () => this.failedAcks++;
    const options = { concurrency: 10, onError, signal: stop.signal };
    const queues = this.#queues.map((name) => this.#client.queue(name));
    const sources = [...queues, this.#client.subscription(this.#name)];
    const workers = sources.map((source) => source.work(this.#check, options));

    await sending;
    this.#arrivedAt = Date.now();
    while (this.#missing.size > 0 && Date.now() - this.#arrivedAt < lostAfterMs) {
      await sleep(100);
    }

    stop.abort();
    await Promise.all(workers);
    return this.#missing.size;
  }

  async #send(): Promise<void> {
    const number = this.#sent++;
    const payload = randomBytes(this.#payloadBytes);
    payload.write(payloadPrefix);
    payload.writeUInt32BE(number, payloadPrefix.length);
    this.#missing.set(number, crc32(payload));

    // Each partition of the topic gets as many messages as one queue.
    const queue = this.#queues[number % (queueCount + topicPartitions)];
    try {
      await (queue === undefined
        ? this.#client.topic(this.#name).publish('all', { payload, key: String(number) })
        : this.#client.queue(queue).send({ payload }));
    } catch (error) {
      this.#missing.delete(number);
      this.failures.push(String(error));
    }
  }

  readonly #check = (message: ReceivedMessage): void => {
    const payload = Buffer.from(message.bytes());
    const number = payload.readUInt32BE(payloadPrefix.length);
    if (this.#missing.get(number) === crc32(payload)) {
      this.#missing.delete(number);
      this.#arrivedAt = Date.now();
    }
  };
}
