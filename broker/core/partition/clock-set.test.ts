import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OneQueueLeader, offsetsOf } from './test/one-queue-leader.ts';

/** The clock jump: longer than any timer here, and shorter than the leader's start date. */
const farMs = 900_000;

for (const [where, byMs] of [
  ['ahead', farMs],
  ['back', -farMs],
] as const) {
  test(`a lease lasts as long as before when the clock is set ${where}`, () => {
    const leader = new OneQueueLeader({ leaseMs: 30_000 });
    const [grant] = leader.lease(1);
    leader.pass(10_000);
    leader.setClock(byMs);
    leader.pass(19_000);
    assert.is(leader.group.returned.count, 0);
    assert.is(grant!.lease.deadline, leader.now + 1_000, 'its end is reported with the new date');
    leader.pass(2_000);
    assert.is(leader.group.returned.count, 1);
  });

  test(`a lease keeps its length if its settlement is not stored and the clock was set ${where}`, () => {
    const leader = new OneQueueLeader({ leaseMs: 30_000 });
    const grants = leader.lease(1);
    leader.slowDown();
    leader.settle(grants, { kind: 'ack' });
    leader.setClock(byMs);
    leader.refuse();
    leader.pass(29_000);
    assert.is(leader.group.returned.count, 0);
    leader.pass(2_000);
    assert.is(leader.group.returned.count, 1);
  });

  test(`a receiver waits as long as it asked for when the clock is set ${where}`, () => {
    const leader = new OneQueueLeader();
    const wish = { max: 1, waitMs: 20_000, leaseMs: undefined, consumer: 'c', user: 'u' };
    leader.ask({ type: 'receive', group: 1, ...wish });
    leader.setClock(byMs);
    leader.pass(19_000);
    assert.is(leader.response, undefined);
    leader.pass(2_000);
    assert.equal(leader.response, { type: 'received', grants: [] });
  });

  test(`a delay between two attempts lasts as long as before when the clock is set ${where}, also twice`, () => {
    const leader = new OneQueueLeader();
    leader.settle(leader.lease(1), { kind: 'nack', delayMs: 60_000, error: '' });
    leader.pass(10_000);
    leader.setClock(byMs);
    leader.pass(10_000);
    leader.setClock(byMs);
    leader.pass(39_000);
    assert.is(leader.receive(1).length, 0);
    leader.pass(2_000);
    assert.is(leader.receive(1).length, 1);
  });

  test(`the delay after a temporary failure keeps its length when the clock is set ${where}`, () => {
    const leader = new OneQueueLeader();
    leader.settle(leader.lease(1), { kind: 'nack', delayMs: 60_000, error: '', temporary: true });
    leader.setClock(byMs);
    leader.pass(59_000);
    assert.is(leader.receive(1).length, 0);
    leader.pass(2_000);
    assert.is(leader.receive(1).length, 1);
  });

  test(`a store that refused a message is tried again after a second when the clock is set ${where}`, () => {
    const leader = new OneQueueLeader();
    leader.slowDown();
    leader.send({});
    leader.refuse();
    leader.setClock(byMs);
    leader.pass(1_000);
    const offset = leader.log.length;
    assert.equal(leader.send({}), {
      type: 'published',
      outcomes: [{ offset, duplicate: false }],
      copies: 1,
    });
  });
}

test('a message with a date of its own comes at that date by the corrected clock', () => {
  const leader = new OneQueueLeader();
  const dueAt = leader.now + 2 * farMs;
  leader.send({ dueAt });
  leader.setClock(-farMs);
  leader.pass(2 * farMs);
  assert.is(leader.receive(1).length, 0);
  leader.setClock(farMs - 1_000);
  assert.is(leader.receive(1).length, 0);
  leader.pass(1_000);
  assert.equal(offsetsOf(leader.receive(1)).length, 1);
});

test('messages still expire after the clock was set back', () => {
  const leader = new OneQueueLeader();
  leader.send({ ttlMs: 1_000 });
  leader.pass(5_000);
  assert.is(leader.group.expired, 1);
  leader.setClock(-farMs);
  leader.send({ ttlMs: 1_000 });
  leader.pass(5_000);
  assert.is(leader.group.expired, 2);
});

test.run();
