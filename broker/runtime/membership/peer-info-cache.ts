import type { ClientAddresses } from './node-description.ts';
import type { PeerCalls } from './peer-call-client.ts';

/** The delay before a peer that has not reported its address is asked again. */
const askAgainMs = 1_000;

/**
 * The last known facts about a node's peers, so that its status can describe them while they do not
 * respond.
 */
export class PeerInfoCache {
  /** Each peer's last known URLs for clients. */
  readonly addresses = new Map<string, ClientAddresses>();
  /** The peers that announced their stop, and have not connected since. */
  readonly stopped = new Set<string>();
  readonly #calls: Pick<PeerCalls, 'describe'>;
  /** The connected peers whose address is not known yet, and the time at which to ask each. */
  readonly #askAt = new Map<string, number>();

  constructor(calls: Pick<PeerCalls, 'describe'>) {
    this.#calls = calls;
  }

  connected(node: string): void {
    this.stopped.delete(node);
    this.#askAt.set(node, Number.NEGATIVE_INFINITY);
  }

  disconnected(node: string): void {
    this.#askAt.delete(node);
  }

  /** Asks new peers for their addresses. A peer that is starting has none until it listens. */
  tick(now: number): void {
    for (const [node, at] of this.#askAt) {
      if (now < at) {
        continue;
      }
      this.#askAt.set(node, now + askAgainMs);
      void this.describe(node);
    }
  }

  /** Asks a peer for its status, and records its address. Undefined after a timeout. */
  async describe(node: string): ReturnType<PeerCalls['describe']> {
    const description = await this.#calls.describe(node);
    if (description?.address) {
      const { address, advertised } = description;
      this.addresses.set(node, { address, advertised });
      this.#askAt.delete(node);
    }
    return description;
  }
}
