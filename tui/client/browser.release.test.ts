import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import * as assert from 'uvu/assert';
import { type Tab, withBrowser } from '../../broker/test/rig/http/with-browser.ts';
import { nginx, withReverseProxy } from '../../broker/test/rig/network/with-reverse-proxy.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../../broker/test/rig/with-node-process.ts';
import { type Chasqui, connect } from './client.ts';

const test = testUnless(missingPackage('chromium', 'nginx'));

/** The code blocks of a page of the manual that are in this language. */
function blocksOf(page: string, language: string): string[] {
  const text = readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8');
  return [...text.matchAll(new RegExp(`\`\`\`${language}\n([\\s\\S]*?)\`\`\``, 'g'))].map(
    ([, block]) => block!,
  );
}

const pages = blocksOf('browser.md', 'html');
const addressInManual = 'http://127.0.0.1:7470';
const sdkDirectory = '/node_modules/chasqui-client/esm/';

interface Site {
  readonly url: string;
  /** The address of nginx, which stands in front of the node. */
  readonly proxy: string;
  readonly node: NodeProcess;
  readonly admin: Chasqui;
  /** Gives the site a new token, and deletes the old one. */
  replaceToken(): Promise<void>;
}

/**
 * Runs the application's server: the manual's pages at `/0` and `/1`, the SDK, the token and
 * tickets.
 */
async function withSite(body: (site: Site) => Promise<void>): Promise<void> {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await withNodeProcess({ allowedOrigins: [url] }, (node) =>
    withReverseProxy(
      nginx(blocksOf('production.md', 'nginx')[0]!.replace(addressInManual, node.address)),
      async (proxy) => {
        await using admin = await connect({ nodes: node.address, token: node.adminToken });
        await using ana = await connect({ nodes: node.address, token: node.token });
        await admin.updateClusterSettings({ closed: true });
        await admin.queues.create({ name: 'orders' });
        await admin.grants.put('ana', 'orders', ['watch']);
        await admin.grants.put('ana', 'jobs', ['admin']);
        const newToken = () =>
          ana.tokens.create({ name: 'page', pattern: 'orders', rights: ['watch'] });
        let token = await newToken();
        await using watcher = await connect({
          nodes: node.address,
          token: () => token.token,
          timeoutMs: 1_000,
        });
        const contentOf = async (path: string): Promise<[type: string, content: string]> => {
          if (path === '/token.json') {
            return ['application/json', JSON.stringify(token)];
          }
          if (path === '/ticket') {
            return [
              'application/json',
              JSON.stringify(await watcher.feedTicket({ queue: 'orders' })),
            ];
          }
          if (!path.startsWith(sdkDirectory)) {
            return [
              'text/html',
              pages[Number(path.slice(1))]?.replace(addressInManual, proxy) ?? '',
            ];
          }
          return [
            'text/javascript',
            await readFile(
              new URL(`../../${path.slice(sdkDirectory.length)}`, import.meta.url),
              'utf8',
            ),
          ];
        };
        server.on('request', (request, response) =>
          contentOf(request.url!).then(
            ([type, content]) =>
              response
                .writeHead(200, { 'content-type': type, 'cache-control': 'max-age=600' })
                .end(content),
            () => response.writeHead(503).end(),
          ),
        );
        const replaceToken = async () => {
          const { id } = token;
          token = await newToken();
          await ana.tokens.remove(id);
        };
        await body({ url, proxy, node, admin, replaceToken });
      },
    ),
  );
}

/** Waits until every tab shows as many lines as expected, and compares them. */
async function assertShown(tabs: readonly Tab[], expected: readonly string[]): Promise<void> {
  for (const tab of tabs) {
    const lines = await waitUntil(`a tab shows ${expected.at(-1)}`, async () => {
      const shown = String(await tab.evaluate("document.querySelector('pre').textContent"))
        .split('\n')
        .slice(0, -1);
      return shown.length >= expected.length && shown;
    });
    assert.equal(lines, expected);
  }
}

/**
 * Opens a page in eight tabs. Each must show every order, across the end of the token and a crash
 * of the node.
 */
async function tryPage(tabs: readonly Tab[], { node, admin, replaceToken }: Site): Promise<void> {
  const expected = ['Watching orders.'];
  const sendOrder = async (n: number) => {
    await admin.queue('orders').send({ payload: { n } });
    expected.push(`{"n":${n}}`);
    await assertShown(tabs, expected);
  };
  await assertShown(tabs, expected);
  await sendOrder(1);
  await replaceToken();
  await sendOrder(2);
  await node.kill('SIGKILL');
  // Waits until the page has met the proxy's error.
  const failures =
    "performance.getEntriesByType('resource').filter((one) => one.name.includes('/v1/feed')).length";
  const before = Number(await tabs[0]!.evaluate(failures));
  await waitUntil(
    'a tab has tried again',
    async () => Number(await tabs[0]!.evaluate(failures)) > before + 1,
  );
  await node.restart();
  expected.push('Some orders may be missing.');
  await assertShown(tabs, expected);
  await sendOrder(3);
}

/** Sends and receives in a page, which has no Buffer and no setImmediate. */
const roundTrip = (nodes: string, token: string) => `(async () => {
  const { connect } = await import(location.origin + '${sdkDirectory}tui/client/browser.js');
  const chasqui = await connect(${JSON.stringify({ nodes, token })});
  await chasqui.queues.create({ name: 'jobs' });
  const jobs = chasqui.queue('jobs');
  await jobs.send([{ payload: { ñ: 1 }, key: 'ñ' }, { payload: new Uint8Array([0, 255]).buffer }]);
  const seen = [];
  const done = new AbortController();
  await jobs.work((one) => seen.push(one.key ? one.text() : [...one.bytes()]) === 2 && done.abort(), { signal: done.signal });
  const refusal = await chasqui.queue('missing').info().catch((error) => error.code);
  return [...seen, (await jobs.info()).counts.acked, refusal];
})()`;

/** Reads one order in a page that has no token, and whose first ticket is refused. */
const watchWithTicket = (nodes: string, senderToken: string) => `(async () => {
  const { connect } = await import(location.origin + '${sdkDirectory}tui/client/browser.js');
  const sender = await connect(${JSON.stringify({ nodes, token: senderToken })});
  const visitor = await connect(${JSON.stringify({ nodes })});
  const tickets = ['ended', (await (await fetch('/ticket', { method: 'POST' })).json()).ticket];
  const onOpen = () => sender.queue('orders').send({ payload: 4 });
  return (await visitor.queue('orders').feed({ ticket: () => tickets.shift(), onOpen }).next()).value.json();
})()`;

test('the pages of the manual have at most 20 lines', () => {
  assert.equal(
    pages.map((page) => page.trimEnd().split('\n').length <= 20),
    [true, true],
  );
});

for (const [index, name] of ['the SDK', 'EventSource'].entries()) {
  test(`the manual's page with ${name} survives eight tabs, the end of its token and a restart behind nginx`, () =>
    withSite((site) =>
      withBrowser(async (open) => {
        const tabs: Tab[] = [];
        while (tabs.length < 8) {
          tabs.push(await open(`${site.url}/${index}`));
        }
        await tryPage(tabs, site);
        if (index > 0) {
          return;
        }
        assert.is(await tabs[0]!.evaluate(watchWithTicket(site.proxy, site.node.adminToken)), 4);
        assert.equal(await tabs[0]!.evaluate(roundTrip(site.proxy, site.node.token)), [
          '{"ñ":1}',
          [0, 255],
          2,
          'queue_not_found',
        ]);
      }),
    ));
}

test.run();
