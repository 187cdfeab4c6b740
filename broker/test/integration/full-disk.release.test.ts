import { existsSync, readdirSync, rmSync, statfsSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import * as assert from 'uvu/assert';
import { clusterPaths, queuePaths } from '../../../proto/http/paths.ts';
import { limits } from '../../../proto/limits.ts';
import { runCommandLine } from '../../../tui/commands/test/with-commands.ts';
import { missingSmallDisk, withSmallDisk } from '../rig/disks/small-disk.ts';
import { type Delivery, QueueRestClient } from '../rig/http/queue-rest-client.ts';
import { testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { withNodeProcess } from '../rig/with-node-process.ts';

const test = testUnless(await missingSmallDisk());

const mebibyte = 1024 * 1024;
const diskBytes = limits.freeBytesReserve + 32 * mebibyte;

/** Checks the calls that must work on a full disk. */
async function checkReads(asker: QueueRestClient, waiting: number): Promise<void> {
  assert.is((await asker.ask('GET', clusterPaths.readyz)).status, 200);
  assert.is((await asker.ask('GET', queuePaths.all)).body.queues[0].counts.ready, waiting);
  assert.is((await asker.browse()).body.messages.length, waiting);
  assert.is((await asker.ask('GET', clusterPaths.cluster)).body.storage.full, true);
}

/** Fills the disk with another file. */
function fillDisk(disk: string, leftBytes: number): void {
  const { bavail, bsize } = statfsSync(disk);
  try {
    writeFileSync(join(disk, 'ballast'), Buffer.alloc(Math.max(0, bavail * bsize - leftBytes)), {
      flag: 'a',
    });
  } catch (error) {
    // The node may have taken some of the space meanwhile.
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') {
      throw error;
    }
  }
}

/**
 * Acks until the disk has no space for the smallest entry. Returns the delivery whose ack was
 * refused.
 */
async function exhaust(
  asker: QueueRestClient,
  disk: string,
  held: Delivery[],
  acked: Set<string>,
): Promise<Delivery> {
  rmSync(join(disk, 'chasqui.db.reserve'), { force: true });
  for (let next = held.shift(); next !== undefined; next = held.shift()) {
    // The store frees its write-ahead log whenever it can copy it.
    fillDisk(disk, 0);
    const [result] = (await asker.settle([next])).body.results;
    if (result.error !== undefined) {
      assert.is(result.error.code, 'storage_full');
      return next;
    }
    acked.add(next.id);
  }
  throw new Error('the disk never became full');
}

test('a full disk refuses sends but allows receiving and settling, and sends work again once there is space', () =>
  withSmallDisk(`${diskBytes}`, (disk) =>
    withNodeProcess({ data: disk, store: `sqlite:${join(disk, 'chasqui.db')}` }, async (node) => {
      const asker = new QueueRestClient(node, 'orders');
      const confirmed = new Set<string>();
      const acked = new Set<string>();
      const trySend = async () => {
        const response = await asker.send();
        if (response.status === 201) {
          confirmed.add(response.body.results[0].id);
        }
        return response;
      };
      await asker.create(limits.leaseMsMax);
      // The acks of these messages must use up the space that the write-ahead log keeps ahead.
      for (let i = 0; i < 300; i++) {
        await trySend();
      }
      const held = await asker.receive(250);
      const { pid } = node;

      fillDisk(disk, limits.freeBytesReserve / 2);
      const refused = await waitUntil('sends are refused', async () => {
        const response = await trySend();
        return response.status !== 201 && response;
      });
      assert.equal([refused.status, refused.body.code], [503, 'storage_full']);
      await checkReads(asker, confirmed.size - 250);
      const settled = held.splice(0, 25);
      const { results } = (await asker.settle(settled)).body;
      assert.equal(results, Array(25).fill({ outcome: 'acked' }));
      for (const { id } of settled) {
        acked.add(id);
      }
      held.push(...(await asker.receive(20)));

      const unsettled = await exhaust(asker, disk, held, acked);
      await checkReads(asker, confirmed.size - 270);
      assert.is((await asker.receive(1)).length, 1);
      assert.is((await trySend()).body.code, 'storage_full');

      truncateSync(join(disk, 'ballast'));
      await waitUntil('sends work again', async () => (await trySend()).status === 201);
      assert.is(node.pid, pid, 'without a restart');
      assert.equal((await asker.settle([unsettled])).body.results, [{ outcome: 'acked' }]);
      acked.add(unsettled.id);

      await node.kill('SIGKILL');
      await node.restart();
      assert.equal(await asker.drain(), [...confirmed].filter((id) => !acked.has(id)).sort());
    }),
  ));

/** Sends 24 messages of 4 MB. */
async function buildBacklog(asker: QueueRestClient): Promise<void> {
  await asker.create(limits.leaseMsMax);
  for (let i = 0; i < 24; i++) {
    assert.is((await asker.send('x'.repeat(4_000_000))).status, 201);
  }
}

for (const leftBytes of [0, 2 * mebibyte]) {
  test(`after a restart with ${leftBytes} free bytes, the node names its backlog, and a purge lets sends resume`, () =>
    withSmallDisk('200m', (disk) =>
      withNodeProcess({ data: disk, store: `sqlite:${join(disk, 'chasqui.db')}` }, async (node) => {
        const asker = new QueueRestClient(node, 'orders');
        await buildBacklog(asker);
        await waitUntil('the reserve is kept', () => existsSync(join(disk, 'chasqui.db.reserve')));
        await node.kill('SIGTERM');
        fillDisk(disk, leftBytes);
        await node.restart();
        assert.is((await asker.send()).body.code, 'storage_full');
        await waitUntil('the backlog is named', () =>
          /the queue orders, with 9\d MiB/.test(node.output),
        );

        fillDisk(disk, 0);
        assert.is((await asker.ask('POST', queuePaths.purge('orders'), {})).status, 200);
        await waitUntil('sends work again', async () => (await asker.send()).status === 201);
        for (let i = 0; i < 3; i++) {
          assert.is((await asker.send('x'.repeat(4_000_000))).status, 201);
        }
      }),
    ));
}

const freeBytesOf = (disk: string) => statfsSync(disk).bavail * statfsSync(disk).bsize;

/**
 * Opens a read of the store, as a backup does. Until it is closed, SQLite leaves all later writes
 * in its log.
 */
function holdLog(path: string): Database.Database {
  const reader = new Database(path, { readonly: true });
  reader.exec('begin');
  reader.prepare('select count(*) from sqlite_master').get();
  return reader;
}

// 8 messages leave what a usual run leaves. 25 held ones make the log longer than its usual limit.
for (const [messages, isHeld] of [
  [1, false],
  [8, false],
  [25, true],
] as const) {
  test(`a node with ${3 * messages} MB ${isHeld ? 'all' : 'partly'} in its log starts on a full disk, again and again, and a purge frees space`, () =>
    withSmallDisk('200m', (disk) =>
      withNodeProcess({ data: disk, store: `sqlite:${join(disk, 'chasqui.db')}` }, async (node) => {
        const asker = new QueueRestClient(node, 'orders');
        await asker.create(limits.leaseMsMax);
        const reader = isHeld ? holdLog(join(disk, 'chasqui.db')) : undefined;
        for (let i = 0; i < messages; i++) {
          assert.is((await asker.send('x'.repeat(3_000_000))).status, 201);
        }
        await waitUntil('the reserve is kept', () => existsSync(join(disk, 'chasqui.db.reserve')));
        await node.kill('SIGKILL');
        reader?.close();
        fillDisk(disk, 0);
        for (const signal of ['SIGKILL', 'SIGTERM', 'SIGKILL'] as const) {
          await node.restart();
          assert.is((await asker.ask('GET', queuePaths.all)).body.queues[0].counts.ready, messages);
          await node.kill(signal);
        }
        await node.restart();

        assert.is((await asker.ask('POST', queuePaths.purge('orders'), {})).status, 200);
        const seen = () => `${freeBytesOf(disk)} free bytes`;
        await waitUntil(
          'space is free',
          () => freeBytesOf(disk) > Math.min(messages, 8) * 2_000_000,
          { seen },
        );
      }),
    ));
}

test('a backup to a full disk names that disk, leaves no file, and does not say that the node has failed', () =>
  withSmallDisk('1m', (disk) =>
    withNodeProcess({}, async (node) => {
      const asker = new QueueRestClient(node, 'orders');
      await asker.create(limits.leaseMsMax);
      await asker.send('x'.repeat(2_000_000));
      const { err } = await runCommandLine([
        'storage',
        'backup',
        '--data',
        node.data,
        join(disk, 'backup.db'),
      ]);
      assert.match(err, new RegExp(`no disk space is left for ${disk}/.*\\(storage_full\\)`));
      assert.equal(readdirSync(disk), []);
    }),
  ));

test.run();
