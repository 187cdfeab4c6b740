import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import { decodeGroupState, encodeGroupState } from '../../groups/checkpoint/group-state-codec.ts';
import { defaultGroupOptions, type GroupOptions } from '../../groups/group-options.ts';
import type { ReplyValue, SettleAction } from '../input-and-effect-types.ts';
import { applyOne, TestLeader } from '../test/test-leader.ts';

const topic = {
  id: 1,
  name: 't',
  owner: 'o',
  partitions: 1,
  createdAt: 1,
  catalogOffset: 1,
  retentionMs: 1_000_000,
  ttlMs: 0,
  retentionBytes: 1_000_000,
};
const latest = Number.MAX_SAFE_INTEGER;
const group = 2;

/**
 * A test leader with a topic, and a subscription to half of its messages. The log is read two rows
 * at a time.
 */
class SeekingLeader extends TestLeader {
  /** The offsets and dates of the messages that match the filter. */
  published: { readonly offset: number; readonly at: number }[] = [];

  /** `earlier`: messages that are published before the subscription is made. */
  constructor(options: Partial<GroupOptions> = {}, { earlier = 1, ttlMs = 0 } = {}) {
    super({ logRowsMax: 2 });
    this.request(applyOne({ type: 'defineTopic', definition: topic }));
    const shape = {
      name: 's',
      owner: 'o',
      createdAt: 1,
      filter: 't/x',
      fill: undefined,
      catalogOffset: 2,
    };
    for (let index = 0; index < earlier; index++) {
      this.publish(0, ttlMs);
    }
    const definition = {
      ...shape,
      ...defaultGroupOptions,
      leaseMs: 1_000,
      maxAttempts: 2,
      ...options,
      id: group,
    };
    this.request(applyOne({ type: 'define', definition }));
  }

  get group() {
    return this.partition.log.state.groups.get(group)!;
  }

  get groupOfCheckpoint() {
    const { garbage } = this.partition.log.state;
    return decodeGroupState(encodeGroupState(this.group, 0), () => garbage.shared).group;
  }

  publish(dueAt = 0, ttlMs = 0): void {
    const offset = this.partition.log.logEnd;
    const messages = ['t/x', 't/y'].map((address) => {
      return {
        message: { stream: topic.id, address, payload: new Uint8Array(3), dueAt },
        sequence: 0,
        ttlMs,
      };
    });
    this.request({ type: 'publish', messages, producer: undefined });
    if (this.partition.log.logEnd > offset) {
      this.published.push({ offset, at: this.now });
    }
  }

  receive(max: number): readonly LeaseGrant[] {
    this.request({
      type: 'receive',
      group,
      max,
      waitMs: 0,
      leaseMs: undefined,
      consumer: 'c',
      user: 'u',
    });
    const value = this.response;
    return value?.type === 'received' ? value.grants : [];
  }

  settle(grants: readonly LeaseGrant[], action: SettleAction): ReplyValue | undefined {
    const items = grants.map(({ lease }) => ({ claim: lease, action }));
    this.request({ type: 'settle', group, items, by: 'u' });
    return this.response;
  }

  seek(from: number, time = 0): number {
    return this.request({ type: 'seek', group, from, time, by: 'u' });
  }

  slowDown(isSlow = true): void {
    this.delaysWrites = isSlow;
    this.delaysReads = isSlow;
  }

  speedUp(): void {
    this.slowDown(false);
    this.work();
  }

  /** Forgets published messages whose writes are about to be lost. */
  forgetUnstored(): this {
    this.published = this.published.filter(({ offset }) => offset < this.rows.length);
    return this;
  }
}

const counts = ({ group: { accepted, live, acked, dropped, dead } }: SeekingLeader) => {
  return { accepted, live, acked, skipped: dropped[3], dead: dead.count };
};
const offsetsOf = (grants: readonly LeaseGrant[]) => grants.map(({ lease }) => lease.offset);
const ack = { kind: 'ack' } as const;

function withMessages(count: number, options: Partial<GroupOptions> = {}): SeekingLeader {
  const leader = new SeekingLeader(options);
  for (let index = 0; index < count; index++) {
    leader.publish();
  }
  return leader;
}

