import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { registerUser } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { onOneNode, onTwoNodes, partitionsLedBy } from './brokers.ts';
import type { Kept } from './cell.ts';
import { expectRefusals } from './expect-refusals.ts';
import type { RunningRows } from './running-rows.ts';
import { runCommand, urlOf } from './stage.ts';

/** A mishap that all rows go through. */
interface Column {
  readonly keeps: Kept;
  run(rows: RunningRows): Promise<void>;
}

export const columns = {
  'clean restart': { keeps: 'leases', run: (rows) => restart(rows, 'SIGTERM') },
  'kill -9': { keeps: 'messages', run: (rows) => restart(rows, 'SIGKILL') },
  restore: { keeps: 'nothing', run: restore },
  'old image': { keeps: 'nothing', run: (rows) => putBackImage(rows, 'later') },
  'repeated epoch': { keeps: 'nothing', run: (rows) => putBackImage(rows, 'same') },
  'dead leader': { keeps: 'messages', run: killLeader },
  'drained leader': { keeps: 'leases', run: drainLeader },
  'cut off': { keeps: 'messages', run: cutOff },
  revival: { keeps: 'nothing', run: revive },
  'full quota': { keeps: 'leases', run: fillQuota },
  'ended token': { keeps: 'messages', run: endToken },
  'replaced token': { keeps: 'messages', run: replaceToken },
  'deleted user': { keeps: 'messages', run: deleteUser },
} as const satisfies Record<string, Column>;

export type ColumnName = keyof typeof columns;

function restart(rows: RunningRows, signal: NodeJS.Signals): Promise<void> {
  return onOneNode(rows, async ({ node, start }) => {
    await rows.hold();
    await node.kill(signal);
    await start();
    await rows.goOn();
  });
}

function restore(rows: RunningRows): Promise<void> {
  return onOneNode(rows, async ({ stage, node, start }) => {
    // The backup has this message. Only the new history makes its lease stale, which tokens without
    // a stamp rely on.
    await using client = await stage.connect();
    const kept = client.queue((await client.queues.create({ name: stage.newName('spared') })).name);
    await kept.send({ payload: 'kept' });
    const [held] = await kept.receiveBatch({ max: 1 });
    const backup = join(node.data, 'backup.db');
    await runCommand(['storage', 'backup', '--data', node.data, backup]);
    await rows.hold();
    await node.kill('SIGKILL');
    await runCommand(['storage', 'restore', '--data', node.data, backup]);
    await start();
    assert.is(
      await held!.ack().catch((error) => error.code),
      'stale_lease',
      'the restore began no new history',
    );
    await rows.goOn();
  });
}

/**
 * Puts an old copy of the data directory back, which the node cannot notice. `epoch` compares its
 * next epoch with the old leases'.
 */
function putBackImage(rows: RunningRows, epoch: 'same' | 'later'): Promise<void> {
  return withTemporaryDirectory((image) =>
    onOneNode(rows, async ({ node, start }) => {
      // A frozen node gives the image of one moment. A killed one begins the next epoch twice: now,
      // and on the image.
      if (epoch === 'same') {
        await node.kill('SIGKILL');
      } else {
        process.kill(node.pid, 'SIGSTOP');
      }
      cpSync(node.data, image, { recursive: true });
      if (epoch === 'same') {
        await start();
      } else {
        process.kill(node.pid, 'SIGCONT');
      }
      await rows.hold();
      await node.kill('SIGKILL');
      rmSync(node.data, { recursive: true });
      cpSync(image, node.data, { recursive: true });
      await start();
      await rows.goOn();
    }),
  );
}

function killLeader(rows: RunningRows): Promise<void> {
  return onTwoNodes(rows, { copies: 2 }, async ({ operator, struck, takenOver }) => {
    await rows.hold();
    const led = await partitionsLedBy(operator, struck);
    await operator.stop([struck], 'SIGKILL');
    await takenOver(led);
    await rows.goOn();
  });
}

function drainLeader(rows: RunningRows): Promise<void> {
  return onTwoNodes(
    rows,
    { copies: 2 },
    async ({ stage, operator, adminToken, struck, takenOver }) => {
      await rows.hold();
      const led = await partitionsLedBy(operator, struck);
      await using admin = await stage.connect({ token: adminToken });
      await admin.drainNode(struck);
      await takenOver(led);
      await rows.goOn();
    },
  );
}

/**
 * The clients' node loses ZooKeeper, and with it its peer. It disconnects its clients, and later
 * returns by itself.
 */
