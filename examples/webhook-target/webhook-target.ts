/**
 * Receives the requests of a webhook until Ctrl-C. It verifies each signature, runs a message once
 * although it may arrive twice, and tells the broker whether the message or this server is at
 * fault. It needs the package `standardwebhooks`, which `npm test` installs in the clone. With
 * `npm start -- --webhook-allow 127.0.0.1` running:
 *
 *     export WEBHOOK_SECRET=whsec_$(openssl rand -base64 32)
 *     ./chasqui queue create orders --webhook http://127.0.0.1:3000 \
 *         --webhook-secret $WEBHOOK_SECRET
 *     ./chasqui queue send orders '{"order":42}'
 *     node dist/examples/webhook-target/webhook-target.js
 *
 * Set HOST and PORT to listen on another address.
 */
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Webhook } from 'standardwebhooks';

const { WEBHOOK_SECRET: secret, HOST: host = '127.0.0.1', PORT: port = '3000' } = process.env;
if (!secret) {
  console.error("Set WEBHOOK_SECRET to the webhook's secret.");
  process.exit(1);
}

const webhook = new Webhook(secret);
const bodyBytesMax = 4 * 1024 * 1024;

/**
 * The running jobs and the latest finished ones, by `webhook-id`. This memory covers one process.
 * To cover restarts and several servers too, store the id in the transaction of your work.
 */
const jobs = new Map<string, Promise<void>>();
const jobsMax = 10_000;

/** A failure of your database or of another service, which says nothing about the message. */
class Unavailable extends Error {}

/** Does one job. Throw `Unavailable` if every other message would fail too. */
async function handle(body: string): Promise<void> {
  const { order, ms = 0 } = JSON.parse(body);
  if (typeof order !== 'number') {
    throw new Error('not an order');
  }

  console.log(`order ${order} begins`);
  await sleep(ms); // Your work goes here.
  console.log(`order ${order} is done`);
}

/** Starts a job, or joins it if the broker has timed out and sent the message again. */
function handleOnce(id: string, body: string): Promise<void> {
  const job = jobs.get(id) ?? handle(body);
  jobs.set(id, job);
  job.catch(() => jobs.delete(id));

  if (jobs.size > jobsMax) {
    jobs.delete(jobs.keys().next().value!);
  }
  return job;
}

async function answer(request: IncomingMessage): Promise<{ status: number; text?: string }> {
  const headers = request.headers as Record<string, string>;
  // Anybody can call this server, so the size is checked before the body is read.
  if (!(Number(headers['content-length']) <= bodyBytesMax)) {
    return { status: 413 };
  }

  let body: Buffer;
  try {
    body = await buffer(request);
    webhook.verify(body, headers, { jsonParse: false });
  } catch {
    return { status: 401 };
  }

  try {
    await handleOnce(headers['webhook-id']!, String(body));
    return { status: 204 };
  } catch (error) {
    console.log(`${headers['webhook-id']} has failed: ${error}`);
    // 503 costs the message no attempt. The broker stores the text as the message's error.
    return { status: error instanceof Unavailable ? 503 : 422, text: String(error) };
  }
}

const server = createServer(async (request, response) => {
  const { status, text } = await answer(request);
  // The broker would go on using an open connection, and so keep a stopping server alive.
  response.writeHead(status, server.listening ? {} : { connection: 'close' }).end(text);
});
server.listen(Number(port), host, () => {
  console.log(`listening on http://${host}:${(server.address() as AddressInfo).port}`);
});

process.once('SIGINT', () => server.close());
process.once('SIGTERM', () => server.close());
