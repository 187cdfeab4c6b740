import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { keysPerStepMax } from '../../groups/order/delivery-lane.ts';
import {
  changeRate,
  keysOf,
  longPoll,
  ratedQueue,
  sendKeys,
  sendToMany,
  takeAll,
  takeKeys,
} from '../../partition/test/key-rate-rig.ts';
import type { OneQueueLeader } from '../../partition/test/one-queue-leader.ts';
import {
  ack,
  flood,
  hour,
  minute,
  postpone,
  runWorkers,
} from '../../partition/test/postpone-rig.ts';

const limitsOf = ({ partition, group, now }: OneQueueLeader) => partition.limitsOf(group, now);
const keyRatesOf = ({ partition }: OneQueueLeader) => partition.rateLimits.keys;

test('a key gets its rate, while other keys and messages without a key go on', () => {
  const leader = ratedQueue('2/m');
  sendKeys(leader, 'aaaaab');
  leader.send({}, {}, {});
  assert.is(takeKeys(leader), '---aab');

  sendKeys(leader, 'abc');
  assert.is(takeKeys(leader), 'bc');
});

test('the window of a key slides', () => {
  const leader = ratedQueue('2/m');
  sendKeys(leader, 'a');
  takeAll(leader);
  leader.pass(2_000);
  sendKeys(leader, 'aaaa');
  assert.is(takeKeys(leader), 'a');

  leader.pass(minute - 2_001);
  assert.is(takeKeys(leader), '');
  leader.pass(1);
  assert.is(takeKeys(leader), 'a');
  leader.pass(2_000);
  assert.is(takeKeys(leader), 'a');
});

test('no period has more deliveries than the rate, and a key waits at most a ninth longer', async () => {
  const step = fc.record({
    ms: fc.integer({ min: 0, max: 1_500 }),
    max: fc.integer({ min: 1, max: 4 }),
  });
  const steps = fc.array(step, { minLength: 40, maxLength: 60 });
  const property = fc.property(fc.integer({ min: 1, max: 25 }), steps, (count, all) => {
    const leader = ratedQueue(`${count}/9s`);
    sendKeys(leader, 'a'.repeat(240));
    const times: number[] = [];
    const within = (ms: number) => times.filter((at) => at > leader.now - ms).length;
    for (const { ms, max } of all) {
      leader.pass(ms);
      const grants = leader.receive(max);
      times.push(...grants.map(() => leader.now));
      assert.ok(within(9_000) <= count);
      assert.ok(grants.length === max || within(10_000) >= count);
    }
  });
  await fc.assert(property, { numRuns: 20 });
});

test('a retry counts as a delivery', () => {
  const leader = ratedQueue('2/m');
  sendKeys(leader, 'a');
  const fail = () => leader.settle(leader.receive(1), { kind: 'nack', delayMs: 0, error: '' });
  fail();
  fail();
  assert.is(takeKeys(leader), '');
  leader.pass(minute);
  assert.is(takeKeys(leader), 'a');
});

test('a waiting receive gets the message of a key when that key opens', () => {
  const leader = ratedQueue('1/5s');
  sendKeys(leader, 'aa');
  takeAll(leader);
  const received = longPoll(leader);
  leader.pass(4_999);
  assert.is(received(), undefined);
  leader.pass(5);
  assert.is(received(), 'a');
});

test('a pick asks about no exhausted key', () => {
  const leader = ratedQueue('1/h');
  sendToMany(leader, 300);
  takeAll(leader);
  sendToMany(leader, 300);
  sendKeys(leader, 'a');

  const keyRates = keyRatesOf(leader);
  const asked = new Set<number>();
  const allowance = keyRates.allowance.bind(keyRates);
  keyRates.allowance = (group, key, now) => {
    asked.add(key);
    return allowance(group, key, now);
  };
  assert.is(takeKeys(leader), 'a');
  assert.is(asked.size, 1);

  leader.pass(hour);
  assert.is(takeAll(leader).length, 300);
});

test('a lower rate suspends many keys in steps, and a waiting receive finds the open one', () => {
  const leader = ratedQueue('2/h');
  sendToMany(leader, keysPerStepMax + 500);
  takeAll(leader);
  sendToMany(leader, keysPerStepMax + 500);
  changeRate(leader, '1/h');
  const received = longPoll(leader);
  const lane = leader.group.index!.order.main;
  const suspended = () =>
    [...lane.keys()].filter((key) => leader.group.index!.order.isSuspended(key));
  assert.is(suspended().length, keysPerStepMax);

  leader.pass(10);
  assert.is(suspended().length, keysPerStepMax + 500);
  sendKeys(leader, 'a');
  assert.is(received(), 'a');
});

