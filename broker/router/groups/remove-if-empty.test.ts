import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { FaultyStorage } from '../../runtime/test/faulty-storage.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import type { MessageToSend } from '../messages/message-types.ts';
import { NodeRouter } from '../node-router.ts';
import { override } from '../test/override.ts';

const ann = { user: 'ann', admin: false };
const message: MessageToSend = {
  queue: 'orders',
  payload: Buffer.from('a'),
  contentType: 'text/plain',
  headers: [],
  key: '',
  dueAt: 0,
  sequence: undefined,
};

/** Sends a message. Returns its error code, or `none`. */
async function send({ router }: RuntimeRig): Promise<string> {
  const [sent] = await router.send(ann, [message], {});
  return sent && 'error' in sent ? sent.error.code : 'none';
}

const remove = (router: NodeRouter) =>
  refusalOf(router.deleteQueue(ann, 'orders', { ifEmpty: true }));
const readyIn = async ({ router }: RuntimeRig) =>
  (await router.getQueue(ann, 'orders')).counts.ready;
const leaseMsOf = async ({ router }: RuntimeRig) =>
  (await router.getQueue(ann, 'orders')).options.leaseMs;

/** Waits for pending promise callbacks. */
const settled = () => new Promise((resolve) => setImmediate(resolve));

/** Advances the clock second by second. */
async function pass({ clock }: RuntimeRig, seconds: number): Promise<void> {
  for (let passed = 0; passed < seconds; passed++) {
    clock.tick(1_000);
    await settled();
  }
}

/** A router that calls `removal` instead of appending a removal to the catalog. */
function withRemovals(
  { runtime }: RuntimeRig,
  removal: (append: () => Promise<number>) => Promise<number>,
): NodeRouter {
  const real = runtime.catalogClient;
  const append = (entry: IEntry) =>
    entry.groupRemoved ? removal(() => real.append(entry)) : real.append(entry);
  return new NodeRouter(override(runtime, { catalogClient: override(real, { append }) }), 'memory');
}

const refusedWith = (code: 'catalog_unavailable' | 'outcome_unknown') => () =>
  Promise.reject(new BrokerError(code));

test('a queue is not deleted as empty while a send is under way, nor does it take one while it is deleted', () => {
  const storage = new FaultyStorage();
  return withRuntime(
    async (rig) => {
      const { router } = rig;
      const { id } = await router.createQueue(ann, 'orders', {});
      const letGo = storage.holdAppends();
      const sending = send(rig);
      assert.is(await remove(router), 'queue_not_empty');
      letGo();
      assert.is(await sending, 'none');
      await router.queues.purge(ann, 'orders', 'all');

      const letRemove = storage.holdAppends();
      const removing = [remove(router), remove(router)];
      await settled();
      assert.is(await send(rig), 'partition_unavailable');
      letRemove();
      assert.equal(await Promise.all(removing), ['none', 'none']);
      assert.not.equal((await router.createQueue(ann, 'orders', {})).id, id);
      assert.is(await send(rig), 'none');
    },
    { storage },
  );
});

test('a send and a concurrent delete-if-empty never both succeed', () =>
  withRuntime(async (rig) => {
    const seen = new Set<string>();
    for (let lead = -20; lead <= 20; lead++) {
      await rig.router.createQueue(ann, 'orders', {});
      const [sent, removed] = await Promise.all([
        microtasks(lead).then(() => send(rig)),
        microtasks(-lead).then(() => remove(rig.router)),
      ]);
      const isAccepted = sent === 'none';
      assert.not(
        isAccepted && removed === 'none',
        `the send began ${lead} steps after the deletion`,
      );
      seen.add(isAccepted ? 'sent' : 'removed');
      if (isAccepted) {
        await rig.router.deleteQueue(ann, 'orders', { ifEmpty: false });
      }
    }
    assert.equal([...seen].sort(), ['removed', 'sent']);
  }));

async function microtasks(count: number): Promise<void> {
  for (let done = 0; done < count; done++) {
    await Promise.resolve();
  }
}

test('a queue whose removal was refused accepts messages again at once', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'orders', { leaseMs: 7_000 });
    assert.is(
      await remove(withRemovals(rig, refusedWith('catalog_unavailable'))),
      'catalog_unavailable',
    );
    await settled();
    assert.is(await send(rig), 'none');
    assert.is(await leaseMsOf(rig), 7_000);
  }));

test('after a catalog outage, a sealed queue accepts messages again', () => {
  const storage = new FaultyStorage();
  return withRuntime(
    async (rig) => {
      await rig.router.createQueue(ann, 'orders', { leaseMs: 7_000 });
      storage.isFullForCatalog = true;
      assert.is(await remove(rig.router), 'storage_full');
      await pass(rig, 11);
      assert.is(await send(rig), 'partition_unavailable');
      storage.isFullForCatalog = false;
      await pass(rig, 2);
      assert.is(await send(rig), 'none');
      assert.is(await leaseMsOf(rig), 7_000);
    },
    { storage },
  );
});

test('a removal with an unknown outcome seals the queue for ten seconds, and has no effect after that', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'orders', {});
    let appendLate: () => Promise<number> = () => Promise.reject();
    const unsure = withRemovals(rig, (append) => {
      appendLate = append;
      return refusedWith('outcome_unknown')();
    });
    assert.is(await remove(unsure), 'outcome_unknown');
    await pass(rig, 8);
    assert.is(await send(rig), 'partition_unavailable');
    await pass(rig, 4);
    assert.is(await send(rig), 'none');
    await appendLate();
    await pass(rig, 2);
    assert.is(await readyIn(rig), 1);
  }));

test('repeating a deletion that got no response does not wait for the seal to end', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'orders', {});
    assert.is(await remove(withRemovals(rig, refusedWith('outcome_unknown'))), 'outcome_unknown');
    assert.is(await remove(rig.router), 'none');
    assert.is(await refusalOf(rig.router.getQueue(ann, 'orders')), 'queue_not_found');
  }));

test('a queue that is altered during a delete-if-empty stays, and the caller is asked to retry', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'orders', {});
    const overtaken = withRemovals(rig, async (append) => {
      await rig.router.updateQueue(ann, 'orders', { leaseMs: 7_000 });
      assert.is(await send(rig), 'none');
      return append();
    });
    assert.is(await remove(overtaken), 'partition_unavailable');
    assert.is(await leaseMsOf(rig), 7_000);
    assert.is(await readyIn(rig), 1);
    await rig.router.queues.purge(ann, 'orders', 'all');
    assert.is(await remove(rig.router), 'none');
  }));

test('a queue that was sealed before a restart takes messages again after it', async () => {
  const storage = new FaultyStorage();
  await withRuntime(
    async (rig) => {
      await rig.router.createQueue(ann, 'orders', {});
      assert.is(await remove(withRemovals(rig, refusedWith('outcome_unknown'))), 'outcome_unknown');
    },
    { storage },
  );
  await withRuntime(
    async (rig) => {
      assert.is(await send(rig), 'partition_unavailable');
      await pass(rig, 12);
      assert.is(await send(rig), 'none');
    },
    { storage },
  );
});

test.run();
