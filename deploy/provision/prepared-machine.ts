// `provision.sh NAME ADDRESS [ZONE]`, for a machine on which the operator has installed everything.
import { spawnSync } from 'node:child_process';
import { Failure } from './errors.ts';
import { settingsPath } from './server-files.ts';
import { checkNode } from './server-list.ts';
import {
  differencesBetween,
  heldLevelIn,
  readTemplate,
  settingsForNode,
  withHeldLevel,
} from './settings.ts';
import { say } from './terminal.ts';

/** Copies a node's files, and starts its service. A running node reads them when it restarts. */
export function provisionMachine(name: string, address: string, zone: string | undefined): void {
  checkNode(name, address, zone);
  const wanted = settingsForNode(readTemplate(), { name, host: address, zone });
  const machine = `root@${address}`;

  run('ssh', [machine, 'mkdir -p -m 700 /etc/chasqui']);
  run('scp', ['-q', 'certs/ca.pem', 'cluster.secret', `${machine}:/etc/chasqui/`]);
  run('scp', ['-q', `certs/node-${name}.pem`, `${machine}:/etc/chasqui/node.pem`]);
  run('scp', ['-q', `certs/node-${name}.key.pem`, `${machine}:/etc/chasqui/node.key.pem`]);

  const installed = run('ssh', [machine, `test ! -f ${settingsPath} || cat ${settingsPath}`]);
  const settings = withHeldLevel(wanted, heldLevelIn(installed));
  const differences = differencesBetween(installed, settings);
  if (installed !== '' && differences.length > 0) {
    const copy = `${settingsPath}.saved-${new Date().toISOString().replace(/[-:]|\.\d+/g, '')}`;
    run('ssh', [machine, `cp -p ${settingsPath} ${copy}`]);
    say({ name }, `saved ${settingsPath} as ${copy}: ${differences.join(', ')}`);
  }

  run('ssh', [machine, `cat > ${settingsPath}`], settings);
  run('ssh', [machine, 'systemctl enable --now /opt/chasqui/deploy/chasqui.service']);
}

function run(program: string, args: readonly string[], input = ''): string {
  const { status, stdout, error } = spawnSync(program, args, {
    input,
    stdio: ['pipe', 'pipe', 'inherit'],
    encoding: 'utf8',
  });
  if (status !== 0) {
    throw new Failure(error?.message ?? `this failed: ${program} ${args.join(' ')}`);
  }
  return stdout;
}
