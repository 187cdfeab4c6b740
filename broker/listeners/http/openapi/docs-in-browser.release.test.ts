import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import * as assert from 'uvu/assert';
import { pageShowing } from '../../../test/rig/http/with-browser.ts';
import { missingPackage, testUnless } from '../../../test/rig/test-unless.ts';
import { withNode } from '../../../test/rig/with-node.ts';

const test = testUnless(missingPackage('chromium'));
const permission = 'Permission: ';

test('a browser without a network shows the reference, sending first: routes, who may call them, examples and errors', () =>
  withNode({}, async ({ address }) => {
    const text = await pageShowing(`${address}/docs`, [
      'Send a batch to a queue',
      permission,
      'All were accepted',
      'queue_not_found',
    ]);
    assert.match(text, 'OpenAPI 3.1.0');
  }));

/** A proxy that serves the node under a path of its own. */
async function withBasePath(
  address: string,
  basePath: string,
  body: (url: string) => Promise<void>,
): Promise<void> {
  const proxy = createServer(({ url = '', method, headers }, response) => {
    if (!url.startsWith(`${basePath}/`)) {
      return void response.writeHead(404).end();
    }
    const path = url.slice(basePath.length);
    request(address + path, { method, headers }, (upstream) => {
      upstream.pipe(response.writeHead(upstream.statusCode!, upstream.headers));
    }).end();
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  try {
    await body(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}${basePath}`);
  } finally {
    proxy.closeAllConnections();
    proxy.close();
  }
}

test('the reference works behind a proxy that serves the node under a base path', () =>
  withNode({}, ({ address }) =>
    withBasePath(address, '/mq', async (url) => {
      const text = await pageShowing(`${url}/docs`, [permission, 'Server']);
      // The rendered text has spaces between the parts of a URL.
      assert.match(text.replaceAll(' ', ''), `Server:${url}`);
    }),
  ));

test.run();
