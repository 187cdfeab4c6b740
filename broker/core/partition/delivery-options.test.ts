import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import type { LeaseGrant } from '../dispatch/leases/lease.ts';
import { OneQueueLeader, offsetsOf } from './test/one-queue-leader.ts';

const ack = { kind: 'ack' } as const;
const nack = { kind: 'nack', delayMs: 0, error: '' } as const;
const times = <T>(count: number, item: T): T[] => new Array(count).fill(item);
/** The tests name a message by the size of its payload. */
const sizesOf = (grants: readonly LeaseGrant[]) =>
  grants.map(({ message }) => message.payload!.length);
const prioritiesOf = (grants: readonly LeaseGrant[]) =>
  grants.map(({ message }) => message.lane).join('');

/** Receives and acks one message at a time, until none is left. */
function drain(leader: OneQueueLeader): LeaseGrant[] {
  const all: LeaseGrant[] = [];
  for (let got = leader.receive(1); got.length > 0; got = leader.receive(1)) {
    all.push(...got);
    leader.settle(got, ack);
  }
  return all;
}

/** Nacks the only message until it is dead, each time at a new leader. Returns the delays. */
function delaysOf(leader: OneQueueLeader): number[] {
  const delays: number[] = [];
  while (true) {
    const grants = leader.receive(1);
    leader.checkpoint();
    leader.failOver();
    leader.settle(grants, nack);
    if (leader.group.live === 0) {
      return delays;
    }
    delays.push(leader.group.scheduled.at(0).at - leader.now);
    leader.pass(delays.at(-1)!);
  }
}

test('a retry delay is fixed or doubles up to its cap, and the options of a message win', () => {
  const leader = new OneQueueLeader({ maxAttempts: 5, retryDelayMs: 100, retryMaxDelayMs: 500 });
  leader.send({});
  assert.equal(delaysOf(leader), [100, 200, 400, 500]);
  leader.send({ retry: { maxAttempts: 2 } });
  assert.equal(delaysOf(leader), [100]);
  leader.send({ retry: { maxAttempts: 7, retryDelayMs: 70 } });
  assert.equal(delaysOf(leader), times(6, 70));
});

test('jitter spreads the delays after expired leases, and the delay of a nack wins', () => {
  const leader = new OneQueueLeader({ retryDelayMs: 10_000, retryJitter: 30 });
  leader.settle(leader.lease(200).slice(0, 1), { ...nack, delayMs: 52_000 });
  leader.tick(2_000);
  const [first, ...delays] = Array.from(leader.group.scheduled, ({ at }) => at - leader.now);
  assert.is(first, 50_000);
  assert.equal(
    [Math.floor(Math.min(...delays) / 200), Math.ceil(Math.max(...delays) / 200)],
    [35, 50],
  );
});

test('a key waits for a message that is retried, while other keys and messages without a key flow', () => {
  const leader = new OneQueueLeader({ ordered: 'key', retryDelayMs: 500 });
  leader.send(
    { size: 1, key: 'a' },
    { size: 2, key: 'a', priority: 9 },
    { size: 3, key: 'b' },
    { size: 4 },
    { size: 5 },
  );
  const grants = leader.receive(9);
  assert.equal(sizesOf(grants), [1, 3, 4, 5]);
  leader.settle(grants.slice(0, 1), nack);
  leader.checkpoint();
  leader.failOver();
  assert.equal(sizesOf(drain(leader)), [3, 4, 5]);
  leader.pass(500);
  assert.equal(sizesOf(drain(leader)), [1, 2]);
});

test('a delayed message joins its key when it is due, and a dead letter when it is redriven', () => {
  const leader = new OneQueueLeader({ ordered: 'key' });
  leader.send(
    { size: 1, key: 'a', dueAt: leader.now + 100 },
    { size: 2, key: 'a' },
    { size: 3, key: 'a' },
  );
  leader.reject(leader.receive(9));
  leader.pass(100);
  leader.send({ size: 4, key: 'a' });
  leader.redrive();
  leader.send({ size: 5, key: 'a' });
  leader.checkpoint();
  leader.failOver();
  assert.equal(sizesOf(drain(leader)), [3, 1, 4, 2, 5]);
});

test('blocked and overtaken messages expire on time', () => {
  const leader = new OneQueueLeader({ ordered: 'key', ttlMs: 2_000, leaseMs: 60_000 });
  leader.send({}, ...times(300, { key: 'a', priority: 3 }));
  leader.receive(1);
  leader.pass(3_100);
  assert.equal([leader.group.expired, leader.group.index!.count], [300, 1]);
});

test('higher priorities go first, and lower ones take turns at every twentieth delivery', () => {
  for (const receive of [drain, (leader: OneQueueLeader) => leader.receive(99)]) {
    const leader = new OneQueueLeader();
    leader.send(...times(3, {}), ...times(3, { priority: 4 }), ...times(40, { priority: 9 }));
    leader.checkpoint();
    assert.is(prioritiesOf(receive(leader)), `${'9'.repeat(19)}4${'9'.repeat(19)}0994400`);
  }
});

