import type { PeerEnd } from '../cluster/peer-network.ts';
import { BrokerError } from '../core/broker-error.ts';
import { encodeAnswer, encodeError } from './answer-codec.ts';
import { decodeCall } from './call-codec.ts';
import { Malformed } from './malformed.ts';
import { PeerRefusal } from './peer-refusal.ts';
import type { PeerSettings } from './peer-settings.ts';

export interface AnsweringTools {
  readonly settings: PeerSettings;
  /** Reports an unexpected error. The caller only gets `internal`. */
  failed(from: string, error: unknown): void;
}

/** A call of another node that is being answered. */
export interface IncomingCall {
  /** Signals that the caller has stopped waiting. */
  readonly abort: () => void;
  readonly answer: Promise<Uint8Array>;
}

/** Decodes and answers the calls of other nodes, and limits how many are open. */
export class IncomingCalls {
  readonly #end: PeerEnd;
  readonly #tools: AnsweringTools;
  readonly #underWay = new Map<string, Set<AbortController>>();

  constructor(end: PeerEnd, tools: AnsweringTools) {
    this.#end = end;
    this.#tools = tools;
  }

  /** Starts answering a call. Throws `PeerRefusal` before anything is done if too many are open. */
  begin(from: string, bytes: Uint8Array): IncomingCall {
    const controllers = this.#controllersOf(from);
    const { callsPerPeerMax } = this.#tools.settings;
    if (controllers.size >= callsPerPeerMax) {
      throw new PeerRefusal('too_many_calls', `Node ${from} has more than ${callsPerPeerMax} open calls.`);
    }
    const controller = new AbortController();
    controllers.add(controller);
    const answer = this.#answer(from, bytes, controller.signal).finally(() => controllers.delete(controller));
    return {
      answer,
      abort: () => {
        if (controllers.has(controller)) controller.abort();
      },
    };
  }

  /** Aborts the open calls of a peer whose connection is lost. */
  abandon(from: string): void {
    for (const controller of this.#underWay.get(from) ?? []) controller.abort();
  }

  abandonAll(): void {
    for (const from of this.#underWay.keys()) this.abandon(from);
  }

  #controllersOf(from: string): Set<AbortController> {
    const known = this.#underWay.get(from);
    if (known !== undefined) return known;
    if (this.#underWay.size >= this.#tools.settings.peersMax) this.#forgetIdle();
    const controllers = new Set<AbortController>();
    this.#underWay.set(from, controllers);
    return controllers;
  }

  #forgetIdle(): void {
    for (const [from, { size }] of this.#underWay) if (size === 0) this.#underWay.delete(from);
    if (this.#underWay.size < this.#tools.settings.peersMax) return;
    throw new PeerRefusal('too_many_calls', `More than ${this.#tools.settings.peersMax} nodes ask at once.`);
  }

  async #answer(from: string, bytes: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    try {
      const call = decodeCall(bytes);
      const encoded = encodeAnswer(await this.#end.answer(from, call, signal), call.type === 'request');
      return encoded.length <= this.#tools.settings.callBytesMax ? encoded : encodeError(tooLarge(encoded.length));
    } catch (error) {
      if (error instanceof BrokerError) return encodeError(error);
      this.#tools.failed(from, error);
      const detail =
        error instanceof Malformed ? `The call cannot be read: ${error.message}` : 'The node that was asked failed.';
      return encodeError(new BrokerError('internal', { detail }));
    }
  }
}

function tooLarge(bytes: number): BrokerError {
  return new BrokerError('limit_reached', { detail: `The answer of the other node is too large: ${bytes} bytes.` });
}
