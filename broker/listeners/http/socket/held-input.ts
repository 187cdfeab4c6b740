import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';

/** The heap that a chunk of input takes beside its bytes, roughly. */
const chunkOverheadBytes = 200;

/** The size of a client's frame with this payload, which is smaller than 64 KiB. */
const frameBytesOf = ({ length }: Buffer): number => length + (length < 126 ? 6 : 8);

/**
 * Calls `onRead` after each chunk of input, with the memory that `ws` holds for an unfinished
 * message. The library does not report it. It keeps each chunk that has a byte of that message.
 */
export function watchHeldInput(
  webSocket: WebSocket,
  socket: Duplex,
  onRead: (heldBytes: number) => void,
): void {
  /** The input that belongs to no finished message, ping or pong. */
  let unfinishedBytes = 0;
  let heldBytes = 0;
  let chunkBytes = 0;

  socket.prependListener('data', ({ length }: Buffer) => {
    chunkBytes = length;
    unfinishedBytes += length;
    heldBytes += length + chunkOverheadBytes;
  });
  webSocket.on('message', (message: Buffer) => {
    // A message in fragments has more headers than are subtracted here, so the rest needs a bound.
    unfinishedBytes = Math.min(unfinishedBytes - frameBytesOf(message), chunkBytes);
    heldBytes = chunkBytes + chunkOverheadBytes;
  });
  for (const event of ['ping', 'pong']) {
    webSocket.on(event, (data: Buffer) => {
      unfinishedBytes -= frameBytesOf(data);
    });
  }
  socket.on('data', () => {
    if (unfinishedBytes === 0) {
      heldBytes = 0;
    }
    onRead(heldBytes);
  });
}