function cutOff(rows: RunningRows): Promise<void> {
  return onTwoNodes(
    rows,
    { copies: 2, isForCut: true },
    async ({ stage, operator, struck, link }) => {
      await rows.hold();
      link!.state = 'blackHole';
      await operator.node(struck).waits(/cut off/);
      await expectRefusals(stage);
      link!.state = 'pass';
      link!.cutAll();
      await operator.ready([struck]);
      await operator.inSync();
      await rows.goOn();
    },
  );
}

/**
 * Revives the rows' partitions empty, but not one more partition of the missing node. Then that
 * node returns with its disk.
 */
function revive(rows: RunningRows): Promise<void> {
  return onTwoNodes(rows, { copies: 1 }, async ({ stage, operator, struck, start, takenOver }) => {
    await using client = await stage.connect();
    const other = await client.queues.create({ name: stage.newName() });
    operator.confirmed.set(other.name, []);
    await operator.send(3, [other.name]);
    await rows.hold();
    const lost = (await partitionsLedBy(operator, struck)).filter(
      (partition) => partition !== other.partition,
    );
    await operator.stop([struck], 'SIGKILL');

    const chosen = lost.flatMap((partition) => ['--partition', String(partition)]);
    // The command refuses until ZooKeeper has missed the node, and while the controller reacts to
    // that.
    const recover = async () => {
      const { rows: plans, errors: refusal } = await operator.recover(...chosen, '--dry-run');
      assert.ok(plans.length > 0, refusal);
      const { exitCode, errors } = await operator.recover(
        ...chosen,
        '--accept-loss',
        plans[0].code,
      );
      assert.is(exitCode, 0, errors);
      return true;
    };
    await waitUntil('the partitions are revived', recover, { ...slowly, everyMs: 1_000 });
    await takenOver(lost);
    await rows.goOn();

    await start();
    await operator.expectAll([other.name]);
    await rows.sendMore('after the missing node has returned');
  });
}

function fillQuota(rows: RunningRows): Promise<void> {
  return onOneNode(rows, async ({ stage, node }) => {
    await using admin = await stage.connect({ token: node.adminToken });
    await using client = await stage.connect();
    const filler = client.queue(
      (await client.queues.create({ name: stage.newName('spared') })).name,
    );
    const refusal = () => filler.send({ payload: 'filler' }).then(() => undefined, String);
    await rows.hold();
    await admin.users.update('ana', { maxBytes: 1 });
    await waitUntil('the quota is full', refusal);
    await rows.each('at the full quota', (cell, clients) => cell.sendRefused(clients, /quota/i));
    await rows.letGo();
    await admin.users.update('ana', { maxBytes: 0 });
    await waitUntil('the quota is removed', async () => (await refusal()) === undefined);
    await rows.sendMore('after the quota was removed');
  });
}

/**
 * Follows the manual: the programs start with a new token, and then the old one is revoked. Nobody
 * repairs anything.
 */
function replaceToken(rows: RunningRows): Promise<void> {
  return onOneNode(rows, async ({ stage }) => {
    await rows.hold();
    await stage.replaceToken(async () => {
      await using client = await stage.connect();
      await rows.each('with both tokens', (_, clients) => clients.deploy?.(client));
    });
    await rows.goOn();
  });
}

/**
 * The owner leaves. A successor takes everything over and starts the programs, and a stranger takes
 * the freed name.
 */
function deleteUser(rows: RunningRows): Promise<void> {
  return onOneNode(rows, async ({ stage, node }) => {
    await using admin = await stage.connect({ token: node.adminToken });
    const address = urlOf(stage.ports, 'http');
    await rows.hold();
    stage.passTo('ben', await registerUser(address, 'ben'));
    await admin.grants.put('ana', '*', ['publish', 'consume', 'admin']);
    await admin.users.handOver('ana', { to: 'ben' });
    await stage.replaceToken();
    await using client = await stage.connect();
    await rows.each('with both users', (_, clients) => clients.deploy?.(client));
    await admin.users.delete('ana');
    await rows.each('as the successor', (_, clients) => clients.renew?.());
    await admin.users.freeName('ana');
    await registerUser(address);
    await rows.goOn();
  });
}

function endToken(rows: RunningRows): Promise<void> {
  return onOneNode(rows, async ({ stage }) => {
    await rows.hold();
    await stage.replaceToken();
    await rows.each('with the new token', (_, clients) => clients.renew?.());
    await rows.goOn();
  });
}
