import { resolve } from 'node:path';
import { usageError } from '../command-error.ts';

/**
 * The absolute path of a backup file. The URL of a database is refused, because later errors would
 * repeat its password.
 * @throws CommandError `usage`
 */
export function backupFile(typed: string): string {
  if (typed.includes('://')) {
    throw usageError('Name a backup file, not a URL. The URL of a store belongs in --store.');
  }
  return resolve(typed);
}
