import type { PeerMessage } from '../core/cluster/replica/peer-message.ts';
import type { Clock } from '../runtime/time/clock.ts';
import { Malformed } from './decode-checks.ts';
import type { FrameCache } from './frame-cache.ts';
import {
  decodeFrame,
  encodeHeartbeat,
  encodeParts,
  PartJoiner,
  type Vitals,
} from './frame-codec.ts';
import { asBuffer } from './grpc-service-definition.ts';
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
  /** Hands bytes to the connection, which calls `taken` when it has accepted them. */
  write(bytes: Buffer, taken: () => void): void;
  /** Ends the gRPC call that carries the replication stream, and drops unsent data. */
  close(): void;
}

export interface StreamOwner {
  receive(partition: number, message: PeerMessage): void;
  receivedHeartbeat(vitals: Vitals): void;
  /**
   * Called at each heartbeat while a long frame travels in either direction. Other messages wait
   * behind it.
   */
  busy(): void;
  /**
   * Called once when the replication stream ends, with the reason. No callback follows. `detail` is
   * for the log.
   */
  over(end: StreamEnd, detail: string | undefined): void;
}

/** Starts a replication stream on a gRPC call whose handshake has succeeded. */
export type BeginStream = (owner: StreamOwner) => ReplicationStream;

export interface StreamDependencies {
  readonly settings: PeerSettings;
  readonly clock: Pick<Clock, 'now' | 'steady' | 'everyShared'>;
  readonly frames: FrameCache;
  /** Returns the content of this node's next heartbeat. */
  readonly vitals: () => Vitals;
}

/**
 * An open replication stream between two nodes: ordered messages and heartbeats. It joins small
 * frames and splits long ones. Heartbeats overtake queued frames.
 */
export class ReplicationStream {
  readonly #wire: StreamWire;
  readonly #owner: StreamOwner;
  readonly #tools: StreamDependencies;
  readonly #joiner: PartJoiner;
  readonly #stopHeartbeats: () => void;
  /**
   * Heartbeat intervals since data last arrived from the peer. Counting ticks instead of time keeps
   * a stall of this process from looking like a dead peer.
   */
  #missed = 0;
  #isOver = false;
  /** The frames that wait to be sent to the peer. */
  #frames: Uint8Array[] = [];
  #waitingBytes = 0;
  /** The unsent parts of a replication frame that was too long to send at once. */
  #parts: Iterator<Uint8Array> | undefined;
  /** The heartbeat that waits to be sent to the peer. A newer one replaces it. */
  #heartbeat: Uint8Array | undefined;
  /** Bytes that were handed to the connection, and that it has not accepted yet. */
  #writtenBytes = 0;
  /**
   * Bytes that the connection has accepted in the current heartbeat interval, and in the one
   * before.
   */
  #taken = { current: 0, last: 0 };

  constructor(wire: StreamWire, owner: StreamOwner, tools: StreamDependencies) {
    const { settings, clock } = tools;
    this.#wire = wire;
    this.#owner = owner;
    this.#tools = tools;
    this.#joiner = new PartJoiner(settings.messageBytesMax);
    this.#stopHeartbeats = clock.everyShared(settings.heartbeatMs, () => this.#beat());
    this.#sayAlive();
  }

  /**
   * Bytes that wait to be sent to the peer, apart from the rest of one frame that is being sent in
   * parts.
   */
  get bufferedBytes(): number {
    return this.#waitingBytes + this.#writtenBytes;
  }

