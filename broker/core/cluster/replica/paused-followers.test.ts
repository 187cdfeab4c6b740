import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { emptyLog } from '../../log/partition-log.ts';
import type { Hello } from './peer-message.ts';
import type { ReplicaEffect } from './replica-inputs-and-effects.ts';
import { replicaSettings } from './replica-settings.ts';
import {
  ackFrom,
  batch,
  followingRig,
  helloFrom,
  helloIn,
  logOf,
  member,
  of,
  ReplicaRig,
  sent,
} from './test/replica-rig.ts';

const MiB = 1024 * 1024;
const starts = [{ leaderEpoch: 1, startOffset: 0 }];
const { heartbeatMs, lagMaxMs, confirmMs, helloMs } = replicaSettings;

/** The leader `a` of the replicas `a`, `b` and `c`. Each of its entries has 1 MiB. */
class Leader extends ReplicaRig {
  constructor(members: readonly string[], retainedMiB = 0) {
    super('a');
    Object.assign(this.machine.log.state, { retainedBytes: retainedMiB * MiB });
    this.read({ inSync: members.map(member) });
    for (const node of members.slice(1)) {
      this.receive(node, helloFrom(node));
    }
  }

  /** Appends entries, and lets these followers acknowledge them. */
  commit(count: number, followers: readonly string[] = ['b']): this {
    const { log } = this.machine;
    for (let index = 0; index < count; index++) {
      log.span.add(log.writeEnd + index, MiB, 1);
    }
    this.input({ type: 'append', batch: batch(log.writeEnd, 1, count) });
    this.disk();
    for (const node of followers) {
      this.receive(node, ackFrom(node, log.writeEnd));
    }
    return this;
  }

  /** Lets a follower acknowledge, with its free space, and returns the effects of the next tick. */
  acknowledge(node: string, freeMiB: number, end = this.machine.log.writeEnd): ReplicaEffect[] {
    this.receive(node, { ...ackFrom(node, end), freeBytes: freeMiB * MiB });
    return this.pass(1);
  }

  /** Lets time pass, in which `b` stays responsive. */
  wait(ms: number): void {
    this.now += ms;
    this.receive('b', ackFrom('b', this.machine.log.writeEnd));
  }

  /** Lets `c` say hello with its first entry, and returns the types of the responses to it. */
  greet(freeMiB: number, storedMiB = 0, changes: Partial<Hello> = {}): string[] {
    const storedBytes = storedMiB * MiB;
    const space = { freeBytes: freeMiB * MiB, storedBytes, freedBytes: storedBytes };
    const effects = this.receive('c', helloFrom('c', { end: 1, starts, ...space, ...changes }));
    this.round = roundIn(effects) ?? this.round;
    return sent(effects).flatMap(([to, type]) => (to === 'c' ? [type!] : []));
  }

  /** The newest confirm round that a hello has begun. */
  round = 0;

  confirm(node = 'b', round = this.round): ReplicaEffect[] {
    const { storageId } = member(node);
    return this.receive(node, { type: 'confirmed', leaderEpoch: 1, round, storageId });
  }

  get paused(): string[] {
    const { progress } = this.machine.leading!.catchUpTracker;
    return progress.filter(({ stopped }) => stopped === 'paused').map(({ node }) => node);
  }
}

function roundIn(effects: readonly ReplicaEffect[]): number | undefined {
  const { message } = of(effects, 'send').find((one) => one.message.type === 'confirm') ?? {};
  return message?.type === 'confirm' ? message.round : undefined;
}

const proposedIn = (effects: readonly ReplicaEffect[]) =>
  of(effects, 'propose')[0]?.proposal.record.inSync.map(({ node }) => node);

test('a follower reports its free space and its size, once it knows them', () => {
  const rig = followingRig(1);
  Object.assign(rig.machine.log.state, { retainedBytes: 7 });
  assert.not.ok('freeBytes' in helloIn(rig.input({ type: 'connected', node: 'a' })));

  rig.input({ type: 'space', freeBytes: 5 });
  const { attempt, ...hello } = helloIn(rig.input({ type: 'connected', node: 'a' }));
  assert.equal([hello.freeBytes, hello.storedBytes, hello.freedBytes], [5, 7, 7]);

  const effects = rig.receive('a', { type: 'matched', attempt, leaderEpoch: 1, end: 1 });
  assert.equal(of(effects, 'send')[0]!.message, { ...ackFrom('b', 1), freeBytes: 5 });
});

