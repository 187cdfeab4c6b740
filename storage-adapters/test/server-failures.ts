import * as assert from 'uvu/assert';
import { withProxy } from '../../broker/test/rig/network/with-proxy.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { catalogPartition } from '../../proto/log/partition-hash.ts';
import { plainRows, sampleBatch, sampleRows, unlimited } from '../conformance/sample-rows.ts';
import { assertCode, type RegisterTest } from '../conformance/suite-harness.ts';
import { openStorage } from '../open-storage.ts';
import type { StorageAdapter } from '../storage-adapter.ts';
import { registerContention } from './server-contention.ts';
import { registerLosses } from './server-lost-writes.ts';
import type { TestServer } from './server-stores.ts';
import { registerTls, type TlsTraits } from './server-tls.ts';
import { registerUnresponsive } from './unresponsive-server.ts';
import { emptyDatabase, openErrorOf, withStore } from './with-store.ts';

/** The parts of the failure tests that differ between servers. */
export interface ServerTraits {
  /** Server arguments that weaken durability, and the refusal that they must cause. */
  readonly weak: { readonly args: readonly string[]; readonly says: string };
  /** Changes of a running server under which a store must wait, and the reason that it gives. */
  readonly blockers: readonly {
    readonly name: string;
    set(isOn: boolean, database: string): Promise<unknown>;
    readonly says: string;
  }[];
  /** Turns a URL into that of an administrator, whom a read-only server may let write. */
  asAdministrator(url: string): string;
  readonly readOnly: readonly string[];
  /** Options for `create database` that select an encoding other than UTF-8. */
  readonly otherCharset: string;
  /** Server arguments for unusual defaults of sessions. A store must work with each set. */
  readonly oddDefaults: readonly (readonly string[])[];
  readonly tls: TlsTraits;
}

/** Appends entries while `mishap` runs, then checks that each is stored once and in order. */
async function appendThrough(
  adapter: StorageAdapter,
  partition: number,
  mishap: () => Promise<void>,
): Promise<void> {
  let end = 0;
  let isOver = false;
  const happened = mishap().finally(() => {
    isOver = true;
  });
  happened.catch(() => {}); // Awaited below.
  for (let left = 5; left > 0; left -= isOver ? 1 : 0) {
    await adapter.append([sampleBatch({ partition, from: end })]);
    end += 1;
  }
  await happened;
  const rows = await adapter.read(partition, 0, 1e9, unlimited);
  assert.is(rows.length, end);
  assert.equal(rows.at(-1), sampleRows({ partition, from: end - 1 })[0]);
}

/** Registers the tests for failures of a database server and of the connection to it. */
export function registerServerFailures(
  test: RegisterTest,
  server: () => Promise<TestServer>,
  traits: ServerTraits,
) {
  registerLostConnections(test, server);
  registerUnresponsive(test, server);
  registerContention(test, server);
  registerChangedSettings(test, server, traits);
  registerOtherNodes(test, server);
  registerLosses(test, server);
  registerRefusals(test, server, traits);
  registerOddDefaults(test, server, traits);
  registerTls(test, server, traits.tls);
}

