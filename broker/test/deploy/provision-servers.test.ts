import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { installScript } from '../readme/install-program.ts';
import { withTemporaryFolder } from '../rig/temporary-folder.ts';
import { lacksLinux, testUnless } from '../rig/test-unless.ts';
import { readEnvironmentFile } from './read-unit.ts';

const test = testUnless(lacksLinux('a shell script'));

/** A fake ssh. It reports facts, which the file facts-N overrides, and unpacks a kit to kit-N. */
const ssh = `#!/bin/sh
echo "$*" >> calls
number=\${5##*.}
case $6 in
  *'sh -s'*) cat facts-$number 2> /dev/null || printf 'host=10.0.0.%s\\nchasqui=installed\\n' $number ;;
  *'tar '*) mkdir kit-$number && tar -xf - -C kit-$number ;;
esac
`;
const curl = '#!/bin/sh\necho "$*" >> calls\nprintf release > "$7"\n';
const zookeeper = 'apache-zookeeper-1.2.3-bin.tar.gz';

const listOf = (store: string) =>
  [1, 2, 3].map((number) => `n${number} admin@203.0.113.${number} ${store}\n`).join('');
const factsOf = (host: string, data = 'none') => `host=${host}\nchasqui=installed\ndata=${data}\n`;

const certificates = ['ca', ...[1, 2, 3].flatMap((n) => [`node-n${n}`, `node-n${n}.key`])];
const usualFiles = {
  ...Object.fromEntries(certificates.map((name) => [`certs/${name}.pem`, name])),
  'deploy/provision/zookeeper.sha512': `${createHash('sha512').update('release').digest('hex')}  ${zookeeper}\n`,
  'servers.txt': listOf('mariadb'),
  calls: '',
};

/** Runs `provision.sh --servers` beside these files, with stand-ins for ssh and curl. */
function provision(files: Readonly<Record<string, string>>) {
  return withTemporaryFolder((folder) => {
    const path = (name: string) => join(folder, name);
    const read = (name: string) => (existsSync(path(name)) ? readFileSync(path(name), 'utf8') : '');
    cpSync('deploy', path('deploy'), { recursive: true });
    mkdirSync(path('certs'));
    installScript(folder, 'ssh', ssh);
    installScript(folder, 'curl', curl);
    for (const [name, text] of Object.entries({ ...usualFiles, ...files })) {
      writeFileSync(path(name), text);
    }

    const { status, stderr } = spawnSync(
      'sh',
      ['deploy/provision.sh', '--servers', 'servers.txt'],
      {
        cwd: folder,
        env: { PATH: `${folder}:${process.env.PATH}` },
        encoding: 'utf8',
      },
    );

    return {
      status,
      stderr,
      calls: read('calls'),
      settings: readEnvironmentFile(read('kit-2/chasqui.env')),
      secret: read('kit-2/cluster.secret').trim(),
      secretMode: statSync(path('cluster.secret'), { throwIfNoEntry: false })?.mode,
    };
  });
}

test('a node gets its own database and its public address, and no secret is an argument', async () => {
  const { stderr, settings, calls, secret } = await provision({
    'servers.txt': `\uFEFF# Saved on Windows\n\n${listOf('url\tzone=b')}`.replaceAll('\n', '\r\n'),
    url: 'mysql://ann:pa$&word@db/chasqui_{node}?sslmode=require\r\n',
  });

  assert.is(stderr, '');
  assert.is(settings.CHASQUI_NODE_STORE, 'mysql://ann:pa$&word@db/chasqui_n2?sslmode=require');
  assert.is(settings.CHASQUI_NODE_LISTEN, 'https://10.0.0.2:7470');
  assert.is(settings.CHASQUI_NODE_ADVERTISE, 'https://203.0.113.2:7470');
  assert.is(settings.CHASQUI_NODE_ZONE, 'b');
  assert.match(calls, `/zookeeper/zookeeper-1.2.3/${zookeeper}`);
  assert.not.match(calls, 'pa$&word');
  assert.not.match(calls, secret);
});

test("a single node's empty secret and its coordinator do not reach a cluster", async () => {
  const example = readFileSync('deploy/chasqui.env', 'utf8');
  const { settings, secret, secretMode } = await provision({
    'cluster.secret': '',
    'deploy/chasqui.env': example.replace(/=zookeeper:.*/, '=standalone:'),
  });

  assert.is(settings.CHASQUI_NODE_COORDINATOR, 'zookeeper://10.0.0.1,10.0.0.2,10.0.0.3/chasqui');
  assert.is(secret.length, 44);
  assert.is(secretMode! & 0o777, 0o600);
});

test('a wrong list is refused before any server is called', async () => {
  for (const [list, reason] of [
    ['', 'has 0 servers'],
    ['n1 a sqlite\nn2 b sqlite', 'has 2 servers'],
    ['\nn1 a', 'servers.txt, line 2: write a name, a login and a store'],
    ['n\u00001\u0000', 'save servers.txt as UTF-8'],
    ['n1 -v@a sqlite', 'USER may contain only'],
    ['n1 a:22 sqlite', 'ADDRESS must be'],
    ['n1 a sqlite zone1', 'only zone=ZONE'],
    ["n1 a sqlite private='", 'takes an IPv4 address'],
    ['n1 a mysql', 'must be mariadb, sqlite or a file'],
    ['n1 a mysql://db/chasqui', 'URL into a file'],
    ['n1 a sqlite\nn1 b sqlite', 'two servers have the name n1'],
    [listOf('url'), 'line 2: each node needs its own database'],
  ] as const) {
    const { status, stderr, calls } = await provision({
      'servers.txt': list,
      url: 'mysql://db/one',
    });
    assert.match(stderr, reason);
    assert.equal([status, calls], [2, '']);
  }
});

test('servers that cannot form one safe cluster are refused before any of them changes', async () => {
  const member = { 'facts-1': factsOf('10.0.0.1', 'member') };
  for (const [files, reason] of [
    [{ [zookeeper]: 'damaged' }, 'has the wrong checksum'],
    [{ 'facts-1': 'host=10.0.0.1\nprocessor=arm64\n' }, 'npm run release -- linux-arm64.tar'],
    [{ 'facts-1': factsOf('203.0.113.1') }, 'is a public address'],
    [member, 'cluster.secret is missing'],
    [{ ...member, 'servers.txt': 'n1 203.0.113.1 sqlite' }, 'n1 belongs to a cluster'],
    [{ ...member, 'facts-2': factsOf('10.0.0.2', 'single') }, 'n2 and n1 are separate brokers'],
  ] as const) {
    const { stderr, calls } = await provision(files);
    assert.match(stderr, reason);
    assert.not.match(calls, 'chasqui-provision');
  }
});

test.run();
