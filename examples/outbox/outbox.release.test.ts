import { readFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import {
  hastyPostgres,
  type PostgresRig,
  postgresPackages,
  withPostgres,
} from '../../broker/test/rig/databases/with-postgres.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { example, type FailureRig, withFailureRig } from '../test/failure-rig.ts';

const test = testUnless(missingPackage(...postgresPackages));
const database = 'shop';

/** Creates the table, and the queue `orders`, to which the relay may only publish. */
async function createOutbox(rig: FailureRig, server: PostgresRig) {
  await server.ask('postgres', `CREATE DATABASE ${database}`);
  await server.ask(database, readFileSync('examples/outbox/outbox.sql', 'utf8'));
  await rig.admin.queues.create({ name: 'orders' });
  await rig.allow('orders', 'publish');
  const ask = (sql: string) => server.ask(database, sql);
  const countRows = async (condition: string) =>
    (await ask(`SELECT 1 FROM outbox WHERE queue = 'orders' AND ${condition}`)).length;

  return {
    day: rig,
    server,
    ask,
    countRows,
    startRelay: (env = {}) =>
      rig.start(example('outbox', 'orders'), { DATABASE_URL: server.url(database), ...env }),
    insert: (count: number) =>
      ask(`INSERT INTO outbox (queue, payload)
        SELECT 'orders', to_json(n) FROM generate_series(1, ${count}) n`),
    accepted: async () => (await rig.admin.queues.info('orders')).counts.accepted,
    untilRelayed: () =>
      waitUntil('no row waits', async () => (await countRows('refused IS NULL')) === 0),
  };
}

const withOutbox = (body: (outbox: Awaited<ReturnType<typeof createOutbox>>) => Promise<void>) =>
  withPostgres(
    (server) => withFailureRig(async (rig) => body(await createOutbox(rig, server))),
    hastyPostgres,
  );

test('the relay sends each good row once, and sets each bad one aside with its reason', () =>
  withOutbox(async ({ day: rig, ask, insert, startRelay, untilRelayed, accepted }) => {
    await rig.admin.queues.update('orders', { maxBytes: 100_000 });
    await ask(`INSERT INTO outbox (queue, payload, key, headers) VALUES
      ('orders', '{"n": 12345678901234567890}', 'ana', '{"traceparent": "t"}'),
      ('orders', to_json(repeat('x', 200000)), NULL, NULL),
      ('orders', to_json(repeat('x', 5000000)), NULL, NULL),
      ('orders', '1', repeat('k', 300), NULL),
      ('orders', '1', NULL, '{"n": 1}'),
      ('orders', (repeat('[', 1500) || repeat(']', 1500))::json, NULL, NULL),
      ('other', '1', NULL, NULL)`);
    await insert(250);

    const relay = startRelay();
    await untilRelayed();
    relay.interrupt('SIGTERM');
    assert.is(await relay.end(), 0);

    assert.is(await accepted(), 251);
    const left = await ask(`SELECT split_part(refused, ':', 1) code FROM outbox ORDER BY position`);
    assert.equal(
      left.map(({ code }) => code),
      ['payload_too_large', 'payload_too_large', ...Array(3).fill('invalid_request'), null],
    );
    const [first, ...others] = await rig.admin.queue('orders').receiveBatch({ max: 251 });
    assert.equal(
      [first!.text(), first!.key, first!.headers],
      ['{"n": 12345678901234567890}', 'ana', { traceparent: 't' }],
    );
    assert.equal(
      others.map((message) => message.json()),
      Array.from({ length: 250 }, (_, n) => n + 1),
    );
  }));

test('a full queue, a crash of the node and a wrong token set no row aside', () =>
  withOutbox(async ({ day: rig, insert, startRelay, untilRelayed, accepted, countRows }) => {
    await rig.admin.queues.update('orders', { maxLength: 5 });
    await insert(20);
    const refused = startRelay({ CHASQUI_TOKEN: 'wrong' });
    assert.is(await refused.end(), 1);
    assert.match(refused.output, /^invalid_token: .*\n$/);

    const relay = startRelay();
    await relay.says(/15 rows wait: queue_full/);
    assert.is(await countRows('true'), 15);

    await rig.restart('SIGKILL', () => relay.says(/rows wait: (?!queue_full)/));
    await rig.admin.queues.update('orders', { maxLength: 100 });
    await untilRelayed();
    assert.equal([await accepted(), await countRows('true')], [20, 0]);
  }));

test('a crash between send and delete makes no duplicate, and the relay outlives its database', () =>
  withOutbox(
    async ({ day: rig, server, insert, startRelay, untilRelayed, accepted, countRows }) => {
      await insert(20);
      const locker = await server.openSession(database);
      await locker.ask('BEGIN; LOCK TABLE outbox IN SHARE MODE');
      const crashing = startRelay();
      await waitUntil('the delete waits', () => server.waitingTransaction(database));
      crashing.stop();
      await crashing.end();
      await server.cancelWaiting(database);
      await waitUntil(
        'the delete has ended',
        async () => !(await server.waitingTransaction(database)),
      );
      await locker.end();
      assert.equal([await accepted(), await countRows('true')], [20, 20]);

      await rig.restart('SIGKILL');
      const relay = startRelay();
      await untilRelayed();
      assert.is(await accepted(), 20);

      await server.process.stop();
      await relay.says(/the database has failed/);
      await server.process.start();
      await insert(1);
      await untilRelayed();
      assert.is(await accepted(), 21);
    },
  ));

test.run();
