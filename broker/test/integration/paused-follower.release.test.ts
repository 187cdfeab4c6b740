// Three nodes on SQLite, of which n3 has a small disk. A queue without consumers fills it.
import { statfsSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { type Printed, type } from '../incidents/on-call.ts';
import { type Scene, withScene } from '../incidents/scene.ts';
import { type ClusterRig, withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingSmallDisk, withSmallDisk } from '../rig/disks/small-disk.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { adminToken, registerUser } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';

const test = testUnless(missingPackage(...zookeeperPackages) ?? (await missingSmallDisk()));

const mebibyte = 1024 * 1024;
const diskMiB = 150;
const keptPayloads = Array.from({ length: 20 }, (_, index) => index);

interface FullFollower {
  readonly rig: ClusterRig;
  readonly scene: Scene;
  /** The free space on the disk of n3, in MiB. */
  freeMiB(): number;
}

/** Runs `body`, and then checks that the queue `kept` still has all its messages. */
function withSmallFollower(body: (follower: FullFollower) => Promise<void>): Promise<void> {
  return withSmallDisk(`${diskMiB}m`, (data) =>
    withEmptyCluster(async (rig) => {
      const starts = [rig.start('n1'), rig.start('n2')];
      rig.settings = {
        data,
        store: `sqlite:${join(data, 'chasqui.db')}`,
        keepMovedReplicasMs: 1_000,
      };
      starts.push(rig.start('n3'));
      rig.settings = {};
      const { address, data: firstData } = (await Promise.all(starts))[0]!;
      rig.token = await registerUser(address);
      await rig.settled('n1');

      const onCallToken = await adminToken(address, firstData);
      await withScene({ nodes: [address], token: rig.token, onCallToken }, async (scene) => {
        const kept = scene.client.queue('kept');
        await scene.client.queues.create({ name: 'backlog' });
        await scene.client.queues.create({ name: 'kept' });
        await kept.send(keptPayloads.map((payload) => ({ payload })));

        const freeMiB = () => (statfsSync(data).bavail * statfsSync(data).bsize) / mebibyte;
        await body({ rig, scene, freeMiB });

        const received = await kept.receiveBatch({ max: 100, waitMs: 10_000 });
        assert.equal(
          received.map((message) => message.json()),
          keptPayloads,
        );
      });
    }),
  );
}

/** Sends more than the small disk can take. The other two replicas confirm all of it. */
async function overfill({ client }: Scene): Promise<void> {
  const payload = new Uint8Array(mebibyte);
  for (let sent = 0; sent < diskMiB + 20; sent++) {
    await client.queue('backlog').send({ payload });
  }
}

/** Waits until the paragraph of `why` about the disk of n3 matches, and returns it. */
function untilWhySays(wanted: RegExp): Promise<Printed> {
  const ofDisk = async () =>
    (await type('why', '--by-cause')).paragraphs.find(
      ({ text }) => text.startsWith('The disk of n3') && wanted.test(text),
    );
  return waitUntil(`why says ${wanted}`, ofDisk, { ...slowly, everyMs: 500, seen: whyText });
}

const whyText = async () => (await type('why', '--by-cause')).text;

async function untilWhole(rig: ClusterRig): Promise<void> {
  const isWhole = async () => {
    const { underReplicated, openMoves } = await rig.map('n1');
    return underReplicated === 0 && openMoves === 0;
  };
  const seen = async () => (await type('cluster', 'status')).text;
  await waitUntil('all replicas are in sync', isWhole, { ...slowly, everyMs: 500, seen });
}

test('a full follower keeps its reserve, restarts, and catches up after the purge that why advises, twice', () =>
  withSmallFollower(async ({ rig, scene, freeMiB }) => {
    for (const round of [1, 2]) {
      await overfill(scene);
      await untilWhySays(/paused/);
      assert.ok(freeMiB() > 32, `round ${round} leaves ${freeMiB()} MiB`);

      const follower = rig.nodes.get('n3')!;
      await follower.kill('SIGTERM');
      await follower.restart();
      await scene.sendThroughBystander();

      const cause = await untilWhySays(/paused.*purge a backlog/s);
      assert.not.match(await whyText(), /network|stalled|cluster drain/);
      (await cause.follow('cluster status')).says(/n3 +disk full/);
      await type('queue', 'purge', 'backlog');

      await untilWhole(rig);
      await waitUntil(
        'why finds no full disk',
        async () => !/is (too )?full/.test(await whyText()),
      );
    }
  }));

test('an added node gets replicas beside a full follower, and the drain that why suggests frees its disk', () =>
  withSmallFollower(async ({ rig, scene }) => {
    await overfill(scene);
    await untilWhySays(/paused/);

    await rig.start('n4');
    const cause = await untilWhySays(/chasqui cluster drain n3/);
    const nodeOf = async (node: string) =>
      (await rig.map('n1')).nodes.find(({ name }) => name === node)!;
    const hasReplicas = async () => (await nodeOf('n4')).replicas > 1;
    await waitUntil('n4 has more than the catalog', hasReplicas, slowly);

    await cause.follow('cluster drain', '--wait');
    await untilWhole(rig);

    const isFree = async () => (await nodeOf('n3')).freeBytes! > (diskMiB - 30) * mebibyte;
    await waitUntil('n3 has its space back', isFree, { ...slowly, seen: () => nodeOf('n3') });
    assert.is((await scene.client.queues.info('backlog')).counts.ready, diskMiB + 20);
  }));

test.run();
