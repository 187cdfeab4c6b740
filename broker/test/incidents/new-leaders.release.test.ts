// The incidents whose leader forgets all that it had in memory: once while they last, and once
// after their end. table.ts explains the table.
import { test } from 'uvu';
import { type ClusterRig, withCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage } from '../rig/test-unless.ts';
import type { NodeProcess } from '../rig/with-node-process.ts';
import { burst, lastingFlood, slowKind, twoFloods } from './cures.ts';
import { checkIncident, expectWhy, type Incident } from './incident.ts';
import { expectEnded, expectRecorded } from './incident-record.ts';
import { type Scene, withScene } from './scene.ts';
import { SeededWorkers } from './seeded-workers.ts';
import { onOneNode, row } from './table.ts';

async function checkAcross(
  incident: Incident,
  scene: Scene,
  mishap: (queue: string) => Promise<void>,
): Promise<void> {
  const staged = await incident.stage(scene);
  const past = staged.past!;
  await expectWhy(staged.causes, scene.access.nodes.length > 1);
  await expectRecorded(past);

  await mishap(past.queue);
  await checkIncident(scene, staged);

  await mishap(past.queue);
  await expectEnded(past);
}

async function restart(node: NodeProcess, signal: NodeJS.Signals, scene: Scene): Promise<void> {
  scene.hasCrashed = signal === 'SIGKILL';
  await node.kill(signal);
  await node.restart();
}

/** Kills the leader of a queue, and starts it again once another node has taken over. */
async function failOver(rig: ClusterRig, scene: Scene, queue: string): Promise<void> {
  const { partition } = await scene.client.queues.info(queue);
  const { leader } = (await rig.map('n1')).partitions[partition]!;

  scene.hasCrashed = true;
  await rig.nodes.get(leader!)!.kill('SIGKILL');
  await scene.client.queues.info(queue);
  await rig.start(leader!);
  await rig.settled(leader!);
}

/** Only the leader's memory knows which worker made an attempt. */
const unhealthyWorker: Incident = {
  name: 'a broken worker',
  async stage(scene) {
    const workers = await SeededWorkers.start(
      scene,
      5,
      (_job, worker) => worker === 'web-3' && 'EROFS',
    );
    return {
      // The record counts the failures up to the node's last scan before the restart.
      causes: [/^EROFS: 1 queue, 60 messages .*All \d+ failed attempts were on web-3\./s],
      past: { queue: 'payments', cause: 'EROFS, on web-3' },
      async repair(why) {
        await workers.stop(why.says(/stop or repair (\S+)\)/));
        await why.follow('queue retry');
      },
    };
  },
};

const restarts = [
  [burst, 'SIGTERM'],
  [slowKind, 'SIGKILL'],
  [twoFloods, 'SIGTERM'],
  [unhealthyWorker, 'SIGKILL'],
] as const;

for (const [incident, signal] of restarts) {
  row(`${incident.name}: a restart by ${signal} loses no culprit`, undefined, () =>
    onOneNode({}, (scene, node) =>
      checkAcross(incident, scene, () => restart(node, signal, scene)),
    ),
  );
}

for (const incident of [lastingFlood, slowKind]) {
  const title = `${incident.name}: a change of leader loses no culprit`;
  row(title, missingPackage(...zookeeperPackages), () =>
    withCluster((rig) => {
      const nodes = [...rig.nodes.values()].map(({ address }) => address);
      return withScene({ nodes, token: rig.token, onCallToken: rig.token }, (scene) =>
        checkAcross(incident, scene, (queue) => failOver(rig, scene, queue)),
      );
    }),
  );
}

test.run();
