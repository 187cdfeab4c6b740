import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { startTestBroker } from 'chasqui/testing';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../../broker/test/rig/network/free-ports.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withFailureRig } from '../test/failure-rig.ts';
import { leaseMs, onQueue, runWorkerFailures } from '../test/worker-failures.ts';

const WAREHOUSE_SECRET = `whsec_${'A'.repeat(32)}`;
const shopFile = fileURLToPath(new URL('shop.js', import.meta.url));

/**
 * Plays the bank, the mail service and the warehouse. The bank declines 13, and responds when
 * `gate` has resolved and the order's `ms` have passed.
 */
async function startServices() {
  const services = {
    calls: [] as string[],
    gate: Promise.resolve(),
    isDown: false,
    url: '',
    [Symbol.dispose]: () => server.close(),
  };
  const server = createServer(async (request, response) => {
    const { id, report, amount, text, ms = 0 } = (await json(request)) as Record<string, unknown>;
    services.calls.push([request.url, id ?? report, text].join(' ').trim());
    if (request.url === '/bank') {
      await services.gate;
      await once(AbortSignal.timeout(Number(ms)), 'abort');
    }
    const bankStatus = amount === 13 ? 402 : 204;
    const status = request.url === '/bank' ? bankStatus : 204;
    response.writeHead(services.isDown ? 503 : status, { connection: 'close' }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  services.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return services;
}

test('the shop runs each job once, through a deploy of its worker and a restart of the broker', async () => {
  await using broker = await startTestBroker();
  using services = await startServices();
  using workers = new DisposableStack();
  const env = {
    ...process.env,
    ...broker.env,
    SERVICES_URL: services.url,
    WAREHOUSE_SECRET,
  };
  const startWorker = (own = {}) =>
    workers.adopt(
      spawn(process.execPath, [shopFile], {
        env: { ...env, ...own },
        stdio: 'ignore',
      }),
      (child) => child.kill('SIGKILL'),
    );
  /** Places an order, and runs `meanwhile` while the bank works on its payment. */
  const pay = async (id: number, meanwhile: () => Promise<unknown>) => {
    const gate = Promise.withResolvers<void>();
    services.gate = gate.promise;
    await broker.client.queue('orders').send({ payload: { id, account: 'ana', amount: 10 } });
    await waitUntil('the bank is called', () => services.calls.includes(`/bank ${id}`));
    await meanwhile().finally(gate.resolve);
  };

  await broker.client.queues.create({ name: 'orders' });
  const [port] = await freePorts(1);
  const first = startWorker({ HEALTH_PORT: String(port) });
  const exit = once(first, 'exit');
  await pay(1, async () => {
    const progress = async () => {
      const [payment] = (await broker.client.queue('payments').browse({ state: 'leased' }))
        .messages;
      return (await broker.client.messages.status(payment!.id)).groups[0]!.progress;
    };
    await waitUntil(
      'the payment shows its progress',
      async () => (await progress()) === 'waiting for the bank',
    );
    const health = () => fetch(`http://127.0.0.1:${port}`, { headers: { connection: 'close' } });
    await waitUntil('one job runs', async () => (await (await health()).text()) === '1 running');
    assert.is((await health()).status, 200);
    first.kill('SIGTERM');
    startWorker();
  });
  assert.equal(await exit, [0, null]);
  await pay(2, async () => {
    await broker.client.queue('orders').send({ payload: { id: 3, account: 'ana', amount: 13 } });
    // A webhook's request that a stop interrupts is sent again, so the restart waits for it.
    for (const queue of ['orders', 'shipments', 'mails']) {
      await broker.untilEmpty(queue);
    }
    await broker.restart();
  });
  await broker.client.schedules.run('nightly');
  await waitUntil('the last mail is sent', () =>
    services.calls.includes('/mail 3 Your payment failed'),
  );
  for (const queue of ['payments', 'unpaid', 'mails', 'shipments', 'reports']) {
    await broker.untilEmpty(queue);
  }

  assert.equal(
    services.calls.filter((call) => call.startsWith('/bank')),
    ['/bank 1', '/bank 2', '/bank 3'],
  );
  assert.equal(services.calls.filter((call) => !call.startsWith('/bank')).sort(), [
    '/mail 1 Thank you',
    '/mail 2 Thank you',
    '/mail 3 Your payment failed',
    '/report sales',
    '/warehouse 1',
    '/warehouse 2',
  ]);
});

test('an outage of the bank declines no payment', async () => {
  await using broker = await startTestBroker();
  using services = await startServices();
  services.isDown = true;
  await broker.client.queues.create({ name: 'orders' });
  await broker.client.queue('orders').send({ payload: { id: 1, account: 'ana', amount: 10 } });

  const env = { ...process.env, ...broker.env, SERVICES_URL: services.url, WAREHOUSE_SECRET };
  using _shop = spawn(process.execPath, [shopFile], { env, stdio: 'ignore' });
  await waitUntil('the bank is called', () => services.calls.length > 0);
  await waitUntil('the bank is called more often than the default allows', async () => {
    await broker.client.queue('payments').retry();
    return services.calls.filter((call) => call === '/bank 1').length > 5;
  });
  services.isDown = false;
  await waitUntil('the payment succeeds', async () => {
    await broker.client.queue('payments').retry();
    return services.calls.includes('/mail 1 Thank you');
  });

  assert.not(services.calls.includes('/mail 1 Your payment failed'));
});

test('the shop survives failures', () =>
  withFailureRig(async (rig) => {
    using services = await startServices();
    await rig.allow('*', 'admin', 'publish', 'consume');
    // The shop declares its queues, so it would set a shorter lease back.
    const program = readFileSync('dist/examples/shop/shop.js', 'utf8').replace(
      "name: 'payments',",
      `$& leaseMs: ${leaseMs},`,
    );
    const env = { SERVICES_URL: services.url, WAREHOUSE_SECRET };
    const shop = rig.start([process.execPath, '--input-type=module', '-e', program], env);
    await waitUntil('the shop has declared its queue', () => rig.admin.queues.info('payments'));

    await runWorkerFailures(rig, {
      ...onQueue(rig, 'payments'),
      start: () => shop,
      job: (ms) => ({ id: 1, account: 'ana', amount: 10, ms }),
      bad: { id: 2, account: 'ana', amount: 13 },
    });
    assert.ok(services.calls.includes('/mail 2 Your payment failed'));
    assert.ok(services.calls.includes('/warehouse 1'));
  }));

test.run();
