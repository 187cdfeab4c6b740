import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { openStorage } from '../../storage-adapters/open-storage.ts';
import { StorageError } from '../../storage-adapters/storage-adapter.ts';
import { spawnChasqui } from '../../tui/commands/test/spawn-chasqui.ts';
import { startNode } from '../main.ts';
import { withTemporaryDirectory } from '../test/rig/temporary-directory.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { testNodeSettings } from '../test/rig/with-node.ts';
import { loadPlugins } from './load-plugins.ts';

/** Saves a plugin in a temporary directory outside the clone. */
const withPlugin = (source: string, body: (file: string, directory: string) => Promise<void>) =>
  withTemporaryDirectory((directory) => {
    const file = join(directory, 'my plugin.mjs');
    writeFileSync(file, source);
    return body(file, directory);
  });

const never = 'new Promise(() => {})';
const listener = (body: string) =>
  `export default { socket: 'listener', scheme: 'x', create() { ${body} } };`;

const assertRefused = (source: string, problem: string) =>
  withPlugin(source, async (file, directory) => {
    const start = startNode(
      testNodeSettings(directory, { plugins: [file], listen: ['x://here'], store: 'memory:' }),
    );
    assert.match(
      await start.then((node) => node.close().then(String), String),
      `The plugin ${file} ${problem}`,
    );
  });

/** Runs a node in its own process and sends it `signal` once it serves. */
const assertEnds = (
  source: string,
  signal: NodeJS.Signals,
  exitCode: number,
  line: (file: string) => string,
) =>
  withPlugin(source, async (file, directory) => {
    const node = spawnChasqui([
      'serve',
      '--data',
      directory,
      '--config',
      'none',
      '--plugin',
      file,
      '--listen',
      'x://here',
    ]);
    try {
      await waitUntil('the node serves', () => node.out() !== '');
      node.child.kill(signal);
      assert.is(await node.ended, exitCode);
      assert.match(node.err(), line(file));
    } finally {
      node.child.kill('SIGKILL');
    }
  });

test('an unusable plugin stops the start with an error that names its file', async () => {
  await assertRefused("import './missing.mjs';", 'cannot be loaded');
  await assertRefused('throw null;', 'cannot be loaded: null');
  await assertRefused("export default { socket: 'shelf' };", 'exports no { socket');
  await assertRefused(
    "export default { socket: 'store', scheme: 'x:', create() {} };",
    'needs a scheme',
  );
  await assertRefused(
    'export default { contract: 3 };',
    'needs contract version 3. This node supports 1 to 2',
  );
  await assertRefused(listener("throw new Error('no port')"), 'cannot listen on x://here: no port');
  await assertRefused(listener('return {}'), 'must return { address, close }');
});

test('a plugin that never responds blocks neither the start nor the stop', async () => {
  const neverCloses = listener(`return { address: 'x://here', close: () => ${never} }`);
  await Promise.all([
    assertRefused(`await ${never};`, 'cannot be loaded: no response within 15 s'),
    assertRefused(
      listener(`return ${never}`),
      'cannot listen on x://here: no response within 15 s',
    ),
    assertEnds(neverCloses, 'SIGTERM', 0, (file) => `${file} did not close`),
  ]);
});

test('the log names the plugin when an uncaught error ends the node', async () => {
  const failing = (code: string) =>
    listener(
      `process.on('SIGUSR2', () => { ${code} }); return { address: 'x://here', close() {} }`,
    );
  await assertEnds(
    failing("throw new Error('late')"),
    'SIGUSR2',
    1,
    (file) => `${file} threw an uncaught error`,
  );
  await assertEnds(
    failing("Promise.reject('late')"),
    'SIGUSR2',
    1,
    (file) => `may come from the plugin ${file}`,
  );
});

const fullStore = `import { MemoryStorageAdapter, StorageError } from 'chasqui/plugin';
class Store extends MemoryStorageAdapter {
  async append() { throw new StorageError('full', 'no space'); }
}
export default { socket: 'store', scheme: 'full', create: () => new Store() };`;

test("a plugin gets the node's own module instead of an installed copy, and its errors keep their code", () =>
  withPlugin(fullStore, async (file, directory) => {
    const copy = join(directory, 'node_modules/chasqui');
    mkdirSync(copy, { recursive: true });
    writeFileSync(join(copy, 'package.json'), '{ "exports": { "./plugin": "./plugin.mjs" } }');
    writeFileSync(
      join(copy, 'plugin.mjs'),
      'export class StorageError {}; export class MemoryStorageAdapter {};',
    );
    await loadPlugins([file]);
    const error = await openStorage('full:')
      .append([])
      .catch((error) => error);
    assert.instance(error, StorageError);
    assert.instance(error.cause, StorageError);
    assert.equal(
      [error.code, error.message],
      ['full', `The plugin ${file} failed in append(): no space`],
    );
  }));

test("the storage commands work on a plugin's store", () =>
  withTemporaryDirectory(async (directory) => {
    await (await startNode(testNodeSettings(directory))).close();
    cpSync('examples/custom-store', directory, { recursive: true });
    const plugin = join(directory, 'custom-store.ts');
    const store = `log:${join(directory, 'log')}`;
    const storage = async (exitCode: number, args: string[], env = {}) => {
      const command = spawnChasqui(['storage', ...args, '--data', directory, '--config', 'none'], {
        env,
      });
      assert.is(await command.ended, exitCode, command.err());
      return command.out() + command.err();
    };
    await storage(0, ['copy', '--to', store, '--plugin', plugin]);
    assert.match(await storage(2, ['info', '--store', store]), '--plugin');
    assert.match(await storage(0, ['info', '--store', store, '--plugin', plugin]), 'fdatasync');
    await storage(0, ['verify', '--store', store], { CHASQUI_NODE_PLUGIN: plugin });
    await storage(0, ['renew', '--store', store, '--plugin', plugin]);
  }));

test.run();
