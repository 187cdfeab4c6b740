import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test } from 'uvu';
import type * as browser from '../../../tui/client/browser.ts';
import type { Chasqui } from '../../../tui/client/client.ts';
import { withNode } from '../rig/with-node.ts';
import { programs as ofLevel11 } from './programs/2de6c24a/features.ts';
import { programs as ofLevel6 } from './programs/8cfcedac/features.ts';
import { programs as ofLevel7 } from './programs/53d98636/features.ts';
import { programs as ofLevel10 } from './programs/87ad01de/features.ts';
import { programs as brokenBy2de6c24a } from './programs/87ad01de/repaired.ts';
import { programs as ofLevel9 } from './programs/3654ef45/features.ts';
import { programs as withOwnEnd } from './programs/3654ef45/own-end.ts';
import { programs as withOwnProperties } from './programs/3654ef45/own-properties.ts';
import { programs as upToLevel4 } from './programs/c4bb6b09/features.ts';
import { programs as ofLevel8 } from './programs/dbfc4a4f/features.ts';
import { programs as ofLevel5 } from './programs/e2a567f4/features.ts';
import { type Commit, releases } from './releases.ts';

type Programs = Record<string, (chasqui: Chasqui, sdk: typeof browser) => Promise<void>>;

/** The older programs that fail with the SDK of a release, whatever the node. */
const brokenBy: Partial<Record<Commit, Programs>> = {
  '87ad01de': { ...withOwnProperties, ...withOwnEnd },
  '2de6c24a': brokenBy2de6c24a,
};

/** The programs for the features that each release added. */
const featuresOf: Record<Commit, Programs> = {
  '1e71801': {},
  c4bb6b09: upToLevel4,
  e2a567f4: ofLevel5,
  '8cfcedac': ofLevel6,
  '53d98636': ofLevel7,
  dbfc4a4f: ofLevel8,
  '3654ef45': { ...ofLevel9, ...brokenBy['87ad01de'] },
  '87ad01de': { ...ofLevel10, ...brokenBy['2de6c24a'] },
  '2de6c24a': ofLevel11,
  e83e3f80: {},
};

/** The compiled file of a frozen example. */
export const frozenProgram = (name: string): string =>
  join(import.meta.dirname, 'programs', `${name}.js`);

interface Sdk {
  /** The directory `dist` of a package. */
  readonly dist: string;
  readonly entry: 'client' | 'browser';
  /** The newest release whose features the SDK has. */
  readonly upTo: Commit;
}

/** Adds a test for each frozen program that this SDK can run. */
export async function testFeatures(name: string, { dist, entry, upTo }: Sdk): Promise<void> {
  const file = join(dist, 'tui/client', `${entry}.js`);
  const sdk: typeof browser = await import(pathToFileURL(file).href);
  const commits = releases.slice(0, releases.indexOf(upTo) + 1);

  const all = commits.flatMap((commit) => Object.entries(featuresOf[commit]));
  const isBroken = (title: string) => dist.includes(upTo) && title in (brokenBy[upTo] ?? {});

  for (const [title, program] of all.filter(([title]) => !isBroken(title))) {
    test(`${name}, entry ${entry}: ${title}`, () =>
      withNode({ store: 'memory:' }, async ({ address, adminToken }) => {
        await using chasqui = await sdk.connect({ nodes: address, token: adminToken });
        await program(chasqui, sdk);
      }));
  }
}
