import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ReplyValue } from './input-and-effect-types.ts';
import { OneQueueLeader } from './test/one-queue-leader.ts';
import { applyOne } from './test/test-leader.ts';

const ack = { kind: 'ack' } as const;
const release = { kind: 'release' } as const;
const extend = { kind: 'extend', leaseMs: 5_000 } as const;
const waiting = { max: 1, waitMs: 60_000, leaseMs: undefined, consumer: 'c', user: 'u' };

/** Reduces replies to their refusal codes or outcomes. */
function saidBy(value: ReplyValue | undefined): unknown[] {
  if (value === undefined) {
    return ['nothing'];
  }
  if (value.type === 'refused') {
    return [value.refused];
  }
  if (value.type !== 'published' && value.type !== 'settled') {
    return [value.type];
  }
  return value.outcomes.map((one) =>
    'refused' in one ? one.refused : 'outcome' in one ? one.outcome : 'accepted',
  );
}

test('after a step-down, replies reflect whether the entries were committed, lost or partly kept', () => {
  const lost = 'partition_unavailable';
  const said = [
    [0, [lost, lost], [lost]],
    [1, ['outcome_unknown', 'outcome_unknown'], [lost]],
    [3, ['accepted', 'accepted'], ['acked']],
  ] as const;
  for (const [kept, sends, acks] of said) {
    const leader = new OneQueueLeader();
    leader.send({});
    const grants = leader.receive(1);
    leader.slowDown();
    leader.send({}, {});
    const sent = leader.responses.length - 1;
    leader.settle(grants, ack);
    leader.failOver(kept);
    assert.equal(saidBy(leader.responses[sent]), sends);
    assert.equal(saidBy(leader.response), acks);
    assert.equal(
      [leader.group.accepted, leader.group.acked],
      [1 + Math.min(kept, 2), kept === 3 ? 1 : 0],
    );
  }
});

test('outcomes decided before a step-down stay valid when other entries are lost', () => {
  const leader = new OneQueueLeader({ maxLength: 3 });
  const [first, second, third] = leader.lease(3);
  leader.slowDown();
  leader.send({});
  assert.equal(saidBy(leader.response), ['queue_full']);
  const items = [
    { claim: first!.lease, action: ack },
    { claim: second!.lease, action: extend },
    { claim: third!.lease, action: release },
    { claim: undefined, action: ack },
  ];
  leader.ask({ type: 'settle', group: leader.group.id, items, by: 'u' });
  leader.failOver();
  assert.equal(saidBy(leader.response), [
    'partition_unavailable',
    'extended',
    'released',
    'stale_lease',
  ]);
});

test('messages that were being read when the queue was paused are delivered after the pause', () => {
  const leader = new OneQueueLeader();
  leader.send({});
  leader.slowReads();
  leader.ask({ type: 'receive', group: leader.group.id, ...waiting });
  leader.define({ paused: true });
  leader.read();
  assert.equal(leader.leased, []);
  leader.define({ paused: false });
  assert.is(leader.leased.length, 1);
});

test('at a step-down, a request that appended nothing is told to try another leader', () => {
  const leader = new OneQueueLeader();
  leader.lease(1);
  leader.ask({ type: 'receive', group: leader.group.id, ...waiting });
  leader.failOver();
  assert.equal(saidBy(leader.response), ['partition_unavailable']);
});

test('an operation that waits for its turn behind another one has changed nothing', () => {
  const leader = new OneQueueLeader();
  leader.lease(2);
  leader.slowDown();
  leader.ask({ type: 'purge', group: leader.group.id, scope: 'all', by: 'u' });
  leader.redrive();
  leader.failOver();
  assert.equal(leader.responses.slice(-2).flatMap(saidBy), [
    'outcome_unknown',
    'partition_unavailable',
  ]);
  assert.is(leader.group.live, 2);
});

