// A set is a directory with one backup file for each node, and a manifest that describes them.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { FileSelection, NodeWithoutFile } from './backup-coverage.ts';
import type { ServerProgress } from './progress-line.ts';
import { type BackupFile, verifyFile } from './verify-backup-file.ts';

export const defaultDirectory = 'backups';

const manifestName = 'set.json';
const gitignoreName = '.gitignore';

export interface BackupManifest {
  /** The ISO time at which the backups began. The set has every message confirmed before it. */
  readonly begunAt: string;
  readonly cluster: string;
  /** The feature level that the servers held. Undefined if they held none. */
  readonly heldLevel: number | undefined;
  readonly files: readonly Pick<BackupFile, 'node' | 'bytes' | 'sha256'>[];
  /** The nodes that the backup has left out. Undefined for a complete set. */
  readonly partial?: { readonly missing: readonly string[] } | undefined;
}

export interface BackupSet extends BackupManifest {
  readonly path: string;
}

export const backupPathIn = (set: string, node: string): string => join(set, `${node}.db`);

/** Makes git ignore a directory, in any repository. */
export function hideFromGit(path: string): void {
  if (!existsSync(join(path, gitignoreName))) {
    writeFileSync(join(path, gitignoreName), '*\n', { mode: 0o600 });
  }
}

export function writeManifest(path: string, manifest: BackupManifest): void {
  const files = manifest.files.map(({ node, bytes, sha256 }) => ({ node, bytes, sha256 }));
  const text = JSON.stringify({ ...manifest, files }, undefined, 2);
  writeFileSync(join(path, manifestName), `${text}\n`, { mode: 0o600, flush: true });
}

export const isSet = (path: string): boolean => existsSync(join(path, manifestName));

/** Reads the manifest of the set in `path`. Undefined if it is missing or damaged. */
export function readSet(path: string): BackupSet | undefined {
  try {
    const manifest = JSON.parse(readFileSync(join(path, manifestName), 'utf8')) as BackupManifest;
    return isValid(manifest) ? { ...manifest, path } : undefined;
  } catch {
    return undefined;
  }
}

const isNodeName = (name: string) => /^[\w.-]+$/.test(name);

function isValid({ begunAt, cluster, heldLevel, files, partial }: BackupManifest): boolean {
  return (
    Date.parse(begunAt) > 0 &&
    typeof cluster === 'string' &&
    Number.isInteger(heldLevel ?? 0) &&
    files.length > 0 &&
    [...files.map(({ node }) => node), ...(partial?.missing ?? [])].every(isNodeName)
  );
}

/** The nodes that have a file in the directory `path`. */
export function nodesWithFile(path: string): string[] {
  const files = readdirSync(path).filter((name) => name.endsWith('.db') && isNodeName(name));
  return files.map((name) => name.slice(0, -'.db'.length)).sort();
}

/** Whether a set's directory has files that no backup has written. */
export function hasForeignFiles({ path, files }: BackupSet): boolean {
  const own = [manifestName, gitignoreName, ...files.map(({ node }) => backupPathIn('', node))];
  return readdirSync(path).some((name) => !own.includes(name));
}

export interface VerifySetOptions {
  readonly signal: AbortSignal;
  readonly progress: Pick<ServerProgress, 'showShare'>;
}

/** Verifies the files of these nodes in `path`. A node with a damaged file counts as missing. */
export async function verifyFiles(
  path: string,
  nodes: readonly string[],
  { signal, progress }: VerifySetOptions,
): Promise<FileSelection<BackupFile>> {
  const files: BackupFile[] = [];
  const missing: NodeWithoutFile[] = [];

  for (const node of nodes) {
    const file = backupPathIn(path, node);
    const onProgress = (done: number, of: number) =>
      progress.showShare(node, 'verifying', done, of);
    try {
      files.push(await verifyFile(node, file, { signal, onProgress }));
    } catch (error) {
      signal.throwIfAborted();
      const { message } = error as Error;
      const problem = existsSync(file) ? `fails its check: ${message}` : 'is missing.';
      missing.push({ node, reason: `${basename(file)} ${problem}` });
    }
  }
  return { files, missing };
}
