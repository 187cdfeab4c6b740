import { readFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import {
  hastyMysql,
  MysqlRig,
  mariadbPackages,
  mysqlPackages,
  withMariadb,
  withMysql,
} from '../../broker/test/rig/databases/with-mysql.ts';
import {
  hastyPostgres,
  type PostgresRig,
  postgresPackages,
  withPostgres,
} from '../../broker/test/rig/databases/with-postgres.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { slowly, waitUntil } from '../../broker/test/rig/wait-until.ts';
import { example, type FailureRig, withFailureRig } from '../test/failure-rig.ts';

type Server = PostgresRig | MysqlRig;
type Kind = 'queue' | 'topic';

interface Product {
  readonly name: string;
  readonly packages: readonly string[];
  readonly withServer: (body: (server: Server) => Promise<void>) => Promise<void>;
  readonly schema: string;
  /** The column `key`, as a statement must write it. */
  readonly key: string;
  /** The statements that block a delete, but no select, until their session ends. */
  readonly lock: string;
}

const ofMysql = {
  schema: readFileSync('examples/outbox/outbox-mysql.sql', 'utf8'),
  key: '`key`',
  lock: 'BEGIN; SELECT * FROM outbox FOR UPDATE',
};
const postgres: Product = {
  name: 'PostgreSQL',
  packages: postgresPackages,
  withServer: (body) => withPostgres(body, hastyPostgres),
  schema: readFileSync('examples/outbox/outbox.sql', 'utf8'),
  key: 'key',
  lock: 'BEGIN; LOCK TABLE outbox IN SHARE MODE',
};
const products: readonly Product[] = [
  postgres,
  {
    ...ofMysql,
    name: 'MariaDB',
    packages: mariadbPackages,
    withServer: (body) => withMariadb(body, hastyMysql),
  },
  {
    ...ofMysql,
    name: 'MySQL',
    packages: mysqlPackages,
    withServer: (body) => withMysql(body, hastyMysql),
  },
];

/** The table of 0.9.0, which has only queues. */
const releasedSchema = `CREATE TABLE outbox (
  position bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  id uuid NOT NULL DEFAULT gen_random_uuid(),
  queue text NOT NULL, payload json NOT NULL, key text, headers json, refused text)`;

const urlOf = (server: Server, database: string) =>
  server instanceof MysqlRig
    ? server.socketUrl(database).replace('?socket=', '?socketPath=')
    : server.url(database);

const numbers = (count: number) => Array.from({ length: count }, (_, n) => n + 1);

/** Creates the table, and a queue and a topic `orders`, to which the relay may only publish. */
async function createOutbox(rig: FailureRig, server: Server, schema: string) {
  const database = await server.createDatabase();
  const ask = (sql: string) => server.ask(database, sql) as Promise<{ refused?: string }[]>;
  await ask(schema);
  await rig.admin.queues.create({ name: 'orders', dedupWindowMs: 86_400_000 });
  await rig.admin.topics.create({ name: 'orders', dedupWindowMs: 86_400_000, partitions: 2 });
  await rig.allow('orders', 'publish');
  const countRows = async (condition = 'true') =>
    (await ask(`SELECT 1 FROM outbox WHERE ${condition}`)).length;

  return {
    rig,
    server,
    database,
    ask,
    countRows,
    startRelay: (kind: Kind, env = {}) =>
      rig.start(example('outbox', 'orders', ...(kind === 'topic' ? ['--topic'] : [])), {
        DATABASE_URL: urlOf(server, database),
        ...env,
      }),
    insert: (kind: Kind, count: number) =>
      ask(`INSERT INTO outbox (${kind}, payload)
        VALUES ${numbers(count).map((n) => `('orders', '${n}')`)}`),
    accepted: async () => [
      (await rig.admin.queues.info('orders')).counts.accepted,
      (await rig.admin.topics.info('orders')).accepted,
    ],
    untilRelayed: (left = 0) =>
      waitUntil('no row waits', async () => (await countRows('refused IS NULL')) === left),
  };
}

type Outbox = Awaited<ReturnType<typeof createOutbox>>;

const withOutbox = ({ withServer, schema }: Product, body: (outbox: Outbox) => Promise<void>) =>
  withServer((server) =>
    withFailureRig(async (rig) => body(await createOutbox(rig, server, schema))),
  );

async function expectEachRowOnce(outbox: Outbox, { key }: Product): Promise<void> {
  const { rig, ask, insert, startRelay, untilRelayed, accepted } = outbox;
  await rig.admin.queues.update('orders', { maxBytes: 100_000 });
  const exact = '{"n": 12345678901234567890.10, "s": "ñ🙂"}';
  await ask(`INSERT INTO outbox (queue, payload, ${key}, headers) VALUES
    ('orders', '${exact}', 'ana', '{"traceparent": "t"}'),
    ('orders', '"${'x'.repeat(200_000)}"', NULL, NULL),
    ('orders', '"${'x'.repeat(5_000_000)}"', NULL, NULL),
    ('orders', '1', '${'k'.repeat(300)}', NULL),
    ('orders', '1', NULL, '{"n": 1}'),
    ('orders', '${'['.repeat(1_500)}${']'.repeat(1_500)}', NULL, NULL),
    ('Orders', '1', NULL, NULL)`);
  await insert('queue', 250);
  const paths = ['eu/created', 'eu/#', 'us/paid', 'eu/refunded'];
  await ask(`INSERT INTO outbox (topic, path, payload, ${key})
    VALUES ${paths.map((path) => `('orders', '${path}', '1', 'ana')`)}`);

  const relays = [startRelay('queue'), startRelay('topic')];
  await untilRelayed(1);
  for (const relay of relays) {
    relay.interrupt('SIGTERM');
    assert.is(await relay.end(), 0);
  }

  assert.equal(await accepted(), [251, 3]);
  const left = await ask('SELECT refused FROM outbox ORDER BY position');
  assert.equal(
    left.map(({ refused }) => refused?.split(':')[0]),
    [
      ...Array(2).fill('payload_too_large'),
      ...Array(3).fill('invalid_request'),
      undefined,
      'invalid_address',
    ],
  );
  const [first, ...others] = await rig.admin.queue('orders').receiveBatch({ max: 251 });
  assert.equal([first!.text(), first!.key, first!.headers], [exact, 'ana', { traceparent: 't' }]);
  assert.equal(
    others.map((message) => message.json()),
    numbers(250),
  );
  const published = await Array.fromAsync(rig.admin.topic('orders').read());
  assert.equal(
    published.map(({ address }) => address),
    ['orders/eu/created', 'orders/us/paid', 'orders/eu/refunded'],
  );
}

/** Kills a relay after the broker has stored its rows, and before it has deleted them. */
async function crashBeforeDelete(outbox: Outbox, { lock }: Product, kind: Kind): Promise<void> {
  const { server, database, startRelay } = outbox;
  const locker = await server.openSession(database);
  await locker.ask(lock);
  const crashing = startRelay(kind);
  const isWaiting = () => server.waitingTransaction(database);
  // MySQL refreshes its list of transactions only if nobody has read it for 100 ms.
  await waitUntil('the delete waits', isWaiting, { everyMs: 200 });
  crashing.stop();
  await crashing.end();
  const hasEnded = () => server.cancelWaiting(database).then(isWaiting, () => true);
  await waitUntil('the delete has ended', async () => !(await hasEnded()), { everyMs: 200 });
  await locker.end();
}

/** Restarts the node six minutes later, and waits until a default dedup window has ended. */
async function passSixMinutes(rig: FailureRig): Promise<void> {
  await rig.admin.topics.create({ name: 'usual' });
  const publish = () => rig.admin.topic('usual').publish('', { payload: 1, dedupId: 'one' });
  await publish();
  await rig.restartLater(6 * 60);
  await waitUntil('the id is forgotten', async () => !(await publish()).duplicate, slowly);
}

for (const product of products) {
  const test = testUnless(missingPackage('libfaketime', ...product.packages));

  test(`${product.name}: the relay sends each good row once, and sets each bad one aside with its reason`, () =>
    withOutbox(product, (outbox) => expectEachRowOnce(outbox, product)));

  test(`${product.name}: a crash between send and delete makes no duplicate, even after six minutes`, () =>
    withOutbox(product, async (outbox) => {
      const { rig, insert, startRelay, untilRelayed, accepted, countRows } = outbox;
      for (const kind of ['queue', 'topic'] as const) {
        await insert(kind, 20);
        await crashBeforeDelete(outbox, product, kind);
      }
      assert.equal([await accepted(), await countRows()], [[20, 20], 40]);

      await passSixMinutes(rig);
      startRelay('queue');
      startRelay('topic');
      await untilRelayed();
      assert.equal(await accepted(), [20, 20]);
    }));

  test(`${product.name}: the relay passes an open transaction, and outlives its database`, () =>
    withOutbox(product, async (outbox) => {
      const { server, database, insert, startRelay, untilRelayed, accepted } = outbox;
      const open = await server.openSession(database);
      await open.ask(`BEGIN; INSERT INTO outbox (topic, payload) VALUES ('orders', '0')`);
      await insert('topic', 20);
      const relay = startRelay('topic');
      await untilRelayed();
      await open.ask('COMMIT');
      await open.end();
      await untilRelayed();
      assert.equal(await accepted(), [0, 21]);

      await server.process.stop();
      await relay.says(/the database has failed/);
      await server.process.start();
      await insert('topic', 1);
      await untilRelayed();
      assert.equal(await accepted(), [0, 22]);
    }));

  if (product === postgres) {
    test("with the table of 0.9.0, a full queue, a node's crash and a wrong token set no row aside", () =>
      withOutbox({ ...postgres, schema: releasedSchema }, expectRowsToWait));
  }
  test.run();
}

async function expectRowsToWait(outbox: Outbox): Promise<void> {
  const { rig, insert, startRelay, untilRelayed, accepted, countRows } = outbox;
  await rig.admin.queues.update('orders', { maxLength: 5 });
  await insert('queue', 20);
  const refused = startRelay('queue', { CHASQUI_TOKEN: 'wrong' });
  assert.is(await refused.end(), 1);
  assert.match(refused.output, /^invalid_token: .*\n$/);

  const relay = startRelay('queue');
  await relay.says(/15 rows wait: queue_full/);
  assert.is(await countRows(), 15);

  await rig.restart('SIGKILL', () => relay.says(/rows wait: (?!queue_full)/));
  await rig.admin.queues.update('orders', { maxLength: 100 });
  await untilRelayed();
  assert.equal([await accepted(), await countRows()], [[20, 0], 0]);
}
