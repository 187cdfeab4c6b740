import { assert } from '../../core/assert.ts';
import type {
  CatalogExtension,
  PartitionRevival,
  RecoveredStore,
  Timeline,
} from '../../core/cluster/recovery/cluster-timeline.ts';
import type {
  NodeAnnouncement,
  RecoveryRequest,
  WaitReason,
} from '../../core/cluster/recovery/store-admission.ts';
import type { RegisteredStore } from '../../core/cluster/replica/check-store-identity.ts';
import type { InSyncMember, PartitionRecord } from '../../core/cluster/replica/partition-record.ts';
import type { ClusterRecord, ControllerSeat } from '../coordinator.ts';
import { ZooKeeperRefusal } from './znode-types-and-errors.ts';

/** Content of a node's persistent znode. */
export interface NodeContents {
  /** The store that the node last registered with; undefined if it never registered. */
  readonly store: RegisteredStore | undefined;
  /**
   * Random id of the process that last registered as this node. It tells apart processes with
   * copies of one store.
   */
  readonly process: string | undefined;
  readonly isDraining: boolean;
  /** The zone that the node last registered with. It counts while the node is down. */
  readonly zone?: string | undefined;
}

/** Content of the ephemeral znode of a running process. */
export interface LiveContents {
  readonly storageId: string;
  readonly address: string;
  readonly zone?: string | undefined;
}

/**
 * Size limit of a znode, far above any real content. The largest is the timeline of a cluster with
 * many partitions.
 */
const contentsBytesMax = 262_144;

type ClusterContents =
  ClusterRecord | PartitionRecord | ControllerSeat | NodeContents | LiveContents;

/** Encodes znode content as JSON, so that operators can read it in ZooKeeper's shell. */
export function encodeContents(
  contents: ClusterContents | Timeline | RecoveryRequest | NodeAnnouncement,
): Buffer {
  const bytes = Buffer.from(JSON.stringify(contents));
  assert(
    bytes.length <= contentsBytesMax,
    `a znode of ${bytes.length} bytes, more than ${contentsBytesMax}`,
  );
  return bytes;
}

/** Checks a JSON value and returns it typed. `location` names the value in the error message. */
type Reader<T> = (value: unknown, location: string) => T;
type Shape<T> = { readonly [Field in keyof Required<T>]: Reader<T[Field]> };

function readerOf<T>(kind: string, fits: (value: unknown) => boolean): Reader<T> {
  return (value, location) => {
    if (!fits(value)) {
      throw new ZooKeeperRefusal(`${location} is not ${kind}`);
    }
    return value as T;
  };
}

const text = readerOf<string>('a string', (value) => typeof value === 'string');
const count = readerOf<number>(
  'a whole number',
  (value) => Number.isSafeInteger(value) && Number(value) >= 0,
);
const flag = readerOf<boolean>('true or false', (value) => typeof value === 'boolean');
const anyList = readerOf<unknown[]>('a list', Array.isArray);
const anyObject = readerOf<Record<string, unknown>>(
  'a JSON object',
  (value) => value?.constructor === Object,
);

function optional<T>(read: Reader<T>): Reader<T | undefined> {
  return (value, location) => (value === undefined ? undefined : read(value, location));
}

function list<T>(read: Reader<T>): Reader<T[]> {
  return (value, location) => anyList(value, location).map((item) => read(item, location));
}

/**
 * Builds a validator for a JSON object. It ignores fields outside `shape`, because a later release
 * may add some.
 */
function object<T>(shape: Shape<T>): Reader<T> {
  return (value, location) => {
    const fields = anyObject(value, location);
    const readers = Object.entries<Reader<unknown>>(shape);
    return Object.fromEntries(
      readers.map(([name, read]) => [name, read(fields[name], `${name} in ${location}`)]),
    ) as T;
  };
}

/**
 * Makes a decoder for one kind of znode. The decoder throws a `ZooKeeperRefusal` that names the
 * wrong field.
 */
function decoder<T>(shape: Shape<T>): (path: string, data: Buffer) => T {
  return (path, data) => object(shape)(parseJson(data), `the znode ${path}`);
}

function parseJson(data: Buffer): unknown {
  try {
    return JSON.parse(data.toString());
  } catch {
    return undefined;
  }
}

export const decodeCluster = decoder<ClusterRecord>({
  id: text,
  partitions: count,
  copies: count,
  minInSync: count,
});
export const decodeSeat = decoder<ControllerSeat>({
  node: text,
  incarnation: text,
  controllerEpoch: count,
});
export const decodeLive = decoder<LiveContents>({
  storageId: text,
  address: text,
  zone: optional(text),
});

export const decodeRecord = decoder<PartitionRecord>({
  leader: optional(text),
  leaderIncarnation: optional(text),
  leaderEpoch: count,
  inSync: list(object<InSyncMember>({ node: text, storageId: text })),
  replicas: list(text),
  target: optional(list(text)),
  minInSync: count,
  minInSyncWanted: count,
  nonce: text,
});

const store = object<RegisteredStore>({
  storageId: text,
  bootSequence: count,
  boot: optional(text),
  isPoisoned: flag,
});
export const decodeNode = decoder<NodeContents>({
  store: optional(store),
  process: optional(text),
  isDraining: flag,
  zone: optional(text),
});

export const decodeRequest = decoder<RecoveryRequest>({
  id: text,
  partitions: optional(list(count)),
});
export const decodeAnnouncement = decoder<NodeAnnouncement>({
  node: text,
  reason: optional(text as Reader<WaitReason>),
  answered: optional(text),
});

const removals = list(object<CatalogExtension['removals'][number]>({ kind: text, id: count }));
const catalog = optional(object<CatalogExtension>({ end: count, leaderEpoch: count, removals }));
const logs = list(
  object<PartitionRevival['logs'][number]>({ partition: count, lastEpoch: count, end: count }),
);
export const decodeTimeline = decoder<Timeline>({
  id: text,
  recoveries: count,
  stores: list(object<RecoveredStore>({ token: text, cuts: list(list(count)), catalog })),
  revivals: list(
    object<PartitionRevival>({ id: text, leaderEpoch: count, stores: list(text), logs }),
  ),
});
