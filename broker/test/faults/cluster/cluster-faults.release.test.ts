import * as assert from 'uvu/assert';
import { keepRealFailureTimers } from '../../rig/cluster/failure-timers.ts';
import { zookeeperPackages } from '../../rig/cluster/with-zookeeper.ts';
import { mariadbPackages } from '../../rig/databases/with-mysql.ts';
import { postgresPackages } from '../../rig/databases/with-postgres.ts';
import { missingPackage, testUnless } from '../../rig/test-unless.ts';
import { checkOrder } from './checks/check-order.ts';
import { runClusterFaults } from './cluster-faults.ts';
import { describeReport } from './cluster-report.ts';
import { databaseKilled } from './injectors/database-faults.ts';
import { emptyDisk } from './injectors/disk-faults.ts';
import { deadNodeReplaced, nodeAdded, nodeReplaced } from './injectors/membership-faults.ts';
import { killLeader, pauseLeaderBriefly } from './injectors/process-faults.ts';
import { stoppedForLong } from './injectors/zookeeper-faults.ts';
import type { Fault } from './storm.ts';

keepRealFailureTimers();

const test = testUnless(
  missingPackage(...zookeeperPackages, ...postgresPackages, ...mariadbPackages),
);

test('with a node on each kind of store, killed and paused leaders and databases, no ZooKeeper and an empty disk cost nothing that was confirmed', async () => {
  const faults = [killLeader, pauseLeaderBriefly, stoppedForLong, databaseKilled, emptyDisk];
  const logLines: string[] = [];
  const report = await runClusterFaults({
    seed: 2,
    nodes: 3,
    more: 0,
    isRoot: false,
    databases: true,
    sharesMachine: true,
    plan: { faults },
    // More than is asserted below: a receive that fails later takes some messages out of the
    // judgement.
    isEnough: (history) => history.deliveries.length > 500 && checkOrder(history).judged > 150,
    log: (text) => logLines.push(text),
  });
  for (const line of describeReport(report)) {
    console.log(line);
  }
  const texts = report.anomalies.map(({ kind, text }) => `${kind}: ${text}`);
  assert.equal(
    texts.slice(0, 20),
    [],
    `${logLines.join('\n')}\nlogs and data are in ${report.directory}`,
  );
  assert.is(report.faults.length, faults.length);
  assert.ok(report.history.deliveries.length > 500, 'the clients were busy');
  assert.ok(report.judgedOrder > 100, 'the order could be judged');
  assert.ok(report.history.schedules[0]!.runs.length > 10, 'the schedule ran');
  assert.ok(
    report.history.ends.some(({ result }) => result !== undefined),
    'results were read',
  );
});

test('adding a node, and replacing a live and a dead one, costs nothing that was confirmed', async () => {
  const faults = [nodeAdded, nodeReplaced, deadNodeReplaced];
  const shape = { seed: 1, nodes: 3, more: 3, isRoot: false, sharesMachine: true };

  const report = await runClusterFaults({ ...shape, plan: { faults } });

  console.log(describeReport(report).join('\n'));
  assert.equal(report.anomalies.slice(0, 20), [], `logs and data are in ${report.directory}`);
  const kinds = report.faults.map(({ kind }) => kind);
  assert.equal(kinds, ['node added', 'node drained', 'node added', 'dead node replaced']);
  assert.ok(report.replicas.deleted > 0, 'moved replicas were deleted');
});

test('a drain that takes effect after its cancel does not stop the replacement of another node', async () => {
  const replacedBesideLateDrain: Fault = async (storm, random) => {
    const { nodes, client } = storm.cluster;
    await Promise.all(nodes.slice(1).map(({ name }) => client.setDraining(name, true)));
    return nodeReplaced(storm, random);
  };
  const shape = { seed: 1, nodes: 3, more: 2, isRoot: false, sharesMachine: true };

  const report = await runClusterFaults({ ...shape, plan: { faults: [replacedBesideLateDrain] } });

  assert.equal(report.anomalies.slice(0, 20), [], `logs and data are in ${report.directory}`);
  const kinds = report.faults.map(({ kind }) => kind);
  assert.equal(kinds, ['node added', 'node drained']);
});

test.run();
