import { encodeWithSharedWriter } from '../../proto/log/encode-entries.ts';
import { HighChurnMap } from '../../proto/shared/high-churn-map.ts';
import { CongestionWindow } from './congestion-window.ts';
import { decodeOrThrow, Malformed } from './decode-checks.ts';
import { PartJoiner } from './frame-codec.ts';
import { asBuffer } from './grpc-service-definition.ts';
import { CallFrame } from './peer-messages.ts';
import type { PeerSettings } from './peer-settings.ts';
import type { StreamWire } from './replication-stream.ts';

/** The most bodies that travel in parts at once. It is part of the protocol: more are refused. */
const splitBodiesMax = 4;
/** The estimated memory of a waiting body, without its bytes. */
const overheadBytes = 200;

/** The unsent rest of a request or a response. */
interface Unsent {
  bytes: Uint8Array;
  isBegun: boolean;
  isWithdrawn: boolean;
}

export interface MultiplexerOwner {
  /** Handles a whole request or response. */
  received(id: number, body: Uint8Array): void;
  /** Called when the caller wants the response now. */
  withdrawn?(id: number): void;
  /** Called when the other side has given up a call. */
  dropped?(id: number): void;
  /** Called when the callee starts no more calls, with the calls that it will still respond to. */
  finishing?(ids: readonly number[]): void;
  /** Called when the connection has accepted a frame. */
  written?(): void;
  malformed(error: Malformed): void;
}

/**
 * One side of a call stream. It sends and receives numbered bodies, which are requests in one
 * direction and responses in the other.
 *
 * Bytes that gRPC has got can be neither overtaken nor taken back. So gRPC gets one frame at a
 * time, and the rest waits here. Each frame has the waiting small bodies. While the window is open,
 * it also has one part each of the oldest large ones.
 */
export class CallMultiplexer {
  readonly #connection: Pick<StreamWire, 'write'>;
  readonly #owner: MultiplexerOwner;
  readonly #settings: PeerSettings;
  readonly #small = new HighChurnMap<number, Unsent>();
  readonly #large = new HighChurnMap<number, Unsent>();
  readonly #joiners = new HighChurnMap<number, PartJoiner>();
  readonly #window: CongestionWindow;
  /** The next frame, if it has notices. It gets its bodies when it is written. */
  #next: CallFrame | undefined;
  #waitingBytes = 0;
  #isWriting = false;
  #isClosed = false;

  constructor(
    connection: Pick<StreamWire, 'write'>,
    owner: MultiplexerOwner,
    settings: PeerSettings,
  ) {
    this.#connection = connection;
    this.#owner = owner;
    this.#settings = settings;
    this.#window = new CongestionWindow(settings);
  }

  /** The memory of the bodies that wait to be sent. */
  get waitingBytes(): number {
    return this.#waitingBytes + (this.#small.size + this.#large.size) * overheadBytes;
  }

  /** Whether too many bytes wait to be sent. */
  get isFull(): boolean {
    return this.waitingBytes > this.#settings.bufferedBytesMax;
  }

  /** Whether the connection has accepted everything. */
  get isIdle(): boolean {
    return !this.#isWriting && this.#large.size === 0;
  }

  /** Whether the end of this body is still here, so that the other side cannot have it. */
  isUnsent(id: number): boolean {
    return this.#unsent(id) !== undefined;
  }

  send(id: number, bytes: Uint8Array): void {
    const queue = bytes.length > this.#settings.callPartBytes ? this.#large : this.#small;
    queue.set(id, { bytes, isBegun: false, isWithdrawn: false });
    this.#waitingBytes += bytes.length;
    this.#planWrite();
  }

  /** Asks the callee to respond now. The notice never overtakes its request. */
  withdraw(id: number): void {
    const unsent = this.#unsent(id);
    if (unsent === undefined) {
      this.#planFrame().withdrawn.push(id);
    } else {
      unsent.isWithdrawn = true;
    }
  }

  /** Gives up a call. Frees its unsent bytes, and notifies the other side if that has got any. */
  drop(id: number): void {
    const unsent = this.#unsent(id);
    this.#waitingBytes -= unsent?.bytes.length ?? 0;
    this.#small.delete(id);
    this.#large.delete(id);

    if (unsent === undefined || unsent.isBegun) {
      this.#planFrame().dropped.push(id);
    }
  }

