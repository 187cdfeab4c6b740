import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RegisteredNode } from '../../coordinator/coordinator.ts';
import type {
  PartitionRecord,
  VersionedRecord,
} from '../../core/cluster/replica/partition-record.ts';
import type {
  Proposal,
  ProposalOutcome,
} from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import { type MoveLeaderDependencies, moveLeader } from './move-leader.ts';

const member = (node: string) => ({ node, storageId: `${node}-store` });
const record: PartitionRecord = {
  leader: 'a',
  leaderIncarnation: 'a-1',
  leaderEpoch: 4,
  inSync: [member('a'), member('b'), member('e')],
  replicas: ['a', 'b', 'c', 'e'],
  target: undefined,
  minInSync: 2,
  minInSyncWanted: 2,
  nonce: 'old',
};

const live = (node: string, changes: Partial<RegisteredNode> = {}): [string, RegisteredNode] => [
  node,
  {
    incarnation: `${node}-1`,
    storageId: `${node}-store`,
    address: '',
    isDraining: false,
    ...changes,
  },
];

/**
 * A partition that `a` leads with `b` in sync. `c` lags, `d` has no replica and `e` drains. Actions
 * are recorded in order.
 */
class World implements MoveLeaderDependencies {
  readonly done: string[] = [];
  readonly proposals: Proposal[] = [];
  readonly #outcomes: ProposalOutcome[];
  versioned: VersionedRecord | undefined = { version: 7, record };

  /** `outcomes` are the results of the first proposals. Later proposals succeed. */
  constructor(...outcomes: ProposalOutcome[]) {
    this.#outcomes = outcomes;
  }

  readonly nodes = () =>
    new Map([live('a'), live('b'), live('c'), live('d'), live('e', { isDraining: true })]);
  readonly nonce = () => `nonce ${this.proposals.length}`;
  readonly read = async () => this.versioned;
  readonly handOver = async (leader: string, proposal: Proposal) => {
    this.done.push(`${leader} hands over`);
    this.proposals.push(proposal);
    const outcome = this.#outcomes.shift() ?? 'done';
    this.done.push(outcome);
    return outcome;
  };
}

test('the leader hands its leases over, then the other one leads in the next leader epoch and is preferred', async () => {
  const world = new World();
  await moveLeader('b', world);
  assert.equal(world.done, ['a hands over', 'done']);
  assert.equal(world.proposals, [
    {
      version: 7,
      record: {
        ...record,
        leader: 'b',
        leaderIncarnation: 'b-1',
        leaderEpoch: 5,
        replicas: ['b', 'a', 'c', 'e'],
        nonce: 'nonce 0',
      },
      alive: [
        { node: 'b', incarnation: 'b-1' },
        { node: 'a', incarnation: 'a-1' },
      ],
    },
  ]);
});

test('during a move the new leader is also preferred in the target', async () => {
  const world = new World();
  world.versioned = { version: 7, record: { ...record, target: ['a', 'd', 'b'] } };
  await moveLeader('b', world);
  assert.equal(world.proposals[0]!.record.target, ['b', 'a', 'd']);
});

test('nothing happens if the node already leads', async () => {
  const world = new World();
  await moveLeader('a', world);
  assert.equal(world.done, []);
});

test('where the leader is gone the election is left to the controller', async () => {
  const world = new World();
  for (const gone of [
    { leader: undefined, leaderIncarnation: undefined },
    { leaderIncarnation: 'a-0' },
    { leader: 'x' },
  ]) {
    world.versioned = { version: 7, record: { ...record, ...gone } };
    for (const node of ['a', 'b']) {
      assert.is(await refusalOf(moveLeader(node, world)), 'partition_unavailable');
    }
  }
  assert.equal(world.done, []);
});

test('a node that is unknown, lagging, draining, without a replica or on a new store cannot lead', async () => {
  const world = new World();
  assert.is(await refusalOf(moveLeader('x', world)), 'node_not_found');
  for (const node of ['c', 'd', 'e']) {
    assert.is(await refusalOf(moveLeader(node, world)), 'not_in_sync', node);
  }
  world.versioned = {
    version: 7,
    record: { ...record, inSync: [member('a'), { node: 'b', storageId: 'older' }] },
  };
  assert.is(await refusalOf(moveLeader('b', world)), 'not_in_sync');
  assert.equal(world.done, [], 'nobody was asked for leases');
});

test('a refused proposal is retried a limited number of times', async () => {
  const world = new World('refused', 'refused');
  await moveLeader('b', world);
  assert.is(world.proposals.length, 3);
  const unlucky = new World(...Array.from({ length: 100 }, () => 'refused' as const));
  assert.is(await refusalOf(moveLeader('b', unlucky)), 'partition_unavailable');
});

test('without a response of the coordinator nothing is begun, or its outcome is not known', async () => {
  const silent = new World();
  silent.versioned = undefined;
  assert.is(await refusalOf(moveLeader('b', silent)), 'partition_unavailable');
  assert.equal(silent.done, []);
  assert.is(await refusalOf(moveLeader('b', new World('unknown'))), 'outcome_unknown');
});

test.run();
