import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { arnLabel } from '../../../proto/options.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../../runtime/test/with-runtime.ts';
import { loadOldStore } from '../../test/compat/old-data.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';

const ana = { user: 'ana', admin: false };
const policy = {
  deadTo: 'failed',
  maxAttempts: 1,
  labels: { [arnLabel]: 'arn:aws:sqs:r:0:failed' },
};
const none = { ack: [], nack: [], reject: [], extend: [], release: [] };

async function prepare({ runtime, router }: RuntimeRig, target = {}): Promise<void> {
  await runtime.catalogClient.append({ userDefined: { name: 'ana' } });
  await router.createQueue(ana, 'failed', target);
}

/** Creates a queue with `deadTo`, by a token of the same name. */
async function createByToken(
  { runtime, router }: RuntimeRig,
  name: string,
  lifetimeMs: number,
  isSqs: boolean,
) {
  const scope = {
    pattern: '*',
    rights: ['publish' as const, 'consume' as const, 'admin' as const],
  };
  const session = {
    id: name,
    user: 'ana',
    name,
    scope,
    form: 'signed',
    expiresAt: runtime.now + lifetimeMs,
  };
  await runtime.catalogClient.append({ sessionDefined: session });
  const actor = { ...ana, scope, token: { id: name, name } };
  await router.createQueue(
    actor,
    name,
    isSqs ? policy : { deadTo: 'failed', maxAttempts: 1 },
    isSqs,
  );
}

/** Sends a message, and fails its only attempt. Returns its lease. */
async function fail({ router }: RuntimeRig, queue: string): Promise<string> {
  const content = { payload: Buffer.from(queue), contentType: 'text/plain', headers: [], key: '' };
  await router.send(ana, [{ queue, ...content, dueAt: 0, sequence: undefined }]);
  const request = { max: 1, waitMs: 0, leaseMs: undefined, consumer: '' };
  const { lease } = (
    await router.queues.receive(ana, queue, request, new AbortController().signal)
  )[0]!;
  await router.queues.settle(ana, queue, { ...none, nack: [{ lease, delayMs: 0, error: '' }] });
  return lease;
}

const stopped = ({ router }: RuntimeRig, ...names: string[]) =>
  Promise.all(
    names.map(async (name) => (await router.queueDefinitions.get(ana, name)).isDeadToStopped),
  );

const tickUntil = ({ clock }: RuntimeRig, what: string, isDone: () => boolean | Promise<boolean>) =>
  waitUntil(what, () => {
    clock.tick(500);
    return isDone();
  });

const whyNamesTheMove = (rig: RuntimeRig, queue: string) =>
  tickUntil(rig, 'the verdict names the move', async () =>
    (await rig.router.overview.why(ana, 'queue', queue)).some(
      ({ cause }) => cause === 'dead_not_moved',
    ),
  );

test("a RedrivePolicy outlives its token's expiry until the token is removed, and deadTo does not", () =>
  withRuntime(async (rig) => {
    await prepare(rig);
    await createByToken(rig, 'policy', 1_000, true);
    await createByToken(rig, 'option', 1_000, false);
    rig.clock.tick(2_000);
    assert.equal(await stopped(rig, 'policy', 'option'), [false, true]);
    await fail(rig, 'policy');
    await tickUntil(
      rig,
      'it moves',
      async () => (await rig.router.getQueue(ana, 'failed')).counts.ready === 1,
    );
    await rig.runtime.catalogClient.append({ sessionRemoved: { id: 'policy' } });
    assert.equal(await stopped(rig, 'policy'), [true]);
    for (const [name, ready] of Object.entries({ policy: 1, option: 0 })) {
      await fail(rig, name);
      await rig.router.sqsDeliveries.returnLetters(ana, name);
      assert.is((await rig.router.getQueue(ana, name)).counts.ready, ready);
    }
    await whyNamesTheMove(rig, 'policy');
  }));

// Release 0.9.0 wrote this store at feature level 5, as `createByToken` does. The queues `running`
// and `ended` have a RedrivePolicy, and `option` has `deadTo`. The token of `ended` has expired,
// and the others last an hour.
test('an upgrade prolongs a running policy, restarts no stopped one, and keeps the limits of older queues', async () => {
  const settings = { storage: await loadOldStore('store-sqs-policies'), clock: new TestClock() };
  settings.clock.tick(2_000);
  await withRuntime(async (rig) => {
    assert.equal(await stopped(rig, 'running', 'option', 'ended'), [false, false, true]);
    rig.clock.tick(3_600_000);
    assert.equal(await stopped(rig, 'running', 'option', 'ended'), [false, true, true]);
    assert.is((await rig.router.queueDefinitions.get(ana, 'failed')).ignoresMaxAttempts, false);
  }, settings);
});

test('an ended lease acks a dead letter until its copy begins', () =>
  withRuntime(async (rig) => {
    await prepare(rig, { maxBytes: 1 });
    await createByToken(rig, 'policy', 1_000, true);
    const ackEnded = (lease: string) =>
      rig.router.sqsDeliveries.ackEnded(ana, 'queue', 'policy', lease);
    assert.is(await ackEnded(await fail(rig, 'policy')), 'gone');
    const tried = await fail(rig, 'policy');
    await whyNamesTheMove(rig, 'policy');
    assert.is(await ackEnded(tried), 'stored');
    await rig.runtime.catalogClient.append({ sessionRemoved: { id: 'policy' } });
    const stuck = await fail(rig, 'policy');
    rig.clock.tick(5_000);
    await whyNamesTheMove(rig, 'policy');
    assert.is(await ackEnded(stuck), 'gone');
    assert.is((await rig.router.getQueue(ana, 'policy')).counts.acked, 2);
  }));

test.run();
