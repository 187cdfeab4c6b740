import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ReplyValue } from '../input-and-effect-types.ts';
import { OneQueueLeader, offsetsOf } from '../test/one-queue-leader.ts';

const job = { dedupId: 'a', user: 'ann' } as const;

/** The offset of a stored message, `duplicate`, or the code of a refusal. */
function outcomeOf(reply: ReplyValue | undefined): number | string {
  const outcome = reply?.type === 'published' ? reply.outcomes[0]! : { refused: 'no answer' };
  if ('refused' in outcome) {
    return outcome.refused;
  }
  return outcome.duplicate ? 'duplicate' : outcome.offset;
}

/**
 * Cancels the job as a user without permission to delete. Returns the offsets of the dropped jobs.
 */
function cancelAs(leader: OneQueueLeader, by: string) {
  const reply = leader.ask({ type: 'cancel', group: 1, dedupId: 'a', by, ownFrom: 0 });
  return reply.type === 'cancelled' ? reply.jobs.map(({ offset }) => offset) : reply.type;
}

function withDeadJob(options: ConstructorParameters<typeof OneQueueLeader>[0] = {}) {
  const leader = new OneQueueLeader({ dedupUntil: 'end', ...options });
  const dead = outcomeOf(leader.send(job)) as number;
  leader.reject(leader.receive(1));
  return { leader, dead };
}

const repairs: Record<string, (leader: OneQueueLeader, dead: number) => number | string> = {
  redriven: (leader, dead) => {
    leader.redrive();
    return dead;
  },
  corrected: (leader, dead) => outcomeOf(leader.correct(dead)),
};

for (const [how, repair] of Object.entries(repairs)) {
  test(`a ${how} job holds its id after a restart, and only its sender may cancel it`, () => {
    const { leader, dead } = withDeadJob();
    const offset = repair(leader, dead);
    leader.checkpoint();
    leader.restart();
    assert.is(outcomeOf(leader.send(job)), 'duplicate');
    assert.equal([cancelAs(leader, 'operator'), cancelAs(leader, 'ann')], ['refused', [offset]]);
    assert.is(leader.group.live + leader.group.dead.count, 0);
  });

  test(`a ${how} job runs without its id if an uncommitted send has taken that`, () => {
    const { leader, dead } = withDeadJob();
    leader.slowDown();
    leader.send(job);
    const send = leader.responses.length - 1;
    repair(leader, dead);
    leader.store();
    assert.equal(
      [cancelAs(leader, 'ann'), leader.group.live],
      [[outcomeOf(leader.responses[send])], 1],
    );
  });

  test(`a send is a duplicate of a ${how} job whose entry is uncommitted, and is stored if that entry is lost`, () => {
    for (const isLost of [false, true]) {
      const { leader, dead } = withDeadJob();
      leader.slowDown();
      repair(leader, dead);
      leader.send(job);
      if (isLost) {
        leader.refuse();
      } else {
        leader.store();
      }
      assert.is(outcomeOf(leader.response), isLost ? 'storage_full' : 'duplicate');
      leader.pass(1_100);
      assert.is(outcomeOf(leader.send(job)) === 'duplicate', !isLost);
    }
  });
}

test('of several dead letters with one id, the newest gets it, and the response counts the others', () => {
  const { leader } = withDeadJob();
  const newest = outcomeOf(leader.send(job));
  leader.reject(leader.receive(1));
  assert.equal(leader.redrive(), { type: 'done', count: 2, withoutId: 1 });
  assert.equal(cancelAs(leader, 'ann'), [newest]);
});

test('a redrive that was stored below feature level 8 gives no id back', () => {
  const { leader, dead } = withDeadJob();
  leader.restartAfter({ redriven: { group: 1, offsets: [dead] } });
  assert.is(leader.group.live, 1);
  assert.equal(cancelAs(leader, 'ann'), []);
});

test('a redrive that reads its ids gets a response when the leader steps down', () => {
  const { leader } = withDeadJob();
  leader.slowReads();
  leader.redrive();
  leader.failOver();
  assert.equal(leader.response, { type: 'refused', refused: 'partition_unavailable' });
});

test('a correction in a full queue drops no other message, and is refused if it needs more space', () => {
  const leader = new OneQueueLeader({ maxLength: 3, maxBytes: 30, dropOldest: true });
  leader.reject(leader.lease(1));
  const [first, second, third] = [1, 2, 3].map(() => outcomeOf(leader.send({})) as number);
  assert.equal(
    [
      outcomeOf(leader.correct(leader.deadOffsets[0]!)),
      outcomeOf(leader.correct(third!, { size: 11 })),
    ],
    ['queue_full', 'queue_full'],
  );
  const corrected = outcomeOf(leader.correct(third!));
  assert.equal(
    [offsetsOf(leader.receive(9)), leader.group.dead.count],
    [[first, second, corrected], 1],
  );
});

test('a message is corrected once, and not while it is leased', () => {
  const leader = new OneQueueLeader();
  const [leased] = offsetsOf(leader.lease(1));
  const waiting = outcomeOf(leader.send({})) as number;
  leader.slowDown();
  leader.correct(waiting);
  leader.correct(waiting);
  leader.store();
  assert.equal(
    [outcomeOf(leader.response), outcomeOf(leader.correct(leased!)), leader.group.live],
    ['message_gone', 'message_gone', 2],
  );
});

test("a corrected message keeps the age of its original, and still follows the queue's time to live", () => {
  for (const [ttlMs, live] of [
    [6_000, 0],
    [0, 1],
  ] as const) {
    const leader = new OneQueueLeader({ ttlMs: 6_000 });
    const original = outcomeOf(leader.send({})) as number;
    leader.pass(4_000);
    leader.correct(original);
    leader.define({ ttlMs });
    leader.pass(3_100);
    assert.is(leader.group.live, live);
  }
});

test('a take-back reports that a job was dropped for its replacement, or has expired', () => {
  const next = { dropped: { ...job, replace: 'own' }, expired: {} } as const;
  for (const [state, message] of Object.entries(next)) {
    const leader = new OneQueueLeader({ dedupUntil: 'end', retryDelayMs: 500, leaseMs: 60_000 });
    leader.send({ ...job, ttlMs: state === 'expired' ? 1_000 : 60_000 });
    const [offset] = offsetsOf(leader.receive(1));
    leader.send(message);
    leader.pass(2_000);
    const reply = leader.ask({ type: 'takeBack', group: 1, offset: offset!, attempt: 1, by: 'o' });
    assert.equal(
      [reply.type === 'takenBack' && reply.state, leader.group.stateOf(offset!)],
      [state, state],
    );
  }
});

test('a take-back reports that a queue over its limit has dropped the message', () => {
  const leader = new OneQueueLeader();
  const [offset] = offsetsOf(leader.lease(2));
  leader.define({ maxLength: 1, dropOldest: true });
  const reply = leader.ask({ type: 'takeBack', group: 1, offset: offset!, attempt: 1, by: 'o' });
  assert.equal(
    [reply.type === 'takenBack' && reply.state, leader.group.stateOf(offset!)],
    ['dropped', 'dropped'],
  );
});

test.run();
