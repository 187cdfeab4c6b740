import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RowBatch } from '../../log/columnar-entry-batch.ts';
import { emptyLog } from '../../log/partition-log.ts';
import type { PeerMessage } from './peer-message.ts';
import type { ReplicaEffect } from './replica-inputs-and-effects.ts';
import { replicaSettings } from './replica-settings.ts';
import {
  ackFrom,
  batch,
  helloFrom,
  helloIn,
  leadingRig,
  member,
  of,
  ReplicaRig,
  sent,
} from './test/replica-rig.ts';

test('a member that has less than it acknowledged gives its store up', () => {
  const rig = leadingRig();
  assert.equal(sent(rig.receive('b', helloFrom('b'))), [['b', 'lostData']]);
  const follower = new ReplicaRig('b');
  const { attempt } = helloIn(follower.read());
  const response: PeerMessage = { type: 'lostData', attempt, leaderEpoch: 1, storageId: 'b-store' };
  assert.is(of(follower.receive('a', response), 'rotateStorage').length, 1);
});

test('a follower that lost acknowledged entries is told so, even after it left the in-sync set', () => {
  const rig = leadingRig();
  rig.read({ inSync: [member('a'), member('c')] });
  assert.equal(sent(rig.receive('b', helloFrom('b'))), [['b', 'lostData']]);
  assert.equal(sent(rig.receive('b', helloFrom('b', { storageId: 'new' })))[0], ['b', 'matched']);
});

test('a follower that was told to take a snapshot may come back empty', () => {
  const rig = leadingRig();
  rig.read({ inSync: [member('a'), member('c')] });
  rig.receive('c', helloFrom('c'));
  rig.input({ type: 'append', batch: batch(1, 1, 2) });
  rig.disk();
  rig.receive('c', ackFrom('c', 3));
  rig.machine.log.floor = 2;
  const starts = [{ leaderEpoch: 1, startOffset: 0 }];
  assert.equal(sent(rig.receive('b', helloFrom('b', { end: 1, starts }))), [['b', 'tooFarBehind']]);
  assert.equal(sent(rig.receive('b', helloFrom('b'))), [['b', 'tooFarBehind']]);
});

test('a leader tells a follower that needs a snapshot where their logs differ', () => {
  const rig = leadingRig();
  rig.machine.log.floor = 1;
  const responseTo = (hello: Parameters<typeof helloFrom>[1]) =>
    of(rig.receive('c', helloFrom('c', hello)), 'send')[0]!.message;
  const response = { type: 'tooFarBehind', attempt: 'c-1:1', leaderEpoch: 1, partitionBytes: 0 };
  assert.equal(responseTo({}), { ...response, differsFrom: 0 });
  assert.equal(responseTo({ end: 3, starts: [{ leaderEpoch: 0, startOffset: 0 }] }), {
    ...response,
    differsFrom: 1,
  });
});

test('after a late hello of a dead process, the live process is made to say hello again', () => {
  const rig = leadingRig();
  const beats = () => sent(rig.pass(400)).filter(([to]) => to === 'b').length;
  const whole = { end: 1, starts: [{ leaderEpoch: 1, startOffset: 0 }] };
  rig.receive('b', helloFrom('b', { ...whole, storageId: 'b-old', attempt: 'dead:1' }));
  assert.is(beats(), 1);
  rig.receive('b', ackFrom('b', 1));
  assert.is(beats(), 0, 'nothing is sent, so that it asks');
  rig.receive('b', helloFrom('b', whole));
  assert.is(beats(), 1);
});

test('a hello that arrives before the leader knows of its election gets a response afterwards', () => {
  const rig = new ReplicaRig('a');
  rig.read({ leader: 'b', leaderIncarnation: 'b-1' });
  assert.equal(rig.receive('c', helloFrom('c', { leaderEpoch: 2 })), [{ type: 'readRecord' }]);
  assert.ok(
    sent(rig.read({ leaderEpoch: 2 })).some(([to, type]) => to === 'c' && type === 'matched'),
  );
});

test('an idle leader sends nothing to followers that are caught up, until there is a new entry', () => {
  const rig = leadingRig();
  const { heartbeatMs, restingMs, suspectMs } = replicaSettings;
  assert.equal(
    sent(rig.pass(heartbeatMs)),
    [['b', 'append']],
    'it has not said that it knows what is committed',
  );
  rig.receive('b', ackFrom('b', 1));
  for (let ms = heartbeatMs; ms < restingMs; ms += heartbeatMs) {
    assert.equal(sent(rig.pass(heartbeatMs)), []);
  }
  assert.not(rig.machine.leading!.lacksReplicas);
  assert.equal(sent(rig.pass(heartbeatMs)), [['b', 'append']], 'a rare sign of life');
  rig.receive('b', ackFrom('b', 1));
  rig.pass(restingMs - heartbeatMs);
  assert.equal(sent(rig.input({ type: 'append', batch: batch(1) })), [['b', 'append']]);
  rig.pass(suspectMs);
  assert.not(rig.machine.leading!.lacksReplicas, 'its silence before does not count');
  rig.pass(1);
  assert.ok(rig.machine.leading!.lacksReplicas);
});

