import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, realpathSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { withTemporaryDirectory } from './temporary-directory.ts';

/**
 * Runs `body` with a built copy of this repository, including uncommitted files. The copy shares
 * node_modules, so nothing may be installed into it.
 */
export function withRepositoryCopy<T>(body: (directory: string) => Promise<T>): Promise<T> {
  return withTemporaryDirectory(async (temporary) => {
    const directory = join(realpathSync(temporary), 'chasqui');
    const listed = execFileSync(
      'git',
      ['ls-files', '-z', '--cached', '--others', '--exclude-standard'],
      {
        encoding: 'utf8',
      },
    );
    for (const path of listed.split('\0')) {
      if (path !== '' && existsSync(path)) {
        cpSync(path, join(directory, path), { preserveTimestamps: true });
      }
    }
    for (const built of ['dist', 'proto/generated', 'storage-adapters/generated']) {
      cpSync(built, join(directory, built), { recursive: true, preserveTimestamps: true });
    }
    symlinkSync(realpathSync('node_modules'), join(directory, 'node_modules'));
    requireInstalled(directory);
    return await body(directory);
  });
}

/**
 * Fails if the copy would install dependencies, which would replace the repository's own. Without
 * npm the script only checks.
 */
function requireInstalled(directory: string): void {
  const env = { ...process.env };
  delete env.npm_execpath;
  execFileSync(process.execPath, ['deploy/build/install-once.cjs'], {
    cwd: directory,
    env,
    stdio: 'pipe',
  });
}
