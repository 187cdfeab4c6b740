import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import {
  type ErrorInjector,
  type ErrorResponse,
  injectedText,
  mysqlError,
  postgresError,
  withInjectedErrors,
} from '../../broker/test/rig/with-injected-errors.ts';
import { sampleRows, unlimited } from '../conformance/sample-rows.ts';
import type { RegisterTest } from '../conformance/suite-harness.ts';
import type { StorageAdapter } from '../storage-adapter.ts';
import { appendToTwo, countIn, failureOf, weakDurability } from './pipelined-commits.ts';
import type { TestServer } from './server-stores.ts';
import { emptyDatabase, withStore } from './with-store.ts';

/** The parts of these tests that differ between servers. */
interface Protocol {
  readonly unlisted: ErrorResponse;
  readonly denied: ErrorResponse;
  /** A statement without effect, as long as the word `commit`. */
  readonly noCommit: string;
  /** A part of the query with which a store looks for the server's disk. */
  readonly diskQuery: string;
}

export const protocols = {
  mysql: {
    unlisted: mysqlError(1999),
    denied: mysqlError(1142),
    noCommit: 'do 1  ',
    diskQuery: '@@global.datadir',
  },
  postgres: {
    unlisted: postgresError('XX000'),
    denied: postgresError('42501'),
    noCommit: 'select',
    diskQuery: 'data_directory',
  },
} satisfies Record<string, Protocol>;

const beginOfWrite = 'read write';
const beginOfRead = 'read only';

interface Scene {
  readonly adapter: StorageAdapter;
  readonly injector: ErrorInjector;
  readonly rig: TestServer;
  readonly database: string;
}

/** Runs `body` with a store of one entry. Afterwards it must have `count` entries, each once. */
async function withInjector(
  server: () => Promise<TestServer>,
  count: number,
  body: (scene: Scene) => Promise<void>,
): Promise<void> {
  const { rig, database, url } = await emptyDatabase(server);
  await withInjectedErrors(rig.port, (injector) => {
    const use = async (adapter: StorageAdapter) => {
      await appendToTwo(adapter, 0);
      await body({ adapter, injector, rig, database });
      assert.equal(injector.planned, []);
    };
    return withStore(rig.url(database, injector.host), use, weakDurability);
  });

  const stored = await withStore(
    url,
    (adapter) => adapter.read(2, 0, 99, unlimited),
    weakDurability,
  );
  assert.equal(stored, sampleRows({ partition: 2, from: 0, count }));
}

/** Registers the tests of error codes that the table of `server-errors.ts` lacks. */
export function registerUnlistedErrors(
  test: RegisterTest,
  server: () => Promise<TestServer>,
  { unlisted, denied, noCommit, diskQuery }: Protocol,
): void {
  type Forward = (bytes: Buffer) => void;
  const moments = {
    'before a transaction': async () => {},
    'in place of a commit': async (request: Buffer, forward: Forward) => {
      request.write(noCommit, request.lastIndexOf('commit'));
      forward(request);
    },
    'during a commit': async (request: Buffer, forward: Forward) => forward(request),
    'after a commit': async (request: Buffer, forward: Forward, { rig, database }: Scene) => {
      forward(request);
      const countRows = () => countIn(rig, database, 'select count(*) from log_segments');
      await waitUntil('the commit is visible', async () => (await countRows()) === 4);
    },
  };

  for (const [moment, act] of Object.entries(moments)) {
    test(`a write that gets an unlisted error ${moment} is stored once`, () =>
      withInjector(server, 3, async (scene) => {
        const { adapter, injector } = scene;
        const before = (request: Buffer, forward: Forward) => act(request, forward, scene);
        injector.planned.push({ text: beginOfWrite, before, error: unlisted });
        // The retry fails too.
        injector.planned.push({ text: beginOfWrite, error: unlisted });

        await appendToTwo(adapter, 1);
        await appendToTwo(adapter, 2);
      }));
  }

  test('a read and a check that get an unlisted error are retried on a new connection', () =>
    withInjector(server, 2, async ({ adapter, injector }) => {
      // The next request of an idle store is its check.
      injector.planned.push({ text: '', error: unlisted });
      await waitUntil('the store checks its session', () => injector.planned.length === 0);
      await appendToTwo(adapter, 1);

      injector.planned.push({ text: beginOfRead, error: unlisted });
      assert.is((await adapter.read(2, 0, 9, unlimited)).length, 2);
      await adapter.stats();
    }));

  test('a write that lacks a privilege is not retried', () =>
    withInjector(server, 1, async ({ adapter, injector }) => {
      injector.planned.push({ text: beginOfWrite, error: denied });
      assert.match((await failureOf(appendToTwo(adapter, 1))).message, injectedText);
    }));

  test('a write behind one that has failed with an unknown outcome is not attempted', () =>
    withInjector(server, 1, async ({ adapter, injector }) => {
      injector.planned.push({ text: beginOfWrite, error: denied });
      const failures = [appendToTwo(adapter, 1), appendToTwo(adapter, 1)].map(failureOf);
      assert.match((await Promise.all(failures))[1]!.message, injectedText);
    }));

  test('a store goes on if a proxy refuses its question for the disk', async () => {
    const { rig, database } = await emptyDatabase(server);
    await withInjectedErrors(rig.port, (injector) => {
      const before = async (request: Buffer) =>
        request.write(diskQuery.replace(/..$/, "'("), request.indexOf(diskQuery));
      injector.planned.push({ text: diskQuery, before });

      const use = async (adapter: StorageAdapter) => {
        assert.equal(injector.planned, []);
        await appendToTwo(adapter, 0);
      };
      return withStore(rig.url(database, injector.host), use, weakDurability);
    });
  });
}

/** Registers the tests of failovers that only MySQL's protocol can show. */
export function registerMysqlFailovers(
  test: RegisterTest,
  server: () => Promise<TestServer>,
): void {
  test("a commit that takes effect after its retry has read the write's number is stored once", () =>
    withInjector(server, 3, async ({ adapter, injector, rig, database }) => {
      // Another session stands in for the member of a group on which the commit is stuck.
      let script = '';
      const hold = async (request: Buffer) => {
        script = request.toString('latin1', request.indexOf('start transaction'));
      };
      const land = () => rig.ask(database, `set sql_mode = 'ANSI_QUOTES'; ${script}`);
      injector.planned.push({ text: beginOfWrite, before: hold, error: mysqlError(3100) });
      injector.planned.push({ text: beginOfWrite, before: land });

      await appendToTwo(adapter, 1);
      await appendToTwo(adapter, 2);
    }));

  test('a start waits while a proxy says that its server is down', async () => {
    const { rig, database } = await emptyDatabase(server);
    await withInjectedErrors(rig.port, async (injector) => {
      injector.greetings.push(...[2003, 2013, 9001, 9501].map((errno) => mysqlError(errno, 0)));

      const url = rig.url(database, injector.host);
      await withStore(url, (adapter) => appendToTwo(adapter, 0), {
        ...weakDurability,
        waitsAtStart: true,
      });
      assert.equal(injector.greetings, []);
    });
  });
}
