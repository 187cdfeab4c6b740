// Runs a release's own tests of its SDK against today's node: `npm run old-tests [-- COMMIT]`.
// The frozen contract compares only shapes. These tests also notice a change of behaviour.
import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { importedFiles } from '../runner/list-imports.ts';
import { listTestFiles, type TestFile } from '../runner/list-test-files.ts';
import { runTestFile } from '../runner/run-test-file.ts';
import { describeResult } from '../runner/test-report.ts';
import { differencesFile, differencesOf, judgeDifferences } from './old-test-differences.ts';
import { exportSource, newestRelease } from './releases.ts';

/** The tests of the SDK. Many of its calls are tested only through the commands that use them. */
const sdkTests =
  /^tui\/(client\/|commands\/(groups|queues|topics|schedules|diagnosis|\w+-commands))/;
const nodeModule = 'dist/broker/main.js';
const nodeStarters = [nodeModule, 'dist/broker/test/rig/with-node-process.js'];
const limitMs = 1_800_000;

/** Builds a commit in `root` with its own libraries, and replaces its node with today's. */
function buildWithTodaysNode(commit: string, root: string): void {
  // Some tests run a command as another user.
  chmodSync(root, 0o755);

  exportSource(commit, root);
  for (const script of ['deploy/build/install-once.cjs', 'deploy/build/build.cjs']) {
    execFileSync(process.execPath, [script], { cwd: root, stdio: 'inherit' });
  }

  // Today's bundle has its own protobufjs, whose message types the old modules cannot replace.
  const todaysNode = import.meta.resolve('../../../bundle/program/node.js');
  writeFileSync(join(root, nodeModule), `export * from ${JSON.stringify(todaysNode)};\n`);
  rmSync(join(root, 'dist/bundle'), { recursive: true });
}

/** Lists the SDK's tests that use a real node. */
function testsWithNode(root: string): TestFile[] {
  const startsNode = ({ program }: TestFile) => {
    const imported = importedFiles(join(root, program));
    return nodeStarters.some((file) => imported.includes(join(root, file)));
  };
  return listTestFiles(root).filter((file) => sdkTests.test(file.source) && startsNode(file));
}

/** Runs the tests in `root`, prints their results, and returns the differences. */
async function findDifferences(root: string, signal: AbortSignal): Promise<string[]> {
  const files = testsWithNode(root);
  if (files.length === 0) {
    throw new Error('No old test uses a node. Correct `sdkTests` or `nodeStarters`.');
  }

  const compileCache = join(root, 'compile-cache');
  const differences: string[] = [];
  for (const { source, program } of files) {
    const result = await runTestFile(join(root, program), { root, limitMs, compileCache, signal });
    signal.throwIfAborted();

    console.log(describeResult({ source, ...result }));
    differences.push(...differencesOf(source, result));
  }
  return differences;
}

const commit = process.argv[2] ?? newestRelease;
const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.once(name, () => stop.abort());
}

const differences = await withTemporaryDirectory((root) => {
  buildWithTodaysNode(commit, root);
  return findDifferences(root, stop.signal);
});

const explanations = JSON.parse(readFileSync(differencesFile, 'utf8'))[commit] ?? {};
const problems = judgeDifferences(differences, explanations);
console.log(
  problems.join('\n') || `Differences from ${commit}: ${differences.length}, all explained.`,
);
process.exitCode = problems.length > 0 ? 1 : 0;
