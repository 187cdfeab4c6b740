import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../../../proto/http/cluster.ts';
import { queuePaths } from '../../../proto/http/paths.ts';
import { limits } from '../../../proto/limits.ts';
import { now } from '../../test/faults/cluster/cluster-client.ts';
import { serverBeside } from '../../test/faults/cluster/cuts.ts';
import { FaultCluster } from '../../test/faults/cluster/fault-cluster.ts';
import type { ServedNode } from '../../test/faults/cluster/served-node.ts';
import { deviceTimes } from '../../test/faults/programs/devices.ts';
import {
  createResources,
  nameIn,
  Programs,
  type Resources,
} from '../../test/faults/programs/programs.ts';
import { RevokedToken, revokedWithinMs } from '../../test/faults/programs/revoked-token.ts';
import { missingNetworkNamespaces } from '../../test/rig/network/network-namespaces.ts';
import { longPatienceMs, patienceMs, slowly, waitUntil } from '../../test/rig/wait-until.ts';
import type { BenchResult, Scale } from '../harness/benchmark.ts';
import { type BenchTarget, type CutRow, cutRows, type Role } from './cut-rows.ts';
import { type CutStats, cutHeadings, cutLegend, judgeCut, stallMs } from './cut-stats.ts';
import { LeaderWatch } from './leader-watch.ts';

const partitions = limits.partitionsDefault;
const sendEveryMs = 500;
/**
 * A cut lasts at least as long as its aim allows. It ends at the latest after `longest`, even if
 * clients still wait.
 */
const cutMs = { shortest: 16_000, longest: 30_000 };

/** A cluster, and the resources in which each of its nodes leads one queue and one topic. */
interface Bed {
  readonly cluster: FaultCluster;
  readonly resources: Resources;
  /** The partition of the resources that each node leads before a cut. */
  readonly led: ReadonlyMap<string, number>;
}

/**
 * Cuts the links of a cluster in network namespaces in one way after another, and measures how long
 * its clients wait.
 */
export async function measureCuts(
  scale: Scale,
): Promise<Required<Pick<BenchResult, 'table' | 'remarks' | 'durability'>>> {
  const rows = cutRows.filter(({ title }) => scale.only?.test(title) ?? true);
  if (rows.length === 0) {
    return { table: [], remarks: [], durability: {} };
  }
  const missing = missingNetworkNamespaces();
  if (missing !== undefined) {
    return { table: [], remarks: [`No link was cut: ${missing}.`], durability: {} };
  }
  const results: Awaited<ReturnType<typeof measureRow>>[] = [];
  for (const row of rows) {
    results.push(await measureRow(row, scale));
  }
  const remarks = [
    ...cutLegend,
    `The devices have a keep-alive of ${deviceTimes.keepalive} s.`,
    ...results.flatMap((result) => result.remarks),
  ];
  return {
    table: [cutHeadings, ...results.map(({ cells }) => cells)],
    remarks,
    durability: results[0]!.durability,
  };
}

/**
 * Measures one row on a new cluster, because earlier elections would delay the next ones. Keeps the
 * logs of a miss.
 */
async function measureRow(row: CutRow, scale: Scale) {
  const shape = {
    nodes: 3,
    more: 0,
    hasNetwork: true,
    hasSmallDisk: false,
    partitions,
    databases: false,
  };
  const cluster = new FaultCluster(shape, scale.logProgress);
  let keepsLogs = true;
  try {
    await cluster.start();
    const { storage } = await statusOf(cluster);
    const { cells, remarks, isMet } = judgeCut(
      row,
      await measureCut(await prepare(cluster), row, scale),
    );
    scale.logProgress(cells.join('  '));
    keepsLogs = !isMet;
    if (keepsLogs) {
      remarks.push(`${row.title}: The logs are in ${cluster.directory}.`);
    }
    return { cells, remarks, durability: { store: storage.kind, ...storage.durability } };
  } finally {
    await cluster.close(keepsLogs);
  }
}

async function statusOf({ client, nodes }: FaultCluster): Promise<Cluster> {
  return (await client.cluster(nodes[0]!)).body;
}

