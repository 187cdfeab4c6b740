import { instantMs, type VirtualTime } from './virtual-time.ts';

/**
 * Virtual time for one process. Events wait while it is paused (SIGSTOP) and are dropped after it
 * dies.
 */
export class ProcessTime {
  readonly #time: VirtualTime;
  #isDead = false;
  #silentFrom = 0;
  /** Events that became due during a pause. */
  #held: (() => void)[] | undefined;

  constructor(time: VirtualTime) {
    this.#time = time;
  }

  get now(): number {
    return this.#time.now;
  }

  get isDead(): boolean {
    return this.#isDead;
  }

  get isPaused(): boolean {
    return this.#held !== undefined;
  }

  get isSilent(): boolean {
    return this.isPaused && this.now >= this.#silentFrom;
  }

  /** Schedules an event. Returns a function that cancels it. */
  plan(delayMs: number, happen: () => void): () => void {
    let isOff = false;
    this.#time.plan(delayMs, () => {
      this.when(() => {
        if (!isOff) {
          happen();
        }
      });
    });
    return () => {
      isOff = true;
    };
  }

  /** Runs `happen` now, or after the pause. Does nothing if the process is dead. */
  when(happen: () => void): void {
    if (this.#isDead) {
      return;
    }
    if (this.#held === undefined) {
      happen();
    } else {
      this.#held.push(happen);
    }
  }

  /** Holds all events. Peers miss no heartbeat in the first `unnoticedMs`. */
  pause(unnoticedMs = 0): void {
    this.#silentFrom = this.now + unnoticedMs;
    this.#held ??= [];
  }

  /** Schedules the held events in their original order. */
  resume(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    let delayMs = 0;
    for (const happen of held) {
      this.#time.plan(delayMs, () => this.when(happen));
      delayMs += instantMs;
    }
  }

  die(): void {
    this.#isDead = true;
    this.#held = undefined;
  }
}
