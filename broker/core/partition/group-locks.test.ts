import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { GroupDispatcher } from '../dispatch/group-dispatcher.ts';
import { CommitWaiters } from './commit-waiters.ts';
import { GroupLocks, type WaitingRequest } from './group-locks.ts';
import { OneQueueLeader } from './test/one-queue-leader.ts';

function createLocks() {
  const { group, state } = new OneQueueLeader();
  const dispatcher = new GroupDispatcher(group, state);
  const pending = new CommitWaiters(() => {});
  const unlocked: number[] = [];
  const locks = new GroupLocks(pending, (one) => unlocked.push(one.group.id));
  return { group, dispatcher, pending, locks, unlocked };
}

test('a group is locked until its entry commits or rolls back, and is then woken', () => {
  const { group, dispatcher, pending, locks, unlocked } = createLocks();

  locks.lockUntil(5, dispatcher);
  pending.commit(5);
  assert.equal([locks.isLocked(group.id), locks.isLocked(group.id + 1)], [true, false]);
  pending.commit(6);
  assert.not(locks.isLocked(group.id));

  locks.lockUntil(6, dispatcher);
  pending.abort(6, 'storage_full');
  assert.not(locks.isLocked(group.id));
  assert.equal(unlocked, [group.id, group.id]);
});

test('a group with two holds stays locked until the last one ends', () => {
  const { group, dispatcher, pending, locks, unlocked } = createLocks();
  locks.lockUntil(5, dispatcher);
  const endRead = locks.lock(dispatcher);

  pending.commit(6);
  assert.equal([locks.isLocked(group.id), unlocked], [true, []]);

  endRead();
  assert.equal([locks.isLocked(group.id), unlocked], [false, [group.id]]);
});

test('only the messages that a present hold names are being removed', () => {
  const { dispatcher, pending, locks } = createLocks();
  const removed = () => [1, 2, 3, 4].filter((offset) => locks.isBeingRemoved(dispatcher, offset));

  locks.lockUntil(5, dispatcher, { dropsBelow: 3 });
  assert.equal(removed(), [1, 2]);

  pending.commit(6);
  locks.lockUntil(6, dispatcher, { deletes: 4 });
  assert.equal(removed(), [4]);
});

test('each state of a group stops the work that the table names', () => {
  const resultsAfter = (change: (parts: ReturnType<typeof createLocks>) => void) => {
    const parts = createLocks();
    const { locks, group } = parts;
    change(parts);
    const stops = {
      locked: locks.isLocked(group.id),
      frozen: locks.isFrozen(group.id),
      noLease: !locks.mayLease(group.id),
      shifting: locks.isShifting(group),
      noSweep: !locks.maySweep(group),
    };
    return Object.entries(stops)
      .flatMap(([name, isStopped]) => (isStopped ? [name] : []))
      .join(' ');
  };
  const all = 'locked frozen noLease shifting noSweep';

  assert.is(
    resultsAfter(() => {}),
    '',
  );
  assert.is(
    resultsAfter(({ locks, dispatcher }) => locks.lockUntil(5, dispatcher)),
    all,
  );
  assert.is(
    resultsAfter(({ locks, group, dispatcher }) => locks.removeAt(5, group.id, dispatcher)),
    all,
  );
  assert.is(
    resultsAfter(({ locks }) => locks.beginHandOver()),
    'frozen noLease noSweep',
  );
  assert.is(
    resultsAfter(({ locks, group }) => locks.beginGrace([group.id])),
    'noLease',
  );
  assert.is(
    resultsAfter(({ group }) => {
      group.seek = { from: 0, time: 0, next: 0, until: 9, widenedAt: 0 };
    }),
    'shifting noSweep',
  );
});

test('waiting requests are handed out once, line by line and in their order', () => {
  const { locks } = createLocks();
  const types = ['purge', 'publish', 'cancel', 'applyDefinitions'];
  for (const [id, type] of types.entries()) {
    locks.defer({ type, id, group: 7, dedupId: 'job' } as WaitingRequest);
  }
  const idsOf = (requests: WaitingRequest[]) => requests.map(({ id }) => id);

  assert.equal([locks.isCancelWaiting(7, 'job'), locks.isCancelWaiting(8, 'job')], [true, false]);
  assert.equal(idsOf(locks.takeWaiting('operations')), [0, 2]);
  assert.equal(idsOf(locks.takeAllWaiting()), [3, 1]);
  assert.equal(locks.takeAllWaiting(), []);
});

test.run();