test('a follower with a binary log reports that a deletion would free nothing', () => {
  const rig = followingRig(1);
  Object.assign(rig.machine.log.state, { retainedBytes: 7 });
  rig.input({ type: 'space', freeBytes: 5, deletionFreesSpace: false });

  const { storedBytes, freedBytes } = helloIn(rig.input({ type: 'connected', node: 'a' }));
  assert.equal([storedBytes, freedBytes], [7, 0]);
});

test('a follower notifies every leader of its cancelled snapshot, until it copies the log again', () => {
  const rig = followingRig(1);
  const greet = () => helloIn(rig.input({ type: 'connected', node: 'a' }));
  rig.input({ type: 'space', freeBytes: 5 });
  const snapshot = { attempt: greet().attempt, leaderEpoch: 1, differsFrom: 0, partitionBytes: 9 };
  rig.receive('a', { type: 'tooFarBehind', ...snapshot });
  rig.input({ type: 'installed', log: logOf(emptyLog), cancelledFreeBytes: 4 });

  const { attempt, cancelled } = helloIn(rig.read({ leaderEpoch: 2 }));
  assert.equal(cancelled, { freeBytes: 4, partitionBytes: 9 });

  rig.receive('a', { type: 'matched', attempt, leaderEpoch: 2, end: 0 });
  assert.is(greet().cancelled, undefined);
});

test('a restarted follower that gets no response applies what it knows to be committed', () => {
  const rig = new ReplicaRig('b', { floor: 0, end: 5, highWatermark: 0, leaderEpoch: 1, starts });
  rig.machine.log.committedBefore = 4;
  rig.input({ type: 'space', freeBytes: 0 });
  rig.read();
  assert.equal(of(rig.pass(helloMs + 1), 'commit'), [{ type: 'commit', highWatermark: 4 }]);
});

test('a spare member below the minimum gets entries until it has left the set, and then none', () => {
  const rig = new Leader(['a', 'b', 'c']).commit(1, ['b', 'c']);
  assert.is(proposedIn(rig.acknowledge('c', 64)), undefined);

  const effects = rig.acknowledge('c', 63);
  assert.equal(proposedIn(effects), ['a', 'b']);
  rig.pass(1);
  assert.equal(sent(rig.input({ type: 'append', batch: batch(1) })), [
    ['b', 'append'],
    ['c', 'append'],
  ]);

  const { nonce } = of(effects, 'propose')[0]!.proposal.record;
  rig.input({ type: 'proposed', nonce, outcome: 'done' });
  assert.is(proposedIn(rig.pass(1)), undefined);
  assert.equal(sent(rig.input({ type: 'append', batch: batch(2) })), [['b', 'append']]);
  assert.equal(rig.paused, ['c']);
});

test('of two members below the minimum, the one with more space stays', () => {
  for (const [b, c, staying] of [
    [10, 20, 'c'],
    [20, 10, 'b'],
  ] as const) {
    const rig = new Leader(['a', 'b', 'c']).commit(1, ['b', 'c']);
    rig.receive('b', { ...ackFrom('b', 1), freeBytes: b * MiB });
    assert.equal(proposedIn(rig.acknowledge('c', c)), ['a', staying]);
  }
});

test('a member below the minimum stays, and gets a response, if the other one has failed', () => {
  const rig = new Leader(['a', 'b', 'c']).commit(1, ['b', 'c']);
  rig.receive('c', { ...ackFrom('c', 1), freeBytes: 0 });
  assert.equal(proposedIn(rig.input({ type: 'disconnected', node: 'b' })), ['a', 'c']);
  assert.equal(rig.greet(0, 50), ['matched']);
});

test('a slow replica with free space replaces a member below the minimum', () => {
  const rig = new Leader(['a', 'b']).commit(1);
  rig.input({ type: 'slowNodes', nodes: new Set(['c']), slowest: new Set() });
  rig.greet(500);
  assert.is(proposedIn(rig.acknowledge('c', 500)), undefined);
  assert.equal(proposedIn(rig.acknowledge('b', 10)), ['a', 'b', 'c']);
});

test('a follower copies the log only if that fits above the minimum, and pauses for 10 s at least', () => {
  const rig = new Leader(['a', 'b'], 100).commit(101);
  assert.equal(rig.greet(165), ['matched']);
  assert.equal(rig.greet(163), []);
  rig.wait(9_999);
  assert.equal(rig.greet(500), []);
  assert.equal(rig.paused, ['c']);
  assert.is(
    rig.machine.leading!.catchUpTracker.neededFrom(() => true),
    Number.POSITIVE_INFINITY,
  );

  rig.wait(1);
  assert.equal(rig.greet(165), ['matched']);
  assert.equal(rig.paused, []);
});

