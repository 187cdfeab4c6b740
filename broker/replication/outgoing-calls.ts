import { type Client, type ClientUnaryCall, type ServiceError, status } from '@grpc/grpc-js';
import { type PeerAnswer, type PeerCall, PeerUnreachable } from '../cluster/peer-network.ts';
import { BrokerError } from '../core/broker-error.ts';
import { decodeAnswer } from './answer-codec.ts';
import { encodeCall } from './call-codec.ts';
import { Malformed } from './malformed.ts';
import type { LinkTools, PeerTarget } from './peer-channel.ts';
import { PeerChannel } from './peer-channel.ts';
import { introduce } from './peer-identity.ts';
import { PeerNetworkError } from './peer-network-error.ts';
import { type PeerRefusal, refusalIn } from './peer-refusal.ts';
import { asBuffer, peerService, raw } from './peer-service.ts';

type Settle = (error: ServiceError | null, bytes?: Buffer) => void;

/** Makes the calls to one peer. */
export class OutgoingCalls {
  readonly #target: PeerTarget;
  readonly #tools: LinkTools;
  readonly #refused: (refusal: PeerRefusal) => void;
  readonly #channel: PeerChannel;
  readonly #underWay = new Set<ClientUnaryCall>();
  #count = 0;
  /**
   * The peer's heartbeats have stopped. A frozen node still accepts connections, so each call would wait for its
   * timeout.
   */
  #isSilent = false;

  constructor(target: PeerTarget, tools: LinkTools, refused: (refusal: PeerRefusal) => void) {
    this.#refused = refused;
    this.#target = target;
    this.#tools = tools;
    this.#channel = new PeerChannel(target, tools);
  }

  /** Implements `PeerNetwork.call`. */
  async call(call: PeerCall, signal: AbortSignal | undefined): Promise<PeerAnswer> {
    const { callsPerPeerMax } = this.#tools.settings;
    if (this.#count >= callsPerPeerMax) throw tooMany(this.#target.node, callsPerPeerMax);
    this.#count += 1;
    try {
      return await this.#call(call, signal);
    } finally {
      this.#count -= 1;
    }
  }

  /**
   * Fails the open calls after the peer's stream has ended. It waits a moment first: a stopping node sends its answers
   * before it ends the stream, but on another connection.
   */
  abandon(isSilent = false): void {
    this.#isSilent = isSilent;
    this.#channel.discard();
    this.#cancelSoon();
  }

  /** Allows calls again after the peer has reconnected. */
  resume(): void {
    this.#isSilent = false;
  }

  /** Like `abandon`, but no new connection is made afterwards. */
  close(): void {
    this.#channel.close();
    this.#cancelSoon();
  }

  #cancelSoon(): void {
    const left = [...this.#underWay];
    if (left.length === 0) return;
    this.#tools.after(this.#tools.settings.partingMs, () => {
      for (const call of left) call.cancel();
    });
  }

  async #call(call: PeerCall, signal: AbortSignal | undefined): Promise<PeerAnswer> {
    const bytes = asBuffer(encodeCall(call));
    const { callBytesMax } = this.#tools.settings;
    if (bytes.length > callBytesMax) {
      throw new BrokerError('body_too_large', { detail: `A call between nodes has at most ${callBytesMax} bytes.` });
    }
    // Calls for clients fail at once. The client retries, and another node may lead by then.
    const isForClient = call.type === 'request' || call.type === 'query';
    if (this.#isSilent && isForClient) throw new PeerUnreachable(this.#target.node, false);
    const client = this.#channel.connected ?? (await this.#connect());
    const answer = await this.#ask(client, bytes, deadlineOf(call, this.#tools), signal);
    return this.#valueOf(answer);
  }

  /** Connects to the peer. A failure here means that the call was certainly not received. */
  async #connect(): Promise<Client> {
    const { node } = this.#target;
    try {
      const client = await this.#channel.connect();
      if (client !== undefined) return client;
    } catch (cause) {
      if (!(cause instanceof PeerNetworkError)) throw cause;
      throw new PeerUnreachable(node, false, cause);
    }
    throw new PeerUnreachable(node, false);
  }

  #ask(client: Client, bytes: Buffer, deadline: number, signal: AbortSignal | undefined): Promise<Buffer> {
    const { identity, after, settings } = this.#tools;
    const { ask, askWhileWanted } = peerService;
    const introduction = introduce(identity, this.#target.node);
    const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
    const settle: Settle = (error, answer) => (error === null ? resolve(answer!) : reject(this.#errorOf(error)));
    if (signal === undefined) {
      return this.#track(
        client.makeUnaryRequest(ask.path, raw, raw, bytes, introduction, { deadline }, settle),
        promise,
      );
    }
    const call = client.makeClientStreamRequest(askWhileWanted.path, raw, raw, introduction, { deadline }, settle);
    let stopTimer = () => {};
    // Only this side of the call is closed. Cancelling it would lose the messages that the peer has leased meanwhile.
    const withdraw = () => {
      call.end();
      stopTimer = after(settings.lateAnswerMs, () => call.cancel());
    };
    // `settle` gets the same error.
    call.on('error', () => {});
    call.write(bytes);
    if (signal.aborted) withdraw();
    else signal.addEventListener('abort', withdraw, { once: true });
    return this.#track(call, promise).finally(() => {
      stopTimer();
      signal.removeEventListener('abort', withdraw);
    });
  }

  #track(call: ClientUnaryCall, answer: Promise<Buffer>): Promise<Buffer> {
    this.#underWay.add(call);
    return answer.finally(() => this.#underWay.delete(call));
  }

  #valueOf(bytes: Buffer): PeerAnswer {
    try {
      const answer = decodeAnswer(bytes);
      if ('error' in answer) throw answer.error;
      return answer.value;
    } catch (error) {
      if (!(error instanceof Malformed)) throw error;
      throw new PeerUnreachable(this.#target.node, true, error);
    }
  }

  #errorOf(error: ServiceError): Error {
    const { node } = this.#target;
    const refusal = refusalIn(error);
    if (refusal === undefined) return new PeerUnreachable(node, !isTurnedAway(error), error);
    if (refusal.reason === 'too_many_calls') return tooMany(node, this.#tools.settings.callsPerPeerMax);
    this.#refused(refusal);
    return new PeerUnreachable(node, false, refusal);
  }
}

/** Whether a stopping server refused the HTTP/2 stream. The call was then not processed (RFC 9113, section 8.7). */
function isTurnedAway({ code, details }: ServiceError): boolean {
  return code === status.UNAVAILABLE && /Stream refused by server|NGHTTP2_REFUSED_STREAM/.test(details);
}

function tooMany(node: string, max: number): BrokerError {
  const detail = `Node ${node} already has ${max} open calls from this node.`;
  return new BrokerError('too_many_requests', { detail, retryAfterMs: 1_000 });
}

/** Returns a call's deadline. gRPC wants it by the machine's clock, and converts it to a duration at once. */
function deadlineOf(call: PeerCall, { settings: { callMs, receiveMarginMs }, clock }: LinkTools): number {
  const isReceive = call.type === 'request' && call.input.type === 'receive';
  return clock.machineNow() + (isReceive ? call.input.waitMs + receiveMarginMs : callMs);
}
