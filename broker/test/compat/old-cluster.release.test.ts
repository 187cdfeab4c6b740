// Each frozen cluster has three nodes with the shop of old-shop.ts. They were killed while all
// replicas were in sync. The fixture has their data directories, and a snapshot that ZooKeeper took
// after their sessions had ended.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import { type Operator, withOperator } from '../recovery/with-operator.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { userToken } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { unpackFixture } from './old-data.ts';
import { expectWholeShop } from './old-shop.ts';

const test = testUnless(missingPackage(...zookeeperPackages));
const threeNodes = ['n1', 'n2', 'n3'];

const withOldCluster = (commit: string, body: (operator: Operator) => Promise<void>) =>
  withOperator(async (operator) => {
    unpackFixture(`old-cluster-${commit}`, operator.machines);
    await operator.replaceZooKeeperData(join(operator.machines, 'zookeeper'));
    await body(operator);
  });

/** Checks that the running nodes have raised the feature level, and serve the whole shop. */
async function expectUpgraded(operator: Operator): Promise<void> {
  const { address } = operator.node(operator.names[0]!);
  await expectWholeShop(address);

  operator.token = await userToken(address);
  await using client = await operator.client();
  await waitUntil(
    'the level rises',
    async () => (await client.cluster()).featureLevel === supportedFeatureLevel,
  );
}

for (const [release, commit] of [
  ['0.1.0', 'c4bb6b09'],
  ['0.7.0', '87ad01de'],
] as const) {
  test(`a stopped cluster of release ${release} starts on this release with everything that was in it`, () =>
    withOldCluster(commit, async (operator) => {
      await operator.start(threeNodes);

      await expectUpgraded(operator);
      await operator.inSync();
    }));
}

test('two nodes of a stopped cluster of release 0.1.0 serve everything, if the third is lost for good', () =>
  withOldCluster('c4bb6b09', async (operator) => {
    await operator.start(['n2', 'n3']);

    await expectWholeShop(operator.node('n2').address);
  }));

// old-backups.gate.test.ts describes this set.
test('a backup set of release 0.7.0 restores onto new nodes and an empty ZooKeeper', () =>
  withOperator(async (operator) => {
    const set = join(operator.directory, 'set');
    mkdirSync(set);
    unpackFixture('old-backup-set-87ad01de', set);
    for (const name of threeNodes) {
      const args = [join(set, `${name}.db`), '--data', operator.data(name), '--config', 'none'];
      const { exitCode, errors } = await operator.chasqui('storage', 'restore', ...args);
      assert.is(exitCode, 0, errors);
      await operator.launch(name);
    }

    const options = ['--nodes', threeNodes.join(), '--wait', '3m'];
    const [{ code }] = (await operator.recover(...options, '--dry-run')).rows;
    const { exitCode, errors } = await operator.recover(...options, '--accept-loss', code);
    assert.is(exitCode, 0, errors);
    await operator.ready();

    await expectUpgraded(operator);
    await operator.inSync();
  }));

test.run();
