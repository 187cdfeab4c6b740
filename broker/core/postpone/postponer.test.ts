import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OneQueueLeader, offsetsOf } from '../partition/test/one-queue-leader.ts';
import { storeOldRule } from '../partition/test/postpone-rig.ts';

const hour = 3_600_000;
const flood = { user: 'flood' };
const other = { user: 'other' };
const ack = { kind: 'ack' } as const;

function postpone(
  leader: OneQueueLeader,
  { rate = '', forMs = hour, search = 'sender:flood' } = {},
) {
  return leader.ask({ type: 'postpone', group: 1, search, rate, partitions: 1, forMs, by: 'ana' });
}

const undo = (leader: OneQueueLeader) =>
  leader.ask({ type: 'retryPostponed', group: 1, by: 'ana' });
const waits = ({ group, now }: OneQueueLeader) => Array.from(group.scheduled, ({ at }) => at - now);

/** Receives and acks all that is ready, and returns the senders. */
function work(leader: OneQueueLeader): string[] {
  const grants = leader.receive(100);
  if (grants.length === 0) {
    return [];
  }
  leader.settle(grants, ack);
  return [...grants.map(({ message }) => message.publishedBy!), ...work(leader)];
}

test('matches wait until the rule ends, also those that arrive later, and the others go first', () => {
  const leader = new OneQueueLeader({ sliceMax: 2 });
  leader.send(flood, flood, other, flood, other);
  postpone(leader);
  assert.is(leader.partition.postponeProgress(1)!.hasCaughtUp, true);
  leader.send(flood, other);
  assert.equal([leader.group.scheduled.postponed, leader.group.retrying.count], [4, 0]);
  assert.equal(work(leader), ['other', 'other', 'other']);
  leader.pass(hour);
  assert.is(leader.group.postponeRule, undefined);
  assert.equal(
    leader.receive(10).map(({ lease }) => lease.attempt),
    [1, 1, 1, 1],
  );
});

test('under a rule of level 8, matches run one by one at a rate, and keep their slots across a restart', () => {
  const leader = new OneQueueLeader();
  leader.send(flood, flood, flood);
  storeOldRule(leader, 8, { rate: '1/s' });
  leader.checkpoint();
  leader.restart();
  leader.send(flood);
  assert.equal(waits(leader), [1_000, 2_000, 3_000]);
  for (let second = 0; second < 4; second++) {
    assert.equal(work(leader), ['flood']);
    leader.pass(1_000);
  }
});

test('a waiting consumer gets no match, whether it arrives, comes due, fails, is released or is redriven', () => {
  const leader = new OneQueueLeader();
  leader.send(flood, flood, flood, { ...flood, dueAt: leader.now + 100 });
  const [failing, released, rejected] = leader.receive(3);
  postpone(leader);
  assert.is(leader.group.scheduled.postponed, 0);
  leader.request({
    type: 'receive',
    group: 1,
    max: 9,
    waitMs: 900,
    leaseMs: undefined,
    consumer: 'c',
    user: 'u',
  });
  leader.settle([failing!], { kind: 'nack', delayMs: 0, error: 'e' });
  leader.settle([released!], { kind: 'release' });
  leader.reject([rejected!]);
  leader.redrive();
  leader.send(flood);
  leader.pass(500);
  assert.equal([leader.leased.length, leader.group.scheduled.postponed], [3, 5]);
  assert.equal(
    Array.from(leader.group.scheduled, ({ attempts }) => attempts),
    [1, 0, 0, 0, 0],
  );
  leader.checkpoint();
  leader.restart();
  assert.is(leader.group.retrying.count, 0);
});

test('a read that began before the rule delivers no match', () => {
  const leader = new OneQueueLeader();
  leader.send(flood);
  leader.slowReads();
  leader.request({
    type: 'receive',
    group: 1,
    max: 1,
    waitMs: 900,
    leaseMs: undefined,
    consumer: 'c',
    user: 'u',
  });
  postpone(leader);
  leader.read();
  assert.equal([leader.leased.length, leader.group.scheduled.postponed], [0, 1]);
});

