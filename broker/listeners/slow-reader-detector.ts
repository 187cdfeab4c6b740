// Tells a client that reads slowly from one that has stopped.
//
// The plain sign of a reader is that the operating system takes more bytes from the node. But Linux
// gives a socket a buffer of up to 4 MiB, and asks for more only when a third of it is free. At 50
// kB/s that takes half a minute. So a shrinking buffer counts as progress too.
import { sendBufferBytesOf } from './tcp-send-buffers.ts';

/** How long a client may read nothing while others wait for the memory that it holds. */
export const readStallTimeoutMs = 10_000;

/**
 * The part of Node's handle that counts a socket's bytes. A TLS handle has the TCP handle as its
 * `_parent`.
 */
interface Handle {
  readonly _parent?: Handle;
  readonly fd?: number;
  readonly bytesWritten?: number;
  readonly writeQueueSize?: number;
}

function tcpHandleOf(socket: object): Handle {
  const { _handle: handle } = socket as { readonly _handle?: Handle | null };
  return handle?._parent ?? handle ?? {};
}

/**
 * The bytes that the operating system has taken from a socket, or NaN if that is unknown. The
 * public counters move only when a whole write has ended, so they cannot tell a slow reader of a
 * large message from one that has stopped.
 */
export function bytesTakenByOs(socket: object): number {
  const { bytesWritten = Number.NaN, writeQueueSize = Number.NaN } = tcpHandleOf(socket);
  return bytesWritten - writeQueueSize;
}

/** Watches whether the client of a socket reads. */
export class SlowReaderDetector {
  readonly #socket: object;
  #taken = Number.NaN;
  #takenAt = 0;
  /** The bytes in the system's buffer at the last check. */
  #queued = 0;
  #checkedAt = Number.NEGATIVE_INFINITY;
  #drainedAt = 0;

  constructor(socket: object) {
    this.#socket = socket;
  }

  /**
   * Whether the client has had bytes to read for `readStallTimeoutMs`, and has read none. Call it
   * regularly.
   */
  isStalled(now: number, hasUnsent: boolean): boolean {
    const taken = hasUnsent ? bytesTakenByOs(this.#socket) : Number.NaN;
    const hasTaken = taken !== this.#taken;
    this.#taken = taken;
    if (hasTaken) {
      this.#takenAt = now;
    }
    const isDraining = hasUnsent && this.isDraining(now);
    return !isDraining && now - this.#takenAt >= readStallTimeoutMs;
  }

  /**
   * Whether the system's buffer has shrunk within `readStallTimeoutMs`, or is not watched for that
   * long. Call it regularly.
   */
  isDraining(now: number): boolean {
    const queued = sendBufferBytesOf(tcpHandleOf(this.#socket).fd);
    const isNewWatch = now - this.#checkedAt > readStallTimeoutMs;
    if (isNewWatch || queued < this.#queued) {
      this.#drainedAt = now;
    }
    this.#queued = queued;
    this.#checkedAt = now;
    return now - this.#drainedAt < readStallTimeoutMs;
  }
}
