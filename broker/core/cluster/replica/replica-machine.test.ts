import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { emptyLog } from '../../log/partition-log.ts';
import type { PeerMessage } from './peer-message.ts';
import {
  ackFrom,
  batch,
  followingRig,
  helloFrom,
  helloIn,
  leadingRig,
  member,
  of,
  ReplicaRig,
} from './test/replica-rig.ts';

test('an elected replica stores the leader epoch, then leads', () => {
  const rig = new ReplicaRig('a');
  const effects = rig.read();
  assert.equal(
    effects.map(({ type }) => type),
    ['write', 'lead'],
  );
  assert.equal(of(effects, 'write')[0]!.write, { type: 'raise', leaderEpoch: 1 });
  assert.is(rig.machine.role, 'leader');
});

test('a process does not lead an epoch from before its restart', () => {
  const rig = new ReplicaRig('a', { ...emptyLog, leaderEpoch: 1 });
  assert.equal(of(rig.read(), 'lead'), []);
  assert.equal(of(rig.read({ leaderIncarnation: 'a-0', leaderEpoch: 2 }), 'lead'), []);
});

test('an entry is committed when it is on the disk of every member, the leader among them', () => {
  const rig = leadingRig();
  assert.is(rig.machine.log.committed, 1);
  rig.input({ type: 'append', batch: batch(1) });
  assert.equal(of(rig.receive('b', ackFrom('b', 2)), 'commit'), []);
  assert.equal(of(rig.disk(), 'commit'), [{ type: 'commit', highWatermark: 2 }]);
  rig.input({ type: 'append', batch: batch(2) });
  assert.equal(of(rig.disk(), 'commit'), []);
  assert.equal(of(rig.receive('b', ackFrom('b', 3)), 'commit'), [
    { type: 'commit', highWatermark: 3 },
  ]);
});

test('a leader of an older epoch is fenced, and its entries are refused', () => {
  const rig = followingRig(2);
  rig.read({ leader: 'c', leaderIncarnation: 'c-1', leaderEpoch: 2 });
  rig.disk();
  const append = {
    leaderEpoch: 1,
    base: 2,
    previousEpoch: 1,
    batches: [batch(2)],
    highWatermark: 2,
  };
  const effects = rig.receive('a', { type: 'append', append });
  assert.equal(of(effects, 'write'), []);
  assert.equal(of(effects, 'send')[0]!.message, { type: 'fenced', leaderEpoch: 2 });
});

test('an acknowledgement from another leader epoch does not count', () => {
  const rig = leadingRig();
  rig.read({ leaderEpoch: 2 });
  rig.input({ type: 'append', batch: batch(1, 2) });
  rig.disk();
  rig.receive(
    'b',
    helloFrom('b', { leaderEpoch: 2, end: 1, starts: [{ leaderEpoch: 1, startOffset: 0 }] }),
  );
  assert.equal(of(rig.receive('b', ackFrom('b', 2, 1)), 'commit'), []);
  assert.equal(of(rig.receive('b', ackFrom('b', 2, 2)), 'commit'), [
    { type: 'commit', highWatermark: 2 },
  ]);
});

test('a restarted replica remembers a leader epoch of which it has no entry', () => {
  const stored = {
    ...emptyLog,
    end: 1,
    leaderEpoch: 5,
    starts: [{ leaderEpoch: 1, startOffset: 0 }],
  };
  const append = {
    leaderEpoch: 3,
    base: 1,
    previousEpoch: 1,
    batches: [batch(1, 3)],
    highWatermark: 0,
  };
  const effects = new ReplicaRig('b', stored).receive('a', { type: 'append', append });
  assert.equal(of(effects, 'send')[0]!.message, { type: 'fenced', leaderEpoch: 5 });
});

test('a leader verifies a newer epoch in the record, then steps down and refuses waiting confirm requests', () => {
  const rig = leadingRig();
  rig.input({ type: 'confirm', id: 9 });
  assert.equal(rig.receive('b', { type: 'fenced', leaderEpoch: 2 }), [{ type: 'readRecord' }]);
  rig.read();
  assert.is(rig.machine.role, 'leader', 'it was not true');
  const effects = rig.read({ leader: 'b', leaderIncarnation: 'b-1', leaderEpoch: 2 });
  assert.is(of(effects, 'stepDown').length, 1);
  assert.equal(of(effects, 'confirmed'), [{ type: 'confirmed', id: 9, isLeader: false }]);
});

