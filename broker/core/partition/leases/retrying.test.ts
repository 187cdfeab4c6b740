import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { GroupState } from '../../../../proto/log/protobuf-types.ts';
import { decodeGroupState, encodeGroupState } from '../../groups/checkpoint/group-state-codec.ts';
import { PrunableEntries } from '../../log/prunable-entries.ts';
import { OneQueueLeader, offsetsOf } from '../test/one-queue-leader.ts';

const nack = { kind: 'nack', delayMs: 60_000, error: 'down' } as const;
const retry = (leader: OneQueueLeader, delayed = false, offsets?: number[]) =>
  leader.ask({ type: 'retry', group: 1, offsets, delayed, by: 'ann' });
const slicesOf = ({ log }: OneQueueLeader) => log.flatMap(({ due }) => due?.offsets?.length ?? []);

test('a retry takes failed messages in slices, keeps their attempts, and leaves delayed ones', () => {
  const leader = new OneQueueLeader({ sliceMax: 3 });
  leader.settle(leader.lease(6), nack);
  leader.settle(leader.lease(1), { ...nack, temporary: true });
  leader.send({ dueAt: leader.now + 60_000 });
  leader.failOver();
  assert.equal([leader.group.retrying.count, leader.group.scheduled.count], [7, 8]);
  assert.equal(retry(leader), { type: 'done', count: 7 });
  assert.equal(slicesOf(leader), [3, 3, 1]);
  assert.equal([leader.group.retrying.count, leader.group.scheduled.count], [0, 1]);
  assert.equal(
    leader.receive(10).map(({ lease }) => lease.attempt),
    [2, 2, 2, 2, 2, 2, 1],
  );
  assert.equal(retry(leader), { type: 'done', count: 0 });
});

test('delayed messages of a key keep the order of their due times across slices', () => {
  const leader = new OneQueueLeader({ sliceMax: 2, ordered: 'key' });
  const delays = [2 ** 32 + 5, 9_000, 7_000, 2 ** 32 - 5, 8_000];
  leader.send(...delays.map((delay, size) => ({ key: 'a', size, dueAt: leader.now + delay })));
  assert.equal(retry(leader, true), { type: 'done', count: 5 });
  const sizes = delays.map(() => {
    const grants = leader.receive(5);
    leader.settle(grants, { kind: 'ack' });
    return grants.map(({ message }) => message.payload?.length).join();
  });
  assert.equal(sizes, ['2', '4', '1', '3', '0']);
});

test('a retry skips a message that is becoming due, and waits for a purge', () => {
  const leader = new OneQueueLeader();
  leader.settle(leader.lease(1), { ...nack, delayMs: 100 });
  leader.settle(leader.lease(1), nack);
  leader.slowDown();
  leader.pass(100);
  retry(leader);
  leader.store();
  assert.equal(slicesOf(leader), [1, 1]);
  leader.settle(leader.receive(2), nack);
  leader.slowDown();
  leader.ask({ type: 'purge', group: 1, scope: 'all', by: 'ann' });
  retry(leader);
  leader.store();
  assert.equal([leader.response, leader.group.retrying.count], [{ type: 'done', count: 0 }, 0]);
});

test('after a retry that was not stored, the messages are due at their old time', () => {
  const leader = new OneQueueLeader();
  const grants = leader.lease(2);
  leader.settle(grants, nack);
  leader.slowDown();
  retry(leader, false, offsetsOf(grants));
  leader.refuse();
  assert.is(leader.group.retrying.count, 2);
  leader.pass(60_000);
  assert.equal([leader.group.retrying.count, leader.group.returned.count], [0, 2]);
});

test('a checkpoint keeps the retrying messages, and that of an older release has the same hash', () => {
  const leader = new OneQueueLeader();
  leader.settle(leader.lease(2), nack);
  leader.settle(leader.lease(1), { ...nack, temporary: true });
  leader.send({ dueAt: leader.now + 60_000 });
  const load = (bytes: Uint8Array) => decodeGroupState(bytes, () => new PrunableEntries()).group;
  const bytes = encodeGroupState(leader.group, 0);
  assert.equal([...load(bytes).retrying], [...leader.group.retrying]);
  const old = load(GroupState.encode({ ...GroupState.decode(bytes), retrying: null }).finish());
  assert.is(old.retrying.count, 2);
  assert.equal(encodeGroupState(old, 0, true), encodeGroupState(leader.group, 0, true));
});

test.run();