test('a follower that catches up is paused when the rest no longer fits', () => {
  const rig = new Leader(['a', 'b'], 100).commit(101);
  rig.greet(500);
  rig.acknowledge('c', 115, 51);
  assert.equal(rig.paused, []);
  rig.acknowledge('c', 113, 51);
  assert.equal(rig.paused, ['c']);
});

test('a paused replica that has moved away is no longer reported', () => {
  const rig = new Leader(['a', 'b'], 100).commit(101);
  rig.greet(10);
  assert.equal(rig.paused, ['c']);

  rig.read({ replicas: ['a', 'b', 'd'] });
  rig.pass(1);
  assert.equal(rig.paused, []);
});

test('a follower that does not know its free space is never paused', () => {
  const rig = new Leader(['a', 'b'], 100).commit(101);
  assert.equal(sent(rig.receive('c', helloFrom('c', { end: 1, starts }))), [['c', 'matched']]);
  rig.pass(1);
  assert.equal(rig.paused, []);
});

test('a follower that the partition needs may go down to half the minimum, and joins', () => {
  const rig = new Leader(['a', 'b'], 20).commit(21);
  assert.equal(rig.greet(53), []);

  rig.input({ type: 'disconnected', node: 'b' });
  assert.equal(rig.greet(51), []);
  assert.equal(rig.greet(53), ['matched']);
  assert.equal(proposedIn(rig.acknowledge('c', 33)), ['a', 'c']);
});

test('a needed follower that lacks almost nothing joins on a disk without a free byte', () => {
  const rig = new Leader(['a', 'b']).commit(1);
  assert.equal(rig.greet(0), []);

  rig.input({ type: 'disconnected', node: 'b' });
  assert.equal(rig.greet(0), ['matched']);
});

/** A leader whose backlog of 100 MiB was purged. */
const afterPurge = (members = ['a', 'b'], retainedMiB = 0) =>
  new Leader(members, retainedMiB).commit(101, members.slice(1));

test('a snapshot replaces a paused replica once the members have confirmed the leader', () => {
  const rig = afterPurge();
  rig.greet(60);
  rig.wait(10_000);
  assert.equal(rig.greet(60, 40), []);
  assert.equal(rig.greet(60, 40), []);

  rig.confirm();
  assert.equal(rig.greet(60, 40), ['tooFarBehind']);
  assert.equal(rig.paused, []);
});

test('each replacement needs its own confirm round', () => {
  const rig = afterPurge();
  rig.greet(60, 40);
  rig.confirm();
  rig.greet(60, 40);
  assert.equal(rig.greet(60, 40), []);
  assert.equal(rig.greet(60, 40), []);
});

test('a confirm round that began before the hello allows no replacement', () => {
  const rig = afterPurge();
  const earlier = roundIn(rig.input({ type: 'confirm', id: 1 }))!;
  rig.greet(60, 40);
  const next = roundIn(rig.confirm('b', earlier))!;
  assert.equal(rig.greet(60, 40), []);

  rig.confirm('b', next);
  assert.equal(rig.greet(60, 40), ['tooFarBehind']);
});

test('an old confirm round allows no replacement', () => {
  const rig = afterPurge();
  rig.greet(60, 40);
  rig.confirm();
  rig.wait(lagMaxMs + 1);
  assert.equal(rig.greet(60, 40), []);
});

test("the coordinator's proof of leadership allows no replacement", () => {
  const rig = afterPurge();
  rig.greet(60, 40);
  const { check } = of(rig.pass(confirmMs), 'checkVersion')[0]!;
  rig.input({ type: 'versionChecked', check, isCurrent: true });
  assert.equal(rig.greet(60, 40), []);
});

test('no replica is replaced only to shrink it after a member has failed', () => {
  const rig = afterPurge(['a', 'b'], 20);
  rig.greet(0, 40, { freedBytes: 0 });
  rig.confirm();
  rig.input({ type: 'disconnected', node: 'b' });
  assert.equal(rig.greet(0, 40, { freedBytes: 0 }), []);
});

test('a partition that cannot commit gets a snapshot that fits, without a second member', () => {
  const outcome = (rig: Leader, freeMiB: number) => {
    rig.input({ type: 'disconnected', node: 'b' });
    return rig.greet(freeMiB, 40);
  };

  assert.equal(outcome(afterPurge(['a', 'b'], 48), 40), ['tooFarBehind']);
  assert.equal(outcome(afterPurge(['a', 'b'], 49), 40), []);
  assert.equal(outcome(new Leader(['a', 'b']).commit(101, []), 40), ['tooFarBehind']);
});

