import type { Duplex } from 'node:stream';
import { SlowReaderDetector } from '../slow-reader-detector.ts';
import { joinSmallParts, largePayloadBytes } from '../zero-copy-payloads.ts';
import { type MqttContext, toMqttError } from './mqtt-context.ts';
import { messageOverheadBytes, mqttLimits } from './mqtt-limits.ts';
import { budgetFullText, type OutgoingMemory, smallBytes } from './outgoing-memory.ts';
import { encodeConnack, encodeDisconnect } from './packets/encode.ts';
import {
  MqttError,
  type MqttVersion,
  type PacketType,
  type Properties,
  packetTypes,
  type ReasonName,
  toMqttText,
} from './packets/packet.ts';
import { type PacketReader, PacketSplitter } from './packets/packet-reader.ts';
import { forEachTimeSliced } from './time-sliced-loop.ts';

export type MqttTransport = 'mqtt' | 'mqtts' | 'ws' | 'wss';

/** The other end of a connection. */
export interface RemoteEnd {
  readonly transport: MqttTransport;
  readonly ip: string;
  readonly port: number;
  /** The origin of the web page that opened the WebSocket. */
  readonly origin?: string | undefined;
  /**
   * The user name in the client's certificate and the certificate's end, or the refusal of an
   * invalid certificate.
   */
  readonly certifiedUser?:
    | { readonly name: string; readonly until: number }
    | (MqttError & { readonly claimedUser: string })
    | undefined;
}

export interface ConnectionHandler {
  /** Handles one packet. An error closes the connection. */
  onPacket(packet: PacketReader): void;
  /**
   * Called with the bytes that have arrived and are not handled yet. An error closes the
   * connection.
   */
  onBuffered?(bytes: number): void;
  /** Called when a congested socket has space for messages again. */
  onDrain?(): void;
  /**
   * Called once, when the connection closes. `error` is undefined if the client ended the
   * connection.
   */
  onClose(error: MqttError | undefined): void;
}

/** The time that a client gets to read the last packets before its socket is destroyed. */
const lingerMs = 2_000;
/**
 * The memory that a small packet takes in a batch, and that a write takes while it waits in the
 * socket, roughly.
 */
const overheadBytes = { packet: 64, write: 400 };
/**
 * Bugs in a client's MQTT library. The client gets only the reason code, and the node logs the
 * explanation.
 */
const packetViolations: ReadonlySet<ReasonName> = new Set([
  'malformedPacket',
  'protocolError',
  'topicAliasInvalid',
  'badAuthenticationMethod',
]);

/** The packets that are handled at once while others are deferred. */
const urgentTypes: ReadonlySet<PacketType> = new Set(['pingreq', 'puback', 'pubrec', 'pubcomp']);

/**
 * The byte stream of one client: splits it into packets, batches writes, applies back-pressure and
 * detects silence.
 */
export class MqttConnection {
  /** The connections that have packets to write. */
  static readonly #due: MqttConnection[] = [];
  readonly peer: RemoteEnd;
  handler: ConnectionHandler;
  /** The client's protocol level. Undefined until a valid CONNECT has arrived. */
  version: MqttVersion | undefined;
  /** The client id and the user for log lines, as far as they are known. */
  label: { readonly client?: string; readonly user?: string } = {};
  /** The size of the largest packet that the client takes. */
  packetBytesMax = Number.POSITIVE_INFINITY;
  /** Counts the bytes that wait to be sent. Undefined before the log-in. */
  outgoing: OutgoingMemory | undefined;
  isClosed = false;
  /** The socket that carries the connection's WebSocket, if it has one. */
  carrier: Duplex | undefined;
  readonly #socket: Duplex;
  readonly #context: MqttContext;
  readonly #splitter = new PacketSplitter();
  isAccepted = false;
  #hasPeerLeft = false;
  /** Ends a connection that reads no more input, once its last packets are handled. */
  #finish: (() => void) | undefined;
  #holds = 0;
  /** The work that deferred packets wait for. */
  #deferring: Promise<unknown> | undefined;
  /**
   * The deferred packets, and the bytes of input that they keep in memory. Undefined if there are
   * none.
   */
  #deferred: { readonly packets: PacketReader[]; bytes: number } | undefined;
  #silenceMs: number = mqttLimits.connectMs;
  #lastSeenAt: number;
  #packetBeganAt: number;
  #batch: Uint8Array[] = [];
  #batchBytes = 0;
  /** Bytes in the batch, and bytes that the socket has not passed to the system yet. */
  #unsentBytes = 0;
  #unsentReplyBytes = 0;
  /** The unsent bytes that `outgoing` counts, and whether its memory was short at that time. */
  #countedBytes = 0;
  #progress: SlowReaderDetector | undefined;
  #isShort = false;
  /** The bytes of a WebSocket message that is still arriving. */
  #framedBytes = 0;

