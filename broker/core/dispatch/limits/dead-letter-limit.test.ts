import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { shareOwner } from '../../groups/group-definition.ts';
import { OneQueueLeader, offsetsOf } from '../../partition/test/one-queue-leader.ts';

type Options = ConstructorParameters<typeof OneQueueLeader>[0];

const messages = (length: number, message = {}) => Array.from({ length }, () => message);
const countsOf = ({ group }: OneQueueLeader) => ({
  live: group.live,
  dead: group.dead.count,
  dropped: group.droppedTotal,
});

const redriveOne = (leader: OneQueueLeader) =>
  leader.ask({ type: 'redrive', group: 1, offsets: leader.deadOffsets.slice(0, 1), by: 'u' });

test('at the limit, delivery stops, and leased messages still become dead letters', () => {
  const leader = new OneQueueLeader({ deadMax: 3 });
  const leased = leader.lease(5);
  leader.reject(leased.slice(0, 3));
  assert.is(leader.lease(2).length, 0);

  leader.reject(leased.slice(3));
  leader.restart();
  assert.is(leader.receive(2).length, 0);
  assert.equal(leader.deadOffsets, offsetsOf(leased));
  assert.equal(countsOf(leader), { live: 2, dead: 5, dropped: 0 });
});

const reliefs: Record<string, (leader: OneQueueLeader) => unknown> = {
  'a redrive': redriveOne,
  'a purge': (leader) => leader.ask({ type: 'purge', group: 1, scope: 'dead', by: 'u' }),
  'the expiry of dead letters': (leader) => {
    leader.define({ deadTtlMs: 1_000 });
    leader.pass(2_000);
  },
  'a size limit that drops': (leader) => leader.define({ maxLength: 100, dropOldest: true }),
};

for (const [name, relieve] of Object.entries(reliefs)) {
  test(`a waiting consumer gets a message after ${name}`, () => {
    const leader = new OneQueueLeader({ deadMax: 3 });
    leader.reject(leader.lease(3));
    leader.send({});
    const wanted = { max: 1, waitMs: 9_000, leaseMs: 60_000, consumer: 'c', user: 'u' };
    const id = leader.request({ type: 'receive', group: 1, ...wanted });
    assert.is(leader.responses[id], undefined);

    relieve(leader);
    const response = leader.responses[id];
    assert.is(response?.type === 'received' && response.grants.length, 1);
  });
}

test('one redrive takes all dead letters, even more than may await redelivery', () => {
  const { returnedMax } = limits;
  const leader = new OneQueueLeader({ deadMax: 3 });
  leader.reject(leader.lease(5));
  Object.assign(limits, { returnedMax: 3 });
  try {
    assert.equal(leader.redrive(), { type: 'done', count: 5 });
    leader.reject(leader.receive(1));
    assert.is(leader.redrive().type, 'refused');
  } finally {
    Object.assign(limits, { returnedMax });
  }
});

const expiries: Record<string, [Options, object]> = {
  "the queue's TTL": [{ ttlMs: 1_000 }, {}],
  'their own TTL': [{}, { ttlMs: 1_000 }],
};

for (const [name, [options, message]] of Object.entries(expiries)) {
  test(`messages that reach ${name} wait for space among the dead letters`, () => {
    const leader = new OneQueueLeader({ deadMax: 3, deadOnExpiry: true, ...options });
    leader.send(...messages(250, message));
    leader.slowDown();
    leader.pass(5_000);
    leader.store();
    leader.pass(5_000);
    assert.equal(countsOf(leader), { live: 247, dead: 3, dropped: 0 });
    assert.is(leader.receive(10).length, 0);

    leader.ask({ type: 'purge', group: 1, scope: 'dead', by: 'u' });
    assert.is(leader.receive(10).length, 0, 'an overdue message is never delivered');
    leader.pass(2_000);
    assert.equal(countsOf(leader), { live: 244, dead: 3, dropped: 3 });

    leader.ask({ type: 'purge', group: 1, scope: 'dead', by: 'u' });
    leader.pass(2_000);
    assert.equal(countsOf(leader), { live: 241, dead: 3, dropped: 6 });
  });
}

test('a send is refused, and no duplicate, while an expired job keeps its id at the limit', () => {
  const leader = new OneQueueLeader({ deadMax: 1, deadOnExpiry: true, dedupUntil: 'end' });
  const send = (dedupId: string) => {
    const value = leader.send({ dedupId });
    const [outcome] = value.type === 'published' ? value.outcomes : [];
    return 'refused' in outcome! ? outcome.refused : outcome!.duplicate;
  };
  leader.reject(leader.lease(1));
  leader.send({ dedupId: 'late', ttlMs: 1_000 }, { dedupId: 'waiting' });
  leader.pass(5_000);
  assert.equal([send('late'), send('waiting'), send('new')], ['limit_reached', true, false]);

  leader.ask({ type: 'purge', group: 1, scope: 'dead', by: 'u' });
  assert.is(send('late'), false);
});

const dropping: Record<string, object> = {
  'a queue with a TTL': { ttlMs: 60_000 },
  'a queue that drops its oldest': { maxLength: 100, dropOldest: true },
  'a group that the broker made for $share': { owner: shareOwner },
};

for (const [name, options] of Object.entries(dropping)) {
  test(`${name} goes on, and drops its oldest dead letters`, () => {
    const leader = new OneQueueLeader({ deadMax: 3, ...options });
    const first = leader.lease(3);
    leader.reject(first);
    const second = leader.lease(2);
    leader.reject(second);
    assert.equal(leader.deadOffsets, offsetsOf([...first.slice(2), ...second]));
    assert.equal(countsOf(leader), { live: 0, dead: 3, dropped: 2 });
  });
}

test('a batch of dead letters above the limit evicts all older ones, and none of its own', () => {
  const leader = new OneQueueLeader({ deadMax: 3, ttlMs: 60_000 });
  leader.reject(leader.lease(2));
  const many = leader.lease(4);
  leader.reject(many);
  assert.equal(leader.deadOffsets, offsetsOf(many));
  leader.reject(leader.lease(1));
  assert.is(leader.group.dead.count, 3, 'the next one restores the limit');
});

test('a queue that refuses sends when full keeps its dead letters', () => {
  const leader = new OneQueueLeader({ deadMax: 3, maxLength: 100 });
  leader.reject(leader.lease(3));
  assert.is(leader.lease(1).length, 0);
});

test.run();
