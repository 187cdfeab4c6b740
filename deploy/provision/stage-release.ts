// The directories in /opt. A release appears under its name only when it is complete.

import { bytesText } from '../../tui/text/number-text.ts';
import { ProvisionError } from './errors.ts';
import { type Archive, ownArchive, ownVersion } from './find-install-archives.ts';
import type { Release, Server } from './inspect-server.ts';
import { printForServer } from './terminal.ts';

export const installedDirectory = '/opt/chasqui';
export const stagedDirectory = '/opt/chasqui.staged';
export const oldDirectory = '/opt/chasqui.old';

/** The space that stays free on each disk. A node refuses sends below about 192 MiB. */
export const spareBytes = 320 * 1024 * 1024;
/** The size of an unpacked release, rounded up. */
const releaseBytes = 256 * 1024 * 1024;

/** The first release whose `storage backup` and `storage restore` work on every store. */
const firstWithAllBackups = '0.8.0';

const compare = (one: string, other: string) => one.localeCompare(other, 'en', { numeric: true });

/** Compares two versions. A pre-release such as 1.0.0-rc.1 is older than its release. */
export function isOlder(version: string, than: string): boolean {
  const [number = '', preRelease] = version.split('-');
  const [otherNumber = '', otherPreRelease] = than.split('-');

  if (number !== otherNumber) {
    return compare(number, otherNumber) < 0;
  }
  return preRelease !== undefined && (otherPreRelease === undefined || compare(version, than) < 0);
}

export const isSameRelease = (one: Release | undefined, other: Release | undefined): boolean =>
  one?.version === other?.version && one?.checksum === other?.checksum;

/** The command that unpacks the archive in its input beside `directory`. */
export function unpackCommand(directory: string): string {
  const draft = `${directory}.unfinished`;
  // An archive from macOS may have extended attributes, and tar would warn of each.
  const tar = `tar -xzof - --warning=no-unknown-keyword --strip-components 1 -C ${draft}`;
  return `rm -rf ${draft} && mkdir ${draft} && ${tar} || { rm -rf ${draft}; exit 1; }`;
}

/** Unpacks an archive of the laptop as `directory`. */
export async function unpackRelease(
  server: Server,
  archive: Archive,
  directory: string,
): Promise<void> {
  await server.remote.upload(archive.path, unpackCommand(directory));
  await server.remote.step('finish_unpacking', directory, archive.checksum);
}

/**
 * @throws ProvisionError if a second release would bring the server's disk near the node's limit
 */
export function requireReleaseSpace({ name, freeBytes }: Server): void {
  const missing = releaseBytes + spareBytes - freeBytes;
  if (missing > 0) {
    throw new ProvisionError(
      `${name}: /opt has no room for a second release. Free ${bytesText(missing)} there.`,
    );
  }
}

/** Unpacks an archive beside the installed release, which keeps running. */
export async function stageRelease(server: Server, archive: Archive): Promise<void> {
  if (server.stagedRelease?.checksum !== archive.checksum) {
    requireReleaseSpace(server);
    printForServer(server, `unpacking release ${ownVersion()} as ${stagedDirectory}`);
    await unpackRelease(server, archive, stagedDirectory);
  }
  await server.remote.step('install_libraries', stagedDirectory);
}

/**
 * The path of a `chasqui` on the server that can back up and restore every store. If the installed
 * release cannot, the laptop's release is unpacked beside it. For a fresh server, call it after
 * `installServers`.
 */
export async function prepareStorageTool(server: Server): Promise<string> {
  const canBackUp = (release: Release | undefined) =>
    release !== undefined && !isOlder(release.version, firstWithAllBackups);

  if (server.release === undefined) {
    // The server has just got the laptop's archive, which must not be left from an old release.
    ownArchive(server);
    return `${installedDirectory}/chasqui`;
  }
  if (canBackUp(server.release)) {
    return `${installedDirectory}/chasqui`;
  }

  if (!canBackUp(server.stagedRelease)) {
    await stageRelease(server, ownArchive(server));
  }
  return `${stagedDirectory}/chasqui`;
}
