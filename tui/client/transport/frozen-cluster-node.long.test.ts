import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { withCluster } from '../../../broker/test/rig/with-cluster.ts';
import { zookeeperPackages } from '../../../broker/test/rig/with-zookeeper.ts';
import { connect } from '../client.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

/** The pause is 2 to 4 s on an idle machine. Without probes it would be 10 s or more. */
const pauseMsMax = 9_000;

test('while one node is frozen, clients go on within seconds, with its queues too', () =>
  withCluster(async (rig) => {
    const nodes = [...rig.nodes.values()].map(({ address }) => address);
    await using client = await connect({ nodes, token: rig.token });
    const queues = Array.from({ length: 6 }, (_, index) => client.queue(`q${index}`));
    for (const { name } of queues) await client.queues.create({ name });
    const loops = queues.map((queue) => queue.receive());
    const round = async () => {
      const begun = performance.now();
      await Promise.all(queues.map((queue) => queue.send({ payload: 'x' })));
      for (const { value } of await Promise.all(loops.map((loop) => loop.next()))) await value!.ack();
      return performance.now() - begun;
    };
    await round();
    const { pid } = rig.nodes.get('n2')!;
    process.kill(pid, 'SIGSTOP');
    try {
      const pausedMs = await round();
      assert.ok(pausedMs < pauseMsMax, `${pausedMs.toFixed()} ms`);
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await round();
  }));

test.run();
