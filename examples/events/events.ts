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
import { setTimeout as pause } from 'node:timers/promises';

const [queue = 'orders'] = process.argv.slice(2);
const broker = process.env.CHASQUI_URL || 'http://127.0.0.1:7470';
const token = process.env.CHASQUI_TOKEN;
if (!token) {
  fail('Set CHASQUI_TOKEN to a token from `chasqui token create events --consume --raw`.');
}
const url = `${broker}/v1/queues/${encodeURIComponent(queue)}`;
const authorization = `Bearer ${token}`;

const stop = new AbortController();
process.once('SIGINT', () => stop.abort());
process.once('SIGTERM', () => stop.abort());

interface Message {
  readonly id: string;
  readonly lease: string;
  readonly attempt: number;
  /** Absent if the payload is neither JSON nor text. */
  readonly payload?: { readonly order?: unknown } | null;
}

async function handle({ id, lease, attempt, payload }: Message): Promise<void> {
  const isOrder = typeof payload?.order === 'number';
  if (isOrder) {
    console.log(`order ${payload.order}, message ${id}, attempt ${attempt}`);
  } else {
    console.log(`message ${id} is not an order, and becomes a dead letter`);
  }
  const outcome = isOrder ? { ack: [lease] } : { reject: [{ lease, reason: 'not an order' }] };
  const headers = { authorization, 'content-type': 'application/json' };
  await fetch(`${url}/settle`, { method: 'POST', headers, body: JSON.stringify(outcome) });
}

let lastEventId = '';

/**
 * Reads events until the stream ends. An empty line ends an event. A line that begins with a colon
 * is a comment.
 */
async function follow(): Promise<void> {
  const headers = {
    authorization,
    ...(lastEventId === '' ? {} : { 'last-event-id': lastEventId }),
  };
  const answer = await fetch(`${url}/events`, { headers, signal: stop.signal });
  // A retry cannot mend a wrong token or a missing right.
  if ([401, 403].includes(answer.status)) {
    fail(await answer.text());
  }
  if (answer.status === 404) {
    throw new Error(`there is no queue ${queue} yet; the example producer creates it`);
  }
  if (!answer.ok) {
    throw new Error(await answer.text());
  }
  let text = '';
  for await (const chunk of answer.body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    for (let end = text.indexOf('\n\n'); end >= 0; end = text.indexOf('\n\n')) {
      const fields = new Map(
        text
          .slice(0, end)
          .split('\n')
          .map((line) => line.split(/: (.*)/) as [string, string]),
      );
      text = text.slice(end + 2);
      if (fields.get('event') === 'end') {
        console.log(`the stream ended: ${fields.get('data')}`);
      }
      if (!fields.has('id')) {
        continue;
      }
      lastEventId = fields.get('id')!;
      await handle(JSON.parse(fields.get('data')!) as Message);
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
