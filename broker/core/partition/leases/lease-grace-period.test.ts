import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import type { CatalogReplica } from '../../catalog/partition-definition-updates.ts';
import { OneQueueLeader, offsetsOf } from '../test/one-queue-leader.ts';

const { leaseGraceMs } = limits;
const change = { node: 'n2', id: 'a' };

function createLeader(options: ConstructorParameters<typeof OneQueueLeader>[0] = {}) {
  return new OneQueueLeader({ leaseGraceMs, leaseMs: 30_000, ...options });
}

/** Begins a receive. Returns a function that gives its offsets, or `held` while it is open. */
function receive(leader: OneQueueLeader, waitMs = 0) {
  const wanted = { max: 9, waitMs, leaseMs: undefined, consumer: 'idle', user: 'u' };
  const id = leader.request({ type: 'receive', group: leader.group.id, ...wanted });
  return () => {
    const response = leader.responses[id];
    return response?.type === 'received' ? offsetsOf(response.grants) : 'held';
  };
}

/** Starts the next leader, and tells whether it makes a receive of a new message wait. */
function nextLeaderWaits(leader: OneQueueLeader): boolean {
  leader.failOver();
  leader.send({});
  return receive(leader)() === 'held';
}

function outcomesOf(leader: OneQueueLeader): string[] {
  const { response } = leader;
  assert.ok(response?.type === 'settled');
  return response.outcomes.map((one) => ('refused' in one ? one.refused : one.outcome));
}

test('a worker that reaches the next leader after an idle one keeps its job', () => {
  const leader = createLeader();
  const running = leader.lease(1);
  const abandoned = leader.lease(1);
  leader.restart();

  const received = receive(leader, 10_000);
  leader.pass(leaseGraceMs - 1);
  assert.is(received(), 'held');
  leader.settle(running, { kind: 'extend', leaseMs: 30_000 });
  assert.equal(outcomesOf(leader), ['extended']);

  leader.pass(1);
  assert.equal(received(), offsetsOf(abandoned));
  assert.is(leader.leased.at(-1)?.lease.attempt, 1);
});

test('a reclaimed job counts towards maxLeased before any other job starts', () => {
  const leader = createLeader({ maxLeased: 1 });
  const running = leader.lease(2);
  leader.restart();

  const received = receive(leader, 10_000);
  leader.settle(running, { kind: 'extend', leaseMs: 30_000 });
  leader.pass(leaseGraceMs + 1_000);
  assert.is(received(), 'held');
  leader.settle(running, { kind: 'ack' });
  assert.is(received().length, 1);
});

for (const waitMs of [0, 500]) {
  test(`a receive with a wait of ${waitMs} ms is held until the period ends`, () => {
    const leader = createLeader();
    const lost = leader.lease(1);
    leader.restart();

    const received = receive(leader, waitMs);
    leader.pass(leaseGraceMs - 1);
    assert.is(received(), 'held');
    leader.pass(1);
    assert.equal(received(), offsetsOf(lost));
  });
}

test('a receive without a wait is empty at once if all messages are reclaimed', () => {
  const leader = createLeader();
  const running = leader.lease(1);
  leader.restart();

  leader.settle(running, { kind: 'extend', leaseMs: 30_000 });
  assert.equal(receive(leader)(), []);
});

test('a queue that was empty at the crash delivers at once', () => {
  const leader = createLeader();
  leader.settle(leader.lease(1), { kind: 'ack' });
  assert.not(nextLeaderWaits(leader));
});

test('sends, acks and the drop of a replaced job do not wait', () => {
  const leader = createLeader({ dedupUntil: 'end' });
  leader.send({ dedupId: 'a' }, { dedupId: 'b' });
  const acked = leader.receive(1);
  const [replaced] = leader.receive(1);
  leader.restart();

  leader.settle(acked, { kind: 'ack' });
  assert.equal(outcomesOf(leader), ['acked']);
  assert.is(leader.send({ dedupId: 'b', replace: 'own' }).type, 'published');
  assert.is(leader.group.stateOf(replaced!.lease.offset), 'dropped');
});

