import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { type IEntry, Outcome } from '../../../../proto/log/protobuf-types.ts';
import type { ReplyValue } from '../input-and-effect-types.ts';
import { OneQueueLeader, offsetsOf } from '../test/one-queue-leader.ts';

type Options = ConstructorParameters<typeof OneQueueLeader>[0];
const uniqueQueue = (options: Options = {}) =>
  new OneQueueLeader({ dedupUntil: 'end', ...options });
const plain = { dedupId: 'a' } as const;
const replacing = { dedupId: 'a', replace: 'own' } as const;
const ack = { kind: 'ack' } as const;
const nack = { kind: 'nack', delayMs: 0, error: '' } as const;

/** The offset of each stored message, `duplicate of N`, or the code of a refusal. */
function outcomesOf(value: ReplyValue | undefined): (number | string)[] {
  assert.is(value?.type, 'published');
  return (value?.type === 'published' ? value.outcomes : []).map((outcome) => {
    if ('refused' in outcome) {
      return outcome.refused;
    }
    if (outcome.repeated) {
      return `retry of ${outcome.offset}`;
    }
    return outcome.duplicate ? `duplicate of ${outcome.offset}` : outcome.offset;
  });
}

test('an id is held while its message waits, runs and retries, whatever the window, and is free after the ack', () => {
  const leader = uniqueQueue({ dedupWindowMs: 0 });
  const [first, again] = outcomesOf(leader.send(plain, plain));
  assert.is(again, `duplicate of ${first}`);
  leader.pass(2 * limits.dedupWindowMsMax);
  leader.checkpoint();
  leader.restart();
  leader.settle(leader.receive(1), nack);
  const grants = leader.receive(1);
  assert.equal(outcomesOf(leader.send(plain)), [again]);
  leader.settle(grants, ack);
  assert.type(outcomesOf(leader.send(plain))[0], 'number');
});

const ends: Record<string, (leader: OneQueueLeader) => void> = {
  'a dead letter': (leader) => leader.reject(leader.receive(1)),
  'a purged message': (leader) =>
    leader.ask({ type: 'purge', group: 1, scope: 'waiting', by: 'u' }),
  'an expired message': (leader) => leader.pass(20_000),
};
for (const [what, end] of Object.entries(ends)) {
  test(`${what} holds no id`, () => {
    const leader = uniqueQueue({ ttlMs: 10_000 });
    leader.send(plain);
    end(leader);
    assert.type(outcomesOf(leader.send(plain))[0], 'number');
    assert.is(leader.group.uniqueJobIds?.count, 1);
  });
}

test('a replacement is one entry, and drops a ready, delayed, retrying or uncommitted message', () => {
  const leader = uniqueQueue({ retryDelayMs: 5_000, maxLength: 1 });
  leader.send(plain);
  leader.settle(leader.receive(1), nack);
  const before = leader.log.length;
  leader.send(replacing);
  leader.send({ ...replacing, dueAt: leader.now + 100 });
  const last = outcomesOf(leader.send(replacing, replacing)).at(-1);
  assert.equal(
    [leader.log.length - before, leader.group.droppedTotal, leader.group.live],
    [4, 4, 1],
  );
  leader.pass(10_000);
  assert.equal(offsetsOf(leader.receive(9)), [last]);
});

test('the newest replacement of a leased message runs after that message has ended, also with the next leader', () => {
  const leader = uniqueQueue({ ordered: 'key' });
  const [first] = outcomesOf(leader.send(plain));
  leader.receive(1);
  const [, last] = outcomesOf(leader.send(replacing, replacing));
  assert.equal(outcomesOf(leader.send(plain)), [`duplicate of ${last}`]);
  leader.ask({ type: 'retry', group: 1, offsets: undefined, delayed: true, by: 'u' });
  assert.equal(leader.receive(9), []);
  leader.checkpoint();
  leader.failOver();
  leader.pass(100);
  const second = leader.receive(9);
  assert.equal(offsetsOf(second), [first]);
  leader.settle(second, ack);
  assert.equal(offsetsOf(leader.receive(9)), [last]);
});

const failures: Record<
  string,
  (leader: OneQueueLeader, grants: ReturnType<OneQueueLeader['receive']>) => unknown
> = {
  'a nack': (leader, grants) => leader.settle(grants, nack),
  'a temporary nack': (leader, grants) => leader.settle(grants, { ...nack, temporary: true }),
  'a release': (leader, grants) => leader.settle(grants, { kind: 'release' }),
  'the end of its lease': (leader) => leader.pass(2_000),
};
for (const [what, fail] of Object.entries(failures)) {
  test(`after ${what}, a job is dropped for its waiting replacement`, () => {
    const leader = uniqueQueue({ retryDelayMs: 3_600_000, leaseMs: 1_000 });
    leader.send(plain);
    const grants = leader.receive(1);
    const next = outcomesOf(leader.send(replacing));
    fail(leader, grants);
    leader.pass(100);
    assert.equal([offsetsOf(leader.receive(9)), leader.group.live], [next, 1]);
  });
}

