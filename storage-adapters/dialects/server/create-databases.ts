// Finds and creates the databases of stores on a database server.
import type { DatabaseServer, ServerConnection } from './database-server.ts';
import { isDenied, ServerError } from './server-errors.ts';

/** Connects to a database. Resolves to undefined if it is missing, or closed to the user. */
async function connectIfUsable(server: DatabaseServer): Promise<ServerConnection | undefined> {
  try {
    return await server.connect();
  } catch (error) {
    // MySQL does not tell a user without privileges whether a database exists.
    if (isDenied(error) || (error instanceof ServerError && error.kind === 'missing')) {
      return undefined;
    }
    throw error;
  }
}

/** Counts the tables of a database. Resolves to undefined if the user has no such database. */
export async function countTables(server: DatabaseServer): Promise<number | undefined> {
  const connection = await connectIfUsable(server);
  try {
    return connection && (await server.readTables(connection)).length;
  } finally {
    await connection?.close();
  }
}

/**
 * Creates the database of `server`, in a session on the first usable one of `others`. Resolves to
 * the SQL that is left for an administrator, which is none if the user may create the database.
 */
export async function createDatabase(
  server: DatabaseServer,
  others: readonly DatabaseServer[],
): Promise<string[]> {
  const connection = await connectToAny(others);
  if (connection === undefined) {
    return [server.createDatabaseSql];
  }

  try {
    await connection.command(server.createDatabaseSql);
    return [];
  } catch (error) {
    if (!isDenied(error)) {
      throw error;
    }
    const further = (await server.readSetUpSql?.(connection)) ?? [];
    return [server.createDatabaseSql, ...further];
  } finally {
    await connection.close();
  }
}

async function connectToAny(servers: readonly DatabaseServer[]) {
  for (const server of servers) {
    const connection = await connectIfUsable(server);
    if (connection !== undefined) {
      return connection;
    }
  }
  return undefined;
}
