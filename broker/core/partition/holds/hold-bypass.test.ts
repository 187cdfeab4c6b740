import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import type { HoldScope } from '../../../../proto/nack-hold-types.ts';
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import { expectWait, fair, holdKinds, keysOf, nack, ordered, queueOf } from '../test/hold-rig.ts';
import { type OneQueueLeader, offsetsOf } from '../test/one-queue-leader.ts';
import { postpone } from '../test/postpone-rig.ts';

const longHolds = { maxHoldMs: 3_600_000 };
const ack = (leader: OneQueueLeader, grants: readonly LeaseGrant[]) =>
  leader.settle(grants, { kind: 'ack' });
const many = (count: number, message: { key?: string; ttlMs?: number } = {}) =>
  Array.from({ length: count }, () => message);

/** Polls every 100 ms, and nacks all with a hold. Returns the seconds at which messages came. */
function refuseFor(leader: OneQueueLeader, scope: HoldScope, ms: number, delayMs = 60_000) {
  const start = leader.now;
  const seconds: number[] = [];
  while (leader.now < start + ms) {
    for (const grant of leader.receive(10)) {
      seconds.push((leader.now - start) / 1_000);
      assert.is(nack(leader, scope, delayMs, [grant]).heldMs, delayMs);
    }
    leader.pass(100);
  }
  return seconds;
}

/** Runs jobs of one second, one after another. */
function workFor(leader: OneQueueLeader, seconds: number): void {
  for (let second = 0; second < seconds; second++) {
    const grants = leader.receive(1);
    leader.pass(1_000);
    ack(leader, grants);
  }
}

for (const { scope, options, hold } of holdKinds) {
  for (const ttlMs of [0, 3_600_000]) {
    test(`one request passes ${hold}, and 300 jobs with a time to live of ${ttlMs} stay held`, () => {
      const leader = queueOf('a'.repeat(300), { ...options, ttlMs });
      nack(leader, scope, 60_000);
      leader.send({ key: 'a', ttlMs: 30_000 });

      assert.equal(refuseFor(leader, scope, 80_000), [15, 22.5]);
    });
  }

  test(`the delay of the nack for ${hold} ends at the half life, even after the hold`, () => {
    const leader = queueOf('a', { ...options, ttlMs: 200_000 });
    nack(leader, scope, 3_600_000);
    expectWait(leader, 100_000);
  });

  test(`a message that has passed ${hold} keeps a delay that it survives`, () => {
    const leader = queueOf('a', { ...options, ttlMs: 100_000 });
    nack(leader, scope, 60_000);
    assert.equal(refuseFor(leader, scope, 95_000, 40_000), [50, 90]);
  });

  test(`the half life of a message under ${hold} is a date, also if the clock is set`, () => {
    for (const byMs of [20_000, -5_000]) {
      const leader = queueOf('aa', { ...options, ttlMs: 100_000 });
      nack(leader, scope, 60_000);
      leader.pass(5_000);
      leader.setClock(byMs);
      expectWait(leader, 45_000 - byMs);
    }
  });

  for (const [limit, count] of [
    [{ paused: true }, 0],
    [{ rate: '3/m' }, 2],
    [{ maxLeased: 2 }, 2],
  ] as const) {
    test(`messages that pass ${hold} obey ${Object.keys(limit)}`, () => {
      const leader = queueOf('a', { ...options, ...limit, paused: false });
      nack(leader, scope, 60_000);
      leader.define({ ...leader.group.definition, ...limit });
      leader.send(...many(5, { key: 'a', ttlMs: 10_000 }));
      leader.pass(5_100);

      assert.is(leader.receive(9).length, Math.min(count, options === ordered ? 1 : 9));
    });
  }

  test(`a flood under ${hold} starts early enough, once another message has passed`, () => {
    const leader = queueOf('aa', { ...options, ...longHolds });
    workFor(leader, 1);
    nack(leader, scope, 3_600_000);
    leader.send({ key: 'a', ttlMs: 20_000 }, ...many(80, { key: 'a', ttlMs: 100_000 }));
    leader.send(...many(5, { key: 'a' }));

    expectWait(leader, 10_000);
    ack(leader, leader.leased.slice(-1));
    workFor(leader, 100);
    assert.is(leader.group.expired, 0);
    assert.is(leader.group.live, options === ordered ? 5 : 6);
  });

  test(`messages with enough time left pass ${hold} one by one`, () => {
    const leader = queueOf('', { ...options, ttlMs: 60_000 });
    for (const _ of many(3)) {
      leader.send({ key: 'a' });
      leader.pass(5_000);
    }
    nack(leader, scope, 60_000);

    for (const waitMs of [15_000, 4_991, 4_991]) {
      expectWait(leader, waitMs);
      ack(leader, leader.leased.slice(-1));
    }
  });
}

