import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { recoveryEpochAbove } from '../../cluster/recovery/cluster-timeline.ts';
import { decodeGroupState, encodeGroupState } from '../../groups/checkpoint/group-state-codec.ts';
import { PrunableEntries } from '../../log/prunable-entries.ts';
import type { ReplyValue, SettleAction } from '../input-and-effect-types.ts';
import { OneQueueLeader, offsetsOf } from '../test/one-queue-leader.ts';

test('a holder who lost the permission does not get the released message through a waiting call', () => {
  const leader = new OneQueueLeader();
  leader.lease(1);
  const wait = (user: string) =>
    leader.request({
      type: 'receive',
      group: 1,
      max: 1,
      waitMs: 9_000,
      leaseMs: undefined,
      consumer: user,
      user,
    });
  const calls = [wait('u'), wait('other')];
  leader.input({ type: 'endLeases', group: 1, user: 'u' });
  const responses = calls.map((id) => leader.responses[id]);
  assert.equal(
    responses.map((response) => response?.type === 'received' && response.grants.length),
    [0, 1],
  );
});

const actions = {
  ack: { kind: 'ack' },
  nack: { kind: 'nack', delayMs: 0, error: '' },
  later: { kind: 'nack', delayMs: 500, error: '' },
  reject: { kind: 'reject', reason: 'r' },
  extend: { kind: 'extend', leaseMs: 9_000 },
  release: { kind: 'release' },
} as const satisfies Record<string, SettleAction>;

function saidBy(value: ReplyValue | undefined): string[] {
  if (value?.type !== 'settled') {
    return [value?.type ?? 'nothing'];
  }
  return value.outcomes.map((one) => ('refused' in one ? one.refused : one.outcome));
}

test('the next leader accepts an earlier token for every action', () => {
  const wanted = { ack: 'acked', nack: 'returned', later: 'returned', reject: 'dead' } as const;
  for (const [name, outcome] of Object.entries({
    ...wanted,
    extend: 'extended',
    release: 'released',
  })) {
    const leader = new OneQueueLeader();
    const grants = leader.lease(2);
    leader.failOver();
    assert.equal(
      saidBy(leader.settle(grants, actions[name as keyof typeof actions])),
      [outcome, outcome],
      name,
    );
    if (name === 'release') {
      assert.equal(offsetsOf(leader.receive(9)), offsetsOf(grants));
    } else if (name !== 'nack') {
      assert.equal(leader.receive(9), [], name);
    }
    assert.is(leader.group.acked, name === 'ack' ? 2 : 0);
  }
});

test('a token from before a recovery is stale, and its message is delivered again', () => {
  for (const [name, action] of Object.entries(actions)) {
    const leader = new OneQueueLeader();
    const grants = leader.lease(1);
    leader.partition.log.leaderEpoch = recoveryEpochAbove(leader.partition.log.leaderEpoch);
    leader.restart();
    assert.equal(saidBy(leader.settle(grants, action)), ['stale_lease'], name);
    assert.equal(offsetsOf(leader.receive(1)), offsetsOf(grants), name);
  }
});

test('a token from after a recovery survives an ordinary change of leader', () => {
  const leader = new OneQueueLeader();
  leader.partition.log.leaderEpoch = recoveryEpochAbove(leader.partition.log.leaderEpoch);
  leader.restart();
  const grants = leader.lease(1);
  leader.failOver();
  assert.equal(saidBy(leader.settle(grants, actions.ack)), ['acked']);
});

test('a lease extended at the next leader stays exclusive until its new deadline', () => {
  const leader = new OneQueueLeader();
  const grants = leader.lease(1);
  leader.failOver();
  leader.settle(grants, actions.extend);
  leader.pass(8_000);
  assert.equal(leader.receive(1), []);
  assert.equal(saidBy(leader.settle(grants, actions.ack)), ['acked']);
});

const temporaryNack = { kind: 'nack', delayMs: 0, error: 'busy', temporary: true } as const;

