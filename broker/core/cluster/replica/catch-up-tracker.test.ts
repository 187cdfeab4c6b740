import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { emptyLog } from '../../log/partition-log.ts';
import type { SnapshotProgress } from './replica-inputs-and-effects.ts';
import { ReplicaMachine } from './replica-machine.ts';
import {
  ackFrom,
  batch,
  helloFrom,
  helloIn,
  leadingRig,
  logOf,
  member,
  of,
  ReplicaRig,
  record,
  sent,
} from './test/replica-rig.ts';

const minute = 60_000;
const nothing = Number.POSITIVE_INFINITY;

/** A leader with 1,000 entries of 100 bytes. `b` is a member, and `c` is not. */
class Leader {
  readonly rig = leadingRig();
  readonly log = this.rig.machine.log;
  readonly catchUpTracker = this.rig.machine.leading!.catchUpTracker;

  constructor() {
    this.log.span.add(0, 100, 1);
    this.append(999);
    this.pass(5_000);
  }

  get neededFrom(): number {
    return this.catchUpTracker.neededFrom(() => true);
  }

  append(count: number): void {
    const { rig, log } = this;
    for (let index = 0; index < count; index++) {
      log.span.add(log.writeEnd + index, 100, 1);
    }
    rig.input({ type: 'append', batch: batch(log.writeEnd, 1, count) });
    rig.disk();
    rig.receive('b', ackFrom('b', log.writeEnd));
  }

  pass(ms: number) {
    this.rig.now += ms;
    this.rig.receive('b', ackFrom('b', this.log.writeEnd));
    return this.rig.pass(0);
  }

  /** Lets `c` acknowledge the log up to `end`. */
  copied(end: number) {
    this.rig.receive('c', ackFrom('c', end));
    return this.pass(0);
  }

  hello(end = 0) {
    const starts = end > 0 ? [{ leaderEpoch: 1, startOffset: 0 }] : [];
    return sent(this.rig.receive('c', helloFrom('c', { end, starts })));
  }

  snapshot(changes: Partial<SnapshotProgress> = {}): void {
    const sizes = { end: 1_000, estimatedBytes: 50_000, readBytes: 0 };
    const progress = { stage: 'sending', beganAt: 0, ...sizes, ...changes } as const;
    this.rig.input({ type: 'snapshot', to: 'c', progress });
  }
}

test('a leader keeps its log for a replica that it has not seen, if it is connected and for five minutes', () => {
  const leader = new Leader();
  const unknown = { remainingBytes: undefined, totalBytes: undefined };
  assert.equal(leader.catchUpTracker.progress, [{ node: 'c', ...unknown, stalledMs: 5_000 }]);
  assert.is(leader.neededFrom, 0);
  assert.is(
    leader.catchUpTracker.neededFrom(() => false),
    nothing,
  );

  leader.pass(5 * minute);
  assert.is(leader.neededFrom, nothing);
});

test('a leader keeps the entries after a snapshot that gains, even beyond its estimated size', () => {
  const leader = new Leader();
  leader.snapshot();
  for (let minutes = 1; minutes <= 20; minutes++) {
    leader.pass(minute);
    leader.append(10);
    leader.snapshot({ readBytes: minutes * 10_000 });
    assert.is(leader.neededFrom, 1_000);
  }

  const bytes = { remainingBytes: 20_000, totalBytes: 220_000 };
  assert.equal(leader.catchUpTracker.progress, [{ node: 'c', ...bytes, stalledMs: 0 }]);
});

test('a follower has five minutes to load its snapshot, even without a connection', () => {
  const leader = new Leader();
  leader.snapshot({ stage: 'sent' });

  leader.pass(5 * minute - 1);
  assert.is(
    leader.catchUpTracker.neededFrom(() => false),
    1_000,
  );
  leader.pass(1);
  assert.is(leader.neededFrom, nothing);
});

