import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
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

/**
 * Runs the installation in an empty directory, on a machine that claims to have these properties of
 * `process`.
 */
function installOn(directory: string, machine: object, npm = 'process.exit(1)', before = '') {
  copyFileSync('package-lock.json', join(directory, 'package-lock.json'));
  writeFileSync(join(directory, 'npm.cjs'), npm);
  const program = `${before};
    for (const [name, value] of Object.entries(${JSON.stringify(machine)})) Object.defineProperty(process, name, { value });
    require(${JSON.stringify(resolve('deploy/build/install-once.cjs'))});`;
  const env = { ...process.env, npm_execpath: join(directory, 'npm.cjs') };
  return spawnSync(process.execPath, ['-e', program], { cwd: directory, env, encoding: 'utf8' });
}

test('Windows, and an old Node on a platform without a download, are refused first and in one sentence', () =>
  withTemporaryDirectory(async (directory) => {
    const onWindows = installOn(directory, { platform: 'win32' });
    assert.match(
      onWindows.stderr,
      /^chasqui: Chasqui does not run on Windows itself: use WSL 2 .*\n$/,
    );
    const onOldNode = installOn(directory, { arch: 'arm', versions: { node: '20.18.1' } });
    assert.match(
      onOldNode.stderr,
      /^chasqui: Node 20.18.1 is too old, .*-arm: install Node 26 or newer.\n$/,
    );
    assert.equal([onWindows.status, onOldNode.status], [1, 1]);
  }));

test('a glibc that is too old for SQLite is named first', () =>
  withTemporaryDirectory(async (directory) => {
    const report = `process.report.getReport = () => ({ header: { glibcVersionRuntime: '2.4' } })`;
    const { stderr } = installOn(directory, {}, undefined, report);
    assert.match(
      stderr,
      /^chasqui: SQLite needs glibc 2.34, and this system has 2.4: run the broker in the container/,
    );
  }));

test('a command on a Node without ICU data looks for another Node, and says so if there is none', () => {
  const smallIcu = `Object.defineProperty(process, 'config', { value: { variables: { icu_small: true } } });
    Intl.Collator.supportedLocalesOf = () => []`;
  const args = [
    '--import',
    `data:text/javascript,${encodeURIComponent(smallIcu)}`,
    'dist/tui/main.js',
    '--version',
  ];
  const env = { ...process.env, CHASQUI_SECOND_NODE: '1' };
  assert.match(
    spawnSync(process.execPath, args, { env, encoding: 'utf8' }).stderr,
    'needs a Node with full ICU',
  );
});

test('a download of Node with a wrong checksum is not unpacked', () =>
  withTemporaryDirectory(async (directory) => {
    const npm = `
      const [verb, spec, , target] = process.argv.slice(2);
      if (verb === 'pack') require('node:fs').writeFileSync(target + '/' + spec.replace('@', '-') + '.tgz', 'other');`;
    assert.match(installOn(directory, {}, npm).stderr, 'has a wrong checksum');
    assert.equal(readdirSync(join(directory, 'node_modules/node')), []);
  }));

test('no script of the package starts npm, whose Node an installation may delete', () => {
  const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'));
  assert.equal(
    Object.values<string>(scripts).filter((script) => /\bnp[mx] /.test(script)),
    [],
  );
});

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
