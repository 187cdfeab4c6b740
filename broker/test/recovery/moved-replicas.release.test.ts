import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import { previousRelease, unpackRelease } from '../compat/releases.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { withMariadb } from '../rig/databases/with-mysql.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { type Operator, withOperator } from './with-operator.ts';

const test = testUnless(missingPackage(...zookeeperPackages, 'mariadb-server'));

const keepBriefly = ['--keep-moved-replicas', '2s'];

/** Waits until the six nodes share the 15 replicas evenly, and returns each partition's nodes. */
async function evenPlacement(operator: Operator): Promise<string[][]> {
  await using client = await operator.client();
  const check = async () => {
    const { partitions, underReplicated } = await client.cluster();
    const placement = partitions.map(({ replicas }) => replicas.map(({ node }) => node).sort());
    const all = placement.flat();
    const loads = operator.names.map((name) => all.filter((node) => node === name).length);
    const isEven = all.length === 15 && loads.every((load) => load === 2 || load === 3);
    return isEven && underReplicated === 0 && placement;
  };
  return await waitUntil('the replicas are spread', check, slowly);
}

async function waitForDeletions(operator: Operator): Promise<void> {
  await using client = await operator.client();
  const areDone = async () => (await client.cluster()).nodes.every((n) => n.movedReplicas === 0);
  await waitUntil('no node keeps a moved replica', areDone, slowly);
}

/** The data partitions that are assigned to a node. */
const assignedTo = (name: string, placement: string[][]) =>
  [1, 2, 3, 4].filter((partition) => placement[partition]!.includes(name));

test(`an upgrade moves nothing, and deletes the moved replicas that ${previousRelease.version} has kept`, () =>
  withOperator(async (operator) => {
    operator.program = unpackRelease().program;
    await operator.found(3);
    {
      await using client = await operator.client();
      for (const name of 'abcdefghijklmnop') {
        const payload = `secret of partition ${partitionOfQueue(name, 4)}`;
        await client.queues.create({ name });
        await client.queue(name).send({ payload });
      }
    }
    await operator.send(3);
    await operator.start(['n4', 'n5', 'n6']);
    const placement = await evenPlacement(operator);

    let backups = 0;
    const partitionsInBackup = async (name: string) => {
      const file = join(operator.directory, `backup-${backups++}.db`);
      await operator.chasqui('storage', 'backup', '--data', operator.data(name), file);
      const bytes = readFileSync(file);
      return [1, 2, 3, 4].filter((one) => bytes.includes(`secret of partition ${one}`));
    };
    assert.equal(await partitionsInBackup('n1'), [1, 2, 3, 4]);

    operator.program = undefined;
    for (const name of operator.names) {
      await operator.stop([name]);
      await operator.start([name], ...keepBriefly);
      await operator.inSync();
    }
    await waitForDeletions(operator);

    assert.equal(await evenPlacement(operator), placement);
    for (const name of operator.names) {
      assert.equal(await partitionsInBackup(name), assignedTo(name, placement), name);
    }
    await operator.expectAll();
  }));

test(`a cluster that is half upgraded from ${previousRelease.version} grows under load`, () =>
  withOperator(async (operator) => {
    const old = unpackRelease().program;
    operator.program = old;
    await operator.found(3);
    operator.program = undefined;
    await operator.stop(['n1']);
    await operator.start(['n1'], ...keepBriefly);
    await operator.inSync();

    const stop = new AbortController();
    const loading = operator.keepBusy(stop.signal);
    await operator.start(['n4', 'n5'], ...keepBriefly);
    operator.program = old;
    await operator.start(['n6']);
    await evenPlacement(operator);
    stop.abort();
    const settled = await loading;

    for (const [queue, payloads] of operator.confirmed) {
      const unsettled = payloads.filter((payload) => !settled.has(payload));
      assert.equal(await operator.waiting(queue), unsettled.sort(), queue);
    }
  }));

test('a node on MariaDB deletes its moved replicas, and a later recovery is safe', () =>
  withMariadb((mariadb) =>
    withOperator(async (operator) => {
      const store = ['--store', mariadb.socketUrl(await mariadb.createDatabase())];
      await operator.launch('m1', '--partitions', '4', ...store, ...keepBriefly);
      await operator.found(2, '--expect-nodes', '3', ...keepBriefly);
      await operator.send(10);
      await operator.start(['n3', 'n4', 'n5'], ...keepBriefly);
      const placement = await evenPlacement(operator);
      await waitForDeletions(operator);
      assert.match(operator.node('m1').output, 'replica_deleted');

      await operator.stop(operator.names, 'SIGKILL');
      const { rows } = await operator.chasqui('storage', 'verify', ...store);
      assert.equal(
        rows.flatMap(({ partition }) => partition ?? []),
        [0, ...assignedTo('m1', placement)],
      );

      await operator.replaceZooKeeperData();
      for (const name of operator.names) {
        const node = await operator.launch(name, ...(name === 'm1' ? store : []));
        await node.waits(/no cluster/);
      }
      const [plan] = (await operator.recover()).rows;
      assert.is(plan.safe, true);
      await operator.ready();
      await operator.expectAll();
    }),
  ));

test.run();
