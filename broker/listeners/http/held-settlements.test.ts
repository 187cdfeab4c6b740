import { mock } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { HeldSettlements } from './held-settlements.ts';

test.before.each(() => mock.timers.enable({ apis: ['setTimeout'] }));
test.after.each(() => mock.timers.reset());

/** Returns a function that lets one settlement arrive, and tells how many have started by the next turn. */
function arrivals() {
  const held = new HeldSettlements();
  const seen = { started: 0 };
  const arrive = async (isFollowedByDelivery: boolean) => {
    held.add(() => seen.started++);
    if (isFollowedByDelivery) held.delivered();
    await nextTurn();
    return seen.started;
  };
  return { seen, arrive };
}

test('acks wait while each is followed by a delivery, and all start when one is not', async () => {
  const { arrive } = arrivals();
  assert.equal([await arrive(true), await arrive(true), await arrive(false), await arrive(false)], [0, 0, 3, 4]);
});

test('acks wait for at most two milliseconds, and at most seven of them', async () => {
  const { seen, arrive } = arrivals();
  await arrive(true);
  mock.timers.tick(2);
  assert.is(seen.started, 1);
  for (let count = 0; count < 7; count++) assert.is(await arrive(true), 1);
  assert.is(await arrive(true), 9);
});

test.run();
