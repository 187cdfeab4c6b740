import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OneQueueLeader } from '../test/one-queue-leader.ts';

const day = 86_400_000;

/** The ways in which a message gets times of its own in a queue with a time to live of 6 s. */
const beginnings: Record<string, (leader: OneQueueLeader) => void> = {
  'with a longer time of its own': (leader) => leader.send({ ttlMs: day }),
  'that was redriven': (leader) => {
    const grants = leader.lease(1);
    leader.reject(grants);
    leader.pass(60_000);
    leader.redrive();
  },
};

/** Restarts from a checkpoint, which also compares it with a replay of the whole log. */
function restart(leader: OneQueueLeader): void {
  leader.checkpoint();
  leader.restart();
}

for (const [kind, begin] of Object.entries(beginnings)) {
  test(`a message ${kind} follows a raised and a lowered time to live of its queue`, () => {
    const leader = new OneQueueLeader({ ttlMs: 6_000 });
    begin(leader);
    restart(leader);
    leader.define({ ttlMs: 0 });
    leader.pass(20_000);
    leader.define({ ttlMs: 25_000 });
    leader.pass(4_900);
    assert.is(leader.group.live, 1);
    leader.pass(1_200);
    assert.is(leader.group.expired, 1);
  });
}

/** The beginnings of messages from below feature level 8, whose entries store a final deadline. */
const oldBeginnings: typeof beginnings = {
  'with a longer time of its own': (leader) => {
    const message = { stream: 1, payload: new Uint8Array(10), expiresAt: leader.now + 6_000 };
    leader.restartAfter({ message });
  },
  'that was redriven': (leader) => {
    leader.reject(leader.lease(1));
    leader.pass(60_000);
    const redriven = { group: 1, offsets: leader.deadOffsets, expiresAt: leader.now + 6_000 };
    leader.restartAfter({ redriven });
  },
};

for (const [kind, begin] of Object.entries(oldBeginnings)) {
  test(`a message ${kind} below feature level 8 keeps its deadline after the upgrade`, () => {
    for (const ttlMs of [0, 1_000]) {
      const leader = new OneQueueLeader({ ttlMs: 6_000 });
      begin(leader);
      leader.define({ ttlMs });
      restart(leader);
      leader.pass(5_900);
      assert.is(leader.group.live, 1);
      leader.pass(1_200);
      assert.is(leader.group.expired, 1);
    }
  });
}

test("a message's own time ends it although the queue's is raised", () => {
  const leader = new OneQueueLeader({ ttlMs: 6_000 });
  leader.send({ ttlMs: 10_000 });
  leader.define({ ttlMs: day });
  leader.pass(9_900);
  assert.is(leader.group.live, 1);
  leader.pass(1_200);
  assert.is(leader.group.expired, 1);
});

test('dead letters expire in the order of their deaths, not of their sends, also after a restart', () => {
  const leader = new OneQueueLeader({ deadTtlMs: 10_000, leaseMs: 60_000 });
  const [first, second] = leader.lease(2);
  leader.reject([second!]);
  leader.pass(5_000);
  leader.reject([first!]);
  restart(leader);
  leader.pass(4_900);
  assert.is(leader.group.dead.count, 2);
  leader.pass(200);
  assert.equal(leader.deadOffsets, [first!.lease.offset]);
  leader.pass(5_000);
  assert.equal([leader.group.dead.count, leader.group.expired], [0, 2]);
});

test('the time of a dead letter begins anew with each death', () => {
  const leader = new OneQueueLeader({ deadTtlMs: 10_000 });
  leader.reject(leader.lease(1));
  leader.pass(8_000);
  leader.redrive();
  leader.reject(leader.receive(1));
  leader.pass(9_900);
  assert.is(leader.group.dead.count, 1);
  leader.pass(1_200);
  assert.is(leader.group.dead.count, 0);
});

test('dead letters stay without deadTtlMs and while they move, and then go in batches', () => {
  const leader = new OneQueueLeader({ deadMax: 100, sliceMax: 7 });
  for (let i = 0; i < 10; i++) {
    leader.reject(leader.lease(5));
  }
  leader.pass(400 * day);
  leader.define({ deadTtlMs: 1_000, deadTo: 'other' });
  leader.pass(day);
  assert.is(leader.group.dead.count, 50);
  leader.define({ deadTtlMs: 1_000 });
  leader.pass(10);
  assert.equal([leader.group.dead.count, leader.group.expired], [0, 50]);
});

test('a dead letter stays if it is redriven, or its time is raised, while the leader reads when it died', () => {
  const rescues = [
    (leader: OneQueueLeader) => leader.redrive(),
    (leader: OneQueueLeader) => leader.define({ deadTtlMs: day }),
  ];
  for (const rescue of rescues) {
    const leader = new OneQueueLeader({ deadTtlMs: 1_000 });
    leader.reject(leader.lease(1));
    leader.pass(500);
    leader.slowReads();
    leader.pass(600);
    assert.is(leader.reads.length, 1);
    rescue(leader);
    leader.read();
    leader.pass(5_000);
    assert.is(leader.group.expired, 0);
  }
});

test.run();
