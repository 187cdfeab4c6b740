import type { Knex } from 'knex';
import { createTable, type Migration } from './migration.ts';

/** Adds the list of processes that opened the store (storage-adapters/known-boots.ts). It starts empty. */
export const rememberBoots: Migration = {
  name: '0003-remember-boots',
  async up(knex: Knex): Promise<void> {
    await createTable(knex, 'boots', (table) => {
      table.bigInteger('boot_sequence').primary().notNullable();
      table.string('name', 64).notNullable();
    });
  },
};
