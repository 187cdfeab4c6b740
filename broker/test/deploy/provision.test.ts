import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { installScript } from '../readme/install-program.ts';
import { withTemporaryFolder } from '../rig/temporary-folder.ts';
import { lacksLinux, testUnless } from '../rig/test-unless.ts';
import { readEnvironmentFile } from './read-unit.ts';

const test = testUnless(lacksLinux('a shell script'));
const example = readFileSync('deploy/chasqui.env', 'utf8');

/**
 * Runs provision.sh beside these settings, with stand-ins for ssh and scp. Returns the settings
 * that the machine gets.
 */
function provision(settings: string, name = 'n2', address = '192.168.7.2', ...zone: string[]) {
  return withTemporaryFolder(async (folder) => {
    const received = join(folder, 'received.env');
    installScript(folder, 'ssh', `#!/bin/sh\ncase $2 in cat*) cat > '${received}' ;; esac\n`);
    installScript(folder, 'scp', '#!/bin/sh\n');
    copyFileSync('deploy/provision.sh', join(folder, 'provision.sh'));
    writeFileSync(join(folder, 'chasqui.env'), settings);
    const env = { PATH: `${folder}:${process.env.PATH}` };
    const { status, stderr } = spawnSync(
      'sh',
      [join(folder, 'provision.sh'), name, address, ...zone],
      {
        env,
        encoding: 'utf8',
      },
    );
    return {
      status,
      stderr,
      got: existsSync(received) ? readEnvironmentFile(readFileSync(received, 'utf8')) : undefined,
    };
  });
}

const own = {
  CHASQUI_NODE_NAME: 'n2',
  CHASQUI_NODE_LISTEN: 'https://192.168.7.2:7470',
  CHASQUI_NODE_PEER_LISTEN: '192.168.7.2:7471',
};

test('a machine gets its own name and address, whichever ones the settings show', async () => {
  const edited = example.replaceAll('10.0.0.', '192.168.7.').replace('NAME=n1', 'NAME=first');
  for (const settings of [example, edited, example.replaceAll('10.0.0.1', 'one.example.com')]) {
    assert.equal((await provision(settings)).got, { ...readEnvironmentFile(settings), ...own });
  }
});

test('a machine gets the zone that is given, instead of that of the settings', async () => {
  const withZone = (settings: string, zone: string) =>
    provision(settings, 'n2', '192.168.7.2', zone);
  for (const settings of [example, `CHASQUI_NODE_ZONE=a\n${example}`]) {
    assert.equal((await withZone(settings, 'b')).got, {
      ...readEnvironmentFile(example),
      ...own,
      CHASQUI_NODE_ZONE: 'b',
    });
  }
  assert.match((await withZone(example, 'b c')).stderr, 'ZONE may contain only');
});

test('the addresses of ZooKeeper and of a database stay as they are, also with ports', async () => {
  const others = {
    CHASQUI_NODE_COORDINATOR: 'zookeeper://10.0.0.1:2181,10.0.0.2:2181,10.0.0.3:2181/chasqui',
    CHASQUI_NODE_STORE: 'postgres://chasqui@10.0.0.1:5432/chasqui',
    CHASQUI_NODE_MQTT_ANONYMOUS_USER: 'n1',
  };
  const lines = Object.entries(others).map(([name, value]) => `${name}=${value}\n`);
  assert.equal((await provision(lines.join(''))).got, others);
});

test("{node} in the store's URL gives each node its own database", async () => {
  const { got } = await provision('CHASQUI_NODE_STORE=mysql://chasqui@db/chasqui_{node}\n');
  assert.equal(got, { CHASQUI_NODE_STORE: 'mysql://chasqui@db/chasqui_n2' });
});

test('every listener moves to the machine, except those on loopback or on all addresses', async () => {
  const settings = (host: string) => ({
    CHASQUI_NODE_LISTEN: `https://${host},mqtts://${host}:8883,http://127.0.0.1:80,mqtt://localhost:1883,sqs://[::1]:9324`,
    CHASQUI_NODE_PEER_LISTEN: '0.0.0.0:7471',
    CHASQUI_NODE_PEER_ADVERTISE: `${host}:7471`,
  });
  const lines = Object.entries(settings('10.0.0.1')).map(([name, value]) => `${name}=${value}\n`);
  assert.equal((await provision(lines.join(''))).got, settings('192.168.7.2'));
});

test('a name or an address with other characters is refused before anything is copied', async () => {
  for (const [name, address, reason] of [
    ['n/2', '192.168.7.2', /NAME may contain only/],
    ['', '192.168.7.2', /NAME may contain only/],
    ['n2', '192.168.7.2:7470', /ADDRESS must be/],
  ] as const) {
    const { status, stderr, got } = await provision(example, name, address);
    assert.equal([status, got], [2, undefined]);
    assert.match(stderr, reason);
  }
});

test.run();
