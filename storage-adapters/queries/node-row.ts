import { withBoot } from '../boot-history.ts';
import { sql } from '../generated/sql.ts';
import { partitionStates } from '../partition-rules.ts';
import { StorageError, type StorageIdentity } from '../storage-adapter.ts';
import { readPartitions } from './partition-rows.ts';
import { type Query, select, selectFirst } from './query.ts';

type NodeRow = Pick<StorageIdentity, 'storageId' | 'bootSequence'>;
export type NodeIdentity = Omit<StorageIdentity, 'partitions'>;

export function* readNodeIdentity(): Query<NodeIdentity | undefined> {
  const found = yield* selectFirst<NodeRow>(sql.readNode());
  const rows = yield* select<{ name: string }>(sql.readBoots());
  return found && { ...found, boots: rows.map(({ name }) => name) };
}

/** Reads a store's identity without recording a start. */
export function* readIdentity(): Query<StorageIdentity> {
  const node = yield* readNodeIdentity();
  if (node === undefined) {
    throw new StorageError('invalid', 'No node has started on this store yet.');
  }
  return { ...node, partitions: partitionStates(yield* readPartitions()) };
}

/**
 * Records that a process opened the store, and increments the start counter. The first start sets
 * the storage id.
 */
export function* beginBoot(newStorageId: string, boot: string): Query<NodeIdentity> {
  const found = yield* readNodeIdentity();
  const storageId = found?.storageId ?? newStorageId;
  const bootSequence = (found?.bootSequence ?? 0) + 1;
  if (found) {
    yield sql.setBootSequence({ bootSequence });
  } else {
    yield sql.insertNode([{ storageId }]);
  }
  const before = found?.boots ?? [];
  const boots = withBoot(before, boot);
  const kept = new Set(boots);
  for (const name of before) {
    if (!kept.has(name)) {
      yield sql.deleteBoot({ name });
    }
  }
  yield sql.insertBoots([{ bootSequence, name: boot }]);
  return { storageId, bootSequence, boots };
}

/**
 * Throws if another process opened the store after this one. Every write checks this, in case the
 * lock was lost.
 */
export function* guardBootSequence(mine: number): Query<void> {
  const found = yield* selectFirst<NodeRow>(sql.readBootSequence());
  if (found?.bootSequence !== mine) {
    throw new OpenedByAnother();
  }
}

/**
 * Stores a write's sequence number, and fails if another process has opened the store. The row lock
 * blocks concurrent sessions, and the number tells later whether the write committed. Only for
 * database servers: SQLite needs neither, and would write one more page per commit.
 */
export function* numberWrite(bootSequence: number, number: number): Query<void> {
  const update = sql.setLastWrite({ bootSequence, previous: number - 1, next: number });
  yield { ...update, isGuard: true };
}

export interface WritePosition {
  readonly bootSequence: number;
  readonly lastWrite: number;
}

export function* readWritePosition(): Query<WritePosition> {
  return (
    (yield* selectFirst<WritePosition>(sql.readWriteMark())) ?? { bootSequence: 0, lastWrite: 0 }
  );
}

/** The error of a write that finds the store changed by another process. */
export class OpenedByAnother extends StorageError {
  constructor() {
    super('failed', 'another process has opened this store since; this one may no longer write');
  }
}