const obstacles: typeof failures = {
  'while another message is being deleted'(leader, grants) {
    leader.send({ dedupId: 'other', dueAt: leader.now + 60_000 });
    const [other] = leader.group.uniqueJobIds!.holdersOf('other');
    leader.slowDown();
    leader.settle(grants, nack);
    leader.ask({ ...other!, type: 'deleteMessage', group: 1, by: 'u' });
    leader.store();
  },
  'during a hand-over'(leader, grants) {
    leader.ask({ type: 'handOver' });
    leader.settle(grants, nack);
    leader.failOver();
  },
  'just before a crash'(leader, grants) {
    leader.slowDown();
    leader.settle(grants, nack);
    leader.failOver(1);
  },
};
for (const [when, fail] of Object.entries(obstacles)) {
  test(`a job that fails ${when} does not delay its replacement`, () => {
    const leader = uniqueQueue({ retryDelayMs: 3_600_000 });
    leader.send(plain);
    const grants = leader.receive(1);
    const next = outcomesOf(leader.send(replacing));
    fail(leader, grants);
    leader.pass(100);
    assert.equal([offsetsOf(leader.receive(9)), leader.group.live], [next, 1]);
  });
}

test('a replacement that arrives while the failure is uncommitted does not wait for the retry', () => {
  const leader = uniqueQueue({ retryDelayMs: 3_600_000 });
  leader.send(plain);
  const grants = leader.receive(1);
  leader.slowDown();
  leader.settle(grants, nack);
  leader.send(replacing);
  leader.store();
  leader.pass(100);
  assert.equal([leader.group.live, leader.receive(9).map(({ lease }) => lease.attempt)], [1, [1]]);
});

test('a job that returns while its replacement expires is kept', () => {
  const leader = uniqueQueue({ leaseMs: 60_000 });
  const first = outcomesOf(leader.send(plain));
  const grants = leader.receive(1);
  leader.send({ ...replacing, ttlMs: 100 });
  leader.slowDown();
  leader.tick(2_000);
  leader.settle(grants, { kind: 'release' });
  leader.store();
  assert.equal([leader.group.expired, offsetsOf(leader.receive(9))], [1, first]);
});

test('a job whose retry would come too late loses its id to the next send, also after a restart', () => {
  for (const restarts of [false, true]) {
    const leader = uniqueQueue({ ttlMs: 8_000, retryDelayMs: 3_600_000, deadOnExpiry: true });
    const [first] = outcomesOf(leader.send(plain));
    leader.settle(leader.receive(1), nack);
    if (restarts) {
      leader.restart();
    }
    const second = outcomesOf(leader.send(plain));
    assert.equal([leader.deadOffsets, offsetsOf(leader.receive(9))], [[first], second]);
  }
});

test('a job keeps its id if the time to live was raised before the next send', () => {
  const leader = uniqueQueue({ ttlMs: 8_000, retryDelayMs: 60_000 });
  const [first] = outcomesOf(leader.send(plain));
  leader.settle(leader.receive(1), nack);
  leader.define({ dedupUntil: 'end', ttlMs: 70_000 });
  assert.equal(outcomesOf(leader.send(plain)), [`duplicate of ${first}`]);
});

test('a cancel gets a response while replacements keep coming, and drops the job that was sent before it', () => {
  const leader = uniqueQueue();
  leader.send(plain);
  leader.slowDown();
  leader.send(replacing);
  const before = leader.responses.length - 1;
  const cancel = leader.request({
    type: 'cancel',
    group: 1,
    dedupId: 'a',
    by: '',
    ownFrom: undefined,
  });
  for (let commits = 0; commits < 3; commits++) {
    leader.send(replacing);
    leader.storeOne();
    leader.slowDown();
  }
  const jobs = outcomesOf(leader.responses[before]).map((offset) => ({ offset, wasLeased: false }));
  assert.equal(leader.responses[cancel], { type: 'cancelled', jobs });
  leader.store();
  assert.is(leader.group.live, 1);
});

test('a send that follows an uncommitted cancel is stored', () => {
  const leader = uniqueQueue();
  leader.send(plain);
  leader.slowDown();
  leader.request({ type: 'cancel', group: 1, dedupId: 'a', by: '', ownFrom: undefined });
  leader.send(plain);
  leader.store();
  assert.equal(outcomesOf(leader.response), offsetsOf(leader.receive(9)));
});

