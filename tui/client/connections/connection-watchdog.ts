// These timers stay real when a test fakes the global ones, because the network keeps real time
// too.
import { setTimeout } from 'node:timers/promises';

/** The parts of a node's connections that a `ConnectionWatchdog` uses. */
export interface WatchedConnections {
  /** Probes the node on a connection that stays open between probes. Resolves with the status. */
  probeOld(signal: AbortSignal): Promise<number>;
  /** Probes the node on a new connection. */
  probeNew(signal: AbortSignal): Promise<number>;
  /** Breaks the REST connections, so that their calls are retried on new ones. */
  giveUp(): void;
  /** Called when the node responds to a probe while it holds a long-poll. */
  onProbeResponse(): void;
  /** Called when a new connection gets no response either. */
  onSilent(): void;
  /** Called when the last long-poll has ended. */
  onIdle?(): void;
}

/** The times of a watch, in steps. A step is a second, and a node's heartbeat comes every three. */
const steps = {
  firstProbe: 0.1,
  betweenProbes: 3,
  response: 2,
  heartbeat: 3,
  inFlight: 0.25,
  silentSocket: 4,
  upgrade: 1,
};

/**
 * Finds connections that were dropped without a word, as after the restart of a NAT, within ten
 * seconds. Silence alone proves nothing, because the node may be slow. A connection is dead only if
 * it stays silent while new ones work.
 */
export class ConnectionWatchdog {
  readonly #path: WatchedConnections;
  readonly #stepMs: number;
  /** The open long-polls on REST, oldest first. */
  readonly #polls = new Set<object>();
  #isWatchingPolls = false;

  constructor(path: WatchedConnections, stepMs = 1_000) {
    this.#path = path;
    this.#stepMs = stepMs;
  }

  get openPolls(): number {
    return this.#polls.size;
  }

  get hasPolls(): boolean {
    return this.#polls.size > 0;
  }

  /** Watches a long-poll on REST until the returned function is called. */
  addPoll(): () => void {
    const poll = {};
    this.#polls.add(poll);
    if (!this.#isWatchingPolls) {
      void this.#watchPolls();
    }
    return () => {
      if (this.#polls.delete(poll) && !this.hasPolls) {
        this.#path.onIdle?.();
      }
    };
  }

  /**
   * Resolves with true when a socket with open calls has lost its heartbeats, and with false when
   * it has closed.
   */
  async findsDead(socket: {
    readonly isOpen: boolean;
    readonly isWaiting: boolean;
    readonly receivedCount: number;
  }) {
    for (let silentSteps = 0; socket.isOpen;) {
      const { receivedCount } = socket;
      const isSilent = () =>
        socket.isOpen && socket.isWaiting && socket.receivedCount === receivedCount;
      await this.#wait(1);
      silentSteps = isSilent() ? silentSteps + 1 : 0;
      if (silentSteps >= steps.silentSocket && (await this.#isDead(isSilent))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Resolves with whether an upgrade hangs, as in a proxy that cannot carry it. A node accepts its
   * connections in their order, so even a slow one responds to the upgrade before a later probe.
   */
  async findsStuck(opening: Promise<unknown>): Promise<boolean> {
    const begun = performance.now();
    const over = new AbortController();
    void opening.then(() => over.abort());

    await this.#wait(steps.upgrade);
    if (over.signal.aborted || !(await this.#respondsOnNewConnection(over.signal))) {
      return false;
    }

    // The echo after the upgrade may take as long again.
    await this.#wait((performance.now() - begun) / this.#stepMs);
    return !over.signal.aborted;
  }

  /**
   * A long-poll is silent by design. So a second connection, which shares its fate, is probed in
   * its place.
   */
  async #watchPolls(): Promise<void> {
    this.#isWatchingPolls = true;
    await this.#wait(steps.firstProbe);
    while (this.hasPolls) {
      await this.#probeBeside(this.#polls.values().next().value!);
      await this.#wait(steps.betweenProbes);
    }
    this.#isWatchingPolls = false;
  }

  async #probeBeside(poll: object): Promise<void> {
    const over = new AbortController();
    let isLost = true;
    const onResponse = (status: number) => {
      isLost = false;
      if (status === 200 && this.#polls.has(poll)) {
        this.#path.onProbeResponse();
      }
    };
    // A NAT responds to a connection that it has forgotten with a reset. The long-poll sends
    // nothing, so it gets none.
    const onError = ({ code }: NodeJS.ErrnoException) => (isLost = code === 'ECONNRESET');
    await Promise.race([
      this.#path.probeOld(over.signal).then(onResponse, onError),
      this.#wait(steps.response),
    ]);
    if (await this.#isDead(() => isLost && this.#polls.has(poll))) {
      this.#path.giveUp();
    }
    over.abort();
  }

  /**
   * Whether a connection stays silent for a whole heartbeat, while the node responds before and
   * after it.
   */
  async #isDead(isSilent: () => boolean): Promise<boolean> {
    let delaySteps = steps.inFlight;
    for (let responseCount = 0; isSilent();) {
      if (responseCount === 2) {
        return true;
      }
      if (await this.#respondsOnNewConnection()) {
        responseCount += 1;
        await this.#wait(responseCount === 1 ? steps.heartbeat : steps.inFlight);
      } else {
        responseCount = 0;
        if (isSilent()) {
          this.#path.onSilent();
        }
        // An overloaded node must still accept each abandoned probe.
        await this.#wait(delaySteps);
        delaySteps = Math.min(2 * delaySteps, steps.betweenProbes);
      }
    }
    return false;
  }

  #respondsOnNewConnection(
    signal = AbortSignal.timeout(steps.response * this.#stepMs),
  ): Promise<boolean> {
    return this.#path.probeNew(signal).then(
      () => true,
      () => false,
    );
  }

  #wait(count: number): Promise<void> {
    return setTimeout(count * this.#stepMs, undefined, { ref: false });
  }
}
