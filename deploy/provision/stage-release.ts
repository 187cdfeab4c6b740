// The directories in /opt. A release appears under its name only when it is complete.

import { bytesText } from '../../tui/text/number-text.ts';
import { ProvisionError } from './errors.ts';
import { type Archive, ownVersion } from './find-install-archives.ts';
import type { Release, Server } from './inspect-server.ts';
import { printForServer } from './terminal.ts';

export const installedDirectory = '/opt/chasqui';
export const stagedDirectory = '/opt/chasqui.staged';
export const oldDirectory = '/opt/chasqui.old';

/** The space that stays free on each disk. A node refuses sends below about 192 MiB. */
export const spareBytes = 320 * 1024 * 1024;
/** The size of an unpacked release, rounded up. */
const releaseBytes = 256 * 1024 * 1024;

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
