import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { runCommandLine } from '../../../tui/commands/test/with-commands.ts';
import type { ClusterSettings } from '../../start/cluster-settings-types.ts';
import { withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

/** The node settings for the files that `cert dev` creates. */
async function certificates(
  out: string,
  ...nodes: readonly string[]
): Promise<Map<string, ClusterSettings['tls']>> {
  const { exitCode, rows, err } = await runCommandLine([
    'cert',
    'dev',
    '--nodes',
    nodes.join(','),
    '--out',
    out,
  ]);
  assert.is(exitCode, 0, err);
  const [{ ca, nodes: made }] = rows as [
    { ca: string; nodes: { name: string; cert: string; key: string }[] },
  ];
  return new Map(made.map(({ name, cert, key }) => [name, { ca, cert, key }]));
}

test('nodes with certificates of one authority are a cluster; one of another is refused, and the log says why', () =>
  withTemporaryDirectory((directory) =>
    withEmptyCluster(async (rig) => {
      const ours = await certificates(join(directory, 'ours'), 'n1', 'n2');
      const theirs = await certificates(join(directory, 'theirs'), 'n3');
      const settings = { expectNodes: 2, copies: 2, minInSync: 2 };
      const start = (name: string, tls: ClusterSettings['tls']) =>
        rig.start(name, { ...settings, tls });
      await Promise.all([start('n1', ours.get('n1')), start('n2', ours.get('n2'))]);
      rig.token = await registerUser(rig.nodes.get('n1')!.address);
      await rig.settled('n2');
      await rig.call('n1', 'POST', '/v1/queues', { name: 'orders' });
      const sent = await rig.call('n2', 'POST', '/v1/queues/orders/messages', {
        messages: [{ payload: 1 }],
      });
      assert.is(sent.body.results[0].copies, 2);

      const third = start('n3', theirs.get('n3')).catch(() => undefined);
      const refusal =
        /Node n3 cannot be reached at [\d.:]+: [^\n]*self-signed certificate in certificate chain/;
      for (const name of ['n1', 'n2']) {
        const node = rig.nodes.get(name)!;
        await waitUntil(`${name} says that it refuses n3`, () => refusal.test(node.output));
      }
      const map = await rig.map('n1');
      assert.equal(
        map.nodes.map(({ name, live }) => [name, live]),
        [
          ['n1', true],
          ['n2', true],
          ['n3', false],
        ],
      );
      const n3 = rig.nodes.get('n3')!;
      const again = await rig.call('n1', 'POST', '/v1/queues/orders/messages', {
        messages: [{ payload: 2 }],
      });
      assert.is(again.body.results[0].copies, 2);
      await n3.kill('SIGKILL');
      await third;
    }),
  ));

test.run();
