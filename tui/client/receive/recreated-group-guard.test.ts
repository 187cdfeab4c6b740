import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { registerUser } from '../../../broker/test/rig/test-users.ts';
import { withNode } from '../../../broker/test/rig/with-node.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { type Chasqui, connect } from '../client.ts';
import { rejection } from '../test/rejection.ts';
import { RecreatedGroupGuard } from './recreated-group-guard.ts';

const withTwoUsers = (body: (ana: Chasqui, ben: Chasqui) => Promise<void>) =>
  withNode({}, async ({ address: nodes, token }) => {
    await using ana = await connect({ nodes, token });
    await using ben = await connect({ nodes, token: await registerUser(nodes, 'ben') });
    await body(ana, ben);
  });

async function createJobs(client: Chasqui, payload: string): Promise<void> {
  await client.queues.create({ name: 'jobs', shared: true });
  await client.queue('jobs').send({ payload });
}

test("a busy worker goes on with its owner's new queue, and stops at another user's queue of that name", () =>
  withTwoUsers(async (ana, ben) => {
    await createJobs(ana, 'first');
    const seen: unknown[] = [];
    const replaceQueue = async (message: { json(): unknown }) => {
      seen.push(message.json());
      if (seen.length === 3) {
        return void worker.stop();
      }
      await ana.queues.remove('jobs');
      await (seen.length === 1 ? createJobs(ana, 'second') : createJobs(ben, 'foreign'));
    };
    const worker = ana.queue('jobs').work(replaceQueue, { onError: () => {} });
    const { code, detail } = await rejection(worker);
    assert.equal([code, seen], ['queue_not_found', ['first', 'second']]);
    assert.match(detail!, 'now belongs to ben');
    const [kept] = await ben.queue('jobs').receiveBatch();
    assert.equal([kept!.json(), kept!.attempt], ['foreign', 1]);
  }));

test("a loop stops at another user's subscription of its name", () =>
  withTwoUsers(async (ana, ben) => {
    await ana.topics.create({ name: 'sales', partitions: 1 });
    await ana.topic('sales').publish('eu', { payload: 1 });
    const wanted = { filter: 'sales/#', start: 'earliest' } as const;
    await ana.subscriptions.put('all', wanted);
    const loop = ana.subscription('all').receive({ max: 1 });
    await (await loop.next()).value!.ack();
    await ana.subscriptions.remove('all');
    await ben.subscriptions.put('all', { ...wanted, shared: true });
    assert.is((await rejection(loop.next())).code, 'subscription_not_found');
  }));

test('a new queue is neither accepted nor refused while no node says who owns it', async () => {
  const guard = new RecreatedGroupGuard({ id: 7, owner: 'ana' }, () =>
    Promise.reject(new ChasquiError('catalog_unavailable')),
  );
  assert.is(await guard.accept('1.8.0'), false);
  assert.equal([guard.knows('1.7.0'), guard.knows('1.8.0')], [true, false]);
});

test('a new queue is not accepted on the word of a node that still describes the old one', async () => {
  const old = { id: 7, owner: 'ana' };
  const guard = new RecreatedGroupGuard(old, async () => old);

  assert.is(await guard.accept('1.8.0'), false);
  assert.is(guard.knows('1.8.0'), false);
});

test.run();
