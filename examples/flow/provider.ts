/**
 * A mock of the slow provider that flow.ts calls. It allows 100 calls in 30 seconds, and responds
 * to further ones with status 429. The variables below change that: try LIMIT=8.
 */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const port = Number(process.env.PORT ?? 8001);
const limit = Number(process.env.LIMIT ?? 100);
const windowMs = Number(process.env.WINDOW_MS ?? 30_000);
const callMs = Number(process.env.CALL_MS ?? 1_000);

let windowEnd = 0;
let calls = 0;

/** Counts a call. Returns the seconds that the caller must wait, or 0 if the call is allowed. */
function countCall(): number {
  const now = performance.now();
  if (now >= windowEnd) {
    windowEnd = now + windowMs;
    calls = 0;
  }

  calls += 1;
  return calls > limit ? Math.ceil((windowEnd - now) / 1000) : 0;
}

const server = createServer(async (request, response) => {
  const file = await text(request).catch(() => '');
  const log = (event: string) => console.log(event, JSON.stringify(file.slice(0, 80)));
  if (!file.includes('.jpg')) {
    response.writeHead(422).end('not a picture');
    return;
  }

  const retryAfter = countCall();
  if (retryAfter > 0) {
    log('refused');
    response.writeHead(429, { 'retry-after': String(retryAfter) }).end();
    return;
  }

  log('began');
  response.on('close', () => log(response.writableEnded ? 'finished' : 'aborted'));
  await sleep(callMs);
  response.end(`small-${file.trim()}`);
});

server.listen(port, '127.0.0.1', () => {
  console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
});
