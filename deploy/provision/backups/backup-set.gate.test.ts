import {
  copyFileSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { backUpStore } from '../../../broker/admin/back-up-store.ts';
import type { SimulatedCluster } from '../../../broker/test/recovery/simulated-cluster.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { withNode } from '../../../broker/test/rig/with-node.ts';
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import { connect } from '../../../tui/client/client.ts';
import { backupPathIn, verifyFiles, writeManifest } from './backup-set.ts';
import { openSet } from './restorable-set.ts';
import { createCluster, quietOptions, threeNodes, writeFiles } from './test/backup-files.ts';

const payload = 'the text of a message';

const failureOf = (work: Promise<unknown>) => work.then(() => 'none', String);

const reasonAgainst = (set: string, nodes: readonly string[]) =>
  failureOf(openSet(set, nodes, quietOptions));

/** Provides a directory with the backup of a single node n1 that has one message. */
function withSingleBackup(body: (set: string) => Promise<void>) {
  return withTemporaryDirectory(async (set) => {
    await withNode({}, async ({ address, token, data }) => {
      await using client = await connect({ nodes: address, token });
      await client.queues.create({ name: 'orders' });
      await client.queue('orders').send({ payload });

      const options = { signal: quietOptions.signal, onProgress() {} };
      await backUpStore(`sqlite:${data}/chasqui.db`, backupPathIn(set, 'n1'), options, new Date());
    });
    await body(set);
  });
}

test('the backup of a single node is complete, and reports its feature level', () =>
  withSingleBackup(async (set) => {
    const [file] = (await openSet(set, ['n1'], quietOptions)).files;

    assert.equal(file!.replicas, [0, 1, 2, 3, 4]);
    assert.is(file!.featureLevel, supportedFeatureLevel);
  }));

test('a file is refused if one byte has changed, or if it is cut short or missing', () =>
  withSingleBackup(async (set) => {
    const path = backupPathIn(set, 'n1');
    const bytes = readFileSync(path);
    bytes.write('T', bytes.indexOf(payload));
    writeFileSync(path, bytes);
    assert.match(await reasonAgainst(set, ['n1']), /n1.db fails its check.*partition/i);

    truncateSync(path, bytes.length / 2);
    assert.match(await reasonAgainst(set, ['n1']), 'n1.db is damaged');

    rmSync(path);
    assert.match(await reasonAgainst(set, ['n1']), /No file is usable.*by hand/s);
  }));

test('the files of a cluster are complete, also if a stopped node lags', () =>
  withTemporaryDirectory(async (set) => {
    const cluster = await createCluster();
    await cluster.kill('n3');
    await cluster.send(1, 3);
    await writeFiles(cluster, set, threeNodes);

    const { files } = await openSet(set, threeNodes, quietOptions);

    assert.equal(
      files.map(({ membership }) => membership.node),
      threeNodes,
    );
  }));

/** Provides a set of three nodes with a manifest. Each confirmed message is on two of them. */
function withClusterSet(body: (path: string, cluster: SimulatedCluster) => Promise<void>) {
  return withTemporaryDirectory(async (path) => {
    const cluster = await createCluster(2);
    await writeFiles(cluster, path, threeNodes);

    const { files } = await verifyFiles(path, threeNodes, quietOptions);
    writeManifest(path, { begunAt: '2030-01-01T00:00:00Z', cluster: 'c', heldLevel: 10, files });
    await body(path, cluster);
  });
}

const leftOutOf = async (set: string, listed = threeNodes) =>
  (await openSet(set, listed, quietOptions)).missing.map(({ reason }) => reason).join();

test('one file may lack a server, or come from a later backup, but not two', () =>
  withClusterSet((path, cluster) =>
    withTemporaryDirectory(async (later) => {
      assert.is(await leftOutOf(path, [...threeNodes, 'n4']), '');
      assert.match(await leftOutOf(path, ['n1', 'n2', 'n4']), 'n3.db needs a server');

      await cluster.send(1, 1);
      await writeFiles(cluster, later, ['n2']);
      copyFileSync(backupPathIn(later, 'n2'), backupPathIn(path, 'n2'));
      assert.match(await leftOutOf(path), 'n2.db has changed');

      rmSync(backupPathIn(path, 'n3'));
      assert.match(await reasonAgainst(path, threeNodes), /n3.db is missing.*only on n2, n3/s);
    }),
  ));

test('a damaged manifest blocks nothing, if the files are of one time', () =>
  withClusterSet(async (path) => {
    for (const text of ['', '{}', 'null']) {
      writeFileSync(join(path, 'set.json'), text);
      const { files, hasManifest } = await openSet(path, threeNodes, quietOptions);
      assert.equal([files.length, hasManifest], [3, false]);
    }

    utimesSync(backupPathIn(path, 'n1'), 0, 0);
    assert.match(await reasonAgainst(path, threeNodes), 'more than 15 minutes apart');
  }));

test('the file of a node that has missed a recovery is left out', () =>
  withTemporaryDirectory(async (set) => {
    const cluster = await createCluster(2);
    await cluster.kill('n3');
    cluster.emptyCoordinator();
    await cluster.recover(['n1', 'n2']);
    await cluster.serve('n1', 'n2');
    await writeFiles(cluster, set, threeNodes);

    assert.is(await leftOutOf(set), 'Its store has missed a recovery.');
  }));

test.run();
