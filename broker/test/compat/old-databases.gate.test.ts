// Release 0.1.0 (c4bb6b09) wrote the shop of old-shop.ts into each database, and was then killed.
// The fixtures are the SQL dumps of these databases.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MysqlRig } from '../rig/databases/with-mysql.ts';
import { hastyMysql, mariadbPackages, withMariadb } from '../rig/databases/with-mysql.ts';
import type { PostgresRig } from '../rig/databases/with-postgres.ts';
import { hastyPostgres, postgresPackages, withPostgres } from '../rig/databases/with-postgres.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { withFixture, withUpgradedNode } from './old-data.ts';
import { expectWholeShop } from './old-shop.ts';

const test = testUnless(missingPackage(...postgresPackages, ...mariadbPackages));

function expectWholeDump(fixture: string, server: PostgresRig | MysqlRig): Promise<void> {
  return withFixture(fixture, '2027-01-09', async (data) => {
    const database = await server.createDatabase();
    await server.ask(database, readFileSync(join(data, 'dump.sql'), 'utf8'));

    const settings = { store: server.url(database), acceptWeakDurability: true };
    await withUpgradedNode(data, settings, ({ nodes }) => expectWholeShop(nodes));
  });
}

test('a PostgreSQL store of release 0.1.0 opens with everything that was in it', () =>
  withPostgres((server) => expectWholeDump('store-postgres-c4bb6b09', server), hastyPostgres));

test('a MariaDB store of release 0.1.0 opens with everything that was in it', () =>
  withMariadb((server) => expectWholeDump('store-mariadb-c4bb6b09', server), hastyMysql));

test.run();
