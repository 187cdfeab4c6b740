import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type IEntry, Outcome } from '../../../../proto/log/protobuf-types.ts';
import type { Lease, LeaseGrant } from '../../dispatch/leases/lease.ts';
import type { LeaseClaim } from '../../dispatch/leases/lease-token.ts';
import type { SettleAction } from '../input-and-effect-types.ts';
import { deadEntry, returnedEntry, settledEntry } from '../settle-entries.ts';
import { OneQueueLeader, offsetsOf } from '../test/one-queue-leader.ts';

const ack = { kind: 'ack' } as const;
const actions: readonly SettleAction[] = [
  ack,
  { kind: 'nack', delayMs: 0, error: '' },
  { kind: 'nack', delayMs: 300, error: '' },
  { kind: 'reject', reason: 'r' },
  { kind: 'extend', leaseMs: 500 },
  { kind: 'release' },
];

function settle(
  leader: OneQueueLeader,
  claims: readonly LeaseClaim[],
  action: SettleAction = ack,
  late = false,
) {
  const items = claims.map((claim) => ({ claim, action }));
  const response = leader.ask({ type: 'settle', group: 1, items, by: 'u', late });
  assert.is(response.type, 'settled');
  return response.type === 'settled'
    ? response.outcomes.map((one) => ('refused' in one ? one.refused : one.outcome))
    : [];
}

const leasesOf = (grants: readonly LeaseGrant[]) => grants.map(({ lease }) => lease);
/** The lease as release 0.2.0 would have granted it. */
const withoutStamp = (lease: Lease, index: number) => ({ ...lease, nonce: index + 1 });

/**
 * Returns the leader of a store that has gone back unnoticed: it repeats the epochs and offsets of
 * a new store.
 */
function goneBack(options = {}): OneQueueLeader {
  const leader = new OneQueueLeader(options);
  leader.now += 60_000;
  return leader;
}

/** Receives and acks until nothing is left, and returns the offsets. */
function drain(leader: OneQueueLeader): number[] {
  const offsets: number[] = [];
  for (let emptyRounds = 0; emptyRounds < 3;) {
    const grants = leader.receive(4);
    settle(leader, leasesOf(grants));
    offsets.push(...offsetsOf(grants));
    assert.ok(offsets.length < 1_000, 'messages are delivered without end');
    emptyRounds = grants.length === 0 ? emptyRounds + 1 : 0;
    if (grants.length === 0) {
      leader.pass(2_000);
    }
  }
  return offsets;
}

test('a token from before an unnoticed restore does not fit the lease of a new message of equal size', () => {
  const old = new OneQueueLeader().lease(2);
  const leader = goneBack();
  const grants = leader.lease(2);
  assert.equal(offsetsOf(grants), offsetsOf(old));
  assert.is(grants[0]!.lease.leaderEpoch, old[0]!.lease.leaderEpoch);
  assert.equal(settle(leader, leasesOf(old)), ['stale_lease', 'stale_lease']);
  leader.pass(2_000);
  assert.equal(settle(leader, leasesOf(old), ack, true), ['stale_lease', 'stale_lease']);
  assert.equal(settle(leader, leasesOf(grants), ack, true), ['acked', 'acked']);
});

test('a later leader does not adopt a token from before an unnoticed restore', () => {
  for (const action of actions) {
    const old = new OneQueueLeader().lease(2);
    const leader = goneBack();
    leader.send({}, {});
    leader.restart();
    assert.equal(
      settle(leader, leasesOf(old), action),
      ['stale_lease', 'stale_lease'],
      action.kind,
    );
    assert.equal(drain(leader), offsetsOf(old));
  }
});

test('a token does not fit the same message in another group with its id', () => {
  const leader = new OneQueueLeader();
  const grants = leader.lease(1);
  leader.restart();
  leader.group.definition = { ...leader.group.definition, createdAt: 2 };
  assert.equal(settle(leader, leasesOf(grants)), ['stale_lease']);
});

test('a token of release 0.2.0 settles its message, also when the index is stored', () => {
  const leader = new OneQueueLeader();
  const grants = leader.lease(8);
  leader.checkpoint();
  leader.restart();
  assert.equal(settle(leader, leasesOf(grants).map(withoutStamp)), Array(8).fill('acked'));
  assert.is(leader.group.live, 0);
});