test('a consumer waits for a group that is not defined yet, but not for a removed one', () => {
  const leader = new OneQueueLeader();
  const early = { type: 'receive', group: 7, ...waiting } as const;
  const asked = leader.responses.length;
  leader.ask(early);
  leader.ask({ ...early, waitMs: 500 });
  assert.equal(saidBy(leader.ask({ ...early, waitMs: 0 })), ['queue_not_found']);
  leader.pass(600);
  assert.equal(leader.responses.slice(asked, asked + 2).flatMap(saidBy), ['nothing', 'received']);
  const definition = { ...leader.group.definition, id: 7, catalogOffset: 7 };
  leader.ask(applyOne({ type: 'define', definition }));
  leader.ask({
    type: 'publish',
    messages: [{ message: { stream: 7 }, sequence: 0 }],
    producer: undefined,
  });
  assert.equal(saidBy(leader.responses[asked]), ['received']);
  assert.is(leader.leased.length, 1);
  assert.equal(saidBy(leader.ask({ ...early, group: 6 })), ['queue_not_found']);
});

test('a publish that names an unknown or removed queue is refused whole, and uses no sequence number', () => {
  const leader = new OneQueueLeader();
  const producer = { id: 'p', oneShot: false, fingerprint: 0 };
  const send = (...streams: number[]) => {
    const messages = streams.map((stream, sequence) => ({ message: { stream }, sequence }));
    return leader.ask({ type: 'publish', messages, producer });
  };
  const { id } = leader.group;
  assert.equal(saidBy(send(id, 7)), ['partition_unavailable']);
  leader.ask(
    applyOne({
      type: 'define',
      definition: { ...leader.group.definition, id: 7, catalogOffset: 7 },
    }),
  );
  assert.equal(saidBy(send(id, 6)), ['queue_not_found']);
  assert.is(leader.group.accepted, 0);
  const said = send(id, 7, 0);
  assert.equal(
    said?.type === 'published' &&
      said.outcomes.map((one) => ('refused' in one ? one.refused : 'taken')),
    ['taken', 'taken', 'queue_not_found'],
  );
});

type Deed = (leader: OneQueueLeader) => void;
const deeds: readonly Deed[] = [
  (leader) => leader.send({}, {}),
  (leader) => leader.send({ dueAt: leader.now + 500, dedupId: 'd' }),
  (leader) => leader.ask({ type: 'receive', group: leader.group.id, ...waiting }),
  (leader) => leader.ask({ type: 'receive', group: leader.group.id, ...waiting, waitMs: 0 }),
  (leader) => leader.settle(leader.leased.slice(0, 1), ack),
  (leader) => leader.settle(leader.leased.slice(0, 2), { kind: 'nack', delayMs: 100, error: '' }),
  (leader) => leader.reject(leader.leased.slice(-1)),
  (leader) => leader.settle(leader.leased.slice(-1), release),
  (leader) => leader.ask({ type: 'purge', group: leader.group.id, scope: 'all', by: 'u' }),
  (leader) => leader.redrive(),
  (leader) => leader.pass(700),
  (leader) => leader.slowDown(),
  (leader) => leader.store(),
];

test('a step-down responds to every request once, and refuses none that is in the log', async () => {
  const limited = { maxLength: 6, dropOldest: true };
  const options = fc.constantFrom({}, limited);
  await fc.assert(
    fc.property(
      options,
      fc.array(fc.nat(deeds.length - 1), { maxLength: 60 }),
      fc.nat(3),
      (some, chosen, kept) => {
        const leader = new OneQueueLeader(some);
        for (const index of chosen) {
          deeds[index]!(leader);
        }
        const before = leader.group.accepted;
        leader.failOver(kept);
        for (const value of leader.responses) {
          assert.is.not(value, undefined);
        }
        assert.ok(leader.group.accepted >= before, 'what was committed stays');
        const { accepted, live, acked, expired, droppedTotal, dead } = leader.group;
        assert.is(accepted, live + acked + expired + droppedTotal + dead.count);
      },
    ),
    { numRuns: 300 },
  );
});

test.run();
