// The files on the laptop: those in the directory deploy/, and the operator's own.
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { readSmallFile } from '../../proto/shared/read-small-file.ts';
import { fileTextOf } from '../../proto/shared/text/text-file.ts';
import { PreflightError } from './errors.ts';

/** The path of a file in the directory of provision.sh, which sets the variable. */
export const deployPath = (name: string): string =>
  join(process.env.CHASQUI_DEPLOY_DIRECTORY ?? 'deploy', name);

/**
 * The path of a file that the operator may change: the copy in the list's `directory`, or else the
 * original in deploy/. Git tracks the original, so an edit there can stop `git pull`.
 */
export function operatorPath(directory: string, name: string): string {
  const copy = join(directory, basename(name));
  return existsSync(copy) ? copy : deployPath(name);
}

/** Reads a small file, such as a certificate. @throws PreflightError */
export const readBytes = (path: string, advice = ''): Buffer =>
  readWith(readSmallFile, path, advice);

/** Reads a file that may be large, such as an archive. @throws PreflightError */
export const readLargeFile = (path: string): Buffer => readWith(readFileSync, path, '');

function readWith(read: (path: string) => Buffer, path: string, advice: string): Buffer {
  try {
    return read(path);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason =
      code === 'ENOENT' ? `there is no file ${path}` : `cannot read ${path}: ${message}`;
    throw new PreflightError(`${reason}. ${advice}`.trim());
  }
}

/** Reads a text file. @throws PreflightError */
export function readText(path: string, advice?: string): string {
  const bytes = readBytes(path, advice);
  try {
    return fileTextOf(bytes);
  } catch (error) {
    throw new PreflightError(`${path}: ${(error as Error).message}.`);
  }
}

export const sha256 = (content: Uint8Array | string): string =>
  createHash('sha256').update(content).digest('hex');
