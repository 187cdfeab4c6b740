import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, realpathSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { withTemporaryFolder } from './temporary-folder.ts';

/**
 * Runs `body` with a built copy of this repository, including uncommitted files. The copy shares
 * node_modules, so nothing may be installed into it.
 */
export function withRepositoryCopy<T>(body: (folder: string) => Promise<T>): Promise<T> {
  return withTemporaryFolder(async (temporary) => {
    const folder = join(realpathSync(temporary), 'chasqui');
    const listed = execFileSync(
      'git',
      ['ls-files', '-z', '--cached', '--others', '--exclude-standard'],
      {
        encoding: 'utf8',
      },
    );
    for (const path of listed.split('\0')) {
      if (path !== '' && existsSync(path)) {
        cpSync(path, join(folder, path), { preserveTimestamps: true });
      }
    }
    for (const built of ['dist', 'proto/generated', 'storage-adapters/generated']) {
      cpSync(built, join(folder, built), { recursive: true, preserveTimestamps: true });
    }
    symlinkSync(realpathSync('node_modules'), join(folder, 'node_modules'));
    requireInstalled(folder);
    return await body(folder);
  });
}

/**
 * Fails if the copy would install dependencies, which would replace the repository's own. Without
 * npm the script only checks.
 */
function requireInstalled(folder: string): void {
  const env = { ...process.env };
  delete env.npm_execpath;
  execFileSync(process.execPath, ['deploy/build/install-once.cjs'], {
    cwd: folder,
    env,
    stdio: 'pipe',
  });
}
