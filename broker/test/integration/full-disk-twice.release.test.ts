import { statfsSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { queuePaths, statsPaths } from '../../../proto/http/paths.ts';
import { limits } from '../../../proto/limits.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import {
  type MysqlRig,
  mariadbPackages,
  mysqlPackages,
  withMariadb,
  withMysql,
} from '../rig/databases/with-mysql.ts';
import { postgresPackages, withPostgres } from '../rig/databases/with-postgres.ts';
import { missingSmallDisk, withSmallDisk } from '../rig/disks/small-disk.ts';
import { QueueRestClient } from '../rig/http/queue-rest-client.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';

const test = testUnless(
  missingPackage(...mariadbPackages, ...mysqlPackages, ...postgresPackages) ??
    (await missingSmallDisk()),
);

const mebibyte = 1024 * 1024;
const payload = 'x'.repeat(2_000_000);

interface Store {
  readonly disk: string;
  readonly url: string;
  /** Deletes the server's binary log, and returns its size. Undefined if it has none. */
  readonly purgeBinaryLog?: () => Promise<number>;
}

/** A node whose queue `backlog` fills the disk, while the queue `orders` must keep its messages. */
class Scene {
  readonly #node: NodeProcess;
  readonly #store: Store;
  readonly #backlog: QueueRestClient;
  readonly #orders: QueueRestClient;
  /** The payloads of the confirmed orders, by id. */
  readonly #confirmed = new Map<string, string>();

  constructor(node: NodeProcess, store: Store) {
    this.#node = node;
    this.#store = store;
    this.#backlog = new QueueRestClient(node, 'backlog');
    this.#orders = new QueueRestClient(node, 'orders');
  }

  async createQueues(): Promise<void> {
    await this.#backlog.create(limits.leaseMsMax);
    await this.#orders.create(limits.leaseMsMax);
  }

  /** Sends until the node refuses, and checks that it has warned before. */
  async fill(): Promise<void> {
    let hasWarned = false;
    for (let sent = 0; ; sent++) {
      const { status, body } = await this.#backlog.send(payload);
      if (status !== 201) {
        assert.is(body.code, 'storage_full');
        break;
      }

      await this.#sendOrder(`order ${sent}`);
      hasWarned ||= sent % 20 === 0 && (await this.#diskCauses()).includes('disk_low');
    }

    assert.ok(hasWarned, 'a warning came first');
    await waitUntil('why names the disk', async () =>
      (await this.#diskCauses()).includes('disk_full'),
    );
  }

  async ackAndRestart(): Promise<void> {
    await this.#ackOne();
    await this.#node.kill('SIGKILL');
    await this.#node.restart();
    await this.#ackOne();
    this.#checkDisk();
  }

  /** Purges the backlog, and the binary log as long as the deletions fill it. */
  async freeSpace(): Promise<void> {
    assert.is((await this.#backlog.ask('POST', queuePaths.purge('backlog'), {})).status, 200);

    const isHealthy = async () => (await this.#diskCauses()).length === 0;
    await waitUntil(
      'the disk has free space',
      async () => {
        const purgedBytes = (await this.#store.purgeBinaryLog?.()) ?? 0;
        return purgedBytes < mebibyte && isHealthy();
      },
      { ...slowly, everyMs: 1_000 },
    );
    this.#checkDisk();

    await this.#node.kill('SIGTERM');
    await this.#node.restart();
    await waitUntil('the restart knows the free space too', isHealthy);
    await waitUntil('sends work again', () => this.#sendOrder('a later order'));
  }

  async checkOrders(): Promise<void> {
    const received = new Map<string, unknown>();
    await waitUntil('all orders are received', async () => {
      for (const message of await this.#orders.receive(100)) {
        received.set(message.id, (message as { payload?: unknown }).payload);
      }
      return received.size >= this.#confirmed.size;
    });
    assert.equal(Object.fromEntries(received), Object.fromEntries(this.#confirmed));
  }

  async #sendOrder(text: string): Promise<boolean> {
    const { status, body } = await this.#orders.send(text);
    if (status === 201) {
      this.#confirmed.set(body.results[0].id, text);
    }
    return status === 201;
  }

  async #ackOne(): Promise<void> {
    const { body } = await this.#backlog.settle(await this.#backlog.receive(1));
    assert.equal(body.results, [{ outcome: 'acked' }]);
  }

  /** The causes of `why` that concern the disk. */
  async #diskCauses(): Promise<string[]> {
    const headers = { authorization: `Bearer ${this.#node.adminToken}` };
    const response = await fetch(`${this.#node.address}${statsPaths.why}`, { headers });
    assert.is(response.status, 200);
    return (await response.text()).match(/\bdisk_\w+/g) ?? [];
  }

  /** Checks that the disk has space left for other programs. */
  #checkDisk(): void {
    const { bavail, bsize } = statfsSync(this.#store.disk);
    assert.ok(bavail * bsize > 32 * mebibyte, `${bavail * bsize} bytes are free`);
  }
}

function fillTwice(store: Store): Promise<void> {
  return withNodeProcess({ data: join(store.disk, 'node'), store: store.url }, async (node) => {
    const scene = new Scene(node, store);
    await scene.createQueues();

    for (let round = 0; round < 2; round++) {
      await scene.fill();
      await scene.ackAndRestart();
      await scene.freeSpace();
    }
    await scene.checkOrders();
  });
}

async function storeIn(server: MysqlRig, disk: string): Promise<Store> {
  return { disk, url: server.url(await server.createDatabase()) };
}

async function loggedStoreIn(server: MysqlRig, disk: string): Promise<Store> {
  const purgeBinaryLog = async () => {
    const files = (await server.ask('mysql', 'SHOW BINARY LOGS')) as { File_size: number }[];
    await server.ask('mysql', 'FLUSH BINARY LOGS');
    await server.ask('mysql', 'PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 SECOND');
    return sumOf(files, (file) => file.File_size);
  };
  return { ...(await storeIn(server, disk)), purgeBinaryLog };
}

// A healthy disk has more than 1 GB free. With a binary log, the log alone must free that much.
const sizes = { usual: '1500m', withLog: '2500m' };
const binaryLog = ['--log-bin=binlog', '--sync-binlog=1', '--binlog-format=ROW'];

test('a backlog fills the disk of SQLite twice, and a purge makes the node healthy each time', () =>
  withSmallDisk('1200m', (disk) => fillTwice({ disk, url: `sqlite:${join(disk, 'store.db')}` })));

test('the same holds for MariaDB, whose files do not shrink', () =>
  withSmallDisk(sizes.usual, (disk) =>
    withMariadb(async (server) => fillTwice(await storeIn(server, disk)), [], disk),
  ));

test('the same holds for MariaDB with a binary log, if that is purged too', () =>
  withSmallDisk(sizes.withLog, (disk) =>
    withMariadb(async (server) => fillTwice(await loggedStoreIn(server, disk)), binaryLog, disk),
  ));

test('the same holds for MySQL, which has a binary log by default', () =>
  withSmallDisk(sizes.withLog, (disk) =>
    withMysql(async (server) => fillTwice(await loggedStoreIn(server, disk)), [], disk),
  ));

test('the same holds for PostgreSQL', () =>
  withSmallDisk(sizes.usual, (disk) =>
    withPostgres(
      async (server) => fillTwice({ disk, url: server.url(await server.createDatabase()) }),
      ['-c', 'max_wal_size=128MB'],
      disk,
    ),
  ));

test.run();
