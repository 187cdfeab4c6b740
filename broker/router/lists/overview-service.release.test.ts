import * as assert from 'uvu/assert';
import type { Queue } from '../../../proto/http/queues.ts';
import { withEmptyCluster } from '../../test/rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../../test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../test/rig/test-unless.ts';
import { registerUser } from '../../test/rig/test-users.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('with one of two nodes dead, verdicts and lists name the missing leader and the missing replicas', () =>
  withEmptyCluster(async (rig) => {
    await Promise.all(['n1', 'n2'].map((name) => rig.start(name, { expectNodes: 2, copies: 2 })));
    rig.token = await registerUser(rig.nodes.get('n1')!.address);
    await rig.settled('n1');
    for (const name of 'abcdefghij') {
      await waitUntil(
        'the queue exists',
        async () => (await rig.call('n1', 'POST', '/v1/queues', { name })).status < 500,
      );
    }
    const get = async (path: string) => (await rig.call('n1', 'GET', path)).body;
    const list = async (): Promise<Queue[]> =>
      (await get('/v1/queues?sort=trouble&seconds=2')).queues;
    const until = (causes: string) =>
      waitUntil(
        causes,
        async () => {
          const queues = await list();
          return [...new Set(queues.map(({ why }) => why![0]!.cause))].join() === causes && queues;
        },
        { everyMs: 200 },
      );
    await until('keeping_up');
    await waitUntil('both nodes report traffic', async () =>
      (await list()).every(({ traffic }) => traffic!.in[0] === 0),
    );
    await waitUntil('both nodes lead', async () => {
      const [{ partitions }, queues] = await Promise.all([rig.map('n1'), list()]);
      return new Set(queues.map(({ partition }) => partitions[partition]!.leader)).size === 2;
    });

    await rig.nodes.get('n2')!.kill('SIGKILL');
    const queues = await until('no_leader,not_enough_copies');
    assert.is(queues.length, 10);
    assert.equal(queues[0]!.traffic!.in, [null, null]);
    assert.is((await get(`/v1/queues/${queues[0]!.name}/why`))[0].cause, 'no_leader');
    assert.is((await get(`/v1/queues/${queues[9]!.name}/why`))[0].cause, 'not_enough_copies');
    assert.ok((await get('/v1/stats?scope=names&seconds=2')).node.missingPartitions > 0);
    await waitUntil(
      'n1 is elected',
      async () => (await list())[0]!.why![0]!.facts.elected === 'n1',
      { everyMs: 200 },
    );
  }));

test.run();
