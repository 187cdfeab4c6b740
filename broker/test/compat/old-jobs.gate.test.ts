// Jobs and rules that were stored at an old feature level keep the behaviour of that level.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { sqsIdOf } from '../../../proto/log/message-uuid.ts';
import { TestClock, withRuntime } from '../../runtime/test/with-runtime.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { loadOldStore, withOldStore } from './old-data.ts';

const date = '2027-01-08T22:05Z';

// Release 0.9.0 wrote this store at feature level 5. The dead letter `a` of the queue `q` has been
// copied to `failed`, but not yet deleted. The message `b` is ready in `q`.
test('an upgrade between the copy and the deletion of a dead letter makes no duplicate, and changes no UUID', async () => {
  const node = { storage: await loadOldStore('store-half-moved-letter'), clock: new TestClock() };
  node.clock.tick(1_000);

  await withRuntime(async ({ router, clock }) => {
    clock.tick(limits.leaseGraceMs);
    const ana = { user: 'ana', admin: false };
    const request = { max: 1, waitMs: 0, leaseMs: undefined, consumer: '' };
    const [job] = await router.queues.receive(ana, 'q', request, new AbortController().signal);
    const reject = [{ lease: job!.lease, reason: 'bad' }];
    await router.queues.settle(ana, 'q', { ack: [], nack: [], reject, extend: [], release: [] });
    await waitUntil('both letters have moved', async () => {
      clock.tick(500);
      return (await router.getQueue(ana, 'q')).counts.dead === 0;
    });

    const { items } = await router.queues.browse(ana, 'failed', { state: 'ready', limit: 10 });
    assert.equal(
      items.map((item) => `${Buffer.from(item.payload)} ${sqsIdOf(item)}`),
      ['a 00000003-0000-8000-8000-000000000002', 'b 00000003-0000-8000-8000-000000000004'],
    );
  }, node);
});

// Release 0.5.0 (dbfc4a4f) wrote this store. Its queue `jobs` has the message 3-2, and a rule that
// postpones the matches of the search `3-` for an hour.
test('a rule of postponement from feature level 8 still matches a part of an id', () =>
  withOldStore('store-search-rule', { date }, async ({ admin }) => {
    const jobs = admin.queue('jobs');
    await jobs.send({ payload: {} });

    await waitUntil('both are postponed', async () => (await jobs.postponement()).postponed === 2);
  }));

// Release 0.7.0 (87ad01de) wrote this store. The unique job `job/1` has died in the queue `q`, and
// has moved to `dlq`.
test('a unique job that left its queue below feature level 11 returns without its dedup id', () =>
  withOldStore('store-moved-job', { date }, async ({ admin }) => {
    const [letter] = (await admin.queue('dlq').browse()).messages;
    await admin.queues.copyMessages('dlq', { to: 'q', ids: [letter!.id] });

    const [back] = (await admin.queue('q').browse()).messages;
    assert.equal([back!.payload, back!.headers], ['job', { a: '1' }]);
    assert.match(back!.dedupId!, /^moved-/);
  }));

test.run();
