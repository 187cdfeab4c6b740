/**
 * Receives orders as server-sent events, without the SDK, until Ctrl-C. Any language with HTTP can
 * do the same. After a lost connection it reconnects with `Last-Event-ID`. The example `producer`
 * sends the orders. With `npm start` running:
 *
 *     CHASQUI_TOKEN=$(./chasqui token create events --consume --raw) node dist/examples/events/events.js
 *
 * Its argument is the queue, by default `orders`. Set CHASQUI_URL if the node is not at
 * http://127.0.0.1:7470.
 */
import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';

const [queue = 'orders'] = process.argv.slice(2);
const broker = process.env.CHASQUI_URL || 'http://127.0.0.1:7470';
const token = process.env.CHASQUI_TOKEN;
if (!token) {
  fail('Set CHASQUI_TOKEN to a token from `chasqui token create events --consume --raw`.');
}
const url = `${broker}/v1/queues/${encodeURIComponent(queue)}`;
const authorization = `Bearer ${token}`;
const consumer = `${hostname()}:${process.pid}`;

const stop = new AbortController();
process.once('SIGINT', () => stop.abort());
process.once('SIGTERM', () => stop.abort());

// The end of a stream ends its leases, so a stop closes the stream only after the running job.
const stream = new AbortController();
let job = Promise.resolve();
stop.signal.addEventListener('abort', () => job.then(() => stream.abort()));

interface Message {
  readonly id: string;
  readonly lease: string;
  readonly attempt: number;
  /** Absent if the payload is neither JSON nor text. */
  readonly payload?: { readonly order?: unknown; readonly ms?: number } | null;
}

/** Does one job, and extends its lease meanwhile. */
async function handle({ id, lease, attempt, payload }: Message, leaseMs: number): Promise<void> {
  if (typeof payload?.order !== 'number') {
    console.log(`message ${id} is not an order, and becomes a dead letter`);
    return settle(id, { reject: [{ lease, reason: 'not an order' }] });
  }

  const extensions = setInterval(() => settle(id, { extend: [{ lease, leaseMs }] }), leaseMs / 3);
  try {
    await pause(payload.ms ?? 0); // Your work goes here.
  } catch (error) {
    console.log(`message ${id} has failed: ${error}`);
    // The broker takes 1,024 bytes of valid UTF-8.
    const text = String(error).slice(0, 300).toWellFormed();
    return settle(id, { nack: [{ lease, error: text, delayMs: 1_000 * attempt }] });
  } finally {
    clearInterval(extensions);
  }

  console.log(`order ${payload.order}, message ${id}, attempt ${attempt}`);
  await settle(id, { ack: [lease] });
}

/** Settles or extends one lease. A failure is only reported, because the message then returns. */
async function settle(id: string, request: object): Promise<void> {
  try {
    const answer = await call('/settle', {
      method: 'POST',
      headers: { authorization, 'content-type': 'application/json' },
      body: JSON.stringify({ ...request, late: true }),
      signal: AbortSignal.timeout(10_000),
    });
    // The status is 200 even if the lease is refused.
    const { results } = (await answer.json()) as { results: [{ error?: { code: string } }] };
    if (results[0].error) {
      throw new Error(results[0].error.code);
    }
  } catch (error) {
    console.log(`message ${id} may be delivered again: ${(error as Error).message}`);
  }
}

/** Calls the queue. Throws if a retry may help, and otherwise ends the program. */
async function call(path: string, request: RequestInit): Promise<Response> {
  const answer = await fetch(`${url}${path}`, request);
  // A retry cannot fix a wrong token or a missing permission.
  if ([401, 403].includes(answer.status)) {
    fail(await answer.text());
  }
  if (answer.status === 404) {
    throw new Error(`there is no queue ${queue} yet; the example producer creates it`);
  }
  if (!answer.ok) {
    throw new Error(await answer.text());
  }
  return answer;
}

let lastEventId = '';

/**
 * Reads events until the stream ends. An empty line ends an event. A line that begins with a colon
 * is a comment.
 */
async function follow(): Promise<void> {
  const { signal } = stream;
  const info = await call('', { headers: { authorization }, signal });
  const { leaseMs } = ((await info.json()) as { options: { leaseMs: number } }).options;

  const headers = {
    authorization,
    ...(lastEventId === '' ? {} : { 'last-event-id': lastEventId }),
  };
  // The stream brings one message at a time: a second one would use up its lease while it waits.
  const query = new URLSearchParams({ max: '1', leaseMs: `${leaseMs}`, consumer });
  const answer = await call(`/events?${query}`, { headers, signal });

  let text = '';
  for await (const chunk of answer.body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    for (let end = text.indexOf('\n\n'); end >= 0; end = text.indexOf('\n\n')) {
      const fields = new Map(
        text
          .slice(0, end)
          .split('\n')
          .map((line) => line.split(/: (.*)/s) as [string, string]),
      );
      text = text.slice(end + 2);
      if (fields.get('event') === 'end') {
        console.log(`the stream ended: ${fields.get('data')}`);
      }
      if (!fields.has('id') || stop.signal.aborted) {
        continue;
      }
      lastEventId = fields.get('id')!;
      job = handle(JSON.parse(fields.get('data')!) as Message, leaseMs);
      await job;
    }
  }
}

while (!stop.signal.aborted) {
  try {
    await follow();
  } catch (error) {
    if (!stop.signal.aborted) {
      console.log(`reconnecting to ${broker} in a second: ${(error as Error).message}`);
    }
  }
  await pause(1_000, undefined, { signal: stop.signal }).catch(() => {});
}
console.log('stopped');

function fail(message: string): never {
  console.error(message);
  process.exit(1);
}