const retries: Record<string, (leader: OneQueueLeader) => void> = {
  'a lease of an earlier leader'(leader) {
    leader.define({ dedupUntil: 'end', ttlMs: 3_000 });
    const grants = leader.receive(1);
    leader.failOver();
    leader.settle(grants, { ...nack, delayMs: 60_000 });
  },
  'a time to live that was set later'(leader) {
    leader.settle(leader.receive(1), { ...nack, delayMs: 60_000 });
    leader.define({ dedupUntil: 'end', ttlMs: 3_000 });
  },
};
for (const [what, fail] of Object.entries(retries)) {
  test(`a retry expires on time also with ${what}`, () => {
    const leader = uniqueQueue();
    leader.send(plain);
    fail(leader);
    leader.pass(2_000);
    assert.equal([leader.group.retrying.count, leader.group.expired], [1, 0]);
    leader.pass(1_100);
    assert.equal([leader.group.expired, leader.group.uniqueJobIds?.count], [1, 0]);
  });
}

test("a replacement of another user's message needs permission, and a queue with a window refuses any", () => {
  const leader = uniqueQueue();
  assert.is(
    outcomesOf(leader.send({ ...plain, user: 'ana' }, { ...replacing, user: 'bob' }))[1],
    'forbidden',
  );
  leader.checkpoint();
  leader.restart();
  assert.equal(outcomesOf(leader.send({ ...replacing, user: 'bob' })), ['forbidden']);
  leader.send({ ...replacing, user: 'ana' }, { ...plain, replace: 'any', user: 'bob' });
  assert.is(leader.group.droppedTotal, 2);
  assert.equal(outcomesOf(new OneQueueLeader().send(replacing)), ['invalid_options']);
});

test('a retried replacement leaves a later send alone, whether its first try was stored or not', () => {
  const leader = uniqueQueue();
  const send = (sequence: number) => {
    const messages = [{ message: { stream: 1, dedupId: 'a' }, sequence, replace: 'own' as const }];
    return outcomesOf(
      leader.ask({
        type: 'publish',
        messages,
        producer: { id: 'p', oneShot: false, fingerprint: 0 },
      }),
    )[0];
  };
  const first = send(0);
  const later = send(2);
  leader.failOver();
  assert.equal([send(0), send(1)], [`retry of ${first}`, 'sequence_stale']);
  assert.equal(offsetsOf(leader.receive(9)), [later]);
});

test('a message is withheld while its replacement is uncommitted, and delivered if that is not stored', () => {
  const leader = uniqueQueue();
  const [first] = outcomesOf(leader.send(plain, {}));
  leader.slowDown();
  leader.send(replacing);
  assert.equal(offsetsOf(leader.receive(9)), [Number(first) + 1]);
  leader.refuse();
  assert.equal(offsetsOf(leader.receive(9)), [first]);
});

test('a leader that cannot commit calls no send a duplicate, because the message may have ended elsewhere', () => {
  const leader = uniqueQueue();
  leader.send(plain);
  leader.slowDown();
  assert.is(leader.send(plain), undefined);
  leader.failOver();
  assert.equal(outcomesOf(leader.response), ['partition_unavailable']);
});

test('a full table refuses a new id, keeps the old ones, and allows their replacement', () => {
  const { uniqueIdsMax } = limits;
  Object.assign(limits, { uniqueIdsMax: 1 });
  try {
    const leader = uniqueQueue();
    const [first] = outcomesOf(leader.send(plain));
    const [refused, old, replaced] = outcomesOf(leader.send({ dedupId: 'b' }, plain, replacing));
    assert.equal(
      [refused, old, typeof replaced],
      ['limit_reached', `duplicate of ${first}`, 'number'],
    );
  } finally {
    Object.assign(limits, { uniqueIdsMax });
  }
});

test('thousands of ids survive a checkpoint, and a purge removes their blocks', () => {
  const leader = uniqueQueue();
  const messages = Array.from({ length: 3_000 }, (_, n) => ({ dedupId: `id-${n}` }));
  leader.send(...messages);
  leader.settle(leader.receive(500), ack);
  leader.checkpoint();
  leader.restart();
  assert.is(
    outcomesOf(leader.send(...messages)).filter((one) => typeof one === 'number').length,
    500,
  );
  leader.ask({ type: 'purge', group: 1, scope: 'all', by: 'u' });
  leader.checkpoint();
  leader.restart();
  assert.is(leader.state.uniqueIds.parts.size, 0);
});

const poll = {
  type: 'receive',
  group: 1,
  max: 2,
  waitMs: 0,
  leaseMs: undefined,
  consumer: 'c',
  user: 'u',
} as const;
const leased = (leader: OneQueueLeader, n: number) => leader.leased.slice(-1 - (n % 3)).slice(0, 1);
const job = (n: number) => ({
  dedupId: `id-${n % 2}`,
  key: `k${n % 3}`,
  priority: n % 7 === 0 ? 1 : 0,
});
const replace = (n: number) => ({ ...job(n), replace: 'own' as const, size: n });

