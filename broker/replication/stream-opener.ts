import { Client, type ClientDuplexStream, type Metadata, type ServiceError } from '@grpc/grpc-js';
import { parsePeerAddress } from './peer-address.ts';
import type { LinkTools, PeerTarget } from './peer-channel.ts';
import { checkWelcome, introduce } from './peer-identity.ts';
import { PeerNetworkError } from './peer-network-error.ts';
import { PeerRefusal, refusalIn } from './peer-refusal.ts';
import { asBuffer, clientOptions, peerService, raw } from './peer-service.ts';
import { PeerStream, type StreamOwner } from './peer-stream.ts';

export interface OpenerOwner {
  /** Called when the peer has accepted a stream. The previous stream has ended by then. */
  opened(begin: (owner: StreamOwner) => PeerStream): void;
  refused(refusal: PeerRefusal): void;
  unreachable(why: string): void;
}

type Call = ClientDuplexStream<Buffer, Buffer>;

/** Keeps a stream to a peer open, and reconnects with backoff until it is closed. */
export class StreamOpener {
  readonly #target: PeerTarget;
  readonly #tools: LinkTools;
  readonly #owner: OpenerOwner;
  #attempt: StreamAttempt | undefined;
  #failures = 0;
  /** When the current stream was opened. */
  #openedAt: number | undefined;
  #stopWaiting = () => {};
  #isClosed = false;

  constructor(target: PeerTarget, owner: OpenerOwner, tools: LinkTools) {
    this.#target = target;
    this.#owner = owner;
    this.#tools = tools;
    this.#try();
  }

  close(): void {
    this.#isClosed = true;
    this.#stopWaiting();
    this.#attempt?.close();
  }

  #try(): void {
    if (this.#isClosed) return;
    if (this.#tools.identity.clusterId() === undefined) {
      this.#retry(this.#tools.settings.soonMsMax);
      return;
    }
    try {
      this.#attempt = new StreamAttempt(this.#target, this.#tools, {
        opened: (begin) => {
          this.#openedAt = this.#tools.clock.steady();
          this.#owner.opened(begin);
        },
        ended: (why) => this.#ended(why),
      });
    } catch (error) {
      if (!(error instanceof PeerNetworkError)) throw error;
      this.#ended(new PeerRefusal('cleartext', error.message));
    }
  }

  #ended(why: PeerRefusal | string | undefined): void {
    if (this.#isClosed) return;
    if (why instanceof PeerRefusal) this.#owner.refused(why);
    else if (why !== undefined) this.#owner.unreachable(why);
    const { retryMsMin, retryMsMax, soonMsMax } = this.#tools.settings;
    // A stream that ends right after opening counts as a failure.
    const hasLasted = this.#openedAt !== undefined && this.#tools.clock.steady() - this.#openedAt > retryMsMax;
    this.#failures = hasLasted ? 0 : this.#failures + 1;
    this.#openedAt = undefined;
    const most = why instanceof PeerRefusal && why.isTemporary ? soonMsMax : retryMsMax;
    // Capping the exponent avoids an overflow.
    this.#retry(Math.min(retryMsMin * 2 ** Math.min(this.#failures, 20), most));
  }

  #retry(delayMs: number): void {
    const jittered = delayMs * (1 - this.#tools.random() / 2);
    this.#stopWaiting = this.#tools.after(jittered, () => this.#try());
  }
}

interface AttemptOwner {
  opened(begin: (owner: StreamOwner) => PeerStream): void;
  /** Called once, with the reason why no stream was opened, or with undefined when an open stream has ended. */
  ended(why: PeerRefusal | string | undefined): void;
}

/** One attempt to open a stream, on its own connection. */
class StreamAttempt {
  readonly #target: PeerTarget;
  readonly #tools: LinkTools;
  readonly #owner: AttemptOwner;
  readonly #client: Client;
  readonly #call: Call;
  readonly #stopTimer: () => void;
  #refusal: PeerRefusal | undefined;
  #stream: PeerStream | undefined;
  #isOver = false;

  constructor(target: PeerTarget, tools: LinkTools, owner: AttemptOwner) {
    const { credentials, identity, settings, after } = tools;
    const { node, address } = target;
    this.#target = target;
    this.#tools = tools;
    this.#owner = owner;
    credentials.allow(parsePeerAddress(address).host);
    const wrongName = () => {
      this.#refusal = new PeerRefusal(
        'wrong_certificate',
        `The peer at ${address} has no certificate of node ${node}.`,
      );
    };
    this.#client = new Client(address, credentials.channelTo(node, wrongName), clientOptions(settings));
    this.#call = this.#client.makeBidiStreamRequest(peerService.exchange.path, raw, raw, introduce(identity, node));
    this.#stopTimer = after(settings.connectMs, () => this.#end('The handshake timed out.'));
    this.#call.on('metadata', (metadata: Metadata) => this.#welcomed(metadata));
    this.#call.on('data', (bytes: Buffer) => this.#stream?.take(bytes));
    this.#call.on('error', (error: ServiceError) => this.#end(refusalIn(error) ?? this.#refusal ?? error.message));
    this.#call.on('end', () => this.#end(undefined));
  }

  close(): void {
    this.#stream?.end('closed');
    this.#end(undefined);
  }

  #welcomed(metadata: Metadata): void {
    if (this.#isOver) return;
    this.#stopTimer();
    try {
      checkWelcome(metadata, this.#tools.identity, this.#target.node);
    } catch (error) {
      if (!(error instanceof PeerRefusal)) throw error;
      this.#end(error);
      return;
    }
    this.#owner.opened((owner) => {
      const call = this.#call;
      const wire = {
        write: (bytes: Uint8Array, taken: () => void) => void call.write(asBuffer(bytes), taken),
        close: () => this.#end(undefined),
      };
      this.#stream = new PeerStream(wire, owner, this.#tools);
      return this.#stream;
    });
  }

  #end(why: PeerRefusal | string | undefined): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#stopTimer();
    this.#call.cancel();
    this.#client.close();
    const stream = this.#stream;
    stream?.end('broken', why instanceof PeerRefusal ? why.message : why);
    this.#owner.ended(stream === undefined ? (why ?? 'The other node ended the stream.') : undefined);
  }
}
