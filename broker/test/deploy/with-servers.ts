// Fresh Debian servers in containers, with real systemd, ssh, sudo, apt and nftables, and a laptop
// that reaches only their public addresses. Nothing has a way to the internet, so there are three
// stand-ins: apt's mirror is a directory, ZooKeeper's archive has the jars of the other tests, and
// `npm run release` has run beforehand.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { serverImages } from '../install-system-packages.ts';
import { type Shell, withShell } from '../readme/with-shell.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingNetworkNamespaces } from '../rig/network/network-namespaces.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { CloudNetwork, firstAddressOf } from './cloud-network.ts';
import { type ArchiveKind, createLaptopFiles, type LaptopFiles } from './laptop-files.ts';

export interface Laptop extends LaptopFiles {
  /** The operator's shell, in the clone. */
  readonly shell: Shell;
  /** The prefix that runs a command in the laptop's network. */
  readonly prefix: readonly string[];
  readonly network: CloudNetwork;
  /** Boots more servers, and returns their numbers. */
  addServers(disks: readonly Disk[]): Promise<number[]>;
  /** Cuts the power of a server for good. */
  destroy(number: number): Promise<void>;
}

/** A server's disk. A prepared one has Debian's large packages already, which saves time. */
type Disk = 'fresh' | 'prepared';

interface ServerOptions {
  /** The free space of each disk at the start, written as for mount(8). */
  readonly freeSpace?: string;
  readonly archive?: ArchiveKind;
}

const packages = ['bookworm', 'nftables', 'openssh-client', 'systemd-container', 'bsdutils'];

/** Returns the reason why this machine cannot run the servers, or undefined if it can. */
export const missingServers = (): string | undefined =>
  missingPackage(...packages, ...zookeeperPackages) ?? missingNetworkNamespaces();

/** Provides up to six servers, which the laptop reaches as admin@203.0.113.1 and so on. */
export function withServers(
  disks: readonly Disk[],
  body: (laptop: Laptop) => Promise<void>,
  { freeSpace = '50%', archive = 'complete' }: ServerOptions = {},
): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const files = createLaptopFiles(join(directory, 'home'), archive);
    using network = new CloudNetwork();
    network.open();

    const powerSwitches = new Map<number, () => Promise<void>>();
    const powerOn = (number: number, disk: Disk) => {
      const machine = `server${number}`;
      const home = join(directory, machine);
      powerSwitches.set(
        number,
        boot(disk, home, network.fileOf(machine), files.publicKey, freeSpace),
      );
    };
    const destroy = (number: number) => {
      network.unplug(number);
      return powerSwitches.get(number)!();
    };

    const prefix = network.commandIn('laptop');
    const options = { directory: files.clone, env: files.env, prefix, terminal: true };
    try {
      await withShell(options, async (shell) => {
        const addServers = async (added: readonly Disk[]) => {
          const numbers = added.map((_, index) => powerSwitches.size + index + 1);
          for (const [index, number] of numbers.entries()) {
            powerOn(number, added[index]!);
          }
          for (const number of numbers) {
            await untilBooted(shell, number);
          }
          return numbers;
        };

        await addServers(disks);
        await body({ ...files, shell, prefix, network, addServers, destroy });
      });
    } finally {
      await Promise.all([...powerSwitches.keys()].map(destroy));
    }
  });
}

/** Boots a server, and returns the function that cuts its power. */
function boot(
  disk: Disk,
  directory: string,
  network: string,
  publicKey: string,
  freeSpace: string,
): () => Promise<void> {
  const image = join(serverImages, disk);
  const script = [
    'broker/test/deploy/boot-server.sh',
    image,
    directory,
    network,
    publicKey,
    freeSpace,
  ];
  const child = spawn('unshare', ['--mount', ...script], { stdio: ['pipe', 'ignore', 'inherit'] });
  const exit = once(child, 'exit');
  return async () => {
    child.stdin.end();
    await exit;
  };
}

async function untilBooted(shell: Shell, number: number): Promise<void> {
  const accepts = async () =>
    (await shell.run(`ssh admin@${firstAddressOf(number)} true`)).exitCode === 0;
  await waitUntil(`server ${number} accepts ssh`, accepts, { ...slowly, everyMs: 500 });
}
