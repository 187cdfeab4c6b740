// Carries the access rules of PostgreSQL tables over to the tables that replace them.
import { isDeepStrictEqual } from 'node:util';
import type { Knex } from 'knex';
import type { Client } from 'pg';
import { UnkeptAccessRules } from './table-replacement.ts';

interface Grant {
  /** The privilege, with its column if it has one. */
  readonly privilege: string;
  readonly grantee: string;
  readonly isGrantable: boolean;
}

/** Everything that decides who may use a table. Roles and columns are quoted for SQL. */
export interface AccessRules {
  readonly table: string;
  readonly owner: string;
  /** The owner's own privileges are included, because they can be revoked too. */
  readonly grants: readonly Grant[];
  readonly hasRowSecurity: boolean;
  readonly forcesRowSecurity: boolean;
  /** The statements that create the policies. */
  readonly policies: readonly string[];
  /** The statements that set the security labels of the table and its columns. */
  readonly labels: readonly string[];
}

const insufficientPrivilege = '42501';
/** The SQLSTATE classes of a statement that the server refuses as it is written. */
const refusedStatement = /^(?:0[AL]|22|42)/;

const selectGrants = `select coalesce(json_agg(grants order by privilege, grantee), '[]') from (
  select privilege_type || columns as privilege,
    coalesce(nullif(grantee, 0)::regrole::text, 'public') as grantee,
    bool_or(is_grantable) as "isGrantable"
  from (select '' as columns, coalesce(relacl, acldefault('r', relowner)) as acl
    union all select format(' (%I)', attname), attacl from pg_attribute
      where attrelid = pg_class.oid and not attisdropped) as lists,
    aclexplode(acl)
  group by 1, 2) as grants`;

const selectPolicies = `select concat(
    format('create policy %I on %I as %s for %s to ', policyname, tablename, permissive, cmd),
    (select string_agg(quote_ident(role), ', ' order by role) from unnest(roles) as role),
    ' using (' || qual || ')', ' with check (' || with_check || ')')
  from pg_policies where schemaname = current_schema() and tablename = relname order by 1`;

const selectLabels = `select format('security label for %I on %s is %L', provider,
    case objsubid when 0 then format('table %I', relname)
      else format('column %I.%I', relname, attname) end, label)
  from pg_seclabel left join pg_attribute on attrelid = objoid and attnum = objsubid
  where classoid = 'pg_class'::regclass and objoid = pg_class.oid order by 1`;

const selectRules = `select relname::text as "table", relowner::regrole::text as "owner",
    (${selectGrants}) as "grants",
    relrowsecurity as "hasRowSecurity", relforcerowsecurity as "forcesRowSecurity",
    array(${selectPolicies}) as "policies", array(${selectLabels}) as "labels"
  from pg_class
  where relname = any(?)
    and relnamespace = (select oid from pg_namespace where nspname = current_schema())
  order by relname`;

/** SQL that selects the database's owner, if the user can give it a table. */
const selectDatabaseOwner = `select datdba::regrole::text as "owner" from pg_database
  where datname = current_database() and pg_has_role(datdba, 'usage')
    and has_schema_privilege(datdba, current_schema(), 'create')`;

/** Reads the rules of those tables that exist. */
export async function readAccessRules(
  transaction: Knex,
  tables: readonly string[],
): Promise<AccessRules[]> {
  const { rows } = await transaction.raw(selectRules, [[...tables]]);
  return rows;
}

/**
 * Gives new tables the rules of the old ones, and checks the result. A table that was missing gets
 * the owner of the others, or else the database's: an administrator may restore for the node's user.
 * @throws UnkeptAccessRules
 */
