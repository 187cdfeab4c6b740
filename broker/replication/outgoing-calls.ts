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

/** What is asked of one other node. */
export class OutgoingCalls {
  readonly #target: PeerTarget;
  readonly #tools: LinkTools;
  readonly #refused: (refusal: PeerRefusal) => void;
  readonly #channel: PeerChannel;
  readonly #underWay = new Set<ClientUnaryCall>();
  #count = 0;
  /** The other node said nothing any more: a frozen one still accepts connections, and each call would wait for it. */
  #isSilent = false;

  constructor(target: PeerTarget, tools: LinkTools, refused: (refusal: PeerRefusal) => void) {
    this.#refused = refused;
    this.#target = target;
    this.#tools = tools;
    this.#channel = new PeerChannel(target, tools);
  }

  /** As `PeerNetwork.call`. */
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
   * The other node is not there any more, as far as can be known: whoever waits for it hears so. Not at once: a node that stops
   * has answered before it ends its stream, and that comes by another connection.
   */
  abandon(isSilent = false): void {
    this.#isSilent = isSilent;
    this.#channel.discard();
    this.#cancelSoon();
  }

  /** The other node is there again. */
  resume(): void {
    this.#isSilent = false;
  }

  /** As `abandon`, for good. */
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
    // A client waits for these, and asks again: by then another node may lead.
    const isForClient = call.type === 'request' || call.type === 'query';
    if (this.#isSilent && isForClient) throw new PeerUnreachable(this.#target.node, false);
    const client = this.#channel.connected ?? (await this.#connect());
    const answer = await this.#ask(client, bytes, deadlineOf(call, this.#tools), signal);
    return this.#valueOf(answer);
  }

  /** Until there is a connection the other node hears nothing. */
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

/** A server that stops takes no new stream: of a call that begins there nothing was heard (RFC 9113, section 8.7). */
function isTurnedAway({ code, details }: ServiceError): boolean {
  return code === status.UNAVAILABLE && /Stream refused by server|NGHTTP2_REFUSED_STREAM/.test(details);
}

function tooMany(node: string, max: number): BrokerError {
  const detail = `Node ${node} already has ${max} open calls from this node.`;
  return new BrokerError('too_many_requests', { detail, retryAfterMs: 1_000 });
}

/** A date of the machine's clock, as gRPC wants it; it makes a span of it at once. */
function deadlineOf(call: PeerCall, { settings: { callMs, receiveMarginMs }, clock }: LinkTools): number {
  const isReceive = call.type === 'request' && call.input.type === 'receive';
  return clock.machineNow() + (isReceive ? call.input.waitMs + receiveMarginMs : callMs);
}
