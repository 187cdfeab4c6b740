import * as assert from 'uvu/assert';
import { keepRealFailureTimers } from '../../rig/cluster/failure-timers.ts';
import { zookeeperPackages } from '../../rig/cluster/with-zookeeper.ts';
import { missingNetworkNamespaces } from '../../rig/network/network-namespaces.ts';
import { missingPackage, testUnless } from '../../rig/test-unless.ts';
import { runClusterFaults } from './cluster-faults.ts';
import { describeReport } from './cluster-report.ts';
import type { CutName } from './cuts.ts';
import { flippedBits } from './injectors/disk-faults.ts';
import { cutLeader } from './injectors/network-faults.ts';

keepRealFailureTimers();

const test = testUnless(missingPackage(...zookeeperPackages) ?? missingNetworkNamespaces());

const names: CutName[] = [
  'from peers only',
  'one link, one direction',
  'peer port closed',
  'machine lost',
];

test('the SDK, mqtt.js and REST clients work on while one link or machine is broken, and flipped bits lose nothing', async () => {
  // Each cut lasts until all clients have gone around it.
  const faults = [...names.map((name) => cutLeader(name, 2_000)), flippedBits];
  const logLines: string[] = [];
  const report = await runClusterFaults({
    seed: 1,
    nodes: 3,
    more: 0,
    isRoot: true,
    sharesMachine: true,
    plan: { faults },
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
  assert.ok(report.stalls.judged > names.length, 'the progress of the clients was judged');
});

test.run();
