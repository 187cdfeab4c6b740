/**
 * Receives orders as server-sent events, without the SDK, until Ctrl-C. Any language with HTTP can do the same. After a
 * lost connection it reconnects with `Last-Event-ID`.
 *
 *     node dist/examples/events/events.js [QUEUE]                    default: orders
 *
 * Environment: CHASQUI_URL and CHASQUI_TOKEN.
 */
import { setTimeout as pause } from 'node:timers/promises';

const [queue = 'orders'] = process.argv.slice(2);
const { CHASQUI_URL: broker, CHASQUI_TOKEN: token } = process.env;
if (!broker) fail('Set CHASQUI_URL to the address of a node, such as http://127.0.0.1:7470.');
if (!token) fail('Set CHASQUI_TOKEN to a token from `chasqui token create events --consume --raw`.');
const url = `${broker}/v1/queues/${encodeURIComponent(queue)}`;
const authorization = `Bearer ${token}`;

const stop = new AbortController();
process.once('SIGINT', () => stop.abort());
process.once('SIGTERM', () => stop.abort());

interface Message {
  readonly id: string;
  readonly lease: string;
  readonly attempt: number;
  readonly payload: { readonly order: number };
}

async function handle({ id, lease, attempt, payload }: Message): Promise<void> {
  console.log(`order ${payload.order}, message ${id}, attempt ${attempt}`);
  const headers = { authorization, 'content-type': 'application/json' };
  await fetch(`${url}/settle`, { method: 'POST', headers, body: JSON.stringify({ ack: [lease] }) });
}

let lastEventId = '';

/** Reads events until the stream ends. An empty line ends an event. A line that begins with a colon is a comment. */
async function follow(): Promise<void> {
  const headers = { authorization, ...(lastEventId === '' ? {} : { 'last-event-id': lastEventId }) };
  const answer = await fetch(`${url}/events`, { headers, signal: stop.signal });
  // A retry cannot mend a wrong token, a missing right or a missing queue.
  if ([401, 403, 404].includes(answer.status)) fail(await answer.text());
  if (!answer.ok) throw new Error(await answer.text());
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
      if (fields.get('event') === 'end') console.log(`the stream ended: ${fields.get('data')}`);
      if (!fields.has('id')) continue;
      lastEventId = fields.get('id')!;
      await handle(JSON.parse(fields.get('data')!) as Message);
    }
  }
}

while (!stop.signal.aborted) {
  try {
    await follow();
  } catch (error) {
    if (!stop.signal.aborted) console.log(`reconnecting in a second: ${(error as Error).message}`);
  }
  await pause(1_000, undefined, { signal: stop.signal }).catch(() => {});
}
console.log('stopped');

function fail(message: string): never {
  console.error(message);
  process.exit(1);
}
