import { subscribe } from 'node:diagnostics_channel';
import { setImmediate } from 'node:timers';

/** The most turns to wait, so that a storm of connections cannot stop the waiting work. */
const turnsMax = 16;

/** The number of connections that all servers of this process have accepted. */
let accepted = 0;
subscribe('net.server.socket', () => {
  accepted += 1;
});

/**
 * Calls back after the first turn of the event loop that accepts no connection. Node.js accepts
 * only one in each turn, so further ones probably wait behind it.
 */
export function afterAccepting(callback: () => void, turnsLeft = turnsMax): void {
  const before = accepted;
  setImmediate(() => {
    if (accepted > before && turnsLeft > 1) {
      afterAccepting(callback, turnsLeft - 1);
    } else {
      callback();
    }
  });
}
