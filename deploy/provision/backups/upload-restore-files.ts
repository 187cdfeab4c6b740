// Gives each server the file that its store is restored from.
//
// A node without a file gets an empty store as its file. So one command, which every installed
// release has, saves and replaces the old contents of all nodes.
import { createReadStream, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import { ProvisionError } from '../errors.ts';
import { readBytes, sha256 } from '../read-local-files.ts';
import { backupPathIn } from './backup-set.ts';
import { runInParallel, runWithWatchdog } from './parallel-tasks.ts';
import { ServerProgress } from './progress-line.ts';
import type { BackupFile } from './verify-backup-file.ts';
import type { WorkDirectory } from './work-directory.ts';

type Source = Pick<BackupFile, 'path' | 'bytes' | 'sha256'>;

export async function uploadFiles(
  works: readonly WorkDirectory[],
  files: readonly BackupFile[],
  signal: AbortSignal,
): Promise<void> {
  using progress = new ServerProgress();

  await runInParallel(works, signal, async (work, signal) => {
    const send = (source: Source) => upload(work, source, progress, signal);
    const file = files.find(({ node }) => node === work.server.name);
    await (file === undefined ? withEmptyStore(send) : send(file));
  });
}

async function upload(
  work: WorkDirectory,
  { path, bytes, sha256 }: Source,
  progress: ServerProgress,
  signal: AbortSignal,
): Promise<void> {
  const { name } = work.server;

  await runWithWatchdog({ name, what: 'the upload', signal }, (signal, onProgress) => {
    const file = createReadStream(path);
    const counted = file.map((chunk) => {
      onProgress();
      progress.showShare(name, 'uploading', file.bytesRead, bytes);
      return chunk;
    });
    return work.upload(counted, signal);
  });

  if ((await work.fileChecksum(signal)) !== sha256) {
    throw new ProvisionError(
      `${name}: the uploaded file differs from ${path}. No node was stopped.`,
    );
  }
}

/** Provides a new SQLite store. Each has its own storage id. */
async function withEmptyStore(body: (file: Source) => Promise<void>): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'chasqui-'));
  try {
    const path = backupPathIn(directory, 'empty');
    const storage = openStorage(`sqlite:${path}`);
    await storage.open();
    await storage.close();

    await body({ path, bytes: statSync(path).size, sha256: sha256(readBytes(path)) });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