test('a leader that does not serve yet replaces no replica', () => {
  const rig = new Leader(['a', 'b']).commit(101, []);
  rig.greet(60, 40);
  rig.confirm();
  assert.equal(rig.greet(60, 40), []);
});

test('a member is never replaced, even while its removal or its return is pending', () => {
  const leaving = afterPurge(['a', 'b', 'c']);
  assert.equal(proposedIn(leaving.acknowledge('c', 60)), ['a', 'b']);

  const joining = afterPurge();
  joining.greet(500, 0, { end: 101 });
  assert.equal(proposedIn(joining.acknowledge('c', 500)), ['a', 'b', 'c']);

  for (const rig of [leaving, joining]) {
    assert.equal(rig.greet(60, 40, { end: 101 }), ['matched']);
    rig.confirm('b');
    rig.confirm('c');
    assert.equal(rig.greet(60, 40, { end: 101 }), ['matched']);
  }
});

test('a replica is replaced only if the snapshot halves it', () => {
  const outcome = (retainedMiB: number, freeMiB: number, storedMiB: number) => {
    const rig = afterPurge(['a', 'b'], retainedMiB);
    rig.greet(0);
    rig.wait(10_000);
    rig.greet(freeMiB, storedMiB);
    rig.confirm();
    return [...rig.greet(freeMiB, storedMiB), ...rig.paused];
  };

  assert.equal(outcome(20, 60, 40), ['tooFarBehind']);
  assert.equal(outcome(21, 60, 40), ['c']);
  assert.equal(outcome(20, 0, 40), ['tooFarBehind', 'c']);
  assert.equal(outcome(21, 0, 40), ['c']);

  // A replica below 256 KiB cannot be halved to any effect.
  assert.equal(outcome(0, 0, 0.1), ['c']);
  assert.equal(outcome(5, 70, 0.1), ['tooFarBehind']);
});

/** A leader that has deleted the entries which `c` lacks. */
function belowFloor(retainedMiB = 100): Leader {
  const rig = afterPurge(['a', 'b'], retainedMiB);
  rig.machine.log.floor = 50;
  return rig;
}

test('a follower below the floor gets a snapshot at once if that fits, and otherwise none', () => {
  const rig = belowFloor();
  assert.equal(rig.greet(163), []);
  rig.wait(10_000);
  assert.equal(rig.greet(164), ['tooFarBehind']);
});

test('the old replica counts as free space only if its deletion frees that', () => {
  const outcome = (changes: Partial<Hello>) => belowFloor().greet(100, 90, changes);

  assert.equal(outcome({}), ['tooFarBehind']);
  assert.equal(outcome({ freedBytes: 0 }), []);
});

const cancelled = { freeBytes: 200 * MiB, partitionBytes: 100 * MiB };

test('a cancelled snapshot counts as a pause, until 64 MiB more are free', () => {
  const rig = belowFloor();
  assert.equal(rig.greet(263, 0, { cancelled }), []);
  rig.wait(10_000);
  assert.equal(rig.greet(263, 0, { cancelled }), []);
  assert.equal(rig.paused, ['c']);

  assert.equal(rig.greet(264, 0, { cancelled }), ['tooFarBehind']);
});

test('a cancelled snapshot is tried again when all backlogs together have halved', () => {
  const outcome = (summedMiB: number) => {
    const rig = belowFloor(20);
    Object.assign(rig.machine.log.state, { retainedBytesMax: summedMiB * MiB });
    return rig.greet(200, 0, { cancelled });
  };

  assert.equal(outcome(51), []);
  assert.equal(outcome(49), ['tooFarBehind']);
});

test('a cancelled snapshot is tried once more each time that the partition cannot commit', () => {
  const rig = belowFloor();
  for (let outage = 0; outage < 2; outage++) {
    rig.input({ type: 'disconnected', node: 'b' });
    assert.equal(rig.greet(200, 0, { cancelled }), ['tooFarBehind']);
    rig.pass(1);
    assert.equal(rig.greet(200, 0, { cancelled }), []);

    rig.receive('b', helloFrom('b', { end: 101, starts }));
    rig.pass(1);
  }
});

test('a paused replica that has lost acknowledged entries is told so', () => {
  const rig = afterPurge();
  rig.greet(500, 0, { end: 50 });
  rig.acknowledge('c', 10, 50);
  rig.pass(heartbeatMs);
  assert.equal(rig.greet(10), ['lostData']);
});

test.run();
