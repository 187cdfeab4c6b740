import { type Clock, type MachineClock, machineClock } from './clock.ts';
import { agreeMs, isShared, type PeerClock } from './compare-clocks.ts';

/** Normal jitter between the machine's date and its monotonic clock. */
const jitterMs = 100;
/** A node adopts a jump of the system clock only after this time: a wrong clock is often corrected within seconds. */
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
  /** A jump of the machine's clock that the date does not follow yet. `since` is a time of `steady()`. */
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
   * Looks whether the machine's clock was set; call it once a second. The date follows a small step at once, as time servers
   * make them. It follows a jump when most other nodes have that date already, or when it has lasted and most machines agree.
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
