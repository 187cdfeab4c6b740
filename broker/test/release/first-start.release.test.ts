import { existsSync, readdirSync, statSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { waitUntil } from '../rig/wait-until.ts';
import {
  assertMessageArrives,
  assertServesDocs,
  installNode,
  newClone,
  newDirectory,
  run,
  stopwatch,
  userEnv,
  whileServing,
} from './release-rig.ts';

/** Far less than a full install. */
const mebibytesMax = 110;

/** When each compiled file was written. The generated ones are copied, not made. */
function compiledFiles(directory: string): Map<string, number> {
  const files = readdirSync(join(directory, 'dist'), { recursive: true, withFileTypes: true });
  const made = files.filter(
    (file) => file.isFile() && !file.parentPath.endsWith(join('proto', 'generated')),
  );
  const paths = made.map(({ parentPath, name }) => join(parentPath, name));
  return new Map(paths.map((path) => [path, statSync(path).mtimeMs]));
}

/** Runs `npm start` in a fresh clone and sends a message. Returns the clone. */
async function startClone(name: string): Promise<string> {
  const cwd = await newClone(name);
  const home = newDirectory(`${name}-home`);
  const directories = {
    XDG_DATA_HOME: home,
    XDG_CONFIG_HOME: join(home, 'config'),
    XDG_CACHE_HOME: join(home, 'cache'),
  };
  const env = { ...userEnv, ...directories, CHASQUI_NODE_LISTEN: 'http://127.0.0.1:0' };
  assert.match(await run(['./chasqui', '--version'], { cwd }).catch(String), 'Run npm start in');
  const printTime = stopwatch(name);
  await whileServing(
    ['npm', 'start'],
    { cwd, env, data: join(home, 'chasqui') },
    async (address, output) => {
      await waitUntil('the context is saved', () => output().includes('context '));
      assert.match(output(), /downloading libraries.*the libraries are ready.*compiling/s);
      await assertMessageArrives(['./chasqui'], { cwd, env });
      printTime();
      await assertServesDocs(address);
    },
  );
  const compiled = compiledFiles(cwd);
  assert.ok(compiled.size > 100);
  assert.not.match(
    await run(['sh', '-c', 'npm run prestart 2>&1'], { cwd, env }),
    /downloading|compiling/,
  );
  assert.equal(compiledFiles(cwd), compiled, 'a second start compiles nothing');
  return cwd;
}

let clone: Promise<string> | undefined;
const startedClone = () => (clone ??= startClone('clone'));

test('npm start in a fresh clone installs little, reports its steps, delivers a message, and builds only once', async () => {
  const mebibytes = Number.parseInt(
    await run(['du', '-sm', 'node_modules'], { cwd: await startedClone() }),
    10,
  );
  assert.ok(mebibytes <= mebibytesMax, `node_modules has ${mebibytes} MiB`);
});

test('an older Node gets one sentence from npm start, npm test, the command and provision.sh', async () => {
  const cwd = await startedClone();
  const PATH = dirname(await installNode('20')) + delimiter + userEnv.PATH;
  const commands = ['npm start -s', 'npm test -s', './chasqui up', 'deploy/provision.sh --help'];
  for (const command of commands) {
    assert.match(
      await run(['sh', '-c', `${command} 2>&1; echo $?`], { cwd, env: { ...userEnv, PATH } }),
      /^chasqui: Node 20\.\S+ is too old: install Node 26 or newer .*\n1\n$/,
    );
  }
});

if (isFullMatrix) {
  test('npm run release, npm pack and npm test work after npm start', async () => {
    const cwd = await startedClone();
    await run(['npm', 'run', 'release', '--', 'client'], { cwd });
    assert.match(await run(['npm', 'pack', '--silent'], { cwd }), /chasqui-.*\.tgz/);
    assert.match(await run(['./chasqui', '--version'], { cwd }), /^\d/, 'the clone still works');
    assert.match(await run(['npm', 'test', '--', 'install-once'], { cwd }), / 0 failed/);
    await run(['npm', 'run', 'prestart'], { cwd });
    assert.ok(existsSync(join(cwd, 'node_modules/uvu')), 'a later start keeps the tools for tests');
  });
}

test.run();
