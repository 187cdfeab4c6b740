// Uses the page of the example application of flows in Chromium.
import * as assert from 'uvu/assert';
import { type Tab, withBrowser } from '../../broker/test/rig/http/with-browser.ts';
import { freePorts } from '../../broker/test/rig/network/free-ports.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withNodeProcess } from '../../broker/test/rig/with-node-process.ts';
import { type Chasqui, connect } from '../../tui/client/client.ts';
import { FlowApplication } from '../test/flow-application.ts';

const test = testUnless(missingPackage('chromium'));

interface Visit {
  readonly app: FlowApplication;
  readonly chasqui: Chasqui;
  readonly site: string;
  open(url: string): Promise<Tab>;
}

/** Runs the web server with a token that lacks the permission admin, and a browser. */
async function withVisit(body: (visit: Visit) => Promise<void>): Promise<void> {
  const [port] = await freePorts(1);

  await withNodeProcess({ allowedOrigins: [`http://127.0.0.1:${port}`] }, async (node) => {
    await using chasqui = await connect({ nodes: node.address, token: node.token });
    const { token } = await chasqui.tokens.create({
      name: 'site',
      pattern: '*',
      rights: ['publish', 'consume'],
    });
    using app = new FlowApplication(node.address, node.token);
    const site = await app.startSite({ PORT: `${port}`, CHASQUI_TOKEN: token });
    await withBrowser((open) => body({ app, chasqui, site, open }));
  });
}

async function shows(tab: Tab, pattern: RegExp): Promise<void> {
  const text = () => tab.evaluate("document.readyState === 'complete' && document.body.innerText");
  const isShown = async () => pattern.test(String(await text()));
  await waitUntil(`the page shows ${pattern}`, isShown, { seen: text });
}

const click = (tab: Tab, id: string) => tab.evaluate(`document.getElementById('${id}').click()`);

async function startAlbum({ site, open }: Visit): Promise<Tab> {
  const tab = await open(site);
  await shows(tab, /Start an album/);
  await click(tab, 'start');
  await shows(tab, /Waiting|ready/);
  return tab;
}

test('the page shows the progress through a deploy, and the end also to a later visitor', () =>
  withVisit(async (visit) => {
    const { app, chasqui, open } = visit;
    await app.startProvider({ LIMIT: '6', CALL_MS: '500' });
    const workers = await app.startWorkers();
    const tab = await startAlbum(visit);
    await shows(tab, /\b6 of 20/);

    // Only the feed has this value.
    const url = String(await tab.evaluate('location.href'));
    await chasqui.topic('progress').publish(url.split('#')[1]!, { payload: { done: 7 } });
    await shows(tab, /\b7 of 20/);

    workers.interrupt('SIGTERM');
    await workers.end();
    await app.startProvider({ CALL_MS: '10' });
    await app.startWorkers();

    await shows(tab, /Finished/);
    await shows(await open(url), /Finished/);
  }));

test("the cancel button aborts the album's calls, and leaves another visitor's album", () =>
  withVisit(async (visit) => {
    const { app, chasqui } = visit;
    await app.startProvider({ CALL_MS: '600000' });
    await app.startWorkers();
    const first = await startAlbum(visit);
    await app.untilCalls('began', 2);
    const second = await startAlbum(visit);

    await click(first, 'cancel');

    await shows(first, /Cancelled/);
    await app.untilCalls('aborted', 2);
    await app.untilCalls('began', 4);
    await shows(second, /Waiting/);
    assert.is((await chasqui.queue('thumbnails').info()).counts.dropped, 20);
  }));

test('the server gives no ticket for a wildcard, and a ticket opens no other album', () =>
  withVisit(async ({ app, site }) => {
    await app.startWorkers();
    const watch = (id: string) => fetch(`${site}/albums/${id}/watch`, { method: 'POST' });
    const id = crypto.randomUUID();
    const { url } = (await (await watch(id)).json()) as { url: string };
    const statusOf = async (feed: string) =>
      (await fetch(`${feed}&waitMs=1`, { headers: { accept: 'text/event-stream' } })).status;

    assert.is((await watch('*')).status, 404);
    assert.is(await statusOf(url), 200);
    assert.is(await statusOf(url.replace(id, crypto.randomUUID())), 401);
  }));

test.run();
