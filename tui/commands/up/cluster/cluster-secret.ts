import { randomBytes } from 'node:crypto';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const secretBytes = 32;

/** Returns the path of the cluster's secret file. Creates the file if needed, readable only by its owner. */
export async function ensureClusterSecret(data: string): Promise<string> {
  const file = join(data, 'cluster.secret');
  if (await isThere(file)) return file;
  const draft = `${file}.${process.pid}`;
  await writeFile(draft, `${randomBytes(secretBytes).toString('base64url')}\n`, { mode: 0o600, flush: true });
  await rename(draft, file);
  return file;
}

/** An empty file counts as missing: no data in ZooKeeper can depend on an empty secret. */
async function isThere(file: string): Promise<boolean> {
  try {
    return (await readFile(file, 'utf8')).trim() !== '';
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}
