// The directory on the laptop that holds the sets:
//
//     20270103T040000Z/    a set, named by its time
//     .chasqui-backup/     the lock, and the unfinished set of a running or killed backup
//
// A set gets its name in one rename, after it was verified. It also leaves by a rename, so a
// directory with such a name is always complete.
import { chmodSync, mkdirSync, opendirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { syncFolder, takeLock } from '../../../storage-adapters/dialects/sqlite-connection.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { Failure, Refusal } from '../errors.ts';
import {
  type BackupSet,
  createPrivateDirectory,
  hasForeignFiles,
  isSet,
  type Manifest,
  readSet,
  writeManifest,
} from './backup-set.ts';

/** The second set helps if the newest one already has the mistake that a restore should undo. */
const keptSets = 2;

const workName = '.chasqui-backup';
const setName = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/;

const nameOf = (ms: number) => new Date(ms).toISOString().replace(/[-:]|\.\d+/g, '');
const timeOf = (name: string) => Date.parse(name.replace(setName, '$1-$2-$3T$4:$5:$6Z'));

function isReadableDirectory(path: string): boolean {
  try {
    opendirSync(path).closeSync();
    return true;
  } catch {
    return false;
  }
}

/** The names of the sets in a directory, the newest first. */
function setNames(directory: string): string[] {
  const names = isReadableDirectory(directory) ? readdirSync(directory) : [];
  const sets = names.filter((name) => setName.test(name) && timeOf(name) > 0);
  return sets.sort().reverse();
}

/** The sets of a directory that have a readable manifest, the newest first. */
export function listSets(directory: string): BackupSet[] {
  return setNames(directory).flatMap((name) => readSet(join(directory, name)) ?? []);
}

/** Finds the set to restore: `directory` itself if it is one, or else its newest. */
export function findSet(directory: string): BackupSet {
  const [newest] = setNames(directory);
  if (newest === undefined && !isSet(directory)) {
    throw new Refusal(`${directory} has no backup.`);
  }

  const path = newest === undefined ? directory : join(directory, newest);
  const set = readSet(path);
  if (set === undefined) {
    throw new Refusal(`The manifest of ${path} is missing or damaged. Name another set.`);
  }
  return set;
}

/** Locks a directory of sets. The system releases the lock when the process ends in any way. */
function lock(directory: string): Disposable {
  try {
    const connection = takeLock(join(directory, workName, 'run'));
    return { [Symbol.dispose]: () => connection.close() };
  } catch (error) {
    if (error instanceof StorageError && error.code === 'in_use') {
      throw new Refusal(`Another backup is writing to ${directory}.`);
    }
    throw error;
  }
}

/** A set that is being written. It is deleted at the end, unless it was published. */
export class DraftSet implements Disposable {
  readonly path: string;
  readonly #directory: string;
  readonly #lock: Disposable;

  constructor(directory: string) {
    this.#directory = directory;
    this.path = join(directory, workName, 'unfinished');
    if (isSet(directory)) {
      throw new Refusal(`${directory} is a set itself. Name the directory that holds the sets.`);
    }

    // A directory with other files, such as the home directory, keeps its mode.
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    if (readdirSync(directory).length === 0) {
      chmodSync(directory, 0o700);
    }

    createPrivateDirectory(join(directory, workName));
    this.#lock = lock(directory);
    this.#remove();
    createPrivateDirectory(this.path);
  }

  /** Makes this the newest set, and deletes old ones. Its files must be verified and synced. */
  publish(manifest: Manifest): BackupSet {
    const directory = this.#directory;
    const older = listSets(directory);

    // After the loss of all servers, cron must not replace the good sets with an empty cluster.
    if (older[0] !== undefined && older[0].cluster !== manifest.cluster) {
      throw new Failure(
        `The servers run another cluster than the one in ${directory}. Restore that backup, or name another directory.`,
      );
    }

    // The names must keep their order, also after the clock was set back.
    const [newest = nameOf(0)] = setNames(directory);
    const time = Math.max(Date.parse(manifest.begunAt), timeOf(newest) + 1000);
    const path = join(directory, nameOf(time));

    writeManifest(this.path, manifest);
    syncFolder(this.path);
    renameSync(this.path, path);
    syncFolder(directory);

    for (const set of older.slice(keptSets - 1)) {
      if (set.cluster === manifest.cluster && !hasForeignFiles(set)) {
        renameSync(set.path, this.path);
        this.#remove();
      }
    }
    return { ...manifest, path };
  }

  [Symbol.dispose](): void {
    this.#remove();
    this.#lock[Symbol.dispose]();
  }

  #remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}