test('no node can take a follower to a leader epoch that is not in the record, however often it tries', () => {
  const rig = followingRig(1);
  const far = Number.MAX_SAFE_INTEGER;
  const append = {
    leaderEpoch: far,
    base: 1,
    previousEpoch: 1,
    batches: [batch(1, far)],
    highWatermark: 2,
  };
  const lies: PeerMessage[] = [
    { type: 'append', append },
    { type: 'matched', attempt: 'b-1:1', leaderEpoch: far, end: 0 },
    { type: 'fenced', leaderEpoch: far },
    { type: 'confirm', leaderEpoch: far, round: 1 },
  ];
  const effects = ['a', 'c', 'stranger'].flatMap((from) =>
    lies.flatMap((lie) => rig.receive(from, lie)),
  );
  assert.equal(effects, [{ type: 'readRecord' }], 'nor is the coordinator asked for each of them');
  const next = { leaderEpoch: 1, base: 1, previousEpoch: 1, batches: [batch(1)], highWatermark: 1 };
  assert.is(
    of(rig.receive('a', { type: 'append', append: next }), 'write').length,
    1,
    'it follows as before',
  );
});

test('while the coordinator is unreachable, only replicas are believed about a newer epoch', () => {
  const rig = leadingRig();
  rig.input({ type: 'coordinator', isReachable: false });
  rig.receive('stranger', { type: 'fenced', leaderEpoch: 2 });
  assert.is(rig.machine.role, 'leader');
  assert.is(of(rig.receive('b', { type: 'fenced', leaderEpoch: 2 }), 'stepDown').length, 1);
});

test('a leader that cannot write entries it has sent steps down and asks for an election', () => {
  const rig = leadingRig();
  rig.input({ type: 'rowsRead', to: 'b', from: 0, batches: [batch(0)] });
  rig.input({ type: 'append', batch: batch(1) });
  const effects = rig.input({ type: 'notWritten' });
  assert.is(of(effects, 'stepDown').length, 1);
  assert.is(rig.machine.log.writeEnd, 1);
  const { proposal } = of(rig.pass(1_000), 'propose')[0]!;
  assert.is(proposal.record.leader, undefined);
  assert.equal(of(rig.read(), 'lead'), [], 'not in the same leader epoch');
});

test('a leader that cannot write entries it has not sent drops them and goes on', () => {
  const rig = new ReplicaRig('a');
  rig.read({ inSync: [member('a')], replicas: ['a'], minInSync: 1, minInSyncWanted: 1 });
  rig.input({ type: 'append', batch: batch(0) });
  assert.equal(rig.input({ type: 'notWritten' }), [{ type: 'dropped', from: 0 }]);
  assert.is(rig.machine.role, 'leader');
  assert.is(of(rig.pass(50), 'lead').length, 1, 'its first entry is asked for again');
  rig.input({ type: 'append', batch: batch(0) });
  assert.equal(of(rig.disk(), 'commit'), [{ type: 'commit', highWatermark: 1 }]);
  assert.ok(rig.machine.leading?.isServing);
});

test('a leader that cannot write steps down if the entries are being read for a follower', () => {
  const rig = new ReplicaRig('a');
  rig.read({ inSync: [member('a')], minInSync: 1, minInSyncWanted: 1 });
  rig.input({ type: 'append', batch: batch(0) });
  assert.equal(of(rig.receive('b', helloFrom('b')), 'read'), [
    { type: 'read', to: 'b', from: 0, until: 1 },
  ]);
  assert.is(of(rig.input({ type: 'notWritten' }), 'stepDown').length, 1);
});

test('a leader steps down when a truncation from its time as follower fails', () => {
  const rig = new ReplicaRig('a', {
    ...emptyLog,
    end: 3,
    starts: [{ leaderEpoch: 1, startOffset: 0 }],
    leaderEpoch: 1,
  });
  const { attempt } = helloIn(rig.read({ leader: 'b', leaderIncarnation: 'b-1', leaderEpoch: 2 }));
  rig.receive('b', { type: 'matched', attempt, leaderEpoch: 2, end: 1 });
  assert.is(of(rig.read({ leaderEpoch: 3 }), 'lead').length, 1);
  rig.receive(
    'b',
    helloFrom('b', { leaderEpoch: 3, end: 1, starts: [{ leaderEpoch: 1, startOffset: 0 }] }),
  );
  assert.is(of(rig.input({ type: 'notWritten' }), 'stepDown').length, 1);
  assert.is(rig.machine.log.writeEnd, 3);
});

test('a leader epoch that could not be stored is stored later, and nothing is acknowledged in it before', () => {
  const rig = followingRig(1);
  rig.read({ leaderEpoch: 2, leader: 'c' });
  rig.input({ type: 'notWritten' });
  assert.equal(of(rig.pass(50), 'write'), [
    { type: 'write', write: { type: 'raise', leaderEpoch: 2 } },
  ]);
  assert.equal(of(rig.pass(50), 'write'), [], 'one at a time');
});

test('a record that went backwards is read again, and then the replica stops', () => {
  const rig = followingRig(1);
  rig.read({ leaderEpoch: 2 }, 9);
  assert.equal(
    rig.read({ leaderEpoch: 1 }, 8, false).map(({ type }) => type),
    ['readRecord'],
  );
  assert.is(of(rig.read({ leaderEpoch: 1 }, 8), 'quarantine').length, 1);
});

test.run();
