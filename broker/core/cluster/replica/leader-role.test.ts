import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PeerMessage } from './peer-message.ts';
import { replicaSettings } from './replica-settings.ts';
import {
  ackFrom,
  batch,
  helloFrom,
  leadingRig,
  member,
  of,
  ReplicaRig,
} from './test/replica-rig.ts';

test('a leader reports stalled commits until it can commit again', () => {
  const rig = leadingRig();
  rig.pass(60_000);
  assert.is(rig.machine.leading!.isStuck, false, 'there is nothing to commit');
  rig.input({ type: 'append', batch: batch(1) });
  rig.disk();
  rig.pass(5_000);
  assert.is(rig.machine.leading!.isStuck, false);
  rig.pass(2_000);
  assert.is(rig.machine.leading!.isStuck, true);
  rig.receive('b', ackFrom('b', 2));
  assert.is(rig.machine.leading!.isStuck, false);
});

test('a stall during an outage of the coordinator is no reason to replace the leader when it is back', () => {
  const rig = leadingRig();
  rig.input({ type: 'coordinator', isReachable: false });
  rig.input({ type: 'append', batch: batch(1) });
  rig.disk();
  rig.pass(20_000);
  assert.is(rig.machine.leading!.asksToBeReplaced, false);
  rig.input({ type: 'coordinator', isReachable: true });
  rig.pass(5_000);
  assert.is(rig.machine.leading!.asksToBeReplaced, false);
  rig.pass(2_000);
  assert.is(rig.machine.leading!.asksToBeReplaced, true);
});

test('a long message on the way to a member is no stall, but one to another node does not hide a stall', () => {
  for (const [node, isStuck] of Object.entries({ b: false, c: true })) {
    const rig = leadingRig();
    rig.input({ type: 'append', batch: batch(1) });
    rig.disk();
    for (let second = 0; second < 20; second++) {
      rig.pass(1_000);
      rig.input({ type: 'busy', node });
    }
    assert.is(rig.machine.leading!.isStuck, isStuck);
  }
});

test('a follower that has caught up is proposed with its incarnation, and commits wait for it from then on', () => {
  const rig = leadingRig();
  rig.receive('c', helloFrom('c'));
  rig.receive('c', ackFrom('c', 1));
  const { proposal } = of(rig.pass(50), 'propose')[0]!;
  assert.equal(proposal.record.inSync, [member('a'), member('b'), member('c')]);
  assert.equal(proposal.alive, [
    { node: 'a', incarnation: 'a-1' },
    { node: 'c', incarnation: 'c-1' },
  ]);
  rig.input({ type: 'append', batch: batch(1) });
  rig.disk();
  assert.equal(of(rig.receive('b', ackFrom('b', 2)), 'commit'), []);
  assert.equal(of(rig.receive('c', ackFrom('c', 2)), 'commit'), [
    { type: 'commit', highWatermark: 2 },
  ]);
});

test('a proposal whose response was lost is repeated unchanged', () => {
  const rig = leadingRig();
  rig.receive('c', helloFrom('c'));
  rig.receive('c', ackFrom('c', 1));
  const { proposal } = of(rig.pass(50), 'propose')[0]!;
  const { nonce } = proposal.record;
  assert.is(of(rig.input({ type: 'proposed', nonce, outcome: 'unknown' }), 'readRecord').length, 1);
  assert.equal(of(rig.read({}, 2), 'propose'), [{ type: 'propose', proposal }]);
});

test('a refused proposal is repeated after a delay, with the newest incarnation', () => {
  const rig = leadingRig();
  rig.receive('c', helloFrom('c'));
  rig.receive('c', ackFrom('c', 1));
  const { nonce } = of(rig.pass(50), 'propose')[0]!.proposal.record;
  rig.input({ type: 'proposed', nonce, outcome: 'refused' });
  rig.read({}, 2);
  assert.equal(of(rig.pass(50), 'propose'), []);
  rig.receive('c', { ...ackFrom('c', 1), incarnation: 'c-2' } as PeerMessage);
  const { alive } = of(rig.pass(replicaSettings.heartbeatMs), 'propose')[0]!.proposal;
  assert.equal(alive.at(-1), { node: 'c', incarnation: 'c-2' });
});

test('a member that does not respond stays in the set only while minInSync needs it', () => {
  const rig = leadingRig();
  assert.equal(of(rig.pass(2_000), 'propose'), [], 'two of two are needed');
  rig.receive('c', helloFrom('c'));
  rig.receive('c', ackFrom('c', 1));
  const { proposal } = of(rig.pass(50), 'propose')[0]!;
  assert.equal(proposal.record.inSync, [member('a'), member('c')]);
});

test('minInSync rises as soon as enough replicas are in sync', () => {
  const rig = new ReplicaRig('a');
  rig.read({ inSync: [member('a')], minInSync: 1, minInSyncWanted: 2 });
  rig.input({ type: 'append', batch: batch(0) });
  rig.disk();
  rig.receive('b', helloFrom('b'));
  rig.receive('b', ackFrom('b', 1));
  assert.is(of(rig.pass(50), 'propose')[0]!.proposal.record.minInSync, 2);
});

test.run();
