import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { freeAfterMs } from '../../auth/remove-user.ts';
import { CatalogState } from '../../core/catalog/catalog-state.ts';
import { type BrokerEdge, withBrokerEdge } from '../../test/rig/http/with-broker-edge.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { isSentBy } from './message-ownership.ts';

type Caller = Awaited<ReturnType<BrokerEdge['as']>>;

/** Sends one message to the queue `payroll`, and returns its receipt or its refusal. */
async function send(caller: Caller, message: object) {
  const messages = [{ queue: 'payroll', payload: 'secret', ...message }];
  return (await caller('POST', '/v1/messages', { json: { messages } })).body.results[0];
}

/**
 * Creates the private queue `payroll`. `newLeo` registers a user `leo`, who may only send to it.
 */
async function payrollOf({ as }: BrokerEdge) {
  const boss = await as('admin');
  await boss('POST', '/v1/queues', { json: { name: 'payroll', private: true, dedupUntil: 'end' } });
  const newLeo = async () => {
    const leo = await as('leo');
    await boss('PUT', '/v1/grants/leo/payroll', { json: { rights: ['publish'] } });
    return leo;
  };
  return { boss, newLeo };
}

/**
 * Deletes `leo`, and frees the name as early as the node allows it. Returns the time that this
 * took.
 */
async function freeLeo({ clock }: BrokerEdge, boss: Caller): Promise<number> {
  await boss('DELETE', '/v1/users/leo');
  const deletedAt = clock.now();
  let status: number | undefined;
  void boss('DELETE', '/v1/users/leo/reservation').then((response) => (status = response.status));
  await waitUntil('the name is free', () => {
    if (status === undefined) {
      clock.tick(250);
    }
    return status === 204;
  });
  return clock.now() - deletedAt;
}

test("a new user of a freed name reads neither the old user's message nor its end, but reads their own", () =>
  withBrokerEdge(async (edge) => {
    const { boss, newLeo } = await payrollOf(edge);
    const readsOf = async (caller: Caller, id: string) => {
      const { refused } = (await caller('POST', '/v1/messages/ends', { json: { ids: [id] } })).body;
      return [(await caller('GET', `/v1/messages/${id}`)).status, refused[0]?.error.code];
    };
    const oldLeo = await newLeo();
    const { id } = await send(oldLeo, {});
    assert.equal(await readsOf(oldLeo, id), [200, undefined]);

    assert.ok((await freeLeo(edge, boss)) >= freeAfterMs);
    const leo = await newLeo();
    assert.equal(await readsOf(leo, id), [404, 'message_not_found']);
    assert.equal(await readsOf(leo, (await send(leo, {})).id), [200, undefined]);
  }));

test("a new user of a freed name replaces their own jobs, and none of the old user's", () =>
  withBrokerEdge(async (edge) => {
    const { boss, newLeo } = await payrollOf(edge);
    const replace = async (caller: Caller, dedupId: string) =>
      (await send(caller, { dedupId, replace: true })).error?.code;
    const oldLeo = await newLeo();
    for (const id of 'abcdea') {
      assert.is(await replace(oldLeo, id), undefined);
    }

    await freeLeo(edge, boss);
    const leo = await newLeo();
    for (const id of 'xyzxyz') {
      assert.is(await replace(leo, id), undefined);
    }
    for (const id of 'abcde') {
      assert.is(await replace(leo, id), 'forbidden');
    }
    assert.is((await boss('GET', '/v1/queues/payroll')).body.counts.ready, 8);
  }));

test("a new user of a freed name gets neither the old user's kept id nor a job that is moved back", () =>
  withBrokerEdge(async (edge) => {
    const { boss, newLeo } = await payrollOf(edge);
    const receive = async (queue: string) =>
      (await boss('POST', `/v1/queues/${queue}/receive`, { json: {} })).body.messages[0];
    const move = async (from: string, to: string) => {
      const { id, lease } = await receive(from);
      await boss('POST', `/v1/queues/${from}/copy`, { json: { to, ids: [id] } });
      await boss('POST', `/v1/queues/${from}/settle`, { json: { ack: [lease] } });
    };
    await boss('POST', '/v1/queues', { json: { name: 'parked' } });
    await boss('PATCH', '/v1/queues/payroll', { json: { keepAckedIds: true } });
    const oldLeo = await newLeo();
    await send(oldLeo, { dedupId: 'moved' });
    await move('payroll', 'parked');
    await send(oldLeo, { dedupId: 'kept' });
    const { lease } = await receive('payroll');
    await boss('POST', '/v1/queues/payroll/settle', { json: { ack: [lease] } });

    await freeLeo(edge, boss);
    const leo = await newLeo();
    await move('parked', 'payroll');
    for (const dedupId of ['kept', 'moved']) {
      assert.is((await send(leo, { dedupId, replace: true })).error?.code, 'forbidden', dedupId);
    }
    assert.is((await receive('payroll')).dedupId, 'moved');
  }));

test("a new user of a freed name gets neither the old user's pruned result nor its id", () =>
  withBrokerEdge(
    async (edge) => {
      const { boss, newLeo } = await payrollOf(edge);
      const payroll = '/v1/queues/payroll';
      await boss('PATCH', payroll, { json: { keepAckedIds: true } });
      const { id } = await send(await newLeo(), { dedupId: 'kept' });
      const { lease } = (await boss('POST', `${payroll}/receive`, { json: {} })).body.messages[0];
      await boss('POST', `${payroll}/settle`, { json: { ackWithResult: [{ lease, result: 1 }] } });

      await freeLeo(edge, boss);
      const { log } = edge.runtime.runner(Number.parseInt(id, 10))!;
      const end = log.highWatermark;
      await waitUntil('the job is pruned', async () => {
        await boss('PATCH', payroll, { json: { description: `${log.highWatermark}`.padEnd(200) } });
        edge.clock.tick(50);
        return log.floor > end;
      });

      const leo = await newLeo();
      assert.is((await boss('GET', `/v1/messages/${id}/end`)).body.result, 1);
      assert.is((await leo('GET', `/v1/messages/${id}/end`)).body.code, 'message_not_found');
      assert.is((await send(leo, { dedupId: 'kept', replace: true })).error?.code, 'forbidden');
    },
    { maintenance: { checkpointEntries: 1, checkpointMs: 0, history: { bytes: 2_000, ms: 1e9 } } },
  ));

test('a message may seem 2 s older than its sender, and have any age in a queue that is younger than the sender', () => {
  const catalog = new CatalogState();
  catalog.apply(5, { userDefined: { name: 'leo', createdAt: 10_000 } });
  const isLeos = (stream: number, sentAt: number) =>
    isSentBy(catalog, { user: 'leo', admin: false }, { stream, sender: 'leo', sentAt });
  assert.equal([isLeos(4, 8_000), isLeos(4, 7_999), isLeos(6, 1)], [true, false, true]);
});

test.run();
