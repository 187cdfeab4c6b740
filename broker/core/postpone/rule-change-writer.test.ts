import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import type { OneQueueLeader } from '../partition/test/one-queue-leader.ts';
import {
  counts,
  drain,
  flood,
  hour,
  minute,
  other,
  postpone,
  queueWith,
  runWorkers,
  sendersOf,
  storeOldRule,
  times,
} from '../partition/test/postpone-rig.ts';

const a = { user: 'a' };
const b = { user: 'b' };
const timedA = { search: 'sender:a', forMs: 24 * hour };
const slowB = { search: 'sender:b', rate: '5/s' };
const runNow = (leader: OneQueueLeader) => sendersOf(drain(leader)).join('');

test('a timed rule frees no job by an estimate, and all halfway to their expiry', () => {
  for (const [forMs, postponedMs] of [
    [10 * minute, 10 * minute],
    [2 * hour, 30 * minute],
  ] as const) {
    const leader = queueWith({ ttlMs: hour });
    leader.send(...times(4_000, flood));
    postpone(leader, { forMs });

    leader.pass(postponedMs - 1_000);
    assert.equal(counts(leader), { ready: 0, postponed: 4_000 });
    leader.pass(2_000);
    assert.equal(counts(leader), { ready: 4_000, postponed: 0 });
  }
});

test('a message that expires frees only the postponed messages in front of it', () => {
  for (const isRuleFirst of [false, true]) {
    const leader = queueWith({ ordered: 'key' });
    if (isRuleFirst) {
      postpone(leader, timedA);
    }
    leader.send({ ...a, key: 'k' }, { ...b, key: 'k', ttlMs: minute }, { ...a, key: 'k' });
    if (!isRuleFirst) {
      postpone(leader, timedA);
    }

    leader.pass(31_000);
    assert.is(runNow(leader), 'ab');
  }
});

test('a message does not expire behind a long timed rule that stands between short ones', () => {
  const leader = queueWith({ ordered: 'key' });
  leader.send({ ...b, key: 'k' }, { ...a, key: 'k' }, { ...b, key: 'k' });
  postpone(leader, timedA);
  postpone(leader, { search: 'sender:b', forMs: 1_000 });

  leader.send({ ...other, key: 'k', ttlMs: minute });
  leader.pass(31_000);
  assert.is(runNow(leader), 'babother');
});

test('a timed rule keeps a job that the rule before it was about to free', () => {
  const leader = queueWith({ ordered: 'key' });
  leader.send({ ...a, key: 'k' });
  postpone(leader, { search: 'sender:a', whenIdle: true });
  leader.slowDown();
  leader.send({ ...b, key: 'k', ttlMs: minute });
  postpone(leader, timedA);
  leader.store();

  leader.pass(20_000);
  assert.is(runNow(leader), '');
});

test('stopped jobs stay stopped and slowed jobs keep their rate, in either order and across restarts', () => {
  for (const kind of [{}, { fairBy: 'key' } as const]) {
    for (const [first, second] of [
      [timedA, slowB],
      [slowB, timedA],
    ]) {
      const leader = queueWith(kind);
      leader.send(...times(3, a), ...times(17, b));
      postpone(leader, first!);
      postpone(leader, second!);
      assert.is(runNow(leader), 'bbbbb');

      leader.pass(1_000);
      leader.restart();
      assert.is(runNow(leader), 'bbbbb');

      leader.checkpoint();
      leader.restart();
      assert.is(runNow(leader), 'bbbbb');

      leader.tick(23 * hour);
      assert.is(runNow(leader), 'bb');
      leader.tick(hour);
      assert.is(runNow(leader), 'aaa');
      assert.equal(leader.group.rules, []);
    }
  }
});

test('two slowed customers keep their own rate and limit', () => {
  const leader = queueWith();
  leader.send(...times(700, a), ...times(700, b));
  postpone(leader, { search: 'sender:a', maxLeased: 2 });
  postpone(leader, slowB);

  const begun = runWorkers(leader, { slots: 50, runMs: hour, forMs: 2_500 });
  assert.is(begun.map(({ sender }) => sender).join(''), `aa${'b'.repeat(15)}`);
});

