import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { Chasqui } from '../../client/client.ts';
import { detailsOf, withScreen } from '../test/with-screen.ts';

/** Sends a message for each error, and fails it with that error. */
async function fail(client: Chasqui, name: string, ...errors: string[]): Promise<void> {
  await client.queues.create({ name, retryDelayMs: 600_000 }).catch(() => {});
  for (const error of errors) {
    await client.queue(name).send({ payload: { to: 'ada@example.test' } });
    for (const message of await client.queue(name).receiveBatch({ max: 1 })) {
      await message.nack({ error });
    }
  }
}

const tenants = ['a.mail', 'b.mail', 'c.mail', 'd.mail', 'e.mail'];

async function failTenants(client: Chasqui): Promise<void> {
  for (const name of tenants) {
    await fail(client, name, 'smtp 421 try later', 'smtp 421 try later');
  }
  await fail(client, 'a.mail', 'unknown country');
}

const retrying = async (client: Chasqui, name: string) => (await client.queues.info(name)).retrying;

test('one error in many queues is one row, and R shows their number before it retries only that error', () =>
  withScreen({ given: failTenants }, async (ui, client) => {
    assert.match(
      await ui.resize(80, 24),
      /▸ ✖ 5 queues +Failing: smtp 421 try later.*Queues.*Topics/s,
    );
    await ui.resize(120, 50);
    const details =
      /5 queues since \d\d:.* 10 waiting for a retry\..*ada@example.test.*failed .*R retry 10/;
    await waitUntil('the details are complete', () => details.test(detailsOf(ui)), {
      seen: () => ui.text,
    });
    await ui.press('R');
    await ui.until(/10 messages in 5 queues.*Retry them now/s);
    assert.is(await retrying(client, 'e.mail'), 2);
    await ui.press('<enter>');
    await ui.until(/10 messages ready now in 5 queues/);
    assert.equal(await Promise.all(tenants.map((name) => retrying(client, name))), [1, 0, 0, 0, 0]);
  }));

test('R on an error of a single queue leaves its other errors waiting', () =>
  withScreen(
    { given: (client) => fail(client, 'pay', 'no bank', 'no bank', 'no card') },
    async (ui, client) => {
      assert.match(await ui.press('R'), '2 messages ready now');
      assert.is(await retrying(client, 'pay'), 1);
    },
  ));

test('an action on many queues reports the ones that failed', () =>
  withScreen({ given: failTenants }, async (ui, client) => {
    const pause = client.queues.pause.bind(client.queues);
    client.queues.pause = async (name, call) => {
      if (name === 'c.mail') {
        await client.queues.remove(name);
      }
      return await pause(name, call);
    };
    await ui.press('z<enter>');
    await ui.until(/Paused 4 queues\. 1 of 5 failed, first c\.mail/);
  }));

test('a red cause says when such messages succeed again', async () => {
  const given = async (client: Chasqui) => {
    await fail(client, 'pay', ...Array<string>(10).fill('database is down'));
    const { messages } = await client.queue('pay').browse({ state: 'retrying', limit: 1 });
    await client.queue('pay').retry({ ids: [messages[0]!.id] });
    const [retried] = await client.queue('pay').receiveBatch({ max: 1 });
    await retried!.ack();
  };
  await withScreen({ given }, async (ui) => {
    assert.match(
      detailsOf(ui),
      /R retries the \d+ failed messages\. Messages like these now succeed/,
    );
  });
});

test('a key that is pressed twice does not repair the next incident', async () => {
  const given = async (client: Chasqui) => {
    await fail(client, 'first', 'bank is down', 'bank is down');
    await fail(client, 'second', 'disk is slow');
    // The retried messages leave the queue, and their cause leaves the list.
    const retry = client.queues.messages.retry.bind(client.queues.messages);
    client.queues.messages.retry = (...call) =>
      retry(...call).finally(() => client.queues.remove('first'));
  };
  await withScreen({ given }, async (ui, client) => {
    assert.match(await ui.press('RR'), 'The cursor has moved to second');
    assert.is(await retrying(client, 'second'), 1);
  });
});

test('D opens the dead letters of a subscription whose cause is selected, whichever queue comes first', async () => {
  const given = async (client: Chasqui) => {
    await client.queues.create({ name: 'calm' });
    await client.topics.create({ name: 'shop' });
    await client.subscriptions.put('billing', { filter: 'shop/#' });
    await client.topic('shop').publish('paid', { payload: 1 });
    for (const message of await client.subscription('billing').receiveBatch({ max: 1 })) {
      await message.reject('no card');
    }
  };
  await withScreen({ given }, async (ui) => {
    assert.match(detailsOf(ui), 'D dead letters');
    assert.match(await ui.press('D'), 'Dead letters of billing');
    await ui.press('<escape><tab>');
    assert.not.match(detailsOf(ui), 'D dead letters');
  });
});

test('D shows only the dead letters of the selected cause, and M redrives only those', async () => {
  const given = async (client: Chasqui) => {
    await client.queues.create({ name: 'orders' });
    for (const error of ['no card', 'no card', 'no stock']) {
      await client.queue('orders').send({ payload: 1 });
      for (const message of await client.queue('orders').receiveBatch({ max: 1 })) {
        await message.reject(error);
      }
    }
  };
  await withScreen({ given }, async (ui, client) => {
    assert.match(await ui.press('D'), /2 +rejected: no card/);
    assert.not.match(ui.text, 'no stock');
    await ui.press('M<enter>');
    await ui.until(/orders has no dead letters with this cause/);
    assert.is((await client.queues.info('orders')).counts.dead, 1);
  });
});

test('the title names the worst cause in every view, and only a new failure rings a bell that is on', () =>
  withScreen(
    { view: 'events', given: (client) => fail(client, 'old', 'was there') },
    async (ui, client) => {
      const causeIs = (title: string) =>
        waitUntil(title, () => ui.title === `${title} - chasqui local`);
      await causeIs('✖ Failing: was there (old)');
      await fail(client, 'quiet', 'not heard', 'not heard');
      await causeIs('✖ Failing: not heard (quiet)');
      assert.match(await ui.press(':bell<enter>'), 'now rings the bell');
      assert.is(ui.rings, 0);
      await fail(client, 'loud', 'heard', 'heard', 'heard');
      await causeIs('✖ Failing: heard (loud)');
      await ui.press('<ctrl-r>');
      assert.is(ui.rings, 1);
    },
  ));

test.run();
