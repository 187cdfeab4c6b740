// A set is a directory with one backup file for each node, and a manifest that describes them.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Failure } from '../errors.ts';
import { type BackupFile, verifyFile } from './backup-file.ts';
import { reasonAgainstSet } from './complete-set.ts';
import type { Progress } from './progress.ts';

export const defaultDirectory = 'backups';

const manifestName = 'set.json';
const gitignoreName = '.gitignore';

export interface Manifest {
  /** The ISO time at which the backups began. The set has every message confirmed before it. */
  readonly begunAt: string;
  readonly cluster: string;
  /** The feature level that the servers held. Undefined if they held none. */
  readonly heldLevel: number | undefined;
  readonly files: readonly Pick<BackupFile, 'node' | 'bytes' | 'sha256'>[];
}

export interface BackupSet extends Manifest {
  readonly path: string;
}

export const fileIn = (set: string, node: string): string => join(set, `${node}.db`);

/** Creates a directory that only its owner can read, and that git ignores in any repository. */
export function createPrivateDirectory(path: string): void {
  mkdirSync(path, { recursive: true, mode: 0o700 });
  writeFileSync(join(path, gitignoreName), '*\n', { mode: 0o600 });
}

export function writeManifest(path: string, manifest: Manifest): void {
  const files = manifest.files.map(({ node, bytes, sha256 }) => ({ node, bytes, sha256 }));
  const text = JSON.stringify({ ...manifest, files }, undefined, 2);
  writeFileSync(join(path, manifestName), `${text}\n`, { mode: 0o600, flush: true });
}

export const isSet = (path: string): boolean => existsSync(join(path, manifestName));

/** Reads the manifest of the set in `path`. Undefined if it is missing or damaged. */
export function readSet(path: string): BackupSet | undefined {
  try {
    const manifest = JSON.parse(readFileSync(join(path, manifestName), 'utf8')) as Manifest;
    return isValid(manifest) ? { ...manifest, path } : undefined;
  } catch {
    return undefined;
  }
}

function isValid({ begunAt, cluster, heldLevel, files }: Manifest): boolean {
  return (
    Date.parse(begunAt) > 0 &&
    typeof cluster === 'string' &&
    Number.isInteger(heldLevel ?? 0) &&
    files.length > 0 &&
    files.every(({ node }) => /^[\w.-]+$/.test(node))
  );
}

/** Whether a set's directory has files that no backup has written. */
export function hasForeignFiles({ path, files }: BackupSet): boolean {
  const own = [manifestName, gitignoreName, ...files.map(({ node }) => fileIn('', node))];
  return readdirSync(path).some((name) => !own.includes(name));
}

export interface SetOptions {
  readonly signal: AbortSignal;
  readonly progress: Pick<Progress, 'showShare'>;
}

/** Verifies each node's file in `path`, and that together they have all partitions. */
export async function verifyFiles(
  path: string,
  nodes: readonly string[],
  { signal, progress }: SetOptions,
): Promise<BackupFile[]> {
  const files: BackupFile[] = [];
  for (const node of nodes) {
    const onProgress = (done: number, of: number) =>
      progress.showShare(node, 'verifying', done, of);
    try {
      files.push(await verifyFile(node, fileIn(path, node), { signal, onProgress }));
    } catch (error) {
      signal.throwIfAborted();
      throw new Failure(`The backup of ${node} is not usable. ${(error as Error).message}`);
    }
  }

  const reason = reasonAgainstSet(files);
  if (reason !== undefined) {
    throw new Failure(`The backup is not complete. ${reason}`);
  }
  return files;
}

/** Verifies a finished set, and that its files are still those of its manifest. */
export async function verifySet(set: BackupSet, options: SetOptions): Promise<BackupFile[]> {
  const nodes = set.files.map(({ node }) => node);
  const files = await verifyFiles(set.path, nodes, options);

  const changed = files.find(({ sha256 }, index) => sha256 !== set.files[index]!.sha256);
  if (changed !== undefined) {
    throw new Failure(`${changed.path} has changed since the backup, or is from another set.`);
  }
  return files;
}
