import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { ContractProcess } from '../../coordinator/test/contract-process.ts';
import { withCoordinatorsOf } from '../../coordinator/zookeeper/test/with-coordinators.ts';
import { type Operator, withOperator } from '../../test/recovery/with-operator.ts';
import { zookeeperPackages } from '../../test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../test/rig/test-unless.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const tooMany = `--expect-nodes=${limits.nodesMax + 1}`;
const founder = ['--expect-nodes=1', '--partitions=1'];

/** Starts a node that must be refused, and returns its output. */
async function refusalOf(operator: Operator, name: string, ...more: string[]): Promise<string> {
  const node = await operator.launch(name, ...more);
  assert.is(await node.ended(), 2, node.output);
  return node.output;
}

test('a node beyond the limit exits with advice, and leaves nothing in ZooKeeper or its store', () =>
  withOperator((operator) =>
    withCoordinatorsOf(operator.ensemble, '/chasqui', 1, async (cluster) => {
      assert.match(await refusalOf(operator, 'n0', tooMany), /at most 65 nodes. Give a lower/);
      await operator.start(['n1'], ...founder);
      await operator.stop(['n1']);

      cluster.timeoutMs = 30_000;
      const coordinator = cluster.connect('observer', 'a secret of tests');
      const observer = new ContractProcess('observer', coordinator, cluster.until).open();
      await observer.readCluster();
      await observer.addDownNodes(limits.nodesMax - 1);

      assert.match(await refusalOf(operator, 'n2'), /n2 cannot join: .*chasqui cluster drain NAME/);
      const { stores, stamps } = await observer.inspect();
      assert.is(stores.size, limits.nodesMax);
      assert.equal([...stamps.keys()], ['n1']);

      // A known node rejoins with any setting.
      await operator.start(['n1'], tooMany);

      // The store of a member could not found another cluster.
      operator.setZooKeeper(operator.ensemble, '/second');
      await operator.start(['n2'], ...founder);
    }),
  ));

test.run();
