import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PartitionRecord } from '../../core/cluster/replica/partition-record.ts';
import { LeaderCache } from './leader-cache.ts';
import { PeerCalls } from './peer-call-client.ts';
import type { PeerCall } from './peer-network-types.ts';

const call: PeerCall = { type: 'catalogEnd' };

/** The calls of the single node `a`, which responds to its own calls with 7. */
function callsOfOneNode() {
  const leaders = new LeaderCache({ read: () => {} }, () => 0);
  const node = { isServing: false, checks: 0, giveUp: () => {} };
  const isServing = (): boolean => {
    node.checks += 1;
    return node.isServing;
  };
  const calls = new PeerCalls({
    name: 'a',
    leaders,
    network: undefined,
    isServing,
    answer: () => Promise.resolve(7),
    after: (_delayMs, callback) => {
      node.giveUp = callback;
      return () => {};
    },
  });
  const elect = (leader: string) =>
    leaders.learn(1, { version: 1, record: { leader } as PartitionRecord });
  return { calls, leaders, node, elect, isServing };
}

test('a node that was just elected responds as soon as it serves', async () => {
  const { calls, leaders, node, elect, isServing } = callsOfOneNode();
  const response = calls.askLeader(1, call);
  elect('a');
  node.isServing = true;
  leaders.stirred(isServing);
  assert.is(await response, 7);
});

test('a change costs one check, even while a thousand calls wait for a leader', async () => {
  const { calls, leaders, node, elect, isServing } = callsOfOneNode();
  const responses = Array.from({ length: 1_000 }, () => calls.askLeader(1, call));
  elect('a');
  node.checks = 0;
  leaders.stirred(isServing);
  assert.is(node.checks, 1);
  node.isServing = true;
  leaders.stirred(isServing);
  assert.equal(await Promise.all(responses), Array(1_000).fill(7));
});

test('a partition that nobody leads in time is not available', async () => {
  const { calls, node, elect } = callsOfOneNode();
  const response = calls.askLeader(1, call).catch(({ code }) => code);
  elect('a');
  node.giveUp();
  assert.is(await response, 'partition_unavailable');
});

test('a call that has waited across a revival does not reach the revived partition', async () => {
  const { calls, leaders, node } = callsOfOneNode();
  node.isServing = true;
  leaders.learn(1, { version: 1, record: { leaderEpoch: 3 } as PartitionRecord });
  const response = calls.askLeader(1, call).catch(({ code }) => code);
  leaders.learn(1, {
    version: 2,
    record: { leader: 'a', leaderEpoch: 1_000_001 } as PartitionRecord,
  });
  assert.is(await response, 'partition_unavailable');
  assert.is(await calls.askLeader(1, call), 7);
});

test.run();
