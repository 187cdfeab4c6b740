import type { Knex } from 'knex';
import { bytesColumn, createTable, databaseKind, type Migration } from './migration.ts';

/**
 * Creates the tables of a store. Names avoid SQL keywords (offset, group, partition), so they need no quotes.
 *
 * Every table has a primary key, because MySQL may require one (`sql_require_primary_key`). Older stores keep their
 * unique indexes on the same columns: no query names an index.
 *
 * SQLite appends log rows at the end of the table and keeps the key in a separate index. That measured 1.4 to 1.8 times
 * as fast as a table clustered on the key.
 */
export const createLog: Migration = {
  name: '0001-create-log',
  async up(knex: Knex): Promise<void> {
    await createTable(knex, 'node', (table) => {
      table.integer('id').primary().notNullable();
      table.string('storage_id', 64).notNullable();
      table.bigInteger('boot_sequence').notNullable();
      // The number of the last transaction tells whether an unanswered commit happened. SQLite always answers.
      if (databaseKind(knex) !== 'sqlite') table.bigInteger('last_write').notNullable().defaultTo(0);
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
    if (databaseKind(knex) === 'postgres') await keepSegmentsInTheirPages(knex);
    await createCheckpointTables(knex);
  },
};

/**
 * Stops PostgreSQL from compressing values over 2 KB and moving them to a TOAST table. Two uncompressed segments fill
 * one page.
 */
async function keepSegmentsInTheirPages(knex: Knex): Promise<void> {
  await knex.raw('alter table log_segments alter heads set storage external, alter bodies set storage external');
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
    // last_offset is part of the key, so the index alone finds a group's first block that is still needed.
    table.primary(['partition_id', 'group_id', 'lane', 'first_offset', 'checkpoint_offset', 'last_offset']);
    table.index(['partition_id', 'checkpoint_offset'], 'index_blocks_by_checkpoint');
  });
}
