import { readdirSync, statSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../../../proto/http/cluster.ts';
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { Chasqui } from '../../../tui/client/client.ts';
import type { Operator } from '../../test/recovery/with-operator.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import type { Scale } from '../harness/benchmark.ts';

export const oldNodes = ['n1', 'n2', 'n3'];
const newNodes = ['n4', 'n5', 'n6'];
const polling = { everyMs: 1_000, deadlineMs: 3_600_000 };
/** A stage is over when it has made no progress for this long. */
const quietMs = 15_000;
/** A SQLite store keeps some free pages for this long. */
const sparePagesMs = 300_000;

/** A period, in ms since 1970. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

export interface Growth {
  readonly moves: Period;
  readonly deletions: Period;
  /** The use of all cores while replicas moved. Near 100, the waits show a lack of CPU. */
  readonly cpuPercent: number;
  /** The bytes of each old node's data directory. */
  readonly disk: Readonly<Record<'before' | 'moved' | 'deleted', readonly number[]>>;
}

/** Adds three nodes, and waits until the old nodes have deleted the replicas that moved away. */
export async function growCluster(
  operator: Operator,
  admin: Chasqui,
  { logProgress }: Scale,
): Promise<Growth> {
  const diskUse = () => oldNodes.map((name) => directoryBytes(operator.data(name)));
  const before = diskUse();

  logProgress('adding three nodes, and waiting until the moves end');
  const startedAt = Date.now();
  const readCpuPercent = measureCpu();
  await operator.start(newNodes);
  const moves = { from: startedAt, to: await waitForMoves(admin) };
  const cpuPercent = readCpuPercent();
  const moved = diskUse();

  const retired = retiredReplicas(await admin.cluster());
  logProgress(`waiting until the old nodes delete ${retired.length} replicas`);
  const firstDeletedAt = await waitForDeletions(admin, retired);

  logProgress('waiting until the files stop shrinking');
  await sleep(sparePagesMs);
  const shrunkAt = await waitForShrinking(() => sumOf(diskUse()));
  // A deletion begins before its event.
  const deletions = { from: firstDeletedAt - quietMs, to: shrunkAt };
  return { moves, deletions, cpuPercent, disk: { before, moved, deleted: diskUse() } };
}

/** Resolves with the time at which the last replica or leader moved. */
function waitForMoves(admin: Chasqui): Promise<number> {
  let lastEpochs = 0;
  return waitForQuiet('the moves end', async () => {
    const { nodes, partitions, underReplicated } = await admin.cluster();
    const epochs = sumOf(partitions.map(({ leaderEpoch }) => leaderEpoch));
    const hasNewLeader = epochs !== lastEpochs;
    lastEpochs = epochs;

    const isMoving = partitions.some(({ target }) => target !== undefined);
    const hasEmptyNode = nodes.some(({ replicas }) => replicas === 0);
    return isMoving || hasNewLeader || hasEmptyNode || underReplicated > 0;
  });
}

/** Lists the data replicas that the old nodes gave away, each as `NODE PARTITION`. */
function retiredReplicas({ partitions }: Cluster): string[] {
  const data = partitions.filter(({ partition }) => partition !== catalogPartition);
  return data.flatMap(({ partition, replicas }) => {
    const former = oldNodes.filter((name) => replicas.every(({ node }) => node !== name));
    return former.map((name) => `${name} ${partition}`);
  });
}

/** Waits until all these replicas are deleted. Resolves with the time of the first deletion. */
async function waitForDeletions(admin: Chasqui, retired: readonly string[]): Promise<number> {
  const left = new Set(retired);
  let firstAt = Number.POSITIVE_INFINITY;
  let query = {};
  const areDeleted = async () => {
    const { events, cursor } = await admin.clusterEvents(query);
    query = { cursor };
    for (const { node, facts, at } of events.filter(({ code }) => code === 'replica_deleted')) {
      left.delete(`${node} ${facts.partition}`);
      firstAt = Math.min(firstAt, new Date(at).getTime());
    }
    return left.size === 0;
  };

  await waitUntil('the replicas are deleted', areDeleted, { ...polling, seen: () => [...left] });
  return firstAt;
}

/** Resolves with the time at which `bytes` last reached a new minimum. */
function waitForShrinking(bytes: () => number): Promise<number> {
  let least = Number.POSITIVE_INFINITY;
  return waitForQuiet('the files stop shrinking', async () => {
    const before = least;
    least = Math.min(least, bytes());
    return least < before;
  });
}

/**
 * Waits until `isBusy` has been false for a while. Resolves with the time when it was last true.
 */
async function waitForQuiet(what: string, isBusy: () => Promise<boolean>): Promise<number> {
  let busyAt = Date.now();
  const isQuiet = async () => {
    if (await isBusy()) {
      busyAt = Date.now();
    }
    return Date.now() - busyAt >= quietMs;
  };

  await waitUntil(what, isQuiet, polling);
  return busyAt;
}

/** Starts measuring the use of all cores. The result returns it in percent. */
function measureCpu(): () => number {
  const idleMs = () => sumOf(cpus().map(({ times }) => times.idle)) / cpus().length;
  const idleBefore = idleMs();
  const startedAt = Date.now();
  return () => 100 * (1 - (idleMs() - idleBefore) / (Date.now() - startedAt));
}

function directoryBytes(directory: string): number {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  const files = names.map((name) => statSync(join(directory, name), { throwIfNoEntry: false }));
  return sumOf(files.map((file) => (file?.blocks ?? 0) * 512));
}