export async function restoreAccessRules(
  transaction: Knex,
  tables: readonly string[],
  old: readonly AccessRules[],
): Promise<void> {
  const usualOwner = old[0]?.owner ?? (await transaction.raw(selectDatabaseOwner)).rows[0]?.owner;

  for (const table of tables) {
    const before = old.find((rules) => rules.table === table);
    const owner = before?.owner ?? usualOwner;
    const isHandedOver = owner === undefined || (await handOver(transaction, table, owner));
    // An owner is exempt from row-level security, so another owner changes who sees the rows.
    if (!isHandedOver && (before ? [before] : old).some((rules) => rules.hasRowSecurity)) {
      throw new UnkeptAccessRules(
        table,
        `it has row-level security, and this user may not give it to its owner ${owner}. Restore as that owner, or as the database's administrator.`,
      );
    }

    const [created] = await readAccessRules(transaction, [table]);
    const wanted = before ?? rulesOfMissingTable(created!, old);
    await applyRules(transaction, created!, { ...wanted, owner: created!.owner });
    if (!isHandedOver && before === undefined) {
      await runStatements(transaction, table, [`grant all on "${table}" to ${owner}`]);
    }
  }
}

/**
 * The rules for a table whose own rules are lost. Default privileges must not make it more open
 * than any of the remaining tables.
 */
function rulesOfMissingTable(created: AccessRules, old: readonly AccessRules[]): AccessRules {
  const isOpenTo = (grant: Grant) =>
    old.every(
      ({ grants, hasRowSecurity }) =>
        !hasRowSecurity && grants.some((other) => isDeepStrictEqual(other, grant)),
    );
  return {
    ...created,
    grants: created.grants.filter((grant) => grant.grantee === created.owner || isOpenTo(grant)),
    hasRowSecurity: [created, ...old].some((rules) => rules.hasRowSecurity),
  };
}

/** Changes the rules of a new table to the wanted ones. */
async function applyRules(
  transaction: Knex,
  created: AccessRules,
  wanted: AccessRules,
): Promise<void> {
  if (isDeepStrictEqual(created, wanted)) {
    return;
  }

  const { table, grants, hasRowSecurity, forcesRowSecurity } = wanted;
  const grantees = new Set(created.grants.map(({ grantee }) => grantee));
  await runStatements(transaction, table, [
    // Default privileges may have added grants.
    ...[...grantees].map((grantee) => `revoke all on "${table}" from ${grantee}`),
    ...grants.map(
      ({ privilege, grantee, isGrantable }) =>
        `grant ${privilege} on "${table}" to ${grantee}${isGrantable ? ' with grant option' : ''}`,
    ),
    `alter table "${table}" ${hasRowSecurity ? 'enable' : 'disable'} row level security`,
    `alter table "${table}" ${forcesRowSecurity ? 'force' : 'no force'} row level security`,
    ...wanted.policies.filter((policy) => !created.policies.includes(policy)),
    ...wanted.labels,
  ]);

  // An event trigger may add a rule, and a grant that is not allowed only causes a warning.
  if (!isDeepStrictEqual(await readAccessRules(transaction, [table]), [wanted])) {
    throw new UnkeptAccessRules(
      table,
      "the server gives the new table other rules. Disable any event trigger that sets them, and restore as the database's administrator.",
    );
  }
}

/**
 * Makes a role the owner of a table, and returns whether that was allowed. The owner of a database
 * may drop its tables, but gives a table only to a role of which it is a member.
 */
async function handOver(transaction: Knex, table: string, role: string): Promise<boolean> {
  const session = await sessionOf(transaction);
  try {
    await session.query(`savepoint hand_over; alter table "${table}" owner to ${role}`);
    return true;
  } catch (error) {
    if ((error as { code?: string }).code !== insufficientPrivilege) {
      throw error;
    }
    await session.query('rollback to hand_over');
    return false;
  }
}

async function runStatements(
  transaction: Knex,
  table: string,
  statements: readonly string[],
): Promise<void> {
  const session = await sessionOf(transaction);
  try {
    await session.query(statements.join(';'));
  } catch (error) {
    const { code = '', message } = error as { code?: string; message: string };
    if (!refusedStatement.test(code)) {
      throw error;
    }
    throw new UnkeptAccessRules(
      table,
      `${message}. Change the rule that causes this, or restore as a user who may set it.`,
    );
  }
}

/** The driver's session. Knex would change the question marks in a policy or a role's name. */
const sessionOf = (transaction: Knex): Promise<Client> => transaction.client.acquireConnection();