for (const [traffic, expected] of [
  [9, 60],
  [11, nothing],
] as const) {
  test(`a follower that copies 10 entries while ${traffic} arrive is ${expected === nothing ? 'given up' : 'still served'} after five minutes`, () => {
    const leader = new Leader();
    leader.hello();
    leader.copied(0);

    for (let minutes = 1; minutes <= 6; minutes++) {
      leader.append(traffic);
      // The follower is silent in between, as behind a long message on a slow link.
      leader.rig.input({ type: 'disconnected', node: 'c' });
      leader.pass(minute);
      leader.hello(10 * minutes);
      leader.copied(10 * minutes);
    }

    assert.is(leader.neededFrom, expected);
  });
}

test('a follower that was given up while it was down gets five minutes again when it returns', () => {
  const leader = new Leader();
  leader.hello();
  leader.copied(10);
  leader.rig.input({ type: 'disconnected', node: 'c' });
  leader.append(500);
  leader.pass(6 * minute);
  assert.is(leader.neededFrom, nothing);

  leader.hello(10);
  leader.copied(20);
  assert.is(leader.neededFrom, 20);
});

test('a leader keeps nothing for a node whose move was cancelled', () => {
  const leader = new Leader();
  leader.snapshot();

  leader.rig.read({ replicas: ['a', 'b'] });
  leader.pass(0);
  leader.snapshot({ readBytes: 1 });

  assert.is(leader.neededFrom, nothing);
});

test('the backoff between snapshots grows up to five minutes, and ends when commits need the follower', () => {
  const leader = new Leader();
  const offer = [['c', 'tooFarBehind']];
  const failAfterTwoMinutes = () =>
    leader.snapshot({ stage: 'failed', beganAt: leader.rig.now - 2 * minute });
  leader.log.floor = 500;

  failAfterTwoMinutes();
  assert.equal(leader.hello(), offer);
  for (const minutes of [2, 4, 5]) {
    failAfterTwoMinutes();
    leader.pass(minutes * minute - 1);
    assert.equal(leader.hello(), []);
    leader.pass(1);
    assert.equal(leader.hello(), offer);
  }

  failAfterTwoMinutes();
  leader.rig.input({ type: 'disconnected', node: 'b' });
  assert.equal(leader.hello(), offer);
});

test('a follower waits half a second after a snapshot that failed', () => {
  const rig = new ReplicaRig('c');
  const { attempt } = helloIn(rig.read());
  rig.receive('a', {
    type: 'tooFarBehind',
    attempt,
    leaderEpoch: 1,
    differsFrom: 0,
    partitionBytes: 0,
  });

  assert.equal(sent(rig.input({ type: 'installed', log: logOf(emptyLog) })), []);
  assert.equal(sent(rig.pass(501)), [['a', 'hello']]);
});

test("the catalog's leader keeps entries for a node that only observes it", () => {
  const identity = { ...member('a'), incarnation: 'a-1', isObserver: true };
  const machine = new ReplicaMachine(identity, logOf(emptyLog));
  const versioned = { version: 1, record: record({ replicas: ['a', 'b'] }) };
  machine.step({ type: 'record', versioned, isCurrent: true }, 0);

  const progress = { stage: 'sent', beganAt: 0, end: 0, estimatedBytes: 0, readBytes: 0 } as const;
  machine.step({ type: 'snapshot', to: 'd', progress }, 0);
  machine.step({ type: 'tick' }, minute);

  const { catchUpTracker } = machine.leading!;
  assert.is(
    catchUpTracker.neededFrom(() => true),
    0,
  );
  assert.equal(catchUpTracker.progress, []);
});

/** A leader whose follower `c` lacks one committed entry, and one more that `b` has. */
function withCloseFollower(): Leader {
  const leader = new Leader();
  leader.hello();
  leader.append(1);
  leader.copied(1_000);
  leader.append(1);
  return leader;
}

test('a follower that is always one entry behind joins the in-sync set', () => {
  const leader = withCloseFollower();
  assert.is(of(leader.copied(1_001), 'propose').length, 1);
});

test('commits wait at most a second for a follower that is about to join', () => {
  const leader = withCloseFollower();
  assert.is(leader.log.committed, 1_001);

  leader.pass(1_001);
  assert.is(leader.log.committed, 1_002);
});

test.run();
