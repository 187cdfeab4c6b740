import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CommandError } from '../../command-error.ts';
import { type NodeOptions, nodeOptions } from '../../serve/node-options.ts';
import { serveArguments } from '../serve-arguments.ts';
import { planCluster } from './plan-cluster.ts';

const none = Object.fromEntries(
  Object.entries(nodeOptions).map(([key, option]) => [key, option.absent]),
) as NodeOptions;
const home = { HOME: '/nowhere/ana' };
const secret = { value: 'hush' };

test('each node has a name, a directory and ports of its own, and a session for its owner', () => {
  const plan = planCluster(3, { ...none, data: '/d', partitions: 4 }, home);
  assert.equal(plan.names, ['n1', 'n2', 'n3']);
  const settings = plan.settings('n2', 'zookeeper://zk/c', secret);
  assert.equal(
    [settings.node, settings.data, settings.store],
    ['n2', '/d/n2', 'sqlite:/d/n2/chasqui.db'],
  );
  assert.equal(
    [settings.listen, settings.cluster?.peerListen],
    [['http://127.0.0.1:0', 'mqtt://127.0.0.1:1884?fallback'], '127.0.0.1:0'],
  );
  assert.equal(
    [settings.partitions, settings.localAdmin, settings.cluster?.secret],
    [4, true, 'hush'],
  );
  assert.is(settings.cluster?.expectNodes, 3);
});

test('the process of each node lets only its own machine register', () => {
  for (const settings of planCluster(3, none, home).drafts) {
    assert.ok(serveArguments(settings).includes('--registration=local'));
  }
});

test('there are never more replicas than nodes: with two both must have a message', () => {
  const replicationOf = (count: number) => {
    const { cluster } = planCluster(count, none, home).settings('n1', 'zookeeper://zk/c', secret);
    return [cluster?.copies, cluster?.minInSync];
  };
  assert.equal([1, 2, 3, 7].map(replicationOf), [
    [1, 1],
    [2, 2],
    [3, 2],
    [3, 2],
  ]);
});

test('variables count as they do for one node, but for those that only one node can have', () => {
  const env = {
    ...home,
    CHASQUI_NODE_DATA: '/v',
    CHASQUI_NODE_COPIES: '2',
    CHASQUI_NODE_LISTEN: 'http://127.0.0.1:1',
  };
  const plan = planCluster(3, none, { ...env, CHASQUI_NODE_CLUSTER_SECRET: 'hush' });
  assert.equal(plan.unused, ['CHASQUI_NODE_LISTEN']);
  assert.equal([plan.data, plan.secret, plan.secretFile], ['/v', 'hush', undefined]);
  const settings = plan.settings('n1', 'zookeeper://zk/c', secret);
  assert.equal(
    [settings.cluster?.copies, settings.listen],
    [2, ['http://127.0.0.1:0', 'mqtt://127.0.0.1:1883?fallback']],
  );
});

test("each node's database is named after it, from the option or the variable", () => {
  const storeOfN2 = (store: string | undefined, variable?: string) => {
    const env = { ...home, CHASQUI_NODE_STORE: variable };
    return planCluster(3, { ...none, data: '/d', store }, env).drafts[1]!.store;
  };
  assert.is(storeOfN2('mysql://a:b@db/c?socket=/s'), 'mysql://a:b@db/c_n2?socket=/s');
  assert.is(storeOfN2(undefined, 'postgres://a:b@db/c\n'), 'postgres://a:b@db/c_n2');
  assert.is(storeOfN2('sqlite:', 'mysql://db/one'), 'sqlite:/d/n2/chasqui.db');
  assert.is(storeOfN2(undefined, 'sqlite:/one.db'), 'sqlite:/d/n2/chasqui.db');
});

test('contradictory options are a usage error before anything starts', () => {
  const cases: readonly (readonly [number, Partial<NodeOptions>, RegExp])[] = [
    [8, {}, /--nodes: 1 to 7/],
    [3, { store: 'sqlite:a.db' }, /--store begins with mysql:/],
    [3, { node: 'a' }, /--node is for one node/],
    [3, { peerCert: 'a.pem' }, /--peer-cert is for one node/],
    [3, { coordinator: 'standalone:' }, /needs a ZooKeeper/],
    [3, { coordinator: 'etcd://x' }, /"etcd:\/\/x" is no coordinator/],
    [2, { copies: 3 }, /--copies 3 with --nodes 2/],
    [3, { clusterSecretFile: '/nowhere/secret' }, /--cluster-secret-file: ENOENT/],
  ];
  for (const [count, given, sentence] of cases) {
    try {
      planCluster(count, { ...none, ...given }, home);
      assert.unreachable(String(sentence));
    } catch (error) {
      assert.ok(error instanceof CommandError && error.code === 'usage', String(error));
      assert.match(error.message, sentence);
    }
  }
});

test.run();
