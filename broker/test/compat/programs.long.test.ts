// Programs and plugins written against older commits run with today's SDK and node, and with the
// SDK of their commit.
import { join } from 'node:path';
import { test } from 'uvu';
import { testExamples } from '../../../examples/test/example-scenarios.ts';
import { testPlugins } from '../../../examples/test/plugin-scenarios.ts';
import { LogStore as LaterLogStore } from './programs/c4bb6b09/custom-store.ts';
import { LogStore } from './programs/custom-store.ts';
import { releases, unpackRelease } from './releases.ts';

const frozen = (name: string): string => join(import.meta.dirname, 'programs', `${name}.js`);

testExamples("old programs with today's SDK", frozen);
for (const commit of releases) {
  const { dist } = unpackRelease(commit);
  testExamples(`programs of ${commit} with their own SDK`, (name) =>
    join(dist, 'examples', name, `${name}.js`),
  );
}
testPlugins('plugins of 1e71801', { fileOf: frozen, LogStore });
testPlugins('plugins of c4bb6b09', {
  fileOf: (name) => frozen(`c4bb6b09/${name}`),
  LogStore: LaterLogStore,
});

test.run();
