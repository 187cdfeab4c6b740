import { withBoot } from '../known-boots.ts';
import { partitionStates } from '../partition-rules.ts';
import { StorageError, type StorageIdentity } from '../storage-adapter.ts';
import { readPartitions } from './partition-rows.ts';
import { execute, type Query, select, selectFirst } from './query.ts';

type NodeRow = Pick<StorageIdentity, 'storageId' | 'bootSequence'>;
export type NodeIdentity = Omit<StorageIdentity, 'partitions'>;

function* readNode(): Query<NodeIdentity | undefined> {
  const found = yield* selectFirst<NodeRow>(
    'select storage_id as "storageId", boot_sequence as "bootSequence" from node where id = 1',
  );
  const rows = yield* select<{ name: string }>('select name from boots order by boot_sequence');
  return found && { ...found, boots: rows.map(({ name }) => name) };
}

/** Reads a store's identity without recording a start. */
export function* readIdentity(): Query<StorageIdentity> {
  const node = yield* readNode();
  if (node === undefined) throw new StorageError('invalid', 'No node has started on this store yet.');
  return { ...node, partitions: partitionStates(yield* readPartitions()) };
}

/** Records that a process opened the store, and increments the start counter. The first start sets the storage id. */
export function* beginBoot(newStorageId: string, boot: string): Query<NodeIdentity> {
  const found = yield* readNode();
  const storageId = found?.storageId ?? newStorageId;
  const bootSequence = (found?.bootSequence ?? 0) + 1;
  if (found) yield* execute('update node set boot_sequence = ? where id = 1', bootSequence);
  else yield* execute('insert into node (id, storage_id, boot_sequence) values (1, ?, 1)', storageId);
  const before = found?.boots ?? [];
  const boots = withBoot(before, boot);
  const kept = new Set(boots);
  for (const name of before) {
    if (!kept.has(name)) yield* execute('delete from boots where name = ?', name);
  }
  yield* execute('insert into boots (boot_sequence, name) values (?, ?)', bootSequence, boot);
  return { storageId, bootSequence, boots };
}

/** Deletes all recorded process starts but the newest. That is this process, because no older one can write. */
export function deleteOlderBoots(): Query<void> {
  return execute('delete from boots where boot_sequence < (select boot_sequence from node where id = 1)');
}

export function setStorageId(storageId: string): Query<void> {
  return execute('update node set storage_id = ? where id = 1', storageId);
}

/** Throws if another process opened the store after this one. Every write checks this, in case the lock was lost. */
export function* guardBootSequence(mine: number): Query<void> {
  const found = yield* selectFirst<NodeRow>('select boot_sequence as "bootSequence" from node where id = 1');
  if (found?.bootSequence !== mine) throw openedByAnother();
}

/**
 * Stores a write's sequence number, and fails if another process has opened the store. The row lock blocks concurrent
 * sessions, and the number tells later whether the write committed. Only for database servers: SQLite needs neither,
 * and would write one more page per commit.
 */
export function* numberWrite(bootSequence: number, number: number): Query<void> {
  yield {
    sql: 'update node set last_write = ? where id = 1 and boot_sequence = ? and last_write = ?',
    values: [number, bootSequence, number - 1],
    returnsRows: false,
    unlessChanged: openedByAnother,
  };
}

export interface WriteMark {
  readonly bootSequence: number;
  readonly lastWrite: number;
}

export function* readWriteMark(): Query<WriteMark> {
  const sql = 'select boot_sequence as "bootSequence", last_write as "lastWrite" from node where id = 1';
  return (yield* selectFirst<WriteMark>(sql)) ?? { bootSequence: 0, lastWrite: 0 };
}

export function openedByAnother(): StorageError {
  return new StorageError('failed', 'another process has opened this store since; this one may no longer write');
}
