import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryFolder } from '../../broker/test/rig/temporary-folder.ts';
import { program } from '../commands/test/spawn-chasqui.ts';

/** Prints the name of each package that is loaded. In the bundle, a comment names the origin of each part. */
const spy = `data:text/javascript,${encodeURIComponent(`
  import { registerHooks } from 'node:module';
  registerHooks({ load(url, context, next) {
    const loaded = next(url, context);
    const origins = url.includes('/dist/bundle/') ? String(loaded.source).match(/^[/][/] node_modules.*/gm) : [url];
    const names = origins?.flatMap((origin) => /node_modules\\/((?:@[^/]+\\/)?[^/]+)/.exec(origin)?.[1] ?? []);
    for (const name of new Set(names)) process.stderr.write('LOADED ' + name + '\\n');
    return loaded;
  } });`)}`;

function packagesLoadedBy(...args: string[]): Set<string> {
  const env = { ...process.env, CHASQUI_URL: 'http://127.0.0.1:1', CHASQUI_TOKEN: 'x' };
  const { stderr } = spawnSync(process.execPath, ['--import', spy, program, ...args], { encoding: 'utf8', env });
  return new Set([...stderr.matchAll(/^LOADED (.*)$/gm)].map(([, name]) => name!));
}

test('--version loads no package', () => {
  assert.equal(packagesLoadedBy('--version'), new Set());
});

test('commands load neither React nor Ink, and the SDK only when they talk to a node', () => {
  const commands = ['--help', 'completion bash', 'context ls', 'queue --help', 'up --help', 'ui'];
  for (const command of commands) {
    assert.equal(packagesLoadedBy(...command.split(' ')), new Set(['commander']), command);
  }
  for (const command of ['queue ls --timeout 50ms', 'queue send q 1 --timeout 50ms', 'whoami --timeout 50ms']) {
    assert.equal(packagesLoadedBy(...command.split(' ')), new Set(['commander', 'undici']), command);
  }
});

test('in the bundle, a plugin shares the classes of the node, and stack traces name the original lines', () =>
  withTemporaryFolder(async (folder) => {
    const plugin = join(folder, 'plugin.mjs');
    writeFileSync(
      plugin,
      `import { BrokerError } from 'chasqui/plugin';
      import * as byPath from '${new URL('../../broker/plugin.js', import.meta.url)}';
      export default { socket: 'listener', scheme: 'probe', async create(url, { router }) {
        const { stack } = new Error();
        const error = await router.getQueue(undefined, 'q').catch((error) => error);
        const isShared = error instanceof BrokerError && error instanceof byPath.BrokerError;
        console.log(JSON.stringify({ isShared, stack, entry: import.meta.resolve('chasqui/plugin') }));
        process.exit();
      } };`,
    );
    const args = ['serve', '--data', join(folder, 'data'), '--plugin', plugin, '--listen', 'probe://127.0.0.1:0'];
    const { stdout, stderr } = spawnSync(process.execPath, [program, ...args], { encoding: 'utf8' });
    assert.match(stdout, 'isShared', stderr);
    const { isShared, stack, entry } = JSON.parse(stdout);
    assert.equal([isShared, entry.endsWith('/dist/bundle/plugin.js')], [true, true]);
    const place = /at create \((.*load-plugins\.[jt]s):(\d+)\)/;
    assert.match(stack, place, stack);
    const [, file, line] = place.exec(stack)!;
    assert.match(readFileSync(new URL(file!), 'utf8').split('\n')[Number(line) - 1]!, 'plugin.create(url');
  }));

test.run();
