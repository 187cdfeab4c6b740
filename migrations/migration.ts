import type { Knex } from 'knex';

export interface Migration {
  /** The name is stored in the database, so it must never change. */
  readonly name: string;
  up(knex: Knex): Promise<void>;
}

/** The database that a migration runs on, for the few places where their schemas differ. */
export type DatabaseKind = 'sqlite' | 'postgres' | 'mysql';

const kinds: Readonly<Record<string, DatabaseKind>> = { 'better-sqlite3': 'sqlite', pg: 'postgres', mysql2: 'mysql' };

export function databaseKind(knex: Knex): DatabaseKind {
  return kinds[(knex.client as { config: { client: string } }).config.client]!;
}

/**
 * Creates a table. MySQL needs an engine with transactions and a case-sensitive collation. All stored names are ASCII.
 */
export async function createTable(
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
export function bytesColumn(knex: Knex, table: Knex.CreateTableBuilder, name: string): Knex.ColumnBuilder {
  return databaseKind(knex) === 'mysql' ? table.specificType(name, 'longblob') : table.binary(name);
}
