/**
 * The background work of a small shop: orders, payments in order for each account, mails at a
 * limited rate, a nightly report, and a webhook to the warehouse. Any number of these processes may
 * run, and each stops cleanly at SIGTERM. Start it, and place an order in another terminal:
 *
 *     node dist/examples/shop/shop.js
 *     ./chasqui queue send orders '{"id":1,"account":"ana","amount":25}'
 *
 * It uses the node that `npm start` runs, or the one in the variables CHASQUI_URL and
 * CHASQUI_TOKEN. It only prints its calls, and shipments wait in their queue, unless you set these
 * variables:
 *
 * - SERVICES_URL: your HTTP server, which takes POST requests at /bank, /mail, /report and
 *   /warehouse. If its address is not public, the node must allow the webhook:
 *   `npm start -- --webhook-allow 127.0.0.1`.
 * - WAREHOUSE_SECRET, which signs the webhook: `whsec_$(head -c 32 /dev/urandom | base64)`.
 * - HEALTH_PORT, if you want a health check.
 */
import { createServer } from 'node:http';
import { ChasquiError, connect, type ReceivedMessage, Reject } from 'chasqui-client';

interface Order {
  readonly id: number;
  readonly account: string;
  readonly amount: number;
}

const {
  SERVICES_URL: services,
  WAREHOUSE_SECRET: webhookSecret = '',
  HEALTH_PORT: healthPort,
} = process.env;
if (services && !webhookSecret) {
  console.error('With SERVICES_URL, also set WAREHOUSE_SECRET to a secret like whsec_….');
  process.exit(1);
}

async function call(service: string, body: object, signal: AbortSignal): Promise<void> {
  if (!services) {
    return console.log(service, JSON.stringify(body));
  }
  const { ok, status } = await fetch(`${services}/${service}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal,
  });
  if (status === 402) {
    throw new Reject('the card was declined');
  }
  if (!ok) {
    throw new Error(`${service} answered ${status}`);
  }
}

// An error of Chasqui says what is missing, so it needs no stack.
process.on('uncaughtException', (error) => {
  console.error(error instanceof ChasquiError ? `${error.code}: ${error.message}` : error);
  process.exit(1);
});

const chasqui = await connect();

await chasqui.definitions.apply({
  queues: [
    { name: 'orders' },
    // A dead payment counts as declined, so an outage of the bank must not use up its attempts.
    { name: 'payments', ordered: 'key', deadTo: 'unpaid', maxAttempts: 1_000 },
    { name: 'unpaid' },
    { name: 'mails', rate: '5/s' },
    { name: 'reports' },
    { name: 'shipments', ...(services && { webhook: `${services}/warehouse`, webhookSecret }) },
  ],
  schedules: [
    {
      name: 'nightly',
      queue: 'reports',
      cron: '0 2 * * *',
      timezone: 'America/Lima',
      overlap: 'skip',
      message: { payload: 'sales' },
    },
  ],
});

const payments = chasqui.queue('payments');
const shipments = chasqui.queue('shipments');
const mails = chasqui.queue('mails').named<{ thanks: Order; declined: Order }>();
const stop = new AbortController();
process.once('SIGINT', () => stop.abort());
process.once('SIGTERM', () => stop.abort());
const options = { concurrency: 4, timeoutMs: 60_000, stopGraceMs: 20_000, signal: stop.signal };

const workers = [
  chasqui.queue('orders').work(async (message) => {
    const order = orderIn(message);
    if (order === undefined) {
      throw new Reject('not an order of the shop');
    }
    // The dedupId makes the send safe to repeat.
    await payments.send({ payload: order, key: order.account, dedupId: message.id });
  }, options),

  payments.work(async (message, { signal }) => {
    const order = message.json<Order>();
    message.progress('waiting for the bank');
    await call('bank', order, signal);
    message.progress('paid');
    await shipments.send({ payload: order, dedupId: message.id });
    await mails.send({ name: 'thanks', payload: order, dedupId: message.id });
  }, options),

  chasqui.queue('unpaid').work(async (message) => {
    await mails.send({ name: 'declined', payload: message.json<Order>(), dedupId: message.id });
  }, options),

  mails.work(
    {
      thanks: (message, { signal }) =>
        call('mail', { ...message.json(), text: 'Thank you' }, signal),
      declined: (message, { signal }) =>
        call('mail', { ...message.json(), text: 'Your payment failed' }, signal),
    },
    options,
  ),

  chasqui
    .queue('reports')
    .work((message, { signal }) => call('report', { report: message.json() }, signal), options),
];

const health = createServer((_, response) => {
  const isHealthy = workers.every(({ state }) => state === 'polling');
  const running = workers.reduce((sum, worker) => sum + worker.running, 0);
  response.writeHead(isHealthy ? 200 : 503).end(`${running} running`);
});
if (healthPort) {
  health.listen(Number(healthPort), '127.0.0.1').unref();
}

await Promise.all(workers);
await chasqui.close();

/** The order in a message. Undefined if the payload is something else, such as plain text. */
function orderIn(message: ReceivedMessage): Order | undefined {
  try {
    const order = message.json<Order>();
    return typeof order.account === 'string' ? order : undefined;
  } catch {
    return undefined;
  }
}