test('a temporary failure counts no attempt, and the delay grows each time in a row, whoever receives the message', () => {
  const leader = new OneQueueLeader({ maxAttempts: 1 });
  leader.send({});
  const delays = [0, 1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000];
  for (const delayMs of delays) {
    const [grant] = leader.receive(1);
    assert.is(grant?.lease.attempt, 1);
    const outcome = { outcome: 'returned', ...(delayMs > 0 && { delayMs }) };
    assert.equal(leader.settle([grant!], temporaryNack), { type: 'settled', outcomes: [outcome] });
    if (delayMs > 0) {
      leader.pass(delayMs - 100);
      assert.equal(leader.receive(1), []);
      leader.pass(200);
    }
  }
});

test('another outcome in between resets the delay', () => {
  const leader = new OneQueueLeader({ maxAttempts: 9 });
  leader.settle(leader.lease(1), temporaryNack);
  leader.settle(leader.receive(1), actions.nack);
  assert.equal(leader.settle(leader.receive(1), temporaryNack), {
    type: 'settled',
    outcomes: [{ outcome: 'returned' }],
  });
});

test('a message whose leases ran out twice, or before its last attempt, is to be handled alone', () => {
  const isAlone = (maxAttempts: number, ends: readonly ('lost' | 'nacked')[]) => {
    const leader = new OneQueueLeader({ maxAttempts, leaseMs: 1_000 });
    leader.send({});
    for (const end of ends) {
      const grants = leader.receive(1);
      if (end === 'lost') {
        leader.pass(2_000);
      } else {
        leader.settle(grants, actions.nack);
      }
    }
    return leader.receive(1)[0]!.isAlone === true;
  };
  assert.not(isAlone(5, []));
  assert.not(isAlone(5, ['lost']));
  assert.ok(isAlone(5, ['lost', 'lost']));
  assert.ok(isAlone(2, ['lost']));
  assert.not(isAlone(5, ['lost', 'lost', 'nacked']));
  assert.not(isAlone(2, ['nacked']));
});

test('a token of a message that came back is stale, whoever leads', () => {
  for (const giveBack of [actions.nack, actions.later, actions.reject]) {
    const leader = new OneQueueLeader();
    const grants = leader.lease(1);
    leader.settle(grants, giveBack);
    leader.failOver();
    assert.equal(saidBy(leader.settle(grants, actions.ack)), ['stale_lease']);
    leader.pass(600);
    assert.equal(saidBy(leader.settle(grants, actions.ack)), ['stale_lease']);
  }
});

test('a token is stale when the same leader has handed its message out again', () => {
  for (const name of ['release', 'nack'] as const) {
    const leader = new OneQueueLeader();
    const first = leader.lease(1);
    leader.settle(first, actions[name]);
    const second = leader.receive(1);
    assert.equal(offsetsOf(second), offsetsOf(first));
    assert.equal(saidBy(leader.settle(first, actions.ack)), ['stale_lease'], name);
    assert.equal(saidBy(leader.settle(second, actions.ack)), ['acked'], name);
  }
});

test('an old token is stale once the next leader has delivered its message again', () => {
  const leader = new OneQueueLeader();
  const first = leader.lease(1);
  leader.failOver();
  const second = leader.receive(1);
  assert.equal(offsetsOf(second), offsetsOf(first));
  assert.equal(saidBy(leader.settle(first, actions.ack)), ['stale_lease']);
  assert.equal(saidBy(leader.settle(second, actions.ack)), ['acked']);
});

test('of two tokens of earlier leaders for one attempt the first that settles counts', () => {
  const leader = new OneQueueLeader();
  const first = leader.lease(1);
  leader.failOver();
  const second = leader.receive(1);
  leader.failOver();
  assert.equal(saidBy(leader.settle(first, actions.ack)), ['acked']);
  assert.equal(saidBy(leader.settle(second, actions.ack)), ['stale_lease']);
  assert.is(leader.group.acked, 1);
});

