// The cluster in network namespaces that the tests of one file share, and cut in turn.
import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { FaultCluster } from '../faults/cluster/fault-cluster.ts';
import type { ServedNode } from '../faults/cluster/served-node.ts';
import { createResources, type Resources } from '../faults/programs/programs.ts';
import { longPatienceMs, waitUntil } from '../rig/wait-until.ts';

const partitions = 3;
let cluster: FaultCluster;
let resources: Resources;
let started: Promise<void> | undefined;

/** Starts the cluster. */
async function start(): Promise<void> {
  const shape = {
    nodes: 3,
    more: 0,
    hasNetwork: true,
    hasSmallDisk: false,
    partitions,
    databases: false,
  };
  cluster = new FaultCluster(shape, console.log);
  await cluster.start();
  resources = await createResources(cluster.client, [1, 2, 3], partitions);
}

export const closeCluster = () => cluster?.close(false);

/** Chooses a node that does not lead the catalog. Its first peer does. */
export async function chooseTarget() {
  started ??= start();
  await started;
  await cluster.healthy(longPatienceMs);
  const leader: string = (await cluster.client.cluster(cluster.nodes[0]!)).body.partitions[0]
    .leader;
  const [node, third] = cluster.nodes.filter(({ name }) => name !== leader);
  return {
    cluster,
    resources,
    network: cluster.network!,
    node: node!,
    peers: [leader, third!.name],
  };
}

/** Waits until `cluster status`, given only this node's address, prints the text. */
export function expectStatus({ url }: ServedNode, text: string): Promise<unknown> {
  const env = {
    ...process.env,
    HOME: cluster.directory,
    CHASQUI_URL: url,
    CHASQUI_TOKEN: resources.token,
  };
  const args = [resolve('dist/tui/main.js'), 'cluster', 'status'];
  let printed = '';
  const print = () =>
    new Promise<string>((done) =>
      execFile(process.execPath, args, { env }, (_, out, errors) => done(out + errors)),
    );
  const saysIt = async () => {
    printed = await print();
    return printed.includes(text);
  };
  return waitUntil(`the status says "${text}"`, saysIt, { seen: () => printed });
}
