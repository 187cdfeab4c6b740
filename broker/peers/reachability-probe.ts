import { PeerUnreachable } from '../runtime/membership/peer-network-types.ts';
import { type LinkDependencies, OutgoingCalls, type PeerTarget } from './outgoing-calls.ts';

/**
 * Finds out whether calls to a peer work. Its heartbeats do not show that, because either node may
 * have opened their stream: a firewall can close one node's port, and leave the stream alive.
 */
export class ReachabilityProbe {
  isCallable = true;
  readonly #calls: OutgoingCalls;
  /**
   * The pings have their own connection, so that they never wait behind a large message on a slow
   * link.
   */
  readonly #pings: OutgoingCalls;
  readonly #settings: LinkDependencies['settings'];
  readonly #stopTimer: () => void;
  /**
   * Intervals since the last response. Counting ticks keeps a stall of this process from looking
   * like a closed port.
   */
  #missed = 0;
  #isWaiting = false;
  #isClosed = false;

  /**
   * Starts to probe. `calls` carries the real calls: the probe keeps it connected, and fails it
   * with the peer.
   */
  constructor(target: PeerTarget, tools: LinkDependencies, calls: OutgoingCalls) {
    this.#calls = calls;
    this.#pings = new OutgoingCalls(target, tools, () => {});
    this.#settings = tools.settings;
    this.#stopTimer = tools.clock.everyShared(tools.settings.probeMs, () => this.#tick());
  }

  close(): void {
    this.#isClosed = true;
    this.#stopTimer();
    this.#pings.close();
  }

  #tick(): void {
    const { missedProbesMax } = this.#settings;
    this.#missed += 1;
    // A connection that drops all packets would notice the link's return only much later.
    if (this.#missed % missedProbesMax === 0) {
      this.#pings.abandon();
    }
    if (this.isCallable && this.#missed >= missedProbesMax) {
      this.isCallable = false;
      this.#calls.abandon(true);
    }
    if (!this.#isWaiting) {
      void this.#probe();
    }
  }

  async #probe(): Promise<void> {
    this.#isWaiting = true;
    const hasResponded = await Promise.all([
      this.#pings.call({ type: 'ping' }, undefined),
      this.#calls.connect(),
    ]).then(
      () => true,
      (error) => !(error instanceof PeerUnreachable),
    );
    this.#isWaiting = false;
    if (!hasResponded || this.#isClosed) {
      return;
    }
    this.#missed = 0;
    this.isCallable = true;
    this.#calls.resume();
  }
}
