/**
 * The most pongs of a WebSocket that wait to be written. Each takes far more memory than its two
 * bytes.
 */
const unsentPongsMax = 16;

/**
 * Returns a function that responds to a WebSocket's pings. For a client that does not read, it
 * keeps only the latest ping, as RFC 6455 allows. `writePong` must call `done` when the pong is
 * written, or cannot be.
 */
export function createPingResponder(
  writePong: (data: Buffer, done: () => void) => void,
): (data: Buffer) => void {
  let unsent = 0;
  let latest: Buffer | undefined;
  const respond = (data: Buffer) => {
    if (unsent === unsentPongsMax) {
      // The copy frees the chunk of input that the ping came in.
      latest = Buffer.from(data);
      return;
    }
    latest = undefined;
    unsent += 1;
    writePong(data, () => {
      unsent -= 1;
      if (latest) {
        respond(latest);
      }
    });
  };
  return respond;
}
