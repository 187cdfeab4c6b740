import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { withCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { withProxy } from '../rig/network/with-proxy.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('a stop ends a poll at any node of a cluster, and a message that crosses it is given back', () =>
  withCluster(async ({ nodes, token }) => {
    const addresses = [...nodes.values()].map(({ address }) => address);
    await using sender = await connect({ nodes: addresses, token });
    await sender.queues.create({ name: 'jobs', maxAttempts: 1, leaseMs: 3_600_000 });
    const jobs = sender.queue('jobs');
    // Two of the three nodes forward the poll to the leader.
    for (const address of addresses) {
      await withProxy(address, async (proxy) => {
        const client = await connect({
          nodes: proxy.address,
          learnNodes: false,
          token,
          transport: 'rest',
        });
        for (const _ of [1, 2]) {
          void client.queue('jobs').work(() => {}, { waitMs: 60_000 });
        }
        await waitUntil('both poll', async () => (await jobs.consumers())[0]?.waiting === 2);
        proxy.delayMs = 200;
        await jobs.send({ payload: address });
        await client.close();
        const { leased, dead } = (await jobs.info()).counts;
        assert.equal({ leased, dead }, { leased: 0, dead: 0 });
        await jobs.purge();
      });
    }
  }));

test.run();
