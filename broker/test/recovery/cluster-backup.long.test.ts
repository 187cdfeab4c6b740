import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { withZooKeeper, zookeeperPackages } from '../rig/with-zookeeper.ts';
import { type Operator, withOperator } from './with-operator.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const heading = 'Back up and restore';

/** Sends, and acks some messages, until `signal` aborts. Returns the payloads that may have been acked. */
async function load(operator: Operator, signal: AbortSignal): Promise<Set<unknown>> {
  const settled = new Set<unknown>();
  await using client = await operator.client();
  while (!signal.aborted) {
    await operator.send(2);
    for (const queue of ['q0', 'q1', 'q2']) {
      for await (const message of client.queue(queue).receive()) {
        settled.add(message.json());
        await message.ack();
        break;
      }
    }
  }
  return settled;
}

test('five nodes that were backed up under load are restored elsewhere with every earlier message', () =>
  withOperator(async (operator) => {
    await operator.found(5);
    await operator.send(100);
    const stop = new AbortController();
    const loading = load(operator, stop.signal);
    const before = new Map([...operator.confirmed].map(([queue, payloads]) => [queue, [...payloads]]));
    const steps = (node: string, isRestore: boolean) => (step: string) =>
      step.includes('restore') === isRestore ? step.replace('n1.db', `${node}.db`) : undefined;
    for (const node of operator.names) await operator.follow('cluster', heading, node, steps(node, false));
    stop.abort();
    const settled = await loading;

    await withZooKeeper({ tickMs: 500 }, async (ensemble) => {
      await operator.stop(operator.names, 'SIGKILL');
      await operator.ensemble.kill();
      operator.setZooKeeper(ensemble);
      operator.machines = join(operator.folder, 'elsewhere');
      for (const node of operator.names) await operator.follow('cluster', heading, node, steps(node, true));
      for (const node of operator.names) await operator.launch(node);
      for (const node of operator.nodes.values()) await node.waits(/no cluster/);
      const [plan] = (await operator.recover('--dry-run')).rows;
      assert.equal(
        [plan.answered, plan.safe, plan.missing[0]],
        [operator.names, false, { node: 'n1', why: 'was restored, or has failed' }],
      );
      assert.equal((await operator.recover('--accept-loss', plan.code)).rows[1], { recovered: true });
      await operator.ready();
      await operator.inSync();

      for (const [queue, payloads] of before) {
        const waiting = await operator.waiting(queue);
        const known = new Set(operator.confirmed.get(queue));
        assert.is(new Set(waiting).size, waiting.length, `${queue} has a message twice`);
        assert.equal(
          waiting.filter((payload) => !known.has(payload)),
          [],
          `${queue} has foreign messages`,
        );
        assert.equal(
          payloads.filter((payload) => !settled.has(payload) && !waiting.includes(payload)),
          [],
          `${queue} lost`,
        );
        operator.confirmed.set(queue, waiting);
      }
      await operator.send(1);
      await operator.expectAll();
    });
  }));

test.run();
