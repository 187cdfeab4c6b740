import { setImmediate as nextTurn } from 'node:timers/promises';
import type { FastifyInstance } from 'fastify';

/** Further reads start at once. Otherwise a node with long ticks would serve only a few. */
export const staggeredReadsMax = 32;

/**
 * Gives each GET request of a user a tick of the event loop to itself. The terminal UI calls a
 * dozen routes at once, and sends would wait for all. The first request of a route also compiles
 * its schemas, which takes milliseconds. Health probes have no user, so they never wait.
 */
export function staggerReads(app: FastifyInstance): void {
  let waiting = 0;
  let lastTick = Promise.resolve();
  app.addHook('preValidation', (request, _reply, done) => {
    if (request.method !== 'GET' || !request.identity || waiting === staggeredReadsMax) {
      return done();
    }

    waiting += 1;
    lastTick = lastTick.then(() => nextTurn());
    void lastTick.then(() => {
      waiting -= 1;
      done();
    });
  });
}