test('a read that hits its byte limit still delivers the highest priority', () => {
  const leader = new OneQueueLeader();
  leader.send({}, { priority: 1 }, { priority: 2 }, { priority: 3 });
  leader.slowReads();
  leader.request({
    type: 'receive',
    group: 1,
    max: 9,
    waitMs: 0,
    leaseMs: undefined,
    consumer: 'c',
    user: 'u',
  });
  leader.read(2);
  assert.equal([prioritiesOf(leader.leased), prioritiesOf(drain(leader))], ['32', '10']);
});

test('a full queue drops the oldest message of the lowest priority, even if that is the new one', () => {
  const messages = [9, 2, 0, 2, 5, 0, 1].map((priority, index) => ({ priority, size: index + 1 }));
  for (const batches of [[messages], messages.map((message) => [message])]) {
    const leader = new OneQueueLeader({ maxLength: 3, dropOldest: true });
    for (const batch of batches) {
      leader.checkpoint();
      leader.failOver();
      leader.send(...batch);
    }
    assert.equal(sizesOf(drain(leader)), [1, 5, 4]);
  }
});

test('with round robin each key gets one delivery per round, oldest first', () => {
  const leader = new OneQueueLeader({ fairBy: 'key' });
  leader.send(...times(50, { key: 'a' }), ...times(2, { key: 'b' }), ...times(2, {}));
  const grants = [...leader.receive(2), ...drain(leader)];
  const keys = grants.map(({ message }) => message.key);
  assert.equal([keys.slice(0, 3).sort(), keys.slice(3, 6).sort()], times(2, ['', 'a', 'b']));
  const offsets = offsetsOf(grants.filter(({ message }) => message.key === 'a'));
  assert.equal(
    offsets,
    offsets.toSorted((a, b) => a - b),
  );
});

test('a rate holds across a planned leader change and a clock jump, and then serves the waiting consumer', () => {
  const leader = new OneQueueLeader({ rate: '3/m' });
  leader.settle(leader.lease(10), ack);
  leader.ask({ type: 'handOver' });
  leader.failOver();
  leader.request({
    type: 'receive',
    group: 1,
    max: 9,
    waitMs: 90_000,
    leaseMs: undefined,
    consumer: 'c',
    user: 'u',
  });
  leader.setClock(3_600_000);
  leader.pass(59_999);
  assert.is(leader.leased.length, 3);
  leader.pass(5);
  assert.is(leader.leased.length, 6);
});

test('a rate with a period of a day holds for the whole day', () => {
  const leader = new OneQueueLeader({ rate: '2/d' });
  leader.settle(leader.lease(5), ack);
  leader.pass(86_399_000);
  const receive = { type: 'receive', group: 1, max: 9, waitMs: 9_000, leaseMs: undefined } as const;
  leader.request({ ...receive, consumer: 'c', user: 'u' });
  assert.is(leader.leased.length, 2);
  leader.pass(1_005);
  assert.is(leader.leased.length, 4);
});

test('a full order index refuses only the messages that it would hold', () => {
  const leader = new OneQueueLeader();
  leader.send({ priority: 1 });
  Object.defineProperty(leader.group.index, 'count', { value: limits.indexedMax });
  assert.match(
    JSON.stringify(leader.send({ priority: 1 }, {})),
    /limit_reached.*indexedMax.*"offset"/,
  );
});

test('blocked keys take under 64 bytes each, need no timer or read, and a checkpoint writes only what changed', () => {
  const keys = 20_000;
  const leader = new OneQueueLeader({ ordered: 'key' });
  for (const _ of [1, 2]) {
    leader.send(...Array.from({ length: keys }, (_, index) => ({ key: `k${index}` })));
  }
  leader.checkpoint();
  leader.failOver();
  const { order, memoryBytes } = leader.group.index!;
  assert.equal(
    [order.blocking.count, leader.partition.nextDeadline],
    [keys, Number.POSITIVE_INFINITY],
  );
  assert.ok(memoryBytes / keys < 64, `${memoryBytes / keys} bytes per key`);
  leader.settle(leader.receive(1), ack);
  assert.is(leader.state.takeDirtyParts().length, 2);
});

test('delayed messages of one key keep the order of their due times after an outage', () => {
  const leader = new OneQueueLeader({ ordered: 'key' });
  leader.send(
    ...[500, 100, 100].map((delay, index) => ({
      size: index + 1,
      key: 'a',
      dueAt: leader.now + delay,
    })),
  );
  leader.tick(600);
  assert.equal(sizesOf(drain(leader)), [2, 3, 1]);
});

test.run();