test('a token of release 0.2.0 does not settle a message from a later epoch', () => {
  const old = new OneQueueLeader().lease(2).slice(1);
  const leader = goneBack();
  leader.restart();
  leader.partition.log.epochs.append(2, leader.rows.length - 1);
  leader.send({});
  assert.equal(settle(leader, leasesOf(old).map(withoutStamp)), ['stale_lease']);
  assert.equal(drain(leader), offsetsOf(old));
});

test('a token of release 0.2.0 does not settle a message of feature level 6', () => {
  const old = new OneQueueLeader().lease(1);
  const leader = goneBack({ drawTermNonce: () => 7 });
  leader.send({});
  leader.restart();
  assert.equal(settle(leader, leasesOf(old).map(withoutStamp)), ['stale_lease']);
  assert.equal(drain(leader), offsetsOf(old));
});

test('no message is delivered while its token is checked, and a waiting receive goes on afterwards', () => {
  const leader = new OneQueueLeader();
  const [first, second] = leader.lease(2);
  leader.restart();
  leader.slowReads();
  const acking = [0, 1].map(() =>
    leader.request({
      type: 'settle',
      group: 1,
      items: [{ claim: first!.lease, action: ack }],
      by: 'u',
    }),
  );
  leader.request({
    type: 'receive',
    group: 1,
    max: 9,
    waitMs: 0,
    leaseMs: undefined,
    consumer: 'c',
    user: 'u',
  });
  leader.read();
  assert.equal(leader.responses[acking[0]!], { type: 'settled', outcomes: [{ outcome: 'acked' }] });
  assert.is(leader.responses[acking[1]!]?.type, 'settled');
  assert.equal(offsetsOf(leader.leased.slice(2)), offsetsOf([second!]));
});

test('a leader that steps down during a check sends the request to its successor', () => {
  const leader = new OneQueueLeader();
  const grants = leader.lease(1);
  leader.restart();
  leader.slowReads();
  leader.settle(grants, ack);
  leader.failOver();
  assert.equal(leader.response, { type: 'refused', refused: 'partition_unavailable' });
});

/** The steps of a log: messages, and other entries that shift their offsets. */
const steps = fc.array(
  fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({
        size: fc.constantFrom(10, 10, 3, 25),
        key: fc.constantFrom('', 'a', 'b'),
      }),
    },
    fc.constantFrom('other entry', 'ack', 'nack', 'checkpoint', 'restart'),
  ),
  { minLength: 3, maxLength: 25 },
);
type Steps = typeof steps extends fc.Arbitrary<infer T> ? T : never;
const queueOptions = fc.constantFrom({ maxAttempts: 99 }, { maxAttempts: 99, ordered: 'key' });

function play(leader: OneQueueLeader, played: Steps): OneQueueLeader {
  for (const step of played) {
    if (typeof step === 'object') {
      leader.send(step);
    } else if (step === 'other entry') {
      leader.input({ type: 'trim', below: 0 });
    } else if (step === 'checkpoint') {
      leader.checkpoint();
    } else if (step === 'restart') {
      leader.restart();
    } else {
      leader.settle(leader.receive(1), step === 'ack' ? ack : actions[1]!);
    }
  }
  return leader;
}

/** Returns the leases of one history, and the leader of another history that has a later epoch. */
function twoHistories(before: Steps, after: Steps, options: object) {
  const abandoned = play(new OneQueueLeader(options), before);
  abandoned.receive(99);
  const leader = play(goneBack(options), after);
  while (leader.partition.log.leaderEpoch <= abandoned.partition.log.leaderEpoch) {
    leader.restart();
  }
  return { old: leasesOf(abandoned.leased), leader };
}

const action = fc.constantFrom(...actions);

test('tokens of another history settle nothing', async () => {
  await fc.assert(
    fc.property(
      steps,
      steps,
      queueOptions,
      action,
      fc.boolean(),
      (before, after, options, action, late) => {
        const { old, leader } = twoHistories(before, after, options);
        const { live } = leader.group;
        const entries = leader.rows.length;
        assert.equal(settle(leader, old, action, late), Array(old.length).fill('stale_lease'));
        assert.is(leader.rows.length, entries);
        assert.is(new Set(drain(leader)).size, live);
      },
    ),
  );
});

