import { assert } from '../../core/assert.ts';
import type { ServerAddress } from './parse-zookeeper-url.ts';

/**
 * Longest delay before trying the next ZooKeeper server, and after trying all. Jitter keeps nodes
 * from reconnecting together.
 */
const delayMs = { next: 50, round: 500 };

/** Chooses ZooKeeper servers round robin, starting at a random one. */
export class RoundRobinServers {
  readonly #servers: readonly ServerAddress[];
  #next: number;
  #tried = 0;
  readonly #random: () => number;

  constructor(servers: readonly ServerAddress[], random: () => number = Math.random) {
    assert(servers.length > 0, 'there is no server of ZooKeeper to connect to');
    this.#servers = servers;
    this.#random = random;
    this.#next = Math.floor(random() * servers.length);
  }

  next(): ServerAddress {
    const server = this.#servers[this.#next]!;
    this.#next = (this.#next + 1) % this.#servers.length;
    this.#tried += 1;
    return server;
  }

  succeeded(): void {
    this.#tried = 0;
  }

  /** Returns the delay before the next connection attempt. */
  delayMs(): number {
    const isRoundOver = this.#tried >= this.#servers.length;
    if (isRoundOver) {
      this.#tried = 0;
    }
    return (isRoundOver ? delayMs.round : delayMs.next) * (0.2 + 0.8 * this.#random());
  }
}
