// Three nodes, of which n3 is on MySQL or MariaDB. Its rows and its binary log share a small disk.
import { statfsSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { type } from '../incidents/on-call.ts';
import { type Scene, withScene } from '../incidents/scene.ts';
import { withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import {
  type MysqlRig,
  mariadbPackages,
  mysqlPackages,
  withMariadb,
  withMysql,
} from '../rig/databases/with-mysql.ts';
import { missingSmallDisk, withSmallDisk } from '../rig/disks/small-disk.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { adminToken, registerUser } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';

const test = testUnless(
  missingPackage(...zookeeperPackages, ...mysqlPackages, ...mariadbPackages) ??
    (await missingSmallDisk()),
);

const mebibyte = 1024 * 1024;
const binaryLog = ['--log-bin=binlog', '--sync-binlog=1'];
/** Longer than a follower's shortest pause, after which its leader may offer it a snapshot. */
const settledMs = 20_000;

class FullFollower {
  /** The number of messages in the backlog. Each has 1 MiB. */
  backlog = 0;
  readonly #scene: Scene;
  readonly #server: MysqlRig;

  constructor(scene: Scene, server: MysqlRig) {
    this.#scene = scene;
    this.#server = server;
  }

  get #queue() {
    return this.#scene.client.queue('backlog');
  }

  /** Sends until the replica of n3 is paused. It then lacks only the last few messages. */
  async fill(): Promise<void> {
    await this.#scene.client.queues.create({ name: 'backlog' });
    while ((await this.#pausedMs()) === undefined) {
      await this.#queue.send({ payload: new Uint8Array(mebibyte) });
      this.backlog += 1;
    }
  }

  async consume(share: number): Promise<void> {
    const left = Math.floor(this.backlog * (1 - share));
    for (; this.backlog > left; this.backlog--) {
      const [message] = await this.#queue.receiveBatch({ max: 1, waitMs: 10_000 });
      await message!.ack();
    }
  }

  async untilPausedForLong(): Promise<void> {
    const before = (await this.#pausedMs()) ?? 0;
    const isSettled = async () => (await this.#pausedMs())! > before + settledMs;
    await waitUntil('n3 stays paused', isSettled, { ...slowly, everyMs: 500, seen: whyText });
  }

  /** Runs the statements that `why` prints, until it finds no failure and no missing replica. */
  async followAdvice(): Promise<void> {
    const isHealthy = async () => {
      const [, statements] = /run "(FLUSH BINARY LOGS.*?)"/s.exec(await whyText()) ?? [];
      if (statements !== undefined) {
        await this.#server.ask('mysql', statements.replace(/\s+/g, ' '));
      }

      const { causes } = await this.#scene.client.why();
      const { underReplicated } = await this.#scene.client.cluster();
      return underReplicated === 0 && !causes.some(({ kind }) => kind === 'disk_full');
    };
    await waitUntil('all is well', isHealthy, { ...slowly, everyMs: 3_000, seen: whyText });

    const { counts } = await this.#scene.client.queues.info('backlog');
    assert.is(counts.ready, this.backlog);
  }

  /** The longest time for which a paused replica has copied nothing. Undefined without one. */
  async #pausedMs(): Promise<number | undefined> {
    const { partitions } = await this.#scene.client.cluster();
    const catchUps = partitions.flatMap(({ replicas }) =>
      replicas.flatMap((one) => one.catchUp ?? []),
    );
    const paused = catchUps.filter(({ stopped }) => stopped === 'paused');
    return paused.length === 0 ? undefined : Math.max(...paused.map(({ stalledMs }) => stalledMs));
  }
}

const whyText = async () => (await type('why', '--by-cause')).text;

/** Runs `body`, and checks that the disk always keeps at least half of its floor of 64 MiB. */
async function guardingDisk(disk: string, body: () => Promise<void>): Promise<void> {
  let leastBytes = Number.POSITIVE_INFINITY;
  const timer = setInterval(() => {
    const { bavail, bsize } = statfsSync(disk);
    leastBytes = Math.min(leastBytes, bavail * bsize);
  }, 10);

  try {
    await body();
  } finally {
    clearInterval(timer);
  }
  assert.ok(leastBytes > 32 * mebibyte, `only ${leastBytes} bytes were free`);
}

function withCluster(server: MysqlRig, body: (scene: Scene) => Promise<void>): Promise<void> {
  return withEmptyCluster(async (rig) => {
    const store = server.url(await server.createDatabase());
    const starts = [rig.start('n1'), rig.start('n2')];
    rig.settings = { store };
    starts.push(rig.start('n3'));

    const { address, data } = (await Promise.all(starts))[0]!;
    rig.token = await registerUser(address);
    await rig.settled('n1');

    const onCallToken = await adminToken(address, data);
    await withScene({ nodes: [address], token: rig.token, onCallToken }, body);
  });
}

function withFullFollower(
  withServer: typeof withMysql,
  diskSize: string,
  body: (follower: FullFollower) => Promise<void>,
): Promise<void> {
  const run = (server: MysqlRig) =>
    withCluster(server, async (scene) => {
      const follower = new FullFollower(scene, server);
      await follower.fill();
      await body(follower);
    });

  return withSmallDisk(diskSize, (disk) =>
    withServer((server) => guardingDisk(disk, () => run(server)), binaryLog, disk),
  );
}

// On this disk, a twentieth of the backlog is more than n3 is short of its minimum.
test('consuming a twentieth of the backlog fills no binary log of MySQL, and the advice heals the cluster', () =>
  withFullFollower(withMysql, '1800m', async (follower) => {
    await follower.consume(1 / 20);
    await follower.untilPausedForLong();
    assert.match(await whyText(), /The disk of n3 is .*paused.*binary log/s);
    assert.not.match(await whyText(), 'Deletions grow that log');

    await follower.followAdvice();
  }));

// MySQL logs each deleted row, so the deletion would pass the floor. With MariaDB, the copy would.
for (const [name, withServer] of Object.entries({ MySQL: withMysql, MariaDB: withMariadb })) {
  test(`a snapshot that halves the replica keeps the floor of ${name}, and the advice completes it`, () =>
    withFullFollower(withServer, '1100m', async (follower) => {
      await follower.consume(0.55);
      await follower.untilPausedForLong();

      await follower.followAdvice();
    }));
}

test.run();
