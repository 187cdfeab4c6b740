// Takes each recipe that sends messages through failures.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../broker/test/rig/wait-until.ts';
import { type Command, example, type FailureRig, withFailureRig } from './test/failure-rig.ts';

/** Starts a recipe while the node is down, and waits for its end. */
async function runThroughRestart(rig: FailureRig, command: Command) {
  const recipe = await rig.restart('SIGKILL', async () => {
    const started = rig.start(command);
    await started.says(/chasqui: /);
    return started;
  });
  return { status: await recipe.end(), recipe };
}

test('the producer waits for the node, and says which orders a full queue has refused', () =>
  withFailureRig(async (rig) => {
    await rig.admin.queues.create({ name: 'orders', maxLength: 3 });
    await rig.allow('orders', 'publish');

    const { status, recipe } = await runThroughRestart(rig, example('producer', 'orders', '5'));
    assert.is(status, 1);
    assert.is(recipe.count(/^order \d is message/), 3);
    assert.is(recipe.count(/^order \d is not confirmed: queue_full/), 2);
    assert.is((await rig.admin.queues.info('orders')).counts.accepted, 3);
  }));

test('the publisher waits for the node, and says which events are refused', () =>
  withFailureRig(async (rig) => {
    await rig.admin.topics.create({ name: 'orders' });
    await rig.admin.subscription('all').put({ filter: 'orders/#' });
    await rig.allow('orders/eu/#', 'publish');

    const { status, recipe } = await runThroughRestart(rig, example('publisher', 'orders', '4'));
    assert.is(status, 1);
    assert.is(recipe.count(/^order [13] is not confirmed: forbidden/), 2);
    assert.is(recipe.lines.at(-1), '2 orders published');
    assert.is((await rig.admin.subscriptions.info('all')).counts.accepted, 4);
  }));

test('the repair of dead letters waits for the node, keeps headers, and goes on after a refusal', () =>
  withFailureRig(async (rig) => {
    await rig.admin.queues.create({ name: 'orders' });
    const orders = rig.admin.queue('orders');
    const headers = { customer: 'ana' };
    await orders.send([
      { payload: { amount: '1', note: 'x'.repeat(5_000) } },
      { payload: { amount: '2' }, headers },
    ]);
    for (const message of await orders.receiveBatch({ max: 2 })) {
      await message.reject('no number');
    }
    await rig.admin.queues.update('orders', { maxBytes: 4_000 });
    await rig.allow('orders', 'admin', 'publish', 'consume');

    const { status, recipe } = await runThroughRestart(rig, example('dead-letters', 'orders'));
    assert.is(status, 1);
    assert.is(recipe.count(/: not repaired: payload_too_large/), 1);
    const { messages } = await orders.browse();
    assert.equal(
      messages.map((message) => [message.payload, message.headers]),
      [[{ amount: 2 }, headers]],
    );
    assert.is((await orders.info()).counts.dead, 1);
  }));

test('the device goes on after a stop and a crash of the node, and after a refused reading', () =>
  withFailureRig(async (rig) => {
    await rig.allow('shop', 'admin', 'publish');
    await using ana = await rig.connect();
    await ana.topics.create({ name: 'shop' });
    await rig.allow('shop/freezer', 'publish');
    const device = rig.start(example('device', rig.addresses[1]), { DEVICE_TOKEN: rig.token });
    const untilReading = () => {
      const before = device.count(/^shop\/freezer/);
      return waitUntil('the device publishes', () => device.count(/^shop\/freezer/) > before);
    };
    await untilReading();

    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      await rig.restart(signal);
      await untilReading();
    }

    await rig.admin.users.update('ana', { maxBytes: 1 });
    await device.says(/refused a reading/);
    await rig.admin.users.update('ana', { maxBytes: 0 });
    await untilReading();
  }));

test.run();
