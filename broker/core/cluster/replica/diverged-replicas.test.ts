import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Hello } from './peer-message.ts';
import { ackFrom, batch, helloFrom, member, of, ReplicaRig, sent } from './test/replica-rig.ts';

const starts = [{ leaderEpoch: 1, startOffset: 0 }];

/** The node `a`, back from an image with 3 entries, and just elected with the member `b`. */
function restoredLeader(members = ['a', 'b']): ReplicaRig {
  const rig = new ReplicaRig('a', { floor: 0, end: 3, highWatermark: 3, leaderEpoch: 1, starts });
  rig.read({ leaderEpoch: 2, inSync: members.map(member), minInSync: members.length });
  rig.input({ type: 'append', batch: batch(3, 2) });
  rig.disk();
  return rig;
}

/** The hello of a node that has 8 entries of the first epoch. */
const helloOf = (node: string, changes: Partial<Hello>) =>
  helloFrom(node, { leaderEpoch: 2, end: 8, starts, ...changes });

/** Shows the leader a retired replica of `c`, with 8 committed entries of the first epoch. */
const showRetired = ({ machine }: ReplicaRig) =>
  machine.leading!.divergences.compare('c', { starts, committed: 8 });

const divergedAt = ({ machine }: ReplicaRig) =>
  machine.leading!.catchUpTracker.progress.flatMap(({ node, stopped }) =>
    stopped === 'diverged' ? [node] : [],
  );

test('a leader gives up its store if any follower has committed entries that it lacks', () => {
  for (const node of ['b', 'c']) {
    assert.equal(restoredLeader().receive(node, helloOf(node, { committed: 4 })), [
      {
        type: 'rotateStorage',
        reason: `this store has gone back: it lacks committed entries that ${node} has`,
      },
    ]);
  }
});

test('a member whose further entries are not known to be committed is told to truncate', () => {
  for (const known of [{ committed: 3 }, {}]) {
    const effects = restoredLeader().receive('b', helloOf('b', known));
    assert.equal(sent(effects), [['b', 'matched']]);
    assert.is(of(effects, 'read').length, 1);
  }
});

test('a replica that has diverged from a committed log is reported, and gets no entries', () => {
  const rig = restoredLeader(['a']);
  const effects = rig.receive('c', helloOf('c', { committed: 8 }));
  assert.equal(
    effects.map(({ type }) => type),
    ['send'],
  );
  assert.equal(divergedAt(rig), ['c']);
  assert.equal(sent(rig.input({ type: 'append', batch: batch(4, 2) })), []);
});

test('a leader reports where two logs differ only once it has committed an entry of its own', () => {
  const reportedBy = (rig: ReplicaRig) => {
    showRetired(rig);
    return rig.machine.leading!.catchUpTracker.progress.find(({ node }) => node === 'c')!
      .divergedFrom;
  };

  assert.is(reportedBy(restoredLeader(['a', 'b'])), undefined);
  assert.is(reportedBy(restoredLeader(['a'])), 3);
});

test('a member takes over with entries that only a retired replica knows to be committed', () => {
  const rig = restoredLeader();
  showRetired(rig);
  assert.is(of(rig.receive('b', helloOf('b', { committed: 3 })), 'rotateStorage').length, 1);
});

test('a leader that has committed since keeps its store, whoever has the other log', () => {
  const rig = restoredLeader();
  rig.receive('b', helloOf('b', { end: 3, committed: 3 }));
  rig.receive('b', ackFrom('b', 4, 2));

  for (const node of ['b', 'c']) {
    assert.equal(sent(rig.receive(node, helloOf(node, { committed: 8 }))), [[node, 'matched']]);
  }
  assert.is(rig.machine.role, 'leader');
  assert.equal(divergedAt(rig).sort(), ['b', 'c']);
});

test('no replica joins while a member with the lost entries may still take over', () => {
  const proposals = (rig: ReplicaRig) => {
    rig.read({ ...rig.machine.leading!.view.record, replicas: ['a', 'b', 'c', 'd'] });
    showRetired(rig);
    rig.receive('d', helloOf('d', { end: 3 }));
    rig.receive('d', ackFrom('d', 4, 2));
    return of(rig.pass(1), 'propose').length;
  };

  assert.is(proposals(restoredLeader(['a', 'b'])), 0);
  assert.is(proposals(restoredLeader(['a'])), 1);
});

test('a replica no longer counts as diverged once it is replaced, or its node is down', () => {
  const rig = restoredLeader(['a']);
  rig.receive('b', helloOf('b', { committed: 8 }));
  rig.receive('c', helloOf('c', { committed: 8 }));

  rig.receive('b', helloFrom('b', { storageId: 'renewed', committed: 0 }));
  assert.equal(divergedAt(rig), ['c']);
  rig.input({ type: 'disconnected', node: 'c' });
  assert.equal(divergedAt(rig), []);
});

test('a retired replica is contained in the log only up to where their epochs agree', () => {
  const { divergences } = restoredLeader(['a']).machine.leading!;
  assert.ok(divergences.compare('c', { starts, committed: 3 }));
  assert.ok(divergences.compare('c', { starts: [], committed: 0 }));
  assert.not.ok(divergences.compare('c', { starts, committed: 4 }));
  assert.equal(divergences.nodes, ['c']);
});

test.run();
