import { sumOf } from '../../../proto/shared/sum.ts';
import type { SipKey } from '../packed/sip-hash.ts';
import { SortedTable } from '../packed/sorted-table.ts';
import { hashId } from './packed-dedup-ids.ts';

/** A range of one producer's consecutive sequence numbers, stored at consecutive log offsets. */
export interface SequenceRun {
  firstSequence: number;
  lastSequence: number;
  firstOffset: number;
}

export interface ProducerHistory {
  readonly fingerprint: number;
  /**
   * The producer's recent ranges of sequence numbers with their offsets, oldest first. Never empty.
   */
  readonly runs: SequenceRun[];
  /** The producer may still repeat the sequence numbers from here on, so they are not forgotten. */
  decidedBelow: number;
}

/**
 * The hash only finds a record, and the id in the record decides. So its keys need not be secret.
 */
const hashKeys: readonly SipKey[] = [
  { k0: [1, 2], k1: [3, 4] },
  { k0: [5, 6], k1: [7, 8] },
];
/** The value in a removed record's field `hash`. */
const removed = -1;

/** The byte positions within a record. The ranges follow, and then the id's characters. */
const fields = {
  hash: 0,
  decidedBelow: 8,
  fingerprint: 16,
  runCount: 20,
  idLength: 22,
  charBytes: 24,
  runs: 25,
};
export const runBytes = 24;

/** Producers in the order in which they were added, in one buffer outside the heap. */
export class PackedProducers {
  #view = new DataView(new ArrayBuffer(0));
  /** The records lie between these two positions. Removed ones stay until the buffer is rebuilt. */
  #start = 0;
  #end = 0;
  #liveBytes = 0;
  /** Rows of a record's hash and position. */
  readonly #index = new SortedTable(2);
  /** The last id that was hashed. One publish asks for the same id several times. */
  #hashed = { id: '', hash: hashOf('') };

  get size(): number {
    return this.#index.count;
  }

  get memoryBytes(): number {
    return this.#view.byteLength + this.#index.memoryBytes;
  }

  get(id: string): ProducerHistory | undefined {
    const at = this.#find(id);
    return at === undefined ? undefined : this.#producerAt(at);
  }

  /** Removes a producer and returns it. */
  take(id: string): ProducerHistory | undefined {
    const at = this.#find(id);
    return at === undefined ? undefined : this.#remove(at);
  }

  /** Removes the producer that was added first, and returns it with its id. */
  takeOldest(): [string, ProducerHistory] | undefined {
    while (this.#start < this.#end && this.#hashAt(this.#start) === removed) {
      this.#start += this.#bytesAt(this.#start);
    }
    return this.#start < this.#end
      ? [this.#idAt(this.#start), this.#remove(this.#start)]
      : undefined;
  }

  /** Packs many producers at once, oldest first. */
  static of(producers: readonly (readonly [string, ProducerHistory])[]): PackedProducers {
    const packed = new PackedProducers();
    packed.#view = new DataView(
      new ArrayBuffer(sumOf(producers, ([id, one]) => producerBytesOf(id, one))),
    );
    for (const [id, producer] of producers) {
      packed.#append(id, producer);
    }
    packed.#buildIndex();
    return packed;
  }

  /** Adds a producer that is not here yet. */
  add(id: string, producer: ProducerHistory): void {
    const bytes = producerBytesOf(id, producer);
    if (this.#end + bytes > this.#view.byteLength) {
      this.#rebuild(bytes);
    }
    const at = this.#append(id, producer);
    this.#index.set([this.#hashAt(at), at]);
  }

