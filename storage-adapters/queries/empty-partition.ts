import { execute, type Query, selectFirst } from './query.ts';

/** Rows deleted per transaction when a partition is emptied. One segment may hold 16 KiB or more. */
const rowsPerSlice = 100;

const tables = [
  { name: 'log_segments', column: 'last_offset' },
  { name: 'checkpoint_parts', column: 'group_id' },
  { name: 'index_blocks', column: 'group_id' },
  { name: 'checkpoints', column: 'checkpoint_offset' },
  { name: 'epochs', column: 'leader_epoch' },
];

/** Deletes the next slice of a partition's rows. Returns true if more may be left. */
export function* deleteSliceOfAll(partition: number): Query<boolean> {
  for (const { name, column } of tables) {
    const last = yield* selectFirst<{ value: number }>(
      `select ${column} as "value" from ${name} where partition_id = ? order by ${column} limit 1 offset ?`,
      partition,
      rowsPerSlice,
    );
    if (last === undefined) {
      yield* execute(`delete from ${name} where partition_id = ?`, partition);
      continue;
    }
    yield* execute(`delete from ${name} where partition_id = ? and ${column} <= ?`, partition, last.value);
    return true;
  }
  return false;
}
