import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mayRunNode, withNodeSettings } from './v8-and-malloc-settings.ts';

const engine = { v8Version: '14.6.202', heapLimit: 224 * 2 ** 20 };
const flagsWith = (execArgv: string[], NODE_OPTIONS = '') =>
  withNodeSettings({ execArgv, env: { NODE_OPTIONS } }, engine).execArgv.join(' ');

test("a user's flag wins, however it is spelled", () => {
  assert.match(flagsWith([]), '--v8-pool-size=2');
  for (const own of ['--v8-pool-size=6', '--v8_pool_size 6', '--trace-gc  "--v8-pool-size=6"']) {
    assert.not.match(flagsWith([], own), 'pool', own);
  }
  assert.not.match(flagsWith(['--allocation-site-pretenuring']), '--no-allocation');
});

test("each of a user's ways to size the young generation wins", () => {
  assert.match(flagsWith([]), 'semi-space');
  for (const own of [
    '--max-semi-space-size=64',
    '--min-semi-space-size=32',
    '--max-heap-size=900',
  ]) {
    assert.not.match(flagsWith([own]), '--max-semi-space-size=8', own);
  }
});

test("a user's size of the old generation removes no flag", () => {
  assert.is(flagsWith([], '--max-old-space-size=256'), flagsWith([]));
});

test("a user's setting of the allocator wins", () => {
  const arenasWith = (env: NodeJS.ProcessEnv) =>
    withNodeSettings({ execArgv: [], env }, engine).env.MALLOC_ARENA_MAX;
  assert.equal([arenasWith({}), arenasWith({ MALLOC_ARENA_MAX: '8' })], ['2', '8']);
});

test('a process that has the settings gets no more, so it starts again only once', () => {
  const once = withNodeSettings({ execArgv: ['--inspect'], env: {} }, engine);
  assert.equal(withNodeSettings(once, engine), once);
});

test('another V8 gets only the flags that Node.js documents', () => {
  for (const v8Version of ['13.6.233', '15.0.1', '']) {
    const { execArgv } = withNodeSettings({ execArgv: [], env: {} }, { ...engine, v8Version });
    assert.ok(execArgv.length > 0);
    assert.ok(execArgv.every((flag) => process.allowedNodeEnvironmentFlags.has(flag)));
  }
});

test('only serve and up may run a node', () => {
  const lines = ['serve --data x', '--json serve', 'up', 'queue send serve', 'help up', ''];
  assert.equal(
    lines.map((line) => mayRunNode(line.split(' '))),
    [true, true, true, false, false, false],
  );
});

test.run();
