interface Chunk {
  readonly partition: number;
  readonly baseOffset: number;
  /** The encoded log entries of one cached batch. Emptied when the batch is removed before its eviction. */
  entries: readonly Uint8Array[];
  readonly bytes: number;
}

/** A double-ended queue of cached log batches. Unlike `Array.shift`, taking the first one does not move the others. */
class ChunkQueue {
  readonly #chunks: (Chunk | undefined)[] = [];
  #head = 0;

  get size(): number {
    return this.#chunks.length - this.#head;
  }

  push(chunk: Chunk): void {
    this.#chunks.push(chunk);
  }

  at(place: number): Chunk | undefined {
    return this.#chunks[this.#head + place];
  }

  takeFirst(): Chunk | undefined {
    if (this.size === 0) return undefined;
    const first = this.#chunks[this.#head];
    this.#chunks[this.#head++] = undefined;
    // Compact the array only occasionally, because that moves all elements.
    if (this.#head < 1024 || this.#head < this.size) return first;
    this.#chunks.splice(0, this.#head);
    this.#head = 0;
    return first;
  }

  takeLast(): Chunk | undefined {
    return this.size === 0 ? undefined : this.#chunks.pop();
  }
}

/** Caches the newest entries of all partitions up to a byte limit, so consumers that keep up never read from disk. */
export class RowCache {
  readonly #bytesMax: number;
  /** The cached batches of log entries of all partitions, in eviction order: oldest first. */
  readonly #order = new ChunkQueue();
  readonly #chunks = new Map<number, ChunkQueue>();
  bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  add(partition: number, baseOffset: number, entries: readonly Uint8Array[]): void {
    const bytes = entries.reduce((sum, entry) => sum + entry.length, 0);
    if (bytes > this.#bytesMax / 4) return;
    const chunk = { partition, baseOffset, entries, bytes };
    const chunks = this.#chunks.get(partition) ?? new ChunkQueue();
    this.#chunks.set(partition, chunks);
    chunks.push(chunk);
    this.#order.push(chunk);
    this.bytes += bytes;
    while (this.bytes > this.#bytesMax) this.#evictOldest();
  }

  get(partition: number, offset: number): Uint8Array | undefined {
    const chunks = this.#chunks.get(partition);
    if (chunks === undefined) return undefined;
    let low = 0;
    let high = chunks.size;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (chunks.at(middle)!.baseOffset <= offset) low = middle + 1;
      else high = middle;
    }
    const chunk = low === 0 ? undefined : chunks.at(low - 1);
    return chunk?.entries[offset - chunk.baseOffset];
  }

  /** Removes every cached batch that has an entry at or after `from`, after a truncation or a failed write. */
  removeFrom(partition: number, from: number): void {
    const chunks = this.#chunks.get(partition);
    while (chunks !== undefined && chunks.size > 0) {
      // A truncation can cut a batch in two, because the next leader may have received only its first entries.
      const { baseOffset, entries } = chunks.at(chunks.size - 1)!;
      if (baseOffset + entries.length <= from) return;
      this.#forget(chunks.takeLast()!);
    }
  }

  #evictOldest(): void {
    const oldest = this.#order.takeFirst()!;
    const chunks = this.#chunks.get(oldest.partition);
    if (chunks?.at(0) === oldest) chunks.takeFirst();
    this.#forget(oldest);
  }

  /** Frees a cached batch of log entries. Idempotent, because a removed batch is evicted again later. */
  #forget(chunk: Chunk): void {
    if (chunk.entries.length > 0) this.bytes -= chunk.bytes;
    chunk.entries = [];
  }
}
