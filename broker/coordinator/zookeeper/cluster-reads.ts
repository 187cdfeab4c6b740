import { levelTooNewText, supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import type { VersionedRecord } from '../../core/cluster/replica/partition-record.ts';
import type { AbsentNodes, RegisteredNode, RegisteredNodes } from '../coordinator.ts';
import { decodeLive, decodeNode, decodeRecord, type NodeContents } from './znode-contents.ts';
import { isSegment, levelFence, type ZnodePaths } from './znode-paths.ts';
import { type Znode, ZooKeeperRefusal } from './znode-types-and-errors.ts';
import type { ZooKeeperSession } from './zookeeper-session.ts';

/**
 * One broker node's state in ZooKeeper. Its znodes are read separately, so they may be from
 * different moments.
 */
export interface NodeZnodes {
  /** Version of the node's persistent znode; undefined if it does not exist. */
  readonly version: number | undefined;
  readonly contents: NodeContents;
  readonly live: ReadonlyMap<string, RegisteredNode>;
}

/** The content of a node that has no znode yet. */
export const emptyNodeContents: NodeContents = {
  store: undefined,
  process: undefined,
  isDraining: false,
};

/**
 * Decodes a partition's leader and replicas. The version is the znode's plus 1, because 0 means
 * "not stored yet".
 */
export function versionedRecord(path: string, znode: Znode): VersionedRecord {
  return { version: znode.version + 1, record: decodeRecord(path, znode.data) };
}

/** Reads a znode and watches it, even if it does not exist yet. */
export async function readAndWatch(
  session: ZooKeeperSession,
  path: string,
  changed: () => void,
): Promise<Znode | undefined> {
  for (;;) {
    const znode = await session.read(path, changed);
    if (znode !== undefined) {
      return znode;
    }
    if (!(await session.exists(path, changed))) {
      return undefined;
    }
  }
}

export async function readNode(
  session: ZooKeeperSession,
  paths: ZnodePaths,
  node: string,
  changed?: () => void,
): Promise<NodeZnodes> {
  const path = paths.node(node);
  const [znode, incarnations = []] = await Promise.all([
    session.read(path, changed),
    session.children(path, changed),
  ]);
  const contents = znode === undefined ? emptyNodeContents : decodeNode(path, znode.data);
  const live = new Map<string, RegisteredNode>();
  await Promise.all(
    incarnations.filter(isSegment).map(async (incarnation) => {
      const livePath = paths.incarnation(node, incarnation);
      const read = await session.read(livePath);
      if (read === undefined) {
        return;
      }
      const { zone, ...process } = decodeLive(livePath, read.data);
      live.set(incarnation, {
        incarnation,
        ...process,
        isDraining: contents.isDraining,
        ...(zone && { zone }),
      });
    }),
  );
  return { version: znode?.version, contents, live };
}

/**
 * Reads every broker node's state from ZooKeeper. Rejects if this release is too old for the
 * cluster.
 */
export async function readNodes(
  session: ZooKeeperSession,
  paths: ZnodePaths,
  changed?: () => void,
): Promise<ReadonlyMap<string, NodeZnodes>> {
  const [children = [], fence] = await Promise.all([
    session.children(paths.nodes, changed),
    session.read(paths.node(levelFence), changed),
  ]);
  const level = Number(fence?.data.toString());
  if (level > supportedFeatureLevel) {
    throw new ZooKeeperRefusal(levelTooNewText(level));
  }
  const names = children.filter((name) => isSegment(name) && name !== levelFence).sort();
  const readings = await Promise.all(names.map((name) => readNode(session, paths, name, changed)));
  return new Map(names.map((name, index) => [name, readings[index]!]));
}

/**
 * Picks the newest registration of each live node. Two can appear when a node registers again
 * between two reads.
 */
export function registeredNodes(readings: ReadonlyMap<string, NodeZnodes>): RegisteredNodes {
  const nodes = new Map<string, RegisteredNode>();
  for (const [name, { contents, live }] of readings) {
    const ofStore = [...live.values()].filter(
      ({ storageId }) => storageId === contents.store?.storageId,
    );
    const newest = ofStore
      .sort((a, b) => sessionNumber(a.incarnation) - sessionNumber(b.incarnation))
      .at(-1);
    if (newest !== undefined) {
      nodes.set(name, newest);
    }
  }
  return nodes;
}

export function absentNodes(
  readings: ReadonlyMap<string, NodeZnodes>,
  registered: RegisteredNodes,
): AbsentNodes {
  const absent = [...readings].filter(([name]) => !registered.has(name));
  return new Map(
    absent.map(
      ([
        name,
        {
          contents: { isDraining, zone },
        },
      ]) => [name, { isDraining, ...(zone && { zone }) }],
    ),
  );
}

function sessionNumber(incarnation: string): number {
  return Number(incarnation.slice(incarnation.lastIndexOf('-') + 1));
}

/** Reads a partition's leader and replicas; undefined if none are stored. */
export async function readRecord(
  session: ZooKeeperSession,
  paths: ZnodePaths,
  partition: number,
  changed?: () => void,
): Promise<VersionedRecord | undefined> {
  const path = paths.partition(partition);
  const znode = await session.read(path, changed);
  return znode && versionedRecord(path, znode);
}

/** Lists the partitions in ZooKeeper, and gets their records from `read`, in parallel. */
export async function readRecords(
  session: ZooKeeperSession,
  paths: ZnodePaths,
  read = (partition: number) => readRecord(session, paths, partition),
): Promise<ReadonlyMap<number, VersionedRecord>> {
  const names = (await session.children(paths.partitions)) ?? [];
  const partitions = names.filter((name) => /^\d{1,9}$/.test(name)).map(Number);
  partitions.sort((a, b) => a - b);

  const readings = await Promise.all(partitions.map((partition) => read(partition)));
  const records = new Map<number, VersionedRecord>();
  for (const [index, versioned] of readings.entries()) {
    if (versioned !== undefined) {
      records.set(partitions[index]!, versioned);
    }
  }
  return records;
}
