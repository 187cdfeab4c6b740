import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import type { HoldScope } from '../../../../proto/nack-hold-types.ts';
import type { GroupOptions } from '../../groups/group-options.ts';
import {
  expectWait,
  fair,
  holdKinds,
  keysOf,
  nack,
  ordered,
  queueOf,
  usual,
} from '../test/hold-rig.ts';
import type { OneQueueLeader } from '../test/one-queue-leader.ts';

test('a nack holds the queue for its delay, and costs no attempt', () => {
  const leader = queueOf('ab');
  assert.is(nack(leader, 'queue', 5_000).heldMs, 5_000);
  expectWait(leader, 5_000);
  leader.receive(9);
  assert.equal(
    leader.leased.map(({ lease }) => lease.attempt),
    [1, 1, 1],
  );
});

test('the option limits the hold, but not the retry delay of the nacked message', () => {
  const leader = queueOf('ab');
  assert.equal(nack(leader, 'queue', 90_000), {
    outcome: 'returned',
    delayMs: 90_000,
    heldMs: 60_000,
  });
  expectWait(leader, 60_000);
  assert.is(keysOf(leader.receive(9)), '');
});

test('among several nacks, the latest end counts', () => {
  const leader = queueOf('abcd');
  for (const [at, grant] of leader.receive(3).entries()) {
    nack(leader, 'queue', [2_000, 8_000, 1_000][at]!, [grant]);
  }
  expectWait(leader, 8_000);
});

for (const [notHeld, options, scope, delayMs] of [
  ['no_option', { maxHoldMs: 0 }, 'queue', 5_000],
  ['no_delay', {}, 'queue', 0],
  ['no_key', {}, 'key', 5_000],
] as const) {
  test(`a nack that holds nothing still returns its message, and says ${notHeld}`, () => {
    const leader = queueOf('aa', options);
    const result = nack(leader, scope, delayMs);
    assert.equal([result.outcome, result.notHeld], ['returned', notHeld]);
    assert.is(keysOf(leader.receive(1)), 'a');
  });
}

test('a stale lease holds nothing', () => {
  const leader = queueOf('ab', { leaseMs: 1_000 });
  const grants = leader.receive(1);
  leader.pass(2_000);
  assert.equal(nack(leader, 'queue', 5_000, grants), { refused: 'stale_lease' });
  assert.is(keysOf(leader.receive(9)), 'ab');
});

test('the lease of a deleted job holds nothing', () => {
  const leader = queueOf('ab');
  const grants = leader.receive(1);
  const { offset, from, size } = grants[0]!.lease;
  leader.ask({ type: 'deleteMessage', group: 1, offset, from, size, by: 'u' });

  assert.is(nack(leader, 'queue', 5_000, grants).refused, 'stale_lease');
  assert.is(keysOf(leader.receive(9)), 'b');
});

test('a held key of an ordered queue stays held when its nacked message is retried', () => {
  const leader = queueOf('aab', ordered);
  nack(leader, 'key', 5_000);
  leader.ask({ type: 'retry', group: 1, offsets: undefined, delayed: false, by: 'u' });
  assert.is(keysOf(leader.receive(9)), 'b');
  expectWait(leader, 5_000);
});

for (const options of [fair, ordered, { ...fair, maxLeasedPerKey: 2 }]) {
  test(`a held key with a large backlog blocks no other key: ${Object.keys(options)}`, () => {
    const leader = queueOf('a'.repeat(5_000), options);
    nack(leader, 'key', 5_000);
    leader.send({ key: 'b' });
    assert.is(keysOf(leader.receive(9)), 'b');
    expectWait(leader, 5_000);
  });
}

test('the number of held keys is limited, and the queue can still be held', () => {
  const leader = queueOf('', fair);
  const nackNew = (key: string, scope: HoldScope) => {
    leader.send({ key });
    return nack(leader, scope, 5_000).notHeld;
  };
  for (let key = 0; key < limits.heldKeysMax; key++) {
    assert.is(nackNew(String(key), 'key'), undefined);
  }
  assert.equal([nackNew('a', 'key'), nackNew('b', 'queue')], ['too_many_keys', undefined]);
});

