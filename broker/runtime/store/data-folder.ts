import { access, constants, mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';

const reasons: Readonly<Record<string, string>> = {
  EROFS: 'its disk can only be read; mount it for writing, or name another folder with --data',
  EACCES: 'this user may not write there; give it the folder, or name another with --data',
  ENOTDIR: 'a file is in its place',
  EEXIST: 'a file is in its place',
};

/** Creates the data folder if needed. Rejects with advice for the operator if it cannot be written. */
export async function prepareDataFolder(folder: string): Promise<void> {
  try {
    // Check first: on a read-only disk, `mkdir` misleadingly reports a missing folder.
    await access(await nearest(folder), constants.W_OK);
    await mkdir(folder, { recursive: true, mode: 0o700 });
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw new StorageError('failed', `The data folder ${folder} cannot be used: ${reasons[code] ?? message}`, error);
  }
}

/** The folder if it exists, or else its nearest existing parent. */
async function nearest(folder: string): Promise<string> {
  const isThere = await access(folder).then(
    () => true,
    (error: NodeJS.ErrnoException) => error.code !== 'ENOENT',
  );
  return isThere || dirname(folder) === folder ? folder : nearest(dirname(folder));
}
