import { copyFileSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { backUpStore } from '../../../broker/offline/backups.ts';
import { withTemporaryFolder } from '../../../broker/test/rig/temporary-folder.ts';
import { withNode } from '../../../broker/test/rig/with-node.ts';
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import { connect } from '../../../tui/client/client.ts';
import { fileIn, verifyFiles, verifySet } from './backup-set.ts';
import { foundCluster, quietly, threeNodes, writeFiles } from './test/backup-files.ts';

const payload = 'the text of a message';

const failureOf = (work: Promise<unknown>) => work.then(() => 'none', String);

const reasonAgainst = (set: string, nodes: readonly string[]) =>
  failureOf(verifyFiles(set, nodes, quietly));

/** Provides a directory with the backup of a single node n1 that has one message. */
function withSingleBackup(maxFeatureLevel: number, body: (set: string) => Promise<void>) {
  return withTemporaryFolder(async (set) => {
    await withNode({ maxFeatureLevel }, async ({ address, token, data }) => {
      await using client = await connect({ nodes: address, token });
      await client.queues.create({ name: 'orders' });
      await client.queue('orders').send({ payload });

      const options = { signal: quietly.signal, onProgress() {} };
      await backUpStore(`sqlite:${data}/chasqui.db`, fileIn(set, 'n1'), options, new Date());
    });
    await body(set);
  });
}

test('the backup of a single node is complete, and tells its feature level', () =>
  withSingleBackup(supportedFeatureLevel - 1, async (set) => {
    const [file] = await verifyFiles(set, ['n1'], quietly);

    assert.equal(file!.replicas, [0, 1, 2, 3, 4]);
    assert.is(file!.featureLevel, supportedFeatureLevel - 1);
  }));

test('a file is refused if one byte has changed, or if it is cut short or missing', () =>
  withSingleBackup(supportedFeatureLevel, async (set) => {
    const path = fileIn(set, 'n1');
    const bytes = readFileSync(path);
    bytes.write('T', bytes.indexOf(payload));
    writeFileSync(path, bytes);
    assert.match(await reasonAgainst(set, ['n1']), /backup of n1 is not usable.*partition/i);

    truncateSync(path, bytes.length / 2);
    assert.match(await reasonAgainst(set, ['n1']), 'backup of n1 is not usable');

    rmSync(path);
    assert.match(await reasonAgainst(set, ['n1']), 'backup of n1 is not usable');
  }));

test('the files of a cluster are complete, also if a stopped node lags', () =>
  withTemporaryFolder(async (set) => {
    const cluster = await foundCluster();
    await cluster.kill('n3');
    await cluster.send(1, 3);
    await writeFiles(cluster, set, threeNodes);

    const files = await verifyFiles(set, threeNodes, quietly);

    assert.equal(
      files.map(({ note }) => note.node),
      threeNodes,
    );
  }));

test('a set is refused if the cluster has a node that the list lacks', () =>
  withTemporaryFolder(async (set) => {
    await writeFiles(await foundCluster(), set, threeNodes);

    assert.match(await reasonAgainst(set, ['n1', 'n2']), 'replicas on n3, which the list lacks');
  }));

test('a set is refused if a node has missed a recovery', () =>
  withTemporaryFolder(async (set) => {
    const cluster = await foundCluster();
    await cluster.kill('n3');
    cluster.emptyCoordinator();
    await cluster.recover(['n1', 'n2']);
    await cluster.serve('n1', 'n2');
    await writeFiles(cluster, set, threeNodes);

    assert.match(await reasonAgainst(set, threeNodes), 'n1 and n3 are on different timelines');
  }));

test('a finished set is refused if a file comes from a later backup', () =>
  withTemporaryFolder((path) =>
    withTemporaryFolder(async (later) => {
      const cluster = await foundCluster();
      await writeFiles(cluster, path, threeNodes);
      const files = await verifyFiles(path, threeNodes, quietly);
      const set = { path, begunAt: '', cluster: '', heldLevel: undefined, files };
      await verifySet(set, quietly);

      await cluster.send(1, 1);
      await writeFiles(cluster, later, ['n2']);
      copyFileSync(fileIn(later, 'n2'), fileIn(path, 'n2'));

      assert.match(await failureOf(verifySet(set, quietly)), 'n2.db has changed');
    }),
  ));

test.run();
