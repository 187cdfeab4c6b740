// The stores of the cluster that `up --nodes` runs.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { nodeDatabaseUrl } from '../../../proto/shared/text/database-url.ts';
import { unlessAborted } from '../../client/internal.ts';
import { safeLines } from '../../text/safe-text.ts';
import { formatCommand } from '../../text/suggested-commands.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { lastStoreUnless } from './default-store-check.ts';
import type { ServeSettings } from './node-options.ts';
import { withStartErrors } from './run-node.ts';

/**
 * Checks the nodes' stores, and creates their databases. `store` is the URL from which those are
 * named. Prints the SQL if the user may not create them. @throws CommandError
 */
export async function prepareStores(
  { store, isStoreNamed }: { readonly store: string | undefined; readonly isStoreNamed: boolean },
  nodes: readonly ServeSettings[],
  { note, signal, shell, common }: CommandContext,
): Promise<void> {
  const { prepareClusterStores } = await import(
    '../../../broker/admin/prepare-local-cluster-stores.ts'
  );
  const prepared = prepareClusterStores({
    store,
    isStoreNamed,
    nodes,
    accepted: nodes[0]!.acceptStorage,
    report: note,
  });
  const statements = await unlessAborted(withStartErrors(prepared), signal);
  if (statements.length === 0) {
    return;
  }

  const sql = statements.map((statement) => `${statement};\n`).join('');
  const refusal =
    "Each node needs a database, and the user in the store's URL may not create them. Run this SQL as the database server's administrator, and then repeat the command.";
  if (common.json) {
    throw new CommandError('store_refused', `${refusal}\n${sql}`);
  }
  // The text of an error is one line, from which the SQL would be hard to copy.
  shell.writeError(`${safeLines(sql)}\n`);
  throw new CommandError('store_refused', refusal);
}

/** Refuses a store that the running cluster does not use. @throws CommandError `data_in_use` */
export async function refuseOtherClusterStore(store: string, data: string): Promise<void> {
  const other = await lastStoreUnless({
    store: nodeDatabaseUrl(store, 'n1'),
    data: join(data, 'n1'),
  });
  if (other !== undefined) {
    throw new CommandError(
      'data_in_use',
      `A cluster already runs on this data directory, and n1 has the store ${other}. Stop it first: ${formatCommand({ data }, 'down')}`,
    );
  }
}

/** Whether the local cluster of a data directory keeps its messages in SQLite. */
export async function usesSqlite(data: string): Promise<boolean> {
  const first = join(data, 'n1');
  const file = join(first, 'chasqui.db');
  return (
    existsSync(file) &&
    (await lastStoreUnless({ store: `sqlite:${file}`, data: first })) === undefined
  );
}