async function prepare(cluster: FaultCluster): Promise<Bed> {
  const led = new Map(cluster.nodes.map(({ name }, index) => [name, index + 1]));
  const resources = await createResources(cluster.client, [...led.values()], partitions);
  for (const partition of led.values()) {
    const body = { name: largeQueue(partition) };
    await cluster.client.insist({
      method: 'POST',
      path: queuePaths.all,
      body,
      timeoutMs: longPatienceMs,
    });
  }
  return { cluster, resources, led };
}

const largeQueue = (partition: number) => nameIn(partition, partitions, 'large');

/** Waits until the cluster is whole, and each node leads its partition of the resources. */
async function settle({ cluster, led }: Bed): Promise<void> {
  await cluster.zookeeper.ready();
  await cluster.healthy(longPatienceMs);
  const leadsItsOwn = async () => {
    const { partitions: all } = await statusOf(cluster);
    const misplaced = [...led].filter(([name, partition]) => all[partition]!.leader !== name);
    for (const [name, partition] of misplaced) {
      await cluster.client.moveLeader(partition, name);
    }
    return misplaced.length === 0;
  };
  await waitUntil('each node leads its partition', leadsItsOwn, { ...slowly, everyMs: 200 });
}

/**
 * Chooses the node of a row. Its first peer is the leader of the catalog, unless it leads the
 * catalog itself.
 */
async function targetOf(
  { cluster, resources, led }: Bed,
  role: Role,
  scale: Scale,
): Promise<BenchTarget> {
  const { partitions: all, controller } = await statusOf(cluster);
  const leadsCatalog = ({ name }: ServedNode) => name === all[0]!.leader;
  const zookeeperLeader = await cluster.zookeeper.leader();
  const roles: Record<Role, (node: ServedNode) => boolean> = {
    'leader of the catalog': leadsCatalog,
    'other node': (node) => !leadsCatalog(node),
    'beside the leader': (node) => serverBeside(cluster, node) === zookeeperLeader,
    'beside a follower': (node) => serverBeside(cluster, node) !== zookeeperLeader,
  };
  const node = cluster.nodes.find(roles[role])!;
  const others = cluster.nodes.filter((other) => other !== node);
  const peers = others
    .sort((a, b) => Number(leadsCatalog(b)) - Number(leadsCatalog(a)))
    .map(({ name }) => name);
  // The catalog stays with its leader, instead of returning to an earlier one in the middle of the
  // cut.
  await cluster.client.moveLeader(0, all[0]!.leader);
  const time = new Date().toISOString();
  scale.logProgress(
    `${time}: cutting ${node.name}; ${all[0]!.leader} leads the catalog, and ${controller} is the controller`,
  );
  const queues = {
    ledQueue: largeQueue(led.get(node.name)!),
    followedQueue: largeQueue(led.get(peers[0]!)!),
  };
  return { cluster, network: cluster.network!, node, peers, token: resources.token, ...queues };
}

async function measureCut(bed: Bed, row: CutRow, scale: Scale): Promise<CutStats> {
  const { cluster, resources, led } = bed;
  await settle(bed);
  const target = await targetOf(bed, row.role, scale);
  const others = cluster.nodes.filter((node) => node !== target.node);
  await using programs = new Programs([target.node, ...others], resources, sendEveryMs);
  using token = new RevokedToken(cluster.client, resources.queues);
  await Promise.all([programs.start(2 * patienceMs), token.start()]);
  using leaders = new LeaderWatch(serverBeside(cluster, others[0]!)!, [0, ...led.values()]);
  await leaders.ready();

  const from = now();
  const end = row.begin(target);
  token.revoke();
  const isOver = () =>
    now() - from > cutMs.shortest &&
    now() - (token.revokedAt ?? now()) > revokedWithinMs + stallMs &&
    programs.idleSince(now() - 2 * sendEveryMs).length === 0;
  while (!isOver() && now() - from < cutMs.longest) {
    await sleep(100);
  }
  const { elections, newLeadersAt } = leaders;
  const period = { from, to: now() };
  const { workedMs: tokenMs, lastAccepted } = token;
  const remark = await end();
  const { progress } = programs;
  return {
    period,
    progress,
    elections,
    newLeadersAt,
    tokenMs,
    tokenNode: lastAccepted.node,
    remark,
  };
}