test('a seek to the end skips all messages, including leased ones', () => {
  const leader = withMessages(4);
  const leased = leader.receive(1);
  const id = leader.seek(latest);
  assert.equal(leader.responses[id], { type: 'sought', dropped: 4, again: 0, seeking: false });
  assert.equal(counts(leader), { accepted: 4, live: 0, acked: 0, skipped: 4, dead: 0 });
  assert.equal(leader.settle(leased, ack), {
    type: 'settled',
    outcomes: [{ refused: 'stale_lease', cancelled: true }],
  });
  leader.publish();
  assert.equal(offsetsOf(leader.receive(9)), [leader.published.at(-1)!.offset]);
});

test('a forward seek skips earlier messages, including returned and scheduled ones', () => {
  const leader = withMessages(6, { maxAttempts: 5 });
  const [, first, second, , , last] = leader.published.map(({ offset }) => offset);
  leader.settle(leader.receive(2), { kind: 'nack', delayMs: 0, error: '' });
  leader.settle(leader.receive(1), { kind: 'nack', delayMs: 50_000, error: '' });
  const id = leader.seek(last!);
  assert.equal(leader.responses[id], { type: 'sought', dropped: 4, again: 0, seeking: false });
  assert.equal(
    [leader.group.stateOf(first!), leader.group.stateOf(second!)],
    ['dropped', 'dropped'],
  );
  assert.equal(offsetsOf(leader.receive(9)).length, 2);
});

test('a backward seek redelivers ended messages first, in order, and counts them as new', () => {
  const leader = withMessages(5);
  leader.settle(leader.receive(3), ack);
  const [before, ...own] = leader.published.map(({ offset }) => offset);
  const id = leader.seek(0);
  // The first message predates the subscription. The seek adds it.
  assert.equal(leader.responses[id], { type: 'sought', dropped: 0, again: 4, seeking: false });
  assert.equal(counts(leader), { accepted: 9, live: 6, acked: 3, skipped: 0, dead: 0 });
  const grants = leader.receive(4);
  assert.equal(offsetsOf(grants), [before, ...own.slice(0, 3)]);
  assert.is(grants[1]!.lease.attempt, 1);
  leader.settle(grants, ack);
  assert.equal(offsetsOf(leader.receive(9)), own.slice(3));
});

test('a seek can go to a time, and leaves dead letters alone', () => {
  const leader = withMessages(2);
  leader.settle(leader.receive(1), { kind: 'reject', reason: 'r' });
  leader.settle(leader.receive(1), ack);
  leader.now += 1_000;
  leader.publish();
  leader.publish();
  leader.settle(leader.receive(1), ack);
  const id = leader.seek(0, leader.now);
  assert.equal(leader.responses[id], { type: 'sought', dropped: 0, again: 1, seeking: false });
  assert.equal(counts(leader), { accepted: 5, live: 2, acked: 2, skipped: 0, dead: 1 });
  leader.seek(0);
  assert.equal(counts(leader).dead, 1);
  assert.is(leader.receive(9).length, 4);
});

test('a second seek is refused while one runs, and a restart goes on with the first', () => {
  const leader = withMessages(6);
  leader.settle(leader.receive(6), ack);
  leader.slowDown();
  leader.seek(0);
  leader.storeOne();
  leader.readOne();
  leader.storeOne();
  assert.ok(leader.group.seek);
  assert.equal(leader.groupOfCheckpoint.seek, leader.group.seek);
  const second = leader.seek(latest);
  assert.equal(leader.responses[second], { type: 'refused', refused: 'seek_in_progress' });
  leader.restart();
  leader.speedUp();
  assert.is(leader.group.seek, undefined);
  assert.is(leader.receive(9).length, 7);
});

test('a redrive is refused during a seek', () => {
  const leader = withMessages(6);
  leader.settle(leader.receive(1), { kind: 'reject', reason: 'r' });
  const redrive = () => leader.request({ type: 'redrive', group, offsets: undefined, by: 'u' });
  leader.slowDown();
  leader.seek(leader.published[4]!.offset);
  const early = redrive();
  leader.storeOne();
  assert.ok(leader.group.seek);
  assert.equal(leader.responses[early], { type: 'refused', refused: 'seek_in_progress' });
  const later = redrive();
  assert.equal(leader.responses[later], { type: 'refused', refused: 'seek_in_progress' });
  leader.speedUp();
  assert.is(leader.group.seek, undefined);
  const last = redrive();
  assert.equal(leader.responses[last], { type: 'done', count: 1 });
  assert.equal(counts(leader).dead, 0);
  assert.is(leader.receive(9).length, 4);
});