  /**
   * Writes a record after the last one, and returns its position. The buffer must have enough free
   * space.
   */
  #append(id: string, { fingerprint, runs, decidedBelow }: ProducerHistory): number {
    const charBytes = charBytesOf(id);
    const view = this.#view;
    const at = this.#end;
    view.setFloat64(at + fields.hash, hashOf(id));
    view.setFloat64(at + fields.decidedBelow, decidedBelow);
    view.setUint32(at + fields.fingerprint, fingerprint);
    view.setUint16(at + fields.runCount, runs.length);
    view.setUint16(at + fields.idLength, id.length);
    view.setUint8(at + fields.charBytes, charBytes);
    let next = at + fields.runs;
    for (const { firstSequence, lastSequence, firstOffset } of runs) {
      view.setFloat64(next, firstSequence);
      view.setFloat64(next + 8, lastSequence);
      view.setFloat64(next + 16, firstOffset);
      next += runBytes;
    }
    for (let index = 0; index < id.length; index++) {
      if (charBytes === 1) {
        view.setUint8(next + index, id.charCodeAt(index));
      } else {
        view.setUint16(next + 2 * index, id.charCodeAt(index));
      }
    }
    this.#end += this.#bytesAt(at);
    this.#liveBytes += this.#bytesAt(at);
    return at;
  }

  /** Yields the producers with their ids, oldest first. */
  *[Symbol.iterator](): Generator<[string, ProducerHistory]> {
    for (const at of this.#positions()) {
      yield [this.#idAt(at), this.#producerAt(at)];
    }
  }

  #find(id: string): number | undefined {
    if (this.size === 0) {
      return undefined;
    }
    if (this.#hashed.id !== id) {
      this.#hashed = { id, hash: hashOf(id) };
    }
    const { hash } = this.#hashed;
    for (
      let row = this.#index.lastBefore([hash + 1]);
      row?.[0] === hash;
      row = this.#index.lastBefore(row)
    ) {
      if (this.#idAt(row[1]!) === id) {
        return row[1];
      }
    }
    return undefined;
  }

  #remove(at: number): ProducerHistory {
    this.#index.remove([this.#hashAt(at), at]);
    this.#view.setFloat64(at + fields.hash, removed);
    this.#liveBytes -= this.#bytesAt(at);
    return this.#producerAt(at);
  }

  /** Copies the live records into a new buffer, with space for `bytes` and for a quarter more. */
  #rebuild(bytes: number): void {
    const source = new Uint8Array(this.#view.buffer);
    const target = new Uint8Array(Math.ceil((this.#liveBytes + bytes) * 1.25));
    let end = 0;
    for (const at of this.#positions()) {
      target.set(source.subarray(at, at + this.#bytesAt(at)), end);
      end += this.#bytesAt(at);
    }
    this.#view = new DataView(target.buffer);
    this.#start = 0;
    this.#end = end;
    this.#buildIndex();
  }

  #buildIndex(): void {
    const positions = Float64Array.from(this.#positions());
    const hashes = positions.map((at) => this.#hashAt(at));
    const order = indexesBelow(positions.length).sort((a, b) => hashes[a]! - hashes[b]! || a - b);
    this.#index.clear();
    this.#index.load(order, hashes, positions);
  }

  /** The positions of the records that are not removed, oldest first. */
  #positions(): number[] {
    const positions: number[] = [];
    for (let at = this.#start; at < this.#end; at += this.#bytesAt(at)) {
      if (this.#hashAt(at) !== removed) {
        positions.push(at);
      }
    }
    return positions;
  }

  #hashAt(at: number): number {
    return this.#view.getFloat64(at + fields.hash);
  }

  #idPosition(at: number): number {
    return at + fields.runs + this.#view.getUint16(at + fields.runCount) * runBytes;
  }

  #bytesAt(at: number): number {
    const idBytes =
      this.#view.getUint16(at + fields.idLength) * this.#view.getUint8(at + fields.charBytes);
    return this.#idPosition(at) + idBytes - at;
  }

  #idAt(at: number): string {
    const view = this.#view;
    const from = this.#idPosition(at);
    const length = view.getUint16(at + fields.idLength);
    const isNarrow = view.getUint8(at + fields.charBytes) === 1;
    const codes: number[] = new Array(length);
    for (let index = 0; index < length; index++) {
      codes[index] = isNarrow ? view.getUint8(from + index) : view.getUint16(from + 2 * index);
    }
    return String.fromCharCode(...codes);
  }

  #producerAt(at: number): ProducerHistory {
    const view = this.#view;
    const runs: SequenceRun[] = [];
    for (let next = at + fields.runs; next < this.#idPosition(at); next += runBytes) {
      const firstSequence = view.getFloat64(next);
      runs.push({
        firstSequence,
        lastSequence: view.getFloat64(next + 8),
        firstOffset: view.getFloat64(next + 16),
      });
    }
    const fingerprint = view.getUint32(at + fields.fingerprint);
    return { fingerprint, runs, decidedBelow: view.getFloat64(at + fields.decidedBelow) };
  }
}

const charBytesOf = (id: string): number => (/[\u0100-\uffff]/.test(id) ? 2 : 1);

/** The size of a producer's record. */
export const producerBytesOf = (id: string, { runs }: ProducerHistory): number =>
  fields.runs + runs.length * runBytes + id.length * charBytesOf(id);

const indexesBelow = (count: number): Uint32Array =>
  new Uint32Array(count).map((_, index) => index);

/** A hash of 52 bits. */
function hashOf(id: string): number {
  const [high, low] = hashId(hashKeys, 0, id);
  return (high >>> 12) * 2 ** 32 + (low >>> 0);
}
