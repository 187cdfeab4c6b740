import type { Knex } from 'knex';
import { addChecksums } from './add-checksums.ts';
import { createLog } from './create-log.ts';
import type { Migration } from './migration.ts';
import { rememberBoots } from './remember-boots.ts';

/**
 * All migrations in order. They only go forward: add new ones at the end. A new migration must be safe to run twice,
 * because a killed process leaves it half done in MySQL.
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

/** Gives the migrations to Knex. Its own loader would store file names, which differ between .ts and .js. */
export function migrationSource(all: readonly Migration[]): Knex.MigrationSource<Migration> {
  return {
    getMigrations: async () => [...all],
    getMigrationName: ({ name }) => name,
    getMigration: async ({ up }) => ({ up, down: refuseDown }),
  };
}

async function refuseDown(): Promise<void> {
  throw new Error('migrations go forward only');
}