test('a seek ends all earlier leases, also across a restart', () => {
  for (const position of [0, latest]) {
    const leader = withMessages(2);
    const leased = leader.receive(2);
    leader.seek(position);
    leader.restart();
    const refused = { refused: 'stale_lease', ...(position === latest && { cancelled: true }) };
    assert.equal(leader.settle(leased, ack), { type: 'settled', outcomes: [refused, refused] });
    assert.is(leader.receive(9).length, position === 0 ? 3 : 0);
  }
});

test('a seek rules out the late ack of a lease from before it, and of no later one', () => {
  const leader = withMessages(1, { maxAttempts: 3 });
  const ackLate = ([first]: readonly LeaseGrant[]) =>
    leader.ask({
      type: 'settle',
      group,
      items: [{ claim: first!.lease, action: ack }],
      by: 'u',
      late: true,
    });
  const expire = () => {
    const grants = leader.receive(9);
    leader.pass(1_300);
    return grants.slice(-1);
  };
  const before = expire();
  leader.seek(0);
  assert.equal(ackLate(before), { type: 'settled', outcomes: [{ refused: 'stale_lease' }] });
  assert.equal(ackLate(expire()), { type: 'settled', outcomes: [{ outcome: 'acked' }] });
});

test('a message from before the subscription keeps its deadline when the first regular message ends', () => {
  const leader = new SeekingLeader({}, { ttlMs: 5_000 });
  leader.publish();
  leader.publish();
  leader.seek(0);
  const [before] = leader.published;
  leader.settle(leader.receive(9).slice(1, 2), ack);
  assert.equal(counts(leader), { accepted: 3, live: 2, acked: 1, skipped: 0, dead: 0 });
  assert.is(leader.group.deadlineOf(before!.offset, before!.at), before!.at + 5_000);
});

test('rows read for a purged seek are not used for the next seek', () => {
  const leader = withMessages(6);
  leader.settle(leader.receive(6), ack);
  leader.slowDown();
  leader.seek(leader.published[4]!.offset);
  leader.storeOne();
  leader.request({ type: 'purge', group, scope: 'all', by: 'u' });
  leader.storeOne();
  leader.seek(0);
  leader.storeOne();
  leader.speedUp();
  assert.is(leader.receive(9).length, 7);
});

test('a seek does not count messages that the fill had left out', () => {
  const leader = new SeekingLeader();
  const other = 3;
  const filled = 4;
  leader.request(
    applyOne({
      type: 'defineTopic',
      definition: { ...topic, id: other, name: 'u', catalogOffset: 3 },
    }),
  );
  leader.publish();
  const message = { stream: other, address: 'u/x', payload: new Uint8Array(3) };
  leader.request({ type: 'publish', messages: [{ message, sequence: 0 }], producer: undefined });
  leader.request({ type: 'purgeTopic', topic: other, by: 'u' });
  leader.publish();
  const shape = {
    ...defaultGroupOptions,
    id: filled,
    name: 'f',
    owner: 'o',
    createdAt: 1,
    filter: '*/x',
  };
  leader.request(
    applyOne({
      type: 'define',
      definition: { ...shape, fill: { from: 0, time: 0 }, catalogOffset: 4 },
    }),
  );
  leader.publish();
  leader.request({
    type: 'seek',
    group: filled,
    from: leader.published.at(-1)!.offset,
    time: 0,
    by: 'u',
  });
  assert.equal(leader.response, { type: 'sought', dropped: 3, again: 0, seeking: false });
});

