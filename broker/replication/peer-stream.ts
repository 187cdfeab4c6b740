import type { PeerMessage } from '../core/replica/peer-message.ts';
import type { Clock } from '../runtime/time/clock.ts';
import { decodeFrame, encodeHeartbeat, encodeMessage, PartJoiner, type Vitals } from './frame-codec.ts';
import { Malformed } from './malformed.ts';
import type { PeerSettings } from './peer-settings.ts';
import { StreamOutbox, type WriteBytes } from './stream-outbox.ts';

export type StreamEnd =
  /** The peer closed the stream, or the connection failed. */
  | 'broken'
  /** The peer's heartbeats stopped. */
  | 'silent'
  /** Too many bytes were waiting to be sent. */
  | 'overfull'
  /** A frame could not be decoded. */
  | 'malformed'
  /** The peer opened a new stream. */
  | 'replaced'
  /** This node closed the link. */
  | 'closed';

/** The call that carries a stream, on either side. */
export interface StreamWire {
  readonly write: WriteBytes;
  /** Ends the call and drops unsent data. */
  close(end: StreamEnd): void;
}

export interface StreamOwner {
  receive(partition: number, message: PeerMessage): void;
  heard(vitals: Vitals): void;
  /** Called once when the stream ends. No callback follows. `detail` is for the log. */
  over(end: StreamEnd, detail: string | undefined): void;
}

/** Starts a stream on a call whose handshake has succeeded. */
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
   * Heartbeats sent since data last arrived. They are counted, not timed, so a paused process does not blame its peer.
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
      this.#close('overfull');
      queueMicrotask(() => this.#owner.over('overfull', `${bytes} bytes wait to be sent.`));
      return;
    }
    this.#outbox.add(encodeMessage(partition, message));
  }

  /** Handles received bytes. */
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
    this.#close(end);
    this.#owner.over(end, detail);
  }

  #close(end: StreamEnd): void {
    this.#isOver = true;
    this.#stopHeartbeats();
    this.#outbox.close();
    this.#wire.close(end);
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
