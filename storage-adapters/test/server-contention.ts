import * as assert from 'uvu/assert';
import { withProxy } from '../../broker/test/rig/network/with-proxy.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { sampleBatch, unlimited } from '../conformance/sample-rows.ts';
import type { RegisterTest } from '../conformance/suite-harness.ts';
import type { TestServer } from './server-stores.ts';
import { emptyDatabase, withStore } from './with-store.ts';

/**
 * Poll slowly: MySQL and MariaDB refresh their transaction list only after 100 ms without a query.
 */
const seldom = { everyMs: 200 };

/**
 * Registers tests in which another client blocks the store. The store must finish its work
 * afterwards.
 */
export function registerContention(test: RegisterTest, server: () => Promise<TestServer>): void {
  test('a lock that somebody holds for longer than a statement waits only delays a write', () =>
    besideAnother(server, async ({ other, adapter, waiting }) => {
      await other.ask('begin');
      await other.ask('select * from node for update');
      const append = adapter.append([sampleBatch({ partition: 1, from: 1 })]);
      const first = await waitUntil('the write waits', waiting, seldom);
      const isAnother = async () => ![undefined, first].includes((await waiting()) as string);
      await waitUntil('it is tried again', isAnother, { ...seldom });
      await other.ask('rollback');
      await append;
    }));

  test('a write that loses a deadlock is retried, and none of its later statements is committed meanwhile', () =>
    besideAnother(server, async ({ other, adapter, waiting }) => {
      await other.ask('begin');
      // Many rows: MariaDB ends the transaction that has changed fewer.
      const rows = Array.from({ length: 200 }, (_, i) => `(1, ${i + 1}, ${i + 1}, 1, '', '')`).join(
        ', ',
      );
      const columns = 'partition_id, first_offset, last_offset, leader_epoch, heads, bodies';
      await other.ask(`insert into log_segments (${columns}) values ${rows}`);
      // The new partition adds statements after the one that fails.
      const append = adapter.append([
        sampleBatch({ partition: 1, from: 1 }),
        sampleBatch({ partition: 2, from: 0 }),
      ]);
      await waitUntil('the write waits', waiting, seldom);
      await other.ask('select * from node for update');
      await other.ask('rollback');
      await append;
    }));

  test('a statement that an administrator cancels is run again', () =>
    besideAnother(server, async ({ other, adapter, waiting, cancelWaiting }) => {
      await other.ask('begin');
      await other.ask('select * from node for update');
      const append = adapter.append([sampleBatch({ partition: 1, from: 1 })]);
      const first = await waitUntil('the write waits', waiting, seldom);
      await cancelWaiting();
      const isAnother = async () => ![undefined, first].includes((await waiting()) as string);
      await waitUntil('it is tried again', isAnother, seldom);
      await other.ask('rollback');
      await append;
    }));

  test('a store reads and writes with one session while the server refuses more', async () => {
    const { rig, database } = await emptyDatabase(server);
    await withProxy(`http://127.0.0.1:${rig.port}`, async (proxy) => {
      await withStore(rig.url(database, new URL(proxy.address).host), async (adapter) => {
        await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
        const others = await takeAllConnections(rig, database);
        const before = proxy.connections;

        let end = 1;
        while (proxy.connections < before + 4) {
          const reads = Array.from({ length: 6 }, () => adapter.read(1, end - 1, end, unlimited));
          await adapter.append([sampleBatch({ partition: 1, from: end++ })]);
          assert.is((await Promise.all(reads)).flat().length, 6);
          assert.is(adapter.outage, undefined);
        }

        for (const other of others) {
          await other.end();
        }
      });
    });
  });
}

type Session = Awaited<ReturnType<TestServer['openSession']>>;

interface Contended {
  readonly other: Session;
  readonly adapter: Parameters<Parameters<typeof withStore>[1]>[0];
  readonly waiting: () => Promise<unknown>;
  readonly cancelWaiting: () => Promise<void>;
}

/**
 * Runs `body` with a second session and a store of one entry. Afterwards the store must have
 * exactly two.
 */
async function besideAnother(
  server: () => Promise<TestServer>,
  body: (contended: Contended) => Promise<void>,
): Promise<void> {
  const { url, database, rig } = await emptyDatabase(server);
  await withStore(url, async (adapter) => {
    await adapter.append([sampleBatch({ partition: 1, from: 0 })]);
    const other = await rig.openSession(database);
    try {
      const waiting = () => rig.waitingTransaction(database);
      await body({ other, adapter, waiting, cancelWaiting: () => rig.cancelWaiting(database) });
    } finally {
      await other.end();
    }
    assert.is((await adapter.read(1, 0, 1e9, unlimited)).length, 2);
  });
}

async function takeAllConnections(rig: TestServer, database: string): Promise<Session[]> {
  const sessions: Session[] = [];
  for (;;) {
    try {
      sessions.push(await rig.openSession(database));
    } catch (error) {
      assert.match((error as Error).message, /too many (clients|connections)/i);
      return sessions;
    }
  }
}