const upTo = (max: number) => fc.integer({ min: 0, max });
const anyClaim = fc.record({
  group: fc.constantFrom(1, 1, 1, 2),
  offset: upTo(30),
  from: upTo(30),
  size: fc.constantFrom(10, 11, 3, 4, 25, 26, 0),
  attempt: fc.constantFrom(1, 1, 2),
  leaderEpoch: upTo(6),
  nonce: upTo(9),
});

test('no token without a stamp, however stale or foreign, makes the counts of a queue wrong', async () => {
  const requests = fc.array(fc.tuple(fc.array(anyClaim, { maxLength: 30 }), action, fc.boolean()), {
    maxLength: 5,
  });
  await fc.assert(
    fc.property(steps, steps, queueOptions, requests, (before, after, options, requests) => {
      const { old, leader } = twoHistories(before, after, options);
      const { live, acked } = leader.group;
      for (const [claims, action, late] of requests) {
        settle(leader, [...claims, ...old.map(withoutStamp)], action, late);
        assert.is(leader.group.miscountedAt, 0);
      }
      const ended = leader.group.acked - acked + leader.group.dead.count;
      assert.is(drain(leader).length, live - ended);
      assert.equal(
        [leader.group.live, leader.group.liveBytes, leader.group.miscountedAt],
        [0, 0, 0],
      );
    }),
    { numRuns: 300 },
  );
});

/**
 * Stores the entry that release 0.2.0 appended for a token of an earlier leader, and starts again.
 */
function settleAsOldRelease(
  leader: OneQueueLeader,
  leases: readonly Lease[],
  kind: 'ack' | 'nack' | 'reject',
): void {
  const { group } = leader;
  const adopted = [...new Map(leases.map((lease) => [lease.offset, lease])).values()]
    .filter(
      ({ offset, attempt }) =>
        group.attemptsOfLive(offset) === attempt - 1 && !group.scheduled.has(offset),
    )
    .map((lease) => ({ ...lease, isReturned: group.returned.has(lease.offset) }));
  if (adopted.length === 0) {
    return;
  }
  const failed = adopted.map(
    (lease) => ({ lease, dueAt: 0, reason: 'nacked', error: '' }) as const,
  );
  const entries: Record<typeof kind, IEntry> = {
    ack: settledEntry(1, Outcome.ACKED, adopted, 'u'),
    nack: returnedEntry(1, failed, 'u'),
    reject: deadEntry(1, failed, 'u'),
  };
  leader.restartAfter(entries[kind]);
}

test('the ack at which release 0.2.0 stopped is ignored, and its messages are delivered', () => {
  const old = new OneQueueLeader().lease(3);
  const leader = goneBack();
  leader.send({ size: 4 }, { size: 4 }, { size: 4 });
  settleAsOldRelease(leader, leasesOf(old), 'ack');
  leader.checkpoint();
  leader.restart();
  assert.equal([leader.group.live, leader.group.acked], [3, 0]);
  assert.equal(drain(leader), offsetsOf(old));
  assert.equal([leader.group.live, leader.group.acked, leader.group.miscountedAt], [0, 3, 0]);
});

test('a correct ack after a wrong one of release 0.2.0 costs one more delivery', () => {
  const old = new OneQueueLeader().lease(1);
  const leader = goneBack();
  leader.send({ size: 20 }, { size: 20 });
  settleAsOldRelease(leader, leasesOf(old), 'ack');
  const second = old[0]!.lease.offset + 1;
  assert.equal(drain(leader), [second, second]);
  assert.equal([leader.group.live, leader.group.liveBytes, leader.group.miscountedAt], [0, 0, 0]);
});

test('a log with wrong settlements of release 0.2.0 is replayed, and messages sent later arrive', async () => {
  const wrong = fc.array(
    fc.tuple(upTo(8), upTo(4), fc.constantFrom('ack', 'ack', 'nack', 'reject')),
    { maxLength: 4 },
  );
  await fc.assert(
    fc.property(steps, steps, queueOptions, wrong, (before, after, options, requests) => {
      const { old, leader } = twoHistories(before, after, options);
      for (const [first, count, kind] of requests) {
        settleAsOldRelease(leader, old.slice(first, first + count + 1), kind);
      }
      drain(leader);
      const from = leader.rows.length;
      leader.send({}, {}, {});
      assert.equal([...new Set(drain(leader))], [from, from + 1, from + 2]);
    }),
    { numRuns: 500 },
  );
});

test.run();
