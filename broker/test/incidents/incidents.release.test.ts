// The incidents of disks and clusters, and the healthy brokers. table.ts explains the table.
import { test } from 'uvu';
import { FaultCluster, missingRoot } from '../faults/cluster/fault-cluster.ts';
import { keepRealFailureTimers } from '../rig/cluster/failure-timers.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { prometheusPackages } from '../rig/http/with-prometheus.ts';
import { missingPackage } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { fullDisks, onSmallDisk } from './full-disks.ts';
import { checkHealthyBroker } from './healthy-broker.ts';
import { checkIncident, type Incident } from './incident.ts';
import { lostNodes } from './lost-nodes.ts';
import type { Printed } from './on-call.ts';
import { expectCalmHome, expectOnScreen } from './on-screen.ts';
import { type Scene, withScene } from './scene.ts';
import { stores } from './stores.ts';
import { onOneNode, row, titleOf } from './table.ts';

keepRealFailureTimers();

const missing = {
  root: await missingRoot(),
  zookeeper: missingPackage(...zookeeperPackages),
};

/**
 * Checks the command and the screen on one staging. For these incidents, the keys of the screen
 * change nothing.
 */
async function check<Given>(
  incident: Incident<[Given]>,
  scene: Scene,
  given: Given,
): Promise<void> {
  const staged = await incident.stage(scene, given);
  const repair = async (why: Printed) => {
    await expectOnScreen(incident, scene);
    await staged.repair(why);
  };
  await checkIncident(scene, { ...staged, repair });
}

for (const incident of fullDisks) {
  row(titleOf(incident), missing.root, () =>
    onSmallDisk((scene, node) => check(incident, scene, node)),
  );
}

const shape = {
  nodes: 3,
  more: 0,
  hasNetwork: true,
  hasSmallDisk: false,
  partitions: 3,
  databases: false,
};

for (const incident of lostNodes) {
  row(titleOf(incident), missing.root ?? missing.zookeeper, async () => {
    const cluster = new FaultCluster(shape, console.log);
    try {
      await cluster.start();
      const nodes = cluster.nodes.map(({ url }) => url);
      const token = await registerUser(nodes[0]!);
      await withScene({ nodes, token, onCallToken: token }, (scene) =>
        check(incident, scene, cluster),
      );
    } finally {
      await cluster.close(false);
    }
  });
}

for (const { name, packages, provide } of stores) {
  const title = `a healthy broker on ${name} has no problem, no warning event and no firing alert under load`;
  row(title, missingPackage(...prometheusPackages, ...packages), () =>
    provide((settings) =>
      onOneNode(settings, async (scene) => {
        await expectCalmHome(scene);
        await checkHealthyBroker(scene);
      }),
    ),
  );
}

test.run();