function registerLostConnections(test: RegisterTest, server: () => Promise<TestServer>): void {
  test('a store whose sessions are killed goes on, without loss or duplicates', async () => {
    const { url, database, rig } = await emptyDatabase(server);
    await withStore(url, async (adapter) => {
      await appendThrough(adapter, 1, async () => {
        for (let i = 0; i < 5; i++) {
          await rig.endSessions(database);
        }
      });
    });
  });

  test('a server that crashes and comes back is waited for', async () => {
    const { url, rig } = await emptyDatabase(server);
    await withStore(url, async (adapter) => {
      await appendThrough(adapter, 1, async () => {
        await rig.process.stop('SIGKILL');
        await rig.process.start();
      });
      assert.is((await adapter.readState(1))?.floor, 0);
    });
  });

  test('a server that turns read-only for a while is waited for, and the outage is reported once', async () => {
    const { url, rig } = await emptyDatabase(server);
    const reported: string[] = [];
    await withStore(
      url,
      async (adapter) => {
        await appendThrough(adapter, 1, async () => {
          await rig.setReadOnly(true);
          await waitUntil('the outage is reported', () => reported.length > 0).finally(() =>
            rig.setReadOnly(false),
          );
        });
      },
      { onOutage: (reason) => reported.push(reason) },
    );
    assert.is(reported.length, 1, reported.join('; '));
    assert.match(reported[0]!, /read-only/);
  });

  test('a connection that breaks at any response, that of a commit too, leaves each write done once', async () => {
    const { rig, database } = await emptyDatabase(server);
    await withProxy(`http://127.0.0.1:${rig.port}`, async (proxy) => {
      await withStore(rig.url(database, new URL(proxy.address).host), async (adapter) => {
        let end = 0;
        const append = async () => {
          await adapter.append([sampleBatch({ partition: 1, from: end, count: 3 })]);
          end += 3;
        };
        await append();
        for (let responses = 1; responses <= 6; responses++) {
          const before = proxy.connections;
          proxy.cutAfter(responses);
          while (proxy.connections === before) {
            await append();
          }
        }
        assert.is((await adapter.read(1, 0, 1e9, unlimited)).length, end);
      });
    });
  });
}

function registerChangedSettings(
  test: RegisterTest,
  server: () => Promise<TestServer>,
  traits: ServerTraits,
): void {
  for (const { name, set, says } of traits.blockers) {
    test(`after a change of ${name}, an open store says "${says}" and waits`, async () => {
      const { url, database } = await emptyDatabase(server);
      await withStore(traits.asAdministrator(url), async (adapter) => {
        await set(true, database);
        // The catalog's writes are prepared on all servers.
        await appendThrough(adapter, catalogPartition, async () => {
          const saysIt = () => adapter.outage?.includes(says);
          await waitUntil('the store waits', saysIt).finally(() => set(false, database));
        });
      });
    });
  }
}

function registerOtherNodes(test: RegisterTest, server: () => Promise<TestServer>): void {
  test('a second node on the same database is refused in one sentence, and the first goes on', async () => {
    const { url } = await emptyDatabase(server);
    await withStore(url, async (adapter) => {
      assert.match(await openErrorOf(url), 'is in use by another node; stop that node first');
      await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
    });
  });

  test('of two nodes that start on an empty database at once one makes the store, the other is refused', async () => {
    const { url } = await emptyDatabase(server);
    const adapters = [openStorage(url), openStorage(url)];
    try {
      const starts = await Promise.all(
        adapters.map((adapter) => adapter.open().then(() => 'opened', String)),
      );
      assert.match(
        starts.find((start) => start !== 'opened') ?? 'both opened',
        'is in use by another node',
      );
      await adapters[starts.indexOf('opened')]?.append([sampleBatch({ partition: 1, from: 0 })]);
    } finally {
      for (const adapter of adapters) {
        await adapter.close();
      }
    }
  });

  test('a store that a newer program has migrated is refused, and stays as it is', async () => {
    const { url, database, rig } = await emptyDatabase(server);
    await withStore(url, async () => {});
    const newer =
      "insert into knex_migrations (name, batch, migration_time) values ('9999-newer', 9, now())";
    await rig.ask(database, newer);
    assert.match(
      await openErrorOf(url),
      'written by a newer version of Chasqui (it has the migration "9999-newer")',
    );
    await rig.ask(database, "delete from knex_migrations where name = '9999-newer'");
    await withStore(url, async (adapter) =>
      adapter.append([sampleBatch({ partition: 1, from: 0 })]),
    );
  });

  test('a node that lost the lock to another one can no longer write', async () => {
    const { url, database, rig } = await emptyDatabase(server);
    await withStore(url, async (adapter) => {
      await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
      await rig.ask(database, 'update node set boot_sequence = boot_sequence + 1');
      await assertCode(adapter.append([sampleBatch({ partition: 1, from: 1 })]), 'unavailable');
      await assertCode(adapter.read(1, 0, 9, unlimited), 'unavailable');
    });
    await withStore(url, async (adapter) =>
      assert.is((await adapter.read(1, 0, 9, unlimited)).length, 1),
    );
  });
}

