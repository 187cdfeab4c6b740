import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { type Commit, exportSource } from '../../compat/releases.ts';
import { archiveName, packZooKeeper } from '../laptop-files.ts';

/**
 * Creates a clone of an old release in `home`, with the archives that its provision.sh needs.
 * Returns its path. The release builds its archive itself, with its own libraries.
 */
export function createOldClone(home: string, commit: Commit): string {
  const clone = join(home, `chasqui-${commit}`);
  exportSource(commit, clone);

  const options = { cwd: clone, stdio: 'pipe', encoding: 'utf8' } as const;
  execFileSync('npm', ['run', 'release', '--', archiveName], options);
  packZooKeeper(home, clone);
  return clone;
}
