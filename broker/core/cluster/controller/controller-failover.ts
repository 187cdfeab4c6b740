import { backoffMs } from '../../backoff.ts';
import { isInMinority, type PeerGroups } from './zones.ts';

/**
 * A controller that is unreachable for this long may be replaced. Each attempt in a row doubles the
 * wait.
 */
const patienceMs = 500;
const patienceMsMax = 60_000;

/**
 * Decides when this node should replace an unreachable controller, without waiting for its
 * coordinator session to expire. No leader is elected during that wait. A needless replacement is
 * safe (docs/internals/replication.md, rule 3).
 */
export class ControllerFailover {
  /** Node → when its connection was lost. */
  readonly #lost = new Map<string, number>();
  #triedAt = Number.NEGATIVE_INFINITY;
  #triesInARow = 0;

  connected(node: string): void {
    this.#lost.delete(node);
  }

  disconnected(node: string, now: number): void {
    this.#lost.getOrInsert(node, now);
  }

  /**
   * Whether to replace the controller now. Each `true` counts as an attempt. `others` has the other
   * registered nodes.
   */
  shouldReplace(controller: string, others: PeerGroups, now: number): boolean {
    const lostAt = this.#lost.get(controller);
    if (lostAt === undefined || isInMinority(others, this.#lost)) {
      return false;
    }
    return this.#mayTry(lostAt, now);
  }

  /**
   * Whether to replace a controller whose store is slow now. Each `true` counts as an attempt. The
   * store of an unreachable controller may have healed long ago.
   */
  shouldRelieve(controller: string, now: number): boolean {
    if (this.#lost.has(controller)) {
      return false;
    }
    return this.#mayTry(Number.NEGATIVE_INFINITY, now);
  }

  #mayTry(troubleSince: number, now: number): boolean {
    // Without backoff, the halves of a split network would take turns.
    if (now - this.#triedAt > 2 * patienceMsMax) {
      this.#triesInARow = 0;
    }
    const delayMs = backoffMs(patienceMs, this.#triesInARow, patienceMsMax);
    if (now - Math.max(troubleSince, this.#triedAt) < delayMs) {
      return false;
    }
    this.#triedAt = now;
    this.#triesInARow += 1;
    return true;
  }
}
