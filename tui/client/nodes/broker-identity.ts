// An address is no identity. A node reports the addresses of its own network, and on the client's
// side of a tunnel or a NAT gateway, the same addresses may lead to another broker. So the client
// trusts only the addresses that its user configured, and remembers the identity that they last
// showed. A learned address gets calls only after it has shown that identity to a probe without
// credentials. It must show it again after a connection has closed, because another process may
// have taken the port. This guards against mistakes. Only TLS guards against a server that lies.
import {
  type BrokerIdentity,
  type distrustReasons,
  parseIdentity,
  standaloneTimeline,
} from '../../../proto/http/broker-identity-header.ts';

/** The result of checking a learned address. */
export type AddressTrust = 'trusted' | keyof typeof distrustReasons;

/** The broker that a client's configured addresses last led to. */
export class KnownBroker {
  readonly #onReplaced: () => void;
  #text: string | undefined;
  #identity: BrokerIdentity | undefined;

  /** `onReplaced` is called when a configured address leads to another broker than before. */
  constructor(saved: string | undefined, onReplaced: () => void) {
    this.#onReplaced = onReplaced;
    if (saved !== undefined) {
      this.adopt(saved);
    }
  }

  /** The identity as text. Undefined until a configured address has responded. */
  get text(): string | undefined {
    return this.#text;
  }

  /** Takes the identity that a configured address has shown. */
  adopt(text: string): void {
    if (text === this.#text) {
      return;
    }
    const identity = parseIdentity(text);
    if (identity.cluster === '') {
      return;
    }

    const before = this.#identity;
    this.#text = text;
    this.#identity = identity;
    if (before !== undefined && compare(before, identity) !== 'trusted') {
      this.#onReplaced();
    }
  }

  /** Judges the identity that a learned address has shown, if it has shown one. */
  judge(text: string | undefined): AddressTrust {
    const known = this.#identity;
    // Every node shows an identity, and a single node has no peers.
    if (text === undefined || known?.timeline === standaloneTimeline) {
      return 'otherBroker';
    }

    const shown = text === this.#text ? known! : parseIdentity(text);
    if (shown.cluster === '') {
      return 'starting';
    }
    if (shown.timeline === standaloneTimeline) {
      return 'otherBroker';
    }
    return known === undefined ? 'nothingKnown' : compare(known, shown);
  }
}

function compare(one: BrokerIdentity, other: BrokerIdentity): AddressTrust {
  if (one.cluster !== other.cluster) {
    return 'otherBroker';
  }
  if (one.timeline === undefined || other.timeline === undefined) {
    return 'trusted';
  }
  return one.timeline === other.timeline ? 'trusted' : 'otherTimeline';
}
