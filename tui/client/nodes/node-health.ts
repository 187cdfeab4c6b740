import { type Backoff, backoffMs } from '../transport/backoff.ts';
import { sleep } from '../transport/timers.ts';

/** How long a failed node is avoided. */
const cooldown: Backoff = { baseMs: 500, maxMs: 10_000 };
/** How long other nodes are preferred after a refusal. */
const doubtMs = 5_000;
/**
 * How long a waiting call waits for a probe, as a number of short waits. A probe on a new connection
 * needs two round trips, and each may take 600 ms.
 */
const steps = 5;
const stepMs = 250;
/** Other nodes are preferred once a probe has been open for this long. */
const overdueMs = 500;
/** The shortest time between two probes of a node that no call waits for. */
const precautionEveryMs = 2_000;

/**
 * The client's own judgement of one node, from the outcomes of calls and from one probe that all
 * calls share.
 *
 *     up ──a call fails, or waits while the probe gets no response──▶ down
 *     up ◀──a call succeeds, or after a cooldown the probe says "ready"── down
 *
 * Calls try a node that is down only if no other node is left.
 */
export class NodeHealth {
  /** Why the last call to this node failed, for error messages. */
  trouble: string | undefined;
  /**
   * The time until which the client avoids this node after a failure, in `performance.now()` ms.
   */
  cooldownUntil = 0;
  readonly #askReady: () => Promise<{ readonly status: number }>;
  readonly #onChange: () => void;
  #failures = 0;
  #lastSeenAt = Number.NEGATIVE_INFINITY;
  #refusedAt: number | undefined;
  /** The running probe. It resolves with whether the node has responded. */
  #probing: Promise<boolean> | undefined;
  #probedAt = Number.NEGATIVE_INFINITY;

  /**
   * `askReady` sends the probe. `onChange` is called at each failure, and at the first response
   * after one.
   */
  constructor(askReady: () => Promise<{ readonly status: number }>, onChange: () => void) {
    this.#askReady = askReady;
    this.#onChange = onChange;
  }

  get isDown(): boolean {
    return this.#failures > 0;
  }

  /** Whether the node was up until its last failure. */
  get hasJustFailed(): boolean {
    return this.#failures === 1;
  }

  /** Whether the node has just refused a call that another node may serve. */
  get isRefusing(): boolean {
    return this.#refusedAt !== undefined && performance.now() - this.#refusedAt < doubtMs;
  }

  /** Whether the node has not responded to anything since a probe that is now overdue. */
  get isOverdue(): boolean {
    const isSilent = this.#probing !== undefined && this.#lastSeenAt < this.#probedAt;
    return isSilent && performance.now() - this.#probedAt >= overdueMs;
  }

  refused(): void {
    this.#refusedAt = performance.now();
  }

  /**
   * Marks the node as down, so that calls avoid it for a cooldown. Failures during the cooldown do
   * not extend it.
   * @param atLeastMs the wait that the node asked for.
   */
  failed(why: string, atLeastMs = 0): void {
    this.trouble = why;
    if (!this.isDown || performance.now() >= this.cooldownUntil) {
      this.#failures++;
      this.cooldownUntil =
        performance.now() + Math.max(atLeastMs, backoffMs(cooldown, this.#failures));
    }
    this.#onChange();
  }

  responded(): void {
    this.#lastSeenAt = performance.now();
    if (!this.isDown) {
      return;
    }
    this.trouble = undefined;
    this.#failures = 0;
    this.#onChange();
  }

  /**
   * Checks in the background whether a node that is down is ready again, once its cooldown is over.
   */
  recheck(): void {
    if (this.isDown && performance.now() >= this.cooldownUntil) {
      void this.#probe();
    }
  }

  /**
   * Probes a node that has not responded for `quietMs`, although no call waits for it. The node
   * counts as down if the probe fails.
   */
  async probeAsPrecaution(quietMs: number): Promise<void> {
    const now = performance.now();
    if (now < this.#lastSeenAt + quietMs || now < this.#probedAt + precautionEveryMs) {
      return;
    }
    if (!(await this.#probe()) && this.#lastSeenAt < now) {
      this.failed('does not answer');
    }
  }

  /**
   * Watches the node while a call waits. A slow call proves nothing, so the node is probed after
   * each `quietMs` without any response. Calls `onSlow` at each check, and `onSilence` once if the
   * probe gets no response either. Returns a function that stops watching.
   */
  watch(quietMs: number, onSilence: () => void, onSlow?: () => void): () => void {
    let isOver = false;
    let timer: NodeJS.Timeout;
    const leftMs = () => this.#lastSeenAt + quietMs - performance.now();
    const check = async () => {
      onSlow?.();
      const isResponsive = leftMs() > 0 || (await this.#respondsSoon());
      if (isOver) {
        return;
      }
      if (isResponsive) {
        checkAgain();
      } else {
        onSilence();
      }
    };
    const checkAgain = () => {
      // Silence before this call counts too, or a call that failed over would wait twice. Quick
      // calls need no probe.
      timer = setTimeout(check, Math.max(Math.min(stepMs, quietMs), leftMs()));
    };
    checkAgain();
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }

  async #respondsSoon(): Promise<boolean> {
    const begun = performance.now();
    const probing = this.#probe();
    // Wait in steps: if our own event loop was blocked, only one step is lost and the response is
    // still read.
    for (let step = 0; step < steps; step++) {
      const isResponsive = await Promise.race([probing, sleep(stepMs)]);
      // The probe may need a new connection, and so take longer than other calls.
      if (this.#lastSeenAt > begun) {
        return true;
      }
      if (isResponsive !== undefined) {
        return isResponsive;
      }
    }
    return false;
  }

  #probe(): Promise<boolean> {
    this.#probing ??= this.#ask().finally(() => {
      this.#probing = undefined;
    });
    return this.#probing;
  }

  async #ask(): Promise<boolean> {
    const wasDown = this.isDown;
    this.#probedAt = performance.now();
    try {
      const { status } = await this.#askReady();
      this.#lastSeenAt = performance.now();
      if (wasDown && status === 200) {
        this.responded();
      } else if (wasDown) {
        this.failed(`not ready (status ${status})`);
      }
      return true;
    } catch (error) {
      if (wasDown) {
        this.failed((error as Error).message);
      }
      return false;
    }
  }
}
