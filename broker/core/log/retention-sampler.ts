export interface SpanSample {
  readonly offset: number;
  /** The total size of all log entries before this sampled position, including trimmed ones. */
  readonly bytes: number;
  /** The number of log entries before this sampled position, including trimmed ones. */
  readonly count: number;
  readonly at: number;
}

export interface HistoryLimits {
  readonly bytes: number;
  readonly ms: number;
}

/** Samples the size and age of a topic's messages, to find the offset at which to trim them. */
export class RetentionSampler {
  /**
   * The log growth between two sampled trim points. Should be a small fraction of the retention
   * limit.
   */
  sampleBytes = 256 * 1024;
  /** The time after which a new trim point is sampled, even if the log has grown little. */
  sampleMs = Number.POSITIVE_INFINITY;
  readonly #samples: SpanSample[] = [];
  #bytes = 0;
  #count = 0;

  add(offset: number, bytes: number, at: number): void {
    const last = this.#samples.at(-1);
    if (
      last === undefined ||
      this.#bytes - last.bytes >= this.sampleBytes ||
      at - last.at >= this.sampleMs
    ) {
      this.#samples.push({ offset, bytes: this.#bytes, count: this.#count, at });
    }
    this.#bytes += bytes;
    this.#count += 1;
  }

  /**
   * The newest sampled log offset beyond the retention limits. All earlier entries are beyond them
   * too.
   */
  lastBeyond({ bytes, ms }: HistoryLimits, now: number): number | undefined {
    return this.#samples.findLast(
      (sample) => this.#bytes - sample.bytes > bytes || now - sample.at > ms,
    )?.offset;
  }

  /** The number of entries that `trim` would take from the history. */
  countBelow(below: number): number {
    const firstKept = this.#samples.find((sample) => sample.offset >= below);
    return this.count - (firstKept ? this.#count - firstKept.count : 0);
  }

  trim(below: number): void {
    const kept = this.#samples.findIndex((sample) => sample.offset >= below);
    this.#samples.splice(0, kept < 0 ? this.#samples.length : kept);
  }

  /** The size of the log entries that retention has not trimmed yet. */
  get bytes(): number {
    return this.#bytes - (this.#samples[0]?.bytes ?? this.#bytes);
  }

  /** The number of entries in the untrimmed history. */
  get count(): number {
    return this.#count - (this.#samples[0]?.count ?? this.#count);
  }

  get samples(): readonly SpanSample[] {
    return this.#samples;
  }

  restore(samples: readonly SpanSample[], bytes: number, count: number): void {
    this.#samples.splice(0, this.#samples.length, ...samples);
    this.#bytes = bytes;
    this.#count = count;
  }
}
