import { instantMs } from '../virtual-time.ts';

interface Link {
  readonly bytesPerSecond: number;
  /** The time at which all bytes so far have passed. */
  freeAt: number;
}

/** The speed at which nodes receive entries. All senders and partitions share a node's link. */
export class LinkSpeeds {
  readonly #links = new Map<string, Link>();

  limit(node: string, bytesPerSecond: number): void {
    this.#links.set(node, { bytesPerSecond, freeAt: this.#links.get(node)?.freeAt ?? 0 });
  }

  /** Queues bytes for a node, and returns the time until they have passed. 0 without a limit. */
  delayMs(node: string, bytes: number, now: number): number {
    const link = this.#links.get(node);
    if (link === undefined) {
      return 0;
    }

    // The instant keeps messages without entries in order.
    link.freeAt = Math.max(link.freeAt, now) + (1_000 * bytes) / link.bytesPerSecond + instantMs;
    return link.freeAt - now;
  }
}