/** Deletes the oldest message that holds an id. */
function deleteOne(leader: OneQueueLeader, n: number): void {
  const [holder] = leader.group.uniqueJobIds?.holdersOf(job(n).dedupId) ?? [];
  if (holder) {
    leader.ask({ ...holder, type: 'deleteMessage', group: 1, by: 'u' });
  }
}

/** Corrects one of the stored messages, whatever its state. */
function correctOne(leader: OneQueueLeader, n: number): void {
  const offsets = leader.log.flatMap(({ message }, offset) => (message ? [offset] : []));
  if (offsets.length > 0) {
    leader.correct(offsets.at(-1 - (n % Math.min(offsets.length, 6)))!);
  }
}

const steps: ((leader: OneQueueLeader, n: number) => unknown)[] = [
  (leader, n) => leader.send(job(n), {}),
  (leader, n) => leader.send(replace(n)),
  (leader, n) => leader.send(replace(n), replace(n >> 1)),
  (leader, n) => leader.send({ ...replace(n), dueAt: leader.now + 10 * n }),
  (leader, n) => leader.send({ ...replace(n), ttlMs: 1 + 20 * n }),
  (leader, n) => leader.send({ ...replace(n), dueAt: leader.now + 10 * n, maxDelayMs: 1 + 5 * n }),
  (leader) => leader.ask(poll),
  (leader) => leader.ask(poll),
  (leader, n) => leader.settle(leased(leader, n), ack),
  (leader, n) => leader.settle(leased(leader, n), { ...nack, delayMs: 100 * (n % 2) }),
  (leader, n) => leader.settle(leased(leader, n), { kind: 'release' }),
  (leader, n) => leader.reject(leased(leader, n)),
  (leader) => leader.redrive(),
  (leader) => leader.ask({ type: 'retry', group: 1, offsets: undefined, delayed: true, by: 'u' }),
  (leader) => leader.ask({ type: 'purge', group: 1, scope: 'waiting', by: 'u' }),
  deleteOne,
  (leader, n) => correctOne(leader, n),
  (leader, n) => correctOne(leader, n >> 1),
  (leader, n) =>
    leader.ask({ type: 'cancel', group: 1, dedupId: job(n).dedupId, by: '', ownFrom: undefined }),
  (leader, n) => leader.tick(15 * n),
  (leader) => leader.slowDown(),
  (leader) => leader.slowDown(),
  (leader) => leader.slowReads(),
  (leader) => leader.store(),
  (leader) => leader.read(),
  (leader) => leader.refuse(),
  (leader) => leader.checkpoint(),
  (leader, n) => leader.failOver(n % 3),
];

test('under any mix of uncommitted work, only the first holder of an id runs, and the queue drains', async () => {
  const options = fc.constantFrom<Options>(
    {},
    { ordered: 'key' },
    { maxLength: 3 },
    { ttlMs: 1_500 },
    { ttlMs: 1_500, deadOnExpiry: true, deadTtlMs: 500, sliceMax: 2 },
    { maxLength: 3, dropOldest: true },
  );
  const script = fc.array(fc.tuple(fc.nat(steps.length - 1), fc.nat(99)), {
    minLength: 30,
    maxLength: 60,
  });
  const check = fc.property(options, script, (given, moves) => {
    const leader = uniqueQueue(given);
    for (const [step, n] of moves) {
      steps[step]!(leader, n);
      const { uniqueJobIds, miscountedAt, accepted, live, dead, acked, expired, droppedTotal } =
        leader.group;
      assert.equal(
        [miscountedAt, accepted],
        [0, live + dead.count + acked + expired + droppedTotal],
      );
      for (const offset of leader.partition.dispatcher(1)?.leases.keys() ?? []) {
        assert.is(uniqueJobIds?.blockerOf(offset), undefined);
      }
    }
    leader.store();
    leader.read();
    for (let round = 0; round < 200 && leader.group.live > 0; round++) {
      leader.pass(1_100);
      leader.settle(leader.receive(100), ack);
    }
    const isReplacing = ({ message, settled }: IEntry) =>
      message?.replaces || settled?.outcome === Outcome.DROPPED_CANCELLED;
    const replacements = leader.log.filter(isReplacing).length;
    assert.equal([leader.group.live, leader.group.uniqueJobIds?.count ?? 0], [0, 0]);
    assert.is(leader.group.dropped[2], replacements);
    leader.restart();
  });
  await fc.assert(check, { numRuns: 150 });
});

test.run();