test('a settlement lost in a failover can be repeated at the next leader', () => {
  const leader = new OneQueueLeader();
  const grants = leader.lease(2);
  leader.slowDown();
  leader.settle(grants, actions.ack);
  leader.failOver(0);
  assert.equal(saidBy(leader.settle(grants, actions.ack)), ['acked', 'acked']);
  assert.is(leader.group.acked, 2);
});

test('a token is stale at the next leader after a purge, a deletion, or a redrive of its message', () => {
  const undo: readonly ((leader: OneQueueLeader) => void)[] = [
    (leader) => leader.ask({ type: 'purge', group: leader.group.id, scope: 'all', by: 'u' }),
    (leader) => {
      const { offset, from, size } = leader.leased[0]!.lease;
      leader.ask({ type: 'deleteMessage', group: leader.group.id, offset, from, size, by: 'u' });
    },
    (leader) => {
      leader.reject(leader.leased.slice(0, 1));
      leader.redrive();
    },
  ];
  for (const [index, done] of undo.entries()) {
    const leader = new OneQueueLeader();
    const grants = leader.lease(1);
    done(leader);
    leader.failOver();
    for (const action of Object.values(actions)) {
      assert.equal(saidBy(leader.settle(grants, action)), ['stale_lease'], `${index}`);
    }
    assert.is(leader.receive(1).length, index === 2 ? 1 : 0);
  }
});

test('a token from before a redrive stays stale, also after a checkpoint', () => {
  const leader = new OneQueueLeader();
  leader.lease(1);
  leader.settle(leader.leased.slice(-1), actions.nack);
  const second = leader.receive(1);
  leader.reject(second);
  leader.redrive();
  leader.settle(leader.receive(1), actions.nack);
  leader.failOver();
  assert.equal(saidBy(leader.settle(second, actions.ack)), ['stale_lease']);
  const { group } = decodeGroupState(
    encodeGroupState(leader.group, 0),
    () => new PrunableEntries(),
  );
  assert.is(group.redrivenAt, leader.group.redrivenAt);
  assert.ok(group.redrivenAt > 0);
});

test('a token does not fit a recreated group', () => {
  const leader = new OneQueueLeader();
  const grants = leader.lease(1);
  leader.failOver();
  const definition = { ...leader.group.definition, id: 9, catalogOffset: 9 };
  const remove = { type: 'remove', group: leader.group.id, catalogOffset: 8, by: 'u' } as const;
  const items = grants.map(({ lease }) => ({ claim: lease, action: actions.ack }));
  leader.ask({
    type: 'applyDefinitions',
    changes: [remove, { type: 'define', definition }],
    upTo: 9,
  });
  assert.equal(saidBy(leader.ask({ type: 'settle', group: 9, items, by: 'u' })), ['stale_lease']);
  assert.equal(saidBy(leader.ask({ type: 'settle', group: 1, items, by: 'u' })), ['refused']);
});

test("a revoked token's lease lasts a minute for another token, and then returns without a failed attempt", () => {
  const leader = new OneQueueLeader({ leaseMs: 600_000, maxAttempts: 1 });
  leader.send({}, {});
  const holder = { group: 1, user: 'u', token: 'old' };
  leader.ask({
    type: 'receive',
    ...holder,
    max: 2,
    waitMs: 0,
    leaseMs: undefined,
    consumer: 'c',
    outlivesNode: true,
  });
  const [kept, left] = leader.leased;
  leader.input({ type: 'endLeases', ...holder, hasOtherToken: true });
  leader.pass(limits.tokenHandOverMs - 1_000);
  assert.equal(leader.receive(9), []);
  leader.settle([kept!], { kind: 'extend', leaseMs: 600_000 });
  leader.input({ type: 'endLeases', ...holder, hasOtherToken: true });
  leader.pass(2 * limits.tokenHandOverMs);
  assert.equal(
    leader.receive(9).map(({ lease }) => [lease.offset, lease.attempt]),
    [[left!.lease.offset, 1]],
  );
});

test.run();
