import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test } from 'uvu';
import type * as browser from '../../../tui/client/browser.ts';
import { withNode } from '../rig/with-node.ts';
import { programs } from './programs/c4bb6b09/features.ts';
import { unpackRelease } from './releases.ts';

const packages = { "today's SDK": 'dist', 'the SDK of c4bb6b09': unpackRelease('c4bb6b09').dist };

for (const [name, dist] of Object.entries(packages)) {
  for (const entry of ['client', 'browser']) {
    const sdk: typeof browser = await import(pathToFileURL(join(dist, 'tui/client', `${entry}.js`)).href);
    for (const [title, program] of Object.entries(programs)) {
      test(`${name}, entry ${entry}: ${title}`, () =>
        withNode({ store: 'memory:' }, async ({ address, adminToken }) => {
          await using chasqui = await sdk.connect({ nodes: address, token: adminToken });
          await program(chasqui, sdk);
        }));
    }
  }
}

test.run();
