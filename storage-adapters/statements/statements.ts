// The statements of a store, written with Knex's query builder. The build runs the builder and
// saves the result in generated/sql.ts, because loading Knex would cost each of a node's database
// threads 20 MB and slow down its start.
import knex, { type Knex } from 'knex';
import { inListLength } from '../queries/query.ts';
import { parameter, parameterList } from './knex-named-parameters.ts';

/**
 * The builder. It writes standard SQL, which all three databases accept: MySQL's sessions set
 * `ANSI_QUOTES`.
 */
const db = knex({ client: 'pg' });

const partition = parameter('partition');
const group = parameter('group');
const checkpoint = parameter('checkpoint');
const offset = parameter('offset');
const crc = parameter('crc');

/** The rows of one partition in a table. */
const rowsOf = (table: string) => db(table).where('partition_id', partition);

const node = () => db('node').where('id', 1);
const bootSequence = parameter('bootSequence');

/** The store's identity, and the processes that have opened it. */
const nodeStatements = {
  readMigrations: db('knex_migrations').select('name'),
  insertMigrations: db('knex_migrations').insert({ name: parameter('name'), batch: 1 }),
  deleteMigrations: db('knex_migrations').delete(),
  readNode: node().select({ storageId: 'storage_id', bootSequence: 'boot_sequence' }),
  readBootSequence: node().select({ bootSequence: 'boot_sequence' }),
  readWriteMark: node().select({ bootSequence: 'boot_sequence', lastWrite: 'last_write' }),
  insertNode: db('node').insert({ id: 1, storage_id: parameter('storageId'), boot_sequence: 1 }),
  lockNode: node().update({ boot_sequence: db.ref('boot_sequence') }),
  setBootSequence: node().update({ boot_sequence: bootSequence }),
  setStorageId: node().update({ storage_id: parameter('storageId') }),
  setLastWrite: node()
    .where({ boot_sequence: bootSequence, last_write: parameter('previous') })
    .update({ last_write: parameter('next') }),
  readBoots: db('boots').select('name').orderBy('boot_sequence'),
  insertBoots: db('boots').insert({ boot_sequence: bootSequence, name: parameter('name') }),
  deleteBoot: db('boots').where('name', parameter('name')).delete(),
  deleteOlderBoots: db('boots')
    .where('boot_sequence', '<', node().select('boot_sequence'))
    .delete(),
};

/** The tables that reveal and remember a loss. Only a database server has them. */
const lossStatements = {
  readEndedBoot: db('ended_boots')
    .where('boot_sequence', bootSequence)
    .select({ name: 'name', lastWrite: 'last_write' }),
  insertEndedBoots: db('ended_boots').insert({
    boot_sequence: bootSequence,
    name: parameter('name'),
    last_write: parameter('lastWrite'),
  }),
  deleteEndedBootsOutside: db('ended_boots')
    .where('boot_sequence', '<', parameter('from'))
    .orWhere('boot_sequence', '>=', parameter('until'))
    .delete(),
  readLoss: db('seen_loss')
    .where('id', 1)
    .select({ code: 'code', seenAt: 'seen_at', reason: 'reason' }),
  insertLoss: db('seen_loss').insert({
    id: 1,
    code: parameter('code'),
    seen_at: parameter('seenAt'),
    reason: parameter('reason'),
  }),
  deleteLoss: db('seen_loss').where('code', parameter('code')).delete(),
};

const partitionColumns = {
  partition: 'partition_id',
  floor: 'floor_offset',
  currentEpoch: 'current_epoch',
  installing: 'installing',
  newestCheckpoint: 'newest_checkpoint',
  previousCheckpoint: 'previous_checkpoint',
  crc: 'crc',
};
const partitionValues = {
  crc,
  floor_offset: parameter('floor'),
  current_epoch: parameter('currentEpoch'),
  installing: parameter('installing'),
  newest_checkpoint: parameter('newestCheckpoint'),
  previous_checkpoint: parameter('previousCheckpoint'),
};
const leaderEpoch = parameter('leaderEpoch');

/** The metadata of partitions. */
const partitionStatements = {
  readPartitions: db('partitions').select(partitionColumns).orderBy('partition_id'),
  readPartition: rowsOf('partitions').select(partitionColumns),
  insertPartitions: db('partitions').insert({ partition_id: partition, ...partitionValues }),
  updatePartition: rowsOf('partitions').update(partitionValues),
  readEpochs: rowsOf('epochs')
    .select({ leaderEpoch: 'leader_epoch', startOffset: 'start_offset' })
    .orderBy('leader_epoch'),
  insertEpochs: db('epochs').insert({
    partition_id: partition,
    leader_epoch: leaderEpoch,
    start_offset: parameter('startOffset'),
  }),
  deleteEpoch: rowsOf('epochs').where('leader_epoch', leaderEpoch).delete(),
};

