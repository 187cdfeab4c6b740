// `provision.sh NAME ADDRESS [ZONE]`, for a machine on which the operator has installed everything.
import { spawnSync } from 'node:child_process';
import { ProvisionError } from './errors.ts';
import { settingsPath } from './server-files.ts';
import { checkNode } from './server-list.ts';
import {
  differencesBetween,
  heldLevelIn,
  readTemplate,
  settingsForNode,
  withHeldLevel,
} from './settings-file.ts';
import { sshOptionsFor } from './ssh-connection-sharing.ts';
import { printForServer } from './terminal.ts';

/** Copies a node's files, and starts its service. A running node reads them when it restarts. */
export function provisionMachine(name: string, address: string, zone: string | undefined): void {
  checkNode(name, address, zone);
  const wanted = settingsForNode(readTemplate('.'), { name, host: address, zone });
  const machine = `root@${address}`;

  const options = sshOptionsFor(machine);
  const ssh = (command: string, input?: string) =>
    run('ssh', [...options, machine, command], input);
  const copy = (files: readonly string[], to: string) =>
    run('scp', [...options, '-q', ...files, `${machine}:/etc/chasqui/${to}`]);

  ssh('mkdir -p -m 700 /etc/chasqui');
  copy(['certs/ca.pem', 'cluster.secret'], '');
  copy([`certs/node-${name}.pem`], 'node.pem');
  copy([`certs/node-${name}.key.pem`], 'node.key.pem');

  const installed = ssh(`test ! -f ${settingsPath} || cat ${settingsPath}`);
  const settings = withHeldLevel(wanted, heldLevelIn(installed));
  const differences = differencesBetween(installed, settings);
  if (installed !== '' && differences.length > 0) {
    const saved = `${settingsPath}.saved-${new Date().toISOString().replace(/[-:]|\.\d+/g, '')}`;
    ssh(`cp -p ${settingsPath} ${saved}`);
    printForServer({ name }, `saved ${settingsPath} as ${saved}: ${differences.join(', ')}`);
  }

  ssh(`cat > ${settingsPath}`, settings);
  ssh('systemctl enable --now /opt/chasqui/deploy/chasqui.service');
}

function run(program: string, args: readonly string[], input = ''): string {
  const { status, stdout, error } = spawnSync(program, args, {
    input,
    stdio: ['pipe', 'pipe', 'inherit'],
    encoding: 'utf8',
  });
  if (status !== 0) {
    throw new ProvisionError(error?.message ?? `this failed: ${program} ${args.join(' ')}`);
  }
  return stdout;
}
