// Runs deploy/provision.sh as a program, with stand-ins for ssh, scp and curl.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import * as assert from 'uvu/assert';
import { installScript } from '../readme/install-program.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { lacksLinux, testUnless } from '../rig/test-unless.ts';
import { readEnvironmentFile } from './read-unit.ts';

const test = testUnless(lacksLinux('a shell script'));

/**
 * A fake ssh. It reports a fresh server with Chasqui, below a greeting, and keeps the steps of
 * server N in steps-N. For a prepared machine, the file `installed` stands for its settings.
 * `ssh-settings` stands for the user's settings, as `ssh -G` prints them.
 */
const ssh = `#!/bin/sh
[ "$1" != -G ] || exec cat ssh-settings
echo "$*" >> calls
while [ "$1" = -o ]; do shift 2; done
case $1 in -O) [ -e master-runs ]; exit ;; esac
case $2 in
  test*) cat installed 2> /dev/null; exit 0 ;;
  cat*) exec cat > installed ;;
esac
number=\${1##*.}
script=$(sed -n '/^{$/,$p')
echo "$script" >> steps-$number
printf 'Welcome\\nchasqui-output\\n'
fact() { echo "$1=$(echo "$2" | base64)"; }
case $script in *"inspect '"*)
  fact addresses "2: eth0 inet 10.0.0.$number/24"
  fact seconds $(date +%s)
  fact installed-manifest "$(cat manifest)" ;;
esac
`;
const curl = '#!/bin/sh\necho "$*" >> calls\nprintf release > "$7"\n';
const zookeeper = 'apache-zookeeper-1.2.3-bin.tar.gz';

const listOf = (store: string) =>
  [1, 2, 3].map((number) => `n${number} admin@203.0.113.${number} ${store}\n`).join('');

const usualFiles = {
  'deploy/provision/zookeeper.sha512': `${createHash('sha512').update('release').digest('hex')}  ${zookeeper}\n`,
  'servers.txt': listOf('mariadb'),
  'ssh-settings': 'controlmaster false\nconnecttimeout none\nserveraliveinterval 0\n',
  manifest: '{ "version": "0.9.0" }',
  calls: '',
};

/** Runs the script beside these files. With `tools`, its PATH has only Node and these programs. */
function provision(
  files: Readonly<Record<string, string | Buffer>>,
  args: readonly string[] = ['--servers', 'servers.txt'],
  tools?: readonly string[],
) {
  return withTemporaryDirectory((directory) => {
    const path = (name: string) => join(directory, name);
    const read = (name: string) => (existsSync(path(name)) ? readFileSync(path(name), 'utf8') : '');
    for (const name of ['chasqui', 'package.json', 'deploy']) {
      cpSync(name, path(name), { recursive: true });
    }
    mkdirSync(path('dist'));
    for (const name of ['dist/deploy', 'dist/tui']) {
      symlinkSync(resolve(name), path(name));
    }
    installScript(directory, 'ssh', ssh);
    installScript(directory, 'scp', '#!/bin/sh\n');
    installScript(directory, 'curl', curl);
    for (const [name, text] of Object.entries({ ...usualFiles, ...files })) {
      writeFileSync(path(name), text);
    }

    symlinkSync(process.execPath, path('node'));
    for (const tool of tools ?? []) {
      symlinkSync(`/usr/bin/${tool}`, path(tool));
    }

    const { status, stderr } = spawnSync('sh', ['deploy/provision.sh', ...args], {
      cwd: directory,
      env: { PATH: tools === undefined ? `${directory}:${process.env.PATH}` : directory },
      encoding: 'utf8',
    });

    const settings = /^put_settings '([^']+)'/m.exec(read('steps-2'))?.[1] ?? '';
    return {
      status,
      stderr,
      calls: read('calls'),
      settings: readEnvironmentFile(Buffer.from(settings, 'base64').toString()),
      installed: readEnvironmentFile(read('installed')),
      secret: read('cluster.secret').trim(),
      secretMode: statSync(path('cluster.secret'), { throwIfNoEntry: false })?.mode,
    };
  });
}

