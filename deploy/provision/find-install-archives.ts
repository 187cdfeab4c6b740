// The archives that the laptop copies to the servers. They are in the current directory, or in
// dist/release.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { PreflightError } from './errors.ts';
import type { ServerCluster } from './inspect-cluster.ts';
import type { Server } from './inspect-server.ts';
import { deployPath, operatorPath, readLargeFile, readText, sha256 } from './read-local-files.ts';

/** The first site is faster, but has only the newest releases. */
const zooKeeperSites = ['https://dlcdn.apache.org', 'https://archive.apache.org/dist'];

export interface Archive {
  readonly path: string;
  readonly checksum: string;
}

const pathOf = (name: string): string =>
  existsSync(name) ? `./${name}` : deployPath(`../dist/release/${name}`);

const buildCommand = ({ processor }: Server) => `npm run release -- linux-${processor}.tar`;

/** Chasqui's archive for a server's processor. @throws PreflightError */
export function chasquiArchive(server: Server): Archive {
  const name = `chasqui-linux-${server.processor}.tar.gz`;
  const path = pathOf(name);
  if (!existsSync(path)) {
    throw new PreflightError(
      `${server.name} needs ${name}. Copy it to this directory, or build it: ${buildCommand(server)}`,
    );
  }
  return { path, checksum: sha256(readLargeFile(path)) };
}

/** The release that this script belongs to. */
export const ownVersion = (): string => JSON.parse(readText(deployPath('../package.json'))).version;

/** Like `chasquiArchive`, but it refuses an archive that is left from another release. */
export function ownArchive(server: Server): Archive {
  const archive = chasquiArchive(server);
  const tar = spawnSync('tar', ['-xzOf', archive.path, 'chasqui/package.json']);
  const version = /"version": *"([^"]+)"/.exec(tar.stdout?.toString() ?? '')?.[1];

  if (tar.status === 0 && version === ownVersion()) {
    return archive;
  }
  const problem = tar.status === 0 ? `has release ${version}, not ${ownVersion()}` : 'is damaged';
  throw new PreflightError(
    `${archive.path} ${problem}. Delete it, and build it: ${buildCommand(server)}`,
  );
}

/**
 * The ZooKeeper that zookeeper.sha512 names. It is downloaded if it is missing. @throws
 * PreflightError
 */
export function zooKeeperArchive({ directory }: ServerCluster): Archive {
  const line = readText(operatorPath(directory, 'provision/zookeeper.sha512'));
  const [checksum = '', name = ''] = line.trim().split(/\s+/);

  const path = pathOf(name);
  if (!existsSync(path)) {
    downloadZooKeeper(name, path);
  }

  if (createHash('sha512').update(readLargeFile(path)).digest('hex') !== checksum) {
    throw new PreflightError(
      `${path} has the wrong checksum. Delete it, and run this command again.`,
    );
  }
  return { path, checksum };
}

function downloadZooKeeper(name: string, path: string): void {
  const release = name.replace(/^apache-|-bin\.tar\.gz$/g, '');
  const urls = zooKeeperSites.map((site) => `${site}/zookeeper/${release}/${name}`);
  const draft = `${path}.unfinished`;
  console.log(`Downloading ${name}`);
  mkdirSync(dirname(path), { recursive: true });

  // Unlike fetch, curl follows the laptop's proxy settings.
  const limits = ['--connect-timeout', '30', '--max-time', '1800'];
  for (const url of urls) {
    const { status, signal } = spawnSync('curl', ['-fsL', ...limits, '-o', draft, url]);
    if (status === 0) {
      renameSync(draft, path);
      return;
    }
    if (signal !== null) {
      break;
    }
  }

  rmSync(draft, { force: true });
  throw new PreflightError(`could not download ${urls.at(-1)}. Copy that file to this directory.`);
}
