import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { listTestFiles } from './list-test-files.ts';
import { needsBuild } from './source-or-build.ts';

const files = listTestFiles('.');
const named = (name: string) => files.find(({ source }) => source.endsWith(name))!;

test('tests of the core, the router and the screen need no build', () => {
  for (const name of [
    '/partition-leader.test.ts',
    '/node-router.test.ts',
    'views/frames.gate.test.ts',
  ]) {
    assert.not(needsBuild(named(name)), name);
  }
});

test('a test needs the build if it or its rig starts the program', () => {
  for (const name of ['/install-once.test.ts', '/pipes.release.test.ts']) {
    assert.ok(needsBuild(named(name)), name);
  }
});

test.run();