test('a follower is sent no more than its window, and goes on when it has acknowledged some', () => {
  const settings = { ...replicaSettings, windowBytes: 10 };
  const rig = new ReplicaRig('a', emptyLog, settings);
  rig.read();
  rig.receive('b', helloFrom('b'));
  const large = (offset: number): RowBatch => ({ ...batch(offset), entries: [new Uint8Array(8)] });
  const isSent = (effects: readonly ReplicaEffect[]) =>
    sent(effects).some(([, type]) => type === 'append');
  assert.ok(isSent(rig.input({ type: 'append', batch: large(0) })));
  assert.ok(isSent(rig.input({ type: 'append', batch: large(1) })));
  assert.not(
    isSent(rig.input({ type: 'append', batch: large(2) })),
    'there is too much on its way',
  );
  assert.ok(isSent(rig.pass(settings.heartbeatMs)), 'a sign of life all the same');
  rig.disk();
  const [read] = of(rig.receive('b', ackFrom('b', 1)), 'read');
  assert.equal([read!.from, read!.until], [2, 3]);
  assert.ok(isSent(rig.input({ type: 'rowsRead', to: 'b', from: 2, batches: [large(2)] })));
});

test('the window of a follower starts small, grows with fast acknowledgements and shrinks with slow ones', () => {
  const rig = new ReplicaRig('a', emptyLog, {
    ...replicaSettings,
    windowBytes: 100,
    firstWindowBytes: 10,
  });
  rig.read();
  rig.receive('b', helloFrom('b'));
  const large = (offset: number): RowBatch => ({ ...batch(offset), entries: [new Uint8Array(10)] });
  let end = 0;
  let inFlight = 0;
  /** The most entries in flight when acknowledgements take `ackMs`. */
  const inFlightMax = (ackMs: number): number => {
    while (sent(rig.input({ type: 'append', batch: large(end) })).length > 0) {
      end = end + 1;
      inFlight = inFlight + 1;
    }
    rig.disk();
    rig.now += ackMs;
    assert.is(of(rig.receive('b', ackFrom('b', end)), 'read').length, 1);
    rig.input({ type: 'rowsRead', to: 'b', from: end, batches: [large(end++)] });
    const most = inFlight;
    inFlight = 1;
    return most;
  };
  assert.equal([5, 5, 5, 5, 5, 5].map(inFlightMax), [1, 2, 4, 8, 10, 10]);
  assert.equal([400, 400, 5, 5].map(inFlightMax), [10, 5, 3, 5]);
  rig.receive(
    'b',
    helloFrom('b', { attempt: 'b-1:2', end, starts: [{ leaderEpoch: 1, startOffset: 0 }] }),
  );
  inFlight = 0;
  assert.is(inFlightMax(5), 1);
});

test('a follower that says hello again and again costs one read at a time', () => {
  const rig = leadingRig();
  const hello = (attempt: number) =>
    of(rig.receive('c', helloFrom('c', { attempt: `c-1:${attempt}` })), 'read').length;
  assert.equal([1, 2, 3].map(hello), [1, 0, 0]);
  assert.equal(sent(rig.input({ type: 'rowsRead', to: 'c', from: 0, batches: [batch(0)] })), [
    ['c', 'append'],
  ]);
});

test('a pruned entry is not read again and again for a follower', () => {
  const rig = leadingRig();
  const reads = of(rig.receive('c', helloFrom('c')), 'read');
  assert.is(reads.length, 1);
  assert.equal(rig.input({ type: 'rowsRead', to: 'c', from: 0, batches: [] }), []);
});

test('a leader sends no entries that are truncated but still on its disk', () => {
  const rig = new ReplicaRig('a', {
    ...emptyLog,
    end: 3,
    starts: [{ leaderEpoch: 1, startOffset: 0 }],
    leaderEpoch: 1,
  });
  const { attempt } = helloIn(rig.read({ leader: 'b', leaderIncarnation: 'b-1', leaderEpoch: 2 }));
  rig.receive('b', { type: 'matched', attempt, leaderEpoch: 2, end: 2 });
  rig.read({ leader: 'a', leaderEpoch: 3 });
  rig.input({ type: 'append', batch: batch(2, 3) });
  const starts = [{ leaderEpoch: 1, startOffset: 0 }];
  const hello = { leaderEpoch: 3, end: 2, starts };
  assert.equal(of(rig.receive('b', helloFrom('b', hello)), 'read'), [
    { type: 'read', to: 'b', from: 2, until: 3 },
  ]);
  const appends = (effects: readonly ReplicaEffect[]) =>
    sent(effects).filter(([, type]) => type === 'append');
  assert.equal(
    appends(rig.input({ type: 'rowsRead', to: 'b', from: 2, batches: [batch(2, 1)] })),
    [],
  );
  assert.is(of(rig.pass(replicaSettings.heartbeatMs), 'read').length, 1);
  assert.is(
    appends(rig.input({ type: 'rowsRead', to: 'b', from: 2, batches: [batch(2, 3)] })).length,
    1,
  );
});

test('a leader lacks replicas when a member that it needs does not respond', () => {
  const rig = leadingRig();
  const lacks = () => rig.machine.leading!.lacksReplicas;
  rig.pass(replicaSettings.suspectMs);
  assert.not(lacks());
  rig.pass(1);
  assert.ok(lacks());
  rig.receive('b', ackFrom('b', 1));
  assert.not(lacks());
});

test('a leader with a spare member lacks replicas only while the coordinator is unreachable', () => {
  const rig = leadingRig();
  rig.receive('c', helloFrom('c'));
  rig.receive('c', ackFrom('c', 1));
  rig.read({ inSync: ['a', 'b', 'c'].map(member) });
  const lacks = () => rig.machine.leading!.lacksReplicas;
  rig.input({ type: 'disconnected', node: 'b' });
  assert.not(lacks());
  rig.input({ type: 'coordinator', isReachable: false });
  assert.ok(lacks());
});

test.run();
