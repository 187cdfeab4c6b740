import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CommandError } from '../command-error.ts';
import { clusterOptions, clusterSettings } from './cluster-options.ts';

type Given = Parameters<typeof clusterSettings>[0];

const none = Object.fromEntries(
  Object.keys(clusterOptions).map((key) => [key, undefined]),
) as unknown as Given;
const one = { ...none, node: 'n1', coordinator: 'zookeeper://zk1,zk2/chasqui' };
const env = { CHASQUI_NODE_CLUSTER_SECRET: 'hush' };

test('a node is alone unless it is configured otherwise', () => {
  assert.is(clusterSettings(none, {}), undefined);
  assert.is(clusterSettings({ ...none, coordinator: 'standalone:' }, {}), undefined);
});

test('a cluster defaults to three nodes, three replicas and two in sync, and to fewer with fewer nodes', () => {
  assert.equal(clusterSettings(one, env), {
    coordinator: 'zookeeper://zk1,zk2/chasqui',
    peerListen: '127.0.0.1:7471',
    peerAdvertise: undefined,
    secret: 'hush',
    expectNodes: 3,
    copies: 3,
    minInSync: 2,
    tls: undefined,
  });
  const small = clusterSettings({ ...one, expectNodes: 1 }, env)!;
  assert.equal([small.copies, small.minInSync], [1, 1]);
});

test('a missing or impossible cluster option is a usage error with advice', () => {
  const cases: readonly (readonly [Partial<Given>, Record<string, string>, RegExp])[] = [
    [{ coordinator: 'etcd://x' }, env, /write standalone: or zookeeper:/],
    [{ node: undefined }, env, /add --node NAME/],
    [{}, {}, /--cluster-secret-file FILE, or set CHASQUI_NODE_CLUSTER_SECRET/],
    [{ clusterSecretFile: '/nowhere/secret' }, env, /--cluster-secret-file: ENOENT/],
    [{ copies: 8 }, env, /at most 7/],
    [{ copies: 2, minInSync: 3 }, env, /it cannot exceed the replication factor/],
    [{ peerCa: 'ca.pem' }, env, /belong together/],
  ];
  for (const [given, variables, sentence] of cases) {
    try {
      clusterSettings({ ...one, ...given }, variables);
      assert.unreachable(String(sentence));
    } catch (error) {
      assert.ok(error instanceof CommandError && error.code === 'usage', String(error));
      assert.match(error.message, sentence);
    }
  }
});

test.run();
