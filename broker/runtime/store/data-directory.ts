import { access, constants, mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';

const reasons: Readonly<Record<string, string>> = {
  EROFS: 'its disk can only be read; mount it for writing, or name another directory with --data',
  EACCES: 'this user may not write there; give it the directory, or name another with --data',
  ENOTDIR: 'a file is in its place',
  EEXIST: 'a file is in its place',
};

/**
 * Creates the data directory if needed. Rejects with advice for the operator if it cannot be
 * written.
 */
export async function prepareDataDirectory(directory: string): Promise<void> {
  try {
    // Check first: on a read-only disk, `mkdir` misleadingly reports a missing directory.
    await access(await nearest(directory), constants.W_OK);
    await mkdir(directory, { recursive: true, mode: 0o700 });
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw new StorageError(
      'failed',
      `The data directory ${directory} cannot be used: ${reasons[code] ?? message}`,
      error,
    );
  }
}

/** The directory if it exists, or else its nearest existing parent. */
async function nearest(directory: string): Promise<string> {
  const isThere = await access(directory).then(
    () => true,
    (error: NodeJS.ErrnoException) => error.code !== 'ENOENT',
  );
  return isThere || dirname(directory) === directory ? directory : nearest(dirname(directory));
}

/**
 * The files in the data directory that tell local commands the running node's address and an admin
 * session.
 */
const nodeFiles = ['node.json', 'admin.token'] as const;

/**
 * Writes `line` to a file in the data directory `data`, atomically and readable by its owner only.
 */
export async function writeNodeFile(
  data: string,
  name: (typeof nodeFiles)[number],
  line: string,
): Promise<void> {
  const temporary = join(data, `${name}.${process.pid}`);
  await writeFile(temporary, `${line}\n`, { mode: 0o600 });
  await rename(temporary, join(data, name));
}

export async function removeNodeFiles(data: string): Promise<void> {
  await Promise.all(nodeFiles.map((name) => rm(join(data, name), { force: true })));
}
