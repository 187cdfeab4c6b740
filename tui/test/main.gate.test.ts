import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { program, spawnChasqui } from '../commands/test/spawn-chasqui.ts';

/**
 * Prints the name of each package that is loaded. In the bundle, a comment names the origin of each
 * part.
 */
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
  const { stderr } = spawnSync(process.execPath, ['--import', spy, program, ...args], {
    encoding: 'utf8',
    env,
  });
  const names = [...stderr.matchAll(/^LOADED (.*)$/gm)].map(([, name]) => name!);
  // The bundle has only one small function of this package.
  return new Set(names.filter((name) => name !== '@exodus/bytes'));
}

test('--version loads no package', () => {
  assert.equal(packagesLoadedBy('--version'), new Set());
});

test('commands load neither React nor Ink, and the SDK only when they talk to a node', () => {
  const commands = ['--help', 'completion bash', 'context ls', 'queue --help', 'up --help', 'ui'];
  for (const command of commands) {
    assert.equal(packagesLoadedBy(...command.split(' ')), new Set(['commander']), command);
  }
  for (const command of [
    'queue ls --timeout 50ms',
    'queue send q 1 --timeout 50ms',
    'whoami --timeout 50ms',
  ]) {
    assert.equal(
      packagesLoadedBy(...command.split(' ')),
      new Set(['commander', 'undici']),
      command,
    );
  }
});

test('in the bundle, a command asks a proxy for a tunnel', async () => {
  const asked = new Set<string | undefined>();
  const proxy = createServer().on('connect', (request, socket) => {
    asked.add(request.url);
    // Killing the command resets the connection if it has not read the response yet.
    socket.on('error', () => {});
    socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const { port } = proxy.address() as AddressInfo;
  const env = {
    NODE_USE_ENV_PROXY: '1',
    https_proxy: `http://127.0.0.1:${port}`,
    no_proxy: '',
    CHASQUI_TOKEN: 'x',
  };
  const command = spawnChasqui(['queue', 'ls', '--url', `https://0.0.0.0:${port}`], { env });
  await Promise.race([once(proxy, 'connect'), command.ended]);
  command.child.kill('SIGKILL');
  await command.ended;
  proxy.close();
  assert.equal(asked, new Set([`0.0.0.0:${port}`]), command.err());
});

test('in the bundle, a plugin shares the classes of the node, and stack traces name the original lines', () =>
  withTemporaryDirectory(async (directory) => {
    const plugin = join(directory, 'plugin.mjs');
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
    const args = [
      'serve',
      '--data',
      join(directory, 'data'),
      '--plugin',
      plugin,
      '--listen',
      'probe://127.0.0.1:0',
    ];
    const { stdout, stderr } = spawnSync(process.execPath, [program, ...args], {
      encoding: 'utf8',
    });
    assert.match(stdout, 'isShared', stderr);
    const { isShared, stack, entry } = JSON.parse(stdout);
    assert.equal([isShared, entry.endsWith('/dist/bundle/plugin.js')], [true, true]);
    const location = /at create \((.*load-plugins\.[jt]s):(\d+)\)/;
    assert.match(stack, location, stack);
    const [, file, line] = location.exec(stack)!;
    assert.match(
      readFileSync(new URL(file!), 'utf8').split('\n')[Number(line) - 1]!,
      'plugin.create(url',
    );
  }));

test.run();
