import { subscribe } from 'node:diagnostics_channel';
import { performance } from 'node:perf_hooks';
import { setImmediate } from 'node:timers';

/** The most turns to wait, so that a storm of connections cannot stop the waiting work. */
const turnsMax = 16;

const currentTurn = () => performance.nodeTiming.uvMetricsInfo.loopCount;

/** The last turn in which any server of this process has accepted a connection. */
let acceptingTurn: number | undefined;
subscribe('net.server.socket', () => {
  acceptingTurn = currentTurn();
});

/**
 * Calls back after the first turn of the event loop that accepts no connection. Node.js accepts
 * only one in each turn, so further ones probably wait behind it.
 */
export function afterAccepting(callback: () => void, turnsLeft = turnsMax): void {
  setImmediate(() => {
    if (acceptingTurn === currentTurn() && turnsLeft > 1) {
      afterAccepting(callback, turnsLeft - 1);
    } else {
      callback();
    }
  });
}
