import { setImmediate as nextTurn } from 'node:timers/promises';
import type { FastifyInstance } from 'fastify';

/**
 * Gives the first request of each GET route a tick of the event loop to itself. That request
 * compiles the route's schemas, which takes milliseconds. A screen that opens calls a dozen routes
 * at once, and sends would wait for all.
 */
export function staggerFirstRequests(app: FastifyInstance): void {
  const used = new Set<string | undefined>();
  let lastTick = Promise.resolve();
  app.addHook('preValidation', (request, _reply, done) => {
    if (request.method !== 'GET' || used.has(request.routeOptions.url)) {
      return done();
    }
    used.add(request.routeOptions.url);
    lastTick = lastTick.then(() => nextTurn());
    void lastTick.then(() => done());
  });
}
