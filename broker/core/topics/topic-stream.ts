import { type ITopicDefined, TopicState } from '../../../proto/log/protobuf-types.ts';
import {
  changeableTopicOptions,
  decodeOptions,
  type OptionValues,
} from '../../../proto/options.ts';
import { assert } from '../assert.ts';
import { type DefinitionIdentity, identityOf } from '../groups/group-definition.ts';
import { type HistoryLimits, RetentionSampler } from '../log/retention-sampler.ts';
import { UnorderedTimeRanges } from './unordered-time-ranges.ts';

export interface TopicDefinition
  extends DefinitionIdentity,
    Omit<OptionValues<typeof changeableTopicOptions>, 'dedupWindowMs'> {
  /** The topic's own dedup window. Absent or 0 for the default (topic-dedup-window.ts). */
  readonly dedupWindowMs?: number;
  /** The number of partitions of the topic. */
  readonly partitions: number;
}

export function decodeTopicDefinition(defined: ITopicDefined): TopicDefinition {
  return {
    ...identityOf(defined),
    ...decodeOptions(changeableTopicOptions, defined.options),
    partitions: defined.partitions ?? 1,
  };
}

export function encodeTopicDefinition(definition: TopicDefinition): ITopicDefined {
  return { ...definition, options: decodeOptions(changeableTopicOptions, definition) };
}

/**
 * A topic's retention limit is divided into this many trim points. It may keep one step too much,
 * never too little.
 */
const samples = 64;

/** The readable messages of one topic in one partition. Part of the replicated state. */
export class TopicStream {
  /** The topic's name and settings. Change them only with `define`. */
  definition!: TopicDefinition;
  accepted = 0;
  acceptedBytes = 0;
  /** The log offset after the topic's newest message. */
  nextMatchFrom = 0;
  /** Messages below this offset can no longer be read from the topic. */
  trimmed = 0;
  /**
   * Whether the topic refuses messages because it is about to be deleted. An update of its settings
   * reopens it.
   */
  isSealed = false;
  readonly unorderedTimeRanges = new UnorderedTimeRanges();
  readonly #span = new RetentionSampler();
  #newestAt = 0;

  constructor(definition: TopicDefinition) {
    this.define(definition);
  }

  define(definition: TopicDefinition): void {
    this.definition = definition;
    this.isSealed = false;
    this.#span.sampleBytes = Math.ceil(definition.retentionBytes / samples);
    this.#span.sampleMs = Math.ceil(definition.retentionMs / samples);
  }

  get id(): number {
    return this.definition.id;
  }

  /** When the topic got its last message, or was created if it never got one. */
  get usedAt(): number {
    return Math.max(this.#newestAt, this.definition.createdAt);
  }

  get hasMessages(): boolean {
    return this.nextMatchFrom > this.trimmed;
  }

  /** The number of messages within the retention. */
  get kept(): number {
    return this.#span.count;
  }

  get keptBytes(): number {
    return this.#span.bytes;
  }

  accept(offset: number, size: number, at: number): void {
    if (at < this.#newestAt) {
      this.unorderedTimeRanges.recordPeak(this.nextMatchFrom - 1, this.#newestAt);
    }

    this.accepted += 1;
    this.acceptedBytes += size;
    this.nextMatchFrom = offset + 1;
    this.#newestAt = at;
    this.#span.add(offset, size, at);
  }

  /**
   * The offset at which a binary search for a time must end, if it begins at `from`. Undefined if
   * all messages from there on are older.
   */
  searchLimit(from: number, time: number): number | undefined {
    const endsLater = this.#newestAt >= time && from < this.nextMatchFrom;
    return (
      this.unorderedTimeRanges.searchLimit(from, time) ??
      (endsLater ? this.nextMatchFrom : undefined)
    );
  }

  /** The offset below which messages exceed the retention, or undefined if none do. */
  trimBelow(now: number): number | undefined {
    const { retentionMs, retentionBytes } = this.definition;
    return this.#endBeyond({ bytes: retentionBytes, ms: retentionMs }, now);
  }

  /** The number of messages that a trim at this time would delete under another retention. */
  countBeyond(retention: HistoryLimits, at: number): number {
    return this.#span.countBelow(this.#endBeyond(retention, at) ?? 0);
  }

  #endBeyond(retention: HistoryLimits, now: number): number | undefined {
    if (!this.hasMessages) {
      return undefined;
    }
    if (now - this.#newestAt > retention.ms) {
      return this.nextMatchFrom;
    }
    const below = this.#span.lastBeyond(retention, now);
    return below !== undefined && below > this.trimmed ? below : undefined;
  }

  trim(below: number): void {
    assert(below >= this.trimmed, `topic ${this.id} trimmed below ${below} after ${this.trimmed}`);
    this.trimmed = below;
    this.#span.trim(below);
    this.unorderedTimeRanges.trim(below);
  }

  /** The hash leaves out the time order, because an old checkpoint does not have it. */
  encode(storedUntil: number, isHashed: boolean): Uint8Array {
    return TopicState.encode({
      definition: encodeTopicDefinition(this.definition),
      accepted: this.accepted,
      acceptedBytes: this.acceptedBytes,
      nextMatchFrom: this.nextMatchFrom,
      trimmed: this.trimmed,
      newestAt: this.#newestAt,
      spanOffsets: this.#span.samples.map(({ offset }) => offset),
      spanBytes: this.#span.samples.map(({ bytes }) => bytes),
      spanCounts: this.#span.samples.map(({ count }) => count),
      spanTimes: this.#span.samples.map(({ at }) => at),
      storedUntil,
      sealed: this.isSealed || null,
      timeOrder: isHashed ? null : this.unorderedTimeRanges.encode(),
    }).finish();
  }

  static decode(bytes: Uint8Array): { topic: TopicStream; storedUntil: number } {
    const state = TopicState.decode(bytes);
    const topic = new TopicStream(decodeTopicDefinition(state.definition ?? {}));
    topic.accepted = state.accepted;
    topic.acceptedBytes = state.acceptedBytes;
    topic.nextMatchFrom = state.nextMatchFrom;
    topic.trimmed = state.trimmed;
    topic.isSealed = state.sealed;
    topic.#newestAt = state.newestAt;
    topic.unorderedTimeRanges.restore(state.timeOrder, state.nextMatchFrom);
    topic.unorderedTimeRanges.trim(state.trimmed);
    const read = state.spanOffsets.map((offset, i) => ({
      offset,
      bytes: state.spanBytes[i]!,
      count: state.spanCounts[i]!,
      at: state.spanTimes[i]!,
    }));
    topic.#span.restore(read, state.acceptedBytes, state.accepted);
    return { topic, storedUntil: state.storedUntil };
  }
}
