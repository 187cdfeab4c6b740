import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { assertPackageIsSmallAndComplete } from './package-contents.ts';
import {
  assertMessageArrives,
  assertServesDocs,
  newClone,
  newDirectory,
  run,
  type SpawnSettings,
  userEnv,
  whileServing,
} from './release-rig.ts';

function once<T>(create: () => T): () => T {
  let value: T | undefined;
  return () => (value ??= create());
}

const repository = once(async () => {
  const cwd = await newClone('repository');
  await run(['git', 'init'], { cwd });
  // npm clones several times, and git would compress all files for each clone.
  const settings = {
    'user.name': 'a',
    'user.email': 'a@localhost',
    'core.compression': '0',
    'pack.window': '0',
  };
  for (const setting of Object.entries(settings)) {
    await run(['git', 'config', ...setting], { cwd });
  }
  await run(['sh', '-c', 'git add . && git commit -m a'], { cwd });
  return cwd;
});

const sources = {
  'a git URL': async () => `git+file://${await repository()}`,
  'npm pack': once(async () => {
    const directory = newDirectory('packed');
    await run(['npm', 'pack', '--silent', '--pack-destination', directory], {
      cwd: await repository(),
    });
    return join(directory, readdirSync(directory)[0]!);
  }),
};

/**
 * Runs the sample test of docs/workers.md, as an ES module and as CommonJS. It must leave no file
 * behind.
 */
async function assertTestBrokerRuns({ cwd, env }: Required<SpawnSettings>): Promise<void> {
  const [, sample] = /## Testing your program\n.*?```js\n(.*?)```/s.exec(
    readFileSync('docs/workers.md', 'utf8'),
  )!;
  writeFileSync(join(cwd, 'orders.test.mjs'), sample!);
  writeFileSync(
    join(cwd, 'orders.test.cjs'),
    sample!.replace(/^import (.*) from (.*);/gm, 'const $1 = require($2);'),
  );
  const TMPDIR = join(cwd, 'tmp');
  mkdirSync(TMPDIR);
  const command = [
    'node',
    '--test',
    '--test-reporter=tap',
    'orders.test.mjs',
    'orders.test.cjs',
  ] as const;
  assert.match(await run(command, { cwd, env: { ...env, TMPDIR } }), '# pass 2\n');
  assert.equal(readdirSync(TMPDIR), []);
}

/**
 * Runs the first sample of docs/programs.md with each import that the page names for the package
 * `chasqui`.
 */
async function assertSdkRuns(
  chasqui: string,
  address: string,
  spawnSettings: Required<SpawnSettings>,
): Promise<void> {
  const page = readFileSync('docs/programs.md', 'utf8');
  const sample = /```js\n(.*?)```/s.exec(page)![1]!;
  const [, forNode, forBrowser] = /^\| `chasqui` \|.*\| `(.+)` \| `(.+)` \|$/m.exec(page)!;
  const token = await run(
    [chasqui, 'token', 'create', 'sample', '--publish', '--raw'],
    spawnSettings,
  );
  const options = JSON.stringify({ nodes: address, token: token.trim() });
  const programs = {
    'node.mjs': sample.replace('chasqui-client', forNode!),
    'browser.mjs': sample
      .replace('chasqui-client', forBrowser!)
      .replace('connect()', `connect(${options})`),
    'require.cjs': `console.log(typeof require('${forNode}').connect);`,
  };
  for (const [file, program] of Object.entries(programs)) {
    writeFileSync(join(spawnSettings.cwd, file), program);
    assert.match(
      await run(['node', file], spawnSettings),
      file.endsWith('.cjs') ? /^function\n$/ : /^\d+-\d+\n$/,
    );
  }
}

async function assertInstallRuns(source: string, isGlobal: boolean): Promise<void> {
  const cwd = newDirectory('user');
  const directories = {
    XDG_DATA_HOME: cwd,
    XDG_CONFIG_HOME: join(cwd, 'config'),
    XDG_CACHE_HOME: join(cwd, 'cache'),
  };
  const spawnSettings = {
    cwd,
    env: { ...userEnv, ...directories, CHASQUI_NODE_LISTEN: 'http://127.0.0.1:0' },
  };
  const chasqui = join(cwd, isGlobal ? 'bin/chasqui' : 'node_modules/.bin/chasqui');
  try {
    writeFileSync(join(cwd, 'package.json'), '{}');
    const where = isGlobal ? ['-g', '--prefix', cwd] : [];
    await run(
      ['npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', ...where, source],
      spawnSettings,
    );
    if (isGlobal) {
      symlinkSync('lib/node_modules', join(cwd, 'node_modules'));
    } else {
      await assertPackageIsSmallAndComplete(cwd);
    }
    await whileServing(
      [chasqui, 'up'],
      { ...spawnSettings, data: join(cwd, 'chasqui') },
      async (address, output) => {
        await waitUntil('the context is saved', () => output().includes('context '));
        await assertMessageArrives([chasqui], spawnSettings);
        await assertServesDocs(address);
        await assertSdkRuns(chasqui, address, spawnSettings);
      },
    );
    await assertTestBrokerRuns(spawnSettings);
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

for (const [name, source] of Object.entries(sources)) {
  // The usual run tries each source and each place once.
  for (const isGlobal of isFullMatrix ? [true, false] : [name === 'a git URL']) {
    test(`chasqui up, the SDK and the test broker run after an install from ${name} ${isGlobal ? 'with -g' : 'in a project'}`, async () =>
      assertInstallRuns(await source(), isGlobal));
  }
}

test.run();
