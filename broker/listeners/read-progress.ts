/** How long a client may read nothing while others wait for the memory that it holds. */
export const readPatienceMs = 10_000;

/** The part of Node's handle that counts a socket's bytes. A TLS handle has the TCP handle as its `_parent`. */
interface Handle {
  readonly _parent?: Handle;
  readonly bytesWritten?: number;
  readonly writeQueueSize?: number;
}

/**
 * The bytes that the operating system has taken from a socket, or NaN if that is unknown. The public counters move
 * only when a whole write has ended, so they cannot tell a slow reader of a large message from one that has stopped.
 */
export function bytesTaken(socket: object): number {
  const { _handle: handle } = socket as { readonly _handle?: Handle | null };
  const { bytesWritten = Number.NaN, writeQueueSize = Number.NaN } = handle?._parent ?? handle ?? {};
  return bytesWritten - writeQueueSize;
}

/** Watches whether the client of a socket reads. */
export class ReadProgress {
  readonly #socket: object;
  #taken = Number.NaN;
  #since = 0;

  constructor(socket: object) {
    this.#socket = socket;
  }

  /** Whether the client has had bytes to read for `readPatienceMs`, and has read none. Call it regularly. */
  isStalled(now: number, hasUnsent: boolean): boolean {
    const taken = hasUnsent ? bytesTaken(this.#socket) : Number.NaN;
    if (taken !== this.#taken) this.#since = now;
    this.#taken = taken;
    return now - this.#since >= readPatienceMs;
  }
}
