// Checks that a PostgreSQL user reaches every row. Row-level security hides rows without an error,
// so a backup would lack them. It also refuses new rows, so a restore would fail halfway.
import type { ServerConnection } from '../dialects/server/database-server.ts';
import type { SqlRow } from '../queries/query.ts';
import { StorageError } from '../storage-adapter.ts';

/** The clauses of a policy that apply to each command, and the command's letter in `pg_policy`. */
const commands = {
  select: { letter: 'r', clauses: ['using'] },
  insert: { letter: 'a', clauses: ['check'] },
  update: { letter: 'w', clauses: ['using', 'check'] },
  delete: { letter: 'd', clauses: ['using'] },
} as const;
type Command = keyof typeof commands;

export const allCommands = Object.keys(commands) as Command[];

/** SQL for the condition in a column of `pg_policy`. One that reads a column counts as false. */
const conditionOf = (column: string) =>
  `case when strpos(${column}::text, '{VAR ') > 0 then 'false' else pg_get_expr(${column}, polrelid) end`;

const selectOwnPolicies = `select polpermissive::int as "isPermissive", polcmd::text as "letter",
    ${conditionOf('polqual')} as "using", ${conditionOf('coalesce(polwithcheck, polqual)')} as "check"
  from pg_policy
  where polrelid = to_regclass(?) and exists (select from unnest(polroles) as role
    where case role when 0 then true else pg_has_role(role, 'usage') end)`;

/** Rejects with `unavailable` unless the user may run the commands on all rows of the tables. */
export async function requireAllRows(
  connection: ServerConnection,
  tables: readonly string[],
  needed: readonly Command[],
): Promise<void> {
  for (const table of tables) {
    for (const command of needed) {
      const obstacle = await findObstacle(connection, table, command);
      if (obstacle !== undefined) {
        throw new StorageError('unavailable', obstacle);
      }
    }
  }
}

async function findObstacle(
  connection: ServerConnection,
  table: string,
  command: Command,
): Promise<string | undefined> {
  // Both are null for a missing table.
  const [access] = await connection.run(
    `select has_table_privilege(id, ?)::int as "isGranted", row_security_active(id)::int as "isFiltered"
      from to_regclass(?) as id`,
    [command, table],
  );
  if (access!.isGranted === 0) {
    return `This user lacks the privilege ${command.toUpperCase()} on the table ${table}. Grant it, or use the database's administrator.`;
  }
  if (access!.isFiltered !== 1) {
    return undefined;
  }

  const { letter, clauses } = commands[command];
  const all = await connection.run(selectOwnPolicies, [table]);
  const policies = all.filter((policy) => policy.letter === '*' || policy.letter === letter);
  for (const clause of clauses) {
    if (!(await allowsEveryRow(connection, policies, clause))) {
      return `Row-level security may not let this user ${command} every row of the table ${table}. Use a superuser or a role with BYPASSRLS, or give this user a policy with USING (true).`;
    }
  }
  return undefined;
}

/** Whether one of the permissive policies, and each restrictive one, holds for any row. */
async function allowsEveryRow(
  connection: ServerConnection,
  policies: readonly SqlRow[],
  clause: 'using' | 'check',
): Promise<boolean> {
  const conditions = (isPermissive: number) =>
    policies
      .filter((policy) => policy.isPermissive === isPermissive && policy[clause] !== null)
      .map((policy) => `(${policy[clause]})`);
  const permitted = `(${['false', ...conditions(1)].join(' or ')})`;

  let holds = false;
  // Unlike `run`, `scan` takes no question mark for a parameter.
  await connection.scan(`select where ${[permitted, ...conditions(0)].join(' and ')}`, () => {
    holds = true;
  });
  return holds;
}
