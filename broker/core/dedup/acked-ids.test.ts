import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Outcome } from '../../../proto/log/protobuf-types.ts';
import { CatalogState } from '../catalog/catalog-state.ts';
import { addStateSize, emptyStateSize } from '../groups/state-size-metrics.ts';
import { PartitionLog } from '../log/partition-log.ts';
import { TableBlock } from '../packed/sorted-table.ts';
import type { ReplyValue } from '../partition/input-and-effect-types.ts';
import { settledEntry } from '../partition/settle-entries.ts';
import { OneQueueLeader } from '../partition/test/one-queue-leader.ts';
import { applyOne } from '../partition/test/test-leader.ts';
import { KeptIds } from './acked-ids.ts';
import { hashOf } from './id-hash-table.ts';

/** The catalog of a cluster that is not upgraded yet. kept-results.test.ts covers later acks. */
const catalog = () => {
  const state = new CatalogState();
  state.apply(0, { featureLevelRaised: { level: 11 } });
  return new PartitionLog(state);
};
const keeping = { dedupUntil: 'end', keepAckedIds: true, catalog } as const;
const plain = { dedupId: 'a' } as const;
const replacing = { dedupId: 'a', replace: 'own' } as const;
const ack = { kind: 'ack' } as const;
const ackWithResult = { ...ack, result: { contentType: '', payload: Uint8Array.of(1) } };

/** The offset of the job of which a send was a duplicate, `stored`, or the code of a refusal. */
function outcomeOf(value: ReplyValue | undefined): number | string {
  assert.ok(value?.type === 'published');
  const outcome = value.outcomes[0]!;
  if ('refused' in outcome) {
    return outcome.refused;
  }
  return outcome.duplicate ? outcome.offset : 'stored';
}

/** Sends a job and acks it. Returns its offset. */
function finishJob(leader: OneQueueLeader, action = ack, user = ''): number {
  leader.send({ ...plain, user });
  const grants = leader.receive(1);
  leader.settle(grants, action);
  return grants[0]!.lease.offset;
}

test('a send is a duplicate during and after the commit of the ack, and after a restart', () => {
  const leader = new OneQueueLeader(keeping);
  leader.send(plain);
  const grants = leader.receive(1);
  const { offset } = grants[0]!.lease;

  leader.slowDown();
  leader.settle(grants, ack);
  leader.send(plain);
  leader.store();
  assert.is(outcomeOf(leader.response), offset);

  leader.failOver();
  assert.is(outcomeOf(leader.send(plain)), offset);

  const hash = leader.state.hash();
  leader.checkpoint();
  leader.restart();
  assert.is(leader.state.hash(), hash);
  assert.is(outcomeOf(leader.send(plain)), offset);
});

const cancel = (leader: OneQueueLeader) =>
  leader.ask({ type: 'cancel', group: 1, dedupId: 'a', by: 'u', ownFrom: undefined });
const purge = (leader: OneQueueLeader) =>
  leader.ask({ type: 'purge', group: 1, scope: 'waiting', by: 'u' });

const otherEnds: Record<string, (leader: OneQueueLeader) => void> = {
  dead: (leader) => leader.reject(leader.receive(1)),
  expired: (leader) => leader.pass(20_000),
  cancelled: cancel,
  purged: purge,
};
for (const [state, end] of Object.entries(otherEnds)) {
  test(`replace stores a job with a kept id, and the id is free when that job is ${state}`, () => {
    const leader = new OneQueueLeader({ ...keeping, ttlMs: 10_000 });
    finishJob(leader);
    assert.is(outcomeOf(leader.send(replacing)), 'stored');

    end(leader);
    assert.is(outcomeOf(leader.send(plain)), 'stored');
  });
}

test('a cancel and a purge leave a kept id, and turning the option off frees it for good', () => {
  const leader = new OneQueueLeader(keeping);
  const offset = finishJob(leader);
  cancel(leader);
  purge(leader);
  assert.is(outcomeOf(leader.send(plain)), offset);

  leader.define({ dedupUntil: 'end' });
  leader.define({ dedupUntil: 'end', keepAckedIds: true });
  assert.is(outcomeOf(leader.send(plain)), 'stored');
});

const historyCuts: Record<string, (leader: OneQueueLeader, below: number) => void> = {
  'a trim': (leader, below) => leader.input({ type: 'trim', below }),
  'a snapshot': (leader, below) => {
    leader.partition.log.floor = below;
  },
};
for (const [cause, cut] of Object.entries(historyCuts)) {
  test(`after ${cause}, an id is kept only for a sender who can still read the result`, () => {
    const isKept = (lostEntries: number, action: typeof ack, readsQueue: boolean) => {
      const leader = new OneQueueLeader(keeping);
      const offset = finishJob(leader, action);
      cut(leader, offset + lostEntries);
      return outcomeOf(leader.send({ ...plain, readsQueue })) === offset;
    };

    assert.ok(isKept(0, ack, false));
    assert.ok(isKept(1, ackWithResult, true));
    assert.not(isKept(1, ackWithResult, false));
    assert.not(isKept(1, ack, true));
    assert.not(isKept(2, ackWithResult, true));
  });
}

