// Importing this file makes Node keep compiled code between runs, which shortens the start of each
// command. Node's default directory is in /tmp, where another user could have created it and filled
// it with their own code.
import { enableCompileCache } from 'node:module';
import { isAbsolute, join } from 'node:path';

const { XDG_CACHE_HOME, HOME = '' } = process.env;
const directory = join(XDG_CACHE_HOME || join(HOME, '.cache'), 'chasqui');

/** The directory of the cache. Undefined for a user without a home. */
export const compileCache = isAbsolute(directory) ? directory : undefined;
if (compileCache !== undefined) {
  enableCompileCache(compileCache);
}