for (const scope of ['queue', 'key'] as const) {
  test(`the earlier messages of an ordered key pass the hold of a ${scope} first`, () => {
    const leader = queueOf('aa', ordered);
    nack(leader, scope, 60_000);
    leader.send({ key: 'a', ttlMs: 10_000 }, { key: 'a' });
    leader.pass(5_100);

    workFor(leader, 9);
    const [first, ...delivered] = offsetsOf(leader.leased);
    assert.equal(delivered, [first, first! + 1, first! + 3]);
  });

  test(`the first of an ordered key waits under the hold of a ${scope}, whatever is behind it`, () => {
    const leader = queueOf('a', ordered);
    nack(leader, scope, 60_000);
    leader.send(...many(30).map((_, index) => ({ key: 'a', ttlMs: 20_000 + 200 * index })));

    assert.equal(refuseFor(leader, scope, 12_500), [10, 11, 12]);
  });

  test(`messages that pass the hold of a ${scope} obey the limit of their key`, () => {
    const leader = queueOf('a', { ...fair, maxLeasedPerKey: 2 });
    nack(leader, scope, 60_000);
    leader.send(...many(5, { key: 'a', ttlMs: 10_000 }));
    leader.pass(5_100);

    assert.is(keysOf(leader.receive(9)), 'aa');
    assert.is(keysOf(leader.receive(9)), '');
  });

  test(`messages that pass the hold of a ${scope} take turns with other keys`, () => {
    const leader = queueOf('a', fair);
    nack(leader, scope, 60_000);
    leader.send(...[...'aaaabbbb'].map((key) => ({ key, ttlMs: 20_000 })));
    leader.pass(10_000);

    workFor(leader, 6);
    assert.match(keysOf(leader.leased.slice(1)), /^(ababab|bababa)$/);
  });
}

test('a message passes the hold of its queue and that of its key at once', () => {
  const leader = queueOf('ab', fair);
  const [one, other] = leader.receive(2);
  nack(leader, 'key', 60_000, [one!]);
  nack(leader, 'queue', 60_000, [other!]);
  leader.send({ key: one!.message.key!, ttlMs: 10_000 });

  assert.equal(refuseFor(leader, 'key', 6_000), [5]);
});

test('a postponed message passes a hold when its rule frees it', () => {
  const leader = queueOf('a');
  nack(leader, 'queue', 60_000);
  leader.send({ key: 'b', ttlMs: 20_000, user: 'flood' }, { key: 'c' });
  leader.pass(8_000);
  postpone(leader, {});

  assert.equal(refuseFor(leader, 'queue', 6_500), [6.1]);
});

test('redriven messages pass at their own half life, and older ones behind them at theirs', () => {
  const leader = queueOf('ab', { ttlMs: 100_000 });
  leader.reject(leader.receive(2));
  leader.send({ key: 'c' });
  leader.pass(20_000);
  leader.redrive();
  nack(leader, 'queue', 60_000);

  expectWait(leader, 30_000);
  assert.is(keysOf([...leader.leased.slice(3), ...leader.receive(9)]), 'c');
  leader.pass(20_000);
  assert.is(keysOf(leader.receive(9)), 'ab');
});

test('among passing messages, the highest priority goes first', () => {
  const leader = queueOf('a');
  nack(leader, 'queue', 60_000);
  leader.send({ key: 'b', ttlMs: 10_000 }, { key: 'c', ttlMs: 10_000, priority: 1 });
  leader.send({ key: 'd', priority: 2 });
  leader.pass(5_000);

  workFor(leader, 3);
  assert.is(keysOf(leader.leased), 'acb');
});

