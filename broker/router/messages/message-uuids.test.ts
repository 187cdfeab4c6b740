import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { fromMessageUuid, sqsIdOf, toMessageUuid } from '../../../proto/log/message-uuid.ts';
import { backUp, restore } from '../../runtime/test/log-backups.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { loadOldStore } from '../../test/compat/old-data.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import type { Receipt } from './message-types.ts';

const ana = { user: 'ana', admin: false };

async function send(
  { router }: RuntimeRig,
  retry: { dedupId?: string; idempotencyKey?: string } = {},
) {
  const { dedupId, ...identity } = retry;
  const content = { payload: Buffer.from('a'), contentType: 'text/plain', headers: [], key: '' };
  const message = { queue: 'q', ...content, dueAt: 0, sequence: undefined, dedupId };
  return (await router.send(ana, [message], { ...identity, withUuids: true }))[0] as Receipt;
}

const uuidsIn = async ({ router }: RuntimeRig) =>
  (await router.queues.browse(ana, 'q', { state: 'ready', limit: 10 })).items.map(sqsIdOf);

test('a UUID holds the largest term nonce, partition and offset', () => {
  assert.is(toMessageUuid('7-1234', 0xa1b2c3d4e5f6), 'a1b2c3d4-e5f6-8007-9000-0000000004d2');
  const id = `1000-${Number.MAX_SAFE_INTEGER}`;
  assert.is(fromMessageUuid(toMessageUuid(id, 2 ** 48 - 1).toUpperCase()), id);
});

test('two brokers from one disk image give one id different UUIDs, and each finds only its own', async () => {
  const backup = await withRuntime(async (rig) => {
    await rig.router.createQueue(ana, 'q', {});
    return backUp(rig);
  });
  const lost = await withRuntime(send, { storage: await restore(backup, 'unnoticed') });
  await withRuntime(
    async (rig) => {
      const { id, uuid } = await send(rig);
      assert.is(id, lost.id);
      assert.is.not(uuid, lost.uuid);
      assert.equal(await uuidsIn(rig), [uuid]);
      for (const name of [id, uuid!]) {
        assert.is((await rig.router.messageStatus(ana, name)).uuid, uuid);
      }
      for (const name of [lost.uuid!, toMessageUuid(id)]) {
        assert.is(await refusalOf(rig.router.messageStatus(ana, name)), 'message_not_found');
      }
    },
    { storage: await restore(backup, 'unnoticed') },
  );
});

// Release 0.9.0 wrote this store at feature level 5, which has no term nonces. Its queue `q` has one
// message, whose dedup id and idempotency key are `0`.
test('a message keeps its UUID over an upgrade and restarts, also in the response to a duplicate', async () => {
  const storage = await loadOldStore('store-message-uuids');
  const uuids = ['00000003-0000-8000-8000-000000000002'];
  for (const run of ['1', '2', '3']) {
    await withRuntime(
      async (rig) => {
        uuids.push((await send(rig, { dedupId: run, idempotencyKey: run })).uuid!);
        assert.equal(await uuidsIn(rig), uuids);
        for (const [earlier, uuid] of uuids.entries()) {
          assert.is((await send(rig, { dedupId: `${earlier}` })).uuid, uuid);
          assert.is((await send(rig, { idempotencyKey: `${earlier}` })).uuid, uuid);
          assert.is((await rig.router.messageStatus(ana, uuid)).id, fromMessageUuid(uuid));
        }
      },
      { storage },
    );
  }
  assert.equal(
    uuids.map((uuid) => uuid === toMessageUuid(fromMessageUuid(uuid))),
    [true, false, false, false],
  );
});

test.run();
