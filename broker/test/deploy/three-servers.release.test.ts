import * as assert from 'uvu/assert';
import { withTmuxTerminal } from '../../../docs/tools/pictures/tmux-terminal.ts';
import {
  createTopics,
  deleteAll,
  registerAndLogInAgain,
  useQueues,
  useTopics,
} from '../../../tui/test/journey-steps.ts';
import { SimulatedUser } from '../../../tui/test/simulated-user.ts';
import { narrow } from '../../../tui/test/with-up-command.ts';
import type { Shell } from '../readme/with-shell.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { follow, installing, outputOf, provision } from './follow-guide.ts';
import { type Laptop, missingServers, withServers } from './with-servers.ts';
import { readCluster } from './year/listed-servers.ts';

const test = testUnless(missingPackage('tmux') ?? missingServers());

/**
 * Starts `apt-get update` on the first server, as a cloud image does at its first boot. It holds
 * its lock until another call of apt-get has failed.
 */
async function holdAptLock(shell: Shell): Promise<void> {
  const hold = 'touch /run/apt-locked; until [ -e /run/apt-failed ]; do sleep 1; done';
  await outputOf(
    shell,
    `ssh admin@203.0.113.1 sudo sh -e << 'END'
       printf '%s\\n' '#!/bin/sh' '/usr/bin/apt-get "$@" || { touch /run/apt-failed; exit 100; }' |
         install /dev/stdin /usr/local/sbin/apt-get
       systemd-run --quiet /usr/bin/apt-get update -o 'APT::Update::Pre-Invoke::=${hold}'
       until [ -e /run/apt-locked ]; do sleep 0.1; done
END`,
  );
}

/** Runs the guide's first section, with an archive and servers that both lack libatomic. */
async function runFirstTime(shell: Shell): Promise<void> {
  await outputOf(shell, '! tar -tzf dist/release/chasqui-linux-*.tar.gz | grep libatomic');
  await outputOf(shell, 'ssh admin@203.0.113.1 "! sudo ldconfig -p | grep libatomic"');
  await holdAptLock(shell);

  await follow(shell, 'Three machines');

  await outputOf(shell, 'ssh admin@203.0.113.1 test -e /run/apt-failed');
}

async function checkPorts(shell: Shell): Promise<void> {
  const openPorts = (host: string) =>
    outputOf(
      shell,
      `for port in 2181 2888 3306 3888 7470 7471; do
         (timeout 5 bash -c "< /dev/tcp/${host}/$port" 2> /dev/null && echo $port) &
       done | sort`,
    );

  assert.is(await openPorts('203.0.113.1'), '7470');
  assert.is(await openPorts('10.0.0.1'), '');

  await outputOf(shell, 'ssh admin@203.0.113.1 sudo systemctl start nftables');
  assert.is(await openPorts('203.0.113.1'), '7470');
}

/** Checks that an ordinary user of a server finds no secret in files or process arguments. */
async function checkSecrets(shell: Shell): Promise<void> {
  const secrets = 'sudo cat /etc/chasqui/cluster.secret /etc/chasqui/mariadb.password';
  const search = 'grep -rlsF -D skip -f - /etc /run /tmp /var/log /home /proc/*/cmdline';
  const { output } = await shell.run(`ssh admin@203.0.113.1 '${secrets} | ${search}'`);
  assert.is(output.trim(), '');

  assert.is(await outputOf(shell, 'find cluster.secret certs -perm /077'), '');
}

/** Makes each mistake in a copy of the operator's files. */
async function checkRefusals(shell: Shell): Promise<void> {
  for (const [mistake, refusal] of [
    ['rm -r certs', 'there is no file certs/ca.pem'],
    [
      'rm -r certs && chasqui cert dev --nodes n1 --out certs',
      'does not verify the certificate that n1 has',
    ],
    ['echo other > cluster.secret', 'cluster.secret differs from yours'],
    ['sed -i s/^n1/n9/ servers.txt', 'has the data of the node n1'],
    ['sed -i s/mariadb/sqlite/ servers.txt', 'its store is mysql://localhost/chasqui_node'],
    ['sort -r -o servers.txt servers.txt', 'must stay server 3 of the list'],
  ] as const) {
    const copy = 'cd $(mktemp -d -p .) && cp -r ../certs ../cluster.secret ../servers.txt .';
    const { output } = await shell.run(`(${copy} && ${mistake} && ../${provision})`, installing);
    assert.match(output, refusal);
  }
}

/** Opens the terminal UI of a user who knows only the public address of n2, and has the CA. */
function withUser(
  { prefix, env, clone }: Laptop,
  name: string,
  body: (user: SimulatedUser) => Promise<void>,
): Promise<void> {
  const command = `${prefix.join(' ')} ${clone}/chasqui --url https://203.0.113.2:7470`;
  const own = { ...env, CHASQUI_CONFIG_DIR: `${env.HOME}/${name}` };

  return withTmuxTerminal({ size: narrow, command, env: own }, async (terminal) => {
    const user = new SimulatedUser(terminal);
    await user.sees(/Welcome to Chasqui.*CA file/);
    await user.fillsIn('~/chasqui/certs/ca.pem');
    await registerAndLogInAgain(user, name);
    await body(user);
  });
}

/** Waits until no partition counts on a lost node. ZooKeeper may have to elect a leader first. */
async function untilFailedOver(laptop: Laptop, lost: string): Promise<void> {
  await waitUntil(`${lost} is in no in-sync set`, async () => {
    const { partitions } = await readCluster(laptop);
    const replicas = partitions.flatMap(({ replicas }) => replicas);
    return !replicas.some(({ node, inSync }) => node === lost && inSync);
  });
}

/** Runs the two users' journey. Halfway, the server of their login loses power. */
async function runJourney(laptop: Laptop): Promise<void> {
  const open = 'sed s/REGISTRATION=closed/REGISTRATION=open/ deploy/chasqui.env > chasqui.env';
  await outputOf(laptop.shell, `${open} && ${provision}`);

  await withUser(laptop, 'ana', (ana) =>
    withUser(laptop, 'leo', async (leo) => {
      await useQueues(ana, leo);
      await createTopics(ana, leo);

      await laptop.destroy(2);
      await Promise.all([ana, leo].map((user) => user.sees(/● live.*n2 does not respond/)));
      await untilFailedOver(laptop, 'n2');

      await useTopics(ana, leo, { hasIncident: true });
      await deleteAll(ana, leo);
    }),
  );
}

test('three servers become a cluster as the guide says, and users behind NAT outlive the node of their login', () =>
  withServers(
    ['fresh', 'prepared', 'prepared', 'prepared', 'prepared'],
    async (laptop) => {
      const { shell } = laptop;
      await runFirstTime(shell);
      await checkPorts(shell);
      await checkSecrets(shell);
      await checkRefusals(shell);
      assert.not.match(await outputOf(shell, provision), /installing|starting/);

      await runJourney(laptop);

      await follow(
        shell,
        'Replacing a lost machine',
        'Users',
        'Killing a node',
        'Adding a machine',
        'Removing a machine',
        'Restart',
        'Going back in time',
      );
    },
    { archive: 'without libraries' },
  ));

test.run();
