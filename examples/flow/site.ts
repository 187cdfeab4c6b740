/**
 * The web server of the flow. Its page starts an album, shows the progress, and can cancel it.
 * flow.ts says how to run it. The token stays here: a page gets only a ticket for its own album.
 *
 * It has no login, so whoever knows an album's random id may watch and cancel it.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ChasquiError, connect } from 'chasqui-client';

// An error of Chasqui says what is missing, so it needs no stack.
process.on('uncaughtException', (error) => {
  console.error(error instanceof ChasquiError ? `${error.code}: ${error.message}` : error);
  process.exit(1);
});

/** The address at which a visitor's browser reaches the broker. */
const brokerUrl = process.env.CHASQUI_URL?.split(',')[0] ?? 'http://127.0.0.1:7470';
const page = readFileSync('examples/flow/page.html');
const chasqui = await connect();
const albums = chasqui.queue('albums');

async function start() {
  const id = randomUUID();
  const files = Array.from({ length: 20 }, (_, index) => `${index + 1}.jpg`);
  const tenant = 'demo'; // Take it from your login.

  await albums.send({ payload: { id, files }, dedupId: id, key: tenant });
  return { id };
}

async function status(id: string) {
  const job = await albums.find(id);
  return { ...(job?.progress as object), state: job?.state ?? 'unknown' };
}

async function watch(id: string) {
  const filter = `progress/${id}`;
  const { ticket } = await chasqui.feedTicket({ filter });
  return { url: `${brokerUrl}/v1/feed?${new URLSearchParams({ filter, ticket })}` };
}

async function cancel(id: string) {
  await albums.cancel(id);
  // During a deploy no worker has the parent, so it cannot cancel its children.
  await chasqui.queue('thumbnails').cancelPrefix(`${id}/`);

  const news = await status(id);
  await chasqui.topic('progress').publish(id, { payload: news });
  return news;
}

// An id must be a UUID. Any other text could have a wildcard, and watch the albums of others.
const routes = [
  { pattern: /^POST \/albums$/, run: start },
  { pattern: /^GET \/albums\/([\da-f-]{36})$/, run: status },
  { pattern: /^POST \/albums\/([\da-f-]{36})\/watch$/, run: watch },
  { pattern: /^POST \/albums\/([\da-f-]{36})\/cancel$/, run: cancel },
];

const server = createServer(async ({ method, url }, response) => {
  if (url === '/') {
    response.writeHead(200, { 'content-type': 'text/html' }).end(page);
    return;
  }

  const request = `${method} ${url}`;
  const route = routes.find(({ pattern }) => pattern.test(request));
  if (route === undefined) {
    response.writeHead(404).end('There is no such page.');
    return;
  }

  try {
    const [, id = ''] = route.pattern.exec(request)!;
    const body = JSON.stringify(await route.run(id));
    response.writeHead(200, { 'content-type': 'application/json' }).end(body);
  } catch (error) {
    console.error(String(error));
    response.writeHead(503).end("That failed. The server's log has the reason.");
  }
});

server.listen(Number(process.env.PORT ?? 8000), '127.0.0.1', () => {
  console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
});
