import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PeerMessage } from './peer-message.ts';
import {
  ackFrom,
  batch,
  helloFrom,
  leadingRig,
  member,
  of,
  ReplicaRig,
  sent,
} from './test/replica-rig.ts';

test('a leader is confirmed when every other member knows no newer leader', () => {
  const rig = leadingRig();
  const asked = rig.input({ type: 'confirm', id: 9 });
  assert.equal(sent(asked), [['b', 'confirm']]);
  const { round } = of(asked, 'send')[0]!.message as Extract<PeerMessage, { type: 'confirm' }>;
  const confirmed = rig.receive('b', {
    type: 'confirmed',
    leaderEpoch: 1,
    round,
    storageId: 'b-store',
  });
  assert.equal(of(confirmed, 'confirmed'), [{ type: 'confirmed', id: 9, isLeader: true }]);
});

test('the response of one member out of two is not enough', () => {
  const rig = leadingRig();
  rig.receive('c', helloFrom('c'));
  rig.receive('c', ackFrom('c', 1));
  const { proposal } = of(rig.pass(50), 'propose')[0]!;
  rig.input({ type: 'proposed', nonce: proposal.record.nonce, outcome: 'done' });
  const asked = rig.input({ type: 'confirm', id: 9 });
  assert.equal(sent(asked), [
    ['b', 'confirm'],
    ['c', 'confirm'],
  ]);
  const respond = (node: string) =>
    of(
      rig.receive(node, {
        type: 'confirmed',
        leaderEpoch: 1,
        round: 1,
        storageId: `${node}-store`,
      }),
      'confirmed',
    );
  assert.equal(respond('b'), []);
  assert.equal(respond('c'), [{ type: 'confirmed', id: 9, isLeader: true }]);
});

test('a response to an earlier round does not confirm a later request', () => {
  const rig = leadingRig();
  rig.input({ type: 'confirm', id: 1 });
  rig.input({ type: 'confirm', id: 2 });
  const respond = (round: number) =>
    of(
      rig.receive('b', { type: 'confirmed', leaderEpoch: 1, round, storageId: 'b-store' }),
      'confirmed',
    );
  assert.equal(respond(1), [{ type: 'confirmed', id: 1, isLeader: true }]);
  assert.equal(respond(1), [], 'the same once more');
  assert.equal(respond(2), [{ type: 'confirmed', id: 2, isLeader: true }]);
});

test('when a member does not respond, the coordinator is asked whether the record has changed', () => {
  const rig = leadingRig();
  rig.input({ type: 'confirm', id: 9 });
  const [check] = of(rig.pass(500), 'checkVersion');
  assert.is(check!.version, 2);
  const effects = rig.input({ type: 'versionChecked', check: check!.check, isCurrent: true });
  assert.equal(of(effects, 'confirmed'), [{ type: 'confirmed', id: 9, isLeader: true }]);
});

test('the commit of an entry appended after the request confirms the leader', () => {
  const rig = leadingRig();
  rig.input({ type: 'confirm', id: 9 });
  rig.input({ type: 'append', batch: batch(1) });
  rig.disk();
  assert.equal(of(rig.receive('b', ackFrom('b', 2)), 'confirmed'), [
    { type: 'confirmed', id: 9, isLeader: true },
  ]);
});

test('a request that has waited needs no round if an entry appended after its arrival is committed', () => {
  const rig = leadingRig();
  rig.input({ type: 'append', batch: batch(1) });
  rig.disk();
  rig.receive('b', ackFrom('b', 2));
  assert.equal(rig.input({ type: 'confirm', id: 8, logEnd: 1 }), [
    { type: 'confirmed', id: 8, isLeader: true },
  ]);
  const later = rig.input({ type: 'confirm', id: 9, logEnd: 2 });
  assert.equal([of(later, 'confirmed'), sent(later)], [[], [['b', 'confirm']]]);
});

test('a single replica commits and confirms by itself', () => {
  const rig = new ReplicaRig('a');
  rig.read({ inSync: [member('a')], replicas: ['a'], minInSync: 1, minInSyncWanted: 1 });
  rig.input({ type: 'append', batch: batch(0) });
  assert.equal(of(rig.disk(), 'commit'), [{ type: 'commit', highWatermark: 1 }]);
  assert.equal(of(rig.input({ type: 'confirm', id: 1 }), 'confirmed'), [
    { type: 'confirmed', id: 1, isLeader: true },
  ]);
});

test.run();
