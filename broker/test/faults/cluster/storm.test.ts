import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../rig/wait-until.ts';
import { Random } from '../../simulation/random.ts';
import type { FaultCluster } from './fault-cluster.ts';
import type { StallWatch } from './stall-watch.ts';
import { Storm } from './storm.ts';

test('the clients are watched while a fault fails to end, and the next fault waits for it', async () => {
  const judged: string[] = [];
  const stalls = {
    expectProgress: async (situation: string) => void judged.push(situation),
  } as unknown as StallWatch;
  const cluster = { healthy: async () => {} } as unknown as FaultCluster;
  const storm = new Storm(cluster, stalls, () => {}, 1);
  const stuck = Promise.withResolvers<boolean>();
  const random = new Random(1);
  const first = storm.inject(() => stuck.promise, random);
  const next = storm.injectAlone(async () => true, random);
  await waitUntil('the clients were judged', () => judged.length > 0);
  assert.equal(new Set(judged), new Set(['faults that should have ended']));
  stuck.resolve(true);
  assert.equal(await Promise.all([first, next]), [true, true]);
  assert.is(judged.at(-1), 'a healthy cluster');
  storm.end();
});

test.run();
