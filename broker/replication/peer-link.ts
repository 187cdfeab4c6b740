import type { PeerVitals } from '../cluster/peer-network.ts';
import type { PeerMessage } from '../core/replica/peer-message.ts';
import { OutgoingCalls } from './outgoing-calls.ts';
import type { LinkTools, PeerTarget } from './peer-channel.ts';
import type { PeerRefusal } from './peer-refusal.ts';
import type { PeerStream, StreamEnd, StreamOwner } from './peer-stream.ts';
import { StreamOpener } from './stream-opener.ts';

export interface LinkOwner {
  receive(partition: number, message: PeerMessage): void;
  connected(): void;
  disconnected(why: string): void;
  refused(refusal: PeerRefusal): void;
  unreachable(why: string): void;
}

/** The stream and the calls between this node and one peer at one address. */
export class PeerLink {
  readonly address: string;
  readonly calls: OutgoingCalls;
  /** Whether this node is the one that opens the stream. */
  readonly isOpener: boolean;
  vitals: PeerVitals | undefined;
  readonly #target: PeerTarget;
  readonly #tools: LinkTools;
  readonly #owner: LinkOwner;
  #opener: StreamOpener | undefined;
  #stream: PeerStream | undefined;
  #abandoned = new AbortController();

  constructor(target: PeerTarget, tools: LinkTools, owner: LinkOwner) {
    this.#target = target;
    this.#tools = tools;
    this.#owner = owner;
    this.address = target.address;
    this.isOpener = tools.identity.node < target.node;
    this.calls = new OutgoingCalls(target, tools, owner.refused);
  }

  /** A signal that aborts when the current stream to the peer ends. */
  get abandoned(): AbortSignal {
    return this.#abandoned.signal;
  }

  begin(): void {
    if (!this.isOpener) return;
    this.#opener = new StreamOpener(
      this.#target,
      { ...this.#owner, opened: (begin) => this.opened(begin) },
      this.#tools,
    );
  }

  /** Starts using a new stream, and ends the previous one. */
  opened(begin: (owner: StreamOwner) => PeerStream): void {
    this.#stream?.end('replaced');
    const stream = begin({
      receive: (partition, message) => this.#owner.receive(partition, message),
      heard: ({ clock, machineClock, freeBytes }) => {
        const now = this.#tools.clock.now();
        this.vitals = { clockLeadMs: clock - now, machineLeadMs: machineClock - now, freeBytes };
      },
      over: (end, detail) => this.#over(end, detail),
    });
    this.#stream = stream;
    this.calls.resume();
    this.#owner.connected();
  }

  send(partition: number, message: PeerMessage): void {
    this.#stream?.send(partition, message);
  }

  /** Ends the stream, and fails open calls and snapshots. */
  close(): void {
    this.#stream?.end('closed');
    this.#opener?.close();
    this.#abandoned.abort();
    this.calls.close();
  }

  #over(end: StreamEnd, detail: string | undefined): void {
    this.#stream = undefined;
    this.vitals = undefined;
    this.#abandoned.abort();
    this.#abandoned = new AbortController();
    this.calls.abandon(end === 'silent');
    this.#owner.disconnected(detail === undefined ? end : `${end}: ${detail}`);
  }
}
