import {
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { compileLibrary } from '../rig/preloaded-library.ts';
import { missingPackage } from '../rig/test-unless.ts';
import type { Random } from '../simulation/random.ts';

/** Environment that makes SQLite confirm unsynced commits. See `weak-commits.ts`. */
export const weakCommits = {
  NODE_OPTIONS: `--import=${new URL('weak-commits.js', import.meta.url)}`,
};
/** The unit that a disk writes atomically. */
const sectorBytes = 512;

/** A directory tree in memory: file contents and subfolders by name. */
interface Directory extends Map<string, Buffer | Directory> {}

/** The paths of a file's synced copy and of the file that the program sees, where they exist. */
interface FilePaths {
  readonly synced: string | undefined;
  readonly live: string | undefined;
}

/**
 * A directory that simulates power cuts. Programs that run with `environment` lose their unsynced
 * writes in it.
 */
export class SyncedDisk {
  readonly environment: Readonly<Record<string, string>>;
  readonly #directory: string;
  readonly #disk: string;

  /**
   * The current contents of `directory` count as synced. `disk` must be an empty directory for the
   * synced copies.
   */
  constructor(directory: string, disk: string) {
    this.#directory = realpathSync(directory);
    this.#disk = join(realpathSync(disk), 'synced');
    const library = compileLibrary('power/unsynced-writes.c', realpathSync(disk));
    this.environment = {
      LD_PRELOAD: library,
      POWER_FOLDER: this.#directory,
      POWER_DISK: this.#disk,
    };
    mkdirSync(this.#disk);
    this.#keepAll(this.#directory);
  }

  /**
   * Cuts the power. Kill all writers first. Without `random` all unsynced data is lost. With it a
   * part survives, as on a real disk: each directory has its old or new names, each file its old or
   * new length and any mix of sectors.
   */
  cut(random?: Random): void {
    const synced = join(this.#disk, keyOf(this.#directory));
    const left = this.#whatIsLeft(
      { synced: existsSync(synced) ? synced : undefined, live: this.#directory },
      random,
    );
    for (const name of readdirSync(this.#directory)) {
      rmSync(join(this.#directory, name), { recursive: true });
    }
    rmSync(this.#disk, { recursive: true });
    mkdirSync(this.#disk);
    if (left instanceof Map) {
      writeDirectory(left, this.#directory);
    }
    this.#keepAll(this.#directory);
  }

  #whatIsLeft(location: FilePaths, random: Random | undefined): Buffer | Directory {
    const path = (location.live ?? location.synced)!;
    if (!statSync(path).isDirectory()) {
      return sectorsLeft(location, random);
    }
    return new Map(
      this.#namesLeft(location, random).map(([name, each]) => [
        name,
        this.#whatIsLeft(each, random),
      ]),
    );
  }

  #namesLeft({ synced, live }: FilePaths, random: Random | undefined): [string, FilePaths][] {
    if (live !== undefined && random?.chance(0.5)) {
      return readdirSync(live).map((name) => [name, this.#pathsOf(join(live, name))]);
    }
    if (synced === undefined) {
      return [];
    }
    return readdirSync(synced).map((name) => {
      const location = { synced: join(synced, name), live: undefined };
      const seen = live === undefined ? undefined : this.#pathsOf(join(live, name));
      // Another file may have the name by now.
      return [
        name,
        seen?.synced !== undefined && isSame(seen.synced, location.synced) ? seen : location,
      ];
    });
  }

  #pathsOf(live: string): FilePaths {
    if (!existsSync(live)) {
      return { synced: undefined, live: undefined };
    }
    const synced = join(this.#disk, keyOf(live));
    return { synced: existsSync(synced) ? synced : undefined, live };
  }

  /** Records everything in the directory as synced. `unsynced-writes.c` describes the layout. */
  #keepAll(directory: string): void {
    const shadow = join(this.#disk, keyOf(directory));
    mkdirSync(shadow, { recursive: true });
    for (const name of readdirSync(directory)) {
      const live = join(directory, name);
      const key = keyOf(live);
      if (lstatSync(live).isDirectory()) {
        this.#keepAll(live);
        symlinkSync(join('..', key), join(shadow, name));
      } else {
        writeFileSync(join(this.#disk, key), readFileSync(live));
        linkSync(join(this.#disk, key), join(shadow, name));
      }
    }
  }
}

/** Why the power cannot be cut here; `undefined` when it can. */
export function missingPowerCuts(): string | undefined {
  if (process.platform !== 'linux') {
    return 'needs LD_PRELOAD and the inodes of Linux';
  }
  return missingPackage('tcc', 'libc6-dev');
}

/** The name of a file's synced copy, as `unsynced-writes.c` builds it. */
function keyOf(path: string): string {
  const { ino, birthtimeNs } = lstatSync(path, { bigint: true });
  return `${ino}-${birthtimeNs}`;
}

const isSame = (one: string, other: string): boolean => statSync(one).ino === statSync(other).ino;

function sectorsLeft({ synced, live }: FilePaths, random: Random | undefined): Buffer {
  const before = synced === undefined ? Buffer.alloc(0) : readFileSync(synced);
  if (random === undefined || live === undefined) {
    return before;
  }
  const after = readFileSync(live);
  const left = Buffer.alloc(random.pick([before.length, after.length]));
  before.copy(left);
  const share = random.next();
  for (let at = 0; at < Math.min(left.length, after.length); at += sectorBytes) {
    const sector = after.subarray(at, at + sectorBytes);
    const isWritten = !sector.equals(before.subarray(at, at + sectorBytes));
    if (isWritten && random.chance(share)) {
      sector.copy(left, at);
    }
  }
  return left;
}

function writeDirectory(directory: Directory, path: string): void {
  for (const [name, content] of directory) {
    const inside = join(path, name);
    if (content instanceof Map) {
      mkdirSync(inside, { mode: 0o700 });
      writeDirectory(content, inside);
    } else {
      writeFileSync(inside, content, { mode: 0o600 });
    }
  }
}
