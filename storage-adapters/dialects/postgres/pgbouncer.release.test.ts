import * as assert from 'uvu/assert';
import {
  pgbouncerPackages,
  withPgbouncer,
} from '../../../broker/test/rig/databases/with-pgbouncer.ts';
import {
  postgresPackages,
  withPostgres,
} from '../../../broker/test/rig/databases/with-postgres.ts';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { sampleBatch, unlimited } from '../../conformance/sample-rows.ts';
import { openErrorOf, withStore } from '../../test/with-store.ts';

const test = testUnless(missingPackage(...postgresPackages, ...pgbouncerPackages));

test('a pooler in transaction mode is refused, and the store stays free for the next node', () =>
  withPostgres(async (server) => {
    const database = await server.createDatabase();
    await withPgbouncer(server, 'transaction', async (host) => {
      const url = server.url(database, host);
      for (let start = 0; start < 3; start++) {
        assert.match(
          await openErrorOf(url),
          /is behind a pooler .*; name the address of the server itself, or set pool_mode/,
        );
      }
      // The pooler still runs, with its sessions.
      await withStore(server.url(database), async () => {});
    });
  }));

test('a pooler in session mode allows one node at a time and loses nothing', () =>
  withPostgres(async (server) => {
    const database = await server.createDatabase();
    await withPgbouncer(server, 'session', async (host) => {
      const url = server.url(database, host);
      await withStore(url, async (adapter) => {
        await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
        assert.match(await openErrorOf(url), 'is in use by another node');
        await server.endSessions(database);
        await adapter.append([sampleBatch({ partition: 1, from: 1 })]);
        assert.is((await adapter.read(1, 0, 9, unlimited)).length, 2);
      });
      await withStore(url, async (adapter) =>
        assert.is((await adapter.read(1, 0, 9, unlimited)).length, 2),
      );
    });
  }));

test.run();