test('a kept id is replaced only by those who could replace its job, also after a restart', () => {
  const leader = new OneQueueLeader(keeping);
  const offset = finishJob(leader, ack, 'ann');
  const hash = leader.state.hash();
  leader.checkpoint();
  leader.restart();
  assert.is(leader.state.hash(), hash);

  assert.is(outcomeOf(leader.send({ ...replacing, user: 'bob' })), 'forbidden');
  assert.is(
    outcomeOf(leader.send({ ...replacing, user: 'ann', ownFrom: offset + 1 })),
    'forbidden',
  );
  assert.is(outcomeOf(leader.send({ ...replacing, user: 'ann' })), 'stored');

  leader.settle(leader.receive(1), ack);
  assert.is(outcomeOf(leader.send({ ...plain, replace: 'any', user: 'bob' })), 'stored');
});

test("another user gets a kept id only when its result is gone, and not with the job's message", () => {
  const leader = new OneQueueLeader(keeping);
  const offset = finishJob(leader, ackWithResult, 'ann');
  leader.input({ type: 'trim', below: offset + 1 });
  assert.is(outcomeOf(leader.send({ ...plain, user: 'bob' })), offset);
  assert.is(outcomeOf(leader.send({ ...replacing, user: 'bob' })), 'forbidden');

  leader.input({ type: 'trim', below: offset + 2 });
  assert.is(outcomeOf(leader.send({ ...replacing, user: 'bob' })), 'stored');
});

test('anybody may replace an id that was kept below feature level 11, beside ids with an owner', () => {
  const leader = new OneQueueLeader(keeping);
  leader.send({ ...plain, user: 'ann' });
  // This ack lacks `keepsOwners`.
  leader.restartAfter(settledEntry(1, Outcome.ACKED, [leader.receive(1)[0]!.lease], 'u'));
  leader.send({ dedupId: 'b', user: 'ann' });
  leader.settle(leader.receive(1), ack);
  leader.checkpoint();
  leader.restart();

  assert.is(outcomeOf(leader.send({ ...replacing, user: 'bob' })), 'stored');
  assert.is(outcomeOf(leader.send({ ...replacing, dedupId: 'b', user: 'bob' })), 'forbidden');
});

test('a block of kept ids without owners keeps the seven columns of an old checkpoint', () => {
  const ids = new KeptIds(new Set());
  ids.keep([[5, 0, 0, ...hashOf('a'), ...hashOf('ann')]], { group: 1 }, 6, 0);

  const rows = ids.encode([...ids.parts.keys()][0]!)!.rows!;
  assert.equal(rows, TableBlock.decode(rows, 7).encode());
});

test('a queue remembers an early trim that ended its kept ids, and no other trim', () => {
  const early = { keptMs: 20_000, isLowOnSpace: false };
  const cutAfter = (lostEntries: number, isEarly: boolean) => {
    const leader = new OneQueueLeader(keeping);
    const below = finishJob(leader, ackWithResult) + lostEntries;
    leader.input({ type: 'trim', below, early: isEarly ? early : undefined });
    leader.checkpoint();
    leader.restart();
    return leader.group.keptIdsCut?.keptMs;
  };

  assert.is(cutAfter(2, true), early.keptMs);
  assert.is(cutAfter(1, true), undefined);
  assert.is(cutAfter(2, false), undefined);
});

test('kept ids do not count as jobs, are measured, and go with their queue', () => {
  const leader = new OneQueueLeader({ ...keeping, maxLength: 1 });
  finishJob(leader);
  assert.is(outcomeOf(leader.send({ dedupId: 'b' })), 'stored');
  leader.settle(leader.receive(1), ack);
  assert.is(leader.group.uniqueJobIds?.count, 0);

  const size = { ...emptyStateSize };
  addStateSize(size, leader.state);
  assert.is(size.senders, 2);
  assert.ok(size.packedBytes > leader.group.uniqueJobIds!.memoryBytes);

  leader.checkpoint();
  leader.ask(applyOne({ type: 'remove', group: 1, catalogOffset: 9, by: 'u' }));
  leader.checkpoint();
  assert.equal(leader.storedParts, []);
});

/** Keeps the ids of the jobs at the offsets [from, to). The next entry acks each of them. */
function keepAll(ids: KeptIds, group: number, from: number, to: number, trimmed = 0): void {
  for (let offset = from; offset < to; offset++) {
    ids.keep([[offset, 0, 0, ...hashOf(`${offset}`)]], { group }, offset + 1, trimmed);
  }
}

test('at the limit, the queue with the most kept ids forgets its oldest ones', () => {
  const ids = new KeptIds(new Set(), 1_000);
  keepAll(ids, 1, 0, 10);
  keepAll(ids, 2, 10, 3_000);

  assert.ok(ids.count <= 1_000);
  assert.ok(ids.find(1, '0', 0));
  assert.ok(ids.find(2, '2500', 0));
  assert.not(ids.find(2, '10', 0));
  assert.not(ids.find(1, '2500', 0));
});

test('a trim drops stale ids in steps, later acks drop the rest, and an idle queue keeps none', () => {
  const ids = new KeptIds(new Set());
  keepAll(ids, 1, 0, 10_000);
  ids.trim(5_001);
  assert.is(ids.count, 10_000 - 4_096);

  keepAll(ids, 1, 10_000, 11_000, 5_001);
  assert.is(ids.count, 6_000);

  ids.trim(12_000);
  assert.equal([ids.count, ids.memoryBytes, ids.parts.size], [0, 0, 0]);
});

test.run();
