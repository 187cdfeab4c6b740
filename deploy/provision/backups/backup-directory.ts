// The directory on the laptop that holds the sets:
//
//     20270103T040000Z/    a set, named by its time
//     .chasqui-backup/     the lock, and the unfinished set of a running or killed backup
//
// A set gets its name in one rename, after it was verified. It also leaves by a rename, so a
// directory with such a name is never half written or half deleted.
import { chmodSync, mkdirSync, opendirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { syncDirectory, takeLock } from '../../../storage-adapters/dialects/sqlite-connection.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { safeLines } from '../../../tui/text/safe-text.ts';
import { PreflightError, ProvisionError } from '../errors.ts';
import {
  type BackupManifest,
  type BackupSet,
  hideFromGit,
  isSet,
  readSet,
  writeManifest,
} from './backup-set.ts';
import { missingLaptopBytes, requireLaptopSpace } from './free-space.ts';
import { expendableSets, expiredSets, freedBytesOf, isComplete } from './retention.ts';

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

/** The path of the set to restore: the newest in `directory`, or else `directory` itself. */
export function findSet(directory: string): string {
  const [newest] = setNames(directory);
  if (newest !== undefined) {
    return join(directory, newest);
  }

  const isNamedLikeSet = setName.test(basename(directory)) && isReadableDirectory(directory);
  if (isSet(directory) || isNamedLikeSet) {
    return directory;
  }
  throw new PreflightError(`${directory} has no backup.`);
}

/** Locks a directory of sets. The system releases the lock when the process ends in any way. */
function lock(directory: string): Disposable {
  try {
    const connection = takeLock(join(directory, workName, 'run'));
    return { [Symbol.dispose]: () => connection.close() };
  } catch (error) {
    if (error instanceof StorageError && error.code === 'in_use') {
      throw new PreflightError(`Another backup is writing to ${directory}.`);
    }
    throw error;
  }
}

/** The files that a backup is about to copy. */
export interface PlannedSet {
  readonly cluster: string;
  readonly bytes: number;
  readonly isPartial: boolean;
}

/** A set that is being written. It is deleted at the end, unless it was published. */
export class DraftSet implements Disposable {
  readonly path: string;
  readonly #directory: string;
  /** The path of a set while it is deleted. */
  readonly #trash: string;
  readonly #lock: Disposable;

  constructor(directory: string) {
    this.#directory = directory;
    this.path = join(directory, workName, 'unfinished');
    this.#trash = join(directory, workName, 'deleted');
    if (isSet(directory)) {
      throw new PreflightError(
        `${directory} is a set itself. Name the directory that holds the sets.`,
      );
    }

    // A directory with other files, such as the home directory, keeps its mode.
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    if (readdirSync(directory).length === 0) {
      chmodSync(directory, 0o700);
    }

    mkdirSync(join(directory, workName), { recursive: true, mode: 0o700 });
    hideFromGit(join(directory, workName));
    this.#lock = lock(directory);

    this.#remove();
    mkdirSync(this.path, { mode: 0o700 });
  }

  /**
   * Refuses the backup of another cluster. After the loss of all servers, cron must not put an
   * empty cluster in front of the good sets. @throws ProvisionError
   */
  requireCluster(cluster: string): void {
    const [newest] = listSets(this.#directory);
    if (newest !== undefined && newest.cluster !== cluster) {
      throw new ProvisionError(
        `The servers run another cluster than the one in ${this.#directory}. Check the list's addresses, or name another directory for these servers.`,
      );
    }
  }

  /** Deletes old sets, but only if the new files fit afterwards. @throws ProvisionError */
  freeUpSpace({ cluster, bytes, isPartial }: PlannedSet): void {
    const sets = expendableSets(listSets(this.#directory), cluster);
    const expendable = sets.filter((set) => !(isPartial && isComplete(set)));

    const doomed: BackupSet[] = [];
    let missingBytes = missingLaptopBytes(this.#directory, bytes);
    for (const set of expendable) {
      if (missingBytes > 0) {
        doomed.push(set);
        missingBytes -= freedBytesOf(set);
      }
    }

    if (missingBytes <= 0) {
      for (const set of doomed) {
        this.#delete(set, 'to make room');
      }
    }
    requireLaptopSpace(this.#directory, bytes);
  }

  /** Makes this the newest set, and deletes expired ones. Its files must be verified and synced. */
  publish(manifest: BackupManifest, now: number): BackupSet {
    const directory = this.#directory;
    this.requireCluster(manifest.cluster);

    // The names must keep their order, also after the clock was set back.
    const [newest = nameOf(0)] = setNames(directory);
    const time = Math.max(Date.parse(manifest.begunAt), timeOf(newest) + 1000);
    const path = join(directory, nameOf(time));

    hideFromGit(this.path);
    writeManifest(this.path, manifest);
    syncDirectory(this.path);
    renameSync(this.path, path);
    syncDirectory(directory);

    for (const set of expiredSets(listSets(directory), manifest.cluster, now)) {
      this.#delete(set, 'because it has expired');
    }
    return { ...manifest, path };
  }

  [Symbol.dispose](): void {
    this.#remove();
    this.#lock[Symbol.dispose]();
  }

  #delete({ path }: BackupSet, why: string): void {
    renameSync(path, this.#trash);
    console.log(safeLines(`Deleted ${path}, ${why}.`));
    rmSync(this.#trash, { recursive: true });
  }

  #remove(): void {
    for (const path of [this.path, this.#trash]) {
      rmSync(path, { recursive: true, force: true });
    }
  }
}