test('the undo ends the rule, and readies no delayed or retrying message', () => {
  const leader = new OneQueueLeader({ sliceMax: 2 });
  leader.send(flood);
  leader.settle(leader.receive(1), { kind: 'nack', delayMs: hour, error: 'e' });
  leader.send({ ...flood, dueAt: leader.now + hour }, flood, flood, flood);
  postpone(leader);
  assert.equal(
    [undo(leader), undo(leader), undo(leader)],
    [2, 1, 0].map((count) => ({ type: 'done', count })),
  );
  leader.send(flood);
  assert.equal([work(leader).length, leader.group.scheduled.count], [4, 2]);
});

test('a new rule gives the matches of a rule of level 8 new times, and the others keep theirs', () => {
  const leader = new OneQueueLeader();
  leader.send(
    { ...flood, key: 'a' },
    { ...flood, key: 'b' },
    { ...flood, key: 'a' },
    { ...flood, key: 'a' },
  );
  storeOldRule(leader, 8);
  postpone(leader, { search: 'key:a', forMs: 60_000 });
  assert.equal(waits(leader), [60_000, hour, 60_000, 60_000]);
  postpone(leader, { forMs: 5_000 });
  assert.equal(waits(leader), [5_000, 5_000, 5_000, 5_000]);
});

test('in an ordered queue a match keeps its position, and blocks its key', () => {
  const leader = new OneQueueLeader({ ordered: 'key' });
  leader.send({ ...flood, key: 'a' }, { ...other, key: 'a' }, { ...other, key: 'b' });
  postpone(leader);
  assert.equal(work(leader), ['other']);
  leader.checkpoint();
  leader.restart();
  undo(leader);
  assert.equal(work(leader), ['flood', 'other']);
});

test('under a rule of level 8, a match that would expire stays ready and is counted, and so does one whose key would', () => {
  const leader = new OneQueueLeader({ ordered: 'key' });
  const soon = { ttlMs: 60_000 };
  leader.send(
    { ...flood, ...soon },
    { ...flood, key: 'a' },
    { ...other, ...soon, key: 'a' },
    { ...flood, key: 'b' },
  );
  storeOldRule(leader, 8);
  assert.equal(leader.partition.postponeProgress(1)!.left, { expiring: 2, overLimit: 0 });
  assert.equal(work(leader), ['flood', 'flood', 'other']);
});

test('a message that arrives behind a postponed one and would expire frees its key halfway to its expiry', () => {
  const leader = new OneQueueLeader({ ordered: 'key' });
  leader.send({ ...flood, key: 'a' }, { ...flood, key: 'a' }, { ...flood, key: 'b' });
  postpone(leader);
  leader.send({ ...other, key: 'a', ttlMs: 60_000 }, { ...other, key: 'b', ttlMs: 2 * hour });
  leader.pass(29_000);
  assert.equal(work(leader), []);
  leader.restart();
  leader.pass(1_100);
  assert.equal(work(leader), ['flood', 'flood', 'other']);
});

test('past its limit, a rule leaves matches ready and counts them', () => {
  const leader = new OneQueueLeader({ postponedMax: 3 });
  leader.send({ dueAt: leader.now + hour }, flood, flood, flood, flood);
  postpone(leader);
  assert.equal(leader.partition.postponeProgress(1)!.left, { expiring: 0, overLimit: 2 });
  assert.equal(work(leader), ['flood', 'flood']);
});

test('a full queue drops its postponed messages before the others', () => {
  const leader = new OneQueueLeader({ maxLength: 3, dropOldest: true });
  leader.send(flood, flood);
  postpone(leader);
  leader.send(other, other, other);
  assert.equal(work(leader), ['other', 'other', 'other']);
});

