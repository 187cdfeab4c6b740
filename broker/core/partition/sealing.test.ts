import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ReplyValue } from './input-and-effect-types.ts';
import { OneQueueLeader } from './test/one-queue-leader.ts';

/** Seals the queue. Its definitions have the catalog offsets 1, 2 and so on. */
const seal = (definedAt = 1, group = 1) => ({ type: 'seal', group, definedAt }) as const;

const saidBy = (value: ReplyValue | undefined) =>
  value?.type === 'refused' ? value.refused : value?.type;
const isTaken = (value: ReplyValue | undefined) => value?.type === 'published';
const sealsIn = (leader: OneQueueLeader) =>
  leader.log.flatMap(({ groupSealed }) => groupSealed ?? []);

test('a sealed queue refuses messages, even before the seal is stored', () => {
  const leader = new OneQueueLeader();
  leader.slowDown();
  leader.ask(seal());
  assert.is(leader.response, undefined, 'it waits for the store');
  assert.is(saidBy(leader.send({})), 'partition_unavailable');
  leader.store();
  assert.is(saidBy(leader.responses.at(-2)), 'done');
  assert.is(saidBy(leader.send({})), 'partition_unavailable');
  assert.is(leader.group.accepted, 0);
});

test('a seal that was not stored has no effect', () => {
  const leader = new OneQueueLeader();
  leader.slowDown();
  leader.ask(seal());
  leader.refuse();
  assert.is(saidBy(leader.response), 'storage_full');
  leader.pass(2_000);
  assert.ok(isTaken(leader.send({})));
  assert.is(leader.group.accepted, 1);
});

test('the next leader takes no messages either', () => {
  const leader = new OneQueueLeader();
  leader.ask(seal());
  leader.failOver();
  assert.is(saidBy(leader.send({})), 'partition_unavailable');
  assert.is(saidBy(leader.ask(seal())), 'done', 'and the queue is still empty');
});

test('a queue that holds anything is not sealed: ready, leased, dead, or on its way to the store', () => {
  const leader = new OneQueueLeader();
  const [grant] = leader.lease(1);
  assert.is(saidBy(leader.ask(seal())), 'queue_not_empty');
  leader.reject([grant!]);
  assert.is(saidBy(leader.ask(seal())), 'queue_not_empty');
  leader.ask({ type: 'purge', group: 1, scope: 'all', by: 'u' });
  leader.slowDown();
  leader.send({});
  assert.is(saidBy(leader.ask(seal())), 'queue_not_empty');
  leader.store();
  leader.ask({ type: 'purge', group: 1, scope: 'all', by: 'u' });
  assert.is(saidBy(leader.ask(seal())), 'done');
});

test('concurrent deletions share one seal', () => {
  const leader = new OneQueueLeader();
  leader.slowDown();
  leader.ask(seal());
  leader.ask(seal());
  leader.store();
  assert.equal(leader.responses.slice(-2).map(saidBy), ['done', 'done']);
  assert.is(saidBy(leader.ask(seal())), 'done');
  assert.is(sealsIn(leader).length, 1);
});

test('a newer definition ends the seal, and a seal for the older one is refused', () => {
  const leader = new OneQueueLeader();
  leader.ask(seal());
  leader.define({});
  assert.ok(isTaken(leader.send({})));
  leader.ask({ type: 'purge', group: 1, scope: 'all', by: 'u' });
  assert.is(saidBy(leader.ask(seal(1))), 'partition_unavailable');
  assert.ok(isTaken(leader.send({})));
});

test('a seal for a definition that is still to come is not ended by it', () => {
  const leader = new OneQueueLeader();
  leader.ask(seal(1));
  assert.is(saidBy(leader.ask(seal(2))), 'done');
  assert.is(saidBy(leader.ask(seal(1))), 'done', 'this removal is void in any case');
  leader.define({});
  assert.is(saidBy(leader.send({})), 'partition_unavailable');
  leader.define({});
  assert.ok(isTaken(leader.send({})));
});

test('a queue that is not here, or not any more, cannot be sealed', () => {
  const leader = new OneQueueLeader();
  assert.is(saidBy(leader.ask(seal(9, 9))), 'partition_unavailable', 'it is still to come');
  leader.ask({
    type: 'applyDefinitions',
    changes: [{ type: 'remove', group: 1, catalogOffset: 2, by: 'u' }],
    upTo: 2,
  });
  assert.is(saidBy(leader.ask(seal())), 'queue_not_found');
});

test.run();
