// Why large buffers are freed by hand.
//
// V8 frees a buffer only in a garbage collection, and starts a full one whenever some dozen
// megabytes of buffers are new. With large messages, those collections would take a quarter of the
// node's CPU time. So a listener frees the temporary copies of its input as soon as their bytes have
// moved on.

/** Smaller buffers are left to the garbage collector. Over TLS, a chunk has up to 16 KiB. */
const freedBytesMin = 8 * 1024;

/**
 * Frees bytes at once, if they are large and fill their buffer. They and all their slices then
 * become empty.
 */
export function freeBuffer({ length, buffer }: Buffer): void {
  if (length >= freedBytesMin && length === buffer.byteLength) {
    (buffer as ArrayBuffer).transfer(0);
  }
}
