import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { OneQueueLeader, offsetsOf } from '../test/one-queue-leader.ts';

const uniqueQueue = () => new OneQueueLeader({ dedupUntil: 'end', leaseMs: 600_000 });

/** Sends a job that waits for 10 s, and for 25 s at most. Returns its offset. */
function debounce(leader: OneQueueLeader, dedupId = 'a'): number {
  const response = leader.send({
    dedupId,
    replace: 'own',
    dueAt: leader.now + 10_000,
    maxDelayMs: 25_000,
  });
  return Object(response).outcomes[0].offset;
}

/** Sends the job once a second, and acks it when it is due. Returns the seconds at which it ran. */
function runsDuring(
  leader: OneQueueLeader,
  seconds: number,
  mishap = (_second: number) => {},
): number[] {
  const runs: number[] = [];
  for (let second = 1; second <= seconds; second++) {
    const newest = debounce(leader);
    mishap(second);
    leader.pass(1_000);
    const grants = leader.receive(9);
    if (grants.length === 0) {
      continue;
    }
    assert.equal(offsetsOf(grants), [newest]);
    leader.settle(grants, { kind: 'ack' });
    runs.push(second);
  }
  return runs;
}

test('under steady sends, the newest job runs after each longest wait', () => {
  assert.equal(runsDuring(uniqueQueue(), 60), [25, 50]);
});

test('a job without further sends runs after its own delay, or after the longest wait if that is shorter', () => {
  const leader = uniqueQueue();
  debounce(leader);
  leader.send({ dedupId: 'b', replace: 'own', dueAt: leader.now + 60_000, maxDelayMs: 20_000 });
  assert.equal(
    Array.from(leader.group.scheduled, ({ at }) => at - leader.now),
    [10_000, 20_000],
  );
});

test('after a change of leader, the job runs early and not late', () => {
  const leader = uniqueQueue();
  assert.equal(
    runsDuring(leader, 40, (second) => second === 5 && leader.failOver()),
    [14, 39],
  );
});

test('an overdue job keeps its position while no worker is free, and the newest send follows it', () => {
  const leader = uniqueQueue();
  const sent: number[] = [];
  for (let second = 0; second < 60; second++) {
    sent.push(debounce(leader));
    leader.pass(1_000);
  }
  const first = leader.receive(9);
  assert.equal(offsetsOf(first), [sent[24]]);
  leader.settle(first, { kind: 'ack' });
  leader.pass(100);
  assert.equal(offsetsOf(leader.receive(9)), [sent.at(-1)]);
});

test('overdue jobs keep their positions when several ids are debounced in one batch', () => {
  const leader = uniqueQueue();
  for (let second = 0; second < 60; second++) {
    const times = { dueAt: leader.now + 10_000, maxDelayMs: 25_000 };
    leader.send(...['a', 'b'].map((dedupId) => ({ dedupId, replace: 'own' as const, ...times })));
    leader.pass(1_000);
  }
  const [a, b] = offsetsOf(leader.receive(9));
  assert.is(b, a! + 1);
});

test('an overdue job that a worker releases keeps its first attempt', () => {
  const leader = uniqueQueue();
  const overdue = debounce(leader);
  leader.pass(26_000);
  debounce(leader);
  leader.settle(leader.receive(1), { kind: 'release' });
  assert.equal(offsetsOf(leader.receive(9)), [overdue]);
});

test('an overdue job keeps its first attempt while its replacement is overdue too', () => {
  const leader = uniqueQueue();
  const overdue = debounce(leader);
  leader.pass(26_000);
  debounce(leader);
  leader.pass(26_000);
  debounce(leader, 'b');
  leader.settle(leader.receive(1), { kind: 'release' });
  assert.equal(offsetsOf(leader.receive(9)), [overdue]);
});

test('a job that waits for a retry is replaced, and its replacement begins a new wait', () => {
  const leader = uniqueQueue();
  debounce(leader);
  leader.pass(26_000);
  leader.settle(leader.receive(1), { kind: 'nack', delayMs: 0, error: '' });
  assert.equal(runsDuring(leader, 30), [25]);
});

test('a job whose longest wait was forgotten for lack of memory keeps its due time', () => {
  const { longestWaitsMax } = limits;
  Object.assign(limits, { longestWaitsMax: 1 });
  try {
    const leader = uniqueQueue();
    const dueAt = leader.now + 10_000;
    debounce(leader);
    debounce(leader, 'b');
    leader.pass(1_000);
    assert.is(leader.group.scheduled.get(debounce(leader))?.at, dueAt);
  } finally {
    Object.assign(limits, { longestWaitsMax });
  }
});

test.run();