for (const { scope, options, hold } of holdKinds) {
  const define = (leader: OneQueueLeader, changes: Partial<GroupOptions>) =>
    leader.define({ ...usual, ...options, ...changes });

  for (const [event, happen] of Object.entries<(leader: OneQueueLeader) => unknown>({
    'a resume': (leader) => leader.ask({ type: 'endHolds', group: 1 }),
    'a lower option': (leader) => define(leader, { maxHoldMs: 59_000 }),
    'removing the option': (leader) => define(leader, { maxHoldMs: 0 }),
  })) {
    test(`${event} ends ${hold} and the retry delay of its message`, () => {
      const leader = queueOf('a', options);
      nack(leader, scope, 30_000);
      happen(leader);
      leader.pass(10);
      assert.is(keysOf(leader.receive(9)), 'a');
    });
  }

  test(`${hold} outlasts other changes of options, and jumps of the clock`, () => {
    for (const byMs of [3_600_000, -900_000]) {
      const leader = queueOf('aa', options);
      nack(leader, scope, 5_000);
      define(leader, { maxHoldMs: 90_000 });
      leader.setClock(byMs);
      expectWait(leader, 5_000);
    }
  });

  test(`a message passes ${hold} that is repeated, also under a new leader`, () => {
    const leader = queueOf('aaa', { ...options, ttlMs: 100_000 });
    nack(leader, scope, 30_000);
    leader.pass(30_000);
    leader.restart();
    assert.is(nack(leader, scope, 30_000).heldMs, 30_000);
    expectWait(leader, 20_000);
  });

  test(`a message deep in the backlog passes ${hold}`, () => {
    const leader = queueOf('a'.repeat(2_000), options);
    leader.send({ key: 'a', ttlMs: 100_000 }, { key: 'a', ttlMs: 60_000 });
    leader.pass(25_000);
    leader.send({ key: 'a', ttlMs: 20_000 });
    nack(leader, scope, 60_000);
    expectWait(leader, 5_000);
  });

  test(`a message that arrives or comes due passes ${hold}`, () => {
    for (const [delayMs, ttlMs] of [
      [0, 600],
      [2_000, 10_000],
    ] as const) {
      const leader = queueOf('a', options);
      nack(leader, scope, 60_000);
      leader.send({ key: 'a', ttlMs, dueAt: delayMs && leader.now + delayMs });
      expectWait(leader, ttlMs / 2);
    }
  });

  test(`${hold} follows a new time to live`, () => {
    const leader = queueOf('aa', options);
    nack(leader, scope, 60_000);
    define(leader, { ttlMs: 10_000 });
    expectWait(leader, 5_000);
  });

  if (options === ordered) {
    continue;
  }

  test(`a message that the nacked one has overtaken passes ${hold}`, () => {
    const leader = queueOf('a', { ...options, ttlMs: 100_000 });
    leader.pass(45_000);
    leader.send({ key: 'a', priority: 5 });
    nack(leader, scope, 60_000);
    expectWait(leader, 5_000);
  });

  test(`${hold} stops a message that is being read`, () => {
    const leader = queueOf('aa', options);
    const grants = leader.receive(1);
    leader.slowReads();
    leader.request({
      type: 'receive',
      group: 1,
      max: 1,
      waitMs: 0,
      leaseMs: 1_000,
      consumer: 'c',
      user: 'u',
    });
    nack(leader, scope, 5_000, grants);
    leader.read();
    assert.is(leader.leased.length, 1);
  });
}

test('a running job and the message of another key let nothing pass the hold of a key', () => {
  const leader = queueOf('', fair);
  leader.send({ key: 'a', ttlMs: 10_000 }, { key: 'a' }, { key: 'a' });
  nack(leader, 'key', 60_000, leader.receive(2).slice(1));
  leader.send({ key: 'b', ttlMs: 10_000 });
  leader.pass(8_000);
  assert.is(keysOf(leader.receive(9)), 'b');
});

test('the half life of a redriven message counts from the redrive', () => {
  const leader = queueOf('ab', { ttlMs: 20_000 });
  leader.reject(leader.receive(2));
  leader.pass(100_000);
  leader.redrive();
  nack(leader, 'queue', 60_000);
  expectWait(leader, 10_000);
});

test('a new leader knows no hold, but the retry delay of the nacked message', () => {
  const leader = queueOf('ab');
  nack(leader, 'queue', 60_000);
  leader.restart();
  assert.is(keysOf(leader.receive(9)), 'b');
});

test.run();
