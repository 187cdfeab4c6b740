// Follows "Where a message's data lives" in docs/production.md, and searches a backup's
// bytes.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import { backUpStore } from '../../admin/back-up-store.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { withTemporaryDirectory } from '../../test/rig/temporary-directory.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { ann, buildsOf, drain, flood } from '../test/troubled-queue.ts';

const admin = { user: 'root', admin: true };
const copying = { signal: new AbortController().signal, onProgress: () => {} };
const secrets = ['wonka', 'no licence'];

interface Scene extends RuntimeRig {
  /** Lets time pass, and waits for the checkpoints and deletions that come due. */
  passMinutes(minutes: number): Promise<void>;
}

/**
 * Stages two incidents, and waits until only their records have the value and the error. After
 * `erase`, a backup must have neither.
 */
const withOldIncidents = (erase: (scene: Scene) => Promise<void>) =>
  withTemporaryDirectory((directory) => {
    const store = `sqlite:${join(directory, 'chasqui.db')}`;
    let backups = 0;

    const stage = async (rig: RuntimeRig) => {
      const q = buildsOf(rig);
      const passMinutes = async (minutes: number) => {
        await q.pass(60_000);
        await q.pass(60_000 * (minutes - 1));
        await waitUntil('the history is gone', async () => {
          await q.pass(2_000);
          return rig.runtime.queueRunners.every(({ log }) => log.floor >= log.logEnd - 1);
        });
      };
      const secretsInBackup = async () => {
        const file = join(directory, `backup-${backups++}.db`);
        await backUpStore(store, file, copying);
        return secrets.filter((secret) => readFileSync(file).includes(secret));
      };

      await rig.router.createQueue(ann, 'q', {});
      await flood(q);
      await q.work(6, () => ({ error: 'no licence' }));
      await drain(q);
      const { items } = await rig.router.queues.browse(ann, 'q', { state: 'dead', limit: 100 });
      await Promise.all(items.map(({ id }) => rig.router.queues.deleteMessage(ann, 'q', id)));
      await passMinutes(300);
      assert.equal(await secretsInBackup(), secrets);

      await erase({ ...rig, passMinutes });
      // The last checkpoint may still be on its way to the store.
      await waitUntil('a backup is clean', async () => {
        await q.pass(10_000);
        return (await secretsInBackup()).length === 0;
      });
      assert.is((await q.incidents()).length, 2);
    };
    return withRuntime(stage, { storage: openStorage(store) });
  });

test('15 minutes after the history is set to a minute, a backup has no value and no error', () =>
  withOldIncidents(async ({ router, passMinutes }) => {
    await router.updateSettings(admin, { historyMs: 60_000 });
    await passMinutes(15);
    await router.updateSettings(admin, { historyMs: 3_600_000 });
  }));

test('when a purge has left the history, a backup has no value and no error', () =>
  withOldIncidents(async ({ router, passMinutes }) => {
    await router.queues.purge(ann, 'q', 'all');
    await passMinutes(70);
  }));

test.run();