function registerRefusals(
  test: RegisterTest,
  server: () => Promise<TestServer>,
  traits: ServerTraits,
): void {
  test('a user who cannot use the database is told why, and nothing is created', async () => {
    const { url, database, rig } = await emptyDatabase(server);
    assert.match(
      await openErrorOf(url.replace('of%20a%20test', 'wrong')),
      'the URL of the store has the password',
    );
    assert.match(
      await openErrorOf(rig.url('store_of_nobody')),
      /store_of_nobody.*; create it first/,
    );
    assert.match(
      await openErrorOf(rig.url(database, '127.0.0.1:1')),
      'cannot be reached: connect ECONNREFUSED 127.0.0.1:1',
    );
    await rig.ask(database, 'create table recipes (name integer)');
    assert.match(await openErrorOf(url), 'is a database of another program');
    await rig.ask(database, 'create table knex_migrations (name text)');
    assert.match(await openErrorOf(url), 'is a database of another program');
    await rig.ask(database, "insert into knex_migrations values ('20240101_recipes.js')");
    assert.match(await openErrorOf(url), 'is a database of another program');
  });

  test('settings that may lose what was confirmed are refused by name, unless they are accepted, which shows', async () => {
    const { url, rig } = await emptyDatabase(server);
    const { args, says } = traits.weak;
    await rig.process.restart(...args);
    try {
      assert.match(await openErrorOf(url), `may lose what it has confirmed: ${says}`);
      const accept = { acceptWeakDurability: true };
      await withStore(
        url,
        async (adapter) => assert.is((await adapter.stats()).durability.weak, says),
        accept,
      );
    } finally {
      await rig.process.restart();
    }
    await withStore(url, async (adapter) =>
      assert.is((await adapter.stats()).durability.weak, undefined),
    );
  });

  test('a server that takes no writes is refused', async () => {
    const { url, rig } = await emptyDatabase(server);
    await rig.process.restart(...traits.readOnly);
    try {
      assert.match(await openErrorOf(url), 'is read-only');
    } finally {
      await rig.process.restart();
    }
  });

  test('the character set of the database does not matter: bytes are bytes', async () => {
    const { url } = await emptyDatabase(server, traits.otherCharset);
    await withStore(url, async (adapter) => {
      const batch = sampleBatch({ partition: 1, from: 0, size: 256 });
      const entries = [Uint8Array.from({ length: 256 }, (_, i) => i)];
      const { crc32 } = await import('node:zlib');
      await adapter.append([{ ...batch, entries, crcs: [crc32(entries[0]!)] }]);
      assert.equal((await adapter.read(1, 0, 9, unlimited))[0]?.bytes, entries[0]);
    });
  });
}

function registerOddDefaults(
  test: RegisterTest,
  server: () => Promise<TestServer>,
  traits: ServerTraits,
): void {
  test("a store is made, written and read back whatever defaults the server's sessions have", async () => {
    for (const args of traits.oddDefaults) {
      const { url, rig } = await emptyDatabase(server);
      const rows = { partition: 1, from: 0, count: 40, size: 2_000 };
      await rig.process.restart(...args);
      try {
        await withStore(url, (adapter) => adapter.append([sampleBatch(rows)]));
        await withStore(url, async (adapter) => {
          assert.equal(
            plainRows(await adapter.read(1, 0, 99, unlimited)),
            sampleRows(rows),
            args.join(' '),
          );
        });
      } finally {
        await rig.process.restart();
      }
    }
  });
}
