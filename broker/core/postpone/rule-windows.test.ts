import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { OneQueueLeader } from '../partition/test/one-queue-leader.ts';
import {
  drain,
  flood,
  hour,
  minute,
  postpone,
  queueWith,
  runWorkers,
  storeOldRule,
  times,
} from '../partition/test/postpone-rig.ts';

const change = { node: 'n1', id: 'change' };

const plannedChanges: Record<string, (leader: OneQueueLeader) => void> = {
  'a clean restart'(leader) {
    leader.ask({ type: 'handOver', stop: 'single' });
    leader.checkpoint();
    leader.restart();
  },
  'a planned leader change'(leader) {
    leader.ask({ type: 'handOver', change });
    leader.failOver();
  },
};

function withRule(): OneQueueLeader {
  const leader = queueWith();
  leader.send(...times(200, flood));
  postpone(leader, { rate: '60/h', forMs: 9 * hour });
  return leader;
}

function afterUpgrade(): OneQueueLeader {
  const leader = queueWith();
  leader.send(...times(200, flood));
  storeOldRule(leader, 10, { rate: '60/h', forMs: 9 * hour });
  return leader;
}

function countAfter(leader: OneQueueLeader, ms: number): number {
  leader.pass(ms);
  return drain(leader).length;
}

for (const [name, changeLeader] of Object.entries(plannedChanges)) {
  test(`the window of a rule survives ${name}, whether it is empty, in use or full`, () => {
    const leader = withRule();
    changeLeader(leader);
    assert.is(drain(leader, 20).length, 20);

    leader.pass(10 * minute);
    changeLeader(leader);
    assert.is(drain(leader).length, 40);

    changeLeader(leader);
    const counts = [49, 2, 10].map((minutes) => countAfter(leader, minutes * minute));
    assert.equal(counts, [0, 20, 40]);
  });

  test(`a replaced rule keeps its own window through ${name}`, () => {
    const leader = withRule();
    drain(leader, 55);
    leader.send(...times(20, { user: 'second' }));
    postpone(leader, { search: 'sender:second', rate: '10/h' });

    changeLeader(leader);
    const senders = Object.groupBy(drain(leader), ({ message }) => message.publishedBy!);
    assert.equal([senders.flood?.length, senders.second?.length], [5, 10]);
  });

  test(`an even rate continues through ${name}`, () => {
    const leader = afterUpgrade();
    assert.is(countAfter(leader, 2.5 * minute), 3);

    changeLeader(leader);
    assert.equal([countAfter(leader, 0), countAfter(leader, minute)], [0, 1]);
  });
}

test('after an upgrade, a stored rule gives waiting workers the whole rate at an even pace', () => {
  const leader = afterUpgrade();

  const begun = runWorkers(leader, { slots: 5, forMs: 4.5 * minute });
  assert.equal(
    begun.map(({ at }) => Math.round(at / 1_000)),
    [0, 60, 120, 180, 240],
  );
});

test('after an upgrade, a stored rule allows no burst', () => {
  assert.is(drain(afterUpgrade()).length, 1);
});

test('one period after an upgrade, a stored rule has its whole rate', () => {
  const leader = afterUpgrade();
  assert.is(countAfter(leader, 2 * hour), 60);
});

test('a crash resets the window of a new rule, like that of a queue', () => {
  const leader = withRule();
  drain(leader);
  leader.checkpoint();
  leader.restart();
  assert.is(drain(leader).length, 60);
});

test('a clock that is set does not change an even pace', () => {
  const leader = afterUpgrade();
  drain(leader);

  leader.setClock(hour);
  assert.equal([countAfter(leader, 0), countAfter(leader, minute)], [0, 1]);
});

test('a rule that is set after the upgrade starts with its whole rate', () => {
  const leader = afterUpgrade();
  postpone(leader, { rate: '60/h' });
  assert.is(drain(leader).length, 60);
});

test.run();
