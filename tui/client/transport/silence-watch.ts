import { sleep } from './timers.ts';

/** The timeout of a node's liveness probe, as a number of short waits. */
const steps = 4;
const stepMs = 250;

/**
 * Detects a frozen node or a silently broken network while calls are waiting, within about two seconds. A slow call
 * proves nothing, so a small probe is sent beside it. Concurrent calls share the probe.
 */
export class SilenceWatch {
  /** Sends a liveness probe to the node. Rejects if there is no response, or the client no longer uses the node. */
  readonly #ask: (signal: AbortSignal) => Promise<unknown>;
  #heardAt = Number.NEGATIVE_INFINITY;
  #asking: Promise<boolean> | undefined;

  constructor(ask: (signal: AbortSignal) => Promise<unknown>) {
    this.#ask = ask;
  }

  /** Records that the node answered a call. */
  heard(): void {
    this.#heardAt = performance.now();
  }

  /**
   * Probes the node after each `quietMs` without any response. Calls back once if a probe fails. Returns a function
   * that stops watching.
   */
  watch(quietMs: number, callback: () => void): () => void {
    let isOver = false;
    let timer: NodeJS.Timeout;
    const look = async () => {
      const isQuiet = quietFor(this.#heardAt) >= quietMs;
      const answers = !isQuiet || (await this.#answers());
      if (isOver) return;
      if (answers) lookAgain();
      else callback();
    };
    const lookAgain = () => {
      const leftMs = quietMs - quietFor(this.#heardAt);
      // Silence before this call counts too, or a call that failed over would wait twice. Quick calls need no probe.
      timer = setTimeout(look, Math.max(Math.min(stepMs, quietMs), leftMs));
    };
    lookAgain();
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }

  #answers(): Promise<boolean> {
    this.#asking ??= this.#askSoon().finally(() => {
      this.#asking = undefined;
    });
    return this.#asking;
  }

  async #askSoon(): Promise<boolean> {
    const gone = new AbortController();
    const answer = this.#ask(gone.signal).then(
      () => true,
      () => false,
    );
    // Wait in steps: if our own event loop was blocked, only one step is lost and the response is still read.
    for (let step = 0; step < steps; step++) {
      const answers = await Promise.race([answer, sleep(stepMs)]);
      if (answers === true) this.heard();
      if (answers !== undefined) return answers;
    }
    gone.abort();
    return false;
  }
}

const quietFor = (since: number): number => performance.now() - since;