test('the priorities of a key share its rate, and its urgent messages go first', () => {
  const leader = ratedQueue('2/m');
  sendKeys(leader, 'aab');
  sendKeys(leader, 'aaa', { priority: 5 });
  const prioritiesOfA = () =>
    takeAll(leader).flatMap(({ message }) => (message.key === 'a' ? [message.lane] : []));
  assert.equal(prioritiesOfA(), [5, 5]);
  leader.pass(minute);
  assert.equal(prioritiesOfA(), [5, 0]);
});

test('an ordered key keeps its order under its rate, and the rate is named as its limit', () => {
  const leader = ratedQueue('2/m', { ordered: 'key' });
  sendKeys(leader, 'aaaaa');
  leader.settle(leader.receive(9), ack);
  const running = leader.receive(9);
  assert.is(limitsOf(leader).limit, 'ratePerKey');
  leader.settle(running, ack);
  assert.equal([limitsOf(leader).limit, limitsOf(leader).fullKey!.excess], ['ratePerKey', 3]);

  leader.pass(minute);
  const offsets = takeAll(leader).map(({ lease }) => lease.offset - running[0]!.lease.offset);
  assert.equal(offsets, [1, 2]);
});

test('the order is named as the limit of a key whose job outlasts the period', () => {
  const leader = ratedQueue('1/s', { ordered: 'key' });
  sendKeys(leader, 'aaaaa');
  leader.receive(9);
  leader.pass(2_000);
  assert.is(limitsOf(leader).limit, 'keyOrder');
});

test('the rate is named as the limit of more ordered keys than are counted', () => {
  const leader = ratedQueue('1/h', { ordered: 'key' });
  for (let round = 0; round < 5; round++) {
    sendToMany(leader, 2_500);
    takeAll(leader);
  }
  assert.is(limitsOf(leader).limit, 'ratePerKey');
});

test('the tightest of rate, ratePerKey and maxLeasedPerKey applies, and is named', () => {
  const leader = ratedQueue('3/h', { rate: '4/m', maxLeasedPerKey: 2 });
  sendKeys(leader, 'aaaaaa');
  const running = leader.receive(9);
  assert.equal([keysOf(running), limitsOf(leader).limit], ['aa', 'maxLeasedPerKey']);
  leader.settle(running, ack);
  assert.equal([takeKeys(leader), limitsOf(leader).limit], ['a', 'ratePerKey']);
  sendKeys(leader, 'bb');
  assert.equal([takeKeys(leader), limitsOf(leader).limit], ['b', 'rate']);
});

test('a key that has just opened is still the limit of a poller, and later the workers are', () => {
  const leader = ratedQueue('2/s');
  sendKeys(leader, 'aaaaaa');
  takeAll(leader);
  leader.pass(5_000);
  assert.is(limitsOf(leader).limit, 'ratePerKey');
  leader.pass(minute);
  assert.is(limitsOf(leader).limit, 'workers');
});

test('a message of an exhausted key expires in time', () => {
  const leader = ratedQueue('1/h', { ttlMs: minute });
  sendKeys(leader, 'aa');
  takeAll(leader);
  leader.pass(minute + 5_000);
  assert.equal([leader.group.expired, leader.group.live], [1, 0]);
});

for (const hold of ['key', 'queue'] as const) {
  test(`a message that passes a hold of its ${hold} obeys the rate of its key`, () => {
    const leader = ratedQueue('2/m', { ttlMs: 20 * minute, maxHoldMs: hour });
    sendKeys(leader, 'aaaa');
    const nack = { kind: 'nack', delayMs: hour, error: '', temporary: true, hold } as const;
    leader.settle(leader.receive(1), nack);
    assert.is(takeKeys(leader), '');
    leader.pass(11 * minute);
    assert.is(takeKeys(leader), 'aa');
  });
}

test('postponed and ready messages of a key share its rate', () => {
  const leader = ratedQueue('2/m');
  sendKeys(leader, 'aaab', flood);
  postpone(leader, { whenIdle: true });
  sendKeys(leader, 'a');
  leader.pass(1_000);
  assert.is(takeKeys(leader), 'aab');

  const received = longPoll(leader, 2 * minute);
  leader.pass(minute + 100);
  assert.is(received(), 'aa');
});

test('a postponed flood is freed early enough for the rate of its key, so none expires', () => {
  const leader = ratedQueue('2/10s', { ttlMs: 100_000 });
  sendKeys(leader, 'a'.repeat(14), flood);
  postpone(leader, { rate: '1/h' });
  runWorkers(leader, { forMs: 100_000 });
  assert.equal([leader.group.acked, leader.group.expired], [14, 0]);
});