test('a new rule takes over the stopped and the slowed jobs that it matches', () => {
  const leader = queueWith({ sliceMax: 2 });
  leader.send(a, b, { ...a, key: 'k' }, { ...b, key: 'k' }, b);
  postpone(leader, timedA);
  postpone(leader, { search: 'sender:b', rate: '1/h' });

  postpone(leader, { search: 'key:k', forMs: minute });
  assert.is(leader.group.postponeRule!.count, 2);
  assert.is(runNow(leader), 'b');
  leader.pass(minute);
  assert.is(runNow(leader), 'ab');
});

test('a new leader finishes taking over, and delivers no match of a timed rule meanwhile', () => {
  const leader = queueWith({ sliceMax: 2 });
  leader.send(...times(9, a));
  postpone(leader, { search: 'sender:a', whenIdle: true });
  leader.slowReads();
  postpone(leader, timedA);
  leader.failOver();

  const poll = { max: 9, waitMs: 0, leaseMs: undefined, consumer: 'c', user: 'u' };
  leader.request({ type: 'receive', group: 1, ...poll });
  leader.read();
  assert.equal([leader.leased.length, leader.group.postponeRule!.count], [0, 9]);
});

test('the jobs of an earlier timed rule follow a change of the time to live', () => {
  const leader = queueWith({ ttlMs: 2 * minute });
  leader.send(a);
  postpone(leader, timedA);
  postpone(leader, slowB);

  leader.define({ ttlMs: 10 * minute });
  leader.pass(4 * minute);
  assert.is(runNow(leader), '');
  leader.pass(minute);
  assert.is(runNow(leader), 'a');
});

test('a rule from level 8 or 9 goes on working beside a new one', () => {
  for (const level of [8, 9] as const) {
    const leader = queueWith();
    leader.send(a, b, b, b);
    storeOldRule(leader, level, { search: 'sender:b', rate: '1/m' });

    postpone(leader, timedA);
    leader.checkpoint();
    leader.restart();
    const begun = runWorkers(leader, { forMs: 4 * minute });
    assert.equal(
      begun.map(({ at }) => Math.round(at / 1_000)),
      [0, 60, 120],
    );
  }
});

test('beyond the limit of rules, no stopped job starts and no slowed job stops', () => {
  const leader = queueWith();
  const count = 3 * limits.postponeRulesMax;
  for (let customer = 100; customer < 100 + count; customer++) {
    leader.send({ ...a, key: `a${customer}` }, { ...b, key: `b${customer}` });
    postpone(leader, { search: `key:a${customer}` });
    postpone(leader, { search: `key:b${customer}`, whenIdle: true });
  }

  assert.is(leader.group.rules.length, 2 * limits.postponeRulesMax);
  assert.is(runNow(leader), 'b'.repeat(count));
});

test('the undo frees the jobs of all rules', () => {
  const leader = queueWith();
  leader.send(a, b);
  postpone(leader, timedA);
  postpone(leader, slowB);

  for (const count of [2, 0]) {
    assert.equal(leader.ask({ type: 'retryPostponed', group: 1, by: 'ana' }), {
      type: 'done',
      count,
    });
  }
  assert.equal([counts(leader).ready, leader.group.rules], [2, []]);
});

test('only the jobs that their own rule would let run count as lacking a worker', () => {
  const leader = queueWith();
  leader.send(a, ...times(9, b));
  const oldest = leader.group.nextMatchFrom - 9;
  const runnable = () => ({ ...leader.partition.runnablePostponed(leader.group, leader.now) });
  postpone(leader, slowB);
  postpone(leader, timedA);
  assert.equal(runnable(), { count: 5, oldest });

  leader.receive(9);
  assert.equal(runnable(), { count: 0, oldest: undefined });
});

test.run();
