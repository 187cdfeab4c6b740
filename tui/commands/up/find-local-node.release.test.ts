import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { requireLocalNode } from './find-local-node.ts';

/**
 * Returns the error for a data directory whose process lives. Without `respond`, nothing listens.
 */
function errorFor(respond?: RequestListener): Promise<string> {
  return withTemporaryDirectory(async (data) => {
    const server = createServer(respond).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    writeFileSync(join(data, 'node.json'), JSON.stringify({ address, pid: process.pid }));
    if (respond === undefined) {
      server.close();
    }

    const found = requireLocalNode(data, new AbortController().signal);
    return await found.then(String, String).finally(() => server.close());
  });
}

test('a node that is not ready or is frozen differs from a node.json that a crash has left', async () => {
  const [unready, frozen] = await Promise.all([
    errorFor((_, response) => response.writeHead(503).end()),
    errorFor(() => {}),
  ]);

  assert.match(unready, /runs at http:\S+, but it is not ready/);
  assert.match(frozen, /runs at http:\S+, but it is not responding/);
  assert.match(await errorFor(), 'No node serves on the data directory');
});

test.run();