  /**
   * Notifies the caller that only the `running` calls and the waiting responses are still to come.
   */
  finish(running: Iterable<number>): void {
    const ids = [...running, ...this.#small.keys(), ...this.#large.keys()];
    this.#planFrame().finishing = { ids };
  }

  /** Stops sending and receiving, and frees all bodies. */
  close(): void {
    this.#isClosed = true;
    this.#small.clear();
    this.#large.clear();
    this.#joiners.clear();
  }

  /** Handles a frame from the other side. */
  take(bytes: Uint8Array): void {
    if (this.#isClosed) {
      return;
    }

    try {
      this.#takeFrame(decodeOrThrow(() => CallFrame.decode(bytes)));
    } catch (error) {
      if (!(error instanceof Malformed)) {
        throw error;
      }
      this.#owner.malformed(error);
    }
  }

  #takeFrame(frame: CallFrame): void {
    const { dropped, ids, parts, unfinished, withdrawn, finishing, confirmed } = frame;
    if (ids.length !== parts.length || unfinished.length > splitBodiesMax) {
      throw new Malformed('The columns of a frame of calls do not fit together.');
    }

    if (unfinished.length > 0) {
      this.#planFrame().confirmed += 1;
    }
    if (confirmed > 0) {
      this.#window.confirmed(confirmed);
      this.#planWrite();
    }

    for (const id of dropped) {
      this.#joiners.delete(id);
      if (this.isUnsent(id)) {
        this.drop(id);
      }
      this.#owner.dropped?.(id);
    }

    for (const [index, id] of ids.entries()) {
      const body = this.#join(id, parts[index]!, !unfinished.includes(id));
      if (body !== undefined) {
        this.#owner.received(id, body);
      }
    }

    for (const id of withdrawn) {
      this.#owner.withdrawn?.(id);
    }
    if (finishing) {
      this.#owner.finishing?.(finishing.ids ?? []);
    }
  }

  /** Adds a part to its body. Returns the whole body after the last part. */
  #join(id: number, part: Uint8Array, isLast: boolean): Uint8Array | undefined {
    const begun = this.#joiners.get(id);
    if (isLast) {
      this.#joiners.delete(id);
      return begun?.add(part, true) ?? part;
    }

    const joiner = begun ?? new PartJoiner(this.#settings.callBytesMax);
    this.#joiners.set(id, joiner);
    if (this.#joiners.size > splitBodiesMax) {
      throw new Malformed(`More than ${splitBodiesMax} calls arrive in parts at once.`);
    }
    return joiner.add(part, false);
  }

  #unsent(id: number): Unsent | undefined {
    return this.#small.get(id) ?? this.#large.get(id);
  }

  /** Returns the next frame, and makes sure that it is written. */
  #planFrame(): CallFrame {
    this.#planWrite();
    this.#next ??= new CallFrame();
    return this.#next;
  }

  #planWrite(): void {
    if (!this.#isWriting) {
      this.#isWriting = true;
      // The calls that one event causes share a frame.
      process.nextTick(() => this.#write());
    }
  }

  #write(): void {
    // A full callee reads nothing, so it must not wait for confirmations.
    const hasLarge = this.#large.size > 0 && (this.#window.isOpen || this.isFull);
    const hasContent = hasLarge || this.#small.size > 0 || this.#next !== undefined;
    if (!hasContent || this.#isClosed) {
      this.#isWriting = false;
      return;
    }

    const frame = this.#next ?? new CallFrame();
    this.#next = undefined;
    this.#addSmall(frame);
    if (hasLarge) {
      this.#addLarge(frame);
    }

    const bytes = encodeWithSharedWriter((writer) => CallFrame.encode(frame, writer));
    this.#connection.write(asBuffer(bytes), () => {
      this.#write();
      this.#owner.written?.();
    });
  }

  #addSmall(frame: CallFrame): void {
    let smallBytes = 0;
    for (const [id, unsent] of this.#small) {
      smallBytes += unsent.bytes.length;
      this.#addPart(frame, id, unsent);
      if (smallBytes >= this.#settings.pieceBytesMax) {
        break;
      }
    }
  }

  #addLarge(frame: CallFrame): void {
    const partsMax = frame.parts.length + splitBodiesMax;
    for (const [id, unsent] of this.#large) {
      this.#addPart(frame, id, unsent);
      if (frame.parts.length === partsMax) {
        break;
      }
    }

    if (frame.unfinished.length > 0) {
      this.#window.sent();
    }
  }

  #addPart(frame: CallFrame, id: number, unsent: Unsent): void {
    const part = unsent.bytes.subarray(0, this.#settings.callPartBytes);
    frame.ids.push(id);
    frame.parts.push(part);
    this.#waitingBytes -= part.length;

    if (part.length < unsent.bytes.length) {
      frame.unfinished.push(id);
      unsent.bytes = unsent.bytes.subarray(part.length);
      unsent.isBegun = true;
      return;
    }

    this.#small.delete(id);
    this.#large.delete(id);
    if (unsent.isWithdrawn) {
      frame.withdrawn.push(id);
    }
  }
}
