// The incidents of a cluster of three nodes.
import { cuts } from '../faults/cluster/cuts.ts';
import type { FaultCluster } from '../faults/cluster/fault-cluster.ts';
import { longPatienceMs } from '../rig/wait-until.ts';
import type { Incident } from './incident.ts';

type ClusterIncident = Incident<[cluster: FaultCluster]>;

/** Aims a cut at n3. A cut of one link is the link to n1. */
function targetIn(cluster: FaultCluster) {
  return { cluster, network: cluster.network!, node: cluster.nodes[2]!, peers: ['n1', 'n2'] };
}

const deadNode: ClusterIncident = {
  name: 'a dead node',
  async stage(scene, cluster) {
    await cluster.nodes[2]!.kill();
    await scene.sendThroughBystander();
    return {
      causes: [/^n3 does not respond \(.*\n +4 partitions are missing a replica because of this/],
      askedNodes: scene.access.nodes.slice(0, 2),
      async repair(why) {
        (await why.follow('cluster status')).says(/n3/);
        why.says(/Start the node/);
        cluster.nodes.find(({ name }) => name === why.says(/^\w+/))!.start();
        await cluster.healthy(longPatienceMs);
      },
    };
  },
};

const twoDeadNodes: ClusterIncident = {
  name: 'two dead nodes of three',
  async stage(scene, cluster) {
    await Promise.all(cluster.nodes.slice(1).map((node) => node.kill()));
    const stopsQueue = (node: string) =>
      new RegExp(
        `^${node} does not respond: 1 queue .*\n.* missing a replica .*\n +queue newsletter: (?:No leader|Not enough replicas)`,
      );
    return {
      causes: [/^\d+ partitions? did not respond/, stopsQueue('n2'), stopsQueue('n3')],
      askedNodes: scene.access.nodes.slice(0, 1),
      hitsBystander: true,
      async repair(why) {
        for (const node of cluster.nodes.slice(1)) {
          why.paragraph(new RegExp(`^${node.name} `)).says(/Start the node/);
          node.start();
        }
        await cluster.healthy(longPatienceMs);
      },
    };
  },
};

const cutIncident = (
  name: string,
  cut: keyof typeof cuts,
  cause: RegExp,
  advice: RegExp,
): ClusterIncident => ({
  name,
  async stage(scene, cluster) {
    const mend = cuts[cut](targetIn(cluster));
    await scene.sendThroughBystander();
    return {
      causes: [cause],
      async repair(why) {
        why.says(advice);
        await mend();
        await cluster.healthy(longPatienceMs);
      },
    };
  },
});

export const lostNodes: readonly ClusterIncident[] = [
  deadNode,
  cutIncident(
    'a cut-off node',
    'from peers and ZooKeeper',
    /^n3 is cut off \(/,
    /Repair the network of its machine/,
  ),
  cutIncident(
    'one broken link',
    'one link, leaving a bridge',
    /^The link between n1 and n3 is broken \(/,
    /Repair the route between the two nodes/,
  ),
  twoDeadNodes,
];
