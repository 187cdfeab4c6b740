import * as assert from 'uvu/assert';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type Operator, withOperator } from './with-operator.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

/** Finds a queue that has a replica on n3, and one that has none. */
async function findQueues(operator: Operator) {
  await using client = await operator.client();
  const { partitions, partitionCount } = await client.cluster();
  const isOnThird = (queue: string) => {
    const wanted = partitionOfQueue(queue, partitionCount);
    return partitions
      .find(({ partition }) => partition === wanted)!
      .replicas.some(({ node }) => node === 'n3');
  };
  const queues = [...operator.confirmed.keys()];
  return { source: queues.find(isOnThird)!, target: queues.find((queue) => !isOnThird(queue))! };
}

async function storage(operator: Operator, verb: string, node: string): Promise<void> {
  const { exitCode, errors } = await operator.chasqui(
    'storage',
    verb,
    '--data',
    operator.data(node),
    `${node}.db`,
  );
  assert.is(exitCode, 0, errors);
}

test('letters that move between the backups of their target and their source are all restored', () =>
  withOperator(async (operator) => {
    await operator.found(3, '--copies', '2', '--partitions', '6');
    const { source, target } = await findQueues(operator);
    await operator.send(20, [source]);
    const all = operator.confirmed.get(source)!.toSorted();
    {
      await using client = await operator.client();
      await client.queues.update(source, { deadTo: target });
      for (const node of ['n1', 'n2']) {
        await storage(operator, 'backup', node);
      }
      const taken = await client.queues.messages.receive(source, { max: 20 });
      await client.queues.messages.settle(source, {
        reject: taken.map(({ lease }) => ({ lease })),
      });
      await waitUntil(
        'the letters have moved',
        async () => (await client.queues.info(source)).counts.dropped === 20,
      );
    }
    await storage(operator, 'backup', 'n3');

    await operator.stop(operator.names, 'SIGKILL');
    await operator.replaceZooKeeperData();
    operator.machines = `${operator.directory}/elsewhere`;
    for (const node of operator.names) {
      await storage(operator, 'restore', node);
    }
    for (const node of operator.names) {
      await operator.launch(node);
    }
    for (const node of operator.nodes.values()) {
      await node.waits(/no cluster/);
    }
    const [plan] = (await operator.recover('--dry-run')).rows;
    assert.equal((await operator.recover('--accept-loss', plan.code)).rows[1], { recovered: true });
    await operator.ready();

    await waitUntil(
      'the letters are back',
      async () => (await operator.waiting(target)).length >= 20,
    );
    assert.equal([await operator.waiting(source), await operator.waiting(target)], [[], all]);
  }));

test.run();