const headColumns = {
  partition: 'partition_id',
  firstOffset: 'first_offset',
  lastOffset: 'last_offset',
  leaderEpoch: 'leader_epoch',
  heads: 'heads',
  headsCrc: 'heads_crc',
};

/**
 * The segment that contains an offset, and all later ones. `first_offset` has no index, so no
 * condition uses it.
 */
const segmentsFrom = (from: number) => rowsOf('log_segments').where('last_offset', '>=', from);

/**
 * The heads' checksum of a segment with several entries, otherwise null. The column follows
 * `bodies`, so SQLite walks all pages of a large message to reach it. A single entry is deleted by
 * its key.
 */
const crcOfSeveral = db.raw('case when ?? <> ?? then ?? end', [
  'first_offset',
  'last_offset',
  'heads_crc',
]);

/** The ways to read log segments, with these columns. */
const segmentReads = (columns: Record<string, string | Knex.Raw>) => ({
  first: segmentsFrom(offset).select(columns).orderBy('last_offset').limit(1),
  some: segmentsFrom(offset).select(columns).orderBy('last_offset').limit(parameter('limit')),
  endingBefore: segmentsFrom(offset)
    .where('last_offset', '<', parameter('last'))
    .select(columns)
    .orderBy('last_offset')
    .limit(parameter('limit')),
  endingAt: rowsOf('log_segments')
    .whereIn('last_offset', parameterList('ends', inListLength))
    .select(columns),
});

/**
 * The key of the segment for an offset. With `min()`, PostgreSQL would plan a scan of the small
 * table, and keep it.
 */
const segmentEnd = (from: number) =>
  segmentsFrom(from).select('last_offset').orderBy('last_offset').limit(1);

const firstOffset = parameter('firstOffset');
const lastOffset = parameter('lastOffset');

/** The log. */
const logStatements = {
  readHeads: segmentReads(headColumns),
  readHeadsToPrune: segmentReads({ ...headColumns, headsCrc: crcOfSeveral }),
  readSegments: segmentReads({ ...headColumns, bodies: 'bodies' }),
  readSegmentEnds: db.select(
    parameterList('offsets', inListLength).map((from, i) => segmentEnd(from).as(`end${i}`)),
  ),
  readLastOffset: rowsOf('log_segments')
    .select({ last: 'last_offset' })
    .orderBy('last_offset', 'desc')
    .limit(1),
  insertSegments: db('log_segments').insert({
    partition_id: partition,
    first_offset: firstOffset,
    last_offset: lastOffset,
    leader_epoch: leaderEpoch,
    heads: parameter('heads'),
    bodies: parameter('bodies'),
    heads_crc: parameter('headsCrc'),
  }),
  deleteSegmentsFrom: segmentsFrom(offset).delete(),
  deleteSegmentsBetween: rowsOf('log_segments')
    .whereBetween('last_offset', [parameter('firstEnd'), parameter('lastEnd')])
    .delete(),
};

/**
 * `checkpoint_offset` as an expression that cannot use the column's index. PostgreSQL would choose
 * that index while tables are small, and later scan a whole checkpoint for each queue.
 */
const unindexedCheckpoint = db.raw('?? + 0', ['checkpoint_offset']);

/** The operator that compares a row's checkpoint offset with the given one. */
type Comparison = '<' | '<=' | '=';

const ofCheckpoint = (table: string) => rowsOf(table).where('checkpoint_offset', checkpoint);
const deleteIncomplete = (table: string) =>
  rowsOf(table)
    .where('checkpoint_offset', '>', checkpoint)
    .where('checkpoint_offset', '<>', parameter('except'))
    .delete();
const deleteParts = (is: Comparison) =>
  rowsOf('checkpoint_parts')
    .whereIn('group_id', parameterList('groups', inListLength))
    .where(unindexedCheckpoint, is, checkpoint)
    .delete();

/** The newest checkpoint, up to the given one, that saved the group of the row `part`. */
const latestSave = db({ latest: 'checkpoint_parts' })
  .max('latest.checkpoint_offset')
  .where('latest.partition_id', db.ref('part.partition_id'))
  .where('latest.group_id', db.ref('part.group_id'))
  .where('latest.checkpoint_offset', '<=', checkpoint);