  constructor(socket: Duplex, peer: RemoteEnd, context: MqttContext, handler: ConnectionHandler) {
    this.#socket = socket;
    this.peer = peer;
    this.#context = context;
    this.handler = handler;
    this.#lastSeenAt = context.steady();
    this.#packetBeganAt = this.#lastSeenAt;
    const onLeft = () => {
      this.#hasPeerLeft = true;
      this.#readPackets();
    };
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('error', onLeft).on('end', onLeft).on('close', onLeft);
  }

  /** The client's address and port. */
  get from(): string {
    const { ip, port } = this.peer;
    return ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`;
  }

  /** Whether the connection has ended and no packet is left to handle. */
  get isAbandoned(): boolean {
    return this.isClosed || (this.#hasPeerLeft && this.#splitter.bufferedBytes === 0);
  }

  get takesMessages(): boolean {
    return (
      this.isAccepted &&
      !this.isClosed &&
      !this.#isShort &&
      this.#unsentBytes < mqttLimits.unsentBytesMax
    );
  }

  /** Whether the node handles no packets of this connection for now. */
  get isHeld(): boolean {
    return this.#holds > 0;
  }

  /** Whether the client has sent anything after `time`. Without keep alive, it need not. */
  wasAliveAfter(time: number): boolean {
    return this.#lastSeenAt > time || this.#silenceMs === Number.POSITIVE_INFINITY;
  }

  /** Sends a successful CONNACK. */
  accept(keepAliveSeconds: number, sessionPresent: boolean, properties: Properties): void {
    this.reply(encodeConnack(this.version!, 'success', sessionPresent, properties));
    this.isAccepted = true;
    this.#silenceMs = keepAliveSeconds * 1_500 || Number.POSITIVE_INFINITY;
  }

  /**
   * Handles no further packet until `work` is done. Keep alive does not count meanwhile. A
   * rejection closes the connection.
   */
  holdUntil(work: Promise<unknown>): void {
    this.#holds += 1;
    const resume = () => {
      this.#holds -= 1;
      this.#lastSeenAt = this.#context.steady();
      this.#packetBeganAt = this.#lastSeenAt;
      this.#readPackets();
    };
    work.then(resume, (error) => this.close(error));
  }

  /**
   * Handles only pings and acks until `work` is done. Other packets wait in order. A rejection
   * closes the connection.
   */
  deferUntil(work: Promise<unknown>): void {
    const resume = () => {
      this.#deferring = undefined;
      this.#readPackets();
    };
    this.#deferring = work.then(resume, (error) => this.close(error));
  }

  /**
   * Sends a packet, which may end with a separate `payload`. The packets of one tick share one
   * system call.
   */
  write(packet: Buffer, payload?: Uint8Array): void {
    if (this.isClosed) {
      return;
    }
    if (this.#batch.push(packet) === 1 && MqttConnection.#due.push(this) === 1) {
      process.nextTick(MqttConnection.#flushDue);
    }
    if (payload !== undefined) {
      this.#batch.push(payload);
    }
    const bytes = packet.length + (payload?.length ?? 0);
    this.#context.counts.packets.out += 1;
    this.#batchBytes += bytes;
    this.#countUnsent(bytes);
  }

  /** Counts input that the WebSocket library holds. A negative number gives bytes back. */
  countFramed(bytes: number): void {
    this.#framedBytes = Math.max(0, this.#framedBytes + bytes);
    if (this.#framedBytes > smallBytes) {
      this.#readPackets();
    }
  }

  /**
   * Sends a packet that cannot wait or be dropped. Closes the connection if the client cannot take
   * it.
   */
  reply(packet: Buffer): void {
    if (!this.takesMessages) {
      this.#unsentReplyBytes += packet.length + overheadBytes.packet;
    }
    if (packet.length > this.packetBytesMax) {
      this.close(
        new MqttError('packetTooLarge', "A reply is larger than the client's maximum packet size."),
      );
    } else if (this.#hasTooManyReplies()) {
      this.close(
        new MqttError('quotaExceeded', 'The client keeps sending, but does not read the replies.'),
      );
    } else {
      this.write(packet);
    }
  }

  /**
   * Encodes a packet with a reason string, or without it if the packet would be too large for the
   * client.
   */
  withReason(text: string | undefined, encode: (reasonString?: string) => Buffer): Buffer {
    const packet = encode(text && toMqttText(text.slice(0, 500)));
    return packet.length > this.packetBytesMax ? encode() : packet;
  }

  /**
   * Closes the connection if the client has been silent for too long, does not finish a packet, or
   * does not read.
   */
  checkTimeouts(now: number): void {
    if (this.#isStalled(now)) {
      this.close(new MqttError('quotaExceeded', `The client does not read. ${budgetFullText}`));
    }
    if (this.#holds > 0) {
      if (
        this.#hasPeerLeft &&
        this.isAccepted &&
        now - this.#lastSeenAt > mqttLimits.afterCloseMs
      ) {
        this.#cutOff();
      }
      return;
    }
    const packetMs = this.isAccepted ? mqttLimits.packetMs : mqttLimits.connectMs;
    if (now - this.#lastSeenAt > this.#silenceMs) {
      this.close(
        new MqttError(
          'keepAliveTimeout',
          `The client sent nothing for ${this.#silenceMs / 1000} s.`,
        ),
      );
    } else if (this.#splitter.bufferedBytes > 0 && now - this.#packetBeganAt > packetMs) {
      this.close(
        new MqttError(
          'keepAliveTimeout',
          `The client did not finish a packet within ${packetMs / 1000} s.`,
        ),
      );
    }
  }

  /** Closes the connection, and sends the client the `cause` as far as its MQTT version allows. */
  close(cause?: unknown): void {
    if (this.isClosed) {
      return;
    }
    const error = cause === undefined ? undefined : toMqttError(cause, this.#context.log);
    const last = error && this.#lastPacket(error);
    if (last !== undefined && last.length <= this.packetBytesMax) {
      this.write(last);
    }
    this.isClosed = true;
    this.#flush();
    const socket = this.#socket;
    const giveBack = () => this.outgoing?.[Symbol.dispose]();
    if (socket.destroyed) {
      giveBack();
    } else {
      socket.once('close', giveBack);
      // Destroying a socket with unread input resets it, and the client might lose the last packet.
      const timer = setTimeout(() => socket.destroy(), lingerMs);
      socket.once('close', () => clearTimeout(timer));
      socket.resume().end();
    }
    this.handler.onClose(error);
  }

  /**
   * Reads no more input, and calls `close` once the packets that have arrived are handled, or after
   * `waitMs`. It is not called if a DISCONNECT is among them.
   */
  finishInput(waitMs: number, close: () => void): void {
    if (this.isClosed || this.#finish !== undefined) {
      return;
    }
    this.#finish = close;
    if (this.#deferred === undefined && (this.#holds === 0 || this.#splitter.bufferedBytes === 0)) {
      close();
    } else {
      setTimeout(() => this.#cutOff(), waitMs).unref();
    }
    this.#hasPeerLeft = true;
    this.#readPackets();
  }

  /**
   * Calls `listener` if the client responds to a `close` by closing its own end. A device that
   * sleeps or has restarted does not.
   */
  onceClientCloses(listener: () => void): void {
    this.#socket.once('end', listener);
  }

  /**
   * Closes the connection without handling the packets that wait, except a DISCONNECT, which
   * cancels the will.
   */
  #cutOff(): void {
    try {
      while (this.isAccepted && !this.isClosed) {
        const packet = this.#deferred?.packets.pop() ?? this.#split();
        if (packet === undefined) {
          break;
        }
        if (packetTypes[packet.header >> 4] === 'disconnect') {
          this.handler.onPacket(packet);
        }
      }
    } catch (error) {
      this.close(error);
    }
    this.#endInput();
  }

  #endInput(): void {
    if (!this.isClosed) {
      this.#finish?.();
    }
    this.close();
  }

  #lastPacket({ reason, message }: MqttError): Buffer | undefined {
    const { version } = this;
    const text = packetViolations.has(reason) ? undefined : message;
    if (version === undefined) {
      return reason === 'unsupportedProtocolVersion'
        ? encodeConnack(4, reason, false, {})
        : undefined;
    }
    // CONNACK and DISCONNECT each allow only some reason codes.
    if (!this.isAccepted) {
      const refusal = disconnectOnly.has(reason) ? 'serverUnavailable' : reason;
      return this.withReason(text, (reasonString) =>
        encodeConnack(version, refusal, false, { reasonString }),
      );
    }
    const ending = reason === 'serverUnavailable' ? 'serverBusy' : reason;
    return version === 5
      ? this.withReason(text, (reasonString) => encodeDisconnect(ending, reasonString))
      : undefined;
  }

  #receive(chunk: Buffer): void {
    if (this.isClosed || this.#finish !== undefined) {
      return;
    }
    this.#context.counts.bytes.in += chunk.length;
    this.#lastSeenAt = this.#context.steady();
    if (this.#splitter.bufferedBytes === 0) {
      this.#packetBeganAt = this.#lastSeenAt;
    }
    this.#splitter.push(chunk);
    this.#readPackets();
  }

  #readPackets(): void {
    try {
      while (this.#holds === 0 && !this.isClosed) {
        const packet = this.#nextPacket();
        if (packet === undefined) {
          break;
        }
        if (this.#deferring === undefined) {
          this.handler.onPacket(packet);
        } else {
          this.#handleOrDefer(packet, this.#deferring);
        }
      }
      if (this.#holds === 0) {
        this.handler.onBuffered?.(this.#inputBytes);
      }
    } catch (error) {
      this.close(error);
    }
    if (this.#holds === 0 && this.#hasPeerLeft) {
      this.#endInput();
    } else if (this.#holds === 0) {
      this.#socket.resume();
    }
    // A held connection still reads a little, to notice when the client leaves.
    else if (this.#splitter.bufferedBytes > mqttLimits.connectBytesMax) {
      this.#socket.pause();
    }
  }

  get #inputBytes(): number {
    return this.#splitter.heldBytes + this.#framedBytes + (this.#deferred?.bytes ?? 0);
  }

  #nextPacket(): PacketReader | undefined {
    const deferred = this.#deferred;
    const work = this.#deferring;
    if (deferred !== undefined) {
      if (work === undefined) {
        if (deferred.packets.length === 1) {
          this.#deferred = undefined;
        }
        return deferred.packets.shift();
      }
      // The hold also keeps the connection open until the last packets of a client that has left
      // are handled.
      if (this.#hasPeerLeft || deferred.bytes > mqttLimits.deferredBytesMax) {
        this.holdUntil(work);
        return undefined;
      }
    }
    const packet = this.isAccepted
      ? this.#split()
      : this.#splitter.next(mqttLimits.connectBytesMax);
    if (packet === undefined) {
      return undefined;
    }
    this.#context.counts.packets.in += 1;
    this.#packetBeganAt = this.#lastSeenAt;
    return packet;
  }

  #split(): PacketReader | undefined {
    // Only MQTT 5 tells a client the limit. An MQTT 3 client would send its message again after
    // each disconnect.
    return this.#splitter.next(mqttLimits.packetBytesMax, this.version !== 5);
  }

  #handleOrDefer(packet: PacketReader, work: Promise<unknown>): void {
    const type = packetTypes[packet.header >> 4]!;
    // A PUBREL must not overtake its PUBLISH.
    const isUrgent = urgentTypes.has(type) || (type === 'pubrel' && this.#deferred === undefined);
    if (!isUrgent) {
      this.#deferred ??= { packets: [], bytes: 0 };
      this.#deferred.packets.push(packet);
    }
    // Urgent packets count too, because they share their buffers with the deferred ones.
    if (this.#deferred !== undefined) {
      this.#deferred.bytes += packet.remaining + messageOverheadBytes;
    }
    if (isUrgent) {
      this.handler.onPacket(packet);
    } else if (type === 'disconnect') {
      this.holdUntil(work);
    }
  }

  /**
   * Whether more replies wait for the client than it may have. The less memory its user has, the
   * fewer it may have.
   */
  #hasTooManyReplies(): boolean {
    const bytes = this.#unsentReplyBytes;
    if (bytes <= smallBytes) {
      return false;
    }
    if (this.outgoing?.isOverdrawn) {
      return true;
    }
    return bytes > (this.#isShort ? mqttLimits.shortReplyBytesMax : mqttLimits.unsentReplyBytesMax);
  }

  /**
   * Whether the client holds memory that is needed, and has neither read nor acknowledged anything
   * for too long.
   */
  #isStalled(now: number): boolean {
    const { outgoing } = this;
    if (outgoing === undefined) {
      return false;
    }
    const isOverdue = outgoing.isOverdue(now, this.#unsentBytes);
    if (!outgoing.holdsNeededMemory) {
      return false;
    }
    this.#progress ??= new SlowReaderDetector(this.carrier ?? this.#socket);
    const keepsOthersWaiting = this.#countedBytes > 0 && outgoing.isAwaited;
    if (this.#progress.isStalled(now, keepsOthersWaiting)) {
      return true;
    }
    // A slow reader cannot acknowledge the messages that still wait in the system's buffer.
    const isReading = this.#progress.isDraining(now);
    return isOverdue && !isReading;
  }

  /** Counts unsent bytes in steps, so that most packets cost no work in the budget. */
  #countUnsent(change: number): void {
    this.#unsentBytes += change;
    const counted = this.#unsentBytes - (this.#unsentBytes % smallBytes);
    if (counted === this.#countedBytes || this.outgoing === undefined) {
      return;
    }
    this.outgoing.add(counted - this.#countedBytes);
    this.#countedBytes = counted;
    this.#isShort = counted > 0 && this.outgoing.isShort;
  }

  static #flushDue(): void {
    void forEachTimeSliced(MqttConnection.#due.splice(0), (connection) => connection.#flush());
  }

  #flush(): void {
    const batch = this.#batch;
    const bytes = this.#batchBytes;
    this.#batch = [];
    this.#batchBytes = 0;
    if (bytes === 0 || !this.#socket.writable) {
      return;
    }
    this.#context.counts.bytes.out += bytes;
    const joined = bytes >= largePayloadBytes ? this.#writeShared(batch) : join(batch, bytes);
    // A small buffer that has to wait is copied. Otherwise it would keep a whole block of Node's
    // buffer pool in memory.
    const mustCopy =
      this.#socket.writableLength > 0 &&
      joined.length < Math.min(largePayloadBytes, joined.buffer.byteLength);
    const overhead = this.#socket.writableLength > 0 ? overheadBytes.write : 0;
    if (!this.takesMessages) {
      this.#unsentReplyBytes += overhead;
    }
    this.#countUnsent(overhead);
    this.#socket.write(mustCopy ? new Uint8Array(joined) : joined, () => {
      const wasCongested = !this.takesMessages;
      this.#countUnsent(-bytes - overhead);
      if (!wasCongested || !this.takesMessages) {
        return;
      }
      this.#unsentReplyBytes = 0;
      this.handler.onDrain?.();
    });
  }

  /**
   * Writes a batch without copying its large payloads. Returns its end, which is still to be
   * written.
   */
  #writeShared(batch: readonly Uint8Array[]): Uint8Array {
    const pieces = joinSmallParts(batch).filter(({ length }) => length > 0);
    for (const piece of pieces.slice(0, -1)) {
      this.#socket.write(piece);
    }
    return pieces.at(-1)!;
  }
}

const join = (batch: readonly Uint8Array[], bytes: number) =>
  batch.length === 1 ? batch[0]! : Buffer.concat(batch, bytes);

const disconnectOnly: ReadonlySet<ReasonName> = new Set([
  'serverShuttingDown',
  'sessionTakenOver',
  'administrativeAction',
]);
