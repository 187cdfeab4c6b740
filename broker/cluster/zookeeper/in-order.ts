/**
 * Runs a ZooKeeper callback in its own turn of the event loop, in arrival order. So all promise continuations of one
 * answer finish before the next answer is seen. Otherwise an old record could be reported after a newer one, and a
 * replica would think that ZooKeeper had lost data. It also keeps exceptions of listeners out of the socket's handler.
 */
export function inOrder(happen: () => void): void {
  setImmediate(happen);
}