test('a publish during a seek hides no message from before the subscription', () => {
  const leader = new SeekingLeader({}, { earlier: 4 });
  leader.slowDown();
  leader.seek(0);
  while (leader.group.accepted === 0) {
    leader.storeOne();
    leader.readOne();
  }
  leader.publish();
  leader.speedUp();
  assert.equal(counts(leader), { accepted: 5, live: 5, acked: 0, skipped: 0, dead: 0 });
  leader.settle(leader.receive(9).slice(1, 2), { kind: 'reject', reason: 'r' });
  assert.is(leader.group.isRetained(leader.published[1]!.offset), true);
  leader.request({ type: 'purge', group, scope: 'all', by: 'u' });
  assert.equal(counts(leader), { accepted: 5, live: 0, acked: 0, skipped: 0, dead: 0 });
});

test('returned messages later in the log do not block a seek', () => {
  const { returnedMax } = limits;
  Object.assign(limits, { returnedMax: 4 });
  try {
    const leader = withMessages(8, { maxAttempts: 5 });
    leader.settle(leader.receive(3), ack);
    leader.settle(leader.receive(3), { kind: 'nack', delayMs: 0, error: '' });
    leader.seek(0);
    const seen = new Set<number>();
    for (let round = 0; round < 9; round++) {
      const grants = leader.receive(9);
      for (const offset of offsetsOf(grants)) {
        seen.add(offset);
      }
      leader.settle(grants, ack);
    }
    assert.is(leader.group.seek, undefined);
    assert.is(seen.size, 9);
  } finally {
    Object.assign(limits, { returnedMax });
  }
});

test('a purge ends a seek', () => {
  const leader = withMessages(6);
  leader.settle(leader.receive(6), ack);
  leader.slowDown();
  leader.seek(0);
  leader.storeOne();
  leader.request({ type: 'purge', group, scope: 'waiting', by: 'u' });
  leader.speedUp();
  assert.is(leader.group.seek, undefined);
  assert.is(leader.group.live, 0);
});

test('a purged seek gets a response, even if another seek begins during its read', () => {
  const leader = withMessages(6);
  leader.slowDown();
  const first = leader.seek(0);
  leader.storeOne();
  leader.request({ type: 'purge', group, scope: 'waiting', by: 'u' });
  const second = leader.seek(latest);
  leader.storeOne();
  leader.speedUp();
  const ended = { type: 'sought', dropped: 0, again: 0, seeking: false };
  assert.equal([leader.responses[first], leader.responses[second]], [ended, ended]);
});

test('a seek whose slice was not stored gets a response when a purge ends it', () => {
  const leader = withMessages(6);
  leader.slowDown();
  const waits = leader.seek(0);
  leader.storeOne();
  leader.readOne();
  leader.refuse();
  leader.request({ type: 'purge', group, scope: 'waiting', by: 'u' });
  leader.speedUp();
  leader.tick(2_000);
  assert.equal(leader.responses[waits], { type: 'sought', dropped: 0, again: 0, seeking: false });
});

const step = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant('publish' as const),
      dueAt: fc.constantFrom(0, 0, 700),
    }),
  },
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant('receive' as const),
      max: fc.integer({ min: 1, max: 3 }),
    }),
  },
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constantFrom('ack' as const, 'ack' as const, 'nack' as const, 'reject' as const),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant('seek' as const),
      position: fc.nat(12),
      isTime: fc.boolean(),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('wait' as const),
      ms: fc.integer({ min: 1, max: 800 }),
    }),
  },
  { weight: 8, arbitrary: fc.record({ kind: fc.constantFrom('store' as const, 'read' as const) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constantFrom('slow' as const, 'fast' as const, 'purge' as const),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constantFrom('refuse' as const, 'restart' as const) }),
  },
);

type Step = typeof step extends fc.Arbitrary<infer S> ? S : never;

function act(leader: SeekingLeader, held: LeaseGrant[], one: Step): void {
  if (one.kind === 'publish') {
    leader.publish(one.dueAt && leader.now + one.dueAt);
  } else if (one.kind === 'receive') {
    held.push(...leader.receive(one.max));
  } else if (one.kind === 'ack') {
    leader.settle(held.splice(-2), ack);
  } else if (one.kind === 'nack') {
    leader.settle(held.splice(-1), { kind: 'nack', delayMs: 0, error: '' });
  } else if (one.kind === 'reject') {
    leader.settle(held.splice(-1), { kind: 'reject', reason: 'r' });
  } else {
    actOnNode(leader, one);
  }
}

