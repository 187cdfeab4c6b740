// How a node finds the disk of its database server.
//
// The problem. No server reports its free space to an ordinary user, so the node must measure the
// disk itself. The server names its data directory, but that path may exist here and belong to
// another server. A loopback address proves nothing: a tunnel, a proxy or a container may be behind
// it. And a node that measured the wrong disk would refuse sends for no reason.
//
// The node compares the server's statements with those of Linux. That needs no privilege:
//
// 1. The server sees the node's own port as its client's, so no program relays the connection.
// 2. The other end of the connection is a socket on this machine. Its owner is the server's user.
// 3. That user owns the directory, and the directory has changed since the server's start.
// 4. The server's other files are here too. Otherwise it has a file system of its own.
//
// Any doubt leaves the free space unknown.
import type { Stats } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** The node's end of a database connection: the path of a Unix socket, or the two TCP ports. */
export type DatabaseEndpoint = string | { readonly ownPort: number; readonly serverPort: number };

/** The facts that a server reports about itself. */
export interface ServerFiles {
  /** The data directory. Undefined if the server does not name the one that has the store. */
  readonly directory: string | undefined;
  /** The directory of the store's database, relative to the data directory. */
  readonly subdirectory: string;
  /** The earliest time at which the server's start has created a file, in ms since 1970. */
  readonly startedAt: number;
  /** The TCP port that the server sees as its client's. Undefined on a Unix socket. */
  readonly clientPort: number | undefined;
  /** The Unix socket on which the server listens. */
  readonly socket?: string | undefined;
  /** The path of the binary log's files, without their number. Undefined if there is no log. */
  readonly binaryLog?: string | undefined;
}

/** A directory on the disk of a database, or the reason why none is known. */
export type DataLocation =
  | { readonly directory: string; readonly binaryLog: string | undefined }
  | { readonly unknown: string };

export const unknownDiskReasons = {
  isRemote: 'The database is not shown to run on this machine',
  isUnnamed: 'The database does not name the directory of the store',
  isHidden: "The node cannot see the database's directory",
} as const;

/** Checks that a server runs on this machine, and finds the directory that has the store. */
export async function locateServer(
  endpoint: DatabaseEndpoint,
  files: ServerFiles,
): Promise<DataLocation> {
  const ownPort = typeof endpoint === 'string' ? undefined : endpoint.ownPort;
  const user = files.clientPort === ownPort ? await readServerUser(endpoint) : undefined;
  if (user === undefined) {
    return { unknown: unknownDiskReasons.isRemote };
  }
  if (files.directory === undefined) {
    return { unknown: unknownDiskReasons.isUnnamed };
  }

  const data = await statOf(files.directory);
  const isInUse = typeof data === 'object' && data.uid === user && data.ctimeMs >= files.startedAt;
  const databaseDirectory = join(files.directory, files.subdirectory);
  const database = await statOf(databaseDirectory);
  if (!isInUse || database === 'missing' || !(await isOnlySocket(files.socket))) {
    return { unknown: unknownDiskReasons.isHidden };
  }

  // A database may have a disk of its own. That shows only if the data directory may be entered.
  const directory = database === 'denied' ? files.directory : databaseDirectory;
  return { directory, binaryLog: files.binaryLog };
}

function statOf(path: string): Promise<Stats | 'denied' | 'missing'> {
  return stat(path).catch(({ code }) => (code === 'EACCES' ? 'denied' : 'missing'));
}

/** Reads the id of the user at the other end of a connection. Undefined if that end is not here. */
async function readServerUser(endpoint: DatabaseEndpoint): Promise<number | undefined> {
  if (typeof endpoint === 'string') {
    const socket = await statOf(endpoint);
    return typeof socket === 'object' ? socket.uid : undefined;
  }

  const portOf = (address = '') => Number.parseInt(address.split(':')[1] ?? '', 16);
  const established = '01';
  for (const table of ['tcp', 'tcp6']) {
    for (const [, local, remote, state, , , , user] of await readSockets(table)) {
      const isOtherEnd =
        portOf(local) === endpoint.serverPort && portOf(remote) === endpoint.ownPort;
      if (isOtherEnd && state === established) {
        return Number(user);
      }
    }
  }
  return undefined;
}

/**
 * Whether the server's socket is here, and no second server listens on the same path. Two servers
 * can do that only if one of them is in a container.
 */
async function isOnlySocket(path: string | undefined): Promise<boolean> {
  if (path === undefined) {
    return true;
  }

  const listening = '00010000';
  const sockets = await readSockets('unix');
  const listeners = sockets.filter((fields) => fields[3] === listening && fields[7] === path);
  return listeners.length <= 1 && (await statOf(path)) !== 'missing';
}

/** Reads the fields of each line in one of Linux's tables of sockets. Empty on other systems. */
async function readSockets(table: string): Promise<string[][]> {
  const text = await readFile(`/proc/self/net/${table}`, 'utf8').catch(() => '');
  return text.split('\n').map((line) => line.trim().split(/\s+/));
}
