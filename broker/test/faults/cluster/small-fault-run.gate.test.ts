import * as assert from 'uvu/assert';
import { keepRealFailureTimers } from '../../rig/cluster/failure-timers.ts';
import { zookeeperPackages } from '../../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../rig/test-unless.ts';
import { runClusterFaults } from './cluster-faults.ts';
import { killLeader, pauseLeaderBriefly } from './injectors/process-faults.ts';

keepRealFailureTimers();

const test = testUnless(missingPackage(...zookeeperPackages));

test('a killed and a frozen leader cost nothing that three nodes have confirmed', async () => {
  const faults = [killLeader, pauseLeaderBriefly];
  const logLines: string[] = [];

  const report = await runClusterFaults({
    seed: 2,
    nodes: 3,
    more: 0,
    isRoot: false,
    sharesMachine: true,
    isSmall: true,
    plan: { faults },
    isEnough: (history) => history.deliveries.length > 500,
    log: (text) => logLines.push(text),
  });

  const texts = report.anomalies.map(({ kind, text }) => `${kind}: ${text}`);
  assert.equal(
    texts.slice(0, 20),
    [],
    `${logLines.join('\n')}\nlogs and data are in ${report.directory}`,
  );
  assert.is(report.faults.length, faults.length);
  assert.ok(report.history.deliveries.length > 500, 'the clients were busy');
});

test.run();
