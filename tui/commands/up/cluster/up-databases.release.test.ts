import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../../../../broker/test/rig/cluster/with-zookeeper.ts';
import {
  mariadbPackages,
  mysqlPackages,
  withMariadb,
  withMysql,
} from '../../../../broker/test/rig/databases/with-mysql.ts';
import {
  postgresPackages,
  withPostgres,
} from '../../../../broker/test/rig/databases/with-postgres.ts';
import { missingPackage, testUnless } from '../../../../broker/test/rig/test-unless.ts';
import { type Spawned, spawnChasqui } from '../../test/spawn-chasqui.ts';
import { type UpRig, withLocalCluster } from './test/with-local-cluster.ts';

const test = testUnless(
  missingPackage(...zookeeperPackages, ...mariadbPackages, ...mysqlPackages, ...postgresPackages),
);

const password = /of( |%20)a( |%20)test/;
const oddName = encodeURIComponent('Añ-o "1" `%?\'; x');

/** Runs an `up` that must fail before it starts anything, and returns its error output. */
async function refusal(rig: UpRig, ...options: string[]): Promise<string> {
  const up = rig.launch('--nodes', '3', ...options);
  await rig.rowOf(up).catch(() => {});
  assert.is(up.out(), '');
  assert.not.match(up.err(), 'ZooKeeper');
  assert.not.match(up.err(), password);
  return up.err();
}

async function printedSql(rig: UpRig, store: string): Promise<string[]> {
  const [sql, error] = (await refusal(rig, '--store', store)).split('\n\n');
  assert.match(error ?? sql!, 'Run this SQL');
  return sql!.split('\n');
}

async function down(rig: UpRig, up: Spawned): Promise<void> {
  assert.is(await spawnChasqui(['down', '--data', rig.data], { env: rig.env }).ended, 0);
  assert.is(await up.ended, 0, up.err());
}

function assertPasswordIsHidden(rig: UpRig, up: Spawned): void {
  const files = readdirSync(rig.directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.(log|jsonl?)$/.test(entry.name))
    .filter(({ parentPath }) => !parentPath.includes('zookeeper'))
    .map(({ parentPath, name }) => join(parentPath, name));
  const commandLines = [up.pid, ...rig.left()].map((pid) => `/proc/${pid}/cmdline`);

  for (const file of [...files, ...commandLines]) {
    assert.not.match(readFileSync(file, 'utf8'), password, file);
  }
  assert.not.match(up.out() + up.err(), password);
}

test('a cluster creates its databases, grows, and never starts on the wrong ones', () =>
  withMariadb((server) =>
    withLocalCluster(async (rig) => {
      const store = server.url('store');
      const first = await rig.up('--nodes', '3', '--store', store);
      await using sender = await rig.client(first.row.nodes[0]!.address);
      await sender.queues.create({ name: 'orders' });
      await sender.queue('orders').send({ payload: 'kept' });
      assertPasswordIsHidden(rig, first.up);

      const other = ['--store', server.url('store2')];
      assert.match(await refusal(rig, ...other), /already runs .*store_n1\. Stop it first/);
      await down(rig, first.up);

      assert.match(await refusal(rig), /--store mysql:\/\/USER:PASSWORD@\S+\/store, as before/);
      assert.match(await refusal(rig, ...other), /store_n1, not in \S+store2_n1/);
      assert.equal(await server.ask('mysql', "show databases like 'store2%'"), []);
      const elsewhere = ['--store', store, '--data', join(rig.directory, 'other')];
      assert.match(await refusal(rig, ...elsewhere), 'store_n1 belongs to another cluster');

      await server.ask('mysql', 'drop database store_n2');
      const grown = await rig.up('--nodes', '4', '--store', store);
      assert.match(grown.up.err(), 'store_n2 has lost its data');
      await using receiver = await rig.client(grown.row.nodes[3]!.address);
      const [message] = await receiver.queue('orders').receiveBatch({ waitMs: 20_000 });
      assert.is(message?.json(), 'kept');
      await down(rig, grown.up);

      for (const { name } of grown.row.nodes) {
        await server.ask('mysql', `drop database store_${name}`);
      }
      assert.match(await refusal(rig, '--store', store), 'databases of this cluster are empty');

      await server.process.stop();
      assert.match(await refusal(rig, '--store', store), 'cannot be reached');
    }),
  ));

for (const [name, withServer] of [
  ['MariaDB', withMariadb],
  ['MySQL', withMysql],
] as const) {
  test(`the printed SQL is all that ${name} needs, and the URL may be spelled otherwise later`, () =>
    withServer((server) =>
      withLocalCluster(async (rig) => {
        await server.ask('mysql', 'set global max_allowed_packet = 16777216');
        const store = server.url(oddName);
        await server.ask('mysql', (await printedSql(rig, store)).join('\n'));

        for (const url of [store, store.replace('mysql:', 'mariadb:')]) {
          await down(rig, (await rig.up('--nodes', '1', '--store', url)).up);
        }
      }),
    ));
}

test('PostgreSQL gets its databases from the printed SQL, or from a user who may create them', () =>
  withPostgres((server) =>
    withLocalCluster(async (rig) => {
      await server.ask('postgres', `create user "Ana" password 'of a test'`);
      const store = server.url(oddName).replace('//chasqui', '//Ana');
      for (const statement of await printedSql(rig, store)) {
        await server.ask('postgres', statement);
      }
      await down(rig, (await rig.up('--nodes', '3', '--store', store)).up);
      rmSync(rig.data, { recursive: true });

      assert.match(await refusal(rig, '--store', server.url('x'.repeat(61))), 'at most 63 bytes');
      assert.match(
        await refusal(rig, '--store', server.url('')),
        'lacks a user, a host or a database',
      );
      const { up } = await rig.up('--nodes', '1', '--store', server.url('fresh'));
      assert.match(up.err(), /created the database \S+fresh_n1/);
    }),
  ));

test('a cluster on SQLite refuses --store, and starts although its settings file names a store', () =>
  withMariadb((server) =>
    withLocalCluster(async (rig) => {
      await down(rig, (await rig.up('--nodes', '1')).up);
      assert.match(await refusal(rig, '--store', server.url('store')), 'Leave --store out.');

      writeFileSync(join(rig.directory, 'node.env'), `CHASQUI_NODE_STORE=${server.url('store')}\n`);
      const { up, row } = await rig.up('--nodes', '1');
      assert.match(up.err(), 'CHASQUI_NODE_STORE is not used');
      assert.is(row.nodes[0]!.store, undefined);
    }),
  ));

test.run();
