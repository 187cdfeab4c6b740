// Finds the files of a set that a restore can use.
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { PreflightError } from '../errors.ts';
import {
  type FileSelection,
  judgeFiles,
  missingFileText,
  type NodeWithoutFile,
} from './backup-coverage.ts';
import {
  type BackupSet,
  nodesWithFile,
  readSet,
  type VerifySetOptions,
  verifyFiles,
} from './backup-set.ts';
import type { BackupFile } from './verify-backup-file.ts';

/** How long a node keeps a moved replica by default. Files that are further apart may lack it. */
const spreadMsMax = 15 * 60_000;

const byHand =
  'Name another set. To restore these files although messages may be lost, follow docs/backups.md#restore-a-cluster by hand.';

/** The verified files of one set, which suffice for a restore. */
export interface RestorableSet
  extends FileSelection<BackupFile>,
    Pick<BackupSet, 'path' | 'begunAt' | 'cluster' | 'heldLevel'> {
  readonly hasManifest: boolean;
}

/** Verifies the set in `path` for servers with these names. @throws PreflightError */
export async function openSet(
  path: string,
  listed: readonly string[],
  options: VerifySetOptions,
): Promise<RestorableSet> {
  const manifest = readSet(path);
  const nodes = manifest?.files.map(({ node }) => node) ?? nodesWithFile(path);
  const verified = await verifyFiles(path, nodes, options);

  const usable: BackupFile[] = [];
  const leftOut = [...missingAtBackup(manifest), ...verified.missing];
  for (const file of verified.files) {
    const reason = reasonAgainst(file, manifest, listed);
    if (reason === undefined) {
      usable.push(file);
    } else {
      leftOut.push({ node: file.node, reason: `${basename(file.path)} ${reason}` });
    }
  }

  const { files, missing, shortage } = judgeFiles({ files: usable, missing: leftOut });
  const problem = shortage ?? (manifest === undefined ? reasonAgainstTimes(files) : undefined);
  if (problem !== undefined) {
    const verdict = `The files of ${path} do not suffice, so nothing was changed. ${problem}`;
    throw new PreflightError([...missing.map(missingFileText), verdict, byHand].join('\n'));
  }

  return {
    path,
    files,
    missing,
    begunAt: manifest?.begunAt ?? new Date(Math.min(...files.map(timeOf))).toISOString(),
    cluster: files[0]!.cluster!.id,
    heldLevel: manifest?.heldLevel,
    hasManifest: manifest !== undefined,
  };
}

function missingAtBackup(manifest: BackupSet | undefined): NodeWithoutFile[] {
  const nodes = manifest?.partial?.missing ?? [];
  return nodes.map((node) => ({ node, reason: 'The set is partial, and has no file of it.' }));
}

function reasonAgainst(
  { node, sha256 }: BackupFile,
  manifest: BackupSet | undefined,
  listed: readonly string[],
): string | undefined {
  if (manifest?.files.some((file) => file.node === node && file.sha256 !== sha256)) {
    return 'has changed since the backup, or is from another set.';
  }
  return listed.includes(node) ? undefined : `needs a server with the name ${node} in the list.`;
}

const timeOf = ({ membership, path }: BackupFile) => membership.backupAt ?? statSync(path).mtimeMs;

/** Without a manifest, only their times show that files belong to one set. */
function reasonAgainstTimes(files: readonly BackupFile[]): string | undefined {
  const times = files.map(timeOf);
  const isSpread = Math.max(...times) - Math.min(...times) > spreadMsMax;
  return isSpread ? 'They were made more than 15 minutes apart.' : undefined;
}
