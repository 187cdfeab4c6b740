import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../groups/group-options.ts';
import type { OneQueueLeader } from '../partition/test/one-queue-leader.ts';
import {
  ack,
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

const kinds: Partial<GroupOptions>[] = [{}, { ordered: 'key' }, { fairBy: 'key' }];

test('when idle, the others go first, and then the matches, oldest first', () => {
  for (const kind of kinds) {
    const leader = queueWith(kind);
    leader.send(...times(600, { ...flood, key: 'a' }), { ...other, key: 'b' });
    postpone(leader, { whenIdle: true });
    assert.equal(counts(leader), { ready: 1, postponed: 600 });

    const first = drain(leader, 3);
    leader.send(other, flood, { ...other, priority: 3 });
    assert.equal(sendersOf(first), ['other', 'flood', 'flood']);
    assert.equal(sendersOf(drain(leader, 3)), ['other', 'other', 'flood']);

    const rest = drain(leader).filter(({ message }) => message.key === 'a');
    const offsets = rest.map(({ lease }) => lease.offset);
    assert.equal(
      offsets,
      offsets.toSorted((a, b) => a - b),
    );
    assert.equal([leader.group.live, leader.group.acked], [0, 604]);
  }
});

test('a receive gets a match while no entry can be committed', () => {
  const leader = queueWith();
  leader.send(...times(1_000, flood));
  postpone(leader, { whenIdle: true });

  leader.slowDown();
  assert.is(leader.receive(100).length, 100);
  assert.equal(counts(leader), { ready: 0, postponed: 900 });
});

test('a receive without a wait gets a match that has just been confirmed', () => {
  const leader = queueWith();
  postpone(leader, { whenIdle: true });
  leader.slowDown();
  leader.request({
    type: 'publish',
    messages: [{ message: { stream: 1, publishedBy: 'flood' }, sequence: 0 }],
    producer: undefined,
  });
  leader.storeOne();

  const poll = { max: 1, waitMs: 0, leaseMs: undefined, consumer: 'c', user: 'u' };
  leader.request({ type: 'receive', group: 1, ...poll });
  leader.store();
  assert.equal(sendersOf(leader.leased), ['flood']);
});

test('a key that is blocked or at its limit keeps no other match from an idle worker', () => {
  for (const kind of [{ ordered: 'key' }, { fairBy: 'key', maxLeasedPerKey: 1 }] as const) {
    const leader = queueWith(kind);
    leader.send(...times(2_000, { ...flood, key: 'a' }), { ...flood, key: 'b' });
    postpone(leader, { whenIdle: true });

    const begun = runWorkers(leader, { slots: 3, runMs: hour, forMs: 200 });
    assert.is(begun.length, 2);
  }
});

test('no more matches run than the limit allows, also those that were leased before the rule', () => {
  const leader = queueWith();
  leader.send(...times(10, flood));
  const earlier = leader.receive(3);
  postpone(leader, { maxLeased: 2 });
  leader.send(other);
  assert.equal(sendersOf(leader.receive(10)), ['other']);

  leader.settle(earlier.slice(0, 2), ack);
  const next = leader.receive(10);
  assert.equal(sendersOf(next), ['flood']);

  leader.settle(next, { kind: 'release' });
  assert.equal(counts(leader), { ready: 0, postponed: 7 });
  assert.is(leader.receive(10).length, 1);
});

test('a rate saves up no more than one period while the workers are unavailable, and deleted matches use up none', () => {
  const leader = queueWith();
  leader.send(...times(900, flood));
  postpone(leader, { rate: '5/s' });
  leader.pass(10_000);
  assert.is(leader.receive(100).length, 5);

  const begun = runWorkers(leader, { slots: 10, runMs: 50, forMs: 10_000 });
  assert.ok(Math.abs(begun.length - 50) <= 1, `${begun.length} jobs began`);

  leader.ask({ type: 'purge', group: 1, scope: 'waiting', by: 'ana' });
  leader.send(flood);
  leader.pass(1_050);
  assert.is(leader.leased.at(-1)!.lease.offset, leader.group.nextMatchFrom - 1);
});

test('each partition gets its share of the rate and the limit', () => {
  const leader = queueWith();
  leader.send(...times(100, flood));
  postpone(leader, { rate: '8/s', maxLeased: 12, partitions: 4 });

  const begun = runWorkers(leader, { slots: 10, runMs: hour, forMs: 3_000 });
  assert.equal(
    begun.map(({ at }) => Math.round(at / 100)),
    [0, 0, 10],
  );
});

test('after its time a rule covers no new message, gives the rest every tenth delivery, and ends with the last', () => {
  const leader = queueWith();
  leader.send(...times(3, flood));
  postpone(leader, { whenIdle: true, forMs: minute });
  leader.send(...times(100, other));
  assert.not.ok(sendersOf(drain(leader, 30)).includes('flood'));

  leader.pass(minute);
  leader.send(flood);
  assert.is(counts(leader).postponed, 3);
  const positions = sendersOf(drain(leader, 29)).flatMap((one, at) => (one === 'flood' ? at : []));
  assert.equal(positions, [9, 19]);
  assert.ok(leader.group.postponeRule);

  drain(leader, 1);
  assert.is(leader.group.postponeRule, undefined);
});

test('a rule covers the matches of each of its searches', () => {
  const leader = queueWith();
  leader.send(flood, { user: 'second' }, other);
  postpone(leader, { or: ['sender:second'], whenIdle: true });
  assert.equal(sendersOf(drain(leader)), ['other', 'flood', 'second']);

  const refusal = postpone(leader, { or: ['nothing:1'] }) as { refused: string };
  assert.is(refusal.refused, 'invalid_search');
});

test('a stored rule of level 9 has its conditions, also for the messages of the rule that it replaced', () => {
  const leader = queueWith({ sliceMax: 2 });
  leader.send(...times(5, flood));
  storeOldRule(leader, 9, { whenIdle: true, rate: '1/h' });
  storeOldRule(leader, 9, { search: 'sender:nobody', maxLeased: 1 });

  leader.pass(2 * minute);
  assert.equal([leader.receive(10).length, counts(leader).postponed], [1, 4]);
  leader.settle(leader.leased, ack);
  assert.is(drain(leader).length, 4);
});

test('slots from below level 9 are kept after the upgrade', () => {
  const leader = queueWith();
  leader.send(...times(3, flood));
  storeOldRule(leader, 8, { rate: '1/m', forMs: 1_000 });

  leader.checkpoint();
  leader.restart();
  const begun = runWorkers(leader, { forMs: 3 * minute });
  assert.equal(
    begun.map(({ at }) => Math.round(at / 1_000)),
    [0, 60, 120],
  );
});

test('a new leader goes on with the conditions, from the log and from a checkpoint', () => {
  for (const hasCheckpoint of [false, true]) {
    const leader = queueWith();
    leader.send(...times(700, flood));
    postpone(leader, { or: ['sender:second'], whenIdle: true, maxLeased: 2 });
    leader.send(other);
    if (hasCheckpoint) {
      leader.checkpoint();
    }

    leader.restart();
    leader.send({ user: 'second' });
    assert.equal(counts(leader), { ready: 1, postponed: 701 });
    assert.equal(sendersOf([1, 2, 3].flatMap(() => leader.receive(5))), [
      'other',
      'flood',
      'flood',
    ]);
  }
});

test('the undo makes all postponed messages ready, and one that is cut short strands none', () => {
  const undo = (leader: OneQueueLeader) =>
    (leader.ask({ type: 'retryPostponed', group: 1, by: 'ana' }) as { count: number }).count;
  const postponed = () => {
    const leader = queueWith({ sliceMax: 400 });
    leader.send(...times(601, flood));
    postpone(leader, { maxLeased: 1 });
    return { leader, running: leader.receive(1) };
  };

  const { leader, running } = postponed();
  assert.equal([undo(leader), undo(leader), undo(leader)], [400, 200, 0]);
  leader.settle(running, { kind: 'release' });
  assert.equal(
    [counts(leader), leader.group.postponeRule],
    [{ ready: 601, postponed: 0 }, undefined],
  );

  const cutShort = postponed().leader;
  undo(cutShort);
  cutShort.restart();
  assert.equal([drain(cutShort).length, cutShort.group.postponeRule], [601, undefined]);
});

test('a match that fails is postponed again, and keeps its attempts', () => {
  const leader = queueWith();
  leader.send(flood);
  postpone(leader, { whenIdle: true });
  leader.settle(leader.receive(1), { kind: 'nack', delayMs: 0, error: 'e' });
  leader.send(other);

  const grants = drain(leader);
  assert.equal([sendersOf(grants), grants[1]!.lease.attempt], [['other', 'flood'], 2]);
});

test('a flood with one deadline is finished before it expires, although the rate is too low', () => {
  const cases = [
    { rule: { rate: '44/m' }, slots: 1, runMs: 250 },
    { rule: { rate: '44/m' }, slots: 8, runMs: 2_000 },
    { rule: { maxLeased: 1 }, slots: 40, runMs: 10_000 },
  ];
  for (const { rule, ...workers } of cases) {
    const leader = queueWith({ ttlMs: 15 * minute });
    leader.send(...times(3_000, flood));
    postpone(leader, rule);
    assert.equal(counts(leader), { ready: 0, postponed: 3_000 });

    runWorkers(leader, { ...workers, forMs: 16 * minute });
    assert.equal([leader.group.acked, leader.group.expired], [3_000, 0], JSON.stringify(rule));
  }
});

test('a time to live that leaves the workers enough time does not lift the rate', () => {
  const leader = queueWith({ ttlMs: hour });
  leader.send(...times(500, flood));
  postpone(leader, { rate: '1/s' });

  assert.is(runWorkers(leader, { runMs: 50, forMs: 100_000 }).length, 101);
});

test('a match waits at most half of its life or of that of its key, also if the time to live comes later', () => {
  const leader = queueWith({ ordered: 'key' });
  leader.send(flood, { ...flood, ttlMs: 2 * minute }, { ...flood, key: 'a' }, flood);
  leader.send({ ...other, key: 'a', ttlMs: 4 * minute });
  postpone(leader, { rate: '1/h' });
  drain(leader);

  const readyAfter = (ms: number) => {
    leader.pass(ms);
    return drain(leader).length;
  };
  assert.equal([readyAfter(50_000), readyAfter(11_000), readyAfter(minute)], [0, 1, 2]);

  leader.define({ ordered: 'key', leaseMs: hour, ttlMs: 10 * minute });
  assert.equal([readyAfter(3 * minute), readyAfter(minute + 1_000)], [0, 1]);
});

test('a message that would expire behind a staged one frees its key', () => {
  const leader = queueWith({ ordered: 'key' });
  leader.send(flood, { ...flood, key: 'a' });
  postpone(leader, { maxLeased: 1 });
  leader.receive(1);

  leader.send({ ...other, key: 'a', ttlMs: minute });
  leader.pass(100);
  assert.equal(sendersOf(drain(leader)), ['flood', 'other']);
});

test('a staged message is postponed for a deletion, a retry and a full queue', () => {
  const leader = queueWith({ maxLength: 4, dropOldest: true });
  leader.send(other, flood, flood, flood);
  const offset = leader.group.nextMatchFrom - 1;
  postpone(leader, { whenIdle: true });

  const messages = [{ offset, from: offset, size: 10 }];
  const deleted = (['ready', 'postponed'] as const).map((state) =>
    leader.ask({ type: 'deleteMessages', group: 1, state, messages, by: 'ana' }),
  );
  assert.equal(
    deleted,
    [0, 1].map((count) => ({ type: 'done', count })),
  );

  leader.send(other, other);
  assert.equal(counts(leader), { ready: 3, postponed: 1 });

  leader.ask({ type: 'retry', group: 1, offsets: undefined, delayed: true, by: 'ana' });
  assert.equal(counts(leader), { ready: 4, postponed: 0 });
});

test('a full queue drops each staged message once, also if it needs more space than they free', () => {
  const leader = queueWith({ maxLength: 3, dropOldest: true });
  leader.send(flood, other, other);
  postpone(leader, { whenIdle: true });

  leader.define({ maxLength: 1, dropOldest: true });
  assert.equal([counts(leader), leader.group.droppedTotal], [{ ready: 1, postponed: 0 }, 2]);
});

test('a consumer of batches gets the whole rate', () => {
  const leader = queueWith();
  leader.send(...times(1_000, flood));
  postpone(leader, { rate: '20/s' });

  for (let second = 0; second < 40; second++) {
    assert.is(leader.receive(100).length, 20);
    leader.pass(1_000);
  }
});

test('a match with a priority goes before the other matches, also a late one and after a restart', () => {
  for (const kind of kinds) {
    const leader = queueWith(kind);
    const nextPriority = () => drain(leader, 1)[0]!.message.lane;
    leader.send(...times(2_000, flood), { ...flood, priority: 9 }, { ...flood, priority: 5 });
    postpone(leader, { whenIdle: true });
    assert.is(nextPriority(), 9);

    leader.checkpoint();
    leader.restart();
    assert.equal([nextPriority(), nextPriority()], [5, 0]);

    leader.send({ ...flood, priority: 7 });
    assert.equal([nextPriority(), nextPriority()], [7, 0]);
  }
});

test('the keys of the matches take turns, also between the deliveries of other messages', () => {
  const leader = queueWith({ fairBy: 'key' });
  leader.send(...times(1_200, { ...flood, key: 'a' }));
  postpone(leader, { whenIdle: true });
  leader.send(...times(10, { ...flood, key: 'b' }));

  const keys = times(20, 0).map(() => {
    leader.send({ ...other, key: 'c' });
    return drain(leader, 2)[1]!.message.key;
  });
  assert.match(keys.join(''), /^(ab){10}$|^(ba){10}$/);
});

test('a receive without a wait gets a ready message, however long its read takes', () => {
  const leader = queueWith();
  postpone(leader, { whenIdle: true });
  leader.send(other);

  leader.slowReads();
  const poll = { max: 1, waitMs: 0, leaseMs: undefined, consumer: 'c', user: 'u' };
  leader.request({ type: 'receive', group: 1, ...poll });
  leader.pass(5_000);
  leader.read();
  assert.equal(sendersOf(leader.leased), ['other']);
});

test('a consumer of ready messages gets no match, and keeps none from the others', () => {
  const leader = queueWith();
  leader.send(flood, flood);
  postpone(leader, { maxLeased: 5 });

  const poll = { max: 9, waitMs: minute, leaseMs: undefined, consumer: 'c', user: 'u' };
  leader.request({ type: 'receive', group: 1, ...poll, readyOnly: true });
  assert.equal(sendersOf(leader.receive(1)), ['flood']);

  leader.send(other);
  assert.equal(sendersOf(leader.leased).sort(), ['flood', 'other']);
});

test.run();
