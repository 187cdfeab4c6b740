import { encodeParts } from './frame-codec.ts';
import type { PeerSettings } from './peer-settings.ts';

/** Hands bytes to a connection; calls back when it has taken them. */
export type WriteBytes = (bytes: Uint8Array, taken: () => void) => void;

type OutboxLimits = Pick<PeerSettings, 'writtenBytesMax' | 'pieceBytesMax'>;

/** The send queue of a stream. It joins small frames and splits long ones, in order. A heartbeat overtakes them all. */
export class StreamOutbox {
  readonly #write: WriteBytes;
  readonly #limits: OutboxLimits;
  #frames: Uint8Array[] = [];
  #waitingBytes = 0;
  /** The unsent parts of a long frame. */
  #parts: { readonly left: Iterator<Uint8Array>; bytes: number } | undefined;
  #heartbeat: Uint8Array | undefined;
  #writtenBytes = 0;
  #isClosed = false;

  constructor(write: WriteBytes, limits: OutboxLimits) {
    this.#write = write;
    this.#limits = limits;
  }

  /** Bytes that the connection has not accepted yet. */
  get bufferedBytes(): number {
    return this.#waitingBytes + this.#writtenBytes;
  }

  /** Queues a frame. It is sent in a microtask, together with the frames added until then. */
  add(frame: Uint8Array): void {
    if (this.#frames.length === 0) queueMicrotask(() => this.#flush());
    this.#frames.push(frame);
    this.#waitingBytes += frame.length;
  }

  /** Queues a heartbeat, replacing one that is still waiting. */
  setHeartbeat(frame: Uint8Array): void {
    this.#heartbeat = frame;
    this.#flush();
  }

  /** Drops all waiting frames. That is safe because both sides learn that the stream has ended. */
  close(): void {
    this.#isClosed = true;
    this.#frames = [];
    this.#parts = undefined;
    this.#heartbeat = undefined;
    this.#waitingBytes = 0;
  }

  #flush(): void {
    while (!this.#isClosed && this.#writtenBytes < this.#limits.writtenBytesMax) {
      const next = this.#next();
      if (next === undefined) return;
      this.#writtenBytes += next.length;
      this.#write(next, () => {
        this.#writtenBytes -= next.length;
        this.#flush();
      });
    }
  }

  #next(): Uint8Array | undefined {
    const heartbeat = this.#heartbeat;
    this.#heartbeat = undefined;
    return heartbeat ?? this.#nextPart() ?? this.#nextFrame();
  }

  #nextPart(): Uint8Array | undefined {
    const parts = this.#parts;
    if (parts === undefined) return undefined;
    const next = parts.left.next();
    // `#waitingBytes` never included the few bytes of framing around each part.
    const bytes = next.done ? parts.bytes : Math.min(parts.bytes, this.#limits.pieceBytesMax);
    parts.bytes -= bytes;
    this.#waitingBytes -= bytes;
    if (next.done) this.#parts = undefined;
    return next.done ? undefined : next.value;
  }

  #nextFrame(): Uint8Array | undefined {
    const first = this.#frames[0];
    if (first === undefined) return undefined;
    if (first.length > this.#limits.pieceBytesMax) {
      this.#frames.shift();
      this.#parts = { left: encodeParts(first, this.#limits.pieceBytesMax), bytes: first.length };
      return this.#nextPart();
    }
    let count = 1;
    let bytes = first.length;
    while (count < this.#frames.length && bytes + this.#frames[count]!.length <= this.#limits.pieceBytesMax) {
      bytes += this.#frames[count++]!.length;
    }
    const together = this.#frames.splice(0, count);
    this.#waitingBytes -= bytes;
    return count === 1 ? first : Buffer.concat(together, bytes);
  }
}
