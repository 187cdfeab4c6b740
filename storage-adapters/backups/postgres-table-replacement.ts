import type { Knex } from 'knex';
import type { DatabaseServer, ServerConnection } from '../dialects/server/database-server.ts';
import { allTables, migrate } from '../dialects/server/server-schema.ts';
import { migrateStore, migrationsTable } from '../migrate-store.ts';
import { createTables, type TableReplacement } from './table-replacement.ts';

/** The owner and the grants of a table. Roles are quoted for SQL. */
interface Permissions {
  readonly table: string;
  readonly owner: string;
  readonly grantees: readonly string[];
  /** The `grant` statements for the table and its columns. */
  readonly grants: readonly string[];
}

const knexTables = [migrationsTable, `${migrationsTable}_lock`];
const insufficientPrivilege = '42501';

const selectPermissions = `select relname::text as "table", relowner::regrole::text as "owner",
    array_remove(array_agg(distinct grantee_name), null) as "grantees",
    array_remove(array_agg(statement), null) as "grants"
  from pg_class left join lateral (
    select grantee_name,
      format('grant %s %s on %I to %s', privilege_type, columns, relname, grantee_name)
        || case when is_grantable then ' with grant option' else '' end as statement
    from (select '' as columns, relacl as acl
      union all select format('(%I)', attname), attacl from pg_attribute
        where attrelid = pg_class.oid and not attisdropped) as lists,
      aclexplode(acl),
      coalesce(nullif(grantee, 0)::regrole::text, 'public') as grantee_name
  ) as grants on true
  where relname = any(?)
    and relnamespace = (select oid from pg_namespace where nspname = current_schema())
  group by relname, relowner`;

/** SQL that selects the database's owner, if the user can give it a table. */
const selectDatabaseOwner = `select datdba::regrole::text as "owner" from pg_database
  where datname = current_database() and pg_has_role(datdba, 'usage')
    and has_schema_privilege(datdba, current_schema(), 'create')`;

/**
 * Replaces the tables in PostgreSQL, where owners and grants are lost with a table. One transaction
 * drops the tables, creates them and restores their permissions, so no interruption loses those.
 */
export class PostgresTableReplacement implements TableReplacement {
  readonly #server: DatabaseServer;
  readonly #lockHolder: ServerConnection;

  constructor(server: DatabaseServer, lockHolder: ServerConnection) {
    this.#server = server;
    this.#lockHolder = lockHolder;
  }

  rehearse(): Promise<void> {
    return this.#inTransaction(async (transaction) => {
      await replaceTables(transaction);
      await transaction.rollback();
    });
  }

  createMigrationsTable(): Promise<void> {
    return this.#inTransaction(async (transaction) => {
      const old = await readPermissions(transaction, allTables);
      await migrateStore(transaction, []);
      await restorePermissions(transaction, knexTables, old);
    });
  }

  run(): Promise<void> {
    return this.#inTransaction(async (transaction) => {
      await replaceTables(transaction);
      // If the store's lock is lost, another process may have filled the tables by now.
      await this.#lockHolder.command('select 1');
    });
  }

  #inTransaction(change: (transaction: Knex.Transaction) => Promise<void>): Promise<void> {
    return migrate(this.#server, (database) => database.transaction(change));
  }
}

async function replaceTables(database: Knex): Promise<void> {
  const old = await readPermissions(database, [...allTables, migrationsTable]);
  const existing = allTables.filter((name) => old.some(({ table }) => table === name));
  for (const table of existing) {
    await database.schema.dropTable(table);
  }

  await createTables(database);
  await restorePermissions(database, allTables, old);
}

async function readPermissions(database: Knex, tables: readonly string[]): Promise<Permissions[]> {
  const { rows } = await database.raw(selectPermissions, [[...tables]]);
  return rows;
}

/**
 * Gives new tables the permissions of the old ones. A table that was missing gets the owner of the
 * others, or else the database's: an administrator may restore for the node's user.
 */
async function restorePermissions(
  database: Knex,
  tables: readonly string[],
  old: readonly Permissions[],
): Promise<void> {
  const usualOwner = old[0]?.owner ?? (await database.raw(selectDatabaseOwner)).rows[0]?.owner;

  for (const { table, owner, grantees } of await readPermissions(database, tables)) {
    const before = old.find((permissions) => permissions.table === table);
    // The user's default privileges may have added grants.
    const surplus = before === undefined ? [] : grantees.filter((grantee) => grantee !== owner);
    const revokes = surplus.map((grantee) => `revoke all on "${table}" from ${grantee}`);

    await runAll(database, revokes);
    await handOver(database, table, before?.owner ?? usualOwner ?? owner);
    await runAll(database, before?.grants ?? []);
  }
}

/**
 * Makes a role the owner of a table, or else grants it all privileges. The owner of a database may
 * drop its tables, but gives a table only to a role of which it is a member.
 */
async function handOver(database: Knex, table: string, role: string): Promise<void> {
  const changeOwner = `alter table "${table}" owner to ${role}`;
  try {
    await database.transaction((savepoint) => runAll(savepoint, [changeOwner]));
  } catch (error) {
    if ((error as { code?: string }).code !== insufficientPrivilege) {
      throw error;
    }
    await runAll(database, [`grant all on "${table}" to ${role}`]);
  }
}

async function runAll(database: Knex, statements: readonly string[]): Promise<void> {
  if (statements.length > 0) {
    // Knex would take a question mark in a role's name for a parameter.
    await database.raw(statements.join(';').replaceAll('?', '\\?'));
  }
}
