import { type Clock, type MachineClock, machineClock } from './clock.ts';
import { agreeMs, isShared, type PeerClock } from './compare-clocks.ts';

/** The node ignores a difference up to this between its own time and the system clock. */
const jitterMs = 100;
/**
 * How long a jump of the system clock must last before a node adopts it, unless most peers already have. A wrong clock
 * is often corrected within seconds.
 */
const lastingMs = 60_000;

/** The node's reaction to a jump of the machine's clock, which is `byMs` ahead of the node's date. */
export interface ClockNews {
  readonly type: 'jumped' | 'returned' | 'followed';
  readonly byMs: number;
}

/**
 * The clock of a node. Its date continues evenly when the machine's clock jumps, and follows later. Messages expire by
 * the date, so a clock that is wrong for a moment must not expire them all.
 */
export class NodeClock implements Clock {
  readonly #machine: MachineClock;
  #setBy: number;
  /** A jump of the system clock that the node has not adopted yet: its size, and when it was seen in monotonic time. */
  #jump: { readonly byMs: number; readonly since: number } | undefined;

  constructor(machine = machineClock) {
    this.#machine = machine;
    this.#setBy = Math.ceil(machine.date() - machine.steady());
  }

  get setBy(): number {
    return this.#setBy;
  }

  now(): number {
    return Math.floor(this.#machine.steady() + this.#setBy);
  }

  steady(): number {
    return this.#machine.steady();
  }

  /** Time of the machine's clock, right or wrong. */
  machineNow(): number {
    return this.#machine.date();
  }

  every(intervalMs: number, callback: () => void): () => void {
    return this.#machine.every(intervalMs, callback);
  }

  /**
   * Adjusts the node's time to the system clock, and reports jumps. Call it once a second. A small step is adopted at
   * once. A jump is adopted when most peers use the new time, or when it has lasted and most system clocks agree.
   */
  follow(peers: readonly PeerClock[]): ClockNews | undefined {
    const byMs = Math.ceil(this.#machine.date() - this.#machine.steady()) - this.#setBy;
    const jump = this.#jump;
    if (Math.abs(byMs) <= agreeMs) {
      if (Math.abs(byMs) > jitterMs) this.#setBy += byMs;
      this.#jump = undefined;
      return jump && { type: 'returned', byMs: jump.byMs };
    }
    if (jump === undefined || Math.abs(byMs - jump.byMs) > agreeMs) {
      this.#jump = { byMs, since: this.steady() };
      return { type: 'jumped', byMs };
    }
    if (!isShared(byMs, peers, this.steady() - jump.since >= lastingMs)) return undefined;
    this.#setBy += byMs;
    this.#jump = undefined;
    return { type: 'followed', byMs };
  }
}