test('the period begins again when the listeners open, also for a receive that it holds', () => {
  const leader = createLeader();
  const lost = leader.lease(1);
  leader.restart();
  const received = receive(leader);

  leader.pass(leaseGraceMs - 1);
  leader.input({ type: 'restartGrace' });
  leader.pass(leaseGraceMs - 1);
  assert.is(received(), 'held');
  leader.pass(1);
  assert.equal(received(), offsetsOf(lost));
});

test('the period keeps its length when the clock is set', () => {
  for (const byMs of [3_600_000, -500_000]) {
    const leader = createLeader();
    const lost = leader.lease(1);
    leader.restart();
    const received = receive(leader);

    leader.setClock(byMs);
    leader.pass(leaseGraceMs - 1);
    assert.is(received(), 'held');
    leader.pass(1);
    assert.equal(received(), offsetsOf(lost));
  }
});

for (const stop of [undefined, 'single', 'member'] as const) {
  test(`nothing waits after a complete hand-over for ${stop ?? 'a new leader'}`, () => {
    for (const leased of [0, 2]) {
      const leader = createLeader();
      leader.lease(leased);
      leader.send({});
      leader.ask({ type: 'handOver', stop });
      leader.checkpoint();

      assert.not(nextLeaderWaits(leader));
      leader.input({ type: 'restartGrace' });
      leader.send({});
      assert.is(receive(leader)().length, 1);
    }
  });
}

test('a stop without leases ends although its replicas are gone', () => {
  const leader = createLeader();
  leader.slowDown();
  assert.equal(leader.ask({ type: 'handOver', stop: 'member' }), { type: 'done', count: 0 });
});

test('a complete hand-over counts only for the next leader', () => {
  const leader = createLeader();
  leader.send({});
  leader.ask({ type: 'handOver', stop: 'single' });
  leader.failOver();
  leader.receive(1);
  assert.ok(nextLeaderWaits(leader));
});

test('a hand-over that leaves a lease out is not complete', () => {
  const leader = createLeader();
  leader.lease(2);
  leader.ask({ type: 'handOver', max: 1 });
  assert.ok(nextLeaderWaits(leader));
});

test('a hand-over during the period is not complete, and one after it is', () => {
  const leader = createLeader();
  leader.lease(1);
  leader.restart();
  leader.ask({ type: 'handOver' });
  assert.ok(nextLeaderWaits(leader));

  leader.pass(leaseGraceMs);
  leader.ask({ type: 'handOver' });
  assert.not(nextLeaderWaits(leader));
});

test('no hand-over is logged as complete while older nodes may read the log', () => {
  const catalog = () => ({ state: { featureLevel: 11 } }) as CatalogReplica;
  const leader = createLeader({ catalog });
  leader.send({});
  leader.ask({ type: 'handOver' });
  assert.not(leader.log.some(({ leases }) => leases));
  assert.ok(nextLeaderWaits(leader));
});

test('after a cancelled hand-over, delivery waits until the log has withdrawn it', () => {
  const leader = createLeader();
  const running = leader.lease(1);
  leader.send({});
  leader.ask({ type: 'handOver', change });
  const received = receive(leader, 10_000);

  leader.slowDown();
  leader.input({ type: 'cancelHandOver', changes: [change] });
  assert.is(received(), 'held');
  leader.settle(running, { kind: 'extend', leaseMs: 30_000 });
  assert.equal(outcomesOf(leader), ['extended']);

  leader.store();
  assert.is(received().length, 1);
  assert.ok(nextLeaderWaits(leader));
});

test('a withdrawal that a full disk refuses is written again', () => {
  const leader = createLeader();
  leader.send({});
  leader.ask({ type: 'handOver', change });
  const received = receive(leader, 10_000);

  leader.slowDown();
  leader.input({ type: 'cancelHandOver', changes: [change] });
  leader.refuse();
  assert.is(received(), 'held');
  leader.pass(1_000);
  assert.is(received().length, 1);
});

test('a hand-over that a full disk refuses needs no withdrawal', () => {
  const leader = createLeader();
  leader.send({});
  leader.slowDown();
  leader.request({ type: 'handOver', change });

  leader.writes.length = 0;
  leader.input({ type: 'notStored', from: leader.rows.length, code: 'storage_full' });
  assert.equal(leader.writes, []);
  assert.is(receive(leader)().length, 1);
});

test.run();
