// The incidents of a node on a small disk of its own.
import { statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { limits } from '../../../proto/limits.ts';
import { resizeDisk, withSmallDisk } from '../rig/disks/small-disk.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';
import type { Incident } from './incident.ts';
import { type } from './on-call.ts';
import { type Scene, withScene } from './scene.ts';

const mebibyte = 1024 * 1024;
const diskBytes = 200 * mebibyte;
/** The size of a disk that is not low on space. */
const largeDisk = `${2_000 * mebibyte}`;

type DiskIncident = Incident<[node: NodeProcess]>;

/** Lets the log of another program take the disk's space, except for `leftBytes`. */
function fillDisk(disk: string, leftBytes: number): void {
  const { bavail, bsize } = statfsSync(disk);
  writeFileSync(join(disk, 'another-program.log'), Buffer.alloc(bavail * bsize - leftBytes));
}

const untilSpaceIsFree = () =>
  waitUntil('the disk has free space', async () => !(await type('why')).text.includes('is full'));

const fullDisk: DiskIncident = {
  name: 'a full disk',
  async stage(_scene, { data }) {
    fillDisk(data, limits.freeBytesReserve - 16 * mebibyte);
    return {
      causes: [
        /^The disk of node1 is full: 1 queue .*\n +Files other than the store .*\n +queue newsletter: Full disk/,
      ],
      hitsBystander: true,
      async repair(why) {
        (await why.follow('cluster status')).says(/full/i);
        why.says(/Enlarge the disk, or delete other files/);
        resizeDisk(data, largeDisk);
        await untilSpaceIsFree();
      },
    };
  },
};

const fullAfterRestart: DiskIncident = {
  name: 'a full disk after a restart',
  async stage(scene, node) {
    const { client } = scene;
    await client.topics.create({ name: 'camera', retentionBytes: limits.retentionBytesMin });
    await client.subscriptions.put('archive', { filter: 'camera/#', lateAfterMs: 1_000 });
    const picture = { payload: new Uint8Array(limits.payloadBytesMax) };
    for (let sent = 0; sent < 24; sent++) {
      await client.topic('camera').publish('door', picture);
    }
    await node.kill('SIGTERM');
    fillDisk(node.data, 2 * mebibyte);
    await node.restart();
    return {
      causes: [
        /^The disk of node1 is full: 1 queue and 1 subscription /,
        /^No consumers: .*\n +sub archive: /,
      ],
      hitsBystander: true,
      async repair(why) {
        why.says(/purge a backlog/);
        const largestPart = async () =>
          (await why.follow('cluster events')).says(/the subscription (\w+), with 9\d MiB/);
        await type('sub', 'purge', await waitUntil('an event names the backlog', largestPart));
        await untilSpaceIsFree();
        await client.topic('camera').publish('door', picture);
        await client.subscription('archive').remove();
        (await type('why')).says(/low on disk space.*Enlarge the disk/s);
        resizeDisk(node.data, largeDisk);
      },
    };
  },
};

export const fullDisks: readonly DiskIncident[] = [fullDisk, fullAfterRestart];

/** Runs `body` with a node whose data directory is a small disk. */
export function onSmallDisk(
  body: (scene: Scene, node: NodeProcess) => Promise<void>,
): Promise<void> {
  return withSmallDisk(`${diskBytes}`, (data) =>
    withNodeProcess({ data, store: `sqlite:${join(data, 'chasqui.db')}` }, (node) =>
      withScene(
        { nodes: [node.address], token: node.token, onCallToken: node.adminToken },
        (scene) => body(scene, node),
      ),
    ),
  );
}
