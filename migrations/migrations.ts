import type { Knex } from 'knex';

export interface Migration {
  /** The name is stored in the database, so it must never change. */
  readonly name: string;
  up(knex: Knex): Promise<void>;
}

/** The database that a migration runs on, for the few places where their schemas differ. */
type DatabaseKind = 'sqlite' | 'postgres' | 'mysql';

const kinds: Readonly<Record<string, DatabaseKind>> = {
  'better-sqlite3': 'sqlite',
  pg: 'postgres',
  mysql2: 'mysql',
};

export function databaseKind(knex: Knex): DatabaseKind {
  return kinds[(knex.client as { config: { client: string } }).config.client]!;
}

/**
 * Creates a table. MySQL needs an engine with transactions and a case-sensitive collation. All
 * stored names are ASCII.
 */
async function createTable(
  knex: Knex,
  name: string,
  build: (table: Knex.CreateTableBuilder) => void,
): Promise<void> {
  await knex.schema.createTable(name, (table) => {
    if (databaseKind(knex) === 'mysql') {
      table.engine('InnoDB');
      table.charset('ascii');
      table.collate('ascii_bin');
    }
    build(table);
  });
}

/** Adds a column for bytes of any length. MySQL's plain blob holds only 64 KB. */
function bytesColumn(knex: Knex, table: Knex.CreateTableBuilder, name: string): Knex.ColumnBuilder {
  return databaseKind(knex) === 'mysql' ? table.specificType(name, 'longblob') : table.binary(name);
}

/**
 * Creates the tables of a store. Names avoid SQL keywords (offset, group, partition), so they need
 * no quotes.
 *
 * Every table has a primary key, because MySQL may require one (`sql_require_primary_key`). Older
 * stores keep their unique indexes on the same columns: no query names an index.
 *
 * SQLite appends log rows at the end of the table and keeps the key in a separate index. That
 * measured 1.4 to 1.8 times as fast as a table clustered on the key.
 */
const createLog: Migration = {
  name: '0001-create-log',
  async up(knex: Knex): Promise<void> {
    await createTable(knex, 'node', (table) => {
      table.integer('id').primary().notNullable();
      table.string('storage_id', 64).notNullable();
      table.bigInteger('boot_sequence').notNullable();
      // The number of the last transaction tells whether a commit without a response happened.
      // SQLite always responds.
      if (databaseKind(knex) !== 'sqlite') {
        table.bigInteger('last_write').notNullable().defaultTo(0);
      }
    });
    await createTable(knex, 'partitions', (table) => {
      table.integer('partition_id').primary().notNullable();
      table.bigInteger('floor_offset').notNullable();
      table.bigInteger('current_epoch').notNullable();
      table.integer('installing').notNullable();
      table.bigInteger('newest_checkpoint');
      table.bigInteger('previous_checkpoint');
    });
    await createTable(knex, 'epochs', (table) => {
      table.integer('partition_id').notNullable();
      table.bigInteger('leader_epoch').notNullable();
      table.bigInteger('start_offset').notNullable();
      table.primary(['partition_id', 'leader_epoch']);
    });
    await createTable(knex, 'log_segments', (table) => {
      table.integer('partition_id').notNullable();
      table.bigInteger('first_offset').notNullable();
      table.bigInteger('last_offset').notNullable();
      table.bigInteger('leader_epoch').notNullable();
      bytesColumn(knex, table, 'heads').notNullable();
      bytesColumn(knex, table, 'bodies').notNullable();
      table.primary(['partition_id', 'last_offset']);
    });
    if (databaseKind(knex) === 'postgres') {
      await keepSegmentsInTheirPages(knex);
    }
    await createCheckpointTables(knex);
  },
};

/**
 * Stops PostgreSQL from compressing values over 2 KB and moving them to a TOAST table. Two
 * uncompressed segments fill one page.
 */
async function keepSegmentsInTheirPages(knex: Knex): Promise<void> {
  await knex.raw(
    'alter table log_segments alter heads set storage external, alter bodies set storage external',
  );
  await knex.raw('alter table log_segments set (toast_tuple_target = 8160)');
}

async function createCheckpointTables(knex: Knex): Promise<void> {
  await createTable(knex, 'checkpoints', (table) => {
    table.integer('partition_id').notNullable();
    table.bigInteger('checkpoint_offset').notNullable();
    bytesColumn(knex, table, 'header').notNullable();
    table.primary(['partition_id', 'checkpoint_offset']);
  });
  await createTable(knex, 'checkpoint_parts', (table) => {
    table.integer('partition_id').notNullable();
    table.bigInteger('group_id').notNullable();
    table.bigInteger('checkpoint_offset').notNullable();
    bytesColumn(knex, table, 'state'); // null: the group no longer exists
    table.primary(['partition_id', 'group_id', 'checkpoint_offset']);
    table.index(['partition_id', 'checkpoint_offset'], 'checkpoint_parts_by_checkpoint');
  });
  await createTable(knex, 'index_blocks', (table) => {
    table.integer('partition_id').notNullable();
    table.bigInteger('group_id').notNullable();
    table.integer('lane').notNullable();
    table.bigInteger('first_offset').notNullable();
    table.bigInteger('last_offset').notNullable();
    table.bigInteger('checkpoint_offset').notNullable();
    table.bigInteger('from_offset').notNullable();
    bytesColumn(knex, table, 'offsets').notNullable();
    // last_offset is part of the key, so the index alone finds a group's first block that is still
    // needed.
    table.primary([
      'partition_id',
      'group_id',
      'lane',
      'first_offset',
      'checkpoint_offset',
      'last_offset',
    ]);
    table.index(['partition_id', 'checkpoint_offset'], 'index_blocks_by_checkpoint');
  });
}

/**
 * The checksum column of each table: a crc32 (storage-adapters/row-checksum.ts), null in older
 * rows.
 */
const columns = {
  partitions: 'crc',
  log_segments: 'heads_crc',
  checkpoints: 'crc',
  checkpoint_parts: 'crc',
  index_blocks: 'crc',
};

const addChecksums: Migration = {
  name: '0002-add-checksums',
  async up(knex: Knex): Promise<void> {
    for (const [name, column] of Object.entries(columns)) {
      await knex.schema.alterTable(name, (table) => {
        table.bigInteger(column);
      });
    }
  },
};

/**
 * Adds the list of processes that opened the store (storage-adapters/boot-history.ts). It starts
 * empty.
 */
const rememberBoots: Migration = {
  name: '0003-remember-boots',
  async up(knex: Knex): Promise<void> {
    await createTable(knex, 'boots', (table) => {
      table.bigInteger('boot_sequence').primary().notNullable();
      table.string('name', 64).notNullable();
    });
  },
};

/**
 * All migrations in order. They only go forward: add new ones at the end. A new migration must be
 * safe to run twice, because a killed process leaves it half done in MySQL.
 */
export const migrations: readonly Migration[] = [createLog, addChecksums, rememberBoots];

/** All tables that the migrations create. */
export const tablesOfStore = [
  'node',
  'partitions',
  'epochs',
  'log_segments',
  'checkpoints',
  'checkpoint_parts',
  'index_blocks',
  'boots',
] as const;