  /**
   * Queues a replication message for the peer. Queued messages are sent together in a microtask.
   */
  send(partition: number, message: PeerMessage): void {
    if (this.#isOver) {
      return;
    }

    const bytes = this.bufferedBytes;
    if (bytes > this.#tools.settings.bufferedBytesMax) {
      // The sender is in the middle of a step, so it is notified asynchronously.
      this.#close();
      queueMicrotask(() => this.#owner.over('overfull', `${bytes} bytes wait to be sent.`));
      return;
    }

    const frame = this.#tools.frames.encode(partition, message);
    if (this.#frames.length === 0) {
      queueMicrotask(() => this.#flush());
    }
    this.#frames.push(frame);
    this.#waitingBytes += frame.length;
  }

  /**
   * Handles a frame from the peer, which also proves that it is alive. An invalid frame ends the
   * stream.
   */
  take(bytes: Uint8Array): void {
    this.#missed = 0;
    try {
      this.#takeFrame(bytes);
    } catch (error) {
      if (!(error instanceof Malformed)) {
        throw error;
      }
      this.end('malformed', error.message);
    }
  }

  end(end: StreamEnd, detail?: string): void {
    if (this.#isOver) {
      return;
    }
    this.#close();
    this.#owner.over(end, detail);
  }

  /**
   * Stops sending to the peer and drops unsent frames. That is safe: both nodes learn that their
   * stream has ended.
   */
  #close(): void {
    this.#isOver = true;
    this.#stopHeartbeats();
    this.#frames = [];
    this.#parts = undefined;
    this.#wire.close();
  }

  #beat(): void {
    const { missedHeartbeatsMax, heartbeatMs } = this.#tools.settings;
    this.#missed += 1;
    this.#taken = { current: 0, last: this.#taken.current };

    if (this.#missed > missedHeartbeatsMax) {
      this.end('silent', `Nothing came for ${missedHeartbeatsMax * heartbeatMs} ms.`);
    } else {
      this.#sayAlive();
    }

    if (!this.#isOver && this.#joiner.isJoining) {
      this.#owner.busy();
    }
  }

  #sayAlive(): void {
    this.#heartbeat = encodeHeartbeat({
      ...this.#tools.vitals(),
      isReceiving: this.#joiner.isJoining,
    });
    this.#flush();
  }

  #takeFrame(bytes: Uint8Array): void {
    if (this.#isOver) {
      return;
    }

    const { messages, heartbeat, part } = decodeFrame(bytes);
    if (heartbeat !== undefined) {
      this.#owner.receivedHeartbeat(heartbeat);
    }
    if (heartbeat?.isReceiving) {
      this.#owner.busy();
    }

    for (const { partition, message } of messages) {
      if (this.#isOver) {
        return;
      }
      this.#owner.receive(partition, message);
    }

    const whole = part && this.#joiner.add(part.bytes, part.isLast);
    if (whole !== undefined) {
      this.#takeFrame(whole);
    }
  }

  #flush(): void {
    while (!this.#isOver && this.#writtenBytes < this.#tools.settings.writtenBytesMax) {
      const next: Uint8Array | undefined =
        this.#heartbeat ?? this.#parts?.next().value ?? this.#nextFrame();
      this.#heartbeat = undefined;
      if (next === undefined) {
        return;
      }

      this.#writtenBytes += next.length;
      this.#wire.write(asBuffer(next), () => {
        this.#writtenBytes -= next.length;
        this.#taken.current += next.length;
        this.#flush();
      });
    }
  }

  /**
   * Takes the next bytes from the send queue: several short frames joined, or the first part of a
   * long frame.
   */
  #nextFrame(): Uint8Array | undefined {
    const first = this.#frames[0];
    if (first === undefined) {
      return undefined;
    }

    const bytesMax = this.#pieceBytes;
    let count = 1;
    let bytes = first.length;
    while (count < this.#frames.length && bytes + this.#frames[count]!.length <= bytesMax) {
      bytes += this.#frames[count]!.length;
      count += 1;
    }

    const together = this.#frames.splice(0, count);
    this.#waitingBytes -= bytes;
    if (bytes <= bytesMax) {
      return count === 1 ? first : Buffer.concat(together, bytes);
    }

    this.#parts = encodeParts(first, bytesMax);
    return this.#parts.next().value;
  }

  /** The most bytes to write at once. The peer receives nothing until all of them have arrived. */
  get #pieceBytes(): number {
    const { pieceBytesMax, partBytesMin, partShare } = this.#tools.settings;
    const provenBytes = Math.floor(this.#taken.last * partShare);
    return Math.min(Math.max(partBytesMin, provenBytes), pieceBytesMax);
  }
}
