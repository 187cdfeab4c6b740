// Programs and plugins written against older commits run with today's node. The programs use the
// SDK of their commit, or today's entry for browsers.
import { join } from 'node:path';
import { test } from 'uvu';
import { testExamples } from '../../../examples/test/example-scenarios.ts';
import { testPlugins } from '../../../examples/test/plugin-scenarios.ts';
import { frozenProgram, testFeatures } from './frozen-programs.ts';
import { LogStore as LaterLogStore } from './programs/c4bb6b09/custom-store.ts';
import { LogStore } from './programs/custom-store.ts';
import { newestRelease, releases, unpackRelease } from './releases.ts';

for (const commit of releases) {
  const { dist } = unpackRelease(commit);
  testExamples(`programs of ${commit} with their own SDK`, (name) =>
    join(dist, 'examples', name, `${name}.js`),
  );
}

for (const commit of releases.slice(1)) {
  const { dist } = unpackRelease(commit);
  await testFeatures(`the SDK of ${commit}`, { dist, entry: 'client', upTo: commit });
}

const { dist } = unpackRelease('c4bb6b09');
await testFeatures('the SDK of c4bb6b09', { dist, entry: 'browser', upTo: 'c4bb6b09' });
await testFeatures("today's SDK", { dist: 'dist', entry: 'browser', upTo: newestRelease });

testPlugins('plugins of 1e71801', { fileOf: frozenProgram, LogStore });
testPlugins('plugins of c4bb6b09', {
  fileOf: (name) => frozenProgram(`c4bb6b09/${name}`),
  LogStore: LaterLogStore,
});

test.run();
