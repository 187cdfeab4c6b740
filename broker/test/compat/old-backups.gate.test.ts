// Both fixtures contain the shop of old-shop.ts. old-cluster.release.test.ts restores the set.
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { openSet } from '../../../deploy/provision/backups/restorable-set.ts';
import { quietOptions, threeNodes } from '../../../deploy/provision/backups/test/backup-files.ts';
import { restoreStore } from '../../admin/restore-store.ts';
import { withFixture, withUpgradedNode } from './old-data.ts';
import { expectWholeShop } from './old-shop.ts';

const date = '2027-01-09';

// `chasqui storage backup` of release 0.1.0 (c4bb6b09) wrote this file while its node ran.
test('a backup file of release 0.1.0 runs no node, but restores with all its data', () =>
  withFixture('old-backup-c4bb6b09', date, async (directory) => {
    const data = join(directory, 'data');
    const store = `sqlite:${join(directory, 'backup.db')}`;
    const refusal = await withUpgradedNode(data, { store }, async () => '').catch(String);
    assert.match(refusal, 'backup.db is a backup');

    const options = { data, now: new Date(date), signal: quietOptions.signal, onProgress() {} };
    await restoreStore(join(directory, 'backup.db'), `sqlite:${join(data, 'chasqui.db')}`, options);

    await withUpgradedNode(data, {}, ({ nodes }) => expectWholeShop(nodes));
  }));

// The backup code of release 0.9.0 wrote this set, as `provision.sh backup` does. Its three nodes
// ran release 0.7.0 (87ad01de), and held feature level 10.
test('a backup set of servers with release 0.7.0 is complete, and reports its feature level', () =>
  withFixture('old-backup-set-87ad01de', date, async (path) => {
    const { files, missing, heldLevel } = await openSet(path, threeNodes, quietOptions);

    assert.equal([missing, heldLevel], [[], 10]);
    assert.equal(
      files.map(({ node, featureLevel, replicas }) => [node, featureLevel, replicas]),
      threeNodes.map((node) => [node, 10, [0, 1, 2, 3, 4]]),
    );
  }));

test.run();
