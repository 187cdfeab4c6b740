// Reads the state of the servers in the laptop's servers.txt.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../tui/client/client.ts';
import type { Laptop } from '../with-servers.ts';

/** The public addresses of the listed servers. */
export function listedAddresses({ clone }: Laptop): string[] {
  const list = readFileSync(join(clone, 'servers.txt'), 'utf8');
  return list.match(/(?<=@)\S+/g)!;
}

/** Runs a shell script in the laptop's clone, without a terminal, and returns its output. */
export async function onLaptop(laptop: Laptop, script: string, input = ''): Promise<string> {
  const [command, ...args] = [...laptop.prefix, 'sh', '-ec', script];
  const options = { cwd: laptop.clone, env: laptop.env, maxBuffer: 64 * 2 ** 20 };

  const running = promisify(execFile)(command, args, options);
  // A script may end before it has read its input. Its exit code then decides.
  running.child.stdin!.on('error', () => {}).end(input);
  return (await running).stdout.trim();
}

/** Runs a shell script as root on each server at once, and returns the outputs. */
export function onServers(
  laptop: Laptop,
  script: string,
  addresses = listedAddresses(laptop),
): Promise<string[]> {
  return Promise.all(
    addresses.map((address) => onLaptop(laptop, `ssh admin@${address} sudo sh -e`, script)),
  );
}

/** Reads the cluster's status with the operator's own login. */
export async function readCluster(laptop: Laptop): Promise<Cluster> {
  return JSON.parse(await onLaptop(laptop, 'chasqui cluster status --json'));
}

/** Prints the process ids of the services. */
export const printProcesses =
  'for unit in chasqui zookeeper mariadb; do echo $unit $(systemctl show -p MainPID $unit); done';

/** Prints the name, mode, time and target of each file, and the checksum of each small one. */
const printFiles = (paths: string) => `
  find ${paths} ! -type d -printf '%p %m %u %T@ %s %l\\n'
  find ${paths} -name node_modules -prune -o -type f -size -64k -exec cksum {} +`;

const printServer = [
  printProcesses,
  'nft list ruleset',
  printFiles('/etc /opt /usr/local /var/lib/dpkg/status'),
].join('\n');

/** Reads the processes, firewall rules and files of the servers, and the operator's files. */
async function readState(laptop: Laptop): Promise<Set<string>> {
  const servers = await onServers(laptop, printServer);
  const own = await onLaptop(laptop, printFiles('certs cluster.secret servers.txt deploy'));

  const lines = servers.flatMap((text, index) =>
    text.split('\n').map((line) => `server ${index + 1}: ${line}`),
  );
  return new Set([...lines, ...own.split('\n')]);
}

/** Checks that an action restarts no service, and changes no file and no firewall. */
export async function checkChangesNothing(
  laptop: Laptop,
  action: () => Promise<unknown>,
): Promise<void> {
  const before = await readState(laptop);
  await action();
  const after = await readState(laptop);

  const changes = [...before, ...after].filter((line) => before.has(line) !== after.has(line));
  assert.is(changes.length, 0, `These have changed:\n${changes.slice(0, 40).join('\n')}`);
}
