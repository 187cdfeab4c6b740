import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { decodeKeyWindows } from '../../dispatch/limits/key-window-codec.ts';
import { ratedQueue, sendKeys, sendToMany, takeAll, takeKeys } from '../test/key-rate-rig.ts';
import type { OneQueueLeader } from '../test/one-queue-leader.ts';
import { ack, hour, minute } from '../test/postpone-rig.ts';

/** A leader at which the key `a` is exhausted, and `b` has one delivery left. */
function halfUsed(): OneQueueLeader {
  const leader = ratedQueue('2/m');
  sendKeys(leader, 'aaab');
  takeAll(leader);
  sendKeys(leader, 'bb');
  return leader;
}

function handOver(leader: OneQueueLeader): void {
  leader.ask({ type: 'handOver' });
  leader.checkpoint();
  leader.failOver();
}

test('the windows of keys survive one hand-over after another, and open in time', () => {
  const leader = halfUsed();
  leader.pass(10_000);
  handOver(leader);
  handOver(leader);
  assert.is(takeKeys(leader), 'b');
  leader.pass(minute - 10_001);
  assert.is(takeKeys(leader), '');
  leader.pass(1);
  assert.is(takeKeys(leader), 'ab');
});

test('a hand-over that is asked for twice passes leases and windows once', () => {
  const leader = ratedQueue('3/m');
  sendKeys(leader, 'aaaa');
  const running = leader.receive(1);
  leader.ask({ type: 'handOver' });
  handOver(leader);
  assert.is(takeKeys(leader), 'aa');
  leader.settle(running, ack);
  assert.is(leader.group.acked, 3);
});

test('a hand-over after a jump of the clock passes the age of the deliveries', () => {
  const leader = halfUsed();
  leader.setClock(hour);
  handOver(leader);
  assert.is(takeKeys(leader), 'b');
});

test('the windows leave the state when a leader serves, or when the hand-over is cancelled', () => {
  const leader = halfUsed();
  const stored = () => leader.group.leaseHandover.keyWindows.length;
  leader.ask({ type: 'handOver' });
  assert.is(stored(), 1);
  leader.pass(10_000);
  assert.is(stored(), 0);

  handOver(leader);
  assert.is(stored(), 0);
});

test('a crash resets the windows, and a leader that steps down leaves no key suspended', () => {
  const leader = halfUsed();
  const { order } = leader.group.index!;
  const suspended = () => [...order.main.keys()].filter((key) => order.isSuspended(key)).length;
  assert.is(suspended(), 1);
  leader.failOver();
  assert.equal([suspended(), takeKeys(leader)], [0, 'abb']);
});

test('a hand-over writes the windows in slices', () => {
  const leader = ratedQueue('1/h');
  sendToMany(leader, 1_200);
  takeAll(leader);
  sendToMany(leader, 1_200);
  handOver(leader);
  const slices = leader.log.flatMap(({ leases }) =>
    leases?.keyWindows?.length ? [...decodeKeyWindows([leases.keyWindows])].length : [],
  );
  assert.equal([slices, takeKeys(leader)], [[1_000, 200], '']);
});

test('a hand-over that cannot pass all keys passes the most recently used', () => {
  const leader = ratedQueue('9/h');
  for (const keys of ['a', 'bb', 'ccc', 'aaa']) {
    sendKeys(leader, keys);
    takeAll(leader);
    leader.pass(1_000);
  }
  const [slice] = leader.partition.rateLimits.keys.encode(2, 10);
  const passed = [...decodeKeyWindows([slice!.keyWindows])];
  const counts = passed.map(({ pairs }) => pairs.filter((_, at) => at % 2).join('+'));
  assert.equal(counts.sort(), ['1+3', '3']);
});

test.run();