function actOnNode(leader: SeekingLeader, one: Step): void {
  if (one.kind === 'seek') {
    const position = leader.published[one.position % leader.published.length]!;
    if (one.isTime) {
      leader.seek(0, position.at);
    } else {
      leader.seek(one.position === 12 ? latest : position.offset);
    }
  } else if (one.kind === 'wait') {
    leader.tick(one.ms);
  } else if (one.kind === 'store') {
    leader.storeOne();
  } else if (one.kind === 'read') {
    leader.readOne();
  } else if (one.kind === 'slow') {
    leader.slowDown();
  } else if (one.kind === 'fast') {
    leader.speedUp();
  } else if (one.kind === 'purge') {
    leader.request({ type: 'purge', group, scope: 'waiting', by: 'u' });
  } else if (one.kind === 'refuse') {
    leader.forgetUnstored().refuse();
  } else {
    leader.forgetUnstored().restart();
  }
}

/** Checks that accepted = live + dead + acked + expired + dropped. */
function checkLaw({ group: one }: SeekingLeader): void {
  assert.is(one.accepted, one.live + one.dead.count + one.acked + one.expired + one.droppedTotal);
}

test('after any history, a seek ends all earlier messages and delivers each later one once', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 120, size: 'max' }), fc.nat(11), (steps, position) => {
      const leader = withMessages(3);
      const held: LeaseGrant[] = [];
      for (const one of steps) {
        act(leader, held, one);
        checkLaw(leader);
      }
      leader.speedUp();
      leader.tick(5_000);
      leader.tick(5_000);
      assert.is(leader.group.seek, undefined);
      const { offset } = leader.published[position % leader.published.length]!;
      leader.seek(offset);
      const { group: one } = leader;
      checkLaw(leader);
      for (const message of leader.published) {
        const isBefore = message.offset < offset;
        const expected = isBefore
          ? ['acked', 'dropped', 'dead', 'expired']
          : ['waiting', 'scheduled', 'dead'];
        const state = one.stateOf(message.offset);
        assert.ok(expected.includes(state), `${message.offset} of ${offset} is ${state}`);
      }
      const rest = leader.published.filter(
        (message) => message.offset >= offset && !one.dead.has(message.offset),
      );
      leader.restart();
      leader.tick(1_000);
      const got: number[] = [];
      for (let grants = leader.receive(9); grants.length > 0; grants = leader.receive(9)) {
        got.push(...offsetsOf(grants));
      }
      assert.equal(
        got.toSorted((x, y) => x - y),
        rest.map((message) => message.offset),
      );
    }),
    { numRuns: 100 },
  );
});

test('redriven messages that wait behind a later message of their key do not block a seek', () => {
  const leader = new SeekingLeader({ ordered: 'key' }, { earlier: 0 });
  const message = { stream: topic.id, address: 't/x', key: 'a', keyHash: 1 };
  const messages = new Array(7).fill({ message, sequence: 0 });
  leader.request({ type: 'publish', messages, producer: undefined });
  for (let dead = 0; dead < 6; dead++) {
    leader.settle(leader.receive(1), { kind: 'reject', reason: '' });
  }
  leader.request({ type: 'redrive', group, offsets: undefined, by: 'u' });
  const { returnedMax } = limits;
  Object.assign(limits, { returnedMax: 4 });
  try {
    leader.seek(0);
    for (const _ of messages) {
      leader.settle(leader.receive(1), ack);
    }
    assert.equal([leader.group.seek, leader.group.acked], [undefined, 7]);
  } finally {
    Object.assign(limits, { returnedMax });
  }
});

test('a seek skips the messages that a rule of postponement was testing when it began', () => {
  const leader = withMessages(3);
  leader.delaysReads = true;
  leader.request({
    type: 'postpone',
    group,
    search: 'size:3',
    rate: '',
    partitions: 1,
    forMs: 9_000,
    by: 'u',
  });
  leader.seek(leader.published.at(-1)!.offset);
  leader.delaysWrites = true;
  leader.read();
  // The seek reads on while the rule's entry, if there is one, is not committed.
  while (leader.reads.length > 0) {
    leader.read();
  }
  leader.speedUp();
  assert.equal([counts(leader).skipped, counts(leader).live], [2, 1]);
});

test.run();
