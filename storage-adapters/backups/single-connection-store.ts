import { randomUUID } from 'node:crypto';
import type { Dialect } from '../dialects/dialect.ts';
import type { DatabaseServer, ServerConnection } from '../dialects/server/database-server.ts';
import { runTransaction } from '../dialects/server/run-transaction.ts';
import { KnexStorageAdapter } from '../knex-storage-adapter.ts';
import { beginBoot } from '../queries/node-row.ts';
import { readPartitions } from '../queries/partition-rows.ts';
import type { Query } from '../queries/query.ts';
import { performRead } from '../queries/read-operation.ts';
import { StoreWriter } from '../queries/store-writer.ts';
import type { StorageAdapter } from '../storage-adapter.ts';

/**
 * The store in a database, through a session that holds its lock already. Unlike a node's store, it
 * checks no schema and never reconnects. Its calls must not overlap.
 */
export function storeInSession(
  server: DatabaseServer,
  connection: ServerConnection,
): StorageAdapter {
  const write = <T>(query: Query<T>) => runTransaction(connection, server.beginWrite, query);
  const read = <T>(query: Query<T>) => runTransaction(connection, server.beginRead, query);
  let store: StoreWriter;

  const dialect: Dialect = {
    supports: { freeBytes: false, exactBytes: false, onServer: true },
    async open() {
      const node = await write(beginBoot(randomUUID(), randomUUID()));
      store = new StoreWriter(node, await read(readPartitions()));
      return store.identity;
    },
    async write(operation) {
      const written = await write(store.write(operation));
      store.keep(written);
      return written.continueWith;
    },
    read: (operation) => read(performRead(operation)),
    stats: async () => ({ bytes: 0, freeBytes: undefined, durability: {} }),
    close: async () => {},
  };
  return new KnexStorageAdapter(dialect);
}
