import * as assert from 'uvu/assert';
import { createQueues } from '../../../broker/bench/harness/create-queues.ts';
import { keepRealFailureTimers } from '../../../broker/test/rig/cluster/failure-timers.ts';
import { withCluster } from '../../../broker/test/rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../../../broker/test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { connect, type Retry } from '../client.ts';

keepRealFailureTimers();

const test = testUnless(missingPackage(...zookeeperPackages));

test('while one node is frozen, clients leave it before a try times out, and go on with its queues too', () =>
  withCluster(async (rig) => {
    const nodes = [...rig.nodes.values()].map(({ address }) => address);
    const retries: Retry[] = [];
    const onRetry = (retry: Retry) => retries.push(retry);
    await using client = await connect({ nodes, token: rig.token, timeoutMs: 3_600_000, onRetry });
    const queues = Array.from({ length: 6 }, (_, index) => client.queue(`q${index}`));
    await createQueues(
      client,
      queues.map(({ name }) => name),
    );
    const loops = queues.map((queue) => queue.receive());
    const round = async () => {
      await Promise.all(queues.map((queue) => queue.send({ payload: 'x' })));
      for (const { value } of await Promise.all(loops.map((loop) => loop.next()))) {
        await value!.ack();
      }
    };
    await round();
    const { pid, address } = rig.nodes.get('n2')!;
    retries.length = 0;
    process.kill(pid, 'SIGSTOP');
    try {
      await round();
      assert.equal(
        retries.filter(({ node, error }) => node === address && error.code === 'timed_out'),
        [],
      );
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await round();
  }));

test.run();
