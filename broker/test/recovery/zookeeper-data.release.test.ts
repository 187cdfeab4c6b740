import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type Operator, withOperator } from './with-operator.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const noCluster = /ZooKeeper has no cluster at \[hidden\], and this store is a member/;

for (const count of isFullMatrix ? [3, 4] : [4]) {
  test(`${count} nodes keep every confirmed message when ZooKeeper is emptied, or its path is mistyped or changed`, () =>
    withOperator(async (operator) => {
      await operator.found(count);
      await operator.send(4);
      await emptiedWhileInSync(operator);
      if (isFullMatrix) {
        await emptiedWhileOneIsBehind(operator, 'SIGTERM');
      }
      await emptiedWhileOneIsBehind(operator, 'SIGKILL');
      await mistypedPath(operator);
      await moveToAnotherPath(operator);
    }));
}

async function emptiedWhileInSync(operator: Operator): Promise<void> {
  await operator.replaceZooKeeperData();
  for (const node of operator.nodes.values()) {
    await node.waits(noCluster);
  }
  await recoverAll(operator);
}

/** The node that lacks the later messages starts first, and is offered new ones. */
async function emptiedWhileOneIsBehind(operator: Operator, signal: NodeJS.Signals): Promise<void> {
  const others = operator.names.slice(1);
  await operator.stop(['n1'], signal);
  await operator.send(4);
  await operator.stop(others, signal);
  await operator.replaceZooKeeperData();
  await (await operator.launch('n1', '--expect-nodes', '1')).waits(noCluster);
  await expectRefusal(operator, 'n1');
  for (const name of others) {
    await operator.launch(name);
  }
  for (const name of others) {
    await operator.node(name).waits(noCluster);
  }
  await recoverAll(operator);
}

async function mistypedPath(operator: Operator): Promise<void> {
  const typo = operator.ensemble.url('/chasqi');
  await operator.stop(['n1']);
  await operator.send(2);
  const node = await operator.launch('n1', '--coordinator', typo);
  const reason = await node.waits(/which it joined at \[hidden\]. Correct --coordinator/);
  const logged = `no cluster at ${typo}, and this store is a member of one, which it joined at ${operator.ensemble.url('/chasqui')}.`;
  await waitUntil('the log has both addresses', () => node.output.includes(logged));
  await expectRefusal(operator, 'n1');
  const [status] = (await operator.chasqui('cluster', 'status', ...asUser(operator, 'n2'))).rows;
  assert.equal([status.nodes[0].stopped, status.nodes[0].waiting], [false, reason]);
  const refused = await operator.recover('--coordinator', typo, '--wait', '0s');
  assert.is(refused.exitCode, 6, refused.errors);
  assert.match(
    refused.errors,
    `The cluster is running at ${operator.ensemble.url('/chasqui')}. Start n1 with`,
  );
  await operator.stop(['n1']);
  await operator.start(['n1']);
  await operator.inSync();
  assert.equal((await operator.recover()).rows, [{ recovered: false }]);
  // Other replicas take over, and must hold the same messages.
  await operator.stop(['n2']);
  await operator.expectAll();
}

const asUser = (operator: Operator, name: string) => [
  '--url',
  operator.node(name).address,
  '--token',
  operator.token,
];

/**
 * Follows the manual. A new path stands for another ZooKeeper: a node knows its cluster's location
 * only as a URL.
 */
async function moveToAnotherPath(operator: Operator): Promise<void> {
  const { ensemble } = operator;
  const follow = (word: string) =>
    operator.follow('cluster', 'Move to another ZooKeeper', 'n1', (step) =>
      step.includes(word) ? step.replace('$OLD', ensemble.servers[0]!.address) : undefined,
    );
  await operator.stop(operator.names);
  operator.setZooKeeper(ensemble, '/moved');
  await (await operator.launch('n1')).waits(/To move the cluster here, see docs/);
  const { errors } = await operator.recover('--wait', '0s');
  assert.match(
    errors,
    /The cluster is intact at .* delete the old path.*cluster\.md#move-to-another-zookeeper/,
  );
  await follow('deleteall');
  for (const name of operator.names.slice(1)) {
    await operator.launch(name);
  }
  for (const node of operator.nodes.values()) {
    await node.waits(noCluster);
  }
  await follow('recover');
  await operator.ready();
  await operator.send(1);
  await operator.expectAll();
}

async function expectRefusal(operator: Operator, name: string): Promise<void> {
  const { address } = operator.node(name);
  const headers = { authorization: `Bearer ${operator.token}`, 'content-type': 'application/json' };
  const body = JSON.stringify({ messages: [{ payload: 'never confirmed' }] });
  assert.is(
    (await fetch(`${address}/v1/queues/q0/messages`, { method: 'POST', headers, body })).status,
    503,
  );
  assert.is((await fetch(`${address}/healthz`)).status, 200);
}

async function recoverAll(operator: Operator): Promise<void> {
  await operator.follow('troubleshooting', 'ZooKeeper has lost its data', 'n1');
  await operator.ready();
  await operator.inSync();
  await operator.expectAll();
}

test.run();