/** Checkpoints: a header, and a part for each queue and subscription that has changed. */
const checkpointStatements = {
  readHeader: ofCheckpoint('checkpoints').select('header', 'crc'),
  insertHeaders: db('checkpoints').insert({
    partition_id: partition,
    checkpoint_offset: checkpoint,
    header: parameter('header'),
    crc,
  }),
  deleteHeadersBefore: rowsOf('checkpoints').where('checkpoint_offset', '<', checkpoint).delete(),
  readSavedGroups: ofCheckpoint('checkpoint_parts').select({ group: 'group_id' }),
  readLatestParts: db({ part: 'checkpoint_parts' })
    .select({
      group: 'part.group_id',
      state: 'part.state',
      checkpoint: 'part.checkpoint_offset',
      crc: 'part.crc',
    })
    .where('part.partition_id', partition)
    .whereNotNull('part.state')
    .where('part.checkpoint_offset', '=', latestSave)
    .orderBy('part.group_id'),
  insertParts: db('checkpoint_parts').insert({
    partition_id: partition,
    group_id: group,
    checkpoint_offset: checkpoint,
    state: parameter('state'),
    crc,
  }),
  deleteParts: { at: deleteParts('='), before: deleteParts('<') },
  deleteRemovedParts: ofCheckpoint('checkpoint_parts').whereNull('state').delete(),
  deleteIncompleteParts: deleteIncomplete('checkpoint_parts'),
};

const lane = parameter('lane');
const blocksOfLane = () => rowsOf('index_blocks').where({ group_id: group, lane });
const blockVersions = (is: Comparison) =>
  blocksOfLane().where('first_offset', firstOffset).where(unindexedCheckpoint, is, checkpoint);

/** The newest complete checkpoint. Null while the partition is being installed or removed. */
const newestCheckpoint = rowsOf('partitions').where('installing', 0).select('newest_checkpoint');

/** The blocks of the index of message offsets. Each belongs to the checkpoint that wrote it. */
const blockStatements = {
  readBlocks: blocksOfLane()
    .select({ group: 'group_id', lane: 'lane', from: 'from_offset' })
    .select({
      firstOffset: 'first_offset',
      lastOffset: 'last_offset',
      offsets: 'offsets',
      crc: 'crc',
    })
    .where('last_offset', '>=', offset)
    .where(unindexedCheckpoint, '<=', newestCheckpoint)
    .orderBy('first_offset')
    .limit(parameter('limit')),
  readSavedBlocks: ofCheckpoint('index_blocks').select({
    group: 'group_id',
    lane: 'lane',
    firstOffset: 'first_offset',
  }),
  readCheckpointOfBlock: blockVersions('<=').select({ checkpoint: 'checkpoint_offset' }),
  insertBlocks: db('index_blocks').insert({
    partition_id: partition,
    group_id: group,
    lane,
    first_offset: firstOffset,
    last_offset: lastOffset,
    from_offset: parameter('from'),
    offsets: parameter('offsets'),
    checkpoint_offset: checkpoint,
    crc,
  }),
  deleteBlock: {
    at: blockVersions('=').delete(),
    before: blockVersions('<').delete(),
    upTo: blockVersions('<=').delete(),
  },
  deleteIncompleteBlocks: deleteIncomplete('index_blocks'),
};

/**
 * The statements that delete a partition's rows from a table, some at a time, in the order of
 * `column`.
 */
const emptying = (table: string, column: string) => ({
  readValueAfter: rowsOf(table)
    .select({ value: column })
    .orderBy(column)
    .limit(1)
    .offset(parameter('rows')),
  deleteUpTo: rowsOf(table).where(column, '<=', parameter('value')).delete(),
  deleteAll: rowsOf(table).delete(),
});

/**
 * All statements. Each becomes a function of the same name in generated/sql.ts, which takes its
 * parameters by name.
 */
export const statements = {
  ...nodeStatements,
  ...lossStatements,
  ...partitionStatements,
  ...logStatements,
  ...checkpointStatements,
  ...blockStatements,
  emptyTables: [
    emptying('checkpoint_parts', 'group_id'),
    emptying('index_blocks', 'group_id'),
    emptying('checkpoints', 'checkpoint_offset'),
    emptying('epochs', 'leader_epoch'),
  ],
};
