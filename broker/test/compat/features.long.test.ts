import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test } from 'uvu';
import type * as browser from '../../../tui/client/browser.ts';
import { withNode } from '../rig/with-node.ts';
import { programs as programsOfLevel6 } from './programs/8cfcedac/features.ts';
import { programs as programsOfLevel7 } from './programs/53d98636/features.ts';
import { programs as upToLevel4 } from './programs/c4bb6b09/features.ts';
import { programs as programsOfLevel8 } from './programs/dbfc4a4f/features.ts';
import { programs as programsOfLevel5 } from './programs/e2a567f4/features.ts';
import { unpackRelease } from './releases.ts';

const upToLevel5 = { ...upToLevel4, ...programsOfLevel5 };
const upToLevel6 = { ...upToLevel5, ...programsOfLevel6 };
const upToLevel7 = { ...upToLevel6, ...programsOfLevel7 };
const upToLevel8 = { ...upToLevel7, ...programsOfLevel8 };
const bothEntries = ['client', 'browser'];
const packages = [
  { name: "today's SDK", dist: 'dist', entries: bothEntries, programs: upToLevel8 },
  {
    name: 'the SDK of c4bb6b09',
    dist: unpackRelease('c4bb6b09').dist,
    entries: bothEntries,
    programs: upToLevel4,
  },
  {
    name: 'the SDK of e2a567f4',
    dist: unpackRelease('e2a567f4').dist,
    entries: ['client'],
    programs: upToLevel5,
  },
  {
    name: 'the SDK of 8cfcedac',
    dist: unpackRelease('8cfcedac').dist,
    entries: ['client'],
    programs: upToLevel6,
  },
  {
    name: 'the SDK of 53d98636',
    dist: unpackRelease('53d98636').dist,
    entries: ['client'],
    programs: upToLevel7,
  },
  {
    name: 'the SDK of dbfc4a4f',
    dist: unpackRelease('dbfc4a4f').dist,
    entries: ['client'],
    programs: upToLevel8,
  },
];

for (const { name, dist, entries, programs } of packages) {
  for (const entry of entries) {
    const sdk: typeof browser = await import(
      pathToFileURL(join(dist, 'tui/client', `${entry}.js`)).href
    );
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