test('a changed rate applies to the deliveries so far, and wakes a waiting receive', () => {
  const leader = ratedQueue('2/h');
  sendKeys(leader, 'aaaaaaaa');
  takeAll(leader);
  const received = longPoll(leader);
  changeRate(leader, '3/h');
  assert.is(received(), 'a');

  changeRate(leader, '1/m');
  assert.is(takeKeys(leader), '');
  leader.pass(minute);
  assert.is(takeKeys(leader), 'a');

  changeRate(leader, '');
  assert.equal([takeKeys(leader), keyRatesOf(leader).keyCount], ['aaaa', 0]);
});

test('after the rate is lowered, a key opens when enough deliveries have left its window', () => {
  const leader = ratedQueue('3/h');
  for (const keys of ['a', 'a', 'aa']) {
    leader.pass(minute);
    sendKeys(leader, keys);
    takeAll(leader);
  }
  changeRate(leader, '1/h');
  const { key } = limitsOf(leader).fullKey!;
  assert.is(keyRatesOf(leader).opensInMs(leader.group, key, leader.now), hour);
});

test('a window with all its slots loses no delivery when the period grows', () => {
  const leader = ratedQueue('20/9s');
  const deliverOne = (afterMs: number) => {
    leader.pass(afterMs);
    sendKeys(leader, 'a');
    return takeKeys(leader);
  };
  assert.is(Array.from({ length: 10 }, () => deliverOne(990)).join(''), 'a'.repeat(10));
  changeRate(leader, '13/m');
  assert.is(Array.from({ length: 5 }, () => deliverOne(7_000)).join(''), 'aaa');
});

test('a rate that is lowered during a read limits that read', () => {
  const leader = ratedQueue('3/h');
  sendKeys(leader, 'aaa');
  leader.slowReads();
  const received = longPoll(leader);
  changeRate(leader, '1/h');
  leader.read();
  assert.is(received(), 'a');
});

test('a purge does not reset the rate of a key', () => {
  const leader = ratedQueue('1/5s');
  sendKeys(leader, 'aa');
  takeAll(leader);
  leader.ask({ type: 'purge', group: 1, scope: 'waiting', by: 'u' });
  assert.is(leader.group.live, 0);
  sendKeys(leader, 'a');
  const received = longPoll(leader);
  assert.is(received(), undefined);
  leader.pass(5_010);
  assert.is(received(), 'a');
});

for (const byMs of [hour, -10 * minute]) {
  test(`a window keeps its length when the clock is set by ${byMs} ms`, () => {
    const leader = ratedQueue('1/5s');
    sendKeys(leader, 'aa');
    takeAll(leader);
    const received = longPoll(leader);
    leader.setClock(byMs);
    leader.pass(4_990);
    assert.is(received(), undefined);
    leader.pass(20);
    assert.is(received(), 'a');
  });
}

test('an idle leader forgets its keys after their period, in slices', () => {
  const leader = ratedQueue('1/m', { sliceMax: 7 });
  sendToMany(leader, 30);
  takeAll(leader);
  leader.pass(minute - 1);
  assert.is(keyRatesOf(leader).keyCount, 30);
  leader.pass(11_000);
  assert.equal([keyRatesOf(leader).keyCount, keyRatesOf(leader).sweepAt], [0, Infinity]);
  assert.is(keyRatesOf(leader).forgotAt(leader.group), undefined);
});

test('at the limit of keys, the least recently used is forgotten, and that is reported', () => {
  const leader = ratedQueue('2/h', { ratedKeysMax: 2 });
  for (const keys of ['a', 'bb', 'a']) {
    sendKeys(leader, keys);
    takeAll(leader);
    leader.pass(1_000);
  }
  assert.is(keyRatesOf(leader).forgotAt(leader.group), undefined);

  sendKeys(leader, 'abc');
  assert.is(keysOf(leader.receive(9)), 'c');
  assert.is(keyRatesOf(leader).forgotAt(leader.group), leader.now);
  assert.equal([keysOf(leader.receive(1)), keyRatesOf(leader).keyCount], ['b', 2]);
});

test('a key whose period is over makes space without a report', () => {
  const leader = ratedQueue('1/s', { ratedKeysMax: 1 });
  sendKeys(leader, 'a');
  takeAll(leader);
  leader.pass(1_000);
  sendKeys(leader, 'b');
  assert.equal([takeKeys(leader), keyRatesOf(leader).forgotAt(leader.group)], ['b', undefined]);
});

test.run();
