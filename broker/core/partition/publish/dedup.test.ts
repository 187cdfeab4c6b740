import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OneQueueLeader } from '../test/one-queue-leader.ts';

const outcomesOf = (value: ReturnType<OneQueueLeader['send']>) => {
  assert.is(value.type, 'published');
  return value.type === 'published' ? value.outcomes : [];
};

test('a second message with the same dedup id gets the same response as the first, in its batch and after it', () => {
  const leader = new OneQueueLeader();
  const [first, again, other] = outcomesOf(
    leader.send({ dedupId: 'a' }, { dedupId: 'a' }, { dedupId: 'b' }),
  );
  assert.equal(again, { ...first, duplicate: true });
  assert.not.equal(other, again);
  assert.equal(outcomesOf(leader.send({ dedupId: 'a' }, {})).slice(0, 1), [again]);
  assert.is(leader.group.accepted, 3);
});

test('an id is remembered for the window of its queue, also by the next leader, and when its message is gone', () => {
  const leader = new OneQueueLeader({ dedupWindowMs: 5_000 });
  leader.send({ dedupId: 'a' });
  leader.settle(leader.receive(1), { kind: 'ack' });
  leader.restart();
  leader.pass(4_999);
  leader.send({ dedupId: 'a' });
  assert.is(leader.group.accepted, 1);
  leader.pass(1);
  leader.send({ dedupId: 'a' });
  assert.is(leader.group.accepted, 2);
});

test('dedup ids are ignored when the window is 0', () => {
  const leader = new OneQueueLeader({ dedupWindowMs: 0 });
  leader.send({ dedupId: 'a' }, { dedupId: 'a' });
  leader.send({ dedupId: 'a' });
  assert.is(leader.group.accepted, 3);
});

const key = new Uint8Array(32).fill(9);
const packingFrom =
  (min: number, idsMax = 1_000_000) =>
  (ids: number) =>
    ids < min ? undefined : { key, idsMax };
const ids = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, n) => ({ dedupId: `id-${from + n}` }));
const ruleEntries = (leader: OneQueueLeader) =>
  leader.log.filter(({ dedupRule }) => dedupRule).length;

test('a partition with few ids logs nothing about them, and packs nothing', () => {
  const leader = new OneQueueLeader({ dedupRule: packingFrom(10) });
  leader.send(...ids(0, 9));
  leader.pass(600_000);
  assert.equal([ruleEntries(leader), leader.state.packedIds], [0, undefined]);
});

test('ids from before and after the switch are remembered, also from a checkpoint', () => {
  const leader = new OneQueueLeader({ dedupRule: packingFrom(10) });
  const all = [
    ...ids(0, 2_500),
    ...['\ufeffa', 'a', 'a\0', '😀'.repeat(128)].map((dedupId) => ({ dedupId })),
  ];
  const first = [...outcomesOf(leader.send(...all.slice(0, 10)))];
  leader.checkpoint();
  first.push(...outcomesOf(leader.send(...all.slice(10))));
  assert.equal(
    [ruleEntries(leader), leader.state.dedup.size, leader.group.accepted],
    [1, 0, all.length],
  );
  for (const _ of ['replayed', 'restored']) {
    leader.restart();
    const expected = first.map((outcome) => ({ ...outcome, duplicate: true }));
    assert.equal(outcomesOf(leader.send(...all)), expected);
    leader.checkpoint();
  }
});

test('uncommitted ids count towards the switch, and a switch that was not stored is logged again', () => {
  const leader = new OneQueueLeader({ dedupRule: packingFrom(10) });
  for (const end of [() => leader.refuse(), () => leader.store()]) {
    leader.pass(5_000);
    leader.slowDown();
    for (const from of [0, 10, 20]) {
      leader.send(...ids(from, from + 10));
    }
    end();
  }
  const kinds = leader.log.slice(-31).map(({ dedupRule }) => Boolean(dedupRule));
  assert.equal(
    [kinds.indexOf(true), ruleEntries(leader), leader.state.packedIds?.size],
    [10, 1, 30],
  );
});

test('a partition that already has many ids switches without a send', () => {
  let min = Number.POSITIVE_INFINITY;
  const leader = new OneQueueLeader({ dedupRule: (count) => packingFrom(min)(count) });
  leader.send(...ids(0, 20));
  min = 10;
  leader.pass(1_000);
  assert.is(leader.state.packedIds?.size, 20);
});

test('expired ids free their memory and their checkpoint parts without a send', () => {
  const leader = new OneQueueLeader({ dedupWindowMs: 5_000, dedupRule: packingFrom(1) });
  leader.send(...ids(0, 2_500));
  leader.pass(0);
  leader.checkpoint();
  leader.restart();
  leader.pass(4_999);
  assert.is(leader.state.packedIds?.size, 2_500);
  leader.pass(12_000);
  const { size, memoryBytes, parts } = leader.state.packedIds!;
  assert.equal(
    [size, memoryBytes, parts.size, leader.partition.nextDeadline],
    [0, 0, 0, Number.POSITIVE_INFINITY],
  );
  leader.checkpoint();
  leader.restart();
  leader.send(...ids(0, 1));
  assert.is(leader.group.accepted, 2_501);
});

test('the leader counts the ids that a full partition forgets', () => {
  const leader = new OneQueueLeader({ dedupRule: packingFrom(1, 79) });
  leader.send(...ids(0, 1));
  leader.send(...ids(1, 85), {});
  assert.equal([leader.partition.totals.forgottenIds, leader.state.packedIds?.size], [10, 75]);
});

test.run();
