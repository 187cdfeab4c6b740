import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { withCluster } from '../rig/with-cluster.ts';
import { zookeeperPackages } from '../rig/with-zookeeper.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('waiting calls and stored results survive the death of their leader', () =>
  withCluster(async (rig) => {
    const nodes = [...rig.nodes.values()].map(({ address }) => address);
    await using client = await connect({ nodes, token: rig.token });
    const { partition } = await client.queues.create({ name: 'jobs' });
    const jobs = client.queue('jobs');
    const leader = (await rig.map('n1')).partitions.find((one) => one.partition === partition)!.leader;
    const follower = [...rig.nodes.keys()].find((name) => name !== leader)!;

    // The follower forwards both the ack with its result and the wait.
    const early = await jobs.send({ payload: 0 });
    const forwarded = rig.call(follower, 'GET', `/v1/messages/${early.id}/end?waitMs=15000`);
    const { lease } = (await jobs.receiveBatch())[0]!;
    await rig.call(follower, 'POST', '/v1/queues/jobs/settle', { ackWithResult: [{ lease, result: 'early' }] });
    assert.is((await forwarded).body.result, 'early');

    const numbers = Array.from({ length: 50 }, (_, n) => n);
    const replies = Promise.all(numbers.map((payload) => jobs.request({ payload }, { timeoutMs: 120_000 })));
    await waitUntil('all requests are stored', async () => (await jobs.info()).counts.ready === numbers.length);
    await rig.nodes.get(leader)!.kill('SIGKILL');
    void jobs.work((message) => message.json<number>() * 2, { results: true, concurrency: 8 });
    assert.equal(
      await replies,
      numbers.map((n) => n * 2),
    );
    assert.is((await client.messages.ended(early.id)).result, 'early');
  }));

test.run();
