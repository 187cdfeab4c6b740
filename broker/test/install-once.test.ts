import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { installScript } from './readme/install-program.ts';
import { processIsAlive } from './rig/process-is-alive.ts';
import { withTemporaryDirectory } from './rig/temporary-directory.ts';
import { waitUntil } from './rig/wait-until.ts';

/** A fake npm that ignores Ctrl-C, as the real one does during a download. */
const stubborn = `
  process.on('SIGINT', () => {});
  require('node:fs').appendFileSync('begun', process.pid + '\\n');
  setInterval(() => {}, 1000);
`;

test('a Ctrl-C ends the installation at once, and does not begin it again', () =>
  withTemporaryDirectory(async (directory) => {
    mkdirSync(join(directory, 'node_modules'));
    copyFileSync('package-lock.json', join(directory, 'package-lock.json'));
    const npm = join(directory, 'npm.cjs');
    writeFileSync(npm, stubborn);
    const env = { ...process.env, npm_execpath: npm };
    const installing = spawn(process.execPath, [resolve('deploy/build/install-once.cjs')], {
      cwd: directory,
      env,
      stdio: 'pipe',
    });
    let output = '';
    installing.stderr.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
    const begun = () =>
      readFileSync(join(directory, 'begun'), 'utf8').trim().split('\n').map(Number);
    const pid = await waitUntil('npm installs', () => begun().find((one) => one > 0));
    installing.kill('SIGINT');
    assert.equal(await once(installing, 'close'), [130, null]);
    assert.match(output, /installing was stopped; the next start begins it anew/);
    assert.not.ok(processIsAlive(pid));
    assert.is(begun().length, 1);
  }));

/** An option of Node that runs `code` before the program. */
const preloading = (code: string) => `--import=data:text/javascript,${encodeURIComponent(code)}`;
const pretend = (name: string, value: unknown) =>
  `Object.defineProperty(process, '${name}', { value: ${JSON.stringify(value)} })`;

const oldNode = `Object.defineProperty(process.versions, 'node', { value: '25.9.0' })`;
const oldNodeSentence =
  'chasqui: Node 25.9.0 is too old: install Node 26 or newer from https://nodejs.org.';
const smallIcu = `${pretend('config', { variables: { icu_small: true } })};
  Intl.Collator.supportedLocalesOf = () => []`;

/** Runs the installation in `directory` with an npm that fails. `before` changes the machine. */
function install(directory: string, before: string, variables: NodeJS.ProcessEnv = {}) {
  copyFileSync('package-lock.json', join(directory, 'package-lock.json'));
  writeFileSync(join(directory, 'npm.cjs'), 'process.exit(1)');
  const env = { ...process.env, npm_execpath: join(directory, 'npm.cjs'), ...variables };
  const args = [preloading(before), resolve('deploy/build/install-once.cjs'), '--unless-installed'];
  return spawnSync(process.execPath, args, { cwd: directory, env, encoding: 'utf8' });
}

const runCommand = (before: string, ...args: string[]) =>
  spawnSync(process.execPath, [preloading(before), 'dist/tui/main.js', ...args], {
    encoding: 'utf8',
  });

test('the installation refuses Windows in one sentence', () =>
  withTemporaryDirectory(async (directory) => {
    const { status, stderr } = install(directory, pretend('platform', 'win32'));
    assert.match(stderr, /^chasqui: Chasqui does not run on Windows itself: use WSL 2 .*\n$/);
    assert.is(status, 1);
  }));

test('the installation and the command refuse an older Node, or a small ICU, in the same sentence', () =>
  withTemporaryDirectory(async (directory) => {
    const cases = [
      [oldNode, oldNodeSentence],
      [smallIcu, /^chasqui: This Node has only a small ICU: install .*\n$/],
    ] as const;
    for (const [machine, sentence] of cases) {
      const installation = install(directory, machine);
      const command = runCommand(machine, '--version');
      assert.match(installation.stderr, sentence);
      assert.is(command.stderr, installation.stderr.replace('\n', ' (failure)\n'));
      assert.equal([installation.status, command.status], [1, 1]);
    }
  }));

