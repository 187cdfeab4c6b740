import { subscribe } from 'node:diagnostics_channel';
import { performance } from 'node:perf_hooks';
import { setImmediate } from 'node:timers';

/** The most ticks to wait, so that a storm of connections cannot stop the waiting work. */
const ticksMax = 16;

const currentTick = () => performance.nodeTiming.uvMetricsInfo.loopCount;

/** The last tick in which any server of this process has accepted a connection. */
let acceptingTick: number | undefined;
subscribe('net.server.socket', () => {
  acceptingTick = currentTick();
});

/**
 * Calls back after the first tick of the event loop that accepts no connection. Node.js accepts
 * only one in each tick, so further ones probably wait behind it.
 */
export function yieldToNewConnections(callback: () => void, ticksLeft = ticksMax): void {
  setImmediate(() => {
    if (acceptingTick === currentTick() && ticksLeft > 1) {
      yieldToNewConnections(callback, ticksLeft - 1);
    } else {
      callback();
    }
  });
}
