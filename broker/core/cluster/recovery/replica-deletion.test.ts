import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PartitionRecord } from '../replica/partition-record.ts';
import { mayDeleteReplica, type StoredReplica } from './replica-deletion.ts';

const members = (...nodes: string[]) => nodes.map((node) => ({ node, storageId: `of ${node}` }));
const registered = (...nodes: string[]) =>
  new Map(nodes.map((node) => [node, { storageId: `of ${node}`, address: node }]));

const record: PartitionRecord = {
  leader: 'n2',
  leaderIncarnation: 'n2-1',
  leaderEpoch: 2,
  inSync: members('n2', 'n3', 'n4'),
  replicas: ['n2', 'n3', 'n4'],
  target: undefined,
  minInSync: 2,
  minInSyncWanted: 2,
  nonce: '',
};
const nodes = registered('n1', 'n2', 'n3', 'n4', 'n5');
const moved = { node: 'n1', partition: 1, record, replicationFactor: 3, nodes };
const changed = (changes: Partial<PartitionRecord>) => ({ record: { ...record, ...changes } });

test('a replica may be deleted when other nodes have the whole partition', () => {
  assert.is(mayDeleteReplica(moved), true);
});

const reasons: Record<string, Partial<StoredReplica>> = {
  'it is the catalog': { partition: 0 },
  'its node is a replica': { node: 'n3' },
  'its node is only named as the leader': changed({ leader: 'n1' }),
  'its node is only named as a member': changed({ inSync: members('n1', 'n2', 'n3', 'n4') }),
  'a move is open': changed({ target: ['n2', 'n3', 'n4'] }),
  'a replica is not in sync': changed({ inSync: members('n2', 'n3') }),
  'an additional replica is not in sync': changed({ replicas: ['n2', 'n3', 'n4', 'n5'] }),
  'the cluster wants more replicas': { replicationFactor: 4 },
  'a member is down': { nodes: registered('n1', 'n2', 'n3') },
  'a member has a new store': {
    nodes: new Map([...nodes, ['n4', { storageId: 'new', address: 'n4' }]]),
  },
};

for (const [reason, facts] of Object.entries(reasons)) {
  test(`a replica is kept if ${reason}`, () => {
    assert.is(mayDeleteReplica({ ...moved, ...facts }), false);
  });
}

test.run();
