import {
  appendFileSync,
  chownSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import * as assert from 'uvu/assert';
import { linksOf } from '../../../deploy/release/list-markdown-links.ts';
import { withTmuxTerminal } from '../../../docs/tools/pictures/tmux-terminal.ts';
import { environmentOf, execForm, readDockerfile } from '../deploy/read-dockerfile.ts';
import { readUnit, valuesOf } from '../deploy/read-unit.ts';
import { runOfService } from '../deploy/service-run.ts';
import { installScript } from '../readme/install-program.ts';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { longPatienceMs, slowly, waitUntil } from '../rig/wait-until.ts';
import { runnerVariables } from '../runner/leftover-processes.ts';
import { createEmptyRoot, declaredLibraries, missingEmptyRoot } from './empty-root.ts';
import { emulateArm64Node } from './emulate-arm64-node.ts';
import { assertLicencesKept, loadEverything } from './package-contents.ts';
import {
  assertMessageArrives,
  type Command,
  newDirectory,
  release,
  run,
  stopwatch,
  whileServing,
} from './release-rig.ts';

const arm64Libraries = ['libc6-arm64-cross', 'libatomic1-arm64-cross', 'libstdc++6-arm64-cross'];
const test = testUnless(missingEmptyRoot ?? missingPackage('tmux', 'qemu-user', ...arm64Libraries));

const ownPackage = `chasqui-linux-${process.arch}`;
const arm64Archive = 'chasqui-linux-arm64.tar.gz';
let released: Promise<string> | undefined;
async function releasedFile(name: string): Promise<string> {
  released ??= release(...(isFullMatrix ? ['.tar.gz', '.deb'] : [ownPackage, arm64Archive]));
  return join(await released, name);
}

const anyPort = { CHASQUI_NODE_LISTEN: 'http://127.0.0.1:0' };
const env = {
  ...runnerVariables,
  PATH: '/opt/chasqui:/usr/sbin:/usr/bin',
  HOME: '/root',
  LANG: 'C.UTF-8',
};
/** For tests that start the archive's Node without the launcher. */
const LD_LIBRARY_PATH =
  '/opt/chasqui/lib/libatomic:/opt/chasqui/lib/libgcc_s:/opt/chasqui/lib/libstdc++';

let unpacked: Promise<string> | undefined;
/**
 * A root directory with only the C library and /bin/sh, in which the archive is unpacked as
 * /opt/chasqui.
 */
function rootWithArchive(): Promise<string> {
  unpacked ??= releasedFile(`${ownPackage}.tar.gz`).then(async (archive) => {
    const root = createEmptyRoot('archive', ['libc6']);
    const printTime = stopwatch('archive');
    await run(['tar', '-xzf', archive, '-C', join(root, 'opt')]);
    const chasqui: Command = ['chroot', root, 'chasqui'];
    const data = join(env.HOME, '.local/share/chasqui');
    const options = { env: { ...env, ...anyPort }, data: join(root, data) };
    await whileServing([...chasqui, 'serve', '--local-admin'], options, async () => {
      await run([...chasqui, 'login', '--data', data], options);
      await assertMessageArrives(chasqui, options);
      printTime();
    });
    return root;
  });
  return unpacked;
}

test('in an empty root directory the archive delivers a message, and chasqui up shows its queue on the screen', async () => {
  const variables = Object.entries({ ...env, ...anyPort, TERM: 'xterm-256color' }).map((pair) =>
    pair.join('='),
  );
  const command = `env -i ${variables.join(' ')} chroot ${await rootWithArchive()} chasqui up; echo "exit $?"; read _`;
  await withTmuxTerminal({ size: { columns: 100, rows: 30 }, command }, async (terminal) => {
    assert.match(await terminal.until(/orders|exit \d/), 'orders');
    await terminal.press('q');
    assert.match(await terminal.until(/exit \d/), 'exit 0');
  });
});

test('the archive can load each of its modules, and the libraries that load on demand', async () => {
  const script = 'cd /opt/chasqui && node_modules/.bin/node --input-type=module --eval "$0"';
  const options = { env: { ...env, LD_LIBRARY_PATH } };
  assert.ok(
    Number(
      await run(['chroot', await rootWithArchive(), 'sh', '-c', script, loadEverything], options),
    ) > 300,
  );
});

test("every file that the archive's manual links to is in the archive", async () => {
  const directory = join(await rootWithArchive(), 'opt/chasqui');
  const pages = globSync('**/*.md', { cwd: directory, exclude: ['node_modules'] });
  assert.ok(pages.includes('deploy/kubernetes/README.md'));

  const links = pages.flatMap((page) => linksOf(join(directory, page)));
  assert.equal(
    links.filter((link) => !existsSync(link.split('#')[0]!)),
    [],
  );
});

test('each library in the archive keeps every file that has the text of a licence', async () => {
  assertLicencesKept(join(await rootWithArchive(), 'opt/chasqui'));
});

test("the manual's command accepts the checksums of the packages", async () => {
  const [command] = /sha256sum [^`]+/.exec(readFileSync('docs/install.md', 'utf8'))!;
  const cwd = dirname(await releasedFile('SHA256SUMS'));
  const output = await run(['sh', '-c', command], { cwd });
  assert.match(output, `${ownPackage}.tar.gz: OK`);
  assert.match(output, `${ownPackage}.deb: OK`);
});

test("the launcher prefers the system's libraries, and names the package of one that is nowhere", async () => {
  const root = await rootWithArchive();
  const copy = join(root, 'opt/chasqui/lib/libatomic');
  const ofSystem = join(root, 'usr/lib/libatomic.so.1');
  const version = () => run(['chroot', root, 'chasqui', '--version'], { env }).catch(String);
  const library = join(copy, 'libatomic.so.1');
  const bytes = readFileSync(library);
  try {
    rmSync(library);
    assert.match(await version(), 'Node needs libatomic.so.1. Run apt install libatomic1');
    writeFileSync(library, 'not a library');
    writeFileSync(ofSystem, bytes);
    assert.match(await version(), /^\d+\.\d+\.\d+/);
  } finally {
    writeFileSync(library, bytes);
    rmSync(ofSystem, { force: true });
  }
});

test("the container's command serves from the archive as its own user, and passes the health check", async () => {
  const root = await rootWithArchive();
  const image = readDockerfile(readFileSync('deploy/Dockerfile', 'utf8')).at(-1)!;
  const words = (name: string) => execForm(image.find((one) => one.name === name)!);
  const settings = environmentOf(image);
  const data = join(root, settings.CHASQUI_NODE_DATA!);
  mkdirSync(data, { recursive: true });
  chownSync(data, 10001, 10001);
  const container: Command = ['chroot', '--userspec=10001:10001', root];
  // The image links `chasqui` and `node` into its PATH, and installs Node's libraries.
  const PATH = `${env.PATH}:/opt/chasqui/node_modules/.bin`;
  const options = { env: { ...env, ...settings, ...anyPort, PATH, LD_LIBRARY_PATH }, data };
  await whileServing(
    [...container, ...words('ENTRYPOINT'), ...words('CMD')],
    options,
    async (address) => {
      await run([...container, ...words('HEALTHCHECK')], options);
      for (const page of ['/docs/js/scalar.js', '/openapi.json']) {
        const response = await fetch(address + page);
        assert.ok(response.ok && (await response.text()).length > 1_000, page);
      }
    },
  );
});

/**
 * Creates an empty root directory for dpkg. Its systemctl and deb-systemd-invoke only write to
 * /systemctl.log.
 */
function createDebianRoot(): string {
  const programs = ['/usr/bin/readlink', '/usr/bin/id', '/usr/bin/rm', '/usr/sbin/useradd'];
  const root = createEmptyRoot('debian', declaredLibraries, ...programs);
  for (const directory of ['run/systemd/system', 'var/lib/dpkg']) {
    mkdirSync(join(root, directory), { recursive: true });
  }
  installScript(join(root, 'usr/bin'), 'systemctl', '#!/bin/sh\necho "$*" >> /systemctl.log\n');
  installScript(
    join(root, 'usr/bin'),
    'deb-systemd-invoke',
    '#!/bin/sh\necho "by policy: $*" >> /systemctl.log\n',
  );
  return root;
}

/** Starts the installed unit as systemd would, but without its sandbox and on any port. */
async function withService(root: string, body: () => Promise<void>): Promise<void> {
  const read = (path: string) => readFileSync(join(root, path), 'utf8');
  const unit = readUnit(read('usr/lib/systemd/system/chasqui.service'));
  const service = runOfService(unit, { state: '/var/lib', credentials: '' }, read);
  assert.equal(service.credentials, []);
  assert.is(service.env.CHASQUI_NODE_LISTEN, 'http://127.0.0.1:7470');
  const [, uid, gid] = new RegExp(
    `^${valuesOf(unit, 'Service', 'User')}:[^:]*:(\\d+):(\\d+)`,
    'm',
  ).exec(read('etc/passwd'))!;
  const data = join(root, service.state[0]!);
  mkdirSync(data, { mode: 0o700 });
  chownSync(data, Number(uid), Number(gid));
  const options = { env: { ...runnerVariables, PATH: env.PATH, ...service.env, ...anyPort }, data };
  await whileServing(
    ['chroot', `--userspec=${uid}:${gid}`, root, ...service.command],
    options,
    body,
  );
}

test('the .deb starts a service that delivers a message; removing it keeps the settings and the data', async () => {
  const root = createDebianRoot();
  const deb = await releasedFile(`${ownPackage}.deb`);
  // The libraries are in the root directory, but not in its package database.
  const options = [
    `--root=${root}`,
    `--log=${root}/dpkg.log`,
    '--force-depends',
    '--force-unsafe-io',
  ];
  const systemctlCalls = () => readFileSync(join(root, 'systemctl.log'), 'utf8');
  const printTime = stopwatch('.deb');
  await run(['dpkg', ...options, '--install', deb]);
  assert.match(
    systemctlCalls(),
    /^enable chasqui\ndaemon-reload\nby policy: restart chasqui.service\n$/,
  );
  assert.match(
    await run(['dpkg-deb', '--field', deb]),
    /^Maintainer: .+ <.+@.+>\nInstalled-Size: \d{6}$/m,
  );
  assert.match(
    await run(['dpkg-deb', '--contents', deb]),
    /doc\/chasqui\/changelog.gz\n.*doc\/chasqui\/copyright\n/,
  );
  await withService(root, async () => {
    const chasqui: Command = ['chroot', root, '/usr/bin/chasqui'];
    await run([...chasqui, 'login', '--data', '/var/lib/chasqui'], { env });
    await assertMessageArrives(chasqui, { env });
    printTime();
  });
  const settings = join(root, 'etc/chasqui/chasqui.env');
  assert.is(statSync(settings).mode & 0o777, 0o600);
  appendFileSync(settings, '# changed\n');
  await run(['dpkg', ...options, '--remove', 'chasqui']);
  assert.match(systemctlCalls(), '\nby policy: stop chasqui.service\n');
  assert.not(existsSync(join(root, 'opt/chasqui')));
  assert.match(readFileSync(settings, 'utf8'), '# changed');
  await run(['dpkg', ...options, '--purge', 'chasqui']);
  assert.not(existsSync(settings));
  assert.ok(existsSync(join(root, 'var/lib/chasqui/chasqui.db')));
});

test('under QEMU, the archive for arm64 delivers a message that was sent before kill -9', async () => {
  const home = newDirectory('arm64');
  await run(['tar', '-xzf', await releasedFile(arm64Archive), '-C', home]);
  emulateArm64Node(join(home, 'chasqui'));
  const chasqui = join(home, 'chasqui/chasqui');
  const data = join(home, '.local/share/chasqui');
  const options = { env: { ...env, ...anyPort, HOME: home }, data };
  // An emulated node can need more than the default timeout.
  const queue = (...args: string[]) =>
    run([chasqui, 'queue', ...args, '--timeout', `${longPatienceMs}ms`], options);
  const contextIsSaved = (output: () => string) =>
    waitUntil('the context is saved', () => output().includes('context '), slowly);

  await whileServing([chasqui, 'up'], { ...options, isKilled: true }, async (_, output) => {
    await contextIsSaved(output);
    await queue('create', 'orders');
    await queue('send', 'orders', '{"n":1}');
  });

  await whileServing([chasqui, 'up'], options, async (_, output) => {
    await contextIsSaved(output);
    const received = await queue('receive', 'orders', '--ack');
    assert.equal(JSON.parse(received).payload, { n: 1 });
  });
});

/** Names the platform of a program or library from its ELF or Mach-O header. */
function platformOf(file: string): string {
  const header = readFileSync(file);
  const isElf = header.toString('latin1', 1, 4) === 'ELF';
  const machine = isElf ? header.readUInt16LE(18) : header.readUInt32LE(4);
  const names = {
    62: 'linux-x64',
    183: 'linux-arm64',
    16777223: 'darwin-x64',
    16777228: 'darwin-arm64',
  };
  return names[machine as keyof typeof names];
}

for (const platform of isFullMatrix
  ? ['linux-x64', 'linux-arm64', 'darwin-x64', 'darwin-arm64']
  : []) {
  test(`the archive for ${platform} contains Node and SQLite for that platform`, async () => {
    const directory = newDirectory(platform);
    await run(['tar', '-xzf', await releasedFile(`chasqui-${platform}.tar.gz`), '-C', directory]);
    const sqlite = join(directory, 'chasqui/node_modules/better-sqlite3/prebuilds');
    assert.equal(readdirSync(sqlite), [`${platform}.node`]);
    assert.is(platformOf(join(sqlite, `${platform}.node`)), platform);
    assert.is(platformOf(join(directory, 'chasqui/node_modules/.bin/node')), platform);
  });
}

test.run();
