// Release 0.2.0 (e2a567f4) wrote both stores. Each has one queue, `jobs`.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { miscountsIn } from '../faults/cluster/checks/check-counts.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { adminToken } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { testNodeSettings } from '../rig/with-node.ts';
import { NodeProcess } from '../rig/with-node-process.ts';
import { unpackFixture, withOldStore } from './old-data.ts';

/** The leases of ten minutes that a consumer had when the node was killed. */
const oldLeases = ['3.7.2.2.3.1.1.1.5a4faf5bdf7edc3e', '3.7.3.0.3.1.1.2.1236fe32e3ad9458'];

test('a lease of release 0.2.0 is acked after a crash and the upgrade', () =>
  withOldStore('store-old-leases', { date: '2027-01-08T22:03Z' }, async ({ admin }) => {
    await admin.messages.settle('jobs', { ack: oldLeases });
    assert.is((await admin.queue('jobs').info()).counts.acked, 2);
  }));

// This store was restored from a backup, and then got six new messages. A consumer acked seven
// leases from before the restore, and the node exited with "less than nothing live".
test('a store at which release 0.2.0 stops after an old ack opens, and the new messages are delivered', () =>
  withTemporaryDirectory(async (data) => {
    unpackFixture('store-wrong-ack', data);
    const node = new NodeProcess(testNodeSettings(data, { logLevel: 'warn' }), 0);
    try {
      await node.start();
      const nodes = node.address;
      await using admin = await connect({ nodes, token: await adminToken(nodes, data) });

      const isReported = async () =>
        (await admin.clusterEvents()).events.some(({ code }) => code === 'counts_estimated');
      await waitUntil('the wrong ack is reported', isReported);
      await waitUntil(
        'a fault run would find it in the log',
        () => miscountsIn(node.output).length > 0,
      );

      const again = await admin.messages.receive('jobs', { max: 9, waitMs: 0, leaseMs: 600_000 });
      assert.equal(
        again.map(({ payload }) => payload),
        ['new 1', 'new 2', 'new 3', 'new 4', 'new 5', 'new 6'],
      );
      await admin.messages.settle('jobs', { ack: again.map(({ lease }) => lease) });
      const { ready, acked } = (await admin.queue('jobs').info()).counts;
      assert.equal([ready, acked], [0, 6]);
    } finally {
      await node.kill('SIGTERM');
    }
  }));

test.run();