test('a node gets its own database and its public address, and no secret is an argument', async () => {
  const list = `\uFEFF# Saved on Windows\n\n${listOf('url\tzone=b')}`.replaceAll('\n', '\r\n');
  const example = readFileSync('deploy/chasqui.env', 'utf8');
  const { stderr, settings, calls, secret, secretMode } = await provision({
    'servers.txt': Buffer.from(list, 'utf16le'),
    url: '\uFEFFmysql://ann:pa$&word@db/chasqui_{node}?sslmode=require\r\n',
    'cluster.secret': '',
    'deploy/chasqui.env': example.replace(/=zookeeper:.*/, '=standalone:').replaceAll('\n', '\r\n'),
  });

  assert.is(stderr, '');
  assert.is(settings.CHASQUI_NODE_STORE, 'mysql://ann:pa$&word@db/chasqui_n2?sslmode=require');
  assert.is(settings.CHASQUI_NODE_LISTEN, 'https://10.0.0.2:7470');
  assert.is(settings.CHASQUI_NODE_ADVERTISE, 'https://203.0.113.2:7470');
  assert.is(settings.CHASQUI_NODE_COORDINATOR, 'zookeeper://10.0.0.1,10.0.0.2,10.0.0.3/chasqui');
  assert.is(settings.CHASQUI_NODE_ZONE, 'b');
  assert.match(calls, `/zookeeper/zookeeper-1.2.3/${zookeeper}`);

  assert.is(secret.length, 44);
  assert.is(secretMode! & 0o777, 0o600);
  assert.not.match(calls, 'pa$&word');
  assert.not.match(calls, secret);
});

test('all calls to a server share one connection, which is closed at the end', async () => {
  const { calls } = await provision({});

  const socketsOf = (pattern: RegExp) => [...new Set(calls.match(pattern))];
  const opened = socketsOf(/(?<=^-o ConnectTimeout=20 .*ControlPath=)\S+/gm);
  assert.is(opened.length, 3);
  assert.equal(socketsOf(/(?<=ControlPath=)\S+(?= -O exit)/g), opened);
  assert.not(opened.some((socket) => existsSync(dirname(socket))));
});

test("the user's own timeouts and shared connections stay in force", async () => {
  const timeouts = 'connecttimeout 90\nserveraliveinterval 5\ncontrolpath /mine\n';
  const automatic = `${timeouts}controlmaster auto\ncontrolpersist 60\n`;

  assert.not.match((await provision({ 'ssh-settings': automatic })).calls, /^-o |-O exit/m);
  const opened = await provision({ 'ssh-settings': timeouts, 'master-runs': '' });
  assert.not.match(opened.calls, /^-o |-O exit/m);

  const { calls } = await provision({ 'ssh-settings': timeouts });
  assert.match(calls, 'ControlMaster=auto');
  assert.not.match(calls, /ConnectTimeout|ServerAlive/);
});

test('without npm, a backup uses the last build, and other commands ask for a new one', async () => {
  const pulled = { 'package-lock.json': '{}', 'deploy/provision/main.ts': '', 'servers.txt': '' };
  const runWithoutNpm = (command: string) =>
    provision(pulled, ['--servers', 'servers.txt', command], ['dirname', 'find', 'sh']);

  assert.match((await runWithoutNpm('backup')).stderr, /^servers.txt has 0 servers/);
  assert.match((await runWithoutNpm('upgrade')).stderr, /^provision.sh needs a new build/);
});

test('servers of a release before 0.9.0 are refused with the step, before one changes', async () => {
  for (const command of [[], ['backup']]) {
    const files = { manifest: '{ "version": "0.8.0" }' };
    const { status, stderr, calls } = await provision(files, [
      '--servers',
      'servers.txt',
      ...command,
    ]);

    assert.match(stderr, /n1: .* older than release 0.9.0.* with the provision.sh of 0.9.0/);
    assert.equal([status, calls.match(/sh -s/g)!.length], [2, 3]);
  }
});

test('a ZooKeeper with the wrong checksum is refused before a server changes', async () => {
  const { status, stderr, calls } = await provision({ [zookeeper]: 'damaged' });

  assert.match(stderr, 'has the wrong checksum');
  assert.equal([status, calls.match(/sh -s/g)!.length], [2, 3]);
});

test('a prepared machine gets its settings, and keeps a held feature level', async () => {
  const installed = 'CHASQUI_NODE_MAX_FEATURE_LEVEL=11\nCHASQUI_NODE_RATE_LIMIT=5\n';
  const result = await provision({ installed }, ['n2', '192.168.7.2', 'b']);

  assert.is(result.installed.CHASQUI_NODE_LISTEN, 'https://192.168.7.2:7470');
  assert.is(result.installed.CHASQUI_NODE_ZONE, 'b');
  assert.is(result.installed.CHASQUI_NODE_MAX_FEATURE_LEVEL, '11');
  assert.match(result.calls, /cp -p \S+ \S+saved-.*cat > .*systemctl enable --now/s);
});

test('wrong arguments are refused before any server is called', async () => {
  for (const [args, reason] of [
    [['n/2', '192.168.7.2'], 'NAME may contain only'],
    [['n2', '192.168.7.2', 'b c'], 'ZONE may contain only'],
    [['--servers', 'servers.txt', 'upgrade', 'now'], 'usage: provision.sh'],
    [['--servers', 'none.txt'], 'there is no file none.txt'],
  ] as const) {
    const { status, stderr, calls } = await provision({}, args);
    assert.match(stderr, reason);
    assert.equal([status, calls], [2, '']);
  }
});

test.run();
