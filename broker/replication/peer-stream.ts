import type { PeerMessage } from '../core/replica/peer-message.ts';
import type { Clock } from '../runtime/time/clock.ts';
import { decodeFrame, encodeHeartbeat, encodeMessage, encodeParts, PartJoiner, type Vitals } from './frame-codec.ts';
import { Malformed } from './malformed.ts';
import type { PeerSettings } from './peer-settings.ts';

export type StreamEnd =
  /** The replication stream ended because the peer closed it, or the connection failed. */
  | 'broken'
  /** The replication stream ended because the peer's heartbeats stopped. */
  | 'silent'
  /** The replication stream ended because too many bytes were waiting to be sent. */
  | 'overfull'
  /** The replication stream ended because a frame could not be decoded. */
  | 'malformed'
  /** The replication stream ended because the peer opened a new one. */
  | 'replaced'
  /** The replication stream ended because this node closed it. */
  | 'closed';

/** The gRPC call that carries a replication stream, on the client or the server side. */
export interface StreamWire {
  readonly write: WriteBytes;
  /** Ends the gRPC call that carries the replication stream, and drops unsent data. */
  close(): void;
}

export interface StreamOwner {
  receive(partition: number, message: PeerMessage): void;
  heard(vitals: Vitals): void;
  /** Called once when the replication stream ends, with the reason. No callback follows. `detail` is for the log. */
  over(end: StreamEnd, detail: string | undefined): void;
}

/** Starts a replication stream on a gRPC call whose handshake has succeeded. */
export type BeginStream = (owner: StreamOwner) => PeerStream;

export interface StreamTools {
  readonly settings: PeerSettings;
  readonly clock: Pick<Clock, 'now' | 'steady' | 'every'>;
  /** Returns the content of this node's next heartbeat. */
  readonly vitals: () => Vitals;
}

/** An open replication stream between two nodes: ordered messages and heartbeats. */
export class PeerStream {
  readonly #wire: StreamWire;
  readonly #owner: StreamOwner;
  readonly #tools: StreamTools;
  readonly #outbox: StreamOutbox;
  readonly #joiner: PartJoiner;
  readonly #stopHeartbeats: () => void;
  /**
   * Heartbeat intervals since data last arrived from the peer. Counting ticks instead of time keeps a pause of this
   * process from looking like a dead peer.
   */
  #missed = 0;
  #isOver = false;

  constructor(wire: StreamWire, owner: StreamOwner, tools: StreamTools) {
    const { settings, clock } = tools;
    this.#wire = wire;
    this.#owner = owner;
    this.#tools = tools;
    this.#outbox = new StreamOutbox(wire.write, settings);
    this.#joiner = new PartJoiner(settings.messageBytesMax);
    this.#stopHeartbeats = clock.every(settings.heartbeatMs, () => this.#beat());
    this.#sayAlive();
  }

  get bufferedBytes(): number {
    return this.#outbox.bufferedBytes;
  }

  send(partition: number, message: PeerMessage): void {
    if (this.#isOver) return;
    if (this.#outbox.bufferedBytes > this.#tools.settings.bufferedBytesMax) {
      // The sender is in the middle of a step, so it is notified asynchronously.
      const bytes = this.#outbox.bufferedBytes;
      this.#close();
      queueMicrotask(() => this.#owner.over('overfull', `${bytes} bytes wait to be sent.`));
      return;
    }
    this.#outbox.add(encodeMessage(partition, message));
  }

  /** Handles a frame from the peer, which also proves that it is alive. An invalid frame ends the stream. */
  take(bytes: Uint8Array): void {
    this.#missed = 0;
    try {
      this.#takeFrame(bytes);
    } catch (error) {
      if (!(error instanceof Malformed)) throw error;
      this.end('malformed', error.message);
    }
  }

  end(end: StreamEnd, detail?: string): void {
    if (this.#isOver) return;
    this.#close();
    this.#owner.over(end, detail);
  }

  #close(): void {
    this.#isOver = true;
    this.#stopHeartbeats();
    this.#outbox.close();
    this.#wire.close();
  }

  #beat(): void {
    const { missedHeartbeatsMax, heartbeatMs } = this.#tools.settings;
    this.#missed += 1;
    if (this.#missed > missedHeartbeatsMax)
      this.end('silent', `Nothing came for ${missedHeartbeatsMax * heartbeatMs} ms.`);
    else this.#sayAlive();
  }

  #sayAlive(): void {
    this.#outbox.setHeartbeat(encodeHeartbeat(this.#tools.vitals()));
  }

  #takeFrame(bytes: Uint8Array): void {
    if (this.#isOver) return;
    const { messages, heartbeat, part } = decodeFrame(bytes);
    if (heartbeat !== undefined) this.#owner.heard(heartbeat);
    for (const { partition, message } of messages) {
      if (this.#isOver) return;
      this.#owner.receive(partition, message);
    }
    const whole = part && this.#joiner.add(part.bytes, part.isLast);
    if (whole !== undefined) this.#takeFrame(whole);
  }
}

/** Hands bytes to a connection; calls back when it has taken them. */
type WriteBytes = (bytes: Uint8Array, taken: () => void) => void;

/** The send queue of a replication stream. It joins small frames and splits long ones; heartbeats go first. */
class StreamOutbox {
  readonly #write: WriteBytes;
  readonly #limits: PeerSettings;
  #frames: Uint8Array[] = [];
  #waitingBytes = 0;
  /** The unsent parts of a replication frame that was too long to send at once, and their total size. */
  #parts: { readonly left: Iterator<Uint8Array>; bytes: number } | undefined;
  #heartbeat: Uint8Array | undefined;
  #writtenBytes = 0;
  #isClosed = false;

  constructor(write: WriteBytes, limits: PeerSettings) {
    this.#write = write;
    this.#limits = limits;
  }

  /** Bytes that the connection has not accepted yet. */
  get bufferedBytes(): number {
    return this.#waitingBytes + this.#writtenBytes;
  }

  /** Adds a frame to the send queue for a peer. Queued frames are sent together in a microtask. */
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

  /** Stops sending to the peer and drops unsent frames. That is safe: both nodes learn that their stream has ended. */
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