test('a service needs Node 26, but no full ICU', () => {
  assert.match(runCommand(oldNode, 'serve', '--help').stderr, oldNodeSentence);
  assert.is(runCommand(smallIcu, 'serve', '--help').status, 0);
});

/** Gives `directory` the tools and the downloaded Node of a clone of 0.9.0. Returns that Node. */
function addDownloadedNode(directory: string): string {
  const modules = join(realpathSync(directory), 'node_modules');
  mkdirSync(join(modules, '@biomejs'), { recursive: true });
  mkdirSync(join(modules, '.bin'));
  installScript(join(modules, 'node/bin'), 'node', '#!/bin/sh\necho downloaded\n');
  symlinkSync('../node/bin/node', join(modules, '.bin/node'));
  return join(modules, 'node/bin/node');
}

test("the installation checks the user's Node, not the one that 0.9.0 has downloaded, and then unlinks that", () =>
  withTemporaryDirectory(async (directory) => {
    const onDownloaded = pretend('execPath', addDownloadedNode(directory));
    const link = join(directory, 'node_modules/.bin/node');
    installScript(
      directory,
      'old-node',
      `#!/bin/sh\nexec "${process.execPath}" "${preloading(oldNode)}" "$@"\n`,
    );

    const refused = install(directory, onDownloaded, {
      npm_node_execpath: join(directory, 'old-node'),
    });
    assert.is(refused.stderr, `${oldNodeSentence}\n`);
    assert.ok(existsSync(link));

    const accepted = install(directory, onDownloaded, { npm_node_execpath: process.execPath });
    assert.equal([accepted.status, accepted.stderr], [0, '']);
    assert.not(existsSync(link));
  }));

test("the launcher runs an archive on its own Node, and a clone on the system's", () =>
  withTemporaryDirectory(async (directory) => {
    addDownloadedNode(directory);
    copyFileSync('chasqui', join(directory, 'chasqui'));
    installScript(join(directory, 'dist/tui'), 'main.js', '');
    installScript(join(directory, 'bin'), 'node', '#!/bin/sh\necho system\n');
    const launch = (PATH: string) =>
      spawnSync(join(directory, 'chasqui'), { env: { PATH }, encoding: 'utf8' });
    assert.is(launch(join(directory, 'bin')).stdout, 'downloaded\n');

    writeFileSync(join(directory, 'package-lock.json'), '{}');

    assert.is(launch(join(directory, 'bin')).stdout, 'system\n');
    assert.match(launch(directory).stderr, /^chasqui: Node is not on the PATH: install .*\n$/);
  }));

test('a glibc that is too old for SQLite is named first', () =>
  withTemporaryDirectory(async (directory) => {
    const report = `process.report.getReport = () => ({ header: { glibcVersionRuntime: '2.4' } })`;
    const { stderr } = install(directory, report);
    assert.match(
      stderr,
      /^chasqui: SQLite needs glibc 2.34, and this system has 2.4: run the broker in the container/,
    );
  }));

test('the lock file keeps npm from running node-gyp for SQLite, which comes compiled', () => {
  const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'));

  assert.is(
    packages['node_modules/better-sqlite3'].gypfile,
    false,
    'npm drops this field when it writes the lock file. Put `"gypfile": false` back into the entry of better-sqlite3.',
  );
});

test('each peer dependency of a bundled library is in package.json, or npm would not pack it', () => {
  const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'));

  const peers = Object.keys(packages).filter(
    (path) => packages[path].inBundle && packages[path].peer,
  );

  assert.equal(peers, []);
});

test('a checkout with the settings of Git for Windows keeps the line ends of the launcher', () =>
  withTemporaryDirectory(async (directory) => {
    // The test makes its own repository, because a download of the source has none.
    const git = (...args: string[]) =>
      execFileSync('git', ['-c', 'core.autocrlf=true', ...args], { cwd: directory, stdio: 'pipe' });
    for (const file of ['.gitattributes', 'chasqui']) {
      copyFileSync(file, join(directory, file));
    }
    git('init');
    git('add', '.');

    git('checkout-index', '--prefix=windows/', 'chasqui');

    assert.match(readFileSync(join(directory, 'windows/chasqui'), 'utf8'), /^#!\/bin\/sh\n[^\r]+$/);
  }));

test.run();
