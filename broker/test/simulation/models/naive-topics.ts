import { limits } from '../../../../proto/limits.ts';
import type { IEntry } from '../../../../proto/log/protobuf-types.ts';
import { must } from './naive-violation.ts';

/** A topic message in the log, independent of subscriptions. */
export interface NaivePublished {
  readonly offset: number;
  readonly topic: NaiveTopic;
  /** The address as the publisher wrote it. */
  readonly address: string;
  readonly isPrivate: boolean;
  readonly key: string;
  readonly priority: number;
  /** The message's own attempt limit; 0 for none. */
  readonly maxAttempts: number;
  readonly payload: string;
  readonly size: number;
  readonly publishedAt: number;
  readonly dueAt: number;
  readonly expiresAt: number;
  readonly dedupId: string;
  readonly retain?: boolean;
}

export interface NaiveTopic {
  readonly id: number;
  readonly name: string;
  definedAt: number;
  /** Lowest and highest retention among the topic's definitions. */
  leastMs: number;
  mostMs: number;
  leastBytes: number;
  mostBytes: number;
  /** Longest time to live among the topic's definitions; Infinity for none. */
  mostTtl: number;
  /** Shortest and longest dedup window among the topic's definitions. */
  leastWindow: number;
  mostWindow: number;
  /** All messages ever published, by offset. */
  readonly messages: NaivePublished[];
  /** The retained message of each address. */
  readonly retained: Map<string, NaivePublished>;
  /** Messages below this offset can no longer be read. */
  trimmed: number;
  isRemoved: boolean;
}

type Body<K extends keyof IEntry> = NonNullable<IEntry[K]>;

/** A simple model of the topics in one data partition. */
export class NaiveTopics {
  readonly topics = new Map<number, NaiveTopic>();
  readonly #byOffset = new Map<number, NaivePublished>();
  /** Largest difference between the clocks of two leaders. */
  readonly #skewMs: number;

  constructor(skewMs: number) {
    this.#skewMs = skewMs;
  }

  publishedAt(offset: number): NaivePublished | undefined {
    return this.#byOffset.get(offset);
  }

  get all(): IterableIterator<NaivePublished> {
    return this.#byOffset.values();
  }

  publish(published: Omit<NaivePublished, 'topic'>, stream: number): NaivePublished {
    const topic = this.#live(stream);
    const { offset, address, dedupId, publishedAt, expiresAt } = published;
    must(
      address.split('/')[0] === topic.name,
      `${offset} of topic ${topic.name} has the address ${address}`,
    );
    const other =
      dedupId === '' ? undefined : topic.messages.findLast((one) => one.dedupId === dedupId);
    must(
      !other || other.publishedAt + topic.leastWindow <= publishedAt,
      `${offset} repeats the dedup id of ${other?.offset}`,
    );
    const isInTime =
      topic.mostTtl === Number.POSITIVE_INFINITY ||
      (expiresAt > 0 && expiresAt <= publishedAt + topic.mostTtl);
    must(isInTime, `${offset} of topic ${topic.name} outlives what is published there`);
    const message = { ...published, topic };
    topic.messages.push(message);
    if (message.retain && message.payload === '') {
      topic.retained.delete(address);
    } else if (message.retain) {
      topic.retained.set(address, message);
    }
    this.#byOffset.set(offset, message);
    return message;
  }

  /** The messages that can be read now. */
  get kept(): NaivePublished[] {
    return [...this.#byOffset.values()].filter(
      ({ topic, offset }) => !topic.isRemoved && offset >= topic.trimmed,
    );
  }

  define({ id = 0, name, options, catalogOffset }: Body<'topicDefined'>): void {
    const ms = options?.retentionMs ?? 0;
    const bytes = options?.retentionBytes ?? 0;
    const ttl = options?.ttlMs || Number.POSITIVE_INFINITY;
    const window = options?.dedupWindowMs || limits.dedupWindowMsDefault;
    const definedAt = catalogOffset ?? 0;
    const known = this.topics.get(id ?? 0);
    if (known === undefined) {
      const spans = { leastMs: ms, mostMs: ms, leastBytes: bytes, mostBytes: bytes, mostTtl: ttl };
      const topic = {
        id: id ?? 0,
        name: name ?? '',
        definedAt,
        ...spans,
        leastWindow: window,
        mostWindow: window,
        messages: [],
        trimmed: 0,
        isRemoved: false,
      };
      this.topics.set(topic.id, { ...topic, retained: new Map() });
      return;
    }
    must(!known.isRemoved, `topic ${id} is defined again after its removal`);
    must(definedAt >= known.definedAt, `topic ${id} falls back to the definition of ${definedAt}`);
    known.definedAt = definedAt;
    known.leastMs = Math.min(known.leastMs, ms);
    known.mostMs = Math.max(known.mostMs, ms);
    known.leastBytes = Math.min(known.leastBytes, bytes);
    known.mostBytes = Math.max(known.mostBytes, bytes);
    known.mostTtl = Math.max(known.mostTtl, ttl);
    known.leastWindow = Math.min(known.leastWindow, window);
    known.mostWindow = Math.max(known.mostWindow, window);
  }

  remove(id: number): void {
    this.#live(id).isRemoved = true;
  }

  /** Applies a trim. It must not remove a message that every definition retains. */
  trim({ topic: id, below = 0 }: Body<'topicTrimmed'>, now: number): void {
    const topic = this.#live(id ?? 0);
    const end = below ?? 0;
    const hasExpired = ({ retain, expiresAt }: NaivePublished) =>
      retain && expiresAt > 0 && expiresAt <= now;
    for (const message of topic.retained.values()) {
      if (hasExpired(message)) {
        topic.retained.delete(message.address);
      }
    }
    const hasReason =
      end > topic.trimmed || (end === topic.trimmed && topic.messages.some(hasExpired));
    must(hasReason, `topic ${topic.name} is trimmed below ${end} after ${topic.trimmed}`);
    let bytes = 0;
    for (const message of topic.messages.toReversed()) {
      bytes += message.size;
      if (message.offset >= end || message.offset < topic.trimmed) {
        continue;
      }
      const isBeyond =
        now - message.publishedAt > topic.leastMs - this.#skewMs || bytes > topic.leastBytes;
      const what = `${message.offset} of topic ${topic.name}, ${now - message.publishedAt} ms and ${bytes} bytes old`;
      must(isBeyond, `${what}, is trimmed`, 'trimmed early');
    }
    topic.trimmed = end;
  }

  #live(id: number): NaiveTopic {
    const topic = this.topics.get(id);
    must(
      topic !== undefined && !topic.isRemoved,
      `an entry about topic ${id}, which is not in this partition`,
    );
    return topic;
  }
}
