import {
  cpSync,
  globSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { installProgram } from '../readme/install-program.ts';
import { type Shell, withShell } from '../readme/with-shell.ts';
import { guideSettings } from '../rig/cluster/zoo-cfg.ts';
import { ZooKeeperServer } from '../rig/cluster/zookeeper-server.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { endMachines, installStandIns } from './machine-stand-ins.ts';
import { withSubnet } from './with-subnet.ts';

/** In `deploy/` and the README machines are 10.0.0.1 and so on. */
const shownSubnet = '10.0.0.';
const machineCount = 3;
const parts = ['root', 'etc', 'run', 'var/lib'] as const;

/**
 * Simulated machines, as an operator's workstation sees them. Each is a directory with a loopback
 * address.
 */
export interface Machines {
  /** The operator's shell, in a clone and with an empty home. */
  readonly shell: Shell;
  /** Replaces the example addresses in a text with the addresses of these machines. */
  here(text: string): string;
}

/**
 * Provides three machines that run ZooKeeper with `deploy/zoo.cfg`.
 * They end with the shell or this process.
 */
export function withMachines<T>(body: (machines: Machines) => Promise<T>): Promise<T> {
  return withSubnet((subnet) =>
    withTemporaryDirectory((directory) => {
      const here = (text: string) =>
        text.replaceAll(shownSubnet, subnet).replaceAll(escaped(shownSubnet), escaped(subnet));
      const program = makeProgram(join(realpathSync(directory), 'chasqui'), here);
      const roots = makeMachines(directory, subnet);
      return withShell(desk(directory, program), (shell) => {
        // There is no need to wait for ZooKeeper here: the nodes do.
        const servers = startServers(roots, subnet);
        return body({ shell, here }).catch((error: unknown) => {
          showLogs(directory, servers);
          throw error;
        });
      });
    }),
  );
}

/**
 * Creates the program's directory, with the machines' addresses in `deploy/`. The compiled code is
 * only linked.
 */
function makeProgram(program: string, here: Machines['here']): string {
  for (const name of ['chasqui', 'deploy']) {
    cpSync(name, join(program, name), { recursive: true });
  }
  for (const name of ['dist', 'node_modules']) {
    symlinkSync(realpathSync(name), join(program, name));
  }
  for (const file of globSync(join(program, 'deploy/*.*'))) {
    writeFileSync(file, here(readFileSync(file, 'utf8')));
  }
  return program;
}

const escaped = (text: string) => text.replaceAll('.', '\\.');

/** Creates the machines and returns their directories. */
function makeMachines(directory: string, subnet: string): string[] {
  const roots = Array.from({ length: machineCount }, (_, index) =>
    join(directory, `${subnet}${index + 1}`),
  );
  for (const root of roots) {
    for (const part of parts) {
      mkdirSync(join(root, part), { recursive: true });
    }
  }
  return roots;
}

function showLogs(directory: string, servers: readonly ZooKeeperServer[]): void {
  for (const { id, output } of servers) {
    console.error(`ZooKeeper ${id}:\n${output}`);
  }
  for (const log of globSync(join(directory, '*/run/chasqui.log'))) {
    console.error(`${log}:\n${readFileSync(log, 'utf8')}`);
  }
}

function desk(directory: string, program: string): Parameters<typeof withShell>[0] {
  const bin = join(directory, 'bin');
  const home = join(directory, 'home');
  mkdirSync(home);
  installProgram(bin, program);
  installStandIns(bin);
  const path = [bin, dirname(process.execPath), process.env.PATH].join(':');
  const env = { PATH: path, HOME: home, LANG: 'C.UTF-8', MACHINES: directory, PROGRAM: program };
  return { directory: program, env, atEnd: endMachines, terminal: true };
}

function startServers(roots: readonly string[], subnet: string): ZooKeeperServer[] {
  const hosts = roots.map((_, index) => `${subnet}${index + 1}`);
  const { clientPort, settings } = guideSettings(hosts);
  return roots.map((root, index) => {
    const host = hosts[index]!;
    const server = new ZooKeeperServer({
      directory: join(root, 'run'),
      id: index + 1,
      clientPort,
      settings,
      host,
    });
    server.start();
    writeFileSync(join(root, 'run/zookeeper.pid'), `${server.pid}\n`);
    return server;
  });
}
