import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { emptyLog } from '../../log/partition-log.ts';
import type { PeerMessage } from './peer-message.ts';
import { replicaSettings } from './replica-settings.ts';
import { ackFrom, batch, followingRig, helloIn, of, ReplicaRig, sent } from './test/replica-rig.ts';

test('a follower acknowledges and commits only entries that are on its disk', () => {
  const rig = followingRig(2);
  const append = {
    leaderEpoch: 1,
    base: 2,
    previousEpoch: 1,
    batches: [batch(2)],
    highWatermark: 3,
  };
  const effects = rig.receive('a', { type: 'append', append });
  assert.equal(
    effects.map(({ type }) => type),
    ['write'],
  );
  const written = rig.disk();
  assert.equal(of(written, 'commit'), [{ type: 'commit', highWatermark: 3 }]);
  assert.equal(of(written, 'send')[0]!.message, ackFrom('b', 3));
});

test('a follower refuses entries that do not continue its log, and says hello again', () => {
  for (const append of [
    { leaderEpoch: 1, base: 3, previousEpoch: 1, batches: [batch(3)], highWatermark: 0 },
    { leaderEpoch: 1, base: 2, previousEpoch: 0, batches: [batch(2)], highWatermark: 0 },
  ]) {
    const effects = followingRig(2).receive('a', { type: 'append', append });
    assert.equal(of(effects, 'write'), []);
    assert.equal(sent(effects), [['a', 'hello']]);
  }
});

test('a follower truncates entries that the leader lacks, and acknowledges only after the disk has done so', () => {
  const stored = {
    ...emptyLog,
    end: 5,
    highWatermark: 2,
    leaderEpoch: 1,
    starts: [{ leaderEpoch: 1, startOffset: 0 }],
  };
  const rig = new ReplicaRig('b', stored);
  const { attempt } = helloIn(rig.read({ leader: 'c', leaderEpoch: 2 }));
  rig.disk();
  const effects = rig.receive('c', { type: 'matched', attempt, leaderEpoch: 2, end: 3 });
  assert.equal(of(effects, 'write')[0]!.write, { type: 'truncate', end: 3 });
  assert.equal(sent(effects), []);
  assert.equal(of(rig.disk(), 'send')[0]!.message, ackFrom('b', 3, 2));
});

test('a follower stops rather than truncate committed entries', () => {
  const stored = {
    ...emptyLog,
    end: 5,
    highWatermark: 4,
    leaderEpoch: 1,
    starts: [{ leaderEpoch: 1, startOffset: 0 }],
  };
  const rig = new ReplicaRig('b', stored);
  const { attempt } = helloIn(rig.read({ leader: 'c', leaderEpoch: 2 }));
  const effects = rig.receive('c', { type: 'matched', attempt, leaderEpoch: 2, end: 3 });
  assert.equal(
    effects.map(({ type }) => type),
    ['diverged'],
  );
});

/**
 * Restarts a follower with 5 entries, of which its last process knew 4 to be committed, and
 * responds to its hello.
 */
function afterRestart(
  response: { type: 'matched'; end: number } | { type: 'tooFarBehind'; differsFrom: number },
) {
  const rig = new ReplicaRig('b', {
    ...emptyLog,
    end: 5,
    leaderEpoch: 1,
    starts: [{ leaderEpoch: 1, startOffset: 0 }],
  });
  rig.machine.log.committedBefore = 4;
  const { attempt } = helloIn(rig.read({ leader: 'c', leaderEpoch: 2 }));
  rig.disk();
  const fields = { attempt, leaderEpoch: 2, partitionBytes: 0 };
  return rig.receive('c', { ...response, ...fields });
}

const refusedCut = [
  { type: 'diverged', leader: 'c', from: 3, entries: 1 },
  { type: 'commit', highWatermark: 4 },
];

test('a restarted follower keeps the entries that its last process knew to be committed', () => {
  assert.equal(afterRestart({ type: 'matched', end: 3 }), refusedCut);
  assert.equal(afterRestart({ type: 'matched', end: 4 }), [
    { type: 'write', write: { type: 'truncate', end: 4 } },
  ]);
});

test('a follower refuses a snapshot only if the leader differs from its committed entries', () => {
  assert.equal(afterRestart({ type: 'tooFarBehind', differsFrom: 4 }), refusedCut);
  for (const differsFrom of [0, 5]) {
    assert.equal(afterRestart({ type: 'tooFarBehind', differsFrom }), [
      { type: 'install', from: 'c' },
    ]);
  }
});

test('a diverged follower takes no entries, and resumes under a leader that has its own', () => {
  const rig = followingRig(4);
  const respond = (from: string, leaderEpoch: number, end: number) => {
    const { attempt, committed } = helloIn(rig.read({ leader: from, leaderEpoch }));
    assert.is(committed, 4);
    rig.disk();
    return rig.receive(from, { type: 'matched', attempt, leaderEpoch, end });
  };

  respond('c', 2, 3);
  const append = { leaderEpoch: 2, base: 3, previousEpoch: 1, highWatermark: 0 };
  assert.equal(
    rig.receive('c', { type: 'append', append: { ...append, batches: [batch(3, 2)] } }),
    [],
  );
  assert.ok(rig.machine.hasDiverged);

  assert.equal(sent(respond('a', 3, 4)), [['a', 'acked']]);
  assert.not.ok(rig.machine.hasDiverged);
});

test('a follower with uncommitted entries soon notices that its leader sends nothing', () => {
  const { restingMs, suspectMs } = replicaSettings;
  const append = {
    leaderEpoch: 1,
    base: 1,
    previousEpoch: 1,
    batches: [batch(1)],
    highWatermark: 1,
  };
  const busy = followingRig(1);
  busy.receive('a', { type: 'append', append });
  busy.disk();
  assert.equal(sent(busy.pass(suspectMs)), []);
  assert.equal(sent(busy.pass(1)), [['a', 'hello']]);
  const resting = followingRig(1);
  assert.equal(sent(resting.pass(restingMs + suspectMs)), []);
  assert.equal(sent(resting.pass(1)), [['a', 'hello']]);
});

test('a follower does not repeat its hello while earlier entries delay the response', () => {
  const rig = followingRig(1);
  const { attempt } = helloIn(rig.pass(replicaSettings.restingMs + replicaSettings.suspectMs + 50));
  const late = (from: number): PeerMessage => {
    const append = {
      leaderEpoch: 1,
      base: from,
      previousEpoch: 1,
      batches: [batch(from)],
      highWatermark: 1,
    };
    return { type: 'append', append };
  };
  for (let offset = 1; offset < 8; offset++) {
    assert.equal(rig.receive('a', late(offset)), []);
    assert.equal(sent(rig.pass(400)), []);
  }
  rig.receive('a', { type: 'matched', attempt, leaderEpoch: 1, end: 1 });
  assert.is(of(rig.receive('a', late(1)), 'write').length, 1, 'it goes on');
});

test.run();
