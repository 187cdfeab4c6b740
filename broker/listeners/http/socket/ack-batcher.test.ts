import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../test/rig/wait-until.ts';
import { AckBatcher } from './ack-batcher.ts';

/**
 * Lets acks arrive in one tick, and returns how many have started at its end. No timer can fire
 * before that.
 */
function startedInTick(
  count: number,
  isFollowedByDelivery: boolean,
  seen = { started: 0 },
): Promise<number> {
  const held = new AckBatcher();
  for (let added = 0; added < count; added++) {
    held.add(() => seen.started++);
  }
  if (isFollowedByDelivery) {
    held.delivered();
  }
  return new Promise((resolve) => setImmediate(() => resolve(seen.started)));
}

test('an ack that no delivery follows starts in the same tick', async () => {
  assert.is(await startedInTick(2, false), 2);
});

test('acks that a delivery follows wait a moment for others, unless they are eight', async () => {
  const seen = { started: 0 };
  assert.is(await startedInTick(7, true, seen), 0);
  await waitUntil('they start', () => seen.started === 7);
  assert.is(await startedInTick(8, true), 8);
});

test.run();
