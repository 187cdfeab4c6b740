import fastify from 'fastify';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Identity } from '../../auth/auth-interface.ts';
import { staggeredReadsMax, staggerReads } from './stagger-reads.ts';

/** Makes requests that arrive together, and counts the ticks in which they are handled. */
async function countTicks(requests: number, method: 'GET' | 'POST', user?: string) {
  await using app = fastify();
  const arrived: (() => void)[] = [];
  app.addHook('preValidation', (request, _reply, done) => {
    request.identity = user === undefined ? null : ({ user } as Identity);
    if (arrived.push(done) === requests) {
      for (const proceed of arrived) {
        proceed();
      }
    }
  });
  staggerReads(app);

  const ticks = new Set<number>();
  app.all('/', async () => ticks.add(performance.nodeTiming.uvMetricsInfo.loopCount).size);
  await Promise.all(Array.from({ length: requests }, () => app.inject({ method, url: '/' })));
  return ticks.size;
}

test('each read of a user is handled in a tick of its own', async () => {
  assert.is(await countTicks(12, 'GET', 'ana'), 12);
});

test('writes and health probes do not wait for a later tick', async () => {
  assert.is(await countTicks(12, 'POST', 'ana'), 1);
  assert.is(await countTicks(12, 'GET'), 1);
});

test('a flood of reads does not wait in one long line', async () => {
  assert.ok((await countTicks(200, 'GET', 'ana')) <= staggeredReadsMax + 1);
});

test.run();