test('among passing messages, a low priority gets its share', () => {
  const leader = queueOf('a');
  nack(leader, 'queue', 60_000);
  leader.send({ key: 'b', ttlMs: 60_000 });
  leader.send(...many(30).map(() => ({ key: 'c', ttlMs: 60_000, priority: 1 })));
  leader.pass(30_000);

  workFor(leader, limits.lowPriorityEvery);
  assert.match(keysOf(leader.leased), /^ac+b$/);
});

test('a passing message that is released passes again, and the others follow after the hold', () => {
  const leader = queueOf('ab');
  nack(leader, 'queue', 60_000);
  leader.send({ key: 'c', ttlMs: 10_000 }, { key: 'd' });
  leader.pass(5_000);
  leader.settle(leader.receive(9), { kind: 'release' });
  ack(leader, leader.receive(9));

  leader.pass(56_000);
  ack(leader, leader.receive(9));
  assert.is(keysOf(leader.leased), 'accabd');
  assert.is(leader.group.live, 0);
});

test('a passing message that fails without a hold counts as failed, and keeps its delay', () => {
  const leader = queueOf('a', { ttlMs: 20_000 });
  nack(leader, 'queue', 60_000);
  leader.pass(10_000);
  const [grant] = leader.receive(1);
  leader.settle([grant!], { kind: 'nack', delayMs: 60_000, error: 'bug' });

  assert.not.ok(leader.partition.rateLimits.holds.askedBy(leader.group, grant!.lease.offset));
  assert.equal(refuseFor(leader, 'queue', 10_000), []);
});

test('a message gets its last chance, although each nack names the same date', () => {
  const leader = queueOf('a', { ttlMs: 100_000 });
  const backAt = leader.now + 200_000;
  nack(leader, 'queue', 200_000);

  for (const waitMs of [50_000, 24_991]) {
    expectWait(leader, waitMs);
    nack(leader, 'queue', backAt - leader.now, leader.leased.slice(-1));
  }
});

test('early attempts do not prolong the delay after the time that a service has named', () => {
  const leader = queueOf('a', ordered);
  const backAt = leader.now + 50_000;
  nack(leader, 'key', 50_000);
  for (const _ of many(8)) {
    leader.send({ key: 'a', ttlMs: 4_000 });
    leader.pass(3_700);
    assert.ok(nack(leader, 'key', backAt - leader.now).heldMs);
    leader.pass(2_300);
  }

  leader.pass(backAt - leader.now);
  assert.is(leader.receive(1).length, 1);
});

test('the oldest messages of a stored backlog pass, and few rows are read for that', () => {
  const leader = queueOf('a'.repeat(1_500), { ttlMs: 100_000 });
  leader.pass(10_000);
  leader.send(...many(3_000));
  leader.checkpoint();
  leader.restart();
  nack(leader, 'queue', 60_000);

  leader.slowReads();
  let rows = 0;
  for (const _ of many(41)) {
    for (leader.pass(1_000); leader.reads.length > 0; leader.pass(0)) {
      const [read] = leader.reads;
      rows += read!.type === 'rows' ? read!.offsets.length : 0;
      leader.readOne();
    }
  }
  leader.read();

  assert.ok(rows < 500, `${rows} rows`);
  assert.equal(
    many(4).map(() => leader.receive(500).length),
    [500, 500, 500, 0],
  );
});

test('a hold ends if 10,000 messages pass it at once, and the next one is refused for a moment', () => {
  const leader = queueOf('ab');
  nack(leader, 'queue', 60_000);
  leader.send(...many(10_000, { ttlMs: 10_000 }));
  expectWait(leader, 5_000);

  assert.is(nack(leader, 'queue', 60_000).notHeld, 'half_life');
  leader.pass(6_000);
  leader.send({});
  assert.is(nack(leader, 'queue', 60_000).heldMs, 60_000);
});

test('a request passes more than 10,000 messages whose own time to live is long', () => {
  const leader = queueOf('a');
  leader.send(...many(10_001, { ttlMs: 3_600_000 }), { key: 'r', ttlMs: 4_000 });
  nack(leader, 'queue', 60_000);
  leader.pass(2_000);

  assert.is(keysOf(leader.receive(9)), 'r');
  assert.is(leader.leased.length, 2);
});

test.run();
