// Fresh Debian servers in containers, with real systemd, ssh, sudo, apt and nftables, and a laptop
// that reaches only their public addresses. Nothing has a way to the internet, so there are three
// stand-ins: apt's mirror is a directory, ZooKeeper's archive has the jars of the other tests, and
// `npm run release` has run beforehand.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { serverImages } from '../install-system-packages.ts';
import { type Shell, withShell } from '../readme/with-shell.ts';
import { missingNetworkNamespaces } from '../rig/network-namespaces.ts';
import { withTemporaryFolder } from '../rig/temporary-folder.ts';
import { missingPackage } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { zookeeperPackages } from '../rig/with-zookeeper.ts';
import { CloudNetwork } from './cloud-network.ts';
import { createLaptopFiles, type LaptopFiles } from './laptop-files.ts';

export interface Laptop extends LaptopFiles {
  /** The operator's shell, in the clone. */
  readonly shell: Shell;
  /** The prefix that runs a command in the laptop's network. */
  readonly prefix: readonly string[];
  /** Cuts the power of a server for good. */
  destroy(number: number): Promise<void>;
}

/** A server's disk. A prepared one has Debian's packages already, which saves time. */
type Disk = 'fresh' | 'prepared';

const packages = ['bookworm', 'nftables', 'openssh-client', 'systemd-container', 'bsdutils'];

/** Returns the reason why this machine cannot run the servers, or undefined if it can. */
export const missingServers = (): string | undefined =>
  missingPackage(...packages, ...zookeeperPackages) ?? missingNetworkNamespaces();

/**
 * Provides up to five servers, which the laptop reaches as admin@203.0.113.1 and so on. `freeSpace`
 * is that of each disk at the start, written as for mount(8).
 */
export function withServers(
  disks: readonly Disk[],
  body: (laptop: Laptop) => Promise<void>,
  freeSpace = '50%',
): Promise<void> {
  return withTemporaryFolder(async (folder) => {
    const files = createLaptopFiles(join(folder, 'home'));
    using network = new CloudNetwork();
    network.open();

    const numbers = disks.map((_, index) => index + 1);
    const powerSwitches = numbers.map((number) =>
      boot(
        disks[number - 1]!,
        join(folder, `server${number}`),
        network.fileOf(`server${number}`),
        files.publicKey,
        freeSpace,
      ),
    );
    const destroy = (number: number) => {
      network.unplug(`server${number}`);
      return powerSwitches[number - 1]!();
    };

    const prefix = network.commandIn('laptop');
    const options = { folder: files.clone, env: files.env, prefix, terminal: true };
    try {
      await withShell(options, async (shell) => {
        for (const number of numbers) {
          await untilBooted(shell, number);
        }
        await body({ ...files, shell, prefix, destroy });
      });
    } finally {
      await Promise.all(numbers.map(destroy));
    }
  });
}

/** Boots a server, and returns the function that cuts its power. */
function boot(
  disk: Disk,
  folder: string,
  network: string,
  publicKey: string,
  freeSpace: string,
): () => Promise<void> {
  const image = join(serverImages, disk);
  const script = [
    'broker/test/deploy/boot-server.sh',
    image,
    folder,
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
    (await shell.run(`ssh admin@203.0.113.${number} true`)).exitCode === 0;
  await waitUntil(`server ${number} accepts ssh`, accepts, { ...slowly, everyMs: 500 });
}
