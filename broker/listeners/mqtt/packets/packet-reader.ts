import { isUtf8 } from 'node:buffer';
import { copyWithMargins, ownBufferBytes } from '../../../../proto/log/encode-entries.ts';
import { freeBuffer } from '../../free-buffer.ts';
import {
  forbiddenCharacter,
  MqttError,
  malformed,
  packetTypes,
  type UserProperty,
} from './packet.ts';

const noBytes: Buffer = Buffer.alloc(0);
/**
 * The bytes that are kept of an oversized MQTT 3 PUBLISH: enough for the longest topic, its length
 * and a packet id.
 */
const headBytes = 0xffff + 4;

/** The most that one read from a socket returns. */
const chunkBytes = 64 * 1024;

/** Reads the fields of one packet, and never past its end. Methods throw `MqttError`. */
export class PacketReader {
  /** The packet's first byte: its type and flags. */
  readonly header: number;
  /** Whether the packet was too large, and only its beginning was kept. */
  isCut = false;
  /** Whether nothing else uses the packet's buffer. */
  ownsBytes = false;
  readonly #bytes: Buffer;
  readonly #end: number;
  #at: number;

  constructor(header: number, bytes: Buffer, start: number, end: number) {
    this.header = header;
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
  }

  get remaining(): number {
    return this.#end - this.#at;
  }

  byte(): number {
    return this.#bytes[this.#skip(1)]!;
  }

  uint16(): number {
    return this.#bytes.readUInt16BE(this.#skip(2));
  }

  uint32(): number {
    return this.#bytes.readUInt32BE(this.#skip(4));
  }

  varint(): number {
    let value = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.byte();
      if (byte === 0 && shift > 0) {
        throw malformed('A number uses more bytes than it needs.');
      }
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        return value;
      }
    }
    throw malformed('A number has more than four bytes.');
  }

  /** Reads a binary field. It is copied, because it may outlive the packet's buffer. */
  binary(): Buffer {
    const start = this.#skip(this.uint16());
    return Buffer.from(this.#bytes.subarray(start, this.#at));
  }

  text(): string {
    const start = this.#skip(this.uint16());
    const text = this.#bytes.toString('utf8', start, this.#at);
    // Decoding turns invalid bytes into U+FFFD, but a client may also send that character itself.
    if (text.includes('\ufffd') && !isUtf8(this.#bytes.subarray(start, this.#at))) {
      throw malformed('A text is not UTF-8.');
    }
    if (forbiddenCharacter.test(text)) {
      throw malformed('A text contains a control character or a noncharacter.');
    }
    return text;
  }

  pair(): UserProperty {
    return { name: this.text(), value: this.text() };
  }

  /** Reads the payload. A large one moves to the buffer that its log entry will have. */
  rest(): Buffer {
    const slice = this.#bytes.subarray(this.#skip(this.remaining), this.#end);
    if (slice.length < ownBufferBytes) {
      return slice;
    }

    const payload = copyWithMargins(slice);
    if (this.ownsBytes) {
      freeBuffer(this.#bytes);
    }
    return payload;
  }

  /** Skips `length` bytes and returns a reader for them. */
  section(length: number): PacketReader {
    const start = this.#skip(length);
    return new PacketReader(this.header, this.#bytes, start, this.#at);
  }

  /** Moves on by `length` bytes, and returns the position where they begin. */
  #skip(length: number): number {
    if (length > this.remaining) {
      throw malformed('The packet ends in the middle of a field.');
    }
    this.#at += length;
    return this.#at - length;
  }
}

/**
 * Cuts a byte stream into packets. Its memory grows with the bytes that arrived, never with the
 * length that a packet claims.
 */
export class PacketSplitter {
  #bytes = noBytes;
  #start = 0;
  #end = 0;
  /** The bytes that were dropped from the unfinished packet. */
  #dropped = 0;
  /** The size that the unfinished packet claims, or 0 if it is not known. */
  #claimed = 0;
  /** Whether a returned packet lies in `#bytes`, which must then not be freed. */
  #isShared = false;

  get bufferedBytes(): number {
    return this.#end - this.#start;
  }

  /** The memory of the unfinished packets, with the space that is reserved for their rest. */
  get heldBytes(): number {
    return this.#bytes.length > chunkBytes ? this.#bytes.length : this.bufferedBytes;
  }

  /** Appends a chunk. The caller must not use it again, because it may be freed. */
  push(chunk: Buffer): void {
    const held = this.bufferedBytes;
    if (held === 0) {
      this.#use(chunk, chunk.length);
      return;
    }
    if (this.#end + chunk.length > this.#bytes.length) {
      // Doubling keeps the copying linear when a large packet arrives byte by byte.
      const larger = Buffer.allocUnsafe(
        (this.#claimed > held ? Math.min(2 * held, this.#claimed) : 2 * held) + chunk.length,
      );
      this.#use(larger, this.#bytes.copy(larger, 0, this.#start, this.#end));
    }
    this.#end += chunk.copy(this.#bytes, this.#end);
    freeBuffer(chunk);
  }

  /**
   * Returns the next packet, or undefined if it is incomplete. Throws as soon as its header claims
   * more than `bytesMax`. With `cutsPublish`, such a PUBLISH is read to its end instead, and only
   * its beginning is kept.
   */
  next(bytesMax: number, cutsPublish = false): PacketReader | undefined {
    const bytes = this.#bytes;
    let at = this.#start + 1;
    let length = 0;
    for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
      if (shift === 28) {
        throw malformed('The packet length has more than four bytes.');
      }
      if (at >= this.#end) {
        return undefined;
      }
      byte = bytes[at++]!;
      length |= (byte & 0x7f) << shift;
    }
    const header = bytes[this.#start]!;
    const size = at + length - this.#start;
    if (size > bytesMax) {
      if (!cutsPublish || packetTypes[header >> 4] !== 'publish') {
        throw new MqttError(
          'packetTooLarge',
          `A packet has ${size} bytes. The limit is ${bytesMax}.`,
        );
      }
      this.#drop(at + headBytes, length - headBytes - this.#dropped);
    }
    const end = at + length - this.#dropped;
    this.#claimed = end > this.#end ? size : 0;
    if (end > this.#end) {
      return undefined;
    }
    const packet = new PacketReader(header, bytes, at, end);
    packet.isCut = this.#dropped > 0;
    this.#dropped = 0;
    packet.ownsBytes = this.#advanceTo(end);
    return packet;
  }

  /** Moves behind a packet. Returns whether that packet is now the only user of its buffer. */
  #advanceTo(end: number): boolean {
    const isFirst = !this.#isShared;
    this.#isShared = true;

    // A small rest must not keep the buffer of a large packet.
    const restBytes = this.#end - end;
    const isLarge = end - this.#start >= ownBufferBytes;
    if (restBytes > (isLarge ? chunkBytes : 0)) {
      this.#start = end;
      return false;
    }
    const rest = restBytes === 0 ? noBytes : Buffer.from(this.#bytes.subarray(end, this.#end));
    this.#use(rest, restBytes);
    return isFirst;
  }

  /** Removes up to `most` buffered bytes at the position `from`. */
  #drop(from: number, most: number): void {
    const count = Math.max(0, Math.min(most, this.#end - from));
    this.#bytes.copyWithin(from, from + count, this.#end);
    this.#end -= count;
    this.#dropped += count;
  }

  #use(bytes: Buffer, end: number): void {
    if (!this.#isShared) {
      freeBuffer(this.#bytes);
    }
    this.#isShared = false;
    this.#bytes = bytes;
    this.#start = 0;
    this.#end = end;
  }
}