test('a postponed job keeps its dedup id, and can be replaced and deleted while its entry is uncommitted', () => {
  const leader = new OneQueueLeader({ dedupUntil: 'end' });
  postpone(leader);
  leader.slowReads();
  leader.send({ ...flood, dedupId: 'a' }, { ...flood, dedupId: 'b' });
  const offset = leader.group.nextMatchFrom - 1;
  leader.slowDown();
  leader.read();
  leader.send({ ...other, dedupId: 'a', replace: 'any' });
  const deletion = leader.request({
    type: 'deleteMessage',
    group: 1,
    offset,
    from: offset,
    size: 10,
    by: 'ana',
  });
  leader.store();
  leader.pass(100);
  assert.equal(leader.responses[deletion], { type: 'done', count: 1 });
  assert.equal([work(leader), leader.group.live], [['other'], 0]);
});

test('a deletion of many messages skips the leased ones, and those in another state', () => {
  const leader = new OneQueueLeader();
  const [dead, leased] = leader.lease(2);
  leader.reject([dead!]);
  leader.send({}, { dueAt: leader.now + hour });
  const ready = leader.group.nextMatchFrom - 2;
  const messages = [
    ...offsetsOf([dead!, leased!]).map((offset) => ({ offset, from: offset, size: 10 })),
    { offset: ready, from: leased!.lease.offset + 1, size: 10 },
    { offset: ready + 1, from: ready + 1, size: 10 },
  ];
  for (const state of ['ready', 'scheduled', 'dead'] as const) {
    assert.equal(leader.ask({ type: 'deleteMessages', group: 1, state, messages, by: 'a' }), {
      type: 'done',
      count: 1,
    });
  }
  assert.equal(leader.settle([leased!], ack), {
    type: 'settled',
    outcomes: [{ outcome: 'acked' }],
  });
  assert.equal([leader.group.live, leader.group.dead.count, leader.group.miscountedAt], [0, 0, 0]);
});

test('two deletions of the same message delete it once, also before the first is committed', () => {
  const leader = new OneQueueLeader();
  leader.send({});
  const offset = leader.group.nextMatchFrom - 1;
  const messages = [{ offset, from: offset, size: 10 }];
  const deletion = { type: 'deleteMessages', group: 1, state: 'ready', messages, by: 'a' } as const;

  leader.slowDown();
  const requests = [leader.request(deletion), leader.request(deletion)];
  leader.store();

  assert.equal(
    requests.map((id) => leader.responses[id]),
    [1, 0].map((count) => ({ type: 'done', count })),
  );
  assert.equal([leader.group.live, leader.group.miscountedAt], [0, 0]);
});

test('a text that is no search is refused', () => {
  assert.is(
    (postpone(new OneQueueLeader(), { search: 'nothing:1' }) as { refused: string }).refused,
    'invalid_search',
  );
});

test('a delayed message that joins a postponed key does not expire by the time to live of its queue', () => {
  for (const joinsAfterMs of [0, 2_000]) {
    const leader = new OneQueueLeader({ ordered: 'key', ttlMs: 60_000 });
    leader.send({ ...other, key: 'a', dueAt: leader.now + 41_000 });
    leader.pass(40_000);
    leader.send({ ...flood, key: 'a' });
    leader.pass(joinsAfterMs);
    postpone(leader, { forMs: 30_000 });
    leader.pass(11_000);
    assert.equal(work(leader), ['flood', 'other']);
  }
});

test('a new leader frees a blocked key halfway to the expiry of a message behind it', () => {
  const leader = new OneQueueLeader({ ordered: 'key' });
  leader.send({ ...flood, key: 'a' });
  postpone(leader);
  leader.slowDown();
  leader.send({ ...other, key: 'a', ttlMs: 60_000 });
  leader.failOver(1);
  leader.pass(29_000);
  assert.equal(work(leader), []);
  leader.restart();
  leader.pass(1_100);
  assert.equal(work(leader), ['flood', 'other']);
});

test.run();
