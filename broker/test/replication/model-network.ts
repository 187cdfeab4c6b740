import type { Random } from '../simulation/random.ts';
import { instantMs, type VirtualTime } from '../simulation/virtual-time.ts';

export interface NetworkFaults {
  readonly delayMs: number;
  readonly lost: number;
  readonly doubled: number;
  /** Whether messages may overtake each other. */
  readonly reorders: boolean;
}

export interface NetworkEnd<Message> {
  receive(from: string, message: Message): void;
  connected(node: string): void;
  disconnected(node: string): void;
}

/**
 * A network that delays, loses, duplicates and reorders messages. Each direction of a link can be
 * cut.
 */
export class ModelNetwork<Message> {
  readonly #time: VirtualTime;
  readonly #random: Random;
  readonly #faults: NetworkFaults;
  readonly #ends = new Map<string, NetworkEnd<Message>>();
  readonly #cuts = new Set<string>();
  /** The arrival time of the last message, for each direction of each link. */
  readonly #lastArrival = new Map<string, number>();
  isHealed = false;

  constructor(time: VirtualTime, random: Random, faults: NetworkFaults) {
    this.#time = time;
    this.#random = random;
    this.#faults = faults;
  }

  join(node: string, end: NetworkEnd<Message>): void {
    this.#ends.set(node, end);
    for (const [other, otherEnd] of this.#ends) {
      if (other === node) {
        continue;
      }
      this.#notifyLater(() => this.#ends.get(node) === end && end.connected(other));
      this.#notifyLater(() => this.#ends.get(other) === otherEnd && otherEnd.connected(node));
    }
  }

  /** Removes a dead process. With `isNoticed`, its peers see the disconnection after a delay. */
  leave(node: string, isNoticed: boolean): void {
    this.#ends.delete(node);
    if (!isNoticed) {
      return;
    }
    for (const [other, end] of this.#ends) {
      this.#notifyLater(() => this.#ends.get(other) === end && end.disconnected(node));
    }
  }

  send(from: string, to: string, message: Message): void {
    const faults = this.#faults;
    if (this.#cuts.has(`${from} ${to}`)) {
      return;
    }
    if (!this.isHealed && this.#random.chance(faults.lost)) {
      return;
    }
    const times = !this.isHealed && this.#random.chance(faults.doubled) ? 2 : 1;
    const sender = this.#ends.get(from);
    for (let time = 0; time < times; time++) {
      this.#time.plan(this.#arrival(from, to) - this.#time.now, () => {
        if (this.#cuts.has(`${from} ${to}`)) {
          return;
        }
        // A message from a dead process may still arrive.
        if (sender !== undefined) {
          this.#ends.get(to)?.receive(from, message);
        }
      });
    }
  }

  /**
   * Delivers a call outside the stream: unordered, never duplicated. Calls `missed` if it is lost.
   */
  carry(from: string, to: string, arrive: () => void, missed: () => void): void {
    const end = this.#ends.get(to);
    const isLost = !this.isHealed && this.#random.chance(this.#faults.lost);
    const delay = this.isHealed ? 1 : this.#random.next() * this.#faults.delayMs;
    this.#time.plan(delay, () => {
      if (
        isLost ||
        this.#cuts.has(`${from} ${to}`) ||
        end === undefined ||
        this.#ends.get(to) !== end
      ) {
        missed();
      } else {
        arrive();
      }
    });
  }

  isReachable(from: string, to: string): boolean {
    return (
      this.#ends.has(to) && !this.#cuts.has(`${from} ${to}`) && !this.#cuts.has(`${to} ${from}`)
    );
  }

  cut(from: string, to: string): void {
    this.#cuts.add(`${from} ${to}`);
  }

  mend(from: string, to: string): void {
    if (!this.#cuts.delete(`${from} ${to}`)) {
      return;
    }
    this.#notifyLater(() => this.#ends.has(to) && this.#ends.get(from)?.connected(to));
  }

  mendAll(): void {
    for (const cut of [...this.#cuts]) {
      this.mend(...(cut.split(' ') as [string, string]));
    }
  }

  #notifyLater(notify: () => unknown): void {
    this.#time.plan(this.#random.next() * this.#faults.delayMs, notify);
  }

  #arrival(from: string, to: string): number {
    const delay = this.isHealed ? 1 : this.#random.next() * this.#faults.delayMs;
    const arrival = this.#time.now + delay;
    if (this.#faults.reorders && !this.isHealed) {
      return arrival;
    }
    const direction = `${from} ${to}`;
    const ordered = Math.max(arrival, (this.#lastArrival.get(direction) ?? 0) + instantMs);
    this.#lastArrival.set(direction, ordered);
    return ordered;
  }
}
