import { levelTooNewText, supportedFeatureLevel } from '../../../proto/feature-level.ts';
import type { VersionedRecord } from '../../core/replica/partition-record.ts';
import type { RegisteredNode, RegisteredNodes } from '../coordinator.ts';
import { type Znode, ZooKeeperRefusal } from './znode.ts';
import { decodeLive, decodeNode, decodeRecord, type NodeContents } from './znode-contents.ts';
import { isSegment, levelFence, type ZnodePaths } from './znode-paths.ts';
import type { ZooKeeperSession } from './zookeeper-session.ts';

/** A node as it was read: not all at one moment. */
export interface NodeReading {
  /** Undefined: nothing was ever said of it. */
  readonly version: number | undefined;
  readonly contents: NodeContents;
  readonly live: ReadonlyMap<string, RegisteredNode>;
}

const nothingSaid: NodeContents = { store: undefined, process: undefined, isDraining: false };

/** A version that a znode has at its creation is 0; that of a record is 1, for 0 says that there is none. */
export function versionedRecord(path: string, znode: Znode): VersionedRecord {
  return { version: znode.version + 1, record: decodeRecord(path, znode.data) };
}

/** Whether it is there or not, `changed` is called at its next change. */
export async function readOrAwait(
  session: ZooKeeperSession,
  path: string,
  changed: () => void,
): Promise<Znode | undefined> {
  for (;;) {
    const znode = await session.read(path, changed);
    if (znode !== undefined) return znode;
    if (!(await session.exists(path, changed))) return undefined;
  }
}

export async function readNode(
  session: ZooKeeperSession,
  paths: ZnodePaths,
  node: string,
  changed?: () => void,
): Promise<NodeReading> {
  const path = paths.node(node);
  const [znode, incarnations = []] = await Promise.all([session.read(path, changed), session.children(path, changed)]);
  const contents = znode === undefined ? nothingSaid : decodeNode(path, znode.data);
  const live = new Map<string, RegisteredNode>();
  await Promise.all(
    incarnations.filter(isSegment).map(async (incarnation) => {
      const livePath = paths.incarnation(node, incarnation);
      const read = await session.read(livePath);
      if (read === undefined) return;
      live.set(incarnation, { incarnation, ...decodeLive(livePath, read.data), isDraining: contents.isDraining });
    }),
  );
  return { version: znode?.version, contents, live };
}

/** Rejects with `ZooKeeperRefusal` if the cluster's feature level is too high for this release. */
export async function readNodes(
  session: ZooKeeperSession,
  paths: ZnodePaths,
  changed?: () => void,
): Promise<ReadonlyMap<string, NodeReading>> {
  const [children = [], fence] = await Promise.all([
    session.children(paths.nodes, changed),
    session.read(paths.node(levelFence), changed),
  ]);
  const level = Number(fence?.data.toString());
  if (level > supportedFeatureLevel) throw new ZooKeeperRefusal(levelTooNewText(level));
  const names = children.filter((name) => isSegment(name) && name !== levelFence).sort();
  const readings = await Promise.all(names.map((name) => readNode(session, paths, name, changed)));
  return new Map(names.map((name, index) => [name, readings[index]!]));
}

/** A registration removes the one before it; that there are two is seen only while one is read after the other. */
export function registeredNodes(readings: ReadonlyMap<string, NodeReading>): RegisteredNodes {
  const nodes = new Map<string, RegisteredNode>();
  for (const [name, { contents, live }] of readings) {
    const ofStore = [...live.values()].filter(({ storageId }) => storageId === contents.store?.storageId);
    const newest = ofStore.sort((a, b) => sessionNumber(a.incarnation) - sessionNumber(b.incarnation)).at(-1);
    if (newest !== undefined) nodes.set(name, newest);
  }
  return nodes;
}

function sessionNumber(incarnation: string): number {
  return Number(incarnation.slice(incarnation.lastIndexOf('-') + 1));
}

/** Of every partition that has one; all are asked for at once. */
export async function readRecords(
  session: ZooKeeperSession,
  paths: ZnodePaths,
): Promise<ReadonlyMap<number, VersionedRecord>> {
  const names = (await session.children(paths.partitions)) ?? [];
  const partitions = names.filter((name) => /^\d{1,9}$/.test(name)).map(Number);
  partitions.sort((a, b) => a - b);
  const records = new Map<number, VersionedRecord>();
  await Promise.all(
    partitions.map(async (partition) => {
      const path = paths.partition(partition);
      const znode = await session.read(path);
      if (znode !== undefined) records.set(partition, versionedRecord(path, znode));
    }),
  );
  return records;
}
