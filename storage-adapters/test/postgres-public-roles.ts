import * as assert from 'uvu/assert';
import type { RegisterTest } from '../conformance/suite-harness.ts';
import { countIn, weakDurability } from './pipelined-commits.ts';
import type { TestServer } from './server-stores.ts';
import { emptyDatabase, withStore } from './with-store.ts';

/** Registers the test of a database with the default privileges of Supabase. */
export function registerPublicRoles(test: RegisterTest, server: () => Promise<TestServer>): void {
  test('the roles of a public data API get no table of a store, and other roles keep theirs', async () => {
    const { rig, database, url } = await emptyDatabase(server);
    await rig.ask(
      database,
      `create role anon; create role authenticated; create role auditor;
        alter default privileges grant all on tables to anon, authenticated, auditor`,
    );
    const tablesOf = (role: string) =>
      countIn(
        rig,
        database,
        `select count(*) from pg_class where relnamespace = 'public'::regnamespace
          and relkind = 'r' and has_table_privilege('${role}', oid, 'select')`,
      );

    await withStore(url, async () => {}, weakDurability);

    assert.equal([await tablesOf('anon'), await tablesOf('authenticated')], [0, 0]);
    assert.ok((await tablesOf('auditor')) > 0);
  });
}
